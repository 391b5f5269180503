package dev.vez.adapters.grpc;

import static org.assertj.core.api.Assertions.assertThat;

import dev.vez.adapters.grpc.codec.Failure;
import dev.vez.ports.api.QueueStats;
import dev.vez.ports.api.QueueStats.ThrottleStats;
import dev.vez.ports.api.QueueSummary;
import dev.vez.protos.vez.v1.ApiKey;
import dev.vez.protos.vez.v1.ListApiKeysRequest;
import dev.vez.protos.vez.v1.ListQueuesRequest;
import dev.vez.protos.vez.v1.ListSharedLimitsRequest;
import dev.vez.protos.vez.v1.Permission;
import dev.vez.protos.vez.v1.QueueInfo;
import dev.vez.protos.vez.v1.SetPermissionsRequest;
import dev.vez.protos.vez.v1.SharedLimitLevel;
import dev.vez.protos.vez.v1.VezAdminGrpc;
import dev.vez.protos.vez.v1.VezAdminGrpc.VezAdminBlockingStub;
import io.grpc.Status;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class VezAdminTest {

  private final TestServer server = new TestServer();
  private final VezAdminBlockingStub client = VezAdminGrpc.newBlockingStub(server.connect());

  @AfterEach
  void close() {
    server.close();
  }

  @Test
  void shouldListQueuesWithTheirMessagesByState() {
    server.admin.queues =
        List.of(
            new QueueSummary("orders", 15, 2, 4, 3, 1),
            new QueueSummary("orders.dlq", 7, 0, 0, 0, 1));

    assertThat(client.listQueues(ListQueuesRequest.getDefaultInstance()).getQueuesList())
        .containsExactly(
            QueueInfo.newBuilder()
                .setName("orders")
                .setPending(9)
                .setRunning(2)
                .setScheduled(4)
                .setDeadLetters(7)
                .setWorkers(3)
                .build(),
            QueueInfo.newBuilder().setName("orders.dlq").setPending(7).build());
  }

  @Test
  void shouldListSharedLimitsInTokens() {
    server.admin.stats =
        new QueueStats(
            server.admin.stats.summary(),
            0,
            1,
            1,
            List.of(),
            List.of(new ThrottleStats("llm", 1_500_000, 2_000_000, 3_000_000)));

    assertThat(
            client.listSharedLimits(ListSharedLimitsRequest.getDefaultInstance()).getLimitsList())
        .containsExactly(
            SharedLimitLevel.newBuilder()
                .setName("llm")
                .setTokens(1.5)
                .setRate(2)
                .setBurst(3)
                .build());
  }

  @Test
  void shouldListApiKeysWithTheirPermissions() {
    ApiKey key = client.listApiKeys(ListApiKeysRequest.getDefaultInstance()).getKeys(0);

    assertThat(key.getKeyId()).isEqualTo("key-1");
    assertThat(key.getPermissionsList()).containsExactly(permission("produce", "orders.*"));
  }

  @Test
  void shouldChangeNoPermissionIfOneIsInvalid() {
    SetPermissionsRequest request =
        SetPermissionsRequest.newBuilder()
            .setKeyId("key-1")
            .addPermissions(permission("consume", "*"))
            .addPermissions(permission("read", "*"))
            .build();

    assertThat(Failure.of(() -> client.setPermissions(request)).code())
        .isEqualTo(Status.Code.INVALID_ARGUMENT);
    assertThat(server.access.apiKeys.calls).isEmpty();
  }

  private static Permission permission(String kind, String pattern) {
    return Permission.newBuilder().setKind(kind).setPattern(pattern).build();
  }
}
