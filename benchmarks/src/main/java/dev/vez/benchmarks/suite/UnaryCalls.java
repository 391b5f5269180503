package dev.vez.benchmarks.suite;

import dev.vez.benchmarks.BrokerUnderTest;
import dev.vez.benchmarks.Percentiles;
import dev.vez.benchmarks.RawCalls;
import dev.vez.benchmarks.suite.report.Figures;
import dev.vez.client.VezClient;
import java.util.List;
import java.util.Map;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;

/** Throughput of unary enqueues, and latency of single messages through an idle queue. */
final class UnaryCalls implements Workload {

  private static final int LIGHT_ROUND_TRIPS = 100;
  private static final int MANY_ROUND_TRIPS = 10_000;

  /** Until the JVMs have compiled most of the code, which uses much of the CPU. */
  private static final long ROUND_TRIPS_WARM_UP_MILLIS = 40_000;

  private static final long PIPELINE_WARM_UP_MILLIS = 20_000;
  private static final double BYTES_PER_MEGABYTE = 1e6;

  @Override
  public String group() {
    return "calls";
  }

  @Override
  public List<String> names() {
    return List.of(
        "enqueue_throughput_1kb",
        "enqueue_throughput_1kb_mbps",
        "e2e_latency_p50_light",
        "e2e_latency_p95_light",
        "e2e_latency_p99_light",
        "enqueue_throughput_1kb_64_in_flight",
        "e2e_latency_p50_10k",
        "e2e_latency_p99_10k",
        "enqueue_throughput_1kb_warm");
  }

  @Override
  public void run(Bench bench, Figures figures) throws Exception {
    try (BrokerUnderTest broker = bench.startBroker();
        VezClient client = broker.connect()) {
      client.declareQueue("calls");
      double rate = Bench.sequential(() -> Bench.enqueueNanos(client, "calls", Map.of()));
      figures.perSecond("enqueue_throughput_1kb", rate);
      figures.add(
          "enqueue_throughput_1kb_mbps", rate * Bench.PAYLOAD_BYTES / BYTES_PER_MEGABYTE, "MB/s");
      client.declareQueue("light");
      Percentiles light = roundTrips(client, LIGHT_ROUND_TRIPS);
      figures.micros("e2e_latency_p50_light", light, 0.5);
      figures.micros("e2e_latency_p95_light", light, 0.95);
      figures.micros("e2e_latency_p99_light", light, 0.99);
      figures.perSecond(
          "enqueue_throughput_1kb_64_in_flight",
          Bench.pipelined(
              64,
              PIPELINE_WARM_UP_MILLIS,
              _ -> RawCalls.enqueue(client, "calls", Map.of(), Bench.payload())));
      long warm = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(ROUND_TRIPS_WARM_UP_MILLIS);
      while (System.nanoTime() < warm) {
        roundTrips(client, LIGHT_ROUND_TRIPS);
      }
      Percentiles many = roundTrips(client, MANY_ROUND_TRIPS);
      figures.micros("e2e_latency_p50_10k", many, 0.5);
      figures.micros("e2e_latency_p99_10k", many, 0.99);
      // Measures the throughput again, now that the JVMs have compiled the code.
      figures.perSecond(
          "enqueue_throughput_1kb_warm",
          Bench.sequential(() -> Bench.enqueueNanos(client, "calls", Map.of())));
    }
  }

  /**
   * Measures the time from publish to delivery for one message at a time. Sends the next message
   * after the ack of the previous one has been confirmed.
   */
  private static Percentiles roundTrips(VezClient client, int count) throws Exception {
    LinkedBlockingQueue<Long> arrivals = new LinkedBlockingQueue<>();
    Semaphore acked = new Semaphore(0);
    long[] nanos = new long[count];
    try (var _ =
        RawCalls.consume(
            client,
            "light",
            64,
            message -> {
              arrivals.add(System.nanoTime());
              return RawCalls.ack(client, "light", message.getId()).thenRun(acked::release);
            })) {
      for (int i = 0; i < count; i++) {
        long start = System.nanoTime();
        var enqueued = RawCalls.enqueue(client, "light", Map.of(), Bench.payload());
        Long arrived = arrivals.poll(10, TimeUnit.SECONDS);
        enqueued.join();
        if (arrived == null) {
          throw new IllegalStateException("The message was not delivered within 10 s");
        }
        nanos[i] = arrived - start;
        acked.acquire();
      }
    }
    return Percentiles.of(nanos);
  }
}
