package dev.vez.benchmarks.suite;

import com.google.protobuf.ByteString;
import dev.vez.benchmarks.BrokerUnderTest;
import dev.vez.benchmarks.RawCalls;
import dev.vez.client.Message;
import dev.vez.client.Producer;
import dev.vez.client.ProducerOptions;
import dev.vez.client.VezClient;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Semaphore;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.IntFunction;
import java.util.function.LongSupplier;
import java.util.function.Predicate;

/** Helpers shared by the workloads. */
final class Bench {

  /** Values of {@code cluster.consensus}. They are also part of the benchmark names. */
  static final List<String> LIBRARIES = List.of("ratis", "jraft");

  static final int PAYLOAD_BYTES = 1_024;

  private static final ByteString RANDOM = ByteString.copyFrom(randomBytes());

  /** A script that reads the tenant and the weight of a message from its headers. */
  static final String BY_HEADERS =
      """
      function on_enqueue(msg)
        return {
          fairness_key = msg.headers["tenant"],
          weight = msg.headers["weight"],
        }
      end
      """;

  private static final long WARM_UP_MILLIS = 1_000;
  private static final long WINDOW_MILLIS = 3_000;
  private static final int PRELOAD_IN_FLIGHT = 256;
  private static final int CONSUMER_WINDOW = 64;
  private static final long DELIVERY_SECONDS_MAX = 120;

  private final Path folder;
  private final int depth;
  private final int rounds;
  private final int minutes;
  private final Predicate<String> wanted;
  private final Consumer<String> notes;
  private int folders;

  Bench(
      Path folder,
      int depth,
      int rounds,
      int minutes,
      Predicate<String> wanted,
      Consumer<String> notes) {
    this.folder = folder;
    this.depth = depth;
    this.rounds = rounds;
    this.minutes = minutes;
    this.wanted = wanted;
    this.notes = notes;
  }

  /** The consensus libraries for which at least one benchmark of the workload was requested. */
  List<String> libraries(Workload workload) {
    return LIBRARIES.stream()
        .filter(
            library ->
                workload.names().stream()
                    .filter(name -> name.contains("_" + library + "_"))
                    .anyMatch(wanted))
        .toList();
  }

  /** Returns the names {@code GROUP_LIBRARY_FIGURE} for all consensus libraries. */
  static List<String> namesPerLibrary(String group, String... figures) {
    return LIBRARIES.stream()
        .flatMap(library -> Arrays.stream(figures).map(each -> group + "_" + library + "_" + each))
        .toList();
  }

  /** Whether a benchmark was requested. */
  boolean isWanted(String name) {
    return wanted.test(name);
  }

  /** Number of messages in the deep queue. */
  int depth() {
    return depth;
  }

  /** Number of times that each failure, or each comparison with a peer, is repeated. */
  int rounds() {
    return rounds;
  }

  /** Duration of the election benchmark in minutes. */
  int minutes() {
    return minutes;
  }

  /** Waits until a thread ends or the caller is interrupted. Keeps the interrupt status. */
  static void join(Thread thread) {
    try {
      thread.join();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  /** Creates an empty folder. */
  Path newFolder() throws IOException {
    folders++;
    return Files.createDirectory(folder.resolve("folder-" + folders));
  }

  /** Starts a broker with its own data folder. */
  BrokerUnderTest startBroker(String... jvmOptions) throws IOException, InterruptedException {
    BrokerUnderTest broker = new BrokerUnderTest(newFolder(), List.of(jvmOptions));
    broker.start();
    return broker;
  }

  /** Starts a program. */
  Program start(List<String> command) throws IOException {
    return new Program(command, newFolder().resolve("log"));
  }

  /** Whether a requirement is installed. If not, warns that benchmarks are skipped. */
  boolean has(String benchmarks, Requirement requirement) throws InterruptedException {
    boolean isInstalled;
    try (Program check = start(requirement.check())) {
      isInstalled = check.succeeds();
    } catch (IOException missing) {
      isInstalled = false;
    }
    if (!isInstalled) {
      notes.accept("Skipping " + benchmarks + ": install " + requirement.description());
    }
    return isInstalled;
  }

  /** Returns random bytes, which cannot be compressed, even together with other payloads. */
  static ByteString payload() {
    int from = ThreadLocalRandom.current().nextInt(RANDOM.size() - PAYLOAD_BYTES);
    return RANDOM.substring(from, from + PAYLOAD_BYTES);
  }

  private static byte[] randomBytes() {
    byte[] bytes = new byte[1 << 20];
    new Random(1).nextBytes(bytes);
    return bytes;
  }

  /** Measures calls per second if each call waits for the previous one. */
  static double sequential(LongSupplier callNanos) {
    timesOf(callNanos, WARM_UP_MILLIS);
    long start = System.nanoTime();
    int calls = timesOf(callNanos, WINDOW_MILLIS).size();
    return calls * 1e9 / (System.nanoTime() - start);
  }

  /** Repeats a call for some time. Returns the duration of each call in nanoseconds. */
  static List<Long> timesOf(LongSupplier callNanos, long millis) {
    List<Long> times = new ArrayList<>();
    long end = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(millis);
    while (System.nanoTime() < end) {
      times.add(callNanos.getAsLong());
    }
    return times;
  }

  /** Publishes one message. Returns the nanoseconds until the response. */
  static long enqueueNanos(VezClient client, String queue, Map<String, String> headers) {
    long start = System.nanoTime();
    RawCalls.enqueue(client, queue, headers, payload()).join();
    return System.nanoTime() - start;
  }

  /** Measures the increase of a counter per second, within a time window after a warm-up. */
  static double rate(AtomicLong counter, long warmUpMillis, long windowMillis)
      throws InterruptedException {
    TimeUnit.MILLISECONDS.sleep(warmUpMillis);
    long before = counter.get();
    long start = System.nanoTime();
    TimeUnit.MILLISECONDS.sleep(windowMillis);
    return (counter.get() - before) * 1e9 / (System.nanoTime() - start);
  }

  /** Measures calls per second with {@code inFlight} concurrent calls, after a warm-up. */
  static double pipelined(int inFlight, long warmUpMillis, IntFunction<CompletionStage<?>> call)
      throws Exception {
    pipelinedFor(inFlight, warmUpMillis, call);
    long start = System.nanoTime();
    long calls = pipelinedFor(inFlight, WINDOW_MILLIS, call);
    return calls * 1e9 / (System.nanoTime() - start);
  }

  private static long pipelinedFor(int inFlight, long millis, IntFunction<CompletionStage<?>> call)
      throws Exception {
    Semaphore room = new Semaphore(inFlight);
    AtomicLong done = new AtomicLong();
    CompletableFuture<Void> failed = new CompletableFuture<>();
    long end = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(millis);
    for (int i = 0; System.nanoTime() < end && !failed.isDone(); i++) {
      room.acquire();
      follow(call.apply(i), room, done, failed);
    }
    awaitAll(room, inFlight, failed);
    return done.get();
  }

  /** Makes {@code count} calls, many of them concurrently. */
  static void load(int count, IntFunction<CompletionStage<?>> call) throws Exception {
    Semaphore room = new Semaphore(PRELOAD_IN_FLIGHT);
    AtomicLong done = new AtomicLong();
    CompletableFuture<Void> failed = new CompletableFuture<>();
    for (int i = 0; i < count && !failed.isDone(); i++) {
      room.acquire();
      follow(call.apply(i), room, done, failed);
    }
    awaitAll(room, PRELOAD_IN_FLIGHT, failed);
  }

  /** Publishes {@code count} messages over a stream. */
  static void fill(VezClient client, String queue, int count, IntFunction<Map<String, String>> of) {
    publish(client, count, i -> Message.of(queue, payload()).headers(of.apply(i)));
  }

  /** Publishes {@code count} messages over a stream, and waits until all are accepted. */
  static void publish(VezClient client, int count, IntFunction<Message> message) {
    CompletableFuture<Void> failed = new CompletableFuture<>();
    try (Producer producer = client.producer(ProducerOptions.DEFAULT)) {
      for (int i = 0; i < count && !failed.isDone(); i++) {
        CompletionStage<?> _ =
            producer
                .send(message.apply(i))
                .whenComplete(
                    (_, failure) -> {
                      if (failure != null) {
                        failed.completeExceptionally(failure);
                      }
                    });
      }
    }
    if (failed.isDone()) {
      failed.join();
    }
  }

  private static void follow(
      CompletionStage<?> stage, Semaphore room, AtomicLong done, CompletableFuture<Void> failed) {
    CompletionStage<?> _ =
        stage.whenComplete(
            (_, failure) -> {
              if (failure == null) {
                done.incrementAndGet();
              } else {
                failed.completeExceptionally(failure);
              }
              room.release();
            });
  }

  private static void awaitAll(Semaphore room, int permits, CompletableFuture<Void> failed)
      throws InterruptedException {
    room.acquire(permits);
    if (failed.isDone()) {
      failed.join();
    }
  }

  /**
   * Consumes and acks the pending messages of a queue. Returns messages per second, from the first
   * delivery to the last ack.
   */
  static double drain(BrokerUnderTest broker, String queue, int messages, int consumers)
      throws Exception {
    AtomicLong firstNanos = new AtomicLong();
    AtomicInteger left = new AtomicInteger(messages);
    CompletableFuture<Long> end = new CompletableFuture<>();
    List<VezClient> clients = new ArrayList<>();
    List<RawCalls.Stream> open = new ArrayList<>();
    try {
      for (int i = 0; i < consumers; i++) {
        VezClient client = broker.connect();
        clients.add(client);
        client.connect().toCompletableFuture().join();
      }
      for (VezClient client : clients) {
        open.add(
            RawCalls.consume(
                client,
                queue,
                CONSUMER_WINDOW,
                message -> {
                  firstNanos.compareAndSet(0, System.nanoTime());
                  return RawCalls.ack(client, queue, message.getId())
                      .thenRun(
                          () -> {
                            if (left.decrementAndGet() == 0) {
                              end.complete(System.nanoTime());
                            }
                          });
                }));
      }
      long ended = end.get(DELIVERY_SECONDS_MAX, TimeUnit.SECONDS);
      return messages * 1e9 / (ended - firstNanos.get());
    } finally {
      open.forEach(RawCalls.Stream::close);
      clients.forEach(VezClient::close);
    }
  }

  /** The median of an odd number of values. */
  static double median(double[] values) {
    return Arrays.stream(values).sorted().toArray()[values.length / 2];
  }

  static long[] array(List<Long> values) {
    return values.stream().mapToLong(Long::longValue).toArray();
  }
}
