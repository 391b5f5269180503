package dev.vez.adapters.grpc.codec;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.Duration;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.rpc.ErrorInfo;
import dev.vez.domain.message.BacklogPart;
import dev.vez.ports.result.Rejection;
import dev.vez.ports.result.Rejection.AlreadyRunning;
import dev.vez.ports.result.Rejection.Draining;
import dev.vez.ports.result.Rejection.InvalidArgument;
import dev.vez.ports.result.Rejection.LeaderAt;
import dev.vez.ports.result.Rejection.LeaderUnknown;
import dev.vez.ports.result.Rejection.LeaseNotFound;
import dev.vez.ports.result.Rejection.NodeBehind;
import dev.vez.ports.result.Rejection.NodeFailed;
import dev.vez.ports.result.Rejection.OutcomeUnknown;
import dev.vez.ports.result.Rejection.ParentQueueNotFound;
import dev.vez.ports.result.Rejection.QueueAlreadyExists;
import dev.vez.ports.result.Rejection.QueueNotFound;
import dev.vez.ports.result.Rejection.ResourceExhausted;
import dev.vez.ports.result.Rejection.ScriptFailed;
import dev.vez.ports.result.Rejection.TenantBacklogFull;
import io.grpc.InternalMetadata;
import io.grpc.Status;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

class RejectionStatusTest {

  static Stream<Arguments> rejections() {
    return Stream.of(
        Arguments.of(
            new InvalidArgument("name", "expected at most 255 characters, but got 300"),
            Status.Code.INVALID_ARGUMENT,
            "name: expected at most 255 characters, but got 300",
            "INVALID_ARGUMENT"),
        Arguments.of(
            new TenantBacklogFull(500, BacklogPart.MESSAGES, 1_000),
            Status.Code.RESOURCE_EXHAUSTED,
            "this message's tenant has reached its backlog limit of 500, which counts pending,"
                + " scheduled and retrying messages, schedules, and follow-ups of batches"
                + " (limit: the backlog or per_tenant.backlog setting)",
            "TENANT_BACKLOG_FULL"),
        Arguments.of(
            new QueueNotFound("orders"),
            Status.Code.NOT_FOUND,
            "queue \"orders\" does not exist",
            "QUEUE_NOT_FOUND"),
        Arguments.of(
            new QueueAlreadyExists("orders"),
            Status.Code.ALREADY_EXISTS,
            "queue \"orders\" already exists",
            "QUEUE_ALREADY_EXISTS"),
        Arguments.of(
            new ScriptFailed("orders", "line 3: attempt to call a nil value"),
            Status.Code.FAILED_PRECONDITION,
            "the on_enqueue script of queue \"orders\" returned no result:"
                + " line 3: attempt to call a nil value",
            "SCRIPT_FAILED"),
        Arguments.of(
            new ParentQueueNotFound("orders"),
            Status.Code.FAILED_PRECONDITION,
            "queue \"orders\" does not exist, so messages cannot be moved back to it",
            "PARENT_QUEUE_NOT_FOUND"),
        Arguments.of(
            new AlreadyRunning("redrive", "orders.dlq"),
            Status.Code.FAILED_PRECONDITION,
            "another redrive of \"orders.dlq\" is still running",
            "ALREADY_RUNNING"),
        Arguments.of(
            new NodeBehind(3, 944),
            Status.Code.FAILED_PRECONDITION,
            "node 3 must apply 944 more log entries before it can become the leader",
            "NODE_BEHIND"),
        Arguments.of(
            new NodeFailed("the store of this node has failed"),
            Status.Code.UNAVAILABLE,
            "the store of this node has failed",
            "NODE_FAILED"),
        Arguments.of(
            new LeaseNotFound("orders", "7f3e"),
            Status.Code.NOT_FOUND,
            "message 7f3e in queue \"orders\" has no active lease",
            "LEASE_NOT_FOUND"),
        Arguments.of(
            new ResourceExhausted("engine.inbox", "the inbox is full", 250),
            Status.Code.RESOURCE_EXHAUSTED,
            "the inbox is full (limit: engine.inbox)",
            "LIMIT_REACHED"),
        Arguments.of(
            new LeaderUnknown(),
            Status.Code.UNAVAILABLE,
            "this node is not the leader, or the cluster has no leader; try again",
            "NOT_LEADER"),
        Arguments.of(
            new Draining(), Status.Code.UNAVAILABLE, "this node is shutting down", "DRAINING"),
        Arguments.of(
            new OutcomeUnknown("the store failed"),
            Status.Code.UNAVAILABLE,
            "outcome unknown, the request may have been executed: the store failed",
            "OUTCOME_UNKNOWN"));
  }

  @ParameterizedTest
  @MethodSource("rejections")
  void shouldMapRejectionToCodeTextReasonAndRetryability(
      Rejection rejection, Status.Code code, String text, String reason)
      throws InvalidProtocolBufferException {
    Failure failure = failure(rejection);

    assertThat(failure.code()).isEqualTo(code);
    assertThat(failure.text()).isEqualTo(text);
    assertThat(failure.reason()).isEqualTo(reason);
    assertThat(failure.detailed().getCode()).isEqualTo(code.value());
    assertThat(failure.detailed().getMessage()).isEqualTo(text);

    boolean isRetryable =
        Set.of("NOT_LEADER", "DRAINING", "WRONG_GROUP", "LIMIT_REACHED").contains(reason);
    ErrorInfo info = failure(rejection).detailed().getDetails(0).unpack(ErrorInfo.class);

    assertThat(info.getMetadataMap())
        .isEqualTo(isRetryable ? Map.of("retryable", "true") : Map.of());
    assertThat(PublishCodec.failure(rejection).getRetryable()).isEqualTo(isRetryable);
  }

  @Test
  void shouldTellWhenToRepeatOnlyWhatWasCertainlyNotDone() {
    assertThat(failure(new LeaderUnknown()).retry()).isPresent();
    assertThat(failure(new Draining()).retry()).isPresent();
    assertThat(failure(new ResourceExhausted("l", "p", 1)).retry()).isPresent();

    assertThat(failure(new OutcomeUnknown("w")).retry()).isEmpty();
    assertThat(failure(new QueueNotFound("q")).retry()).isEmpty();
    assertThat(failure(new ScriptFailed("q", "r")).retry()).isEmpty();
    assertThat(failure(new QueueAlreadyExists("q")).retry()).isEmpty();
    assertThat(failure(new LeaseNotFound("q", "m")).retry()).isEmpty();
    assertThat(failure(new InvalidArgument("f", "p")).retry()).isEmpty();
  }

  @Test
  void shouldCarryTheDelayOfAFullLimit() {
    Failure failure = failure(new ResourceExhausted("engine.inbox", "the inbox is full", 2_250));

    assertThat(failure.retry().orElseThrow().getRetryDelay())
        .isEqualTo(Duration.newBuilder().setSeconds(2).setNanos(250_000_000).build());
  }

  @Test
  void shouldNameTheFieldThatIsNotValid() {
    assertThat(failure(new InvalidArgument("message_id", "expected a UUID")).badField())
        .isEqualTo("message_id");
  }

  @Test
  void shouldGiveTheLeadersAddressOnlyWithNotLeader() {
    assertThat(failure(new LeaderAt("10.0.0.7:5555")).leader()).contains("10.0.0.7:5555");
    assertThat(failure(new LeaderUnknown()).leader()).isEmpty();
    assertThat(failure(new OutcomeUnknown("w")).leader()).isEmpty();
    assertThat(failure(new Draining()).leader()).isEmpty();
  }

  @Test
  void shouldKeepTrailersSmallWhateverTheClientWrote() {
    String hostile = "\u20ac\n\u0000".repeat(100_000);
    CallFailure failure = RejectionStatus.of(new LeaseNotFound(hostile, hostile));
    String text = Objects.requireNonNull(failure.status().getDescription());
    int bytes = text.length();
    for (byte[] part : InternalMetadata.serialize(failure.trailers())) {
      bytes += part.length * 4 / 3;
    }
    assertThat(bytes).isLessThan(8 * 1024);
    assertThat(text).matches("[ -~]*");
  }

  private static Failure failure(Rejection rejection) {
    CallFailure failure = RejectionStatus.of(rejection);
    return Failure.of(failure.status().asRuntimeException(failure.trailers()));
  }
}
