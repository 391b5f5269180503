package dev.vez.simulation.scheduling;

import static org.assertj.core.api.Assertions.assertThat;

import dev.vez.domain.command.AckMessages;
import dev.vez.domain.command.AttachConsumer;
import dev.vez.domain.command.BecomeLeader;
import dev.vez.domain.command.Command;
import dev.vez.domain.command.CreateQueue;
import dev.vez.domain.command.EnqueueMessages;
import dev.vez.domain.command.GrantCredit;
import dev.vez.domain.command.SetConfig;
import dev.vez.domain.config.ConfigLimits;
import dev.vez.domain.config.GroupSettings;
import dev.vez.domain.config.KeySetting;
import dev.vez.domain.config.ParsedConfigEntry;
import dev.vez.domain.config.QueueConfig;
import dev.vez.domain.effect.Deliver;
import dev.vez.domain.id.ConsumerId;
import dev.vez.domain.id.LeaseId;
import dev.vez.domain.id.MessageId;
import dev.vez.domain.id.QueueId;
import dev.vez.domain.message.Bytes;
import dev.vez.domain.message.LeasedMessage;
import dev.vez.domain.message.NewMessage;
import dev.vez.domain.message.WorkReport;
import dev.vez.domain.queue.QueueStateMachine;
import dev.vez.domain.queue.stats.DeliveryStatus;
import dev.vez.domain.queue.stats.DeliveryStatus.WaitReason;
import dev.vez.domain.record.TokenBucketRecord;
import dev.vez.domain.statemachine.ApplyResult;
import dev.vez.domain.statemachine.LogEntry;
import dev.vez.domain.statemachine.MachineVersion;
import dev.vez.domain.statemachine.Proposal;
import dev.vez.ports.storage.AppliedPosition;
import dev.vez.ports.storage.InMemoryStateStore;
import dev.vez.ports.storage.InMemoryStateStores;
import dev.vez.ports.storage.StoreBatch;
import java.util.Collections;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** One queue of the real state machine, with one consumer. */
final class ScheduledQueue {

  private static final String NAME = "orders";

  /** The first queue that the second entry creates. */
  static final QueueId QUEUE = new QueueId(2, 0);

  private static final ConsumerId CONSUMER = new ConsumerId(1, 1);
  private static final long CACHE_BYTES = 4_000;

  private final InMemoryStateStore store = new InMemoryStateStores().open(1);
  private final boolean isReopening;
  private QueueStateMachine machine = QueueStateMachine.recover(store, CACHE_BYTES);
  private long index;
  private long messages;
  private long credit;
  private long nowMicros = 1;

  /**
   * @param isReopening whether the state machine is discarded and recovered after every entry
   */
  ScheduledQueue(boolean isReopening) {
    this.isReopening = isReopening;
    apply(new BecomeLeader(GroupSettings.DEFAULT, MachineVersion.NEWEST));
    apply(
        new CreateQueue(NAME, new QueueConfig("", "", QueueConfig.VISIBILITY_TIMEOUT_MILLIS_MAX)));
    apply(new AttachConsumer(QUEUE, CONSUMER, 0));
  }

  void advanceTo(long micros) {
    nowMicros = micros;
  }

  List<Deliver> enqueue(String key, int weight, int count) {
    return enqueue(
        key, weight, Collections.nCopies(count, new SchedulingModel.Message(List.of(), 1)));
  }

  List<Deliver> enqueue(String key, int weight, List<SchedulingModel.Message> batch) {
    return apply(
        new EnqueueMessages(
            QUEUE,
            batch.stream()
                .map(
                    each ->
                        new NewMessage(
                            new MessageId(1, ++messages),
                            key,
                            weight,
                            each.throttleKeys(),
                            Collections.nCopies(each.throttleKeys().size(), each.amount()),
                            0,
                            Bytes.EMPTY,
                            ""))
                .toList()));
  }

  List<Deliver> grant(int more) {
    return apply(moreCredit(more));
  }

  Command moreCredit(int more) {
    credit += more;
    return new GrantCredit(QUEUE, CONSUMER, credit, LeaseId.NONE);
  }

  /**
   * Acks a message.
   *
   * @param workedMillis reported working time, or {@link WorkReport#UNKNOWN}
   */
  List<Deliver> settle(Deliver delivery, long workedMillis) {
    return apply(
        new AckMessages(
            QUEUE,
            List.of(new LeasedMessage(delivery.message().id(), delivery.lease())),
            List.of(new WorkReport(workedMillis, List.of()))));
  }

  List<Deliver> set(String key, KeySetting setting, long value) {
    return configure(new ParsedConfigEntry.OfKey(NAME, key, setting, value));
  }

  /** Limits the rate of a throttle key, in tokens per second. A rate of null removes the limit. */
  List<Deliver> setRate(String throttleKey, @Nullable Integer rate, int burst) {
    return configure(
        rate == null
            ? new ParsedConfigEntry.NoBucket(throttleKey)
            : new ParsedConfigEntry.Bucket(
                throttleKey,
                (long) rate * TokenBucketRecord.MICROS,
                (long) burst * TokenBucketRecord.MICROS));
  }

  List<Deliver> setConcurrency(String throttleKey, @Nullable Integer max) {
    return configure(
        new ParsedConfigEntry.Concurrency(throttleKey, max == null ? KeySetting.UNSET : max));
  }

  /** What the broker says about each key is what the model acts on. */
  void checkReasons(SchedulingModel model) {
    for (SchedulingModel.KeyState key : model.keys.values()) {
      DeliveryStatus status = machine.queries().deliveryStatus(QUEUE, key.name, 1).orElseThrow();
      assertThat(status.keys().getFirst())
          .satisfies(
              told -> {
                assertThat(told.pending()).isEqualTo(key.messages.size());
                assertThat(told.inFlight()).isEqualTo(key.inFlight);
                assertThat(told.reason()).isEqualTo(reason(model, key));
              });
      assertThat(status.state() == DeliveryStatus.State.PAUSED).isEqualTo(model.isPaused);
    }
  }

  private static WaitReason reason(SchedulingModel model, SchedulingModel.KeyState key) {
    if (key.messages.isEmpty()) {
      return WaitReason.NO_MESSAGES;
    } else if (key.isPaused) {
      return WaitReason.PAUSED;
    }
    if (model.isAtLimit(key)) {
      return WaitReason.CONCURRENCY;
    }
    if (model.limits.isWaiting(key)) {
      return model.limits.reason(key);
    }
    return model.isAhead(key) ? WaitReason.WORKER_TIME : WaitReason.TURN;
  }

  private List<Deliver> configure(ParsedConfigEntry entry) {
    return apply(new SetConfig("key", "value", entry, ConfigLimits.DEFAULT));
  }

  /** Applies an entry, and returns the deliveries. */
  List<Deliver> apply(Command... commands) {
    index++;
    ApplyResult applied =
        machine.apply(new LogEntry(index, 1, new Proposal(1, index, nowMicros, List.of(commands))));
    store.write(new StoreBatch(new AppliedPosition(index, 1), applied.mutations()));
    if (isReopening) {
      machine = QueueStateMachine.recover(store, CACHE_BYTES);
    }
    return applied.effects().stream()
        .filter(Deliver.class::isInstance)
        .map(Deliver.class::cast)
        .toList();
  }
}
