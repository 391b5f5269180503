package dev.vez.systemtests.harness;

import dev.vez.protos.vez.v1.DeleteQueueRequest;
import dev.vez.protos.vez.v1.ListQueuesRequest;
import dev.vez.protos.vez.v1.QueueInfo;
import dev.vez.systemtests.harness.ProducerSpec.Sizes;
import java.time.Duration;

/** Creates and deletes the queues of the tests. */
public final class Queues {

  private Queues() {}

  /** Creates a queue whose messages name their tenant in a header. */
  public static void create(Broker broker, String queue, Duration visibility) {
    var _ =
        broker
            .client()
            .createQueue(RecordingClient.queue(queue, visibility))
            .toCompletableFuture()
            .join();
  }

  /** Creates the queue of the {@link Heartbeat}. */
  public static void createForHeartbeat(Broker broker) {
    var _ =
        broker.client().createQueue(NewQueue.named(Heartbeat.QUEUE)).toCompletableFuture().join();
  }

  /** Deletes all queues, so that the next test can use the same broker and the same names. */
  public static void deleteAll(Broker broker) {
    var admin = broker.client().vez().admin();
    admin.listQueues(ListQueuesRequest.getDefaultInstance()).getQueuesList().stream()
        .map(QueueInfo::getName)
        .filter(name -> !name.endsWith(".dlq"))
        .forEach(name -> admin.deleteQueue(DeleteQueueRequest.newBuilder().setQueue(name).build()));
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
