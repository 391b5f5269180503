package dev.vez.engine.access;

import static org.assertj.core.api.Assertions.assertThat;

import dev.vez.domain.access.Grant;
import dev.vez.domain.access.Permissions;
import dev.vez.domain.config.Setting;
import dev.vez.domain.config.Settings;
import dev.vez.domain.config.SettingsChange;
import dev.vez.domain.config.Target;
import dev.vez.domain.message.BacklogPart;
import dev.vez.domain.message.OnConflict;
import dev.vez.domain.message.Recurrence;
import dev.vez.domain.message.RetryKey;
import dev.vez.domain.record.RecordKey;
import dev.vez.engine.RecordingSink;
import dev.vez.engine.TestNode;
import dev.vez.ports.api.Caller;
import dev.vez.ports.api.CancelRequest;
import dev.vez.ports.api.Lookup;
import dev.vez.ports.api.Messaging;
import dev.vez.ports.api.Problem;
import dev.vez.ports.api.PublishInput;
import dev.vez.ports.api.PublishedMessage;
import dev.vez.ports.delivery.MessageContent;
import dev.vez.ports.delivery.PublishOptions;
import dev.vez.ports.hooks.EnqueueHookOutput;
import dev.vez.ports.result.Rejection;
import dev.vez.ports.result.Result;
import java.util.List;
import java.util.Map;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What a tenant with a bound API key can store and occupy, in a queue with a backlog limit. */
class BoundKeyLimitsTest {
  private static final String QUEUE = "jobs";
  private static final String DEAD = "jobs.dlq";
  private static final int BACKLOG = 100;
  private static final int RECORDS = 10_000;
  private static final PublishOptions REPLACE =
      PublishOptions.NONE.withKey("k", OnConflict.REPLACE);
  private static final PublishOptions SKIP = PublishOptions.NONE.withKey("k", OnConflict.SKIP);

  private final TestNode node = TestNode.started();

  @BeforeEach
  void createQueue() {
    node.createQueue(QUEUE, Settings.of(Setting.PER_TENANT_BACKLOG, BACKLOG));
  }

  @Test
  void shouldRejectMessagesUntilDeadLettersHaveRoom() {
    timeOutBatches(BACKLOG - 1);
    assertThat(publish("acme", message(REPLACE))).isNull();
    timeOutBatches(1);

    assertThat(publish("acme", message(PublishOptions.NONE)))
        .isEqualTo(full(BACKLOG, BacklogPart.DEAD_LETTERS));
    assertThat(publish("acme", message(REPLACE))).as("adds no message").isNull();
    assertThat(publish("zenith", message(PublishOptions.NONE))).isNull();
    var trusted = new PublishInput.Message(contentOf("acme"), "", PublishOptions.NONE);
    assertThat(publish("", trusted)).as("a key that is not bound").isNull();
    assertThat(node.summary(DEAD).depth()).isEqualTo(BACKLOG);

    override(Target.ofQueue(DEAD), Settings.of(Setting.PER_TENANT_BACKLOG, BACKLOG + 1));
    assertThat(publish("acme", message(PublishOptions.NONE))).isNull();
  }

  @Test
  void shouldUseTheLimitOfTheSourceIfTheDeadLetterQueueIsClosedToProducers() {
    override(Target.ofQueue(DEAD), Settings.of(Setting.PER_TENANT_BACKLOG, 0));

    timeOutBatches(BACKLOG - 1);
    timeOutBatches(1);

    assertThat(publish("acme", message(PublishOptions.NONE)))
        .isEqualTo(full(BACKLOG, BacklogPart.DEAD_LETTERS));
  }

  @Test
  void shouldPostponeRunsUntilDeadLettersHaveRoom() {
    assertThat(publish("acme", schedule(10, PublishOptions.UNSET))).isNull();
    timeOutBatches(BACKLOG - 1);
    timeOutBatches(1);

    node.scheduler.advanceMillis(60_000);
    assertThat(node.summary(QUEUE).depth()).isZero();

    override(Target.ofQueue(DEAD), Settings.of(Setting.PER_TENANT_BACKLOG, BACKLOG + 1));
    node.scheduler.advanceMillis(11_000);
    assertThat(node.summary(QUEUE).depth()).isOne();
  }

  @Test
  void shouldPostponeExpiringRunsWhileTheTenantIsPaused() {
    Target acme = Target.ofTenant(QUEUE, "acme");
    assertThat(publish("acme", schedule(10, 30_000))).isNull();
    override(acme, Settings.NONE.with(Setting.PAUSED, true));
    node.crashAndRestart();

    node.scheduler.advanceMillis(15_000);
    assertThat(node.summary(QUEUE).depth()).isZero();

    override(acme, Settings.NONE.with(Setting.PAUSED, false));
    RecordingSink sink = node.consume(QUEUE, 1);
    node.scheduler.advanceMillis(11_000);
    assertThat(sink.deliveries()).hasSize(1);
  }

  @Test
  void shouldStillPostponeRunsAfterAScriptHasMovedTheSchedule() {
    assertThat(publish("acme", schedule(10, 100))).isNull();
    assignRunsTo("zenith");
    node.scheduler.advanceMillis(1_500);
    override(Target.ofTenant(QUEUE, "zenith"), Settings.NONE.with(Setting.PAUSED, true));
    node.crashAndRestart();

    for (int i = 0; i < 300; i++) {
      node.scheduler.advanceMillis(50);
      assertThat(node.summary(QUEUE).depth()).isZero();
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"acme", "zenith"})
  void shouldNotReportAScheduleAsOverdueWhileTheTenantOfItsRunsIsPaused(String tenant) {
    assertThat(publish("acme", schedule(10, 600_000))).isNull();
    assignRunsTo(tenant);
    override(Target.ofTenant(QUEUE, tenant), Settings.NONE.with(Setting.PAUSED, true));

    node.scheduler.advanceMillis(180_000);
    assertThat(node.summary(QUEUE).depth()).isZero();
    assertThat(node.accepted(node.services().admin().explain(QUEUE, null)).diagnosis().problems())
        .extracting(Problem::kind)
        .doesNotContain(Problem.Kind.SCHEDULE_OVERDUE);

    override(Target.ofTenant(QUEUE, tenant), Settings.NONE.with(Setting.PAUSED, false));
    node.scheduler.advanceMillis(11_000);
    assertThat(node.summary(QUEUE).depth()).isOne();
  }

  @Test
  void shouldNotPostponeTheRunsOfATrustedProducer() {
    var trusted = new PublishInput.Message(contentOf("acme"), "", schedule(10, 30_000).options());
    assertThat(publish("", trusted)).isNull();
    timeOutBatches(BACKLOG - 1);
    timeOutBatches(1);
    override(Target.ofTenant(QUEUE, "acme"), Settings.NONE.with(Setting.PAUSED, true));

    node.scheduler.advanceMillis(15_000);
    assertThat(node.summary(QUEUE).depth()).isOne();
  }

  @Test
  void shouldLimitTheBytesThatAScheduleCopies() {
    assertThat(publish("acme", schedule(1_000, 1))).isNull();
    assertThat(publish("acme", schedule(1_025, 1))).asString().contains("at most 1024 bytes");
    assertThat(publish("", schedule(100_000, 1))).as("a key that is not bound").isNull();
  }

  @Test
  @Tag("ci")
  void shouldLimitKeptOutcomes() {
    for (int from = 0; from < RECORDS; from += BACKLOG) {
      List<String> keys = IntStream.range(from, from + BACKLOG).mapToObj(i -> "k" + i).toList();
      publishAll("acme", BACKLOG, i -> kept(keys.get(i)));
      node.accepted(of("acme").cancel(new CancelRequest(QUEUE, "", keys)));
    }

    assertThat(publish("acme", kept("more"))).isEqualTo(full(RECORDS, BacklogPart.OUTCOMES));
    assertThat(publish("acme", message(PublishOptions.NONE))).isNull();
    assertThat(publish("zenith", kept("more"))).isNull();
    node.scheduler.advanceMillis(65_000);
    assertThat(publish("acme", kept("more"))).isNull();
  }

  @Test
  @Tag("ci")
  void shouldLimitIdempotencyKeysAlsoAfterTheLastMessageAndARestart() {
    for (int round = 0; round < RECORDS / 1_000; round++) {
      String prefix = round + "-";
      PublishOptions options = round % 2 == 0 ? REPLACE : SKIP;
      publishAll("acme", 1_000, i -> keyed(prefix + i, options));
    }
    Rejection full = full(RECORDS, BacklogPart.KEYS);
    assertThat(publish("acme", keyed("more", SKIP))).isEqualTo(full);
    node.accepted(of("acme").cancel(new CancelRequest(QUEUE, "", List.of("k"))));
    node.crashAndRestart();

    assertThat(publish("acme", keyed("more", REPLACE))).isEqualTo(full);
    assertThat(publish("acme", keyed("0-0", REPLACE))).as("a duplicate").isNull();

    node.scheduler.advanceMillis(750_000);
    assertThat(node.store().image().all(RecordKey.Type.FLOW)).isEmpty();
    assertThat(publish("acme", keyed("more", REPLACE))).isNull();
  }

  @Test
  @Tag("ci")
  void shouldCountRetryKeysAndBatchesForAsLongAsTheyAreStored() {
    for (int round = 0; round < RECORDS / BACKLOG - 1; round++) {
      publishAll("acme", BACKLOG, i -> followUp("k" + i, 60_000));
      List<String> keys = IntStream.range(0, BACKLOG).mapToObj(i -> "k" + i).toList();
      node.accepted(of("acme").cancel(new CancelRequest(QUEUE, "", keys)));
    }
    for (int i = 0; i < BACKLOG; i++) {
      assertThat(withRetryKey("r" + i)).isNull();
    }

    assertThat(withRetryKey("more")).isEqualTo(full(RECORDS, BacklogPart.KEYS));
    assertThat(withRetryKey("r0")).as("a retry of an accepted request").isNull();
    node.scheduler.advanceMillis(40_000);
    assertThat(withRetryKey("more")).isNull();
  }

  /** Each version of a page stays in the store for as long as the first one. */
  @Test
  @Tag("ci")
  void shouldCountARetryKeyThatIsUsedAgainForItsLongestWindow() {
    for (int i = 1; i < RECORDS / 1_000; i++) {
      String prefix = i + "-";
      publishAll("acme", 1_000, j -> keyed(prefix + j, REPLACE));
    }
    for (int i = 0; i < 1_000; i++) {
      int position = i % 50;
      RetryKey key = new RetryKey("r" + i / 50, position == 0 ? 600_000 : 1, List.of(position));
      assertThat(rejection("acme", PublishInput.of(QUEUE, message(REPLACE), 1).with(key))).isNull();
    }

    node.scheduler.advanceMillis(60_000);

    assertThat(node.store().image().all(RecordKey.Type.KEY_CHECK)).hasSize(RECORDS);
    assertThat(withRetryKey("more")).isEqualTo(full(RECORDS, BacklogPart.KEYS));
  }

  @Test
  @Tag("ci")
  void shouldNotLimitTheKeysOfAProducerThatMayNameAnyTenant() {
    for (int round = 0; round <= RECORDS / 1_000; round++) {
      String prefix = round + "-";
      publishAll("", 1_000, i -> keyed(prefix + i, REPLACE));
    }
  }

  @Test
  void shouldNotPublishToADeadLetterQueue() {
    assertThat(node.rejected(of("acme").publish(PublishInput.of(DEAD, message(SKIP), 1))))
        .isInstanceOf(Rejection.PermissionDenied.class);
    node.accepted(of("").publish(PublishInput.of(DEAD, message(SKIP), 1)));
  }

  @Test
  void shouldLeaveLookupsToOtherTenants() {
    assertThat(publish("acme", message(SKIP))).isNull();
    Lookup waiting = new Lookup(QUEUE, "", "k", Lookup.WAIT_MILLIS_MAX);
    for (int i = 0; i < 1_000; i++) {
      assertThat(of("acme").lookup(waiting).toCompletableFuture()).isNotDone();
    }

    assertThat(node.rejected(of("acme").lookup(waiting))).asString().contains("lookups");
    node.accepted(of("zenith").lookup(waiting));
    node.accepted(of("").lookup(waiting));
  }

  @Test
  void shouldKeepTheLimitsOfAnOperatorIfTheQueueIsDeleted() {
    Settings limits =
        Settings.of(Setting.PER_LANE_CONCURRENCY, 1).with(Setting.SHARED_LIMITS, List.of("llm"));
    override(Target.ofQueue(QUEUE), limits);

    node.accepted(node.services().admin().deleteQueue(QUEUE));
    node.createQueue(QUEUE);

    assertThat(node.accepted(node.services().settings().get(Target.ofQueue(QUEUE))).overridden())
        .isEqualTo(limits);
  }

  private void timeOutBatches(int count) {
    publishAll("acme", count, i -> followUp("batch-" + i, 1));
    node.scheduler.advanceMillis(100);
  }

  private void assignRunsTo(String tenant) {
    node.hooks.deciding("script", _ -> new EnqueueHookOutput(tenant, 1, List.of()));
    override(Target.ofQueue(QUEUE), Settings.NONE.with(Setting.ON_ENQUEUE, "script"));
  }

  private void override(Target target, Settings settings) {
    node.accepted(node.change(SettingsChange.override(target, settings)));
  }

  private static Rejection full(long max, BacklogPart part) {
    return new Rejection.TenantBacklogFull(max, part, 1_000);
  }

  private static PublishInput.Message message(PublishOptions options) {
    return keyed("", options);
  }

  private static PublishInput.Message keyed(String idempotencyKey, PublishOptions options) {
    return new PublishInput.Message(
        MessageContent.of(Map.of(), TestNode.bytes("job")), idempotencyKey, options);
  }

  private static MessageContent contentOf(String tenant) {
    return MessageContent.of(Map.of(), TestNode.bytes("job")).withRequestedTenant(tenant);
  }

  private static PublishInput.Message kept(String key) {
    return message(PublishOptions.NONE.withKey(key, OnConflict.FAIL).with(60_000, null));
  }

  private static PublishInput.Message followUp(String key, long timeoutMillis) {
    return message(
        PublishOptions.NONE.withKey(key, OnConflict.FAIL).withBatch(null, timeoutMillis));
  }

  private static PublishInput.Message schedule(int bytes, long ttlMillis) {
    return new PublishInput.Message(
        MessageContent.of(Map.of(), TestNode.bytes("x".repeat(bytes))),
        "",
        new PublishOptions(PublishOptions.UNSET, ttlMillis, "schedule", 0)
            .with(0, new Recurrence(1_000, "", "")));
  }

  private @Nullable Rejection withRetryKey(String key) {
    return rejection(
        "acme", PublishInput.of(QUEUE, message(REPLACE), 1).with(new RetryKey(key, 1, List.of())));
  }

  /** Returns null if the message is accepted. */
  private @Nullable Rejection publish(String tenant, PublishInput.Message message) {
    return rejection(tenant, PublishInput.of(QUEUE, message, 1));
  }

  private @Nullable Rejection rejection(String tenant, PublishInput input) {
    Result<PublishedMessage> result = node.accepted(of(tenant).publish(input)).getFirst();
    return result instanceof Result.Rejected<PublishedMessage>(var reason) ? reason : null;
  }

  private void publishAll(String tenant, int count, IntFunction<PublishInput.Message> message) {
    List<PublishInput.Message> messages = IntStream.range(0, count).mapToObj(message).toList();
    assertThat(node.accepted(of(tenant).publish(new PublishInput(QUEUE, messages, 1, null))))
        .allMatch(Result.Accepted.class::isInstance);
  }

  private Messaging of(String boundTenant) {
    return new CheckedMessaging(new Producer(boundTenant), node.services().messaging());
  }

  private record Producer(String tenant) implements Caller {
    @Override
    public String keyId() {
      return tenant;
    }

    @Override
    public Permissions permissions() {
      return Permissions.of(false, List.of(new Grant(Grant.Kind.PRODUCE, Grant.ALL)));
    }

    @Override
    public @Nullable Rejection refusal() {
      return null;
    }
  }
}
