package dev.vez.systemtests.isolation;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import dev.vez.adapters.rocksdb.RocksDbStateStores;
import dev.vez.adapters.rocksdb.database.Durability;
import dev.vez.adapters.rocksdb.database.RocksDbOptions;
import dev.vez.client.Consumer;
import dev.vez.client.Job;
import dev.vez.client.JobStatus;
import dev.vez.client.Limits;
import dev.vez.client.Message;
import dev.vez.client.Permanent;
import dev.vez.client.Published;
import dev.vez.client.Settings;
import dev.vez.client.VezClient;
import dev.vez.domain.id.QueueId;
import dev.vez.domain.record.CatalogueRecord;
import dev.vez.domain.record.FlowRecord;
import dev.vez.domain.record.IdempotencyKeyRecord;
import dev.vez.domain.record.PayloadRecord;
import dev.vez.domain.record.RecordKey;
import dev.vez.ports.storage.StateStore;
import dev.vez.protos.vez.v1.BatchRef;
import dev.vez.protos.vez.v1.CancelRequest;
import dev.vez.protos.vez.v1.CloseBatchRequest;
import dev.vez.protos.vez.v1.CreateApiKeyRequest;
import dev.vez.protos.vez.v1.LookupRequest;
import dev.vez.protos.vez.v1.NewMessage;
import dev.vez.protos.vez.v1.OnConflict;
import dev.vez.protos.vez.v1.Permission;
import dev.vez.protos.vez.v1.PublishRequest;
import dev.vez.protos.vez.v1.PublishResult;
import dev.vez.protos.vez.v1.Repeat;
import dev.vez.protos.vez.v1.RetryKey;
import dev.vez.protos.vez.v1.SetPermissionsRequest;
import dev.vez.protos.vez.v1.VezServiceGrpc;
import dev.vez.systemtests.harness.Broker;
import dev.vez.systemtests.harness.Brokers;
import io.grpc.Channel;
import io.grpc.StatusRuntimeException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.UUID;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/**
 * A tenant with a bound API key tries each way to use up the broker, each in a new queue, until it
 * is rejected. Meanwhile, a second tenant works in the same queue and a third in another. They get
 * no error, and the store stays within the bounds that the documentation states.
 */
@Tag("ci")
class HostileTenantIT {

  private static final String HOSTILE = "hostile";
  private static final String ELSEWHERE = "elsewhere";
  private static final int BACKLOG = 100;
  private static final int RECORDS = 10_000;
  private static final int CONCURRENCY = 4;
  private static final long HOUR_MILLIS = 3_600_000;
  private static final ByteString LARGE = ByteString.copyFrom(new byte[32 << 10]);
  private static final Duration PATIENCE = Duration.ofMinutes(2);

  /**
   * @param rejection part of the error that must stop the attack
   * @param threads how many rounds run at once
   */
  private record Attack(String queue, String rejection, int threads, Round round) {}

  private interface Round {
    void run(Attacker attacker);
  }

  private static final List<Attack> ATTACKS =
      List.of(
          new Attack(
              "backlog",
              "backlog limit of 100",
              1,
              it -> it.send(40, _ -> delayed().setPayload(LARGE))),
          new Attack(
              "timeouts",
              "100 dead letters",
              1,
              it -> it.send(40, _ -> followUp(1).setPayload(LARGE))),
          new Attack(
              "nacks",
              "100 dead letters",
              1,
              it -> it.send(40, _ -> NewMessage.newBuilder().setPayload(LARGE))),
          new Attack(
              "direct", "cannot publish to a dead-letter queue", 1, Attacker::publishDeadLetter),
          new Attack(
              "cron", "backlog limit of 100", 1, it -> it.send(1_024, HostileTenantIT::rareCron)),
          new Attack(
              "large-runs",
              "at most 1024 bytes",
              1,
              it -> it.send(20, _ -> everySecond().setPayload(LARGE))),
          new Attack(
              "outcomes",
              "10000 kept outcomes",
              1,
              it -> it.sendAndCancel(_ -> delayed().setKeepMs(HOUR_MILLIS))),
          new Attack(
              "cancelled-batches",
              "10000 recent",
              1,
              it -> it.sendAndCancel(_ -> followUp(HOUR_MILLIS))),
          new Attack(
              "idempotency-keys",
              "10000 recent",
              1,
              it -> it.send(1_024, _ -> replacing().setIdempotencyKey(unique()).setLane(unique()))),
          new Attack("retry-keys", "10000 recent", 8, Attacker::sendWithRetryKey),
          new Attack("lookups", "concurrent lookups", 1_100, Attacker::awaitDelayedMessage),
          new Attack("receipts", "100 dead letters", 1, Attacker::closeBatches),
          new Attack(
              "failing-runs", "backlog limit of 100", 1, it -> it.send(40, _ -> everySecond())));

  @RegisterExtension final Brokers brokers = new Brokers();

  @Test
  void shouldBoundTheStoreAndServeOtherTenants() throws Exception {
    Broker broker = brokers.create().withApiKey().start();
    VezClient root = broker.client().vez();
    try (VezClient hostile = connect(broker, HOSTILE);
        VezClient second = connect(broker, "second");
        VezClient third = connect(broker, "third");
        Consumer _ = startQueue(root, ELSEWHERE)) {
      for (Attack attack : ATTACKS) {
        try (Consumer _ = startQueue(root, attack.queue)) {
          run(attack, hostile, second, third);
        }
      }
    }
    broker.stop();
    assertWithinBounds(broker.dataFolder());
  }

  private static void run(Attack attack, VezClient hostile, VezClient second, VezClient third)
      throws Exception {
    AtomicBoolean isOver = new AtomicBoolean();
    Attacker attacker = new Attacker(hostile, attack);
    try (ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
      List<Future<Void>> others =
          List.of(
              threads.submit(work(second, attack.queue, isOver)),
              threads.submit(work(third, ELSEWHERE, isOver)));
      try {
        List<Future<?>> rounds = new ArrayList<>();
        for (int i = 0; i < attack.threads; i++) {
          rounds.add(threads.submit(attacker::attackUntilRejected));
        }
        for (Future<?> each : rounds) {
          each.get();
        }
      } finally {
        isOver.set(true);
      }
      for (Future<Void> each : others) {
        each.get();
      }
    }
    assertThat(attacker.isRejected).as("%s: %s", attack.queue, attacker.errors.peek()).isTrue();
  }

  /** Runs jobs one after the other, the last one after the attack has reached its limit. */
  private static Callable<Void> work(VezClient client, String queue, AtomicBoolean isOver) {
    return () -> {
      for (boolean isLast = false; !isLast; ) {
        isLast = isOver.get();
        Published job = client.publish(Message.of(queue, "job").uniqueKey(unique()).keep(PATIENCE));
        assertThat(client.lookup(job, PATIENCE).state()).isEqualTo(JobStatus.State.SUCCEEDED);
      }
      return null;
    };
  }

  private void assertWithinBounds(Path data) {
    Map<QueueId, String> queues = new HashMap<>();
    Map<String, Long> messages = new HashMap<>();
    Map<String, Long> outcomes = new HashMap<>();
    Map<String, Long> keys = new HashMap<>();
    Map<String, Long> bytes = new HashMap<>();
    try (var stores =
            new RocksDbStateStores(
                data.resolve("groups"),
                brokers.folder().resolve("native"),
                RocksDbOptions.withDefaults(Durability.WAL));
        StateStore store = stores.open(0)) {
      store.scan(
          RecordKey.Type.CATALOGUE,
          each -> {
            CatalogueRecord queue = (CatalogueRecord) each;
            queues.put(queue.id(), queue.name().replace(".dlq", ""));
          });
      store.scan(
          RecordKey.Type.FLOW,
          each -> {
            if (each instanceof FlowRecord flow && flow.tenant().equals(HOSTILE)) {
              long rows = flow.pending() + flow.lanes().waiting() + flow.leased() + flow.delayed();
              messages.merge(queues.get(flow.queue()), rows - flow.kinds().results(), Long::sum);
              outcomes.merge(queues.get(flow.queue()), flow.kinds().results(), Long::sum);
            }
          });
      store.scan(
          RecordKey.Type.IDEMPOTENCY_KEY,
          each -> {
            if (each instanceof IdempotencyKeyRecord key
                && key.idempotencyKey().contains(HOSTILE)) {
              keys.merge(queues.get(key.queue()), 1L, Long::sum);
            }
          });
      store.scan(
          RecordKey.Type.PAYLOAD,
          each -> {
            PayloadRecord payload = (PayloadRecord) each;
            bytes.merge(queues.get(payload.queue()), (long) payload.payload().size(), Long::sum);
          });
    }
    long messagesMax = 3 * BACKLOG + CONCURRENCY;
    assertBetween(messages, BACKLOG, messagesMax);
    assertBetween(outcomes, RECORDS, RECORDS + messagesMax);
    assertBetween(keys, RECORDS, RECORDS + messagesMax);
    assertBetween(bytes, (long) BACKLOG * LARGE.size(), messagesMax * (LARGE.size() + 1_024));
  }

  /** Some attack has reached the limit, and none has exceeded the bound. */
  private static void assertBetween(Map<String, Long> byQueue, long limit, long bound) {
    assertThat(byQueue.values().stream().mapToLong(Long::longValue).max().orElse(0))
        .as("%s", byQueue)
        .isBetween(limit, bound);
  }

  private static Consumer startQueue(VezClient root, String queue) {
    // The number of handlers does not bound a tenant's leases, because workers prefetch.
    Limits limits = Limits.of().backlog(BACKLOG).concurrency(CONCURRENCY);
    root.declareQueue(queue, Settings.of().perTenant(limits));
    return root.consume(queue, CONCURRENCY, HostileTenantIT::handle);
  }

  private static void handle(Job job) {
    if (job.tenant().equals(HOSTILE)) {
      throw new Permanent("invalid");
    }
  }

  /** Returns a client whose API key is bound to a tenant. */
  private static VezClient connect(Broker broker, String tenant) {
    VezClient root = broker.client().vez();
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
    return VezClient.of(broker.address(), broker.options().withApiKey(key.getKey()));
  }

  private static String unique() {
    return UUID.randomUUID().toString();
  }

  private static NewMessage.Builder delayed() {
    return NewMessage.newBuilder().setUniqueKey(unique()).setDelayMs(HOUR_MILLIS);
  }

  private static NewMessage.Builder replacing() {
    return delayed().setUniqueKey("same").setOnConflict(OnConflict.ON_CONFLICT_REPLACE);
  }

  private static NewMessage.Builder followUp(long timeoutMillis) {
    return NewMessage.newBuilder().setUniqueKey(unique()).setBatchTimeoutMs(timeoutMillis);
  }

  private static NewMessage.Builder everySecond() {
    return NewMessage.newBuilder()
        .setUniqueKey(unique())
        .setRepeat(Repeat.newBuilder().setEveryMs(1_000));
  }

  private static NewMessage.Builder rareCron(int i) {
    String cron = "%d %d 29 2 *".formatted(i % 60, i / 60);
    return everySecond().setRepeat(Repeat.newBuilder().setCron(cron).setZone("Europe/Berlin"));
  }

  /** Makes the calls of one attack, without the retries of a client library. */
  private static final class Attacker {
    private final VezServiceGrpc.VezServiceBlockingStub stub;
    private final Attack attack;
    private final Queue<String> errors = new ConcurrentLinkedQueue<>();
    private volatile boolean isRejected;

    Attacker(VezClient client, Attack attack) {
      stub = VezServiceGrpc.newBlockingStub(client.unwrap(Channel.class));
      this.attack = attack;
    }

    /** A single attacker continues for some rounds, which must not get it any further. */
    void attackUntilRejected() {
      long deadline = System.nanoTime() + PATIENCE.toNanos();
      for (int more = attack.threads == 1 ? 10 : 1; more > 0 && System.nanoTime() < deadline; ) {
        try {
          attack.round.run(this);
        } catch (StatusRuntimeException e) {
          note(e.getStatus().toString());
        }
        more -= isRejected ? 1 : 0;
      }
    }

    private void note(String error) {
      if (error.contains(attack.rejection)) {
        isRejected = true;
      } else if (errors.isEmpty()) {
        errors.add(error);
      }
    }

    private PublishRequest.Builder request(int count, IntFunction<NewMessage.Builder> message) {
      return PublishRequest.newBuilder()
          .setQueue(attack.queue)
          .addAllMessages(
              IntStream.range(0, count).mapToObj(i -> message.apply(i).build()).toList());
    }

    List<PublishResult> send(int count, IntFunction<NewMessage.Builder> message) {
      return send(request(count, message));
    }

    /** Returns the results of the messages that were accepted. */
    private List<PublishResult> send(PublishRequest.Builder request) {
      List<PublishResult> results = stub.publishMessages(request.build()).getResultsList();
      results.stream()
          .filter(PublishResult::hasFailure)
          .forEach(each -> note(each.getFailure().getMessage()));
      return results.stream().filter(each -> !each.hasFailure()).toList();
    }

    void publishDeadLetter() {
      send(request(40, _ -> delayed().setPayload(LARGE)).setQueue(attack.queue + ".dlq"));
    }

    /** Every 64th position needs a record of its own. */
    void sendWithRetryKey() {
      RetryKey.Builder retry = RetryKey.newBuilder().setKey(unique()).setWindowMs(HOUR_MILLIS);
      IntStream.range(0, 16).forEach(i -> retry.addPositions(64 * i));
      send(request(16, _ -> replacing()).setRetry(retry));
    }

    void sendAndCancel(IntFunction<NewMessage.Builder> message) {
      cancel(send(BACKLOG, message).stream().map(PublishResult::getUniqueKey).toList());
    }

    private void cancel(List<String> keys) {
      if (!keys.isEmpty()) {
        var _ =
            stub.cancel(
                CancelRequest.newBuilder().setQueue(attack.queue).addAllUniqueKeys(keys).build());
      }
    }

    void closeBatches() {
      for (PublishResult each : send(20, _ -> followUp(HOUR_MILLIS))) {
        BatchRef.Builder batch =
            BatchRef.newBuilder()
                .setQueue(attack.queue)
                .setUniqueKey(each.getUniqueKey())
                .setMessageId(each.getMessageId());
        var _ = stub.closeBatch(CloseBatchRequest.newBuilder().setBatch(batch).build());
      }
    }

    /** Once a lookup has been rejected, a cancellation wakes all the others at once. */
    void awaitDelayedMessage() {
      if (!isRejected) {
        send(1, _ -> replacing());
      }
      try {
        if (!isRejected) {
          var _ =
              stub.lookup(
                  LookupRequest.newBuilder()
                      .setQueue(attack.queue)
                      .setUniqueKey("same")
                      .setWaitMs(20_000)
                      .build());
        }
      } catch (StatusRuntimeException e) {
        note(e.getStatus().toString());
      }
      cancel(isRejected ? List.of("same") : List.of());
    }
  }
}
