package dev.vez.domain.queue;

import static org.assertj.core.api.Assertions.assertThat;

import dev.vez.domain.catalogue.CatalogueChange;
import dev.vez.domain.codec.StateDigest;
import dev.vez.domain.command.AckMessages;
import dev.vez.domain.command.AttachConsumer;
import dev.vez.domain.command.BecomeLeader;
import dev.vez.domain.command.Command;
import dev.vez.domain.command.CommandOutcome;
import dev.vez.domain.command.DetachConsumer;
import dev.vez.domain.command.FailLeases;
import dev.vez.domain.command.GrantCredit;
import dev.vez.domain.command.NackMessage;
import dev.vez.domain.command.NackVerdict;
import dev.vez.domain.command.PublishMessages;
import dev.vez.domain.command.Tick;
import dev.vez.domain.config.GroupSettings;
import dev.vez.domain.config.RateLimit;
import dev.vez.domain.config.Setting;
import dev.vez.domain.config.Settings;
import dev.vez.domain.effect.Deliver;
import dev.vez.domain.effect.Effect;
import dev.vez.domain.effect.LeaseOverdue;
import dev.vez.domain.id.ConsumerId;
import dev.vez.domain.id.LeaseId;
import dev.vez.domain.id.MessageId;
import dev.vez.domain.id.QueueId;
import dev.vez.domain.message.Bytes;
import dev.vez.domain.message.DelayedCounts;
import dev.vez.domain.message.FailedAttempt;
import dev.vez.domain.message.LeasedMessage;
import dev.vez.domain.message.NewMessage;
import dev.vez.domain.message.WorkReport;
import dev.vez.domain.queue.stats.QueueCounts;
import dev.vez.domain.record.DelayedMessageRecord;
import dev.vez.domain.record.FlowRecord;
import dev.vez.domain.record.IdempotencyKeyCheckRecord;
import dev.vez.domain.record.IdempotencyKeyDeadlineRecord;
import dev.vez.domain.record.IdempotencyKeyRecord;
import dev.vez.domain.record.LeaseRecord;
import dev.vez.domain.record.MessageRecord;
import dev.vez.domain.record.QueueRecord;
import dev.vez.domain.statemachine.ApplyResult;
import dev.vez.domain.statemachine.LogEntry;
import dev.vez.domain.statemachine.Proposal;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/** A group with its store. Applies entries and checks the invariants after each of them. */
public final class GroupFixture {

  public static final QueueId QUEUE = new QueueId(1, 0);
  public static final QueueId DEAD_LETTERS = new QueueId(1, 1);
  public static final long SECOND = 1_000_000;
  static final long VISIBILITY_MILLIS = 30_000;

  public final MapStore store = new MapStore();
  final List<Deliver> delivered = new ArrayList<>();
  public QueueStateMachine machine;

  /** Time after the deadline in which a consumer can still extend its lease. */
  static final long GRACE_MICROS = 500_000;

  public long nowMicros = 1_000 * SECOND;
  public long term = 1;
  public long index;

  private final long cacheBytes;
  private final boolean isReopening;
  private long messages;
  private long consumers;

  GroupFixture() {
    this(GroupSettings.DEFAULT, Long.MAX_VALUE, false);
  }

  /**
   * @param isReopening whether the state machine is discarded and recovered after every entry
   */
  GroupFixture(GroupSettings settings, long cacheBytes, boolean isReopening) {
    this.cacheBytes = cacheBytes;
    this.isReopening = isReopening;
    machine = DirectChange.recover(store, cacheBytes);
    apply(new BecomeLeader(settings, 1));
  }

  public static GroupFixture withQueue() {
    return withQueue(GroupSettings.DEFAULT);
  }

  public static GroupFixture withQueue(GroupSettings settings) {
    GroupFixture fixture = new GroupFixture(settings, Long.MAX_VALUE, false);
    fixture.createQueue(QUEUE);
    return fixture;
  }

  /** Lets log time pass, and applies an entry without other commands. */
  public void tickAfter(long micros) {
    advance(micros);
    apply(new Tick());
  }

  public ApplyResult apply(Command... commands) {
    return applyAll(Arrays.asList(commands));
  }

  public ApplyResult applyAll(List<? extends Command> commands) {
    index++;
    LogEntry entry =
        new LogEntry(index, term, new Proposal(term, index, nowMicros, List.copyOf(commands)));
    ApplyResult applied = machine.apply(entry);
    store.write(applied.mutations());
    assertThat(machine.digest()).isEqualTo(StateDigest.recount(store));
    checkCounts();
    checkKeys();
    applied.effects().stream()
        .filter(Deliver.class::isInstance)
        .map(Deliver.class::cast)
        .forEach(delivered::add);
    if (isReopening) {
      reopen();
    }
    return applied;
  }

  public CommandOutcome outcome(Command command) {
    return apply(command).outcomes().getFirst();
  }

  public void reopen() {
    machine = DirectChange.recover(store, cacheBytes);
    assertThat(machine.digest()).isEqualTo(StateDigest.recount(store));
  }

  public void createQueue(QueueId queue) {
    applyChange(new CatalogueChange.CreateQueue(new QueueRecord(queue, VISIBILITY_MILLIS)));
  }

  /** Changes one setting of a queue that applies to the queue as a whole. */
  public void set(QueueId queue, Setting setting, Object value) {
    Settings earlier =
        store.all(QueueRecord.class).stream()
            .filter(record -> record.id().equals(queue))
            .findFirst()
            .orElseThrow()
            .settings();
    applyChange(new CatalogueChange.SetQueueSettings(queue, earlier.with(setting, value)));
  }

  public void setBucket(String key, long rateMicros, long burstMicros) {
    applyChange(new CatalogueChange.SetRate(key, new RateLimit(rateMicros, burstMicros)));
  }

  public void removeBucket(String key) {
    applyChange(new CatalogueChange.RemoveRate(key));
  }

  /** Creates a group with a queue whose dead-letter queue is {@link #DEAD_LETTERS}. */
  public static GroupFixture withDeadLetters() {
    return withDeadLetters(GroupSettings.DEFAULT);
  }

  public static GroupFixture withDeadLetters(GroupSettings settings) {
    return withDeadLetters(settings, true);
  }

  public static GroupFixture withDeadLetters(GroupSettings settings, boolean isReopening) {
    GroupFixture fixture = new GroupFixture(settings, Long.MAX_VALUE, isReopening);
    fixture.applyChange(
        new CatalogueChange.CreateQueue(new QueueRecord(QUEUE, Settings.NONE, DEAD_LETTERS)),
        new CatalogueChange.CreateQueue(new QueueRecord(DEAD_LETTERS, VISIBILITY_MILLIS)));
    return fixture;
  }

  /** Applies changes that the catalogue would make. */
  public ApplyResult applyChange(CatalogueChange... changes) {
    return apply(DirectChange.of(changes));
  }

  public void advance(long micros) {
    nowMicros += micros;
  }

  /**
   * Ends the leases that are due as the leader does, after the time in which consumers can still
   * extend them: each counts as a failed attempt.
   */
  public void expire() {
    apply(new Tick());
    advance(GRACE_MICROS);
    for (Effect effect : apply(new Tick()).effects()) {
      if (effect instanceof LeaseOverdue(var queue, var message, _, _)) {
        apply(new FailLeases(queue, List.of(message), FailedAttempt.Kind.EXPIRED, false));
      }
    }
  }

  public NewMessage message(String key, int weight) {
    messages++;
    byte[] payload = ("payload " + messages).getBytes(StandardCharsets.UTF_8);
    return new NewMessage(
        new MessageId(7, messages), key, weight, List.of(), 1_000, Bytes.wrap(payload));
  }

  /** Creates messages of one tenant with shared limits. */
  public PublishMessages throttled(
      QueueId queue, String key, int weight, int count, String... sharedLimits) {
    List<NewMessage> batch = new ArrayList<>();
    for (int i = 0; i < count; i++) {
      NewMessage plain = message(key, weight);
      batch.add(
          new NewMessage(plain.id(), key, weight, List.of(sharedLimits), 1_000, plain.payload()));
    }
    return new PublishMessages(queue, batch);
  }

  public PublishMessages publish(String... keys) {
    return new PublishMessages(QUEUE, Arrays.stream(keys).map(key -> message(key, 1)).toList());
  }

  public PublishMessages publishMany(String key, int weight, int count) {
    List<NewMessage> batch = new ArrayList<>();
    for (int i = 0; i < count; i++) {
      batch.add(message(key, weight));
    }
    return new PublishMessages(QUEUE, batch);
  }

  public ConsumerId attach(long credit) {
    return attach(QUEUE, credit);
  }

  public ConsumerId attach(QueueId queue, long credit) {
    ConsumerId consumer = new ConsumerId(term, ++consumers);
    apply(new AttachConsumer(queue, consumer, credit));
    return consumer;
  }

  public GrantCredit grant(ConsumerId consumer, long creditUpTo, LeaseId sent) {
    return new GrantCredit(QUEUE, consumer, creditUpTo, sent);
  }

  public DetachConsumer detach(ConsumerId consumer, LeaseId sent) {
    return new DetachConsumer(QUEUE, consumer, sent);
  }

  public static AckMessages ack(Deliver deliver) {
    return ack(deliver.queue(), deliver.message().id(), deliver.lease());
  }

  public static AckMessages ack(QueueId queue, MessageId message, LeaseId lease) {
    return new AckMessages(queue, List.of(new LeasedMessage(message, lease)));
  }

  /** The outcome of an ack with one outcome for each message. */
  public static AckMessages.PerMessage each(AckMessages.MessageOutcome... outcomes) {
    return new AckMessages.PerMessage(List.of(outcomes));
  }

  public static NackMessage nack(Deliver deliver) {
    return nack(deliver, NackVerdict.Retry.AT_ONCE);
  }

  public static NackMessage nack(Deliver deliver, NackVerdict verdict) {
    return nack(deliver.queue(), deliver.message().id(), deliver.lease(), verdict);
  }

  public static NackMessage nack(
      QueueId queue, MessageId message, LeaseId lease, NackVerdict verdict) {
    return new NackMessage(queue, message, lease, verdict, "it broke", 2_000);
  }

  /** A nack with a report of the consumer. */
  static NackMessage nack(Deliver deliver, WorkReport report) {
    return new NackMessage(
        deliver.queue(),
        deliver.message().id(),
        deliver.lease(),
        NackVerdict.Retry.AT_ONCE,
        "it broke",
        0,
        FailedAttempt.Kind.NACKED,
        report);
  }

  public NewMessage keyed(String idempotencyKey) {
    NewMessage plain = message("a", 1);
    return new NewMessage(plain.id(), "a", 1, List.of(), 1_000, plain.payload(), idempotencyKey);
  }

  /** Returns the deliveries since the last call. */
  public List<Deliver> takeDelivered() {
    List<Deliver> result = List.copyOf(delivered);
    delivered.clear();
    return result;
  }

  public List<String> takeDeliveredKeys() {
    return takeDelivered().stream().map(Deliver::tenant).toList();
  }

  public QueueCounts counts() {
    return machine.queries().counts(QUEUE).orElseThrow();
  }

  public QueueCounts counts(QueueId queue) {
    return machine.queries().counts(queue).orElseThrow();
  }

  /** Returns the pending messages of a queue, ordered by flow and position. */
  public List<MessageRecord> waiting(QueueId queue) {
    return store.all(MessageRecord.class).stream()
        .filter(message -> message.queue().equals(queue))
        .toList();
  }

  /** Each idempotency key has a check record, and each queue has the time of its first check. */
  private void checkKeys() {
    List<IdempotencyKeyRecord> used = store.all(IdempotencyKeyRecord.class);
    List<IdempotencyKeyCheckRecord> checks = store.all(IdempotencyKeyCheckRecord.class);
    assertThat(
            checks.stream()
                .filter(check -> !check.isSuperseded())
                .map(IdempotencyKeyCheckRecord::used))
        .containsExactlyInAnyOrderElementsOf(used);
    Map<QueueId, List<IdempotencyKeyRecord>> ofQueues =
        used.stream().collect(Collectors.groupingBy(IdempotencyKeyRecord::queue));
    List<IdempotencyKeyDeadlineRecord> told = store.all(IdempotencyKeyDeadlineRecord.class);
    assertThat(told).hasSameSizeAs(ofQueues.keySet());
    for (IdempotencyKeyDeadlineRecord first : told) {
      assertThat(first.nextCheckMicros())
          .isEqualTo(store.readKeyChecks(first.queue(), 0, 0, 1).getFirst().used().checkMicros());
    }
  }

  /** The counts of flows agree with the stored messages, leases and delayed messages. */
  private void checkCounts() {
    Map<String, List<MessageRecord>> waiting =
        store.all(MessageRecord.class).stream()
            .collect(Collectors.groupingBy(m -> m.queue() + " " + m.tenant()));
    Map<String, Long> leased =
        store.all(LeaseRecord.class).stream()
            .collect(
                Collectors.groupingBy(l -> l.queue() + " " + l.tenant(), Collectors.counting()));
    Map<String, Long> delayed =
        store.all(DelayedMessageRecord.class).stream()
            .collect(
                Collectors.groupingBy(d -> d.queue() + " " + d.tenant(), Collectors.counting()));
    Map<String, DelayedCounts> kinds = new HashMap<>();
    for (DelayedMessageRecord row : store.all(DelayedMessageRecord.class)) {
      kinds.merge(
          row.queue() + " " + row.tenant(),
          DelayedCounts.NONE.plus(row.place(), row.message(), 1),
          DelayedCounts::plus);
    }
    for (FlowRecord flow : store.all(FlowRecord.class)) {
      String name = flow.queue() + " " + flow.tenant();
      assertThat(flow.kinds()).isEqualTo(kinds.getOrDefault(name, DelayedCounts.NONE));
      List<MessageRecord> messagesOfFlow = waiting.getOrDefault(name, List.of());
      assertThat(flow.pending()).isEqualTo(messagesOfFlow.size());
      assertThat(flow.leased()).isEqualTo(leased.getOrDefault(name, 0L));
      assertThat(flow.delayed()).isEqualTo(delayed.getOrDefault(name, 0L));
      for (MessageRecord message : messagesOfFlow) {
        if (message.position().compareTo(flow.first()) < 0
            || message.position().compareTo(flow.last()) > 0) {
          throw new AssertionError("Expected " + message.position() + " within " + flow);
        }
      }
    }
  }
}
