package dev.vez.benchmarks.suite;

import dev.vez.benchmarks.BrokerUnderTest;
import dev.vez.benchmarks.Percentiles;
import dev.vez.benchmarks.SleepingWorker;
import dev.vez.benchmarks.suite.report.Figures;
import dev.vez.client.Message;
import dev.vez.client.VezClient;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Stream;

/**
 * How long a job of a quiet tenant waits from the publish call to its start, while a noisy tenant
 * keeps all handlers busy. Each client runs a {@link SleepingWorker} with default options, in a
 * process and on its own queue. Runs are interleaved.
 */
final class QuietTenants implements Workload {

  private static final List<String> CLIENTS =
      List.of("java", "java_20_consumers", "node", "python", "go");

  private static final int HANDLERS = 20;
  private static final int JOB_MILLIS = 20;
  private static final int TENANTS = 10;

  private static final long WARM_UP_MILLIS = 12_000;
  private static final long SETTLE_MILLIS = 200;
  private static final long WINDOW_MILLIS = 1_500;
  private static final int ROUNDS = 3;

  /** Builds the Go worker into the folder $0, within the module of the client. */
  private static final String BUILD_GO =
      "go -C ../../clients/go build -trimpath -o \"$0/quiet\" \"$PWD/quiet.go\"";

  @Override
  public String group() {
    return "quiet";
  }

  @Override
  public List<String> names() {
    return CLIENTS.stream()
        .flatMap(client -> Stream.of(of(client, "p50"), of(client, "p99")))
        .toList();
  }

  private static String of(String client, String figure) {
    return "quiet_" + client + "_" + figure;
  }

  @Override
  public void run(Bench bench, Figures figures) throws Exception {
    Map<String, List<String>> commands = new LinkedHashMap<>();
    for (String name : CLIENTS) {
      if (bench.isWanted(of(name, "p50")) || bench.isWanted(of(name, "p99"))) {
        commands.put(name, command(name, bench));
      }
    }
    commands.values().removeIf(List::isEmpty);
    if (commands.isEmpty()) {
      return;
    }
    Map<String, Program> workers = new LinkedHashMap<>();
    try (BrokerUnderTest broker = bench.startBroker();
        VezClient client = broker.connect()) {
      for (var each : commands.entrySet()) {
        String queue = each.getKey();
        client.declareQueue(queue);
        List<String> command = new ArrayList<>(each.getValue());
        command.addAll(
            List.of("http://127.0.0.1:" + broker.port(), queue, String.valueOf(HANDLERS)));
        workers.put(queue, bench.start(command));
      }
      measure(client, workers, figures);
    } finally {
      workers.values().forEach(Program::close);
    }
  }

  /** Returns the command that starts a worker, or an empty list if something is not installed. */
  private static List<String> command(String client, Bench bench) throws Exception {
    String name = of(client, "*");
    return switch (client) {
      case "java" -> java(1);
      case "java_20_consumers" -> java(HANDLERS);
      case "node" -> bench.has(name, Requirement.NODE) ? List.of("node", "quiet.js") : List.of();
      case "python" ->
          bench.has(name, Requirement.PYTHON) ? List.of("python3", "quiet.py") : List.of();
      default -> bench.has(name, Requirement.GO) ? go(bench.newFolder()) : List.of();
    };
  }

  private static List<String> java(int consumers) {
    return List.of(
        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
        // The optimizing compiler would compete for the CPU throughout so short a run.
        "-XX:TieredStopAtLevel=1",
        "-cp",
        System.getProperty("java.class.path"),
        SleepingWorker.class.getName(),
        String.valueOf(consumers));
  }

  private static List<String> go(Path folder) throws Exception {
    Path log = folder.resolve("log");
    try (Program build = new Program(List.of("sh", "-c", BUILD_GO, folder.toString()), log)) {
      if (!build.succeeds()) {
        throw new IllegalStateException("Cannot build the Go worker:\n" + Files.readString(log));
      }
    }
    return List.of(folder.resolve("quiet").toString());
  }

  private static void measure(VezClient client, Map<String, Program> workers, Figures figures)
      throws InterruptedException {
    workers.keySet().forEach(queue -> flood(client, queue, WARM_UP_MILLIS));
    Bench.timesOf(
        () ->
            workers.entrySet().stream()
                .mapToLong(each -> waitNanos(client, each.getKey(), each.getValue()))
                .sum(),
        WARM_UP_MILLIS);
    workers.keySet().forEach(queue -> client.cancelAll(queue, SleepingWorker.NOISY));

    Map<String, List<Long>> nanos = new LinkedHashMap<>();
    for (int round = 0; round < ROUNDS; round++) {
      for (var each : workers.entrySet()) {
        String queue = each.getKey();
        flood(client, queue, SETTLE_MILLIS + WINDOW_MILLIS);
        TimeUnit.MILLISECONDS.sleep(SETTLE_MILLIS);
        nanos
            .computeIfAbsent(queue, _ -> new ArrayList<>())
            .addAll(Bench.timesOf(() -> waitNanos(client, queue, each.getValue()), WINDOW_MILLIS));
        client.cancelAll(queue, SleepingWorker.NOISY);
      }
    }
    nanos.forEach(
        (name, waits) -> {
          figures.millis(of(name, "p50"), Percentiles.of(Bench.array(waits)), 0.5);
          figures.millis(of(name, "p99"), Percentiles.of(Bench.array(waits)), 0.99);
        });
  }

  /**
   * Publishes twice as many jobs as the handlers can run in the given time. Their lengths vary by a
   * quarter, or the handlers would fall into step and become free at the same moments.
   */
  private static void flood(VezClient client, String queue, long millis) {
    Bench.publish(
        client,
        (int) (2 * HANDLERS * millis / JOB_MILLIS),
        _ ->
            job(
                queue,
                SleepingWorker.NOISY,
                ThreadLocalRandom.current().nextInt(JOB_MILLIS * 3 / 4, JOB_MILLIS * 5 / 4 + 1)));
  }

  /** Publishes a job for a quiet tenant at a random moment. Returns the time until its start. */
  private static long waitNanos(VezClient client, String queue, Program worker) {
    ThreadLocalRandom random = ThreadLocalRandom.current();
    LockSupport.parkNanos(random.nextLong(TimeUnit.MILLISECONDS.toNanos(JOB_MILLIS)));
    String tenant = "quiet-" + random.nextInt(TENANTS);
    long start = System.nanoTime();
    client.publish(job(queue, tenant, JOB_MILLIS));
    try {
      String line = worker.readLine();
      if (!line.equals(tenant)) {
        throw new IllegalStateException("Expected " + tenant + " from the worker, but got " + line);
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return System.nanoTime() - start;
  }

  private static Message job(String queue, String tenant, int millis) {
    return Message.of(queue, String.valueOf(millis)).tenant(tenant);
  }
}
