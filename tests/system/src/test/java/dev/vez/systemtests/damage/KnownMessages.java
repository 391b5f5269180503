package dev.vez.systemtests.damage;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import dev.vez.client.Job;
import dev.vez.client.Message;
import dev.vez.client.Producer;
import dev.vez.client.ProducerOptions;
import dev.vez.systemtests.harness.NewQueue;
import dev.vez.systemtests.harness.TestClient;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;

/** Messages that a broker has accepted, with their payloads, and how it delivers them later. */
final class KnownMessages {

  private static final List<String> QUEUES = List.of("orders", "bills");
  private static final int MESSAGES = 300;
  private static final int ACKED = 40;
  private static final int PAYLOAD_BYTES_MAX = 6_000;
  private static final String BY_TENANT =
      "function on_enqueue(msg) return { fairness_key = msg.headers[\"tenant\"] } end";

  private final Map<String, ByteString> payloads = new HashMap<>();

  /** Creates queues, and sends messages of random sizes. Consumes and acks a few of them. */
  static KnownMessages fill(TestClient client) {
    // Without retry keys and handles, the tables contain almost only messages, so damage hits them.
    return fill(client, ProducerOptions.DEFAULT.withIdempotency(false));
  }

  /**
   * Like {@link #fill(TestClient)}, for a cluster: on a slow machine, it may change its leader
   * meanwhile. Messages whose outcome is unknown are sent again.
   */
  static KnownMessages fillCluster(TestClient client) {
    return fill(client, ProducerOptions.DEFAULT);
  }

  private static KnownMessages fill(TestClient client, ProducerOptions options) {
    KnownMessages known = new KnownMessages();
    Random random = new Random(7);
    for (String queue : QUEUES) {
      join(client.createQueue(NewQueue.named(queue).withOnEnqueue(BY_TENANT)));
    }
    try (Producer producer = client.producer(options)) {
      for (int i = 0; i < MESSAGES; i++) {
        byte[] payload = new byte[random.nextInt(PAYLOAD_BYTES_MAX)];
        random.nextBytes(payload);
        ByteString body = ByteString.copyFrom(payload);
        String queue = QUEUES.get(i % QUEUES.size());
        known.payloads.put(
            producer
                .publish(Message.of(queue, body).headers(Map.of("tenant", "t" + random.nextInt(9))))
                .id(),
            body);
      }
    }
    for (Job acked : take(client, QUEUES.getFirst(), ACKED)) {
      known.payloads.remove(acked.id());
    }
    return known;
  }

  /**
   * Consumes everything. Fails if a message is delivered twice, was acked before, or has another
   * payload.
   *
   * @return IDs of the messages that were not delivered
   */
  List<String> missing(TestClient client) {
    Map<String, ByteString> left = new HashMap<>(payloads);
    for (String queue : QUEUES) {
      long depth = join(client.queueStats(queue)).getDepth();
      for (Job message : take(client, queue, Math.toIntExact(depth))) {
        assertThat(left.remove(message.id()))
            .as("payload of message %s, which must be delivered once", message.id())
            .isEqualTo(ByteString.copyFrom(message.payload()));
      }
      assertThat(join(client.queueStats(queue)).getDepth()).isZero();
    }
    return left.keySet().stream().sorted().toList();
  }

  /** Consumes and acks this many messages. */
  private static List<Job> take(TestClient client, String queue, int count) {
    return count == 0 ? List.of() : client.takeInAnyOrder(queue, count);
  }

  /** Waits longer than a lease lasts, because it outlives a change of the leader. */
  private static <T> T join(CompletionStage<T> stage) {
    return stage.toCompletableFuture().orTimeout(120, TimeUnit.SECONDS).join();
  }
}
