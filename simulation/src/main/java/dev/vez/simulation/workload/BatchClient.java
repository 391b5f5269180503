package dev.vez.simulation.workload;

import dev.vez.domain.command.ChangeBatch;
import dev.vez.domain.config.Setting;
import dev.vez.domain.config.Settings;
import dev.vez.domain.config.SettingsChange;
import dev.vez.domain.config.Target;
import dev.vez.domain.id.MessageId;
import dev.vez.domain.message.Bytes;
import dev.vez.domain.message.LeasedMessage;
import dev.vez.domain.message.OnConflict;
import dev.vez.domain.message.WorkReport;
import dev.vez.ports.api.CancelRequest;
import dev.vez.ports.api.JobKey;
import dev.vez.ports.api.PublishInput;
import dev.vez.ports.api.Purge;
import dev.vez.ports.api.QueueSummary;
import dev.vez.ports.api.Redrive;
import dev.vez.ports.delivery.BatchKey;
import dev.vez.ports.delivery.Delivery;
import dev.vez.ports.delivery.MessageContent;
import dev.vez.ports.delivery.PublishOptions;
import dev.vez.ports.delivery.SettleInput;
import dev.vez.ports.delivery.Settled;
import dev.vez.ports.delivery.Settlement;
import dev.vez.ports.delivery.Settlement.AckAndPublish.Next;
import dev.vez.ports.delivery.Verdict;
import dev.vez.ports.result.Rejection;
import dev.vez.ports.result.Result;
import dev.vez.simulation.audit.Event;
import dev.vez.simulation.audit.Invariant;
import dev.vez.simulation.cluster.ClusterView;
import dev.vez.simulation.world.SeededRandom;
import dev.vez.simulation.world.World;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Opens, fills and closes batches under a few shared keys, and works on their jobs with acks that
 * publish further jobs and batches. It also cancels, replaces, purges and redrives them. It has its
 * own queues. The ledgers check the log entries; this client checks its answers and what its jobs
 * inherit.
 */
final class BatchClient {
  static final String PREFIX = "batched-";
  private static final List<String> QUEUES = List.of(PREFIX + "a", PREFIX + "b");

  /** Nobody purges or cancels the messages of this tenant, so they must be delivered. */
  private static final String CALM = "calm";

  /** The tenant that the script chooses for some messages. */
  private static final String BULK = "bulk";

  /** Header that marks the messages with an explicitly empty lane. */
  private static final String NO_LANE = "no-lane";

  private static final List<String> TENANTS = List.of("acme", "acme", CALM);
  private static final List<String> JOB_KEYS = List.of("j", "k");
  private static final List<String> BATCH_KEYS = List.of("v", "w", "x", "y", "z");
  private static final long LEASE_MILLIS = 2_000;
  private static final long PAUSE_MICROS_MAX = 400_000;

  private record Opened(String tenant, BatchKey batch) {}

  /** Whose turns a message takes. */
  private record Turn(String tenant, String lane) {}

  private final World world;
  private final Scenario scenario;
  private final ShortCalls calls;
  private final CheckedPublishes publishes;
  private final Set<String> created = new HashSet<>();
  private final List<Opened> opened = new ArrayList<>();

  /** Payloads that were delivered, that must be, and that must never be. */
  private final Set<Bytes> delivered = new HashSet<>();

  private final Set<Bytes> promised = new HashSet<>();
  private final Set<Bytes> refused = new HashSet<>();

  /** The expected turns of the messages of acks, by payload. */
  private final Map<Bytes, Turn> turns = new HashMap<>();

  BatchClient(World world, ClusterView cluster, Scenario scenario) {
    this.world = world;
    this.scenario = scenario;
    this.calls = new ShortCalls(world, cluster);
    this.publishes = new CheckedPublishes(world, calls);
  }

  /** Whether other consumers must leave a queue to this client. */
  static boolean owns(String queue) {
    return queue.startsWith(PREFIX);
  }

  /** Continues until faults end. */
  void start() {
    if (scenario.has(Feature.BATCHES)) {
      whileFaulty(
          chance().between(1, PAUSE_MICROS_MAX),
          () -> {
            act();
            start();
          });
    }
  }

  /** Empties the queues. Returns whether no follow-up waits: open batches time out. */
  boolean drain(List<QueueSummary> queues) {
    for (QueueSummary queue : queues) {
      if (owns(queue.name()) && queue.depth() > 0) {
        calls.receive(queue.name(), this::work);
      }
    }
    return !world.hasBatches();
  }

  /** Checks, once all queues are empty, that each ack has done what its answer said. */
  void finish() {
    if (!delivered.containsAll(promised)) {
      world.happened(
          new Event.Breached(
              Invariant.CHAINS_EXACT,
              "An ack has succeeded, but one of its messages was never delivered"));
    } else if (!Collections.disjoint(delivered, refused)) {
      world.happened(
          new Event.Breached(
              Invariant.CHAINS_EXACT, "An ack was refused, but one of its messages was delivered"));
    }
  }

  private void act() {
    if (created.size() < QUEUES.size()) {
      QUEUES.forEach(this::create);
      return;
    }
    calls.receive(chance().any(QUEUES) + (chance().percent(10) ? ".dlq" : ""), this::work);
    String tenant = chance().any(TENANTS);
    String queue = chance().any(QUEUES);
    int dice = chance().between(0, 99);
    if (dice < 35 || opened.isEmpty()) {
      open(queue, tenant, batchKey());
    } else if (dice < 60) {
      addMember(recent());
    } else if (dice < 73) {
      close(recent());
    } else if (dice < 78) {
      cancel(recent());
    } else if (dice < 90) {
      publish(tenant, job(queue), _ -> {});
    } else if (dice < 95) {
      cancel(queue, tenant, chance().any(chance().percent(70) ? JOB_KEYS : BATCH_KEYS));
    } else if (dice < 98) {
      calls.call(node -> node.admin().redrive(Redrive.ofFila(queue + ".dlq", 0)), _ -> {});
    } else {
      remove(queue, tenant);
    }
  }

  private void create(String queue) {
    Settings settings =
        publishes
            .withAnyBackoff(Settings.NONE)
            .with(Setting.KEEP_ORDER, chance().percent(25))
            .with(Setting.ON_ENQUEUE, queue.equals(QUEUES.getFirst()) ? Scripts.BY_HEADERS : "")
            .with(Setting.MAX_ATTEMPTS, 3L)
            .with(Setting.VISIBILITY_TIMEOUT, LEASE_MILLIS);
    SettingsChange change = SettingsChange.declare(Target.ofQueue(queue), settings);
    calls.call(node -> node.settings().change(change, false), _ -> created.add(queue));
  }

  private Opened recent() {
    return opened.get(opened.size() - chance().between(1, Math.min(4, opened.size())));
  }

  private void open(String queue, String tenant, String key) {
    Opened outer = opened.isEmpty() || chance().percent(60) ? null : recent();
    boolean isNested = outer != null && outer.tenant().equals(tenant);
    Draft followUp = followUp(queue, key).in(outer != null && isNested ? outer.batch() : null);
    publish(
        tenant,
        followUp,
        id -> {
          Opened batch =
              new Opened(
                  tenant, new BatchKey(queue, followUp.options().uniqueKey(), id.toString()));
          opened.add(batch);
          IntStream.range(0, chance().between(0, 3)).forEach(_ -> addMember(batch));
          if (chance().percent(60)) {
            whileFaulty(chance().skewed(1, 500_000), () -> close(batch));
          }
          if (scenario.has(Feature.REPAIRS) && chance().percent(30)) {
            whileFaulty(chance().skewed(1, 500_000), () -> repair(batch));
          }
          if (chance().percent(15)) {
            whileFaulty(chance().skewed(1, 500_000), () -> cancel(batch));
          }
        });
    if (chance().percent(25)) {
      // A purge or a cancellation at the moment of the timeout.
      long micros = followUp.options().batchTimeoutMillis() * 1_000 - chance().skewed(0, 20_000);
      whileFaulty(micros, () -> remove(queue, tenant));
    }
  }

  private void repair(Opened batch) {
    JobKey key = new JobKey(batch.batch().queue(), batch.tenant(), batch.batch().uniqueKey());
    MessageId id = MessageId.parse(batch.batch().messageId()).orElseThrow();
    ChangeBatch.Action action = chance().any(List.of(ChangeBatch.Action.values()));
    calls.call(node -> node.maintenance().changeBatch(key, id, action), _ -> {});
  }

  private void addMember(Opened batch) {
    publish(batch.tenant(), job(chance().any(QUEUES)).in(batch.batch()), _ -> {});
  }

  private void close(Opened batch) {
    if (chance().percent(15)) {
      remove(batch.batch().queue(), batch.tenant()); // The release may happen during the purge.
    }
    MessageId id = MessageId.parse(batch.batch().messageId()).orElseThrow();
    calls.ask(
        node -> node.messaging().closeBatch(batch.tenant(), batch.batch(), false),
        result -> {
          boolean isClosed = result instanceof Result.Accepted<?>;
          boolean isAborted = result instanceof Result.Rejected<?>(Rejection.BatchClosed _);
          if ((isClosed || isAborted) && !world.expected().allowsClose(id, isClosed)) {
            world.happened(
                new Event.Breached(
                    Invariant.BATCHES_EXACT,
                    "The close of " + batch + " was answered with " + result));
          }
        });
  }

  /** Cancels a batch, and often purges or restarts it while its members are still there. */
  private void cancel(Opened batch) {
    BatchKey key = batch.batch();
    if (chance().percent(35)) {
      cancel(key.queue(), batch.tenant(), key.uniqueKey());
    } else if (chance().percent(50)) {
      publishes.cancel(key.queue(), batch.tenant(), MessageId.parse(key.messageId()).orElseThrow());
    } else {
      calls.call(node -> node.messaging().closeBatch(batch.tenant(), key, true), _ -> {});
    }
    whileFaulty(
        chance().skewed(1, 200_000),
        () -> {
          if (chance().percent(30)) {
            remove(key.queue(), batch.tenant());
          } else if (chance().percent(50)) {
            open(key.queue(), batch.tenant(), key.uniqueKey());
          }
        });
  }

  private void cancel(String queue, String tenant, String key) {
    calls.call(
        node -> node.messaging().cancel(new CancelRequest(queue, tenant, List.of(key))), _ -> {});
  }

  private void remove(String queue, String tenant) {
    if (tenant.equals(CALM)) {
      return;
    }
    if (chance().percent(50)) {
      calls.call(node -> node.maintenance().cancelAll(queue, tenant), _ -> {});
    } else {
      calls.call(node -> node.maintenance().purge(new Purge(queue, tenant, 0)), _ -> {});
    }
  }

  private void work(Delivery job) {
    delivered.add(job.content().payload());
    Turn expected = turns.get(job.content().payload());
    if (expected != null && !expected.equals(new Turn(job.tenant(), job.message().lane().name()))) {
      world.happened(
          new Event.Breached(
              Invariant.CHAINS_EXACT,
              "The message of an ack should have "
                  + expected
                  + ", but has tenant "
                  + job.tenant()
                  + " and "
                  + job.message().lane()));
    }
    LeasedMessage lease = new LeasedMessage(job.message().id(), job.lease());
    if (world.faults().areOver()) {
      settle(job, new Settlement.Ack(lease));
      return;
    }
    String tenant = job.content().requestedTenant();
    if (!job.uniqueKey().isEmpty() && chance().percent(40)) {
      if (chance().percent(20)) {
        cancel(job.queue(), tenant, job.uniqueKey());
      } else if (chance().percent(20)) {
        publishes.cancel(job.queue(), tenant, lease.id());
      } else {
        publish(
            tenant,
            keyed(job.queue(), job.uniqueKey()).in(chance().percent(50) ? job.batch() : null),
            _ -> {});
      }
    }
    // Sometimes the lease expires first, so that the ack is late.
    world.afterMicros(
        chance().percent(15)
            ? chance().between(0, 2_000 * LEASE_MILLIS)
            : chance().skewed(1, 200_000),
        () -> {
          int dice = world.faults().areOver() ? 0 : chance().between(0, 99);
          if (dice < 40) {
            settle(job, new Settlement.Ack(lease));
          } else if (dice < 60) {
            Verdict verdict =
                dice < 50
                    ? new Verdict.Permanent()
                    : new Verdict.RetryAfter(chance().skewed(0L, 500L));
            settle(
                job,
                chance().percent(30)
                    ? publishes.nack(lease)
                    : new Settlement.Nack(lease, "failed", WorkReport.NONE, verdict));
            if (chance().percent(40)) {
              // This ack is late too, or the job returns while the scripts run.
              whileFaulty(chance().skewed(0, 100_000), () -> ackAndPublish(job, lease));
            }
          } else {
            IntStream.range(0, dice < 90 ? 1 : 2).forEach(_ -> ackAndPublish(job, lease));
          }
        });
  }

  private void ackAndPublish(Delivery job, LeasedMessage lease) {
    List<Draft> drafts = new ArrayList<>();
    BatchKey batch = job.batch();
    do {
      String queue = chance().any(QUEUES);
      boolean keepsKey = JOB_KEYS.contains(job.uniqueKey()) && chance().percent(40);
      Draft draft =
          keepsKey
              ? keyed(job.queue(), job.uniqueKey())
              : chance().percent(20) ? followUp(queue, batchKey()) : job(queue);
      drafts.add(draft.in(chance().percent(80) ? batch : null));
      if (draft.options().batchTimeoutMillis() > 0) {
        batch = new BatchKey(queue, draft.options().uniqueKey(), "");
      }
    } while (chance().percent(30));
    String tenant = job.content().requestedTenant();
    List<Next> publish =
        drafts.stream()
            .map(each -> new Next(each.queue(), content(tenant), "", each.options()))
            .toList();
    publish.forEach(each -> turns.put(each.content().payload(), turnOf(each, job)));
    publishes.ack(
        job.queue(),
        new Settlement.AckAndPublish(lease, WorkReport.NONE, publish, /* denial= */ null),
        answer -> {
          for (Next each : publish) {
            if (answer != Settled.APPLIED) {
              refused.add(each.content().payload());
            } else if (tenant.equals(CALM) && lasts(each.options())) {
              promised.add(each.content().payload());
            }
          }
        });
  }

  private static boolean lasts(PublishOptions options) {
    return options.uniqueKey().isEmpty() && options.ttlMillis() == 0 && options.batch() == null;
  }

  private static Turn turnOf(Next next, Delivery job) {
    Map<String, String> headers = next.content().headers();
    String lane = next.content().lane();
    return new Turn(
        next.queue().equals(QUEUES.getFirst())
            ? headers.getOrDefault(Scripts.KEY, "")
            : job.tenant(),
        lane.isEmpty() && !headers.containsKey(NO_LANE) ? job.message().lane().name() : lane);
  }

  private void settle(Delivery job, Settlement settlement) {
    calls.call(node -> node.messaging().settle(SettleInput.of(job.queue(), settlement)), _ -> {});
  }

  private void publish(String tenant, Draft draft, Consumer<MessageId> onStored) {
    PublishInput.Message message =
        new PublishInput.Message(content(tenant).withRequestedTenant(tenant), "", draft.options());
    publishes.publish(draft.queue(), message, published -> onStored.accept(published.id()));
  }

  /** A message without its content. */
  private record Draft(String queue, PublishOptions options) {
    Draft in(@Nullable BatchKey batch) {
      return new Draft(queue, options.withBatch(batch, options.batchTimeoutMillis()));
    }
  }

  private Draft job(String queue) {
    return keyed(
        queue,
        chance().percent(40) ? chance().any(chance().percent(85) ? JOB_KEYS : BATCH_KEYS) : "");
  }

  private String batchKey() {
    return chance().any(chance().percent(90) ? BATCH_KEYS : JOB_KEYS);
  }

  private Draft keyed(String queue, String key) {
    long delayMillis = chance().percent(20) ? chance().skewed(1L, 2_000L) : 0;
    long ttlMillis = chance().percent(10) ? chance().skewed(1L, 2_000L) : 0;
    boolean wantsHandle = chance().percent(15);
    long keepMillis = wantsHandle || !key.isEmpty() ? keepMillis() : 0;
    PublishOptions options =
        new PublishOptions(
            delayMillis,
            ttlMillis,
            "",
            0,
            keepMillis,
            null,
            null,
            0,
            OnConflict.FAIL,
            wantsHandle,
            null);
    return new Draft(queue, key.isEmpty() ? options : publishes.withKey(options, key));
  }

  private Draft followUp(String queue, String key) {
    long timeoutMillis =
        chance().percent(30) ? chance().between(50L, 500L) : chance().between(500L, 10_000L);
    return new Draft(
        queue,
        publishes.withKey(
            PublishOptions.NONE.with(keepMillis(), null).withBatch(null, timeoutMillis), key));
  }

  private long keepMillis() {
    return scenario.has(Feature.RESULTS) ? chance().skewed(0L, 3_000L) : 0;
  }

  /** Each payload is unique, even if an ack is repeated. */
  private MessageContent content(String tenant) {
    byte[] payload = ("step " + world.nextNumber()).getBytes(StandardCharsets.UTF_8);
    Map<String, String> headers = new TreeMap<>();
    headers.put(Scripts.KEY, chance().percent(15) ? BULK : tenant);
    if (chance().percent(10)) {
      headers.put(NO_LANE, "");
      return MessageContent.of(headers, Bytes.wrap(payload)).withLane("");
    }
    return LaneAdministrator.inAnyLane(
        publishes.withAnyType(MessageContent.of(headers, Bytes.wrap(payload))), scenario, chance());
  }

  private void whileFaulty(long afterMicros, Runnable task) {
    world.afterMicros(
        afterMicros,
        () -> {
          if (!world.faults().areOver()) {
            task.run();
          }
        });
  }

  private SeededRandom chance() {
    return world.chance();
  }
}
