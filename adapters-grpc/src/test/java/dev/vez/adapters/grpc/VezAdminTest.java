package dev.vez.adapters.grpc;

import static dev.vez.protos.vez.v1.MessageState.MESSAGE_STATE_RETRYING;
import static dev.vez.protos.vez.v1.MessageState.MESSAGE_STATE_SCHEDULED;
import static dev.vez.protos.vez.v1.MessageState.MESSAGE_STATE_UNSPECIFIED;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.UnknownFieldSet;
import dev.vez.adapters.grpc.codec.Failure;
import dev.vez.domain.id.MessagePosition;
import dev.vez.domain.message.Bytes;
import dev.vez.domain.message.MessageMetadata;
import dev.vez.domain.record.JobDetails;
import dev.vez.ports.api.PeekedMessages;
import dev.vez.ports.api.QueueStats;
import dev.vez.ports.api.QueueStats.SharedLimitStats;
import dev.vez.ports.api.QueueSummary;
import dev.vez.ports.delivery.MessageContent;
import dev.vez.protos.vez.v1.ApiKey;
import dev.vez.protos.vez.v1.DeclareRequest;
import dev.vez.protos.vez.v1.GetVersionRequest;
import dev.vez.protos.vez.v1.ListApiKeysRequest;
import dev.vez.protos.vez.v1.ListQueuesRequest;
import dev.vez.protos.vez.v1.ListSharedLimitsRequest;
import dev.vez.protos.vez.v1.MessageState;
import dev.vez.protos.vez.v1.PeekMessagesRequest;
import dev.vez.protos.vez.v1.PeekedMessage;
import dev.vez.protos.vez.v1.Permission;
import dev.vez.protos.vez.v1.PurgeMessagesRequest;
import dev.vez.protos.vez.v1.QueueInfo;
import dev.vez.protos.vez.v1.SetPermissionsRequest;
import dev.vez.protos.vez.v1.SharedLimitLevel;
import dev.vez.protos.vez.v1.Version;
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
            new QueueSummary("orders", 15, 2, 4, 1, 3, 1),
            new QueueSummary("orders.dlq", 7, 0, 0, 0, 0, 1));

    assertThat(client.listQueues(ListQueuesRequest.getDefaultInstance()).getQueuesList())
        .containsExactly(
            QueueInfo.newBuilder()
                .setName("orders")
                .setPending(9)
                .setRunning(2)
                .setScheduled(3)
                .setRetrying(1)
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
            List.of(new SharedLimitStats("llm", 1_500_000, 2_000_000, 3_000_000)));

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
  void shouldTellRetryingFromScheduledMessages() {
    server.access.maintenance.peeked = new PeekedMessages(List.of(delayed(0), delayed(2)), "");

    assertThat(peek(MESSAGE_STATE_UNSPECIFIED))
        .containsExactly(MESSAGE_STATE_SCHEDULED, MESSAGE_STATE_RETRYING);
    assertThat(peek(MESSAGE_STATE_SCHEDULED)).containsExactly(MESSAGE_STATE_SCHEDULED);
    assertThat(peek(MESSAGE_STATE_RETRYING)).containsExactly(MESSAGE_STATE_RETRYING);
  }

  private static PeekedMessages.PeekedMessage delayed(int attempts) {
    MessageMetadata message =
        new MessageMetadata(
            Deliveries.id(1), new MessagePosition(1, 0), 1, List.of(), attempts, 0, 0, 0);
    return new PeekedMessages.PeekedMessage(
        dev.vez.domain.message.MessageState.DELAYED,
        "acme",
        message,
        new MessageContent(Bytes.EMPTY),
        0,
        1_000,
        -1,
        null,
        "place",
        null,
        JobDetails.NONE,
        0,
        new PeekedMessages.Links("", null, "", /* isBlocked= */ false));
  }

  private List<MessageState> peek(MessageState state) {
    return client
        .peekMessages(PeekMessagesRequest.newBuilder().setQueue("orders").setState(state).build())
        .getMessagesList()
        .stream()
        .map(PeekedMessage::getState)
        .toList();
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

  @Test
  void shouldReportItsVersion() {
    assertThat(client.getVersion(GetVersionRequest.getDefaultInstance()))
        .isEqualTo(
            Version.newBuilder()
                .setRelease("vez 1.0.0")
                .setOldestMachineVersion(1)
                .setNewestMachineVersion(2)
                .build());
  }

  @Test
  void shouldRejectFieldsOfANewerClient() {
    UnknownFieldSet newer =
        UnknownFieldSet.newBuilder()
            .addField(99, UnknownFieldSet.Field.newBuilder().addVarint(1).build())
            .build();
    PurgeMessagesRequest purge =
        PurgeMessagesRequest.newBuilder().setQueue("orders").setUnknownFields(newer).build();
    DeclareRequest.Builder declare = DeclareRequest.newBuilder();
    declare.getTargetBuilder().setQueue("orders");
    declare.getSettingsBuilder().getPerTenantBuilder().setUnknownFields(newer);

    for (Failure failure :
        List.of(
            Failure.of(() -> client.purgeMessages(purge)),
            Failure.of(() -> client.declare(declare.build())))) {
      assertThat(failure.code()).isEqualTo(Status.Code.INVALID_ARGUMENT);
      assertThat(failure.text()).contains("unknown field 99 in vez.v1.", "upgrade the broker");
    }
  }
}
