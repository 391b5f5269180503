package dev.vez.systemtests.harness;

import com.google.protobuf.ByteString;
import dev.vez.client.Consumer;
import java.time.Duration;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.atomic.AtomicReference;

/**
 * Sends a message to its own queue, waits for its delivery, and repeats this for as long as the
 * broker lives. This measures the maximum delay between a lease and its delivery (see {@link
 * Timeline#leaseBeganAfter}), for any reason: a paused process, a slow disk, a busy machine.
 *
 * <p>There must be only one heartbeat per broker process. Its queue must be in the same group as
 * the queues that are checked.
 */
final class Heartbeat implements Worker {

  /** The heartbeat's own queue. */
  static final String QUEUE = "heartbeat";

  private static final int WINDOW = 8;
  private static final Duration PAUSE = Duration.ofMillis(5);

  private final Recorder recorder;
  private final Directory directory;

  Heartbeat(Recorder recorder, Directory directory) {
    this.recorder = recorder;
    this.directory = directory;
  }

  @Override
  public void run() throws InterruptedException {
    Endpoint endpoint = directory.awaitOther(null);
    while (endpoint != null) {
      try (TestClient client = TestClient.of(endpoint.address())) {
        beat(client, endpoint.incarnation());
      }
      endpoint = directory.awaitOther(endpoint);
    }
  }

  private void beat(TestClient client, int incarnation) throws InterruptedException {
    AtomicReference<Pulse> awaited = new AtomicReference<>(new Pulse());
    try (Consumer consumer =
        client.consume(
            QUEUE,
            WINDOW,
            message -> {
              Pulse pulse = awaited.get();
              if (message.payload().equals(pulse.payload)) {
                pulse.received.complete(null);
              }
              // Also acks messages left by an earlier process. If this fails, the message is
              // redelivered.
              return client.ack(QUEUE, message.id()).handle((done, failure) -> true);
            })) {
      CompletableFuture<Void> ended = consumer.ended().toCompletableFuture();
      recorder.beat(incarnation);
      while (true) {
        Pulse pulse = new Pulse();
        awaited.set(pulse);
        var _ =
            client
                .enqueue(QUEUE, Map.of(), pulse.payload)
                .exceptionally(
                    failure -> {
                      pulse.received.completeExceptionally(failure);
                      return "";
                    });
        CompletableFuture.anyOf(pulse.received, ended).get();
        if (ended.isDone()) {
          return;
        }
        recorder.beat(incarnation);
        Elapse.of(PAUSE);
      }
    } catch (ExecutionException brokerGone) {
      // The broker may also reject the message. A missing beat only increases the assumed delay,
      // which is safe.
    }
  }

  /** The message whose delivery the heartbeat waits for. */
  private static final class Pulse {
    final ByteString payload = ByteString.copyFromUtf8(UUID.randomUUID().toString());
    final CompletableFuture<Void> received = new CompletableFuture<>();
  }
}
