package dev.vez.client.internal.connection;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.Status;
import java.nio.channels.ClosedChannelException;
import org.junit.jupiter.api.Test;

class FailuresTest {

  @Test
  void shouldTakeABrokenConnectionForABrokerThatIsNotReached() {
    CallException failure =
        Failures.of(Status.UNKNOWN.withCause(new ClosedChannelException()), null);

    assertThat(failure.code()).isEqualTo(Status.Code.UNAVAILABLE);
    assertThat(failure.isUnreachable()).isTrue();
  }

  @Test
  void shouldTakeAResetStreamForABrokerThatIsNotReached() {
    Status reset =
        Status.CANCELLED.withDescription("RST_STREAM closed stream. HTTP/2 error code: CANCEL");
    Status interrupted = Status.CANCELLED.withDescription("Thread interrupted");

    assertThat(Failures.of(reset, null).isUnreachable()).isTrue();
    assertThat(Failures.of(interrupted, null).code()).isEqualTo(Status.Code.CANCELLED);
  }

  @Test
  void shouldLeaveOtherUnknownFailuresAsTheyAre() {
    CallException failure = Failures.of(Status.UNKNOWN, null);

    assertThat(failure.code()).isEqualTo(Status.Code.UNKNOWN);
  }
}
