package dev.vez.client;

import static dev.vez.client.SubscriberTest.until;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.vez.protos.vez.v1.DeclareRequest;
import dev.vez.protos.vez.v1.SettingsView;
import dev.vez.protos.vez.v1.VezAdminGrpc;
import io.grpc.Server;
import io.grpc.Status;
import io.grpc.inprocess.InProcessChannelBuilder;
import io.grpc.inprocess.InProcessServerBuilder;
import io.grpc.stub.StreamObserver;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** A client of two cells. The conformance suite covers more calls, with real brokers. */
@Timeout(60)
final class SeveralCellsTest {

  private static final String CELLS = "a=x;b=y;pin:ann=a;pin:bob=b;pin:of-a=a;pin:of-b=b";

  private final StreamingBroker a = new StreamingBroker();
  private final StreamingBroker b = new StreamingBroker();
  private final VezClient client = client(CELLS);

  private VezClient client(String address) {
    return new VezClient(
        Cells.parse(address), name -> (name.equals("a") ? a : b).channel(), ClientOptions.DEFAULT);
  }

  @AfterEach
  void stop() {
    client.close();
    a.close();
    b.close();
  }

  @Test
  void shouldPublishByTenantOrQueueAndKeepTheOrderOfResults() {
    List<Published> results =
        client.publishAll(
            List.of(
                Message.of("of-b", "1").tenant("bob"),
                Message.of("of-b", "2").tenant("ann"),
                Message.of("of-b", "3")));

    assertThat(results).map(Published::id).containsExactly("id-of-1", "id-of-2", "id-of-3");
    assertThat(payloads(a)).containsExactly("2");
    assertThat(payloads(b)).containsExactly("1", "3");
  }

  @Test
  @Tag("extended")
  void shouldNotLetAStalledCellHoldUpTheOther() {
    b.onBatch = _ -> null;
    ProducerOptions options =
        ProducerOptions.DEFAULT.withUnansweredMessages(1).withTimeout(Duration.ofHours(1));
    try (Producer producer = client.producer(options)) {
      CompletionStage<Published> waiting = producer.send(Message.of("q", "1").tenant("bob"));

      assertThatThrownBy(() -> producer.publish(Message.of("q", "2").tenant("bob")))
          .hasMessageStartingWith("Cell b: ")
          .hasMessageContaining("its buffer is full");
      assertThat(producer.publish(Message.of("q", "3").tenant("ann")).id()).isEqualTo("id-of-3");

      assertThat(waiting.toCompletableFuture()).isNotDone();
      until(() -> !b.batches.isEmpty());
      b.endPublishing(Status.PERMISSION_DENIED.asRuntimeException());
    }
  }

  @Test
  void shouldNameTheCellInErrors() {
    b.onBatch = _ -> null;
    try (Producer producer = client.producer(ProducerOptions.DEFAULT)) {
      CompletionStage<Published> sent = producer.send(Message.of("q", "1").tenant("bob"));
      until(() -> !b.batches.isEmpty());
      b.endPublishing(Status.PERMISSION_DENIED.withDescription("revoked").asRuntimeException());

      assertThatThrownBy(sent.toCompletableFuture()::join)
          .cause()
          .hasMessageStartingWith("Cell b: ");
    }
    assertThatThrownBy(() -> client.cancelAll("q", "ann"))
        .hasMessageStartingWith("Cell a: ")
        .hasFieldOrPropertyWithValue("code", VezException.Code.UNIMPLEMENTED);
  }

  @Test
  void shouldDivideTheConcurrency() {
    var _ = client.consume("q", 5, _ -> {});

    until(() -> a.isSubscribed() && b.isSubscribed());
    assertThat(List.of(a, b))
        .map(cell -> cell.opened.get(0).getWorker().getConcurrency())
        .containsExactlyInAnyOrder(2, 3);
  }

  @Test
  void shouldRejectWhatCannotBeDivided() {
    ConsumeOptions two = ConsumeOptions.DEFAULT.withConcurrency(2);
    for (ConsumeOptions options :
        List.of(ConsumeOptions.DEFAULT, two.withPrefetch(1), two.withMaxJobs(9))) {
      assertThatIllegalArgumentException()
          .isThrownBy(() -> client.consume("q", options, _ -> {}))
          .withMessageContaining("consume:NAME");
    }
    assertThat(a.opened).isEmpty();
  }

  @Test
  void shouldConsumeFromTheChosenCellAndPublishToAll() {
    try (VezClient worker = client(CELLS + ";consume:b")) {
      var _ = worker.consume("q", 1, _ -> worker.publish(Message.of("q", "next").tenant("ann")));
      b.deliver("job");

      until(() -> payloads(a).contains("next"));
      assertThat(a.opened).isEmpty();
    }
  }

  @Test
  void shouldEndTheConsumerIfOneCellRejectsIt() {
    b.refusal = Status.UNAUTHENTICATED.withDescription("revoked").asRuntimeException();

    Consumer consumer = client.consume("q", 2, _ -> {});

    assertThatThrownBy(consumer.ended().toCompletableFuture()::join)
        .hasMessageContaining("revoked");
  }

  @Test
  void shouldCloseFromAHandler() throws InterruptedException {
    CompletableFuture<Consumer> consumer = new CompletableFuture<>();
    CountDownLatch returned = new CountDownLatch(1);
    ConsumeOptions patient =
        ConsumeOptions.DEFAULT.withConcurrency(2).withShutdownTimeout(Duration.ofHours(1));
    consumer.complete(
        client.consume(
            "q",
            patient,
            _ -> {
              consumer.join().close();
              returned.countDown();
            }));

    a.deliver("job");

    returned.await();
    consumer.join().ended().toCompletableFuture().join();
  }

  @Test
  void shouldRejectAKeyThatAJobWouldPublishInTheWrongCell() {
    CompletableFuture<Throwable> thrown = new CompletableFuture<>();
    var _ =
        client.consume(
            "of-a",
            2,
            job -> {
              job.then(Message.of("of-a", "here").uniqueKey("n"));
              job.then(Message.of("of-b", "plain"));
              job.batch(Message.of("of-b", "plain"), _ -> {});
              try {
                job.then(Message.of("of-b", "keyed").uniqueKey("n"));
              } catch (IllegalArgumentException e) {
                thrown.complete(e);
              }
            });

    a.deliver("job");

    assertThat(thrown.join()).hasMessageContainingAll("of-b belongs to cell b", "stays in cell a");
  }

  @Test
  void shouldKeepMembersInTheCellOfTheirBatch() {
    assertThatIllegalArgumentException()
        .isThrownBy(
            () ->
                client.batch(
                    Message.of("of-a", "follow-up"),
                    batch -> {
                      batch.publish(Message.of("of-b", "plain"));
                      batch.publish(Message.of("of-b", "keyed").uniqueKey("k"));
                    }))
        .withMessageContaining("stays in cell a");

    client.flush();
    assertThat(payloads(a)).containsExactly("follow-up", "plain");
    assertThat(payloads(b)).isEmpty();
  }

  @Test
  void shouldNameTheCellsThatLackADeclaration() throws IOException {
    CompletableFuture<DeclareRequest> declared = new CompletableFuture<>();
    String name = UUID.randomUUID().toString();
    var admin =
        new VezAdminGrpc.VezAdminImplBase() {
          @Override
          public void declare(DeclareRequest request, StreamObserver<SettingsView> observer) {
            declared.complete(request);
            observer.onNext(SettingsView.getDefaultInstance());
            observer.onCompleted();
          }
        };
    Server server = InProcessServerBuilder.forName(name).addService(admin).build().start();
    try (VezClient three =
        new VezClient(
            Cells.parse("a=x;b=y;c=z"),
            cell -> cell.equals("b") ? InProcessChannelBuilder.forName(name).build() : a.channel(),
            ClientOptions.DEFAULT)) {
      assertThatThrownBy(() -> three.declareQueue("q"))
          .hasMessageStartingWith("Not declared in cells a, c (")
          .hasFieldOrPropertyWithValue("code", VezException.Code.UNIMPLEMENTED);
      assertThat(declared).isDone();
    } finally {
      server.shutdownNow();
    }
  }

  private static List<String> payloads(StreamingBroker cell) {
    return cell.batches.stream()
        .flatMap(batch -> batch.getMessagesList().stream())
        .map(message -> message.getPayload().toStringUtf8())
        .toList();
  }
}
