package dev.vez.benchmarks.suite;

import dev.vez.benchmarks.BrokerUnderTest;
import dev.vez.benchmarks.suite.report.Figures;
import dev.vez.client.ConsumeOptions;
import dev.vez.client.VezClient;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/**
 * How fast a broker is ten seconds after its process was started, compared with a warm one: with
 * awaited publishes, and with no-op jobs. The new broker has been idle until then, or busy with the
 * same calls. The client is warm in all cases, so that only the broker is measured.
 */
final class WarmUp implements Workload {

  private static final String START = "warm_up_start";
  private static final String IDLE = "warm_up_idle";
  private static final String BUSY = "warm_up_busy";
  private static final String PUBLISH = "_publish";
  private static final String JOBS = "_jobs";

  private static final String QUEUE = "jobs";
  private static final long WARM_SECONDS = 30;
  private static final long NEW_SECONDS = 10;
  private static final int PUBLISH_MILLIS = 1_000;
  private static final int BACKLOG = 20_000;

  /** Before the measurement, the load has shorter cycles, so that it ends on time. */
  private static final int SHORT_CYCLES = 5;

  /** Awaited publishes and no-op jobs, per second or in percent. */
  private record Rates(double publish, double jobs) {
    Rates percentOf(Rates warm) {
      return new Rates(100 * publish / warm.publish, 100 * jobs / warm.jobs);
    }
  }

  @Override
  public String group() {
    return "warm_up";
  }

  @Override
  public List<String> names() {
    return List.of(IDLE + PUBLISH, IDLE + JOBS, BUSY + PUBLISH, BUSY + JOBS, START);
  }

  @Override
  public void run(Bench bench, Figures figures) throws Exception {
    List<String> loads =
        Stream.of(IDLE, BUSY)
            .filter(it -> Stream.of(it + PUBLISH, it + JOBS, START).anyMatch(bench::isWanted))
            .toList();
    List<Double> startMillis = new ArrayList<>();
    try (BrokerUnderTest warm = bench.startBroker();
        VezClient client = warm.connect()) {
      SmallJobs ofWarm = SmallJobs.declare(client, QUEUE);
      workUntil(ofWarm, System.nanoTime() + TimeUnit.SECONDS.toNanos(WARM_SECONDS));
      for (String load : loads) {
        List<Rates> rounds = new ArrayList<>();
        for (int i = 0; i < bench.rounds(); i++) {
          Rates ofNew = ratesOfNewBroker(bench, load.equals(BUSY), startMillis);
          rounds.add(ofNew.percentOf(cycle(ofWarm, 1)));
        }
        figures.add(load + PUBLISH, median(rounds.stream().map(Rates::publish)), "% of warm");
        figures.add(load + JOBS, median(rounds.stream().map(Rates::jobs)), "% of warm");
      }
    }
    figures.add(START, median(startMillis.stream()), "ms");
  }

  private static Rates ratesOfNewBroker(Bench bench, boolean isBusy, List<Double> startMillis)
      throws Exception {
    long launched = System.nanoTime();
    long measuredFrom = launched + TimeUnit.SECONDS.toNanos(NEW_SECONDS);
    try (BrokerUnderTest broker = bench.startBroker()) {
      startMillis.add((System.nanoTime() - launched) / 1e6);
      try (VezClient client = broker.connect()) {
        SmallJobs jobs = SmallJobs.declare(client, QUEUE);
        if (isBusy) {
          workUntil(jobs, measuredFrom);
        }
        TimeUnit.NANOSECONDS.sleep(measuredFrom - System.nanoTime());
        return cycle(jobs, 1);
      }
    }
  }

  private static void workUntil(SmallJobs jobs, long endNanos) throws InterruptedException {
    while (System.nanoTime() < endNanos) {
      cycle(jobs, SHORT_CYCLES);
    }
  }

  /** Publishes single jobs, adds a backlog, and runs all. The divisor shortens the cycle. */
  private static Rates cycle(SmallJobs jobs, int divisor) throws InterruptedException {
    long start = System.nanoTime();
    int single = jobs.publishSingly(PUBLISH_MILLIS / divisor);
    double publishRate = single * 1e9 / (System.nanoTime() - start);
    jobs.publishAll(BACKLOG / divisor, job -> job);
    return new Rates(
        publishRate, jobs.run(single + BACKLOG / divisor, ConsumeOptions.ADAPTIVE_PREFETCH));
  }

  private static double median(Stream<Double> values) {
    return Bench.median(values.mapToDouble(Double::doubleValue).toArray());
  }
}
