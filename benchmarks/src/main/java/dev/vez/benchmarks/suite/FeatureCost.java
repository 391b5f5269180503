package dev.vez.benchmarks.suite;

import dev.vez.benchmarks.BrokerUnderTest;
import dev.vez.benchmarks.suite.report.Figures;
import dev.vez.client.ConsumeOptions;
import dev.vez.client.Message;
import dev.vez.client.VezClient;
import java.time.Duration;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/**
 * The broker's CPU time for a job from publish to ack, with each feature and with none. In each
 * round, every feature publishes a backlog to its own queue and runs it. The removal of expired
 * keys and outcomes comes later, and is not included.
 */
final class FeatureCost implements Workload {

  private record Feature(String name, UnaryOperator<Message> options) {}

  /**
   * A worker that fetches far ahead shares each log entry among many jobs, and a small prefetch
   * among few.
   */
  private record Worker(String name, int prefetch) {
    String cpu(Feature feature) {
      return "features_" + name + "_" + feature.name() + "_cpu";
    }

    String ratio(Feature feature) {
      return "features_" + name + "_" + feature.name() + "_ratio";
    }

    Stream<String> names() {
      return Stream.concat(
          FEATURES.stream().map(this::cpu), FEATURES.stream().skip(1).map(this::ratio));
    }
  }

  private static final List<Worker> WORKERS =
      List.of(
          new Worker("adaptive", ConsumeOptions.ADAPTIVE_PREFETCH), new Worker("prefetch_10", 10));

  private static final int LANES = 100;
  private static final int JOBS = 20_000;
  private static final int WARM_UP_ROUNDS = 3;

  /** The first is the baseline. Keys are random, which is the worst case for the store. */
  private static final List<Feature> FEATURES =
      List.of(
          new Feature("plain", job -> job),
          new Feature("idempotency_key", job -> job.idempotencyKey(UUID.randomUUID().toString())),
          new Feature("lane", job -> job.lane("l" + ThreadLocalRandom.current().nextInt(LANES))),
          new Feature("delay", job -> job.delay(Duration.ofMillis(100))),
          new Feature("unique_key", job -> job.uniqueKey(UUID.randomUUID().toString())),
          new Feature("keep", job -> job.keep(Duration.ofHours(1))));

  @Override
  public String group() {
    return "features";
  }

  @Override
  public List<String> names() {
    return WORKERS.stream().flatMap(Worker::names).toList();
  }

  @Override
  public void run(Bench bench, Figures figures) throws Exception {
    for (Worker worker : WORKERS) {
      if (worker.names().anyMatch(bench::isWanted)) {
        double[][] micros = measure(bench, worker);
        for (int i = 0; i < FEATURES.size(); i++) {
          figures.add(worker.cpu(FEATURES.get(i)), Bench.median(micros[i]), "us/job");
        }
        for (int i = 1; i < FEATURES.size(); i++) {
          double ratio = Bench.median(micros[i]) / Bench.median(micros[0]);
          figures.add(worker.ratio(FEATURES.get(i)), 100 * ratio, "% of a plain job");
        }
      }
    }
  }

  /** Returns the microseconds per job, by feature and round. */
  private static double[][] measure(Bench bench, Worker worker) throws Exception {
    double[][] micros = new double[FEATURES.size()][bench.rounds()];
    try (BrokerUnderTest broker = bench.startBroker();
        VezClient client = broker.connect()) {
      for (int round = -WARM_UP_ROUNDS; round < bench.rounds(); round++) {
        for (int turn = 0; turn < FEATURES.size(); turn++) {
          // The order alternates, because a compaction can outlast the turn that has caused it.
          int i = round % 2 == 0 ? turn : FEATURES.size() - 1 - turn;
          SmallJobs jobs = SmallJobs.declare(client, FEATURES.get(i).name());
          long before = broker.processorNanos();
          jobs.publishAll(JOBS, FEATURES.get(i).options());
          jobs.run(JOBS, worker.prefetch());
          if (round >= 0) {
            micros[i][round] = (broker.processorNanos() - before) / 1e3 / JOBS;
          }
        }
      }
    }
    return micros;
  }
}
