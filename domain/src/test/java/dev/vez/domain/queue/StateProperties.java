package dev.vez.domain.queue;

import static org.assertj.core.api.Assertions.assertThat;

import dev.vez.domain.codec.StateDigest;
import dev.vez.domain.command.Command;
import dev.vez.domain.config.GroupSettings;
import dev.vez.domain.effect.Deliver;
import dev.vez.domain.effect.Effect;
import dev.vez.domain.queue.state.MessageCache;
import dev.vez.domain.statemachine.ApplyResult;
import dev.vez.domain.statemachine.LogEntry;
import dev.vez.domain.statemachine.Proposal;
import java.util.List;
import net.jqwik.api.Example;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.PropertyDefaults;

/** Invariants for every sequence of entries. {@link LongStateProperties} tries more. */
@PropertyDefaults(tries = 8)
class StateProperties {

  private static final int ENTRIES = 250;

  /**
   * The store contains everything that later entries need. A state machine that is recovered after
   * every entry, and one with almost no memory for its cache, produce the same results as one that
   * keeps running.
   */
  @Property
  void shouldNotDependOnWhatIsInMemory(@ForAll long seed) {
    RandomWorkload workload = new RandomWorkload(seed);
    GroupSettings settings = workload.settings();
    Replica kept = new Replica(MessageCache.Limits.ofBudget(Long.MAX_VALUE), false);
    Replica reopened = new Replica(new MessageCache.Limits(Long.MAX_VALUE, 4, 3, 0), true);
    Replica tight = new Replica(new MessageCache.Limits(1_500, 3, 2, 8), false);
    List<Command> commands = workload.first(settings);
    for (long index = 1; index <= ENTRIES; index++) {
      LogEntry entry =
          new LogEntry(
              index,
              workload.term,
              new Proposal(workload.term, index, workload.nowMicros, commands));
      ApplyResult expected = kept.apply(entry);
      for (Replica other : List.of(reopened, tight)) {
        ApplyResult applied = other.apply(entry);
        assertThat(applied.outcomes()).isEqualTo(expected.outcomes());
        assertThat(deliveries(applied)).isEqualTo(deliveries(expected));
        assertThat(other.machine.digest()).isEqualTo(kept.machine.digest());
      }
      if (index % 25 == 0) {
        assertThat(StateDigest.recount(kept.store)).isEqualTo(kept.machine.digest());
        assertThat(StateDigest.recount(reopened.store)).isEqualTo(kept.machine.digest());
      }
      workload.feed(expected);
      commands = workload.next();
    }
  }

  /** This seed redrives a message from a dead-letter queue that two queues name. */
  @Example
  void shouldRedriveToTheSameQueueAfterRecovery() {
    shouldNotDependOnWhatIsInMemory(2);
  }

  /**
   * A message is pending, leased or delayed, but never two of these. No message is lost or
   * duplicated. Its attempts only increase, except in a redrive. The first message of a flow is
   * delivered first.
   */
  @Property
  void shouldKeepEachMessageInOnePlace(@ForAll long seed) {
    RandomWorkload workload = new RandomWorkload(seed);
    Replica replica = new Replica(new MessageCache.Limits(5_000, 5, 2, 12), false);
    MessageLedger ledger = new MessageLedger();
    List<Command> commands = workload.first(workload.settings());
    for (long index = 1; index <= ENTRIES; index++) {
      ApplyResult applied =
          replica.apply(
              new LogEntry(
                  index,
                  workload.term,
                  new Proposal(workload.term, index, workload.nowMicros, commands)));
      ledger.check(index, commands, applied.outcomes(), replica.store);
      workload.feed(applied);
      commands = workload.next();
    }
  }

  private static List<Effect> deliveries(ApplyResult applied) {
    return applied.effects().stream().filter(Deliver.class::isInstance).toList();
  }

  private static final class Replica {
    private final MapStore store = new MapStore();
    private final MessageCache.Limits limits;
    private final boolean isReopening;
    private QueueStateMachine machine;

    Replica(MessageCache.Limits limits, boolean isReopening) {
      this.limits = limits;
      this.isReopening = isReopening;
      machine = DirectChange.recover(store, limits);
    }

    ApplyResult apply(LogEntry entry) {
      ApplyResult applied = machine.apply(entry);
      store.write(applied.mutations());
      if (isReopening) {
        machine = DirectChange.recover(store, limits);
      }
      return applied;
    }
  }
}
