package dev.vez.benchmarks;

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
import dev.vez.domain.effect.Deliver;
import dev.vez.domain.effect.Effect;
import dev.vez.domain.id.ConsumerId;
import dev.vez.domain.id.LeaseId;
import dev.vez.domain.id.MessageId;
import dev.vez.domain.id.QueueId;
import dev.vez.domain.message.Bytes;
import dev.vez.domain.message.LeasedMessage;
import dev.vez.domain.message.NewMessage;
import dev.vez.domain.queue.QueueStateMachine;
import dev.vez.domain.queue.stats.DeliveryStatus;
import dev.vez.domain.statemachine.ApplyResult;
import dev.vez.domain.statemachine.LogEntry;
import dev.vez.domain.statemachine.Proposal;
import java.util.ArrayList;
import java.util.List;

/**
 * A queue state machine with one queue and one consumer. Applies log entries, but stores nothing.
 */
final class MachineUnderTest {

  private static final String NAME = "orders";
  private static final ConsumerId CONSUMER = new ConsumerId(1, 1);

  /** Log time between two entries, and so the worker time for each message. */
  private static final long MICROS_PER_ENTRY = 5_000;

  private final QueueStateMachine machine =
      QueueStateMachine.recover(new NoStore(), Long.MAX_VALUE);
  private final Bytes payload = Bytes.wrap(new byte[1_024]);
  private final List<Deliver> delivered = new ArrayList<>();
  private final QueueId queue;
  private long index;
  private long nowMicros = 1_000_000;
  private long messages;
  private long credit;

  MachineUnderTest() {
    apply(List.of(new BecomeLeader(GroupSettings.DEFAULT, 1)));
    declare(Target.ofQueue(NAME), Settings.NONE);
    queue = machine.queries().catalogue().queue(NAME).orElseThrow().id();
  }

  /** Declares the settings of a target. */
  void declare(Target target, Settings settings) {
    apply(
        List.of(
            new ChangeSettings(SettingsChange.declare(target, settings), ConfigLimits.DEFAULT)));
  }

  /** Sets what tenants share equally: {@code messages} or {@code time}. */
  void fairBy(String unit) {
    declare(Target.ofQueue(NAME), Settings.of(Setting.FAIR_BY, unit));
  }

  /** Publishes a message of 1 KiB for each element. */
  void publish(List<MessageKeys> keys) {
    apply(List.of(publishOf(keys)));
  }

  /** Attaches the consumer with credit for {@code count} messages. */
  void attach(int count) {
    apply(List.of(new AttachConsumer(queue, CONSUMER, count)));
    credit = count;
  }

  /**
   * Applies one entry that acks the previous deliveries, publishes a message for each element, and
   * grants credit for the same number of messages.
   *
   * @return number of messages delivered by this entry
   */
  int turnOver(List<MessageKeys> keys) {
    List<Command> commands = new ArrayList<>(delivered.size() + 2);
    LeaseId sent = LeaseId.NONE;
    for (Deliver deliver : delivered) {
      commands.add(
          new AckMessages(
              queue, List.of(new LeasedMessage(deliver.message().id(), deliver.lease()))));
      sent = deliver.lease();
    }
    commands.add(publishOf(keys));
    credit += keys.size();
    commands.add(new GrantCredit(queue, CONSUMER, credit, sent));
    apply(commands);
    return delivered.size();
  }

  /** Finds the {@code max} tenants that have waited longest, and what they wait for. */
  DeliveryStatus longestWaiting(int max) {
    return machine.queries().longestWaiting(queue, max).orElseThrow();
  }

  private PublishMessages publishOf(List<MessageKeys> keys) {
    List<NewMessage> batch = new ArrayList<>(keys.size());
    for (MessageKeys key : keys) {
      messages++;
      batch.add(
          new NewMessage(
              new MessageId(messages, messages * 31),
              key.fairness(),
              1,
              key.throttle(),
              0,
              payload));
    }
    return new PublishMessages(queue, batch);
  }

  private ApplyResult apply(List<Command> commands) {
    index++;
    nowMicros += MICROS_PER_ENTRY;
    ApplyResult applied =
        machine.apply(new LogEntry(index, 1, new Proposal(1, index, nowMicros, commands)));
    delivered.clear();
    for (Effect effect : applied.effects()) {
      if (effect instanceof Deliver deliver) {
        delivered.add(deliver);
      }
    }
    return applied;
  }

  /**
   * The tenant and shared limits of a message.
   *
   * @param fairness tenant
   * @param throttle shared limits
   */
  record MessageKeys(String fairness, List<String> throttle) {}
}
