package dev.vez.benchmarks.suite;

import dev.vez.benchmarks.BrokerUnderTest;
import dev.vez.benchmarks.ClusterUnderTest;
import dev.vez.benchmarks.Percentiles;
import dev.vez.benchmarks.suite.report.Figures;
import dev.vez.client.ConsumeOptions;
import dev.vez.client.Consumer;
import dev.vez.client.JobHandler;
import dev.vez.client.Message;
import dev.vez.client.Published;
import dev.vez.client.VezClient;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;

/**
 * The cost of a handle for {@code publish} calls whose jobs are consumed, and the latency from a
 * {@code cancel} call to the handler's stop signal. Payloads are small, so that the disk does not
 * hide the cost.
 */
final class Handles implements Workload {

  private static final String SINGLE = "handles_single";
  private static final String CONCURRENT = "handles_concurrent";
  private static final String CANCEL = "handles_cancel_p99";
  private static final String CANCEL_FORWARDED = "handles_cancel_forwarded_p99";

  private static final String QUEUE = "jobs";
  private static final int CALLERS = 64;
  private static final int PAYLOAD_BYTES = 100;
  private static final int ROUND_MILLIS = 200;
  private static final int ROUNDS = 31;
  private static final int WARM_UP_CANCELS = 50;
  private static final int CANCELS = 300;
  private static final int TIMEOUT_SECONDS = 60;

  /** Jobs that were published and handled, the elapsed time, and the server's CPU time. */
  private record Round(long jobs, long nanos, long processorNanos) {
    double rate() {
      return jobs * 1e9 / nanos;
    }
  }

  @Override
  public String group() {
    return "handles";
  }

  @Override
  public List<String> names() {
    return Stream.concat(
            Stream.of(CONCURRENT, SINGLE).flatMap(Handles::namesOf),
            Stream.of(CANCEL, CANCEL_FORWARDED))
        .toList();
  }

  private static Stream<String> namesOf(String load) {
    return Stream.of(
            "_off_throughput", "_off_server_cpu", "_on_throughput", "_on_server_cpu", "_ratio")
        .map(figure -> load + figure);
  }

  @Override
  public void run(Bench bench, Figures figures) throws Exception {
    try (BrokerUnderTest broker = bench.startBroker();
        VezClient client = broker.connect()) {
      client.declareQueue(QUEUE);
      if (Stream.of(CONCURRENT, SINGLE).flatMap(Handles::namesOf).anyMatch(bench::isWanted)) {
        Semaphore handled = new Semaphore(0);
        try (Consumer _ =
            client.consume(
                QUEUE, ConsumeOptions.DEFAULT.withConcurrency(CALLERS), _ -> handled.release())) {
          // The concurrent calls come first, because they warm up both JVMs faster.
          compare(
              CONCURRENT,
              new Load(broker, client, handled, CALLERS),
              /* warmUpRounds= */ 50,
              figures);
          compare(SINGLE, new Load(broker, client, handled, 1), /* warmUpRounds= */ 5, figures);
        }
      }
      if (bench.isWanted(CANCEL)) {
        figures.millis(CANCEL, cancelNanos(client), 0.99);
      }
    }
    if (bench.isWanted(CANCEL_FORWARDED)) {
      try (ClusterUnderTest cluster =
          ClusterUnderTest.start(bench.newFolder(), Bench.LIBRARIES.getFirst())) {
        cluster.client(1).declareQueue(QUEUE);
        VezClient follower = cluster.client(ClusterUnderTest.other(cluster.leaderOf(QUEUE, 1)));
        figures.millis(CANCEL_FORWARDED, cancelNanos(follower), 0.99);
      }
    }
  }

  /** Compares adjacent rounds in alternating order, so that drift affects both sides equally. */
  private static void compare(String name, Load load, int warmUpRounds, Figures figures)
      throws Exception {
    Round[] off = new Round[ROUNDS];
    Round[] on = new Round[ROUNDS];
    double[] ratios = new double[ROUNDS];
    for (int i = -warmUpRounds; i < ROUNDS; i++) {
      boolean isOnFirst = i % 2 == 0;
      Round first = load.run(isOnFirst);
      Round second = load.run(!isOnFirst);
      if (i >= 0) {
        on[i] = isOnFirst ? first : second;
        off[i] = isOnFirst ? second : first;
        ratios[i] = on[i].rate() / off[i].rate();
      }
    }
    report(name + "_off", off, figures);
    report(name + "_on", on, figures);
    figures.add(name + "_ratio", 100 * Bench.median(ratios), "%");
  }

  private static void report(String name, Round[] rounds, Figures figures) {
    figures.perSecond(
        name + "_throughput",
        Bench.median(Arrays.stream(rounds).mapToDouble(Round::rate).toArray()));
    // The CPU clock is too coarse for a single round.
    long nanos = Arrays.stream(rounds).mapToLong(Round::processorNanos).sum();
    long jobs = Arrays.stream(rounds).mapToLong(Round::jobs).sum();
    figures.add(name + "_server_cpu", nanos / 1e3 / jobs, "us/job");
  }

  /** Callers that each wait for one {@code publish} before the next. */
  private record Load(BrokerUnderTest broker, VezClient client, Semaphore handled, int callers) {
    Round run(boolean hasHandle) throws Exception {
      long processor = broker.processorNanos();
      long start = System.nanoTime();
      Callable<Integer> caller =
          () -> {
            int calls = 0;
            do {
              client.publish(message().handle(hasHandle));
              calls++;
            } while (System.nanoTime() - start < TimeUnit.MILLISECONDS.toNanos(ROUND_MILLIS));
            return calls;
          };
      int jobs = 0;
      try (ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
        for (Future<Integer> calls : threads.invokeAll(Collections.nCopies(callers, caller))) {
          jobs += calls.get();
        }
      }
      await(handled, jobs);
      return new Round(jobs, System.nanoTime() - start, broker.processorNanos() - processor);
    }
  }

  private static Percentiles cancelNanos(VezClient client) throws InterruptedException {
    Semaphore started = new Semaphore(0);
    Semaphore stopped = new Semaphore(0);
    AtomicLong stopNanos = new AtomicLong();
    JobHandler handler =
        _ -> {
          started.release();
          try {
            TimeUnit.SECONDS.sleep(TIMEOUT_SECONDS);
          } catch (InterruptedException stopSignal) {
            stopNanos.set(System.nanoTime());
            stopped.release();
          }
        };
    long[] nanos = new long[CANCELS];
    try (Consumer _ = client.consume(QUEUE, ConsumeOptions.DEFAULT, handler)) {
      for (int i = -WARM_UP_CANCELS; i < CANCELS; i++) {
        Published published = client.publish(message().handle(true));
        await(started, 1);
        long start = System.nanoTime();
        client.cancel(published);
        await(stopped, 1);
        if (i >= 0) {
          nanos[i] = stopNanos.get() - start;
        }
      }
    }
    return Percentiles.of(nanos);
  }

  private static Message message() {
    return Message.of(QUEUE, Bench.payload().substring(0, PAYLOAD_BYTES));
  }

  private static void await(Semaphore events, int count) throws InterruptedException {
    if (!events.tryAcquire(count, TIMEOUT_SECONDS, TimeUnit.SECONDS)) {
      throw new IllegalStateException("Timed out waiting for the handler");
    }
  }
}
