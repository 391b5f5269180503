package dev.vez.simulation.scheduling;

import static org.assertj.core.api.Assertions.assertThat;

import dev.vez.domain.command.AckMessages;
import dev.vez.domain.command.AttachConsumer;
import dev.vez.domain.command.BecomeLeader;
import dev.vez.domain.command.ChangeSettings;
import dev.vez.domain.command.Command;
import dev.vez.domain.command.GrantCredit;
import dev.vez.domain.command.PublishMessages;
import dev.vez.domain.config.ConfigLimits;
import dev.vez.domain.config.GroupSettings;
import dev.vez.domain.config.Setting;
import dev.vez.domain.config.Settings;
import dev.vez.domain.config.SettingsChange;
import dev.vez.domain.config.Target;
import dev.vez.domain.config.TenantSettings;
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
import dev.vez.domain.record.SharedLimitRecord;
import dev.vez.domain.statemachine.ApplyResult;
import dev.vez.domain.statemachine.LogEntry;
import dev.vez.domain.statemachine.MachineVersion;
import dev.vez.domain.statemachine.Proposal;
import dev.vez.ports.storage.AppliedPosition;
import dev.vez.ports.storage.InMemoryStateStore;
import dev.vez.ports.storage.InMemoryStateStores;
import dev.vez.ports.storage.StoreWrite;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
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
        new ChangeSettings(
            SettingsChange.declare(
                Target.ofQueue(NAME),
                Settings.of(Setting.VISIBILITY_TIMEOUT, Setting.VISIBILITY_TIMEOUT.type().max())),
            ConfigLimits.DEFAULT));
    apply(new AttachConsumer(QUEUE, CONSUMER, 0));
  }

  void advanceTo(long micros) {
    nowMicros = micros;
  }

  List<Deliver> publish(String key, int weight, int count) {
    return publish(
        key, weight, Collections.nCopies(count, new SchedulingModel.Message(List.of(), 1)));
  }

  List<Deliver> publish(String key, int weight, List<SchedulingModel.Message> batch) {
    return apply(
        new PublishMessages(
            QUEUE,
            batch.stream()
                .map(
                    each ->
                        new NewMessage(
                            new MessageId(1, ++messages),
                            key,
                            weight,
                            each.sharedLimits(),
                            Collections.nCopies(each.sharedLimits().size(), each.amount()),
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

  List<Deliver> set(String key, Setting setting, long value) {
    boolean isOfEach = key.equals(TenantSettings.EACH_TENANT);
    Setting named = isOfEach ? Objects.requireNonNullElse(setting.perTenant(), setting) : setting;
    Object typed =
        switch (setting) {
          case PAUSED -> true;
          case FAIR_BY -> value == TenantSettings.BY_TIME ? "time" : "messages";
          default -> value;
        };
    Target target = isOfEach ? Target.ofQueue(NAME) : Target.ofTenant(NAME, key);
    return value == Setting.UNSET
        ? override(target, Settings.NONE, named)
        : override(target, Settings.of(named, typed));
  }

  /** Limits the rate of a shared limit, in tokens per second. A rate of null removes the limit. */
  List<Deliver> setRate(String sharedLimit, @Nullable Integer rate, int burst) {
    Target target = Target.ofLimit(sharedLimit);
    return rate == null
        ? override(target, Settings.NONE, Setting.RATE, Setting.BURST)
        : override(
            target,
            Settings.of(Setting.RATE, (long) rate * SharedLimitRecord.MICROS)
                .with(Setting.BURST, (long) burst * SharedLimitRecord.MICROS));
  }

  List<Deliver> setConcurrency(String sharedLimit, @Nullable Integer max) {
    Target target = Target.ofLimit(sharedLimit);
    return max == null
        ? override(target, Settings.NONE, Setting.CONCURRENCY)
        : override(target, Settings.of(Setting.CONCURRENCY, max));
  }

  /** What the broker says about each key is what the model acts on. */
  void checkReasons(SchedulingModel model) {
    for (SchedulingModel.TenantState key : model.keys.values()) {
      DeliveryStatus status = machine.queries().deliveryStatus(QUEUE, key.name, 1).orElseThrow();
      assertThat(status.tenants().getFirst())
          .satisfies(
              told -> {
                assertThat(told.pending()).isEqualTo(key.messages.size());
                assertThat(told.leased()).isEqualTo(key.inFlight);
                assertThat(told.reason()).isEqualTo(reason(model, key));
              });
      assertThat(status.state() == DeliveryStatus.State.PAUSED).isEqualTo(model.isPaused);
    }
  }

  private static WaitReason reason(SchedulingModel model, SchedulingModel.TenantState key) {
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

  private List<Deliver> override(Target target, Settings settings, Setting... clear) {
    return apply(
        new ChangeSettings(SettingsChange.override(target, settings, clear), ConfigLimits.DEFAULT));
  }

  /** Applies an entry, and returns the deliveries. */
  List<Deliver> apply(Command... commands) {
    index++;
    ApplyResult applied =
        machine.apply(new LogEntry(index, 1, new Proposal(1, index, nowMicros, List.of(commands))));
    store.write(new StoreWrite(new AppliedPosition(index, 1), applied.mutations()));
    if (isReopening) {
      machine = QueueStateMachine.recover(store, CACHE_BYTES);
    }
    return applied.effects().stream()
        .filter(Deliver.class::isInstance)
        .map(Deliver.class::cast)
        .toList();
  }
}
