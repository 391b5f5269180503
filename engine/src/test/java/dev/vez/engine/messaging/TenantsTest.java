package dev.vez.engine.messaging;

import static org.assertj.core.api.Assertions.assertThat;

import dev.vez.domain.access.Grant;
import dev.vez.domain.command.CancelMessages;
import dev.vez.domain.command.NackVerdict;
import dev.vez.domain.config.Setting;
import dev.vez.domain.config.Settings;
import dev.vez.domain.config.SettingsChange;
import dev.vez.domain.config.Target;
import dev.vez.domain.id.LeaseId;
import dev.vez.domain.message.Bytes;
import dev.vez.domain.message.MessageMetadata;
import dev.vez.domain.message.MessageState;
import dev.vez.domain.queue.stats.JobStatus;
import dev.vez.engine.RecordingSink;
import dev.vez.engine.TestNode;
import dev.vez.engine.access.AccessOptions;
import dev.vez.engine.access.ClientAccess;
import dev.vez.engine.access.TokenHash;
import dev.vez.ports.api.ApiKeyAdmin;
import dev.vez.ports.api.Caller;
import dev.vez.ports.api.CancelRequest;
import dev.vez.ports.api.Lookup;
import dev.vez.ports.api.Messaging;
import dev.vez.ports.api.NewApiKey;
import dev.vez.ports.api.Peek;
import dev.vez.ports.api.PeekedMessages.PeekedMessage;
import dev.vez.ports.api.PublishInput;
import dev.vez.ports.api.PublishedMessage;
import dev.vez.ports.api.Redrive;
import dev.vez.ports.api.ScriptPreview;
import dev.vez.ports.delivery.Delivery;
import dev.vez.ports.delivery.MessageContent;
import dev.vez.ports.delivery.PublishOptions;
import dev.vez.ports.hooks.EnqueueHookOutput;
import dev.vez.ports.result.Rejection;
import dev.vez.ports.result.Result;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** The tenant and the shared limits of messages, with the whole engine. */
class TenantsTest {

  private static final String QUEUE = "jobs";
  private static final String ROOT = "root";
  private static final long UNSET = PublishOptions.UNSET;
  private static final Settings LIMITS =
      Settings.of(Setting.SHARED_LIMITS, List.of("llm:tokens", "customer:{tenant}", "endpoint:*"));

  private final TestNode node = TestNode.started();

  @Test
  void shouldLetTenantsTakeTurnsWithoutAScript() {
    node.createQueue(QUEUE);
    publish(of("acme"), of("acme"), of("acme"), of("zenith"), of(""));

    RecordingSink sink = node.consume(QUEUE, 10);
    node.scheduler.advanceMillis(100);

    assertThat(sink.deliveries())
        .extracting(each -> each.tenant() + "/" + each.content().requestedTenant())
        .containsExactly("acme/acme", "zenith/zenith", "default/", "acme/acme", "acme/acme");
  }

  @Test
  void shouldAcceptOnlyTenantsThatAnOperatorCanPause() {
    node.createQueue(QUEUE);
    for (String tenant : List.of("a*", "a/*", "**")) {
      publish(of(tenant));
      Target target = Target.ofTenant(QUEUE, tenant);
      node.accepted(
          node.change(SettingsChange.override(target, Settings.of(Setting.PAUSED, true))));
      // Settings of tenants are not part of the runtime configuration.
      assertThat(node.accepted(node.services().config().listConfig(""))).isEmpty();
      node.crashAndRestart();
    }
    publish(of("ab"));

    RecordingSink sink = node.consume(QUEUE, 10);
    node.scheduler.advanceMillis(100);

    assertThat(sink.deliveries()).extracting(each -> each.tenant()).containsExactly("ab");
    assertThat(problem(of("*"))).startsWith("tenant: must not be \"*\"");
  }

  @Test
  void shouldNotNeedTheHookThreadsWithoutAScript() {
    node.createQueue(QUEUE, LIMITS.with(Setting.REQUIRE_TENANT, true));
    node.process().pause("hooks-0");
    node.process().pause("hooks-1");

    assertThat(accepted(of("acme", Map.of("llm:tokens", 5))).status())
        .isEqualTo(PublishedMessage.Status.CREATED);
  }

  @Test
  void shouldKeepNamesApartByTheTenantAsSent() {
    node.hooks.deciding("one key", _ -> new EnqueueHookOutput("all", 1, List.of()));
    node.createQueue(QUEUE, "one key");
    // All but the last would be equal if tenant and name were only joined.
    publish(
        named("a", "bc"), named("ab", "c"), named("", "abc"), named("", "1:abc"), named("z", "bc"));
    PublishedMessage replacement = accepted(named("a", "bc"));

    assertThat(peek(null, ""))
        .extracting(
            each -> each.content().requestedTenant() + " " + each.message().traits().uniqueKey())
        .containsExactly("a bc", "ab c", " abc", " 1:abc", "z bc");
    assertThat(peek("a", "bc"))
        .extracting(each -> each.message().id())
        .containsExactly(replacement.id());
    assertThat(peek(null, "bc")).isEmpty();
    assertThat(cancel(messaging(), "", "bc")).containsExactly(CancelMessages.Result.NOT_FOUND);
    assertThat(cancel(messaging(), "z", "bc")).containsExactly(CancelMessages.Result.CANCELLED);
    assertThat(peek("a", "bc")).hasSize(1);
  }

  @Test
  void shouldKeepIdempotencyKeysApartByTenantUnlessTheScopeIsTheQueue() {
    node.createQueue(QUEUE);
    assertThat(duplicates(keyed("a", "bc"), keyed("ab", "c"), keyed("z", "bc"), keyed("a", "bc")))
        .containsExactly(false, false, false, true);

    node.accepted(node.services().admin().deleteQueue(QUEUE));
    node.createQueue(QUEUE, Settings.of(Setting.IDEMPOTENCY_SCOPE, "queue"));
    assertThat(duplicates(keyed("a", "bc"), keyed("z", "bc"), keyed("", "bc")))
        .containsExactly(false, true, true);
  }

  @Test
  void shouldRequireATenantFromTheMessageOrTheScript() {
    node.hooks.deciding(
        "from size",
        input ->
            input.payloadSize() > 0
                ? new EnqueueHookOutput("big", 1, List.of())
                : EnqueueHookOutput.withoutScript(input.requestedTenant()));
    node.createQueue(
        QUEUE, Settings.of(Setting.REQUIRE_TENANT, true).with(Setting.ON_ENQUEUE, "from size"));

    assertThat(problem(of(""))).startsWith("tenant: is required").contains("require_tenant");
    publish(of("acme"), TestNode.message(Map.of(), TestNode.bytes("body")));

    assertThat(peek(null, "")).extracting(PeekedMessage::tenant).containsExactly("acme", "big");
  }

  @Test
  void shouldApplyTheLimitsOfTheQueueWhetherOrNotAMessageNamesThem() {
    node.createQueue(QUEUE, LIMITS);

    publish(of(""), of("acme", Map.of("llm:tokens", 950, "customer:acme", 2, "endpoint:a/b", 3)));

    assertThat(limits())
        .containsExactly(
            Map.of("customer:acme", 2, "endpoint:a/b", 3, "llm:tokens", 950),
            Map.of("customer:default", 1, "llm:tokens", 1));
  }

  @Test
  void shouldTakeTheGreatestAmountAndInsertTheScriptsTenant() {
    node.hooks.deciding(
        "estimate",
        input ->
            new EnqueueHookOutput(
                "of-" + input.requestedTenant(),
                1,
                List.of("llm:tokens", "endpoint:a", "own"),
                List.of(100, 2 * input.limits().getOrDefault("endpoint:a", 1), 7)));
    node.createQueue(QUEUE, LIMITS.with(Setting.ON_ENQUEUE, "estimate"));

    publish(of("acme", Map.of("llm:tokens", 950, "endpoint:a", 3)));

    assertThat(limits())
        .containsExactly(
            Map.of("llm:tokens", 950, "endpoint:a", 6, "own", 7, "customer:of-acme", 1));
  }

  @Test
  void shouldNotLetATenantTurnALimitIntoAPatternOrMakeItTooLong() {
    node.hooks.deciding(
        "long",
        input ->
            new EnqueueHookOutput(
                input.requestedTenant().isEmpty() ? "k".repeat(1_024) : "*", 1, List.of()));
    node.createQueue(
        QUEUE,
        Settings.of(Setting.SHARED_LIMITS, List.of("customer:{tenant}"))
            .with(Setting.ON_ENQUEUE, "long"));

    publish(of("acme"), of(""));

    assertThat(limits().stream().flatMap(each -> each.keySet().stream()))
        .hasSize(2)
        .doesNotHaveDuplicates()
        .allMatch(name -> name.matches("customer:[0-9a-f]{64}"));
  }

  @Test
  void shouldRejectInvalidTenantsAndLimits() {
    node.createQueue(QUEUE, LIMITS);

    for (String name :
        List.of(
            "llm:token", "customer:zenith", "customer:{tenant}", "endpoint:", "endpoint:*", "")) {
      assertThat(problem(of("acme", Map.of(name, 1))))
          .isEqualTo(
              "limits: \"%s\" is not allowed by the queue's shared_limits setting (llm:tokens, customer:{tenant}, endpoint:*)",
              name);
    }
    assertThat(problem(of("\u00e9".repeat(65))))
        .isEqualTo("tenant: at most 128 bytes are allowed, but got 130");
    assertThat(problem(of("a", Map.of("llm:tokens", 0))))
        .isEqualTo("limits: an amount must be 1 to 1000000000, but is 0");
    assertThat(problem(of("a", Map.of("llm:tokens", -1)))).endsWith("but is 4294967295");
    assertThat(problem(of("a", Map.of("endpoint:" + "x".repeat(1_016), 1))))
        .contains("at most 1024 bytes");
    assertThat(problem(of("a", endpoints(17))))
        .isEqualTo("limits: at most 16 shared limits are allowed, but got 17");
    assertThat(problem(of("a", endpoints(15)))).contains("together) are allowed, but got 17");
    assertThat(node.summary(QUEUE).depth()).isZero();
    publish(of("\u00e9".repeat(64), endpoints(14)));
  }

  @Test
  void shouldRejectLimitsInAQueueThatHasNone() {
    node.createQueue(QUEUE);

    assertThat(problem(of("acme", Map.of("llm:tokens", 1)))).contains("(not set)");
  }

  @Test
  void shouldTakeDelayAndTimeToLiveFromTheMessageThenTheScriptThenTheQueue() {
    node.hooks.deciding(
        "timing",
        input ->
            EnqueueHookOutput.withoutScript(input.requestedTenant())
                .with(
                    input.requestedTenant().startsWith("script")
                        ? new PublishOptions(2_000, 0, "", 0)
                        : PublishOptions.NONE));
    node.createQueue(
        QUEUE,
        Settings.of(Setting.DELAY, 3_000)
            .with(Setting.TTL, 30_000)
            .with(Setting.ON_ENQUEUE, "timing"));

    publish(
        of("queue"),
        of("script"),
        timed("script+message", 1_000, UNSET),
        timed("zero", 0, 0),
        timed("ttl", UNSET, 10_000));

    // Seconds until the delay ends and until the message expires.
    assertThat(peek(null, ""))
        .extracting(
            each ->
                "%s %d %d"
                    .formatted(
                        each.tenant(),
                        Math.ceilDiv(each.remainingMillis(), 1_000),
                        Math.ceilDiv(each.expiresInMillis(), 1_000)))
        .containsExactlyInAnyOrder(
            "queue 3 33", "script 2 0", "script+message 1 0", "zero 0 0", "ttl 3 13");
  }

  @Test
  void shouldShowTenantAndLimitsToTheFailureScript() {
    List<String> seen = new ArrayList<>();
    node.hooks.decidingOnFailure(
        "note",
        input -> {
          seen.add(input.tenant() + input.limits());
          return new NackVerdict.DeadLetter();
        });
    node.createQueue(QUEUE, LIMITS.with(Setting.ON_FAILURE, "note"));
    PublishedMessage message = accepted(of("acme", Map.of("llm:tokens", 950)));
    node.consume(QUEUE, 1);

    node.accepted(node.nack(QUEUE, message.id(), LeaseId.NONE, "failed"));

    assertThat(seen).containsExactly("acme{llm:tokens=950}");
  }

  @Test
  void shouldApplyChangedSharedLimitsOnlyToNewMessages() {
    node.createQueue(QUEUE, LIMITS);
    publish(of("acme", Map.of("llm:tokens", 950, "endpoint:a", 3)));
    declare(Settings.of(Setting.SHARED_LIMITS, List.of("llm:tokens", "region:{tenant}")));
    ScriptPreview preview =
        node.accepted(node.services().maintenance().previewScript(QUEUE, "", false))
            .previews()
            .getFirst();

    publish(of("acme", Map.of("llm:tokens", 950)));

    assertThat(preview.next())
        .isEqualTo(
            new EnqueueHookOutput(
                "acme", 1, List.of("llm:tokens", "region:acme"), List.of(950, 1)));
    assertThat(limits())
        .containsExactly(
            Map.of("llm:tokens", 950, "endpoint:a", 3, "customer:acme", 1),
            Map.of("llm:tokens", 950, "region:acme", 1));
  }

  @Test
  void shouldGiveRedrivenMessagesTheLimitsThatTheQueueRequiresNow() {
    node.createQueue(
        QUEUE,
        Settings.of(Setting.SHARED_LIMITS, List.of("llm:tokens")).with(Setting.MAX_ATTEMPTS, 1));
    PublishedMessage message = accepted(of("acme", Map.of("llm:tokens", 950)));
    RecordingSink sink = node.consume(QUEUE, 1);
    node.accepted(node.nack(QUEUE, message.id(), LeaseId.NONE, "failed"));
    sink.close();
    declare(LIMITS);

    node.accepted(
        node.services().admin().redrive(new Redrive(QUEUE + ".dlq", 0, null, null, 0, false)));

    assertThat(limits()).containsExactly(Map.of("llm:tokens", 950, "customer:acme", 1));
  }

  private void declare(Settings settings) {
    node.accepted(node.change(SettingsChange.declare(Target.ofQueue(QUEUE), settings)));
  }

  @Test
  void shouldFillInTheTenantOfABoundKeyAndRejectAnyOther() {
    node.createQueue(QUEUE, LIMITS);

    List<Result<PublishedMessage>> results =
        results(boundTo("acme"), of(""), of("zenith"), of("acme"), of("", Map.of("llm:tokens", 9)));

    assertThat(results.get(1))
        .isEqualTo(Result.rejected(Rejection.PermissionDenied.boundTo("acme")));
    assertThat(results.get(3).toString()).contains("PermissionDenied", "cannot send limits");
    assertThat(peek(null, ""))
        .extracting(each -> each.content().requestedTenant())
        .containsExactly("acme", "acme");
    assertThat(limits()).containsOnly(Map.of("customer:acme", 1, "llm:tokens", 1));
  }

  @Test
  void shouldKeepABoundKeyFromTheNamesAndIdempotencyKeysOfOthers() {
    node.createQueue(QUEUE, Settings.of(Setting.IDEMPOTENCY_SCOPE, "queue"));
    publish(named("zenith", "report"), named("", "report"), keyed("zenith", "earlier"));
    Messaging acme = boundTo("acme");

    assertThat(cancel(acme, "", "report")).containsExactly(CancelMessages.Result.NOT_FOUND);
    assertThat(node.rejected(acme.cancel(new CancelRequest(QUEUE, "zenith", List.of("report")))))
        .isEqualTo(Rejection.PermissionDenied.boundTo("acme"));
    assertThat(
            results(
                acme,
                named("", "report"),
                keyed("", "earlier"),
                keyed("", "later"),
                keyed("", "later")))
        .extracting(each -> value(each).status() == PublishedMessage.Status.DUPLICATE)
        .containsExactly(false, false, false, true);
    assertThat(duplicates(keyed("zenith", "later"))).containsExactly(false);
    assertThat(cancel(acme, "", "report")).containsExactly(CancelMessages.Result.CANCELLED);
    assertThat(peek("zenith", "report")).hasSize(1);
    assertThat(peek(null, "report")).hasSize(1);
  }

  @Test
  void shouldLetABoundKeyLookUpOnlyItsOwnNames() {
    node.createQueue(QUEUE);
    Messaging acme = boundTo("acme");
    var _ = duplicates(named("zenith", "report"), named("acme", "invoice"));

    assertThat(node.accepted(acme.lookup(new Lookup(QUEUE, "", "report", 0))))
        .isEqualTo(JobStatus.UNKNOWN);
    assertThat(node.accepted(acme.lookup(new Lookup(QUEUE, "", "invoice", 0))).state())
        .isEqualTo(JobStatus.State.PENDING);
    assertThat(node.rejected(acme.lookup(new Lookup(QUEUE, "zenith", "report", 0))))
        .isEqualTo(Rejection.PermissionDenied.boundTo("acme"));
  }

  @Test
  void shouldHideErrorsFromAKeyThatMayOnlyView() {
    node.createQueue(QUEUE);
    var _ = duplicates(named("acme", "invoice"));
    RecordingSink sink = node.consume(QUEUE, 1);
    node.scheduler.runUntil(() -> !sink.deliveries().isEmpty());
    Delivery job = sink.deliveries().getFirst();
    node.accepted(node.nack(QUEUE, job.message().id(), job.lease(), "secret"));
    Lookup lookup = new Lookup(QUEUE, "acme", "invoice", 0);
    ClientAccess clients = access();
    ApiKeyAdmin keys = clients.useCases().apiKeys(caller(clients, ROOT));
    NewApiKey key = node.accepted(keys.create("dashboard", 0, false, ""));

    for (Grant.Kind kind : List.of(Grant.Kind.PRODUCE, Grant.Kind.VIEW)) {
      node.accepted(keys.setGrants(key.id(), List.of(new Grant(kind, QUEUE))));
      assertThat(
              node.accepted(
                      clients.useCases().messaging(caller(clients, key.token())).lookup(lookup))
                  .error())
          .isEqualTo(kind == Grant.Kind.PRODUCE ? "secret" : "");
    }
  }

  @Test
  void shouldGiveABoundKeyOnlyThePermissionToProduce() {
    ClientAccess clients = access();
    ApiKeyAdmin keys = clients.useCases().apiKeys(caller(clients, ROOT));
    String id = node.accepted(keys.create("customer", 0, false, "acme")).id();
    Grant produce = new Grant(Grant.Kind.PRODUCE, QUEUE);

    for (Grant.Kind kind : List.of(Grant.Kind.CONSUME, Grant.Kind.VIEW, Grant.Kind.ADMIN)) {
      assertThat(text(node.rejected(keys.setGrants(id, List.of(produce, new Grant(kind, QUEUE))))))
          .startsWith("permissions: an API key that is bound to a tenant can have only produce");
    }
    assertThat(text(node.rejected(keys.create("root", 0, true, "acme")))).startsWith("tenant: ");
    assertThat(text(node.rejected(keys.create("long", 0, false, "x".repeat(129)))))
        .startsWith("tenant: ");
    assertThat(node.accepted(keys.find(id)).grants()).isEmpty();

    node.accepted(keys.setGrants(id, List.of(produce)));
    node.crashAndRestart();
    clients = access();
    assertThat(node.accepted(clients.useCases().apiKeys(caller(clients, ROOT)).find(id)).tenant())
        .isEqualTo("acme");
  }

  private ClientAccess access() {
    return node.broker().access(new AccessOptions(TokenHash.of(ROOT), () -> 1, 10));
  }

  private Caller caller(ClientAccess clients, String token) {
    return node.accepted(clients.authentication().ask(clients.authentication().credential(token)));
  }

  private Messaging boundTo(String tenant) {
    ClientAccess clients = access();
    ApiKeyAdmin keys = clients.useCases().apiKeys(caller(clients, ROOT));
    NewApiKey key = node.accepted(keys.create("customer", 0, false, tenant));
    node.accepted(keys.setGrants(key.id(), List.of(new Grant(Grant.Kind.PRODUCE, QUEUE))));
    return clients.useCases().messaging(caller(clients, key.token()));
  }

  private static PublishInput.Message of(String tenant) {
    return of(tenant, Map.of());
  }

  private static PublishInput.Message of(String tenant, Map<String, Integer> limits) {
    return new PublishInput.Message(
        MessageContent.of(Map.of(), Bytes.EMPTY).withRequestedTenant(tenant).withLimits(limits),
        "");
  }

  private static PublishInput.Message named(String tenant, String name) {
    return new PublishInput.Message(
        of(tenant).content(), "", new PublishOptions(UNSET, UNSET, name, 0));
  }

  private static PublishInput.Message timed(String tenant, long delayMillis, long ttlMillis) {
    return new PublishInput.Message(
        of(tenant).content(), "", new PublishOptions(delayMillis, ttlMillis, "", 0));
  }

  private static PublishInput.Message keyed(String tenant, String idempotencyKey) {
    return new PublishInput.Message(of(tenant).content(), idempotencyKey);
  }

  private static Map<String, Integer> endpoints(int count) {
    return IntStream.range(0, count)
        .boxed()
        .collect(Collectors.toMap(i -> "endpoint:" + i, _ -> 1));
  }

  private Messaging messaging() {
    return node.services().messaging();
  }

  private List<Result<PublishedMessage>> results(
      Messaging producer, PublishInput.Message... messages) {
    return node.accepted(producer.publish(new PublishInput(QUEUE, List.of(messages), 1, null)));
  }

  private void publish(PublishInput.Message... messages) {
    assertThat(duplicates(messages)).containsOnly(false);
  }

  private List<Boolean> duplicates(PublishInput.Message... messages) {
    return results(messaging(), messages).stream()
        .map(each -> value(each).status() == PublishedMessage.Status.DUPLICATE)
        .toList();
  }

  private PublishedMessage accepted(PublishInput.Message message) {
    return value(results(messaging(), message).getFirst());
  }

  private PublishedMessage value(Result<PublishedMessage> result) {
    return node.accepted(CompletableFuture.completedFuture(result));
  }

  private String problem(PublishInput.Message message) {
    return text(node.rejected(node.publish(QUEUE, message, 1)));
  }

  private static String text(Rejection rejection) {
    Rejection.InvalidArgument invalid = (Rejection.InvalidArgument) rejection;
    return invalid.field() + ": " + invalid.problem();
  }

  private List<CancelMessages.Result> cancel(Messaging producer, String tenant, String name) {
    return node.accepted(producer.cancel(new CancelRequest(QUEUE, tenant, List.of(name))));
  }

  /** Returns pending messages, ordered by tenant, and then delayed ones. */
  private List<PeekedMessage> peek(@Nullable String tenant, String name) {
    return (name.isEmpty()
            ? Stream.of(MessageState.PENDING, MessageState.DELAYED)
            : Stream.of(MessageState.PENDING))
        .flatMap(
            state ->
                node
                    .accepted(
                        node.services()
                            .maintenance()
                            .peek(new Peek(QUEUE, state, tenant, name, "", 100, false)))
                    .messages()
                    .stream())
        .toList();
  }

  /** Returns the amounts of each message by shared limit. */
  private List<Map<String, Integer>> limits() {
    return peek(null, "").stream().map(each -> amounts(each.message())).toList();
  }

  private static Map<String, Integer> amounts(MessageMetadata message) {
    Map<String, Integer> amounts = new TreeMap<>();
    for (int i = 0; i < message.sharedLimits().size(); i++) {
      amounts.put(message.sharedLimits().get(i), message.amount(i));
    }
    return amounts;
  }
}
