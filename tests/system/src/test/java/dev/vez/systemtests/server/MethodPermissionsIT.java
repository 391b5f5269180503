package dev.vez.systemtests.server;

import static dev.vez.systemtests.server.Answers.join;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import com.google.protobuf.DescriptorProtos.FileDescriptorProto;
import com.google.protobuf.InvalidProtocolBufferException;
import dev.vez.client.ClientOptions;
import dev.vez.protos.fila.v1.AckRequest;
import dev.vez.protos.fila.v1.AclPermission;
import dev.vez.protos.fila.v1.ConsumeRequest;
import dev.vez.protos.fila.v1.CreateApiKeyRequest;
import dev.vez.protos.fila.v1.CreateApiKeyResponse;
import dev.vez.protos.fila.v1.CreateQueueRequest;
import dev.vez.protos.fila.v1.DeleteQueueRequest;
import dev.vez.protos.fila.v1.EnqueueRequest;
import dev.vez.protos.fila.v1.FilaAdminGrpc;
import dev.vez.protos.fila.v1.FilaServiceGrpc;
import dev.vez.protos.fila.v1.GetAclRequest;
import dev.vez.protos.fila.v1.GetConfigRequest;
import dev.vez.protos.fila.v1.GetStatsRequest;
import dev.vez.protos.fila.v1.ListApiKeysRequest;
import dev.vez.protos.fila.v1.ListConfigRequest;
import dev.vez.protos.fila.v1.ListQueuesRequest;
import dev.vez.protos.fila.v1.NackRequest;
import dev.vez.protos.fila.v1.RedriveRequest;
import dev.vez.protos.fila.v1.RevokeApiKeyRequest;
import dev.vez.protos.fila.v1.SetAclRequest;
import dev.vez.protos.fila.v1.SetConfigRequest;
import dev.vez.protos.vez.v1.AddGroupPatternsRequest;
import dev.vez.protos.vez.v1.BatchAction;
import dev.vez.protos.vez.v1.BatchRef;
import dev.vez.protos.vez.v1.CancelAllRequest;
import dev.vez.protos.vez.v1.CancelRequest;
import dev.vez.protos.vez.v1.ChangeBatchRequest;
import dev.vez.protos.vez.v1.ChangeScheduleRequest;
import dev.vez.protos.vez.v1.CloseBatchRequest;
import dev.vez.protos.vez.v1.ClusterAdminGrpc;
import dev.vez.protos.vez.v1.CreateCheckpointRequest;
import dev.vez.protos.vez.v1.CreateGroupRequest;
import dev.vez.protos.vez.v1.DeclareRequest;
import dev.vez.protos.vez.v1.DeclareSchedulesRequest;
import dev.vez.protos.vez.v1.DeleteGroupRequest;
import dev.vez.protos.vez.v1.DescribeQueuesRequest;
import dev.vez.protos.vez.v1.DescribeSettingsRequest;
import dev.vez.protos.vez.v1.DisableAuthenticationRequest;
import dev.vez.protos.vez.v1.EraseTenantRequest;
import dev.vez.protos.vez.v1.ExplainRequest;
import dev.vez.protos.vez.v1.Failure;
import dev.vez.protos.vez.v1.FindGroupsRequest;
import dev.vez.protos.vez.v1.GetHealthRequest;
import dev.vez.protos.vez.v1.GetOverviewRequest;
import dev.vez.protos.vez.v1.GetStatusRequest;
import dev.vez.protos.vez.v1.GetVersionRequest;
import dev.vez.protos.vez.v1.ListBatchMembersRequest;
import dev.vez.protos.vez.v1.ListGroupsRequest;
import dev.vez.protos.vez.v1.ListLanesRequest;
import dev.vez.protos.vez.v1.ListSettingsRequest;
import dev.vez.protos.vez.v1.ListSharedLimitsRequest;
import dev.vez.protos.vez.v1.LookupRequest;
import dev.vez.protos.vez.v1.MessageRequest;
import dev.vez.protos.vez.v1.MoveGroupRequest;
import dev.vez.protos.vez.v1.NewMessage;
import dev.vez.protos.vez.v1.OverrideRequest;
import dev.vez.protos.vez.v1.PauseRequest;
import dev.vez.protos.vez.v1.PeekMessagesRequest;
import dev.vez.protos.vez.v1.Permission;
import dev.vez.protos.vez.v1.PreviewScriptRequest;
import dev.vez.protos.vez.v1.PublishRequest;
import dev.vez.protos.vez.v1.PublishResponse;
import dev.vez.protos.vez.v1.PurgeMessagesRequest;
import dev.vez.protos.vez.v1.ReadCheckpointRequest;
import dev.vez.protos.vez.v1.ReceiveRequest;
import dev.vez.protos.vez.v1.RemoveNodeRequest;
import dev.vez.protos.vez.v1.RetryMessagesRequest;
import dev.vez.protos.vez.v1.ScheduleAction;
import dev.vez.protos.vez.v1.SetPermissionsRequest;
import dev.vez.protos.vez.v1.SettleRequest;
import dev.vez.protos.vez.v1.SettleResponse;
import dev.vez.protos.vez.v1.StopJobRequest;
import dev.vez.protos.vez.v1.SubscribeOpen;
import dev.vez.protos.vez.v1.SubscribeRequest;
import dev.vez.protos.vez.v1.Target;
import dev.vez.protos.vez.v1.TransferLeadershipRequest;
import dev.vez.protos.vez.v1.VezAdminGrpc;
import dev.vez.protos.vez.v1.VezServiceGrpc;
import dev.vez.systemtests.harness.ApiKeys;
import dev.vez.systemtests.harness.Broker;
import dev.vez.systemtests.harness.Brokers;
import dev.vez.systemtests.harness.NewQueue;
import dev.vez.systemtests.harness.TestClient;
import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.Grpc;
import io.grpc.InsecureChannelCredentials;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.grpc.health.v1.HealthCheckRequest;
import io.grpc.health.v1.HealthGrpc;
import io.grpc.reflection.v1.ServerReflectionGrpc;
import io.grpc.reflection.v1.ServerReflectionRequest;
import io.grpc.reflection.v1.ServerReflectionResponse;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.EnumMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Calls every method of a broker without an API key, with an insufficient and a sufficient one. */
@Timeout(120)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
final class MethodPermissionsIT {

  private static final Target ORDERS = Target.newBuilder().setQueue("orders.fila").build();
  private static final String SUPERADMIN = "superadmin";
  private static final String UNKNOWN_ID = "01900000-0000-7000-8000-000000000000";

  /** What a method requires, with permissions that are just sufficient, and all others. */
  enum Needs {
    NOTHING("", ""),
    ANY_KEY("", ""),
    PRODUCE("produce:orders.*", "produce:other consume:* admin:*"),
    CONSUME("consume:orders.*", "consume:other produce:* admin:*"),
    VIEW("view:orders.*", "view:other admin:other produce:* consume:*"),
    ANY_FOR_QUEUE("produce:orders.*", "produce:other consume:other admin:other"),
    PRODUCE_OR_VIEW("produce:orders.*", "consume:* produce:other admin:other"),
    CONSUME_OR_VIEW("consume:orders.*", "produce:* consume:other admin:other"),
    ADMIN_OF_QUEUE("admin:orders.*", "admin:other view:* produce:* consume:*"),
    ADMIN_AND_CONSUMER("admin:orders.* consume:orders.*", "admin:* view:* produce:* consume:other"),
    ANY_VIEWER("view:other", "produce:* consume:*"),
    GLOBAL_VIEWER("view:*", "admin:orders.* view:orders.* produce:* consume:*"),
    ANY_ADMIN("admin:other", "view:* produce:* consume:*"),
    GLOBAL_ADMIN("admin:*", "admin:orders.* view:* produce:* consume:*"),
    SUPERADMIN_KEY(SUPERADMIN, "admin:* view:* produce:* consume:*");

    private final String sufficient;
    private final String insufficient;

    Needs(String sufficient, String insufficient) {
      this.sufficient = sufficient;
      this.insufficient = insufficient;
    }
  }

  /**
   * A row of the table.
   *
   * @param permitted the result for a caller with sufficient permissions
   */
  record Row<Q>(MethodDescriptor<Q, ?> method, Needs needs, Q request, Status.Code permitted) {

    @Override
    public String toString() {
      return method.getFullMethodName() + " needs " + needs;
    }
  }

  @RegisterExtension static final Brokers brokers = new Brokers();

  private final Map<Needs, String> sufficient = new EnumMap<>(Needs.class);
  private final Map<Needs, String> insufficient = new EnumMap<>(Needs.class);

  private TestClient root;
  private ManagedChannel channel;

  @BeforeAll
  void start() throws IOException {
    Path bootstrapKey =
        Files.writeString(brokers.folder().resolve("bootstrap-key"), Broker.ROOT_KEY);
    Broker node = brokers.cluster(1).node(1).start("auth.bootstrap_apikey_file=" + bootstrapKey);
    root = TestClient.of(node.address(), ClientOptions.DEFAULT.withApiKey(Broker.ROOT_KEY));
    channel =
        Grpc.newChannelBuilderForAddress(
                "127.0.0.1", node.port(), InsecureChannelCredentials.create())
            .build();
    for (Needs needs : Needs.values()) {
      sufficient.put(needs, createKey(needs.sufficient).getKey());
      insufficient.put(needs, createKey(needs.insufficient).getKey());
    }
    for (String queue : List.of("orders.fila", "orders.vez", "orders.old", "orders.older")) {
      join(root.createQueue(NewQueue.named(queue)));
      join(root.enqueue(queue, Map.of(), ByteString.copyFromUtf8("hello")));
    }
    join(root.setConfig("shared.name", "value"));
  }

  @AfterAll
  void stop() {
    channel.shutdownNow();
    root.close();
  }

  /** Creates a key with permissions that are separated by blanks, or a superadmin key. */
  private CreateApiKeyResponse createKey(String permissions) {
    if (permissions.equals(SUPERADMIN)) {
      return ApiKeys.createSuperadmin(root, "test");
    }
    return permissions.isEmpty()
        ? ApiKeys.create(root, "test")
        : ApiKeys.create(root, "test", permissions.split(" "));
  }

  /** Add a row for each new method, and one for each way in which its request matters. */
  private List<Row<?>> rows() {
    NewMessage message = NewMessage.getDefaultInstance();
    MessageRequest gone =
        MessageRequest.newBuilder()
            .setQueue("orders.vez")
            .setPlace(UNKNOWN_ID + ".PENDING.0.1.0.acme")
            .build();
    PublishRequest publish =
        PublishRequest.newBuilder().setQueue("orders.vez").addMessages(message).build();
    return List.of(
        row(
            FilaServiceGrpc.getEnqueueMethod(),
            Needs.PRODUCE,
            EnqueueRequest.newBuilder().setQueue("orders.fila").build()),
        row(
            FilaServiceGrpc.getConsumeMethod(),
            Needs.CONSUME,
            ConsumeRequest.newBuilder().setQueue("orders.fila").build()),
        row(
            FilaServiceGrpc.getAckMethod(),
            Needs.CONSUME,
            AckRequest.newBuilder().setQueue("orders.fila").setMessageId(UNKNOWN_ID).build(),
            Status.Code.NOT_FOUND),
        row(
            FilaServiceGrpc.getNackMethod(),
            Needs.CONSUME,
            NackRequest.newBuilder().setQueue("orders.fila").setMessageId(UNKNOWN_ID).build(),
            Status.Code.NOT_FOUND),
        row(
            FilaAdminGrpc.getCreateQueueMethod(),
            Needs.ADMIN_OF_QUEUE,
            CreateQueueRequest.newBuilder().setName("orders.new").build()),
        row(
            FilaAdminGrpc.getDeleteQueueMethod(),
            Needs.ADMIN_OF_QUEUE,
            DeleteQueueRequest.newBuilder().setQueue("orders.old").build()),
        row(
            FilaAdminGrpc.getSetConfigMethod(),
            Needs.GLOBAL_ADMIN,
            SetConfigRequest.newBuilder().setKey("shared.name").setValue("new").build()),
        row(
            FilaAdminGrpc.getGetConfigMethod(),
            Needs.GLOBAL_ADMIN,
            GetConfigRequest.newBuilder().setKey("shared.name").build()),
        row(
            FilaAdminGrpc.getListConfigMethod(),
            Needs.GLOBAL_ADMIN,
            ListConfigRequest.getDefaultInstance()),
        row(
            FilaAdminGrpc.getGetStatsMethod(),
            Needs.VIEW,
            GetStatsRequest.newBuilder().setQueue("orders.fila").build()),
        row(
            FilaAdminGrpc.getRedriveMethod(),
            Needs.GLOBAL_ADMIN,
            RedriveRequest.newBuilder().setDlqQueue("orders.fila.dlq").build()),
        row(
            FilaAdminGrpc.getListQueuesMethod(),
            Needs.ANY_VIEWER,
            ListQueuesRequest.getDefaultInstance()),
        row(
            FilaAdminGrpc.getCreateApiKeyMethod(),
            Needs.ANY_ADMIN,
            CreateApiKeyRequest.newBuilder().setName("new").build()),
        row(
            FilaAdminGrpc.getCreateApiKeyMethod(),
            Needs.SUPERADMIN_KEY,
            CreateApiKeyRequest.newBuilder().setName("new").setIsSuperadmin(true).build()),
        row(
            FilaAdminGrpc.getSetAclMethod(),
            Needs.ADMIN_OF_QUEUE,
            SetAclRequest.newBuilder()
                .setKeyId(createKey("").getKeyId())
                .addPermissions(
                    AclPermission.newBuilder().setKind("produce").setPattern("orders.new"))
                .build()),
        row(
            FilaAdminGrpc.getRevokeApiKeyMethod(),
            Needs.GLOBAL_ADMIN,
            RevokeApiKeyRequest.newBuilder().setKeyId(createKey("").getKeyId()).build()),
        row(
            FilaAdminGrpc.getRevokeApiKeyMethod(),
            Needs.SUPERADMIN_KEY,
            RevokeApiKeyRequest.newBuilder().setKeyId(createKey(SUPERADMIN).getKeyId()).build()),
        row(
            FilaAdminGrpc.getListApiKeysMethod(),
            Needs.GLOBAL_ADMIN,
            ListApiKeysRequest.getDefaultInstance()),
        row(
            FilaAdminGrpc.getGetAclMethod(),
            Needs.GLOBAL_ADMIN,
            GetAclRequest.newBuilder().setKeyId(createKey("").getKeyId()).build()),
        row(VezServiceGrpc.getPublishMethod(), Needs.PRODUCE, publish),
        row(
            VezServiceGrpc.getSubscribeMethod(),
            Needs.CONSUME,
            SubscribeRequest.newBuilder()
                .setOpen(SubscribeOpen.newBuilder().setQueue("orders.vez"))
                .setCredit(1)
                .build()),
        row(
            VezServiceGrpc.getCancelMethod(),
            Needs.PRODUCE,
            CancelRequest.newBuilder().setQueue("orders.vez").addUniqueKeys("none").build()),
        row(
            VezServiceGrpc.getCloseBatchMethod(),
            Needs.PRODUCE,
            CloseBatchRequest.newBuilder()
                .setCancel(true)
                .setBatch(
                    BatchRef.newBuilder()
                        .setQueue("orders.vez")
                        .setUniqueKey("none")
                        .setMessageId(UNKNOWN_ID))
                .build()),
        row(
            VezServiceGrpc.getLookupMethod(),
            Needs.PRODUCE_OR_VIEW,
            LookupRequest.newBuilder().setQueue("orders.vez").setUniqueKey("none").build()),
        row(
            VezServiceGrpc.getCancelAllMethod(),
            Needs.ADMIN_OF_QUEUE,
            CancelAllRequest.newBuilder().setQueue("orders.vez").setTenant("nobody").build()),
        row(
            VezAdminGrpc.getStopJobMethod(),
            Needs.ADMIN_OF_QUEUE,
            StopJobRequest.newBuilder().setQueue("orders.vez").setMessageId(UNKNOWN_ID).build(),
            Status.Code.NOT_FOUND),
        row(VezServiceGrpc.getPublishMessagesMethod(), Needs.PRODUCE, publish),
        row(
            VezServiceGrpc.getReceiveMethod(),
            Needs.CONSUME,
            ReceiveRequest.newBuilder().setQueue("orders.vez").build()),
        row(
            VezServiceGrpc.getSettleMessagesMethod(),
            Needs.CONSUME,
            SettleRequest.newBuilder().setQueue("orders.vez").build()),
        row(
            VezAdminGrpc.getRedriveMethod(),
            Needs.ADMIN_OF_QUEUE,
            dev.vez.protos.vez.v1.RedriveRequest.newBuilder()
                .setDeadLetterQueue("orders.fila.dlq")
                .build()),
        row(
            VezAdminGrpc.getGetOverviewMethod(),
            Needs.ANY_VIEWER,
            GetOverviewRequest.getDefaultInstance()),
        row(
            VezAdminGrpc.getGetHealthMethod(),
            Needs.ANY_VIEWER,
            GetHealthRequest.getDefaultInstance()),
        row(
            VezAdminGrpc.getRetryMessageMethod(),
            Needs.ADMIN_OF_QUEUE,
            gone,
            Status.Code.NOT_FOUND),
        row(
            VezAdminGrpc.getRedriveMessageMethod(),
            Needs.ADMIN_OF_QUEUE,
            gone.toBuilder().setQueue("orders.fila.dlq").build(),
            Status.Code.NOT_FOUND),
        row(
            VezAdminGrpc.getDeadLetterMessageMethod(),
            Needs.ADMIN_OF_QUEUE,
            gone,
            Status.Code.NOT_FOUND),
        row(
            VezAdminGrpc.getRetryMessagesMethod(),
            Needs.ADMIN_OF_QUEUE,
            RetryMessagesRequest.newBuilder().setQueue("orders.vez").build()),
        row(
            VezAdminGrpc.getDeclareSchedulesMethod(),
            Needs.ADMIN_OF_QUEUE,
            DeclareSchedulesRequest.newBuilder().setQueue("orders.vez").build()),
        row(
            VezAdminGrpc.getListBatchMembersMethod(),
            Needs.VIEW,
            ListBatchMembersRequest.newBuilder()
                .setQueue("orders.vez")
                .setUniqueKey("none")
                .build(),
            Status.Code.NOT_FOUND),
        row(
            VezAdminGrpc.getChangeBatchMethod(),
            Needs.ADMIN_OF_QUEUE,
            ChangeBatchRequest.newBuilder()
                .setQueue("orders.vez")
                .setUniqueKey("none")
                .setAction(BatchAction.BATCH_ACTION_CLOSE)
                .build(),
            Status.Code.NOT_FOUND),
        row(
            VezAdminGrpc.getChangeScheduleMethod(),
            Needs.ADMIN_OF_QUEUE,
            ChangeScheduleRequest.newBuilder()
                .setQueue("orders.vez")
                .setUniqueKey("none")
                .setAction(ScheduleAction.SCHEDULE_ACTION_PAUSE)
                .build(),
            Status.Code.NOT_FOUND),
        row(
            VezAdminGrpc.getDeleteMessageMethod(),
            Needs.ADMIN_OF_QUEUE,
            gone,
            Status.Code.NOT_FOUND),
        row(VezAdminGrpc.getGetSettingsMethod(), Needs.VIEW, ORDERS),
        row(
            VezAdminGrpc.getListSettingsMethod(),
            Needs.VIEW,
            ListSettingsRequest.newBuilder().setQueue("orders.fila").build()),
        row(
            VezAdminGrpc.getDescribeSettingsMethod(),
            Needs.ANY_VIEWER,
            DescribeSettingsRequest.getDefaultInstance()),
        row(
            VezAdminGrpc.getExplainMethod(),
            Needs.VIEW,
            ExplainRequest.newBuilder().setQueue("orders.fila").build()),
        row(
            VezAdminGrpc.getExplainMethod(),
            Needs.VIEW,
            ExplainRequest.newBuilder().setQueue("orders.fila").setLongestWaitFirst(true).build()),
        row(
            VezAdminGrpc.getPeekMessagesMethod(),
            Needs.VIEW,
            PeekMessagesRequest.newBuilder().setQueue("orders.fila").build()),
        row(
            VezAdminGrpc.getPeekMessagesMethod(),
            Needs.ADMIN_AND_CONSUMER,
            PeekMessagesRequest.newBuilder().setQueue("orders.fila").setPayloads(true).build()),
        row(
            VezAdminGrpc.getListLanesMethod(),
            Needs.VIEW,
            ListLanesRequest.newBuilder().setQueue("orders.fila").setTenant("acme").build()),
        row(
            VezAdminGrpc.getPauseMethod(),
            Needs.ADMIN_OF_QUEUE,
            PauseRequest.newBuilder()
                .setQueue("orders.fila")
                .setTenant("acme")
                .setLane("import")
                .build()),
        row(
            VezAdminGrpc.getPurgeMessagesMethod(),
            Needs.ADMIN_OF_QUEUE,
            PurgeMessagesRequest.newBuilder().setQueue("orders.fila").build()),
        row(
            VezAdminGrpc.getEraseTenantMethod(),
            Needs.GLOBAL_ADMIN,
            EraseTenantRequest.newBuilder().setTenant("gone").setConfirm("gone").build()),
        row(
            VezAdminGrpc.getDeclareMethod(),
            Needs.ADMIN_OF_QUEUE,
            DeclareRequest.newBuilder().setTarget(ORDERS).build()),
        row(
            VezAdminGrpc.getOverrideMethod(),
            Needs.ADMIN_OF_QUEUE,
            OverrideRequest.newBuilder().setTarget(ORDERS).build()),
        row(
            VezAdminGrpc.getOverrideMethod(),
            Needs.GLOBAL_ADMIN,
            OverrideRequest.newBuilder().setTarget(ORDERS).addClear("paused").build()),
        row(
            VezAdminGrpc.getPreviewScriptMethod(),
            Needs.ADMIN_OF_QUEUE,
            PreviewScriptRequest.newBuilder().setQueue("orders.fila").build()),
        row(
            VezAdminGrpc.getCreateCheckpointMethod(),
            Needs.SUPERADMIN_KEY,
            CreateCheckpointRequest.getDefaultInstance()),
        row(
            VezAdminGrpc.getReadCheckpointMethod(),
            Needs.SUPERADMIN_KEY,
            ReadCheckpointRequest.getDefaultInstance(),
            Status.Code.INVALID_ARGUMENT),
        row(
            VezAdminGrpc.getListQueuesMethod(),
            Needs.ANY_VIEWER,
            dev.vez.protos.vez.v1.ListQueuesRequest.getDefaultInstance()),
        row(
            VezAdminGrpc.getDescribeQueuesMethod(),
            Needs.ANY_FOR_QUEUE,
            DescribeQueuesRequest.newBuilder().setQueue("orders.vez").build()),
        row(
            VezAdminGrpc.getDescribeQueuesMethod(),
            Needs.CONSUME_OR_VIEW,
            DescribeQueuesRequest.newBuilder().setQueue("orders.vez").setCounts(true).build()),
        row(
            VezAdminGrpc.getDeleteQueueMethod(),
            Needs.ADMIN_OF_QUEUE,
            dev.vez.protos.vez.v1.DeleteQueueRequest.newBuilder().setQueue("orders.older").build()),
        row(
            VezAdminGrpc.getListSharedLimitsMethod(),
            Needs.GLOBAL_VIEWER,
            ListSharedLimitsRequest.getDefaultInstance()),
        row(
            VezAdminGrpc.getSetConfigMethod(),
            Needs.GLOBAL_ADMIN,
            dev.vez.protos.vez.v1.SetConfigRequest.newBuilder()
                .setKey("shared.name")
                .setValue("new")
                .build()),
        row(
            VezAdminGrpc.getGetConfigMethod(),
            Needs.GLOBAL_ADMIN,
            dev.vez.protos.vez.v1.GetConfigRequest.newBuilder().setKey("shared.name").build()),
        row(
            VezAdminGrpc.getListConfigMethod(),
            Needs.GLOBAL_ADMIN,
            dev.vez.protos.vez.v1.ListConfigRequest.getDefaultInstance()),
        row(
            VezAdminGrpc.getCreateApiKeyMethod(),
            Needs.ANY_ADMIN,
            dev.vez.protos.vez.v1.CreateApiKeyRequest.newBuilder()
                .setName("new")
                .setTenant("acme")
                .build()),
        row(
            VezAdminGrpc.getCreateApiKeyMethod(),
            Needs.SUPERADMIN_KEY,
            dev.vez.protos.vez.v1.CreateApiKeyRequest.newBuilder()
                .setName("new")
                .setSuperadmin(true)
                .build()),
        row(
            VezAdminGrpc.getSetPermissionsMethod(),
            Needs.ADMIN_OF_QUEUE,
            SetPermissionsRequest.newBuilder()
                .setKeyId(createKey("").getKeyId())
                .addPermissions(Permission.newBuilder().setKind("produce").setPattern("orders.new"))
                .build()),
        row(
            VezAdminGrpc.getListApiKeysMethod(),
            Needs.GLOBAL_ADMIN,
            dev.vez.protos.vez.v1.ListApiKeysRequest.getDefaultInstance()),
        row(
            VezAdminGrpc.getRevokeApiKeyMethod(),
            Needs.GLOBAL_ADMIN,
            dev.vez.protos.vez.v1.RevokeApiKeyRequest.newBuilder()
                .setKeyId(createKey("").getKeyId())
                .build()),
        row(
            VezAdminGrpc.getDisableAuthenticationMethod(),
            Needs.SUPERADMIN_KEY,
            // This node still has a bootstrap key, so it continues to require keys.
            DisableAuthenticationRequest.getDefaultInstance()),
        row(
            ClusterAdminGrpc.getGetStatusMethod(),
            Needs.GLOBAL_VIEWER,
            GetStatusRequest.getDefaultInstance()),
        row(
            ClusterAdminGrpc.getRemoveNodeMethod(),
            Needs.SUPERADMIN_KEY,
            RemoveNodeRequest.newBuilder().setNodeId(9).build(),
            Status.Code.INVALID_ARGUMENT),
        row(
            ClusterAdminGrpc.getTransferLeadershipMethod(),
            Needs.SUPERADMIN_KEY,
            TransferLeadershipRequest.newBuilder().setNodeId(9).build(),
            Status.Code.INVALID_ARGUMENT),
        row(
            VezAdminGrpc.getGetVersionMethod(),
            Needs.ANY_KEY,
            GetVersionRequest.getDefaultInstance()),
        row(
            VezAdminGrpc.getCreateGroupMethod(),
            Needs.GLOBAL_ADMIN,
            CreateGroupRequest.getDefaultInstance(),
            Status.Code.INVALID_ARGUMENT),
        row(
            VezAdminGrpc.getAddGroupPatternsMethod(),
            Needs.GLOBAL_ADMIN,
            AddGroupPatternsRequest.getDefaultInstance(),
            Status.Code.INVALID_ARGUMENT),
        row(
            VezAdminGrpc.getMoveGroupMethod(),
            Needs.GLOBAL_ADMIN,
            MoveGroupRequest.getDefaultInstance(),
            Status.Code.INVALID_ARGUMENT),
        row(
            VezAdminGrpc.getDeleteGroupMethod(),
            Needs.GLOBAL_ADMIN,
            DeleteGroupRequest.newBuilder().setName("none").build(),
            Status.Code.NOT_FOUND),
        row(
            VezAdminGrpc.getListGroupsMethod(),
            Needs.GLOBAL_VIEWER,
            ListGroupsRequest.getDefaultInstance()),
        row(
            VezServiceGrpc.getFindGroupsMethod(),
            Needs.ANY_KEY,
            FindGroupsRequest.getDefaultInstance()),
        row(HealthGrpc.getCheckMethod(), Needs.NOTHING, HealthCheckRequest.getDefaultInstance()),
        row(HealthGrpc.getWatchMethod(), Needs.NOTHING, HealthCheckRequest.getDefaultInstance()),
        row(
            ServerReflectionGrpc.getServerReflectionInfoMethod(),
            Needs.ANY_KEY,
            ServerReflectionRequest.newBuilder().setListServices("").build()));
  }

  private static <Q> Row<Q> row(MethodDescriptor<Q, ?> method, Needs needs, Q request) {
    return row(method, needs, request, Status.Code.OK);
  }

  private static <Q> Row<Q> row(
      MethodDescriptor<Q, ?> method, Needs needs, Q request, Status.Code permitted) {
    return new Row<>(method, needs, request, permitted);
  }

  @ParameterizedTest
  @MethodSource("rows")
  void shouldServeOnlyCallersWithPermission(Row<?> row) {
    List<Status.Code> expected =
        switch (row.needs()) {
          case NOTHING -> List.of(row.permitted(), row.permitted(), row.permitted());
          case ANY_KEY -> List.of(Status.Code.UNAUTHENTICATED, row.permitted(), row.permitted());
          default ->
              List.of(Status.Code.UNAUTHENTICATED, Status.Code.PERMISSION_DENIED, row.permitted());
        };

    assertThat(
            Stream.of(null, insufficient.get(row.needs()), sufficient.get(row.needs()))
                .map(token -> call(row, token)))
        .as("without a key, with an insufficient one, with a sufficient one")
        .containsExactlyElementsOf(expected);
  }

  @Test
  void shouldTestEveryMethodOfTheBroker() throws InvalidProtocolBufferException {
    Set<String> methods = new HashSet<>();
    for (var service :
        reflect(ServerReflectionRequest.newBuilder().setListServices("").build())
            .getListServicesResponse()
            .getServiceList()) {
      String name = service.getName();
      FileDescriptorProto file =
          FileDescriptorProto.parseFrom(
              reflect(ServerReflectionRequest.newBuilder().setFileContainingSymbol(name).build())
                  .getFileDescriptorResponse()
                  .getFileDescriptorProto(0));
      file.getServiceList().stream()
          .filter(each -> name.equals(file.getPackage() + "." + each.getName()))
          .flatMap(each -> each.getMethodList().stream())
          .forEach(method -> methods.add(name + "/" + method.getName()));
    }

    assertThat(rows().stream().map(row -> row.method().getFullMethodName()).distinct())
        .containsExactlyInAnyOrderElementsOf(methods);
  }

  private ServerReflectionResponse reflect(ServerReflectionRequest request) {
    return (ServerReflectionResponse)
        firstResponse(
            ServerReflectionGrpc.getServerReflectionInfoMethod(), request, Broker.ROOT_KEY);
  }

  private <Q> Status.Code call(Row<Q> row, @Nullable String token) {
    Object response = firstResponse(row.method(), row.request(), token);
    return switch (response) {
      case Status status -> status.getCode();
      case PublishResponse published when published.hasFailure() -> code(published.getFailure());
      case SettleResponse settled when settled.hasFailure() -> code(settled.getFailure());
      default -> Status.Code.OK;
    };
  }

  private static Status.Code code(Failure failure) {
    return Status.fromCodeValue(failure.getCode()).getCode();
  }

  /** Returns the first response, or the status of a call that ended without one. */
  private <Q, A> Object firstResponse(
      MethodDescriptor<Q, A> method, Q request, @Nullable String token) {
    CompletableFuture<Object> first = new CompletableFuture<>();
    Metadata headers = new Metadata();
    if (token != null) {
      headers.put(
          Metadata.Key.of("authorization", Metadata.ASCII_STRING_MARSHALLER), "Bearer " + token);
    }
    ClientCall<Q, A> call =
        channel.newCall(method, CallOptions.DEFAULT.withDeadlineAfter(20, TimeUnit.SECONDS));
    call.start(
        new ClientCall.Listener<>() {
          @Override
          public void onMessage(A response) {
            first.complete(response);
          }

          @Override
          public void onClose(Status status, Metadata trailers) {
            first.complete(status);
          }
        },
        headers);
    call.request(1);
    call.sendMessage(request);
    if (method.getType().clientSendsOneMessage()) {
      call.halfClose();
    }
    Object result = first.join();
    call.cancel("the first response is sufficient", null);
    return result;
  }
}
