package dev.vez.benchmarks.suite;

import dev.vez.benchmarks.BrokerUnderTest;
import dev.vez.benchmarks.ClusterUnderTest;
import dev.vez.benchmarks.Percentiles;
import dev.vez.benchmarks.compared.ComparedQueue;
import dev.vez.benchmarks.compared.RabbitQueue;
import dev.vez.benchmarks.compared.RedisQueue;
import dev.vez.benchmarks.compared.VezQueue;
import dev.vez.benchmarks.suite.report.Figures;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;

/**
 * The same workloads on Vez, RabbitMQ and Redis. Short runs are interleaved because the speed of a
 * machine can change within a minute. Brokers that are not installed are skipped.
 */
final class Comparison implements Workload {

  private static final List<String> BROKERS =
      List.of("vez", "rabbitmq", "redis", "vez_cluster", "rabbitmq_cluster");
  private static final List<String> FIGURES =
      List.of(
          "lives_prefetch_100",
          "lives_prefetch_10",
          "lives_10_consumers",
          "500_per_second_p50",
          "500_per_second_p99",
          "sequential_p50",
          "enqueue");

  /** Until the JVMs have compiled most of the code. Three nodes on one machine need longest. */
  private static final long FIRST_WARM_UP_MILLIS = 60_000;

  private static final long WARM_UP_MILLIS = 5_000;

  /** Light load runs other code than full load, which Java has to compile first. */
  private static final long LIGHT_WARM_UP_MILLIS = 40_000;

  private static final long SETTLE_MILLIS = 400;
  private static final long WINDOW_MILLIS = 1_000;
  private static final int ROUNDS = 7;

  private static final double PER_SECOND = 500;

  /** Concurrent publishes. */
  private static final int IN_FLIGHT = 1_000;

  /** Messages at a time in their whole life cycles, enough to keep a consumer busy. */
  private static final int AT_ONCE = 2_000;

  /** One measurement of one broker. */
  private interface Turn<R> {
    R run(ComparedQueue queue, long warmUpMillis) throws Exception;
  }

  @Override
  public String group() {
    return "compare";
  }

  @Override
  public List<String> names() {
    return BROKERS.stream()
        .flatMap(broker -> FIGURES.stream().map(figure -> of(broker, figure)))
        .toList();
  }

  private static String of(String broker, String figure) {
    return "compare_" + broker + "_" + figure;
  }

  @Override
  public void run(Bench bench, Figures figures) throws Exception {
    Map<String, Callable<ComparedQueue>> single = new LinkedHashMap<>();
    Map<String, Callable<ComparedQueue>> clusters = new LinkedHashMap<>();
    single.put("vez", () -> vez(bench));
    clusters.put("vez_cluster", () -> vezCluster(bench));
    if (bench.has(of("rabbitmq", "*"), Requirement.RABBITMQ)) {
      single.put("rabbitmq", () -> new RabbitQueue(bench.newFolder(), 1));
      clusters.put(
          "rabbitmq_cluster", () -> new RabbitQueue(bench.newFolder(), ClusterUnderTest.NODES));
    }
    if (bench.has(of("redis", "*"), Requirement.REDIS)) {
      single.put("redis", () -> new RedisQueue(bench.newFolder()));
    }
    run(single, bench, figures);
    run(clusters, bench, figures);
  }

  private static ComparedQueue vez(Bench bench) throws Exception {
    BrokerUnderTest broker = bench.startBroker();
    return new VezQueue(broker::close, broker::connect);
  }

  private static ComparedQueue vezCluster(Bench bench) throws Exception {
    ClusterUnderTest cluster = ClusterUnderTest.start(bench.newFolder(), "jraft");
    return new VezQueue(cluster::close, cluster.node(1)::connect);
  }

  private static void run(
      Map<String, Callable<ComparedQueue>> brokers, Bench bench, Figures figures) throws Exception {
    Map<String, ComparedQueue> queues = new LinkedHashMap<>();
    try {
      for (var broker : brokers.entrySet()) {
        if (FIGURES.stream().anyMatch(figure -> bench.isWanted(of(broker.getKey(), figure)))) {
          queues.put(broker.getKey(), broker.getValue().call());
        }
      }
      measure(queues, figures);
    } finally {
      for (ComparedQueue queue : queues.values()) {
        queue.close();
      }
    }
  }

  private static void measure(Map<String, ComparedQueue> queues, Figures figures) throws Exception {
    inTurns(queues, FIRST_WARM_UP_MILLIS, (queue, millis) -> lives(queue, 1, 100, millis))
        .forEach((broker, rates) -> addRate(of(broker, "lives_prefetch_100"), rates, figures));
    inTurns(queues, WARM_UP_MILLIS, (queue, millis) -> lives(queue, 1, 10, millis))
        .forEach((broker, rates) -> addRate(of(broker, "lives_prefetch_10"), rates, figures));
    inTurns(queues, WARM_UP_MILLIS, (queue, millis) -> lives(queue, 10, 100, millis))
        .forEach((broker, rates) -> addRate(of(broker, "lives_10_consumers"), rates, figures));
    inTurns(queues, LIGHT_WARM_UP_MILLIS, Comparison::light)
        .forEach(
            (broker, nanos) -> {
              figures.micros(of(broker, "500_per_second_p50"), together(nanos), 0.5);
              figures.micros(of(broker, "500_per_second_p99"), together(nanos), 0.99);
            });
    inTurns(queues, WARM_UP_MILLIS, Comparison::sequential)
        .forEach(
            (broker, nanos) -> figures.micros(of(broker, "sequential_p50"), together(nanos), 0.5));
    inTurns(
            queues,
            WARM_UP_MILLIS,
            (queue, millis) -> Bench.pipelined(IN_FLIGHT, millis, _ -> queue.send(Bench.payload())))
        .forEach((broker, rates) -> addRate(of(broker, "enqueue"), rates, figures));
  }

  /** Returns the results of all rounds, by broker. A round for the warm-up comes first. */
  private static <R> Map<String, List<R>> inTurns(
      Map<String, ComparedQueue> queues, long warmUpMillis, Turn<R> turn) throws Exception {
    Map<String, List<R>> results = new LinkedHashMap<>();
    for (int round = 0; round <= ROUNDS; round++) {
      for (var queue : queues.entrySet()) {
        R result = turn.run(queue.getValue(), round == 0 ? warmUpMillis : SETTLE_MILLIS);
        if (round > 0) {
          results.computeIfAbsent(queue.getKey(), _ -> new ArrayList<>()).add(result);
        }
      }
    }
    return results;
  }

  private static void addRate(String name, List<Double> rates, Figures figures) {
    figures.perSecond(name, Bench.median(rates.stream().mapToDouble(rate -> rate).toArray()));
  }

  private static Percentiles together(List<List<Long>> nanos) {
    return Percentiles.of(Bench.array(nanos.stream().flatMap(List::stream).toList()));
  }

  /** Messages per second that are sent, delivered and acknowledged. */
  private static double lives(ComparedQueue queue, int consumers, int prefetch, long warmUpMillis)
      throws Exception {
    AtomicLong ended = new AtomicLong();
    Semaphore room = new Semaphore(AT_ONCE);
    for (int i = 0; i < consumers; i++) {
      queue.consume(
          prefetch,
          _ -> {
            ended.incrementAndGet();
            room.release();
          });
    }
    double rate;
    try (Feed _ = Feed.permitted(queue, room)) {
      rate = Bench.rate(ended, warmUpMillis, WINDOW_MILLIS);
    }
    if (!room.tryAcquire(AT_ONCE, 1, TimeUnit.MINUTES)) {
      throw new IllegalStateException("Not all messages arrived within a minute");
    }
    queue.endConsumers();
    return rate;
  }

  private static List<Long> sequential(ComparedQueue queue, long warmUpMillis) {
    Bench.timesOf(() -> sendNanos(queue), warmUpMillis);
    return Bench.timesOf(() -> sendNanos(queue), WINDOW_MILLIS);
  }

  private static long sendNanos(ComparedQueue queue) {
    long start = System.nanoTime();
    queue.send(Bench.payload()).toCompletableFuture().join();
    return System.nanoTime() - start;
  }

  /** Time from sending to delivery at 500 messages per second. */
  private static List<Long> light(ComparedQueue queue, long warmUpMillis) throws Exception {
    List<Long> nanos = new ArrayList<>();
    queue.consume(
        100,
        payload -> {
          long taken = System.nanoTime() - Feed.dueNanos(payload);
          synchronized (nanos) {
            nanos.add(taken);
          }
        });
    try (Feed _ = Feed.paced(queue, PER_SECOND)) {
      TimeUnit.MILLISECONDS.sleep(warmUpMillis);
      synchronized (nanos) {
        nanos.clear();
      }
      TimeUnit.MILLISECONDS.sleep(WINDOW_MILLIS);
    }
    queue.endConsumers();
    synchronized (nanos) {
      return List.copyOf(nanos);
    }
  }
}
