package dev.vez.systemtests.harness;

import dev.vez.systemtests.harness.ProducerSpec.Sizes;
import java.time.Duration;

/** Creates the queues of the tests. */
public final class Queues {

  private Queues() {}

  /** Creates a queue whose messages name their tenant in a header. */
  public static void create(BrokerProcess broker, String queue, Duration visibility) {
    try (TestClient client = TestClient.of(broker.address())) {
      var _ =
          client.createQueue(RecordingClient.queue(queue, visibility)).toCompletableFuture().join();
    }
  }

  /** Creates the queue of the {@link Heartbeat}. */
  public static void createForHeartbeat(BrokerProcess broker) {
    try (TestClient client = TestClient.of(broker.address())) {
      var _ = client.createQueue(NewQueue.named(Heartbeat.QUEUE)).toCompletableFuture().join();
    }
  }

  /** Records the creation of a queue in a history. */
  public static void note(Recorder recorder, String queue, Duration visibility) {
    recorder.history().add(at -> new Event.QueueCreated(at, queue, visibility.toNanos()));
  }

  /** Sends one message per key and waits for the responses. */
  public static void sendOneOfEach(Recorder recorder, Endpoint endpoint, String queue, int keys) {
    try (RecordingClient client = new RecordingClient(recorder, endpoint)) {
      for (int key = 0; key < keys; key++) {
        var _ = client.enqueue(queue, keyName(key), 1, Sizes.SMALL).toCompletableFuture().join();
      }
    }
  }

  /** Sends a message with its own key. Returns whether it was accepted. */
  public static boolean sendOne(Recorder recorder, Endpoint endpoint, String queue) {
    try (RecordingClient client = new RecordingClient(recorder, endpoint)) {
      return client.connect()
          && client.enqueue(queue, "probe", 1, Sizes.SMALL).toCompletableFuture().join()
              == Answer.OK;
    }
  }

  /** Name of a tenant. */
  static String keyName(int key) {
    return "key-" + key;
  }
}
