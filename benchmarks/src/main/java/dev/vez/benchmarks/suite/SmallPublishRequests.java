package dev.vez.benchmarks.suite;

import com.google.protobuf.util.JsonFormat;
import dev.vez.benchmarks.BrokerUnderTest;
import dev.vez.benchmarks.suite.report.Figures;
import dev.vez.client.VezClient;
import dev.vez.protos.vez.v1.NewMessage;
import dev.vez.protos.vez.v1.PublishRequest;
import dev.vez.protos.vez.v1.PublishResponse;
import dev.vez.protos.vez.v1.VezServiceGrpc;
import io.grpc.Grpc;
import io.grpc.InsecureChannelCredentials;
import io.grpc.ManagedChannel;
import io.grpc.stub.StreamObserver;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse.BodyHandlers;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;

/** Throughput of batches of ten messages, over the JSON API and over one stream. */
final class SmallPublishRequests implements Workload {

  private static final int BATCH = 10;
  private static final int IN_FLIGHT = 64;
  private static final long WARM_UP_MILLIS = 20_000;

  @Override
  public String group() {
    return "batches";
  }

  @Override
  public List<String> names() {
    return List.of("enqueue_http_batches_of_10", "enqueue_stream_batches_of_10");
  }

  @Override
  public void run(Bench bench, Figures figures) throws Exception {
    try (BrokerUnderTest broker = bench.startBroker();
        VezClient client = broker.connect()) {
      client.declareQueue("batches");
      try (HttpClient http = HttpClient.newHttpClient()) {
        URI method =
            URI.create(
                "http://127.0.0.1:%d/api/%s"
                    .formatted(
                        broker.httpPort(),
                        VezServiceGrpc.getPublishMessagesMethod().getFullMethodName()));
        String json = JsonFormat.printer().print(batch());
        HttpRequest request =
            HttpRequest.newBuilder(method)
                .header("Content-Type", "application/json")
                .POST(BodyPublishers.ofString(json))
                .build();
        figures.perSecond(
            "enqueue_http_batches_of_10",
            BATCH
                * Bench.pipelined(
                    IN_FLIGHT,
                    WARM_UP_MILLIS,
                    _ -> http.sendAsync(request, BodyHandlers.discarding())));
      }
      ManagedChannel channel =
          Grpc.newChannelBuilderForAddress(
                  "127.0.0.1", broker.port(), InsecureChannelCredentials.create())
              .build();
      try {
        figures.perSecond("enqueue_stream_batches_of_10", BATCH * streamed(channel));
      } finally {
        channel.shutdownNow();
      }
    }
  }

  private static PublishRequest batch() {
    PublishRequest.Builder batch = PublishRequest.newBuilder().setQueue("batches");
    for (int i = 0; i < BATCH; i++) {
      batch.addMessages(NewMessage.newBuilder().setPayload(Bench.payload()));
    }
    return batch.build();
  }

  /** Returns the number of batches per second over one stream. */
  private static double streamed(ManagedChannel channel) throws Exception {
    Queue<CompletableFuture<Void>> unanswered = new ConcurrentLinkedQueue<>();
    StreamObserver<PublishRequest> stream =
        VezServiceGrpc.newStub(channel)
            .publish(
                new StreamObserver<>() {
                  @Override
                  public void onNext(PublishResponse response) {
                    unanswered.remove().complete(null);
                  }

                  @Override
                  public void onError(Throwable failure) {
                    unanswered.forEach(each -> each.completeExceptionally(failure));
                  }

                  @Override
                  public void onCompleted() {}
                });
    PublishRequest batch = batch();
    double rate =
        Bench.pipelined(
            IN_FLIGHT,
            WARM_UP_MILLIS,
            _ -> {
              CompletableFuture<Void> answer = new CompletableFuture<>();
              unanswered.add(answer);
              stream.onNext(batch);
              return answer;
            });
    stream.onCompleted();
    return rate;
  }
}
