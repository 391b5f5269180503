package dev.vez.benchmarks.suite;

import com.google.protobuf.Timestamp;
import dev.vez.benchmarks.BrokerUnderTest;
import dev.vez.benchmarks.Percentiles;
import dev.vez.benchmarks.RawCalls;
import dev.vez.benchmarks.suite.report.Figures;
import dev.vez.client.Settings;
import dev.vez.client.VezClient;
import dev.vez.protos.vez.v1.Delivery;
import dev.vez.protos.vez.v1.SubscribeOpen;
import dev.vez.protos.vez.v1.SubscribeRequest;
import dev.vez.protos.vez.v1.SubscribeResponse;
import dev.vez.protos.vez.v1.VezServiceGrpc;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.Metadata;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Delay of lease expiry while publishes saturate the broker. A consumer receives 10,000 messages
 * and settles none, so about 10,000 leases expire per second. The log entry that expires a lease
 * also leases the message again. So the delay is the time between two leases of a message minus the
 * visibility timeout.
 */
final class Expiry implements Workload {

  private static final int LEASES = 10_000;
  private static final Duration TIMEOUT = Duration.ofSeconds(1);
  private static final long WARM_UP_MILLIS = 20_000;
  private static final long MILLIS = 10_000;

  @Override
  public String group() {
    return "expiry";
  }

  @Override
  public List<String> names() {
    return List.of(
        "expiry_enqueue_throughput",
        "expiry_deadlines",
        "expiry_lateness_p50",
        "expiry_lateness_p99",
        "expiry_lateness_max");
  }

  @Override
  public void run(Bench bench, Figures figures) throws Exception {
    try (BrokerUnderTest broker = bench.startBroker();
        VezClient client = broker.connect();
        VezClient others = broker.connect()) {
      client.declareQueue("leased", Settings.of().visibilityTimeout(TIMEOUT).maxAttempts(0));
      client.declareQueue("others");
      Bench.fill(client, "leased", LEASES, _ -> Map.of());
      AtomicBoolean going = new AtomicBoolean(true);
      AtomicLong published = new AtomicLong();
      CompletableFuture<Void> load =
          CompletableFuture.runAsync(() -> saturate(others, going, published));
      List<Long> lateMicros = new ArrayList<>();
      long from;
      long to;
      try (var _ = observe(client, lateMicros)) {
        Thread.sleep(WARM_UP_MILLIS); // until all messages are leased and the load is steady
        synchronized (lateMicros) {
          lateMicros.clear();
        }
        from = published.get();
        Thread.sleep(MILLIS);
        to = published.get();
      } finally {
        going.set(false);
      }
      load.join();
      long[] micros;
      synchronized (lateMicros) {
        micros = Bench.array(lateMicros);
      }
      Percentiles late = Percentiles.of(micros);
      figures.perSecond("expiry_enqueue_throughput", (to - from) * 1_000.0 / MILLIS);
      figures.perSecond("expiry_deadlines", micros.length * 1_000.0 / MILLIS);
      figures.add("expiry_lateness_p50", late.at(0.5) / 1_000.0, "ms");
      figures.add("expiry_lateness_p99", late.at(0.99) / 1_000.0, "ms");
      figures.add("expiry_lateness_max", late.at(1) / 1_000.0, "ms");
    }
  }

  /** Receives messages, and neither settles them nor extends their leases. */
  private static RawCalls.Stream observe(VezClient client, List<Long> lateMicros) {
    Map<String, Instant> leased = new HashMap<>();
    ClientCall<SubscribeRequest, SubscribeResponse> call =
        client
            .unwrap(Channel.class)
            .newCall(VezServiceGrpc.getSubscribeMethod(), CallOptions.DEFAULT);
    call.start(
        new ClientCall.Listener<>() {
          @Override
          public void onMessage(SubscribeResponse response) {
            for (Delivery delivery : response.getDeliveriesList()) {
              Timestamp time = delivery.getMessage().getTimestamps().getLeasedAt();
              Instant now = Instant.ofEpochSecond(time.getSeconds(), time.getNanos());
              Instant before = leased.put(delivery.getMessage().getId(), now);
              if (before != null) {
                synchronized (lateMicros) {
                  lateMicros.add(Duration.between(before, now).minus(TIMEOUT).toNanos() / 1_000);
                }
              }
            }
          }
        },
        new Metadata());
    call.request(Integer.MAX_VALUE);
    // Credit for the whole run, so that an expired message is leased again in the same entry.
    call.sendMessage(
        SubscribeRequest.newBuilder()
            .setOpen(SubscribeOpen.newBuilder().setQueue("leased"))
            .setCredit(100L * LEASES)
            .build());
    return () -> call.cancel("the measurement has ended", null);
  }

  private static void saturate(VezClient client, AtomicBoolean going, AtomicLong published) {
    try {
      while (going.get()) {
        Bench.load(
            1_000,
            _ ->
                RawCalls.enqueue(client, "others", Map.of(), Bench.payload())
                    .thenRun(published::incrementAndGet));
      }
    } catch (Exception e) {
      throw new IllegalStateException(e);
    }
  }
}
