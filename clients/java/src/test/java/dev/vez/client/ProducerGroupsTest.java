package dev.vez.client;

import static dev.vez.client.StreamingBroker.failed;
import static dev.vez.client.StreamingBroker.failure;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.grpc.Status;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** A producer whose broker has Raft groups. */
@Timeout(60)
final class ProducerGroupsTest {

  @AutoClose private final StreamingBroker broker = new StreamingBroker();
  private final VezClient client = broker.client();

  @Test
  void shouldShareAStreamAmongTheQueuesOfAGroup() {
    broker.groups.putAll(Map.of("a", "", "b", "billing", "c", "billing"));

    List.of("a", "b", "c", "a").forEach(queue -> client.publish(Message.of(queue, "")));

    assertThat(broker.publishStreams).hasValue(2);
  }

  @Test
  @Tag("ci")
  void shouldPublishToOtherGroupsWhileTheBufferOfOneIsFull() {
    broker.groups.putAll(Map.of("lost", "", "a", "billing"));
    broker.onBatch =
        request ->
            request.getQueue().equals("lost")
                ? failed(request, failure(Status.Code.UNAVAILABLE, "DRAINING"))
                : StreamingBroker.accepted(request);
    try (Producer producer = client.producer(ProducerOptions.DEFAULT.withUnansweredMessages(1))) {
      var waiting = producer.send(Message.of("lost", "")).toCompletableFuture();

      producer.publish(Message.of("a", ""));

      assertThatThrownBy(() -> producer.publish(Message.of("lost", "")))
          .hasMessageContaining("group accepts no messages");
      assertThat(waiting).isNotDone();
      broker.onBatch = StreamingBroker::accepted;
      waiting.join();
    }
  }
}
