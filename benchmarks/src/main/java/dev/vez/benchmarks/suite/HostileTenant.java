package dev.vez.benchmarks.suite;

import com.google.protobuf.ByteString;
import dev.vez.benchmarks.BrokerUnderTest;
import dev.vez.benchmarks.Percentiles;
import dev.vez.benchmarks.RawCalls;
import dev.vez.benchmarks.suite.report.Figures;
import dev.vez.client.BrokerAddress;
import dev.vez.client.ClientOptions;
import dev.vez.client.Consumer;
import dev.vez.client.Limits;
import dev.vez.client.Message;
import dev.vez.client.Settings;
import dev.vez.client.VezClient;
import dev.vez.protos.vez.v1.CancelRequest;
import dev.vez.protos.vez.v1.CreateApiKeyRequest;
import dev.vez.protos.vez.v1.LookupRequest;
import dev.vez.protos.vez.v1.NewMessage;
import dev.vez.protos.vez.v1.OnConflict;
import dev.vez.protos.vez.v1.Permission;
import dev.vez.protos.vez.v1.PublishRequest;
import dev.vez.protos.vez.v1.Repeat;
import dev.vez.protos.vez.v1.SetPermissionsRequest;
import dev.vez.protos.vez.v1.VezServiceGrpc;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.IntFunction;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * How long the jobs of other tenants wait from the publish call to their start, in the same queue
 * and in another one, while a tenant with a bound API key attacks.
 */
final class HostileTenant implements Workload {

  private enum Attack {
    NONE,
    DEAD_LETTERS,
    CRON,
    SCHEDULES,
    OUTCOMES,
    KEYS,
    LOOKUPS
  }

  private static final String HOSTILE = "hostile";
  private static final String ELSEWHERE = "elsewhere";
  private static final int BACKLOG = 100;
  private static final int REQUESTS_IN_FLIGHT = 8;
  private static final long WARM_UP_MILLIS = 2_000;
  private static final long WINDOW_MILLIS = 4_000;
  private static final long HOUR_MILLIS = 3_600_000;

  @Override
  public String group() {
    return HOSTILE;
  }

  @Override
  public List<String> names() {
    return Stream.of(Attack.values())
        .flatMap(attack -> Stream.of(of(attack, "same_queue"), of(attack, "other_queue")))
        .toList();
  }

  private static String of(Attack attack, String where) {
    return "hostile_" + attack.name().toLowerCase(Locale.ROOT) + "_" + where + "_p99";
  }

  @Override
  public void run(Bench bench, Figures figures) throws Exception {
    String rootKey = UUID.randomUUID().toString();
    try (BrokerUnderTest broker =
        new BrokerUnderTest(
            bench.newFolder(),
            "[auth]\nbootstrap_apikey = \"" + rootKey + "\"\n",
            ClientOptions.DEFAULT.withApiKey(rootKey))) {
      broker.start();
      try (VezClient root = broker.connect();
          VezClient hostile = connectBound(broker, root, HOSTILE);
          Victim third = new Victim(root, connectBound(broker, root, "third"), ELSEWHERE)) {
        for (Attack attack : Attack.values()) {
          if (bench.isWanted(of(attack, "same_queue"))
              || bench.isWanted(of(attack, "other_queue"))) {
            try (Victim second =
                new Victim(root, connectBound(broker, root, "second"), attack.name())) {
              measure(attack, hostile, second, third, figures);
            }
            root.cancelAll(attack.name(), HOSTILE);
          }
        }
      }
    }
  }

  private static void measure(
      Attack attack, VezClient hostile, Victim second, Victim third, Figures figures)
      throws Exception {
    AtomicBoolean isOver = new AtomicBoolean();
    try (ExecutorService threads = Executors.newCachedThreadPool()) {
      List<Future<?>> attackers = new ArrayList<>();
      Supplier<CompletableFuture<?>> round = roundOf(attack, hostile);
      int inFlight = attack == Attack.NONE ? 0 : attack == Attack.LOOKUPS ? 1 : REQUESTS_IN_FLIGHT;
      for (int i = 0; i < inFlight; i++) {
        attackers.add(
            threads.submit(
                () -> {
                  while (!isOver.get()) {
                    round.get().join();
                  }
                }));
      }
      try {
        Future<Percentiles> elsewhere = threads.submit(third::waits);
        figures.millis(of(attack, "same_queue"), second.waits(), 0.99);
        figures.millis(of(attack, "other_queue"), elsewhere.get(), 0.99);
      } finally {
        isOver.set(true);
      }
      for (Future<?> each : attackers) {
        each.get();
      }
    }
  }

  private static Supplier<CompletableFuture<?>> roundOf(Attack attack, VezClient client) {
    Calls calls = new Calls(client, attack.name());
    ByteString large = ByteString.copyFrom(new byte[1 << 20]);
    return switch (attack) {
      case NONE -> () -> CompletableFuture.completedFuture(null);
      case DEAD_LETTERS ->
          () -> calls.publish(1, _ -> keyed(unique()).setBatchTimeoutMs(1).setPayload(large));
      case CRON ->
          () ->
              calls.publish(
                  1_024,
                  i ->
                      keyed("k" + i)
                          .setRepeat(
                              Repeat.newBuilder()
                                  .setCron(i % 60 + " " + i / 60 + " 29 2 *")
                                  .setZone("Europe/Berlin")));
      case SCHEDULES ->
          () ->
              calls.publish(
                  BACKLOG,
                  i ->
                      keyed("k" + i)
                          .setPayload(large.substring(0, 1_000))
                          .setTtlMs(1)
                          .setRepeat(Repeat.newBuilder().setEveryMs(1_000)));
      case OUTCOMES ->
          () -> {
            List<String> keys = Stream.generate(HostileTenant::unique).limit(BACKLOG).toList();
            return calls
                .publish(BACKLOG, i -> delayed(keys.get(i)).setKeepMs(HOUR_MILLIS))
                .thenCompose(_ -> calls.cancel(keys));
          };
      case KEYS ->
          () ->
              calls.publish(1_024, _ -> delayed("k").setIdempotencyKey(unique()).setLane(unique()));
      case LOOKUPS ->
          () -> {
            calls.publish(1, _ -> delayed("k")).join();
            return CompletableFuture.allOf(
                Stream.concat(
                        Stream.generate(() -> calls.await("k")).limit(900),
                        Stream.of("k").map(key -> calls.cancel(List.of(key))))
                    .toArray(CompletableFuture<?>[]::new));
          };
    };
  }

  private static String unique() {
    return UUID.randomUUID().toString();
  }

  private static NewMessage.Builder keyed(String key) {
    return NewMessage.newBuilder().setUniqueKey(key);
  }

  private static NewMessage.Builder delayed(String key) {
    return keyed(key).setDelayMs(HOUR_MILLIS).setOnConflict(OnConflict.ON_CONFLICT_REPLACE);
  }

  private static VezClient connectBound(BrokerUnderTest broker, VezClient root, String tenant) {
    var key =
        root.admin()
            .createApiKey(
                CreateApiKeyRequest.newBuilder().setName(tenant).setTenant(tenant).build());
    var _ =
        root.admin()
            .setPermissions(
                SetPermissionsRequest.newBuilder()
                    .setKeyId(key.getKeyId())
                    .addPermissions(Permission.newBuilder().setKind("produce").setPattern("*"))
                    .build());
    return VezClient.of(
        new BrokerAddress("127.0.0.1", broker.port()),
        ClientOptions.DEFAULT.withApiKey(key.getKey()));
  }

  private record Calls(VezClient client, String queue) {

    CompletableFuture<?> publish(int count, IntFunction<NewMessage.Builder> message) {
      PublishRequest.Builder request = PublishRequest.newBuilder().setQueue(queue);
      IntStream.range(0, count).mapToObj(message).forEach(request::addMessages);
      return RawCalls.call(client, VezServiceGrpc.getPublishMessagesMethod(), request.build());
    }

    CompletableFuture<?> cancel(List<String> keys) {
      return RawCalls.call(
          client,
          VezServiceGrpc.getCancelMethod(),
          CancelRequest.newBuilder().setQueue(queue).addAllUniqueKeys(keys).build());
    }

    CompletableFuture<?> await(String key) {
      return RawCalls.call(
          client,
          VezServiceGrpc.getLookupMethod(),
          LookupRequest.newBuilder().setQueue(queue).setUniqueKey(key).setWaitMs(1_000).build());
    }
  }

  /** A well-behaved tenant, and the worker of its queue. */
  private static final class Victim implements AutoCloseable {
    private final Semaphore started = new Semaphore(0);
    private final VezClient client;
    private final String queue;
    private final Consumer worker;

    Victim(VezClient root, VezClient client, String queue) {
      this.client = client;
      this.queue = queue;
      root.declareQueue(queue, Settings.of().perTenant(Limits.of().backlog(BACKLOG)));
      worker =
          root.consume(queue, 10, job -> started.release(job.tenant().equals(HOSTILE) ? 0 : 1));
    }

    Percentiles waits() {
      Bench.timesOf(this::waitNanos, WARM_UP_MILLIS);
      return Percentiles.of(Bench.array(Bench.timesOf(this::waitNanos, WINDOW_MILLIS)));
    }

    /** Pauses between jobs, so that the samples are spread evenly over time. */
    private long waitNanos() {
      try {
        TimeUnit.MILLISECONDS.sleep(10);
        long start = System.nanoTime();
        client.publish(Message.of(queue, "job"));
        if (!started.tryAcquire(1, TimeUnit.MINUTES)) {
          throw new IllegalStateException("A job in " + queue + " has not started in a minute");
        }
        return System.nanoTime() - start;
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
        throw new IllegalStateException(e);
      }
    }

    @Override
    public void close() {
      worker.close();
      client.close();
    }
  }
}
