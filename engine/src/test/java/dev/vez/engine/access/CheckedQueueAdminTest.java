package dev.vez.engine.access;

import static org.assertj.core.api.Assertions.assertThat;

import dev.vez.domain.access.Grant;
import dev.vez.domain.command.ChangeMessage.Action;
import dev.vez.domain.config.Setting;
import dev.vez.domain.config.Settings;
import dev.vez.domain.config.SettingsChange;
import dev.vez.domain.config.Target;
import dev.vez.domain.config.TextMap;
import dev.vez.domain.id.LeaseId;
import dev.vez.domain.id.MessageId;
import dev.vez.domain.message.Bytes;
import dev.vez.domain.message.OnConflict;
import dev.vez.domain.record.RecordKey;
import dev.vez.domain.record.SettingsRecord;
import dev.vez.engine.TestNode;
import dev.vez.ports.api.ApiKeyAdmin;
import dev.vez.ports.api.Caller;
import dev.vez.ports.api.ConfigEntry;
import dev.vez.ports.api.JobKey;
import dev.vez.ports.api.Monitoring;
import dev.vez.ports.api.NewApiKey;
import dev.vez.ports.api.NewQueue;
import dev.vez.ports.api.Peek;
import dev.vez.ports.api.PeekedMessages.PeekedMessage;
import dev.vez.ports.api.PublishInput;
import dev.vez.ports.api.QueueAdmin;
import dev.vez.ports.api.QueueMaintenance;
import dev.vez.ports.api.QueueSummary;
import dev.vez.ports.api.Redrive;
import dev.vez.ports.api.Redriven;
import dev.vez.ports.api.RequiredRole;
import dev.vez.ports.api.SettingsAdmin;
import dev.vez.ports.api.UnfinishedMembers;
import dev.vez.ports.delivery.BatchKey;
import dev.vez.ports.delivery.MessageContent;
import dev.vez.ports.delivery.PublishOptions;
import dev.vez.ports.hooks.EnqueueHookOutput;
import dev.vez.ports.result.Rejection;
import dev.vez.ports.result.Result;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class CheckedQueueAdminTest {

  private static final String ROOT = "root";

  private final TestNode node = TestNode.started();
  private final ClientAccess clients =
      node.broker().access(new AccessOptions(TokenHash.of(ROOT), () -> 1, 10));

  /** Deleting the queue would otherwise delete the messages of somebody else. */
  @Test
  void shouldRequirePermissionForADeadLetterQueueThatWasCreatedSeparately() {
    QueueAdmin root = clients.useCases().queues(caller(ROOT));
    QueueAdmin restricted = clients.useCases().queues(adminOf("orders"));
    QueueAdmin ofBoth = clients.useCases().queues(adminOf("orders", "orders.dlq"));
    node.accepted(root.createQueue(new NewQueue("orders.dlq", "", "", 0)));

    assertNeedsDeadLetters(node.rejected(restricted.createQueue(orders())));
    node.accepted(ofBoth.createQueue(orders()));
    assertNeedsDeadLetters(node.rejected(restricted.deleteQueue("orders")));
    node.accepted(ofBoth.deleteQueue("orders"));
  }

  @Test
  void shouldNotRequirePermissionForADeadLetterQueueThatWasCreatedWithItsQueue() {
    QueueAdmin restricted = clients.useCases().queues(adminOf("orders"));

    node.accepted(restricted.createQueue(orders()));
    node.accepted(restricted.deleteQueue("orders"));
  }

  @Test
  void shouldRequirePermissionForBothQueuesToNameADeadLetterQueue() {
    SettingsAdmin ofOne = clients.useCases().settings(adminOf("orders"));
    SettingsAdmin ofBoth = clients.useCases().settings(adminOf("orders", "failed"));
    Target orders = Target.ofQueue("orders");
    Settings shared = Settings.of(Setting.DEAD_LETTER_QUEUE, "failed");

    assertThat(node.rejected(ofOne.change(SettingsChange.declare(orders, shared), false)))
        .isInstanceOf(Rejection.PermissionDenied.class);
    assertThat(node.queues()).isEmpty();
    node.accepted(ofBoth.change(SettingsChange.declare(orders, shared), false));
    assertThat(node.rejected(ofOne.change(SettingsChange.override(orders, shared), false)))
        .isInstanceOf(Rejection.PermissionDenied.class);
    node.accepted(
        ofOne.change(
            SettingsChange.declare(orders, Settings.of(Setting.DEAD_LETTER_QUEUE, "orders.dlq")),
            false));
  }

  @Test
  void shouldDescribeOnlyPermittedQueuesAndNeitherScriptsNorLimitsNorTags() {
    node.hooks.deciding("script", _ -> EnqueueHookOutput.DEFAULT);
    TextMap texts = new TextMap(Map.of("a", "b"));
    node.createQueue("other");
    node.createQueue(
        "orders",
        Settings.of(Setting.ON_ENQUEUE, "script")
            .with(Setting.PER_TENANT_CONCURRENCY, 3)
            .with(Setting.TAGS, texts)
            .with(Setting.ATTRIBUTES, texts));
    node.published("orders", "m");
    SettingsAdmin own = clients.useCases().settings(adminOf("orders"));

    assertThat(node.accepted(own.describe("", false)))
        .containsExactly(
            new SettingsAdmin.Description("orders", "orders.dlq", Settings.NONE, null));
    SettingsAdmin.Description orders = node.accepted(own.describe("orders", true)).getFirst();
    assertThat(orders.settings().present())
        .contains(Setting.VISIBILITY_TIMEOUT, Setting.ATTRIBUTES)
        .doesNotContain(Setting.ON_ENQUEUE, Setting.PER_TENANT_CONCURRENCY, Setting.TAGS);
    assertThat(orders.counts()).extracting("pending").isEqualTo(1L);
    assertThat(node.rejected(own.describe("other", false)))
        .isInstanceOf(Rejection.PermissionDenied.class);
  }

  @Test
  void shouldLetOnlySuperadminsWriteScriptsIfConfigured() {
    String script = "script";
    node.hooks.deciding(script, _ -> EnqueueHookOutput.DEFAULT);
    ClientAccess strict =
        node.broker()
            .access(new AccessOptions(TokenHash.of(ROOT), () -> 1, 10, RequiredRole.SUPERADMIN));
    Caller admin = adminOf("orders", "invoices");
    QueueAdmin queues = strict.useCases().queues(admin);
    QueueMaintenance maintenance = strict.useCases().maintenance(admin);

    Rejection ofCreation = node.rejected(queues.createQueue(new NewQueue("orders", script, "", 0)));
    node.accepted(queues.createQueue(orders()));
    Rejection ofUpdate =
        node.rejected(
            strict
                .useCases()
                .settings(admin)
                .change(
                    SettingsChange.override(
                        Target.ofQueue("orders"), Settings.of(Setting.ON_FAILURE, script)),
                    false));
    Rejection ofPreview = node.rejected(maintenance.previewScript("orders", script, false));

    assertThat(List.of(ofCreation, ofUpdate, ofPreview))
        .allSatisfy(
            reason ->
                assertThat(reason)
                    .isInstanceOfSatisfying(
                        Rejection.PermissionDenied.class,
                        denied -> assertThat(denied.problem()).contains("auth.scripts")));
    node.accepted(
        strict
            .useCases()
            .queues(caller(ROOT))
            .createQueue(new NewQueue("invoices", script, "", 0)));
    node.accepted(maintenance.previewScript("orders", "", false));
    node.accepted(
        strict
            .useCases()
            .settings(admin)
            .change(
                SettingsChange.override(
                    Target.ofQueue("invoices"), Settings.of(Setting.ON_ENQUEUE, "")),
                false));
  }

  @Test
  void shouldLetTheAdminOfAQueueDeclareButNotUndoAnOperatorsLimits() {
    SettingsAdmin own = clients.useCases().settings(adminOf("orders"));
    Target orders = Target.ofQueue("orders");
    Settings limit = Settings.of(Setting.PER_TENANT_CONCURRENCY, 3);

    node.accepted(own.change(SettingsChange.declare(orders, limit), false));
    node.accepted(own.change(SettingsChange.override(orders, Settings.of(Setting.TTL, 1)), false));

    assertThat(
            List.of(
                SettingsChange.override(orders, limit),
                SettingsChange.override(orders, Settings.NONE, Setting.PAUSED),
                SettingsChange.override(orders, Settings.NONE, Setting.SHARED_LIMITS),
                SettingsChange.override(
                    orders, Settings.of(Setting.SHARED_LIMITS, List.of("orders"))),
                SettingsChange.override(
                    Target.ofTenant("orders", "a"), Settings.of(Setting.WEIGHT, 2)),
                SettingsChange.declare(Target.ofQueue("other"), Settings.NONE),
                SettingsChange.declare(Target.ofLimit("orders"), Settings.NONE)))
        .allSatisfy(
            change ->
                assertThat(node.rejected(own.change(change, false)))
                    .isInstanceOf(Rejection.PermissionDenied.class));
  }

  @Test
  void shouldKeepAnAdminOfSomeQueuesFromTheSharedLimitsOfOthers() {
    SettingsAdmin own = clients.useCases().settings(adminOf("acme.*"));

    node.accepted(own.change(withLimits("acme.llm", "acme.api:*", "acme.user:{tenant}"), false));

    for (String foreign : List.of("llm:tokens", "{tenant}", "{tenant}:acme.x", "endpoint:*")) {
      assertThat(node.rejected(own.change(withLimits("acme.llm", foreign), false)))
          .isInstanceOf(Rejection.PermissionDenied.class);
    }
    assertThat(node.store().image().all(RecordKey.Type.SETTINGS))
        .singleElement()
        .matches(record -> ((SettingsRecord) record).isRestricted(Setting.SHARED_LIMITS));
  }

  private static SettingsChange withLimits(String... limits) {
    return SettingsChange.declare(
        Target.ofQueue("acme.jobs"), Settings.of(Setting.SHARED_LIMITS, List.of(limits)));
  }

  @Test
  void shouldShowOnlySettingsThatTheCallerMayView() {
    SettingsAdmin own = clients.useCases().settings(adminOf("orders"));
    Target limit = Target.ofLimit("orders");
    node.createQueue("orders");
    node.createQueue("other");
    node.accepted(node.change(SettingsChange.declare(limit, Settings.of(Setting.RATE, 1))));

    assertThat(node.accepted(own.list("", _ -> true, "")).targets())
        .extracting(SettingsAdmin.View::target)
        .containsExactly(Target.ofQueue("orders"));
    assertThat(
            List.of(
                node.rejected(own.get(limit)),
                node.rejected(own.get(Target.ofTenant("other", "a"))),
                node.rejected(own.list("other", _ -> true, ""))))
        .hasOnlyElementsOfType(Rejection.PermissionDenied.class);
  }

  @Test
  void shouldShowOnlyQueuesThatTheCallerMayView() {
    Caller root = caller(ROOT);
    Caller viewer = ownerOf(new Grant(Grant.Kind.VIEW, "orders"));
    node.accepted(clients.useCases().queues(root).createQueue(orders()));
    node.createQueue("invoices");
    Map<String, String> settings =
        Map.of("queue.orders.token", "confidential", "throttle.llm", "1,1");
    settings.forEach(
        (key, value) -> node.accepted(clients.useCases().config(root).setConfig(key, value)));

    assertThat(node.accepted(clients.useCases().queues(root).listQueues())).hasSize(4);
    assertThat(node.accepted(clients.useCases().queues(viewer).listQueues()))
        .extracting(QueueSummary::name)
        .containsExactly("orders");
    assertThat(node.accepted(clients.useCases().queues(root).queueStats("orders")).sharedLimits())
        .hasSize(1);
    assertThat(node.accepted(clients.useCases().queues(viewer).queueStats("orders")).sharedLimits())
        .isEmpty();
    assertThat(node.accepted(clients.useCases().config(root).listConfig("")))
        .extracting(ConfigEntry::key)
        .containsExactlyInAnyOrderElementsOf(settings.keySet());
    assertThat(node.rejected(clients.useCases().config(viewer).listConfig("")))
        .as("the value of queue.orders.token is for scripts, and may be secret")
        .isInstanceOf(Rejection.PermissionDenied.class);
    assertThat(node.rejected(clients.useCases().queues(viewer).explainLongestWaits("invoices")))
        .isInstanceOfSatisfying(
            Rejection.PermissionDenied.class,
            denied -> assertThat(denied.problem()).contains("view:invoices"));
  }

  @Test
  void shouldShowHeadersOnlyToAdmins() {
    node.accepted(clients.useCases().queues(caller(ROOT)).createQueue(orders()));
    node.published("orders", "confidential");

    assertThat(peekAs(adminOf("orders")).content().headers())
        .containsEntry("header", "confidential");
    PeekedMessage viewed = peekAs(ownerOf(new Grant(Grant.Kind.VIEW, "orders")));
    assertThat(viewed.content()).isEqualTo(new MessageContent(Bytes.EMPTY));
    assertThat(viewed.payloadBytes()).isEqualTo(12);
  }

  @Test
  void shouldHideErrorsAndOtherQueuesFromViewers() {
    node.accepted(clients.useCases().queues(caller(ROOT)).createQueue(orders()));
    node.createQueue("other");
    MessageId id = node.published("orders", "body");
    node.consume("orders", 1);
    node.accepted(node.nack("orders", id, LeaseId.NONE, "confidential"));
    Caller admin = adminOf("orders");
    Caller viewer = ownerOf(new Grant(Grant.Kind.VIEW, "orders"));

    assertThat(seenBy(admin)).allMatch(each -> each.toString().contains("confidential"));
    assertThat(seenBy(viewer)).noneMatch(each -> each.toString().contains("confidential"));
    Monitoring.Overview overview =
        node.accepted(clients.useCases().monitoring(viewer).overview(_ -> true, 0, 0));
    assertThat(overview.rows()).extracting(Monitoring.Row::name).containsExactly("orders");
    assertThat(overview.total()).isEqualTo(1);
  }

  @Test
  void shouldLetViewersListLanesButChangeNeitherLanesNorMessages() {
    node.createQueue("orders");
    node.published("orders", "body");
    QueueMaintenance admin = clients.useCases().maintenance(adminOf("orders"));
    QueueMaintenance stranger = clients.useCases().maintenance(adminOf("other"));
    QueueMaintenance viewer =
        clients.useCases().maintenance(ownerOf(new Grant(Grant.Kind.VIEW, "orders")));
    String place = peekAs(adminOf("orders")).place();

    assertThat(
            List.of(
                node.rejected(stranger.lanes("orders", "acme", "", "")),
                node.rejected(stranger.pause("orders", "acme", "a", 1_000)),
                node.rejected(stranger.changeMessage("orders", place, Action.DELETE)),
                node.rejected(viewer.pause("orders", "acme", "a", 1_000)),
                node.rejected(viewer.changeMessage("orders", place, Action.DELETE)),
                node.rejected(viewer.changeMessage("orders", place, Action.RETRY)),
                node.rejected(admin.changeMessage("orders", place, Action.REDRIVE))))
        .hasOnlyElementsOfType(Rejection.PermissionDenied.class);
    assertThat(node.accepted(viewer.lanes("orders", "acme", "", "")).lanes()).isEmpty();
    assertThat(node.summary("orders").depth()).isOne();

    node.accepted(admin.pause("orders", "acme", "a", 1_000));
    node.accepted(admin.changeMessage("orders", place, Action.DELETE));
    assertThat(node.accepted(viewer.lanes("orders", "acme", "", "")).lanes()).hasSize(1);
    assertThat(node.summary("orders").depth()).isZero();
  }

  @Test
  void shouldLetAnAdminRedriveOnlyIntoItsOwnQueues() {
    node.createQueue("orders");
    node.createQueue("shared");
    node.published("orders.dlq", "body");
    node.createQueue("mine", Settings.of(Setting.DEAD_LETTER_QUEUE, "shared"));
    node.createQueue("theirs", Settings.of(Setting.DEAD_LETTER_QUEUE, "shared"));
    Caller application = adminOf("orders", "orders.dlq", "mine", "shared");

    assertNeedsDeadLetters(node.rejected(redrive(adminOf("orders"), "orders.dlq", "")));
    assertThat(node.rejected(redrive(adminOf("orders.dlq"), "orders.dlq", "")).toString())
        .contains("queue \"orders\"");
    assertThat(node.rejected(redrive(application, "orders.dlq", "theirs")).toString())
        .contains("admin:theirs");
    assertThat(node.rejected(redrive(application, "shared", "")).toString())
        .contains("every queue that sends its dead letters here")
        .doesNotContain("theirs");
    assertThat(node.accepted(redrive(application, "orders.dlq", ""))).isOne();
  }

  @Test
  void shouldListBatchMembersOnlyInVisibleQueuesAndRunningOnesFirst() {
    node.createQueue("orders");
    node.createQueue("other");
    MessageId followUp =
        publish(
            "orders",
            PublishOptions.NONE.withKey("import", OnConflict.FAIL).withBatch(null, 60_000));
    PublishOptions member =
        PublishOptions.NONE.withBatch(new BatchKey("orders", "import", followUp.toString()), 0);
    node.accepted(
        node.services()
            .messaging()
            .publish(
                TestNode.batch(
                    "orders", 1, Collections.nCopies(1_000, "unrelated").toArray(String[]::new))));
    MessageId pending = publish("orders", member);
    MessageId running = publish("other", member);
    node.consume("other", 1);

    assertThat(membersSeenBy(caller(ROOT)).members())
        .map(it -> it.view().message().id())
        .containsExactly(running, pending);
    UnfinishedMembers visible = membersSeenBy(ownerOf(new Grant(Grant.Kind.VIEW, "orders")));
    assertThat(visible.members()).map(UnfinishedMembers.Member::queue).containsExactly("orders");
    assertThat(visible.total()).isEqualTo(2);
    assertThat(visible.isTruncated()).isFalse();

    for (int i = 0; i < 99; i++) {
      publish("other", member);
    }
    UnfinishedMembers many = membersSeenBy(caller(ROOT));
    assertThat(many.members()).hasSize(100);
    assertThat(many.isTruncated()).isTrue();
  }

  private UnfinishedMembers membersSeenBy(Caller caller) {
    return node.accepted(
        clients
            .useCases()
            .maintenance(caller)
            .batchMembers(new JobKey("orders", "", "import"), _ -> true));
  }

  private MessageId publish(String queue, PublishOptions options) {
    return node.accepted(
        node.publish(
            queue,
            new PublishInput.Message(
                MessageContent.of(Map.of(), TestNode.bytes("job")), "", options),
            1));
  }

  private CompletionStage<Result<Long>> redrive(Caller caller, String queue, String destination) {
    return clients
        .useCases()
        .queues(caller)
        .redrive(new Redrive(queue, 0, null, null, 0, false, destination, false, ""))
        .thenApply(result -> result.map(Redriven::moved));
  }

  private List<Object> seenBy(Caller caller) {
    QueueAdmin queues = clients.useCases().queues(caller);
    return List.of(
        peekAs(caller),
        node.accepted(queues.explain("orders", null)),
        node.accepted(queues.explain("orders", "default")),
        node.accepted(queues.explainLongestWaits("orders")));
  }

  private PeekedMessage peekAs(Caller caller) {
    return node.accepted(
            clients
                .useCases()
                .maintenance(caller)
                .peek(new Peek("orders", null, null, "", "", 1, false)))
        .messages()
        .getFirst();
  }

  private static NewQueue orders() {
    return new NewQueue("orders", "", "", 0);
  }

  private static void assertNeedsDeadLetters(Rejection reason) {
    assertThat(reason)
        .isInstanceOfSatisfying(
            Rejection.PermissionDenied.class,
            denied -> assertThat(denied.problem()).contains("admin:orders.dlq"));
  }

  private Caller adminOf(String... queues) {
    return ownerOf(
        Stream.of(queues).map(queue -> new Grant(Grant.Kind.ADMIN, queue)).toArray(Grant[]::new));
  }

  private Caller ownerOf(Grant... grants) {
    ApiKeyAdmin keys = clients.useCases().apiKeys(caller(ROOT));
    NewApiKey key = node.accepted(keys.create("test", 0, false, ""));
    node.accepted(keys.setGrants(key.id(), List.of(grants)));
    return caller(key.token());
  }

  private Caller caller(String token) {
    return node.accepted(clients.authentication().ask(clients.authentication().credential(token)));
  }
}
