package dev.vez.adapters.grpc;

import static org.assertj.core.api.Assertions.assertThat;

import dev.vez.adapters.grpc.codec.Failure;
import dev.vez.ports.api.ConfigEntry;
import dev.vez.ports.api.NewQueue;
import dev.vez.ports.api.QueueStats;
import dev.vez.ports.api.QueueStats.SharedLimitStats;
import dev.vez.ports.api.QueueStats.TenantStats;
import dev.vez.ports.api.QueueSummary;
import dev.vez.ports.api.Redrive;
import dev.vez.ports.result.Rejection.InvalidArgument;
import dev.vez.ports.result.Rejection.QueueAlreadyExists;
import dev.vez.ports.result.Rejection.QueueNotFound;
import dev.vez.protos.fila.v1.AclPermission;
import dev.vez.protos.fila.v1.ApiKeyInfo;
import dev.vez.protos.fila.v1.CreateApiKeyRequest;
import dev.vez.protos.fila.v1.CreateApiKeyResponse;
import dev.vez.protos.fila.v1.CreateQueueRequest;
import dev.vez.protos.fila.v1.DeleteQueueRequest;
import dev.vez.protos.fila.v1.FilaAdminGrpc;
import dev.vez.protos.fila.v1.FilaAdminGrpc.FilaAdminBlockingStub;
import dev.vez.protos.fila.v1.GetAclRequest;
import dev.vez.protos.fila.v1.GetAclResponse;
import dev.vez.protos.fila.v1.GetConfigRequest;
import dev.vez.protos.fila.v1.GetConfigResponse;
import dev.vez.protos.fila.v1.GetStatsRequest;
import dev.vez.protos.fila.v1.GetStatsResponse;
import dev.vez.protos.fila.v1.ListApiKeysRequest;
import dev.vez.protos.fila.v1.ListConfigRequest;
import dev.vez.protos.fila.v1.ListConfigResponse;
import dev.vez.protos.fila.v1.ListQueuesRequest;
import dev.vez.protos.fila.v1.PerFairnessKeyStats;
import dev.vez.protos.fila.v1.PerThrottleKeyStats;
import dev.vez.protos.fila.v1.QueueConfig;
import dev.vez.protos.fila.v1.QueueInfo;
import dev.vez.protos.fila.v1.RedriveRequest;
import dev.vez.protos.fila.v1.RevokeApiKeyRequest;
import dev.vez.protos.fila.v1.SetAclRequest;
import dev.vez.protos.fila.v1.SetConfigRequest;
import dev.vez.protos.fila.v1.SetConfigResponse;
import dev.vez.protos.vez.v1.VezAdminGrpc;
import io.grpc.Status;
import java.util.List;
import java.util.stream.Stream;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class FilaAdminTest {

  private final TestServer server = new TestServer();
  private FilaAdminBlockingStub client;

  @BeforeEach
  void connect() {
    client = FilaAdminGrpc.newBlockingStub(server.connect());
  }

  @AfterEach
  void close() {
    server.close();
  }

  // CreateQueue

  @Test
  void shouldCreateAQueueAsAsked() {
    QueueConfig config =
        QueueConfig.newBuilder()
            .setOnEnqueueScript("e")
            .setOnFailureScript("f")
            .setVisibilityTimeoutMs(5_000)
            .build();

    String id =
        client
            .createQueue(
                CreateQueueRequest.newBuilder().setName("orders").setConfig(config).build())
            .getQueueId();

    assertThat(id).isEqualTo("orders");
    assertThat(server.admin.created).containsExactly(new NewQueue("orders", "e", "f", 5_000));
  }

  @Test
  void shouldLeaveDefaultsToTheBroker() {
    client.createQueue(create("orders"));

    assertThat(server.admin.created).containsExactly(new NewQueue("orders", "", "", 0));
  }

  @Test
  void shouldNotTakeAHugeTimeoutForANegativeOne() {
    client.createQueue(
        CreateQueueRequest.newBuilder()
            .setName("orders")
            .setConfig(QueueConfig.newBuilder().setVisibilityTimeoutMs(-1))
            .build());

    assertThat(server.admin.created.getFirst().visibilityTimeoutMillis()).isEqualTo(Long.MAX_VALUE);
  }

  @Test
  void shouldRedriveAsAsked() {
    assertThat(
            client
                .redrive(RedriveRequest.newBuilder().setDlqQueue("orders.dlq").setCount(5).build())
                .getRedriven())
        .isEqualTo(7);

    assertThat(server.admin.redrives).containsExactly(Redrive.ofFila("orders.dlq", 5));
  }

  @Test
  void shouldRedriveWithOptionsAsAsked() {
    VezAdminGrpc.VezAdminBlockingStub vez = VezAdminGrpc.newBlockingStub(server.connect());

    var response =
        vez.redrive(
            dev.vez.protos.vez.v1.RedriveRequest.newBuilder()
                .setDeadLetterQueue("orders.dlq")
                .setCount(-1)
                .setTenant("")
                .setRatePerSecond(-1)
                .setDryRun(true)
                .build());

    assertThat(List.of(response.getRedriven(), response.getLeft())).containsExactly(7L, 2L);
    assertThat(server.admin.redrives)
        .as("the empty key is a key, and what is huge is not negative")
        .containsExactly(new Redrive("orders.dlq", Long.MAX_VALUE, "", null, 4_294_967_295L, true));
  }

  @Test
  void shouldRefuseAQueueThatIsNotValid() {
    server.admin.rejectEverything(
        new InvalidArgument("config.visibility_timeout_ms", "expected 1,000 or more, but got 5"));

    Failure failure = Failure.of(() -> client.createQueue(create("orders")));

    assertThat(failure.code()).isEqualTo(Status.Code.INVALID_ARGUMENT);
    assertThat(failure.badField()).isEqualTo("config.visibility_timeout_ms");
  }

  @Test
  void shouldRefuseAQueueThatExists() {
    server.admin.rejectEverything(new QueueAlreadyExists("orders"));

    Failure failure = Failure.of(() -> client.createQueue(create("orders")));

    assertThat(failure.code()).isEqualTo(Status.Code.ALREADY_EXISTS);
    assertThat(failure.text()).isEqualTo("queue \"orders\" already exists");
  }

  // DeleteQueue

  @Test
  void shouldDeleteAQueue() {
    client.deleteQueue(delete("orders"));

    assertThat(server.admin.deleted).containsExactly("orders");
  }

  @Test
  void shouldNotDeleteAnUnknownQueue() {
    server.admin.rejectEverything(new QueueNotFound("orders"));

    Failure failure = Failure.of(() -> client.deleteQueue(delete("orders")));

    assertThat(failure.code()).isEqualTo(Status.Code.NOT_FOUND);
    assertThat(failure.text()).isEqualTo("queue \"orders\" does not exist");
  }

  // ListQueues

  @Test
  void shouldListQueuesInTheOrderOfTheBroker() {
    server.admin.queues =
        List.of(
            new QueueSummary("orders", 5, 2, 0, 0, 1, 3),
            new QueueSummary("orders.dlq", 1, 0, 0, 0, 0, 3));

    List<QueueInfo> queues =
        client.listQueues(ListQueuesRequest.getDefaultInstance()).getQueuesList();

    assertThat(queues)
        .containsExactly(
            QueueInfo.newBuilder()
                .setName("orders")
                .setDepth(5)
                .setInFlight(2)
                .setActiveConsumers(1)
                .setLeaderNodeId(3)
                .build(),
            QueueInfo.newBuilder().setName("orders.dlq").setDepth(1).setLeaderNodeId(3).build());
  }

  // GetStats

  @Test
  void shouldGiveTheFiguresOfAQueue() {
    server.admin.stats =
        new QueueStats(
            new QueueSummary("orders", 9, 4, 0, 0, 2, 7),
            2,
            10,
            3,
            List.of(new TenantStats("b", 3, -1, 2), new TenantStats("a", 2, 5, 1)),
            List.of(new SharedLimitStats("t", 400_000, 1_500_000, 2_000_000)));

    GetStatsResponse stats = client.getStats(stats("orders"));

    assertThat(stats)
        .isEqualTo(
            GetStatsResponse.newBuilder()
                .setDepth(9)
                .setInFlight(4)
                .setActiveFairnessKeys(2)
                .setActiveConsumers(2)
                .setQuantum(10)
                .setLeaderNodeId(7)
                .setReplicationCount(3)
                .addPerThrottleStats(
                    PerThrottleKeyStats.newBuilder()
                        .setKey("t")
                        .setTokens(0.4)
                        .setRatePerSecond(1.5)
                        .setBurst(2))
                .addPerKeyStats(tenant("b", 3, -1, 2))
                .addPerKeyStats(tenant("a", 2, 5, 1))
                .build());
  }

  @Test
  void shouldHaveNoFiguresOfAnUnknownQueue() {
    server.admin.rejectEverything(new QueueNotFound("orders"));

    assertThat(Failure.of(() -> client.getStats(stats("orders"))).code())
        .isEqualTo(Status.Code.NOT_FOUND);
  }

  // Runtime configuration

  @Test
  void shouldSetConfiguration() {
    SetConfigResponse answer =
        client.setConfig(SetConfigRequest.newBuilder().setKey("k").setValue("v").build());

    assertThat(answer).isEqualTo(SetConfigResponse.getDefaultInstance());
    assertThat(server.config.set).containsExactly(new ConfigEntry("k", "v"));
  }

  @Test
  void shouldGetConfiguration() {
    server.config.value = "v";

    GetConfigResponse answer = client.getConfig(GetConfigRequest.newBuilder().setKey("k").build());

    assertThat(answer.getValue()).isEqualTo("v");
    assertThat(server.config.asked).containsExactly("k");
  }

  @Test
  void shouldListConfigurationAndCountIt() {
    server.config.entries = List.of(new ConfigEntry("a", "1"), new ConfigEntry("b", "2"));

    ListConfigResponse answer =
        client.listConfig(ListConfigRequest.newBuilder().setPrefix("p").build());

    assertThat(answer.getEntriesList())
        .extracting(entry -> entry.getKey() + "=" + entry.getValue())
        .containsExactly("a=1", "b=2");
    assertThat(answer.getTotalCount()).isEqualTo(2);
    assertThat(server.config.asked).containsExactly("p");
  }

  @Test
  void shouldRefuseConfigurationAsTheEngineDoes() {
    server.config.rejectEverything(new InvalidArgument("key", "expected a key, but got none"));

    Stream<ThrowingCallable> calls =
        Stream.of(
            () -> client.setConfig(SetConfigRequest.getDefaultInstance()),
            () -> client.getConfig(GetConfigRequest.getDefaultInstance()),
            () -> client.listConfig(ListConfigRequest.getDefaultInstance()));

    assertThat(calls.map(Failure::of))
        .hasSize(3)
        .allSatisfy(
            failure -> {
              assertThat(failure.code()).isEqualTo(Status.Code.INVALID_ARGUMENT);
              assertThat(failure.badField()).isEqualTo("key");
            });
  }

  // API keys

  @Test
  void shouldCreateAnApiKeyAndReturnItsTokenOnce() {
    CreateApiKeyResponse created =
        client.createApiKey(
            CreateApiKeyRequest.newBuilder()
                .setName("billing")
                .setExpiresAtMs(5)
                .setIsSuperadmin(true)
                .build());

    assertThat(created.getKeyId()).isEqualTo("key-1");
    assertThat(created.getKey()).isEqualTo("vez_secret");
    assertThat(created.getIsSuperadmin()).isTrue();
    assertThat(server.access.apiKeys.calls).containsExactly("create billing 5 true");
  }

  @Test
  void shouldListApiKeysWithoutTheirTokens() {
    assertThat(client.listApiKeys(ListApiKeysRequest.getDefaultInstance()).getKeysList())
        .containsExactly(
            ApiKeyInfo.newBuilder()
                .setKeyId("key-1")
                .setName("billing")
                .setCreatedAtMs(1_000)
                .setExpiresAtMs(2_000)
                .build());
  }

  @Test
  void shouldReturnThePermissionsOfAnApiKey() {
    GetAclResponse acl = client.getAcl(GetAclRequest.newBuilder().setKeyId("key-1").build());

    assertThat(acl.getKeyId()).isEqualTo("key-1");
    assertThat(acl.getPermissionsList()).containsExactly(permission("produce", "orders.*"));
  }

  @Test
  void shouldReplaceThePermissionsOfAnApiKey() {
    client.setAcl(
        SetAclRequest.newBuilder()
            .setKeyId("key-1")
            .addPermissions(permission("consume", "*"))
            .addPermissions(permission("admin", "stock"))
            .build());
    client.revokeApiKey(RevokeApiKeyRequest.newBuilder().setKeyId("key-1").build());

    assertThat(server.access.apiKeys.calls)
        .containsExactly(
            "grant key-1 [Grant[kind=CONSUME, pattern=*], Grant[kind=ADMIN, pattern=stock]]",
            "revoke key-1");
  }

  @Test
  void shouldRejectPermissionsOfAnUnknownKind() {
    Stream<AclPermission> wrong =
        Stream.of(
            permission("read", "orders"),
            permission("", "orders"),
            permission("PRODUCE", "orders"),
            permission("produce", ""));

    assertThat(
            wrong
                .map(each -> SetAclRequest.newBuilder().setKeyId("k").addPermissions(each).build())
                .map(request -> Failure.of(() -> client.setAcl(request))))
        .hasSize(4)
        .allSatisfy(
            failure -> {
              assertThat(failure.code()).isEqualTo(Status.Code.INVALID_ARGUMENT);
              assertThat(failure.text()).contains("invalid");
            });
  }

  private static AclPermission permission(String kind, String pattern) {
    return AclPermission.newBuilder().setKind(kind).setPattern(pattern).build();
  }

  private static CreateQueueRequest create(String name) {
    return CreateQueueRequest.newBuilder().setName(name).build();
  }

  private static DeleteQueueRequest delete(String queue) {
    return DeleteQueueRequest.newBuilder().setQueue(queue).build();
  }

  private static GetStatsRequest stats(String queue) {
    return GetStatsRequest.newBuilder().setQueue(queue).build();
  }

  private static PerFairnessKeyStats tenant(String key, long pending, long deficit, int weight) {
    return PerFairnessKeyStats.newBuilder()
        .setKey(key)
        .setPendingCount(pending)
        .setCurrentDeficit(deficit)
        .setWeight(weight)
        .build();
  }
}
