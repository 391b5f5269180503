package dev.vez.benchmarks.suite;

import dev.vez.benchmarks.ClusterUnderTest;
import dev.vez.benchmarks.suite.report.Figures;
import dev.vez.client.Message;
import dev.vez.client.VezClient;
import io.grpc.Channel;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;

/**
 * 10,000 workers of a cluster that each have a connection and run one job at a time. Jobs take 10
 * seconds on average, so busy workers finish 1,000 per second. Then the leader is killed.
 */
final class Fleet implements Workload {

  private static final String QUEUE = "fleet";
  private static final int WORKERS = 10_000;
  private static final int MESSAGES = 1_000_000;
  private static final long JOB_MILLIS = 10_000;

  /** All workers have one address, which can use half of the limit. */
  private static final String LIMITS = "[limits]\nconnections_max = 25000";

  @Override
  public String group() {
    return "fleet";
  }

  @Override
  public List<String> names() {
    return Bench.namesPerLibrary(
        group(),
        "start",
        "jobs",
        "job_cost_us",
        "heap_per_worker",
        "repeated",
        "failover",
        "failover_repeated");
  }

  @Override
  public void run(Bench bench, Figures figures) throws Exception {
    var setup = new ClusterUnderTest.Setup("2g", Duration.ZERO, LIMITS);
    for (String library : bench.libraries(this)) {
      List<Runnable> closers = new ArrayList<>();
      try (ClusterUnderTest cluster = ClusterUnderTest.start(bench.newFolder(), library, setup)) {
        measure(cluster, closers, "fleet_" + library + "_", figures);
      } finally {
        closers.stream().map(Thread::startVirtualThread).toList().forEach(Bench::join);
      }
    }
  }

  private static void measure(
      ClusterUnderTest cluster, List<Runnable> closers, String prefix, Figures figures)
      throws Exception {
    cluster.client(1).declareQueue(QUEUE);
    Bench.publish(cluster.client(1), MESSAGES, i -> Message.of(QUEUE, "job").tenant("t" + i % 100));
    var leader = cluster.node(cluster.leader());
    long heap = leader.heapBytes();
    AtomicLong jobs = new AtomicLong();
    Set<String> ids = ConcurrentHashMap.newKeySet();
    AtomicLong repeated = new AtomicLong();
    Set<Integer> started = ConcurrentHashMap.newKeySet();

    long start = System.nanoTime();
    for (int i = 0; i < WORKERS; i++) {
      int number = i;
      VezClient client = cluster.connect();
      LightWorker worker =
          new LightWorker(
              client.unwrap(Channel.class),
              QUEUE,
              delivery -> {
                repeated.addAndGet(ids.add(delivery.getMessage().getId()) ? 0 : 1);
                jobs.incrementAndGet();
                started.add(number);
                return ThreadLocalRandom.current().nextLong(JOB_MILLIS / 2, JOB_MILLIS * 3 / 2);
              });
      closers.addAll(List.of(worker::close, client::close));
      worker.connect();
    }
    ClusterUnderTest.await("all workers to get a job", () -> started.size() == WORKERS);
    figures.add(prefix + "start", (System.nanoTime() - start) / 1e9, "s");

    TimeUnit.MILLISECONDS.sleep(3 * JOB_MILLIS);
    long before = jobs.get();
    long cpuNanos = cluster.processorNanos();
    figures.perSecond(prefix + "jobs", Bench.rate(jobs, 0, 2 * JOB_MILLIS));
    cpuNanos = cluster.processorNanos() - cpuNanos;
    figures.add(prefix + "job_cost_us", cpuNanos / 1e3 / (jobs.get() - before), "us");
    figures.add(prefix + "heap_per_worker", (leader.heapBytes() - heap) / 1e3 / WORKERS, "KB");

    figures.add(prefix + "repeated", (double) repeated.getAndSet(0), "jobs");
    cluster.node(cluster.leader()).kill();
    start = System.nanoTime();
    started.clear();
    ClusterUnderTest.await("all workers to get another job", () -> started.size() == WORKERS);
    figures.add(prefix + "failover", (System.nanoTime() - start) / 1e9, "s");
    TimeUnit.MILLISECONDS.sleep(3 * JOB_MILLIS);
    figures.add(prefix + "failover_repeated", (double) repeated.get(), "jobs");
  }
}
