package dev.vez.simulation.world;

import dev.vez.domain.message.RowKind;
import dev.vez.simulation.audit.Invariant;
import dev.vez.simulation.world.MessageLedger.Standing;
import dev.vez.simulation.world.MessageLedger.State;
import java.util.List;
import java.util.function.BiConsumer;

/** Checks for the {@link MessageLedger} that a unique key is a lock. */
final class KeyLockRules {

  private final BiConsumer<Invariant, String> misstep;
  private final LedgerEntry entry;
  private final RetryRules retries;

  KeyLockRules(BiConsumer<Invariant, String> misstep, LedgerEntry entry, RetryRules retries) {
    this.misstep = misstep;
    this.entry = entry;
    this.retries = retries;
  }

  /** Checks the jobs that have one key after an entry. */
  void judge(List<Standing> jobs) {
    List<Standing> running = jobs.stream().filter(it -> it.state() == State.LEASED).toList();
    List<Standing> live =
        jobs.stream().filter(it -> !it.isLast() && entry.mayStillRun(it)).toList();
    if (running.size() > 1) {
      misstep.accept(Invariant.ONE_LEASE_PER_KEY, "two leases share a key: " + running);
    }
    if (live.size() > 1) {
      misstep.accept(Invariant.KEY_OF_NEWEST, "two jobs hold a key: " + live);
    }
    if (running.isEmpty()
        && live.stream().anyMatch(it -> it.kind() == RowKind.BLOCKED || retries.waitsForLock(it))) {
      misstep.accept(Invariant.BLOCKED_JOB_CONTINUES, "no lease has the key of " + live);
    }
  }
}
