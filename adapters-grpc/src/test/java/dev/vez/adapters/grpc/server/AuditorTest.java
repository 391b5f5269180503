package dev.vez.adapters.grpc.server;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import dev.vez.adapters.grpc.Deliveries;
import dev.vez.adapters.grpc.FakeCaller;
import dev.vez.adapters.grpc.FakeConfigAdmin;
import dev.vez.adapters.grpc.ManualTime;
import dev.vez.adapters.grpc.codec.ParsedRequest;
import dev.vez.domain.message.Bytes;
import dev.vez.ports.telemetry.AuditEntry;
import dev.vez.protos.fila.v1.DeleteQueueRequest;
import dev.vez.protos.fila.v1.DeleteQueueResponse;
import dev.vez.protos.fila.v1.FilaAdminGrpc;
import dev.vez.protos.vez.v1.DeclareSchedulesRequest;
import dev.vez.protos.vez.v1.OverrideRequest;
import dev.vez.protos.vez.v1.RetryMessagesRequest;
import dev.vez.protos.vez.v1.StopJobRequest;
import io.grpc.Attributes;
import io.grpc.Grpc;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerCall;
import io.grpc.Status;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class AuditorTest {

  private final ManualTime time = new ManualTime();
  private final FakeCaller caller = new FakeCaller();
  private final List<AuditEntry> entries = new ArrayList<>();
  private final Auditor auditor =
      new Auditor(entries::add, (_, key) -> new FakeConfigAdmin().getConfig(key), time);

  @Test
  void shouldRecordACallThatTheClientCancels() {
    ServerCall.Listener<ParsedRequest<DeleteQueueRequest>> call =
        auditor.interceptCall(
            new DeletionCall("10.0.0.7", 1),
            new Metadata(),
            (_, _) -> new ServerCall.Listener<>() {});
    call.onMessage(
        new ParsedRequest.Understood<>(
            DeleteQueueRequest.newBuilder().setQueue("orders").build(),
            Bytes.EMPTY,
            0,
            /* hasUnknownOption= */ false));
    call.onHalfClose();
    call.onCancel();

    assertThat(entries)
        .singleElement()
        .satisfies(
            entry -> {
              assertThat(entry.event()).isEqualTo("DeleteQueue");
              assertThat(entry.target()).isEqualTo("orders");
              assertThat(entry.result()).isEqualTo("CANCELLED");
            });
  }

  @Test
  void shouldNameTheStoppedJobButNoOtherText() {
    String id = Deliveries.id(1).toString();
    StopJobRequest.Builder stop = StopJobRequest.newBuilder().setQueue("orders").setDrop(true);

    assertThat(AuditedRequest.of(stop.setMessageId(id).build()).detail())
        .containsExactly("message_id: " + id, "drop: true");
    assertThat(AuditedRequest.of(stop.setMessageId("a secret").build()).detail())
        .containsExactly("drop: true");
  }

  @Test
  void shouldDescribeRepairsWithoutContentsAndErrors() {
    DeclareSchedulesRequest.Builder declaration = DeclareSchedulesRequest.newBuilder();
    declaration.addSchedulesBuilder().setPayload(ByteString.copyFromUtf8("a secret"));
    RetryMessagesRequest retry =
        RetryMessagesRequest.newBuilder().setTenant("acme").setError("a secret").build();

    assertThat(AuditedRequest.of(declaration.build()).detail()).containsExactly("schedules: 1");
    assertThat(AuditedRequest.of(retry).detail()).containsExactly("one tenant", "one error");
  }

  @Test
  void shouldNameTheSettingsOfAChangeButNoScriptAndNoInvalidText() {
    OverrideRequest.Builder request =
        OverrideRequest.newBuilder().addClear("paused").addClear("a secret");
    request.getTargetBuilder().setQueue("orders").setTenant("acme");
    request.getSettingsBuilder().setFairBy("a secret").setOnEnqueue("a secret").setRate(0.5);

    AuditedRequest audited = AuditedRequest.of(request.build());

    assertThat(audited.target()).isEqualTo("orders/acme");
    assertThat(audited.detail())
        .hasSize(4)
        .contains("fair_by: invalid", "rate: 0.5", "clear: paused")
        .anyMatch(detail -> detail.startsWith("on_enqueue: 8 bytes, SHA-256 "));
  }

  @Test
  void shouldRecordOneRejectedCallOfAClientPerMinute() {
    for (int port = 1; port <= 100; port++) {
      reject("10.0.0.7", port);
    }
    reject("10.0.0.8", 1);
    assertThat(entries).extracting(AuditEntry::from).containsExactly("/10.0.0.7:1", "/10.0.0.8:1");

    time.advanceMillis(60_000);
    reject("10.0.0.7", 101);
    assertThat(entries.getLast().from()).isEqualTo("/10.0.0.7:101");
  }

  /** An admin of some queues passes the first check, and is rejected for each other queue. */
  @Test
  void shouldRecordOneOfTheCallsThatAreRejectedForTheirQueue() {
    for (int i = 0; i < 100; i++) {
      delete("other-" + i, Status.PERMISSION_DENIED);
    }
    assertThat(entries).extracting(AuditEntry::target).containsExactly("other-0");
  }

  @ParameterizedTest
  @EnumSource(
      value = Status.Code.class,
      names = {"OK", "CANCELLED", "UNAVAILABLE", "DEADLINE_EXCEEDED", "INTERNAL"})
  void shouldRecordEachCallThatMayHaveChangedSomething(Status.Code code) {
    for (int i = 0; i < 10; i++) {
      delete("orders", code.toStatus());
    }
    assertThat(entries).hasSize(10);
  }

  private void delete(String queue, Status status) {
    ServerCall.Listener<ParsedRequest<DeleteQueueRequest>> client =
        auditor.interceptCall(
            new DeletionCall("10.0.0.7", 1),
            new Metadata(),
            (call, _) ->
                new ServerCall.Listener<>() {
                  @Override
                  public void onHalfClose() {
                    call.close(status, new Metadata());
                  }
                });
    client.onMessage(
        new ParsedRequest.Understood<>(
            DeleteQueueRequest.newBuilder().setQueue(queue).build(),
            Bytes.EMPTY,
            0,
            /* hasUnknownOption= */ false));
    client.onHalfClose();
  }

  private void reject(String host, int port) {
    auditor.rejected(
        new DeletionCall(host, port), caller.keyId(), Status.Code.PERMISSION_DENIED, "");
  }

  /** A call to delete a queue. */
  private final class DeletionCall
      extends ServerCall<ParsedRequest<DeleteQueueRequest>, DeleteQueueResponse> {

    private final Attributes attributes;

    DeletionCall(String host, int port) {
      this.attributes =
          caller.attributes().toBuilder()
              .set(Grpc.TRANSPORT_ATTR_REMOTE_ADDR, new InetSocketAddress(host, port))
              .build();
    }

    @Override
    public Attributes getAttributes() {
      return attributes;
    }

    @Override
    public MethodDescriptor<ParsedRequest<DeleteQueueRequest>, DeleteQueueResponse>
        getMethodDescriptor() {
      MethodDescriptor<DeleteQueueRequest, DeleteQueueResponse> method =
          FilaAdminGrpc.getDeleteQueueMethod();
      return method.toBuilder(ParsedRequest.Marshaller.of(method), method.getResponseMarshaller())
          .build();
    }

    @Override
    public void request(int messages) {}

    @Override
    public void sendHeaders(Metadata headers) {}

    @Override
    public void sendMessage(DeleteQueueResponse message) {}

    @Override
    public void close(Status status, Metadata trailers) {}

    @Override
    public boolean isCancelled() {
      return false;
    }
  }
}
