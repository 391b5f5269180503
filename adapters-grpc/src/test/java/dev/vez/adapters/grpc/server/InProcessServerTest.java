package dev.vez.adapters.grpc.server;

import static org.assertj.core.api.Assertions.assertThat;

import dev.vez.ports.runtime.Conditions;
import io.grpc.Attributes;
import io.grpc.Channel;
import io.grpc.Status;
import io.grpc.health.v1.HealthCheckRequest;
import io.grpc.health.v1.HealthGrpc;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

final class InProcessServerTest {

  /** The window is a few instructions wide, so the test tries many times. */
  @Test
  @Timeout(180)
  @SuppressWarnings("NullAway") // A server without services needs no collaborators.
  void shouldRejectCallsThatStartWhileItCloses() {
    for (int round = 0; round < 200; round++) {
      InProcessServer server = new InProcessServer(List.of(), List.of(), null, null, null);
      server.start();
      Channel channel = server.channelFor(Attributes.EMPTY);
      AtomicInteger answered = new AtomicInteger();
      List<CompletableFuture<Status>> callers =
          Stream.generate(
                  () ->
                      CompletableFuture.supplyAsync(
                          () -> callUntilClosed(channel, answered), Thread.ofPlatform()::start))
              .limit(4)
              .toList();
      Conditions.await(() -> answered.get() >= 20);

      server.close();

      assertThat(callers)
          .map(CompletableFuture::join)
          .allSatisfy(
              status ->
                  assertThat(status.getCode()).as("%s", status).isEqualTo(Status.Code.UNAVAILABLE));
    }
  }

  private static Status callUntilClosed(Channel channel, AtomicInteger answered) {
    while (true) {
      try {
        var _ =
            HealthGrpc.newBlockingStub(channel)
                .withDeadlineAfter(Duration.ofMinutes(1))
                .check(HealthCheckRequest.getDefaultInstance());
      } catch (RuntimeException failure) {
        Status status = Status.fromThrowable(failure);
        if (status.getCode() != Status.Code.UNIMPLEMENTED) {
          return status;
        }
        answered.incrementAndGet();
      }
    }
  }
}
