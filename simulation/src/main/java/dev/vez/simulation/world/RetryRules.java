package dev.vez.simulation.world;

import dev.vez.domain.id.QueueId;
import dev.vez.domain.message.LaneRef;
import dev.vez.domain.record.QueueRecord;
import dev.vez.domain.record.RecordKey.OfLane;
import dev.vez.domain.record.Sweep;
import dev.vez.domain.record.SweepTask;
import dev.vez.simulation.audit.Invariant;
import dev.vez.simulation.world.MessageLedger.Standing;
import dev.vez.simulation.world.MessageLedger.State;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;
import java.util.stream.Stream;

/**
 * Checks bulk retries for the {@link MessageLedger}, and knows which retry delays may end early.
 */
final class RetryRules {

  private final BiConsumer<Invariant, String> misstep;
  private final LedgerEntry entry;

  /** The retries in progress, before and after the current entry. */
  private final Map<QueueId, Sweep> before = new LinkedHashMap<>();

  private final Map<QueueId, Sweep> now = new LinkedHashMap<>();

  private List<OfLane> unblocked = List.of();

  RetryRules(BiConsumer<Invariant, String> misstep, LedgerEntry entry) {
    this.misstep = misstep;
    this.entry = entry;
  }

  void put(QueueRecord queue) {
    now.remove(queue.id());
    for (Sweep sweep : queue.sweeps()) {
      if (sweep.isRunning() && sweep.task() instanceof SweepTask.Retry) {
        now.put(queue.id(), sweep);
      }
    }
  }

  /** Begins an entry, given the earlier states of the messages that it has removed. */
  void read(Stream<Standing> gone) {
    Stream<Standing> dropped =
        gone.filter(
            it ->
                (it.message().isRetry() || it.state() == State.LEASED) && entry.mayHaveDropped(it));
    Stream<Standing> retried =
        before.isEmpty() ? Stream.empty() : entry.allBefore().filter(this::mayRetry);
    unblocked =
        Stream.concat(dropped, retried)
            .map(RetryRules::laneOf)
            .distinct()
            .sorted(Comparator.comparing(OfLane::toString))
            .toList();
  }

  /**
   * Returns the lanes that may no longer wait for a failed message, because the last entry has
   * retried or dropped it. An empty name stands for the tenant.
   */
  List<OfLane> unblocked() {
    return unblocked;
  }

  static OfLane laneOf(Standing standing) {
    LaneRef lane = standing.message().lane();
    return new OfLane(standing.queue(), standing.tenant(), lane.isActive() ? lane.name() : "");
  }

  /** Whether a retry in progress concerns a message that had this state. */
  boolean mayRetry(Standing standing) {
    Sweep retry = before.get(standing.queue());
    return retry != null
        && standing.message().isRetry()
        && standing.state() != State.LEASED
        && !standing.isDeadLetter()
        && retry.isAfter(standing.position())
        && (retry.tenant() == null || retry.tenant().equals(standing.tenant()))
        && (retry.task().lane().isEmpty()
            || retry.task().lane().equals(standing.message().lane().name()));
  }

  /** Checks that a retry that has finished has left none of its messages delayed. */
  void endEntry() {
    before.forEach(
        (queue, retry) -> {
          Sweep running = now.get(queue);
          if (running == null || !running.id().equals(retry.id())) {
            entry
                .allBefore()
                .filter(
                    it -> it.queue().equals(queue) && it.state() == State.DELAYED && mayRetry(it))
                .filter(it -> it.equals(entry.now(it.message().id())))
                .findAny()
                .ifPresent(
                    _ ->
                        misstep.accept(
                            Invariant.DELAY_KEPT, "a retry has left a message delayed: " + retry));
          }
        });
    before.clear();
    before.putAll(now);
  }
}
