package dev.vez.systemtests.server;

import static dev.vez.systemtests.server.Answers.join;
import static dev.vez.systemtests.server.Answers.take;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import com.google.protobuf.ByteString;
import dev.vez.client.Consumer;
import dev.vez.systemtests.harness.Broker;
import dev.vez.systemtests.harness.Brokers;
import dev.vez.systemtests.harness.NewQueue;
import dev.vez.systemtests.harness.ReceivedMessage;
import dev.vez.systemtests.harness.TestClient;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.slf4j.LoggerFactory;

/**
 * An event that affects many messages for the same reason causes one log line, not one per message.
 */
@Timeout(120)
final class LogLinesIT {

  private static final Logger ENGINE = (Logger) LoggerFactory.getLogger("dev.vez.engine");

  @RegisterExtension final Brokers brokers = new Brokers();

  private final ListAppender<ILoggingEvent> log = new ListAppender<>();

  private Broker broker;
  private TestClient client;

  @BeforeEach
  void start() {
    log.start();
    ENGINE.addAppender(log);
    broker = brokers.start("queue.max_running=2");
    client = broker.client();
  }

  @AfterEach
  void stop() {
    ENGINE.detachAppender(log);
  }

  @Test
  void shouldLogOnceThatAScriptFails() {
    join(
        client.createQueue(
            NewQueue.named("orders")
                .withOnEnqueue("function on_enqueue(msg) while true do end end")));

    for (int i = 0; i < 5; i++) {
      assertThatThrownBy(this::enqueue).hasMessageContaining("took more than");
    }

    assertThat(linesOnceStopped())
        .singleElement()
        .asString()
        .startsWith("Queue orders: the on_enqueue script failed, so the message is rejected")
        .contains("line 1: took more than the 1000000 steps");
  }

  @Test
  void shouldLogOnceThatAScriptReturnsAnUnknownKey() {
    join(
        client.createQueue(
            NewQueue.named("orders")
                .withOnEnqueue("function on_enqueue(msg) return { tenat = 'acme' } end")));

    for (int i = 0; i < 5; i++) {
      enqueue();
    }

    assertThat(linesOnceStopped())
        .singleElement()
        .asString()
        .startsWith("Queue orders: on_enqueue returns the unknown key \"tenat\"");
  }

  @Test
  void shouldTellOnceThatDeliveryPausesAndGoOnWheneverALeaseEnds() {
    join(client.createQueue(NewQueue.named("orders")));
    for (int i = 0; i < 5; i++) {
      enqueue();
    }
    LinkedBlockingQueue<ReceivedMessage> received = new LinkedBlockingQueue<>();

    try (Consumer _ = consume(received)) {
      ReceivedMessage oldest = take(received);
      for (int i = 1; i < 5; i++) {
        ReceivedMessage next = take(received);
        assertThat(join(client.queueStats("orders")).getInFlight()).isEqualTo(2);
        assertThat(received).isEmpty();
        join(client.ack("orders", oldest.id()));
        oldest = next;
      }
    }

    assertThat(linesOnceStopped())
        .singleElement()
        .asString()
        .startsWith("Delivery from queue orders is paused");
  }

  @Test
  void shouldTellOnceThatDeadLettersAreRetriedForWantOfAQueue() {
    join(
        client.createQueue(
            NewQueue.named("orders")
                .withOnFailure("function on_failure(msg) return { action = 'dlq' } end")));
    join(client.deleteQueue("orders.dlq"));
    enqueue();
    LinkedBlockingQueue<ReceivedMessage> received = new LinkedBlockingQueue<>();

    try (Consumer _ = consume(received)) {
      for (int attempts = 0; attempts < 5; attempts++) {
        ReceivedMessage message = take(received);
        assertThat(message.attempts()).isEqualTo(attempts);
        join(client.nack("orders", message.id(), "no luck"));
      }
    }

    assertThat(linesOnceStopped()).singleElement().asString().contains("has no dead-letter queue");
  }

  private void enqueue() {
    String _ = join(client.enqueue("orders", Map.of(), ByteString.EMPTY));
  }

  /** Consumes messages without settling them. */
  private Consumer consume(LinkedBlockingQueue<ReceivedMessage> received) {
    return client.consume(
        "orders", 1, message -> CompletableFuture.completedStage(received.add(message)));
  }

  /** Stops the broker, so that no more lines can follow, and returns the engine's warnings. */
  private List<String> linesOnceStopped() {
    broker.stop();
    return log.list.stream().map(ILoggingEvent::getFormattedMessage).toList();
  }
}
