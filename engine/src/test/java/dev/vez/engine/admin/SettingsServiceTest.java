package dev.vez.engine.admin;

import static org.assertj.core.api.Assertions.assertThat;

import dev.vez.domain.config.Setting;
import dev.vez.domain.config.Settings;
import dev.vez.domain.config.SettingsChange;
import dev.vez.domain.config.Target;
import dev.vez.domain.config.TextMap;
import dev.vez.domain.record.QueueRecord;
import dev.vez.domain.record.RecordKey;
import dev.vez.engine.RecordingSink;
import dev.vez.engine.TestNode;
import dev.vez.ports.api.QueueStats.TenantStats;
import dev.vez.ports.api.QueueSummary;
import dev.vez.ports.api.SettingsAdmin.Page;
import dev.vez.ports.api.SettingsAdmin.View;
import dev.vez.ports.hooks.EnqueueHookOutput;
import dev.vez.ports.result.Rejection;
import dev.vez.ports.result.Result;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletionStage;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Declares and overrides settings, with the whole engine and at most 5 entries. */
class SettingsServiceTest {

  private static final String QUEUE = "orders";
  private static final Target ORDERS = Target.ofQueue(QUEUE);
  private static final Target ACME = Target.ofTenant(QUEUE, "acme");

  private final TestNode node = TestNode.started();

  @Test
  void shouldUseTheNewScriptForLaterMessages() {
    node.hooks.deciding("old", _ -> new EnqueueHookOutput("old key", 1, List.of()));
    node.hooks.deciding("new", _ -> new EnqueueHookOutput("new key", 1, List.of()));
    node.createQueue(QUEUE, "old");
    node.published(QUEUE, "first");

    node.accepted(override(ORDERS, Settings.of(Setting.ON_ENQUEUE, "new")));
    node.published(QUEUE, "second");
    assertThat(tenants()).containsExactly("old key", "new key");

    node.crashAndRestart();
    node.published(QUEUE, "third");
    node.accepted(override(ORDERS, Settings.of(Setting.ON_ENQUEUE, "")));
    node.published(QUEUE, "fourth");

    assertThat(tenants()).containsExactlyInAnyOrder("old key", "new key", "default");
  }

  @Test
  void shouldMergeConcurrentChangesWithoutLosingOne() {
    node.createQueue(QUEUE, tags("a", "b").with(Setting.TTL, 5).with(Setting.DELAY, 7));
    node.process().pause("group-loop");
    var first = merge(tags("c").with(Setting.MAX_ATTEMPTS, 3), List.of(), "tags.a");
    var second = merge(tags("d"), List.of(Setting.TTL), "tags.unknown");
    node.scheduler.runReady();
    node.process().resume("group-loop");
    node.accepted(first);
    node.accepted(second);
    node.crashAndRestart();

    Settings rest = Settings.of(Setting.DELAY, 7).with(Setting.MAX_ATTEMPTS, 3);
    assertThat(get(ORDERS).declared()).isEqualTo(rest.withAll(tags("b", "c", "d")));
    assertThat(
            node.accepted(merge(Settings.NONE, List.of(), "tags.b", "tags.c", "tags.d")).declared())
        .isEqualTo(rest);
  }

  @Test
  void shouldLimitTagsAlsoIfConcurrentMergesAddThem() {
    assertThat(node.rejected(merge(tags("a"), List.of())))
        .isEqualTo(new Rejection.QueueNotFound(QUEUE));
    node.createQueue(QUEUE);
    assertInvalid(merge(tags(""), List.of()), "settings.tags", "empty key");
    assertInvalid(merge(tags("a"), List.of(), "tags.a"), "clear", "cannot be both set and cleared");

    node.process().pause("group-loop");
    var first = merge(tags("a".repeat(20_000)), List.of());
    var second = merge(tags("b".repeat(20_000)), List.of());
    node.scheduler.runReady();
    node.process().resume("group-loop");

    Settings declared = node.accepted(first).declared();
    assertInvalid(second, "settings.tags", "32768 bytes");
    assertThat(get(ORDERS).declared()).isEqualTo(declared);
  }

  @Test
  void shouldGiveSettingsOnlyToTheQueueThatTheyCreateAndEndThemWithIt() {
    var first = node.change(SettingsChange.of(ORDERS, SettingsChange.Mode.ENSURE, tags("a")));
    var second = node.change(SettingsChange.of(ORDERS, SettingsChange.Mode.ENSURE, tags("b")));

    assertThat(node.accepted(first).declared()).isEqualTo(tags("a"));
    assertThat(node.accepted(second).declared()).isEqualTo(tags("a"));

    node.accepted(node.services().admin().deleteQueue(QUEUE));
    assertThat(node.store().image().all(RecordKey.Type.SETTINGS)).isEmpty();
  }

  @Test
  void shouldForgetAnIdempotencyKeyAfterAFixedWindowAlthoughItsMessageWaits() {
    node.createQueue(QUEUE, Settings.of(Setting.IDEMPOTENCY_WINDOW, 300_000));
    List<Long> depths = new ArrayList<>();
    for (long millis : List.of(0L, 299_000L, 1_001L, 299_000L)) {
      node.scheduler.advanceMillis(millis);
      node.accepted(node.services().messaging().publish(TestNode.keyed(QUEUE, "key")));
      depths.add(node.summary(QUEUE).depth());
    }
    node.scheduler.advanceMillis(5_000);

    assertThat(depths).containsExactly(1L, 1L, 2L, 2L);
    assertThat(node.store().image().all(RecordKey.Type.KEY_DEADLINE)).isEmpty();
  }

  private static Settings tags(String... keys) {
    return Settings.of(
        Setting.TAGS, new TextMap(Stream.of(keys).collect(Collectors.toMap(key -> key, _ -> ""))));
  }

  private CompletionStage<Result<View>> merge(
      Settings settings, List<Setting> clear, String... entries) {
    return node.change(
        new SettingsChange(
            ORDERS, SettingsChange.Mode.MERGE, settings, clear, "", "", List.of(entries)));
  }

  @Test
  void shouldChangeTheDurationOfNewLeases() {
    node.createQueue(QUEUE);
    node.published(QUEUE, "first");
    node.published(QUEUE, "second");
    RecordingSink before = node.consume(QUEUE, 1);
    node.scheduler.runReady();

    node.accepted(override(ORDERS, Settings.of(Setting.VISIBILITY_TIMEOUT, 300_000)));
    RecordingSink after = node.consume(QUEUE, 1);
    node.scheduler.runReady();

    assertThat(before.deliveries().getFirst().leaseMillis()).isLessThanOrEqualTo(30_000);
    assertThat(after.deliveries().getFirst().leaseMillis()).isBetween(200_000L, 300_000L);
  }

  @Test
  void shouldAcceptFiftyEqualDeclarationsAtOnce() {
    node.hooks.deciding("script", _ -> new EnqueueHookOutput("key", 1, List.of()));
    Settings settings =
        Settings.of(Setting.ON_ENQUEUE, "script").with(Setting.PER_TENANT_CONCURRENCY, 3);

    List<CompletionStage<Result<View>>> calls =
        Stream.generate(() -> declare(ORDERS, settings)).limit(50).toList();

    assertThat(calls)
        .allSatisfy(call -> assertThat(node.accepted(call).declared()).isEqualTo(settings));
    assertThat(node.queues()).extracting(QueueSummary::name).containsExactly(QUEUE, "orders.dlq");
    assertThat(node.store().image().all(RecordKey.Type.SETTINGS)).hasSize(1);
  }

  @Test
  void shouldKeepAnOperatorsLowerLimitThroughADeploymentAndACrash() {
    node.createQueue(QUEUE, Settings.of(Setting.PER_TENANT_CONCURRENCY, 5));
    node.accepted(override(ORDERS, Settings.of(Setting.PER_TENANT_CONCURRENCY, 2)));
    node.crashAndRestart();

    View view = node.accepted(declare(ORDERS, Settings.of(Setting.PER_TENANT_CONCURRENCY, 8)));
    IntStream.range(0, 10).forEach(i -> node.published(QUEUE, "m" + i));
    RecordingSink worker = node.consume(QUEUE, 10);
    node.scheduler.runReady();

    assertThat(view.hidden()).containsExactly(Setting.PER_TENANT_CONCURRENCY);
    assertThat(worker.deliveries()).hasSize(2);
    node.accepted(override(ORDERS, Settings.NONE, Setting.PER_TENANT_CONCURRENCY));
    node.scheduler.runReady();
    assertThat(worker.deliveries()).hasSize(8);
  }

  @Test
  void shouldShowInheritedValuesAndDefaults() {
    node.createQueue(QUEUE, Settings.of(Setting.PER_TENANT_RATE, 3_000_000));
    node.accepted(override(ORDERS, Settings.of(Setting.PER_TENANT_BACKLOG, 7)));

    View view = node.accepted(declare(ACME, Settings.of(Setting.BACKLOG, 9)));

    assertThat(view.effective())
        .isEqualTo(
            Settings.of(Setting.RATE, 3_000_000)
                .with(Setting.BURST, 3_000_000)
                .with(Setting.BACKLOG, 7)
                .with(Setting.PAUSED, false));
    assertThat(view.hidden()).containsExactly(Setting.BACKLOG);
    assertThat(get(ORDERS).effective().get(Setting.MAX_ATTEMPTS)).isEqualTo(20L);
  }

  @Test
  void shouldShowThePauseOfAQueueOrPrefixInEverythingThatItStops() {
    Settings paused = Settings.of(Setting.PAUSED, true);
    node.createQueue(QUEUE, paused);
    node.accepted(override(Target.ofLimit("llm:*"), paused));

    View resumed = node.accepted(override(ACME, Settings.of(Setting.PAUSED, false)));

    assertThat(resumed.effective()).isEqualTo(paused);
    assertThat(get(Target.ofLimit("llm:tokens")).effective()).isEqualTo(paused);
    assertThat(get(Target.ofLimit("llm")).effective().flag(Setting.PAUSED)).isFalse();
  }

  @Test
  void shouldShowTheTextThatWasSetOrElseTheRateUnderAThrottleKey() {
    Target limit = Target.ofLimit("orders/acme");
    node.createQueue(QUEUE, Settings.of(Setting.PER_TENANT_RATE, 1));
    node.accepted(override(ACME, Settings.of(Setting.RATE, 1)));
    node.accepted(declare(limit, Settings.of(Setting.RATE, 500_000)));
    assertThat(config()).containsExactly("throttle.orders/acme=0.5,1");

    node.accepted(node.services().config().setConfig("throttle.orders/acme", "2.0, 1e1"));
    node.accepted(override(limit, Settings.of(Setting.PAUSED, false)));
    node.crashAndRestart();
    assertThat(config()).containsExactly("throttle.orders/acme=2.0, 1e1");
    assertThat(get(limit).overridden().get(Setting.BURST)).isEqualTo(10_000_000L);

    node.accepted(override(limit, Settings.of(Setting.BURST, 4_000_000)));
    assertThat(config()).containsExactly("throttle.orders/acme=2,4");
    node.accepted(node.services().config().setConfig("throttle.orders/acme", ""));
    assertThat(config()).containsExactly("throttle.orders/acme=0.5,1");
    node.accepted(declare(limit, Settings.NONE));
    node.accepted(override(limit, Settings.NONE, Setting.PAUSED));
    assertThat(config()).isEmpty();
  }

  @Test
  void shouldHaveTheLimitOnAttemptsInItsGroupWhenItAnswers() {
    node.createQueue(QUEUE);
    var set = override(ORDERS, Settings.of(Setting.MAX_ATTEMPTS, 2)).toCompletableFuture();
    node.scheduler.runUntil(set::isDone);

    assertThat(maxAttemptsOfQueues()).containsExactly(2L);

    node.accepted(override(ORDERS, Settings.NONE, Setting.MAX_ATTEMPTS));
    assertThat(maxAttemptsOfQueues()).isEmpty();
  }

  private List<Object> maxAttemptsOfQueues() {
    return node.store().image().all(RecordKey.Type.QUEUE).stream()
        .map(record -> ((QueueRecord) record).settings().get(Setting.MAX_ATTEMPTS))
        .filter(Objects::nonNull)
        .toList();
  }

  @Test
  void shouldChangeNothingInADryRun() {
    SettingsChange change = SettingsChange.declare(ORDERS, Settings.of(Setting.TTL, 9));

    assertThat(
            node.accepted(node.services().settings().change(change, true))
                .effective()
                .get(Setting.TTL))
        .isEqualTo(9L);
    assertThat(node.queues()).isEmpty();
    assertThat(
            node.rejected(
                node.services()
                    .settings()
                    .change(SettingsChange.override(ORDERS, Settings.NONE), true)))
        .isEqualTo(new Rejection.QueueNotFound(QUEUE));
  }

  @Test
  void shouldChangeNothingIfTheConfigurationIsFull() {
    node.createQueue(QUEUE);
    for (int i = 0; i < 4; i++) {
      node.accepted(node.services().config().setConfig("text" + i, "value"));
    }

    assertThat(
            node.rejected(declare(ACME, Settings.of(Setting.WEIGHT, 3).with(Setting.BACKLOG, 20))))
        .isInstanceOfSatisfying(
            Rejection.ResourceExhausted.class,
            reason -> assertThat(reason.limit()).isEqualTo("config_entries"));
    assertThat(get(ACME).declared()).isEqualTo(Settings.NONE);
  }

  @Test
  void shouldNameTheFieldAndTheExpectedValueAndChangeNothing() {
    Settings valid = Settings.of(Setting.DELAY, 1);
    node.createQueue(QUEUE);
    View before = get(ORDERS);
    var records = List.copyOf(node.store().image().all(RecordKey.Type.SETTINGS));

    assertInvalid(
        declare(ORDERS, valid.with(Setting.VISIBILITY_TIMEOUT, 999)),
        "settings.visibility_timeout_ms",
        "from 1000 to 43200000, but got 999");
    assertInvalid(
        declare(ORDERS, valid.with(Setting.RETRY_DELAYS, List.of(1L, 604_800_001L))),
        "settings.retry_delays_ms",
        "604800001");
    assertInvalid(declare(ORDERS, valid.with(Setting.FAIR_BY, "")), "settings.fair_by", "\"time\"");
    assertInvalid(
        override(ORDERS, valid.with(Setting.ON_FAILURE, "unknown")), "settings.on_failure", "");
    assertInvalid(
        declare(ORDERS, valid.with(Setting.CONCURRENCY, 3)),
        "settings.concurrency",
        "did you mean per_tenant.concurrency?");
    assertInvalid(
        declare(ORDERS, valid.with(Setting.PER_TENANT_BURST, 3)),
        "settings.per_tenant.burst",
        "per_tenant.rate");
    for (String limit :
        List.of("", "a", "a/b", "a*", "a:b:*", "c:{tenat}", "{tenant}:*", "x".repeat(129))) {
      assertInvalid(
          declare(ORDERS, valid.with(Setting.SHARED_LIMITS, List.of("a", limit))),
          "settings.shared_limits",
          "entry 2");
    }
    assertInvalid(override(ORDERS, valid, Setting.WEIGHT), "clear", "setting of a tenant");
    assertInvalid(
        override(ORDERS, valid, Setting.DELAY), "clear", "cannot be both set and cleared");
    assertInvalid(declare(Target.ofQueue("a b"), valid), "target.queue", "letters");
    assertInvalid(declare(Target.ofQueue("a".repeat(255) + ".dlq"), valid), "target.queue", "255");
    assertInvalid(
        declare(Target.ofTenant(QUEUE, "*"), Settings.NONE), "target.tenant", "per_tenant");
    for (String limit : List.of("a/*", "*", "tenant:a*", "a:b:*")) {
      assertInvalid(declare(Target.ofLimit(limit), Settings.NONE), "target.limit", "stand alone");
    }
    assertInvalid(
        declare(Target.ofLimit("c:{tenant}"), Settings.NONE), "target.limit", "customer:*");

    assertThat(get(ORDERS)).isEqualTo(before);
    assertThat(node.store().image().all(RecordKey.Type.SETTINGS))
        .containsExactlyElementsOf(records);
    assertThat(node.queues()).hasSize(2);
  }

  @Test
  void shouldListEachTargetOnceInPagesOfLimitedSize() {
    String script = "x".repeat(60_000);
    node.hooks.deciding(script, _ -> new EnqueueHookOutput("key", 1, List.of()));
    IntStream.range(0, 6).forEach(i -> node.createQueue("q" + i, script));
    node.accepted(declare(Target.ofTenant("q5", "a/b"), Settings.of(Setting.WEIGHT, 2)));
    node.accepted(declare(Target.ofLimit("llm"), Settings.of(Setting.PAUSED, true)));
    node.createQueue("deleted");
    node.accepted(override(Target.ofQueue("deleted"), Settings.of(Setting.PAUSED, true)));
    node.accepted(node.services().admin().deleteQueue("deleted"));

    Page first = list("", "");
    Page second = list("", first.nextPageToken());

    assertThat(names(first))
        .containsExactly(
            "llm", "q0", "q0.dlq", "q1", "q1.dlq", "q2", "q2.dlq", "q3", "q3.dlq", "q4");
    assertThat(names(second)).containsExactly("q4.dlq", "q5", "q5/a/b", "q5.dlq");
    assertThat(second.nextPageToken()).isEmpty();
    assertThat(names(list("q5", ""))).containsExactly("q5", "q5/a/b");
  }

  private Page list(String queue, String pageToken) {
    return node.accepted(node.services().settings().list(queue, _ -> true, pageToken));
  }

  private static List<String> names(Page page) {
    return page.targets().stream().map(view -> view.target().name()).toList();
  }

  private void assertInvalid(CompletionStage<Result<View>> call, String field, String expected) {
    assertThat(node.rejected(call))
        .isInstanceOfSatisfying(
            Rejection.InvalidArgument.class,
            it -> {
              assertThat(it.field()).isEqualTo(field);
              assertThat(it.problem()).contains(expected);
            });
  }

  private List<String> tenants() {
    return node.stats(QUEUE).tenants().stream().map(TenantStats::tenant).toList();
  }

  private List<String> config() {
    return node.accepted(node.services().config().listConfig("")).stream()
        .map(entry -> entry.key() + "=" + entry.value())
        .toList();
  }

  private View get(Target target) {
    return node.accepted(node.services().settings().get(target));
  }

  private CompletionStage<Result<View>> declare(Target target, Settings settings) {
    return node.change(SettingsChange.declare(target, settings));
  }

  private CompletionStage<Result<View>> override(
      Target target, Settings settings, Setting... clear) {
    return node.change(SettingsChange.override(target, settings, clear));
  }
}
