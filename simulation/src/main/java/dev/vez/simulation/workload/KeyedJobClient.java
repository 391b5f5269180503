package dev.vez.simulation.workload;

import dev.vez.domain.command.ChangeSchedule;
import dev.vez.domain.config.Setting;
import dev.vez.domain.config.Settings;
import dev.vez.domain.config.SettingsChange;
import dev.vez.domain.config.Target;
import dev.vez.domain.hash.XxHash64;
import dev.vez.domain.id.MessageId;
import dev.vez.domain.message.Bytes;
import dev.vez.domain.message.LeasedMessage;
import dev.vez.domain.message.MessageMetadata;
import dev.vez.domain.message.OnConflict;
import dev.vez.domain.message.Recurrence;
import dev.vez.domain.message.WorkReport;
import dev.vez.domain.queue.stats.JobStatus;
import dev.vez.domain.record.JobDetails;
import dev.vez.domain.record.SweepTask;
import dev.vez.ports.api.CancelRequest;
import dev.vez.ports.api.JobKey;
import dev.vez.ports.api.Lookup;
import dev.vez.ports.api.PublishInput;
import dev.vez.ports.api.Purge;
import dev.vez.ports.api.QueueSummary;
import dev.vez.ports.api.Redrive;
import dev.vez.ports.delivery.Delivery;
import dev.vez.ports.delivery.MessageContent;
import dev.vez.ports.delivery.PublishOptions;
import dev.vez.ports.delivery.SettleInput;
import dev.vez.ports.delivery.Settlement;
import dev.vez.ports.delivery.Settlement.AckAndPublish.Next;
import dev.vez.ports.delivery.Verdict;
import dev.vez.ports.result.Result;
import dev.vez.simulation.audit.Event;
import dev.vez.simulation.audit.Invariant;
import dev.vez.simulation.cluster.ClusterView;
import dev.vez.simulation.world.SeededRandom;
import dev.vez.simulation.world.World;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SequencedMap;
import java.util.concurrent.CompletableFuture;

/**
 * Publishes schedules, empty batches, and jobs that keep their outcome under a few shared keys,
 * works on them, and looks them up by key and ID. Old and new releases declare schedules. It has
 * its own queue, because the runs of a schedule share their content. It checks the answers of
 * lookups itself; the ledgers check the log entries.
 */
final class KeyedJobClient {

  static final String QUEUE = "named-jobs";
  private static final List<String> TENANTS = List.of("acme", "zenith");
  private static final List<String> KEYS = List.of("a", "b", "c", "d");
  private static final List<String> DECLARED_KEYS = List.of("p", "q");
  private static final List<Recurrence> RULES =
      List.of(
          Recurrence.every(1_000),
          Recurrence.every(1_000),
          Recurrence.every(3_000),
          Recurrence.every(15_000),
          new Recurrence(0, "* * * * *", "Europe/Berlin"));
  private static final int RELEASES_MAX = 5;
  private static final long LEASE_MILLIS = 2_000;
  private static final long PAUSE_MICROS_MAX = 600_000;

  private final World world;
  private final ShortCalls calls;
  private final CheckedPublishes publishes;
  private final Scenario scenario;

  /** The accepted messages of each key that no later one has certainly replaced. */
  private final Map<String, List<MessageId>> accepted = new HashMap<>();

  /** When the client learned that a message was replaced, or acked, in nanoseconds. */
  private final Map<MessageId, Long> replacedAt = new HashMap<>();

  private final Map<MessageId, Long> ackedAt = new HashMap<>();

  /** The tenants of the jobs that the client has published or received, the newest last. */
  private final SequencedMap<MessageId, String> owners = new LinkedHashMap<>();

  /** The declarations of the releases so far. The oldest one has no schedules. */
  private final List<List<PublishInput.Message>> releases = new ArrayList<>(List.of(List.of()));

  /** A redrive brings older jobs back, so only some runs have them. */
  private final boolean redrives;

  /** Whether the oldest release returns without force in the end, which takes two minutes. */
  private final boolean rollsBack;

  private boolean hasQueue;

  KeyedJobClient(World world, ClusterView cluster, Scenario scenario) {
    this.world = world;
    this.calls = new ShortCalls(world, cluster);
    this.publishes = new CheckedPublishes(world, calls);
    this.scenario = scenario;
    this.redrives = chance().percent(50);
    this.rollsBack = chance().percent(25);
  }

  /** Whether other consumers must leave a queue to this client. */
  static boolean owns(String queue) {
    return queue.startsWith(QUEUE);
  }

  /** Continues until faults end. */
  void start() {
    if (scenario.has(Feature.SCHEDULES) || scenario.has(Feature.RESULTS)) {
      world.afterMicros(
          chance().between(1, PAUSE_MICROS_MAX),
          () -> {
            if (!world.faults().areOver()) {
              act();
              start();
            }
          });
    }
  }

  /**
   * Cancels the schedules and empties the queues. Returns whether no schedule or outcome is left.
   */
  boolean drain(List<QueueSummary> queues) {
    for (QueueSummary queue : queues) {
      if (owns(queue.name()) && queue.depth() > 0) {
        calls.receive(queue.name(), this::work);
      }
    }
    if (world.hasSchedulesOrOutcomes()) {
      TENANTS.forEach(tenant -> cancel(tenant, KEYS));
      if (scenario.has(Feature.REPAIRS)) {
        declare(releases.getFirst(), /* isForced= */ !rollsBack);
        TENANTS.forEach(tenant -> DECLARED_KEYS.forEach(key -> cancel(tenant, List.of(key))));
      }
    }
    return !world.hasSchedulesOrOutcomes();
  }

  private void act() {
    if (!hasQueue) {
      create();
      return;
    }
    if (chance().percent(60)) {
      calls.receive(QUEUE, this::work);
    }
    String tenant = chance().any(TENANTS);
    String key =
        chance().any(scenario.has(Feature.REPAIRS) && chance().percent(25) ? DECLARED_KEYS : KEYS);
    if (scenario.has(Feature.REPAIRS) && chance().percent(50)) {
      repair(tenant, key);
    }
    int dice = chance().between(0, 99);
    if (dice < 45) {
      for (int i = chance().skewed(1, 3); i > 0; i--) {
        PublishOptions options = drawOptions();
        publish(
            tenant,
            options.recurrence() != null && DECLARED_KEYS.contains(key)
                ? publishes.withKey(options, key)
                : withAnyKey(options));
      }
    } else if (dice < 65) {
      lookup(tenant, key);
    } else if (dice < 85 && !owners.isEmpty()) {
      callById();
    } else if (dice < 89 && redrives) {
      calls.call(node -> node.admin().redrive(Redrive.ofFila(QUEUE + ".dlq", 0)), _ -> {});
    } else if (dice < 94) {
      cancel(tenant, List.of(key));
    } else if (dice < 97) {
      purge();
    } else {
      cancelAll(tenant);
    }
  }

  private void purge() {
    Purge purge = new Purge(QUEUE, chance().percent(60) ? null : chance().any(TENANTS), 0);
    calls.call(node -> node.maintenance().purge(purge), _ -> {});
  }

  /**
   * Publishes the key of a running job, and sometimes purges just as the newer job gets its turn.
   */
  private void contend(String tenant, String key) {
    publish(tenant, publishes.withKey(drawOptions(), key));
    if (chance().percent(25)) {
      purge();
      calls.receive(QUEUE, this::work);
      publish(tenant, publishes.withKey(drawOptions(), key));
    }
  }

  private void repair(String tenant, String key) {
    String lane = chance().percent(70) ? "" : QueuePlan.laneName(chance().between(0, 2));
    int dice = chance().between(0, 11);
    if (dice < 4) {
      var filter =
          new SweepTask.Retry(lane.isEmpty() && chance().percent(50) ? null : tenant, lane, null);
      calls.call(node -> node.maintenance().retry(QUEUE, filter), _ -> {});
    } else if (dice < 8) {
      ChangeSchedule.Action action = chance().any(List.of(ChangeSchedule.Action.values()));
      calls.call(
          node -> node.maintenance().changeSchedule(new JobKey(QUEUE, tenant, key), action),
          _ -> {});
    } else if (dice < 9) {
      long millis = chance().skewed(0L, 3_000L);
      calls.call(node -> node.maintenance().pause(QUEUE, tenant, lane, millis), _ -> {});
    } else {
      deploy(tenant);
    }
  }

  /** A process of a new release or of an earlier one declares its schedules. */
  private void deploy(String tenant) {
    if (releases.size() < RELEASES_MAX && chance().percent(25)) {
      List<PublishInput.Message> schedules = new ArrayList<>(releases.getLast());
      for (String key : DECLARED_KEYS) {
        if (chance().percent(70)) {
          schedules.removeIf(it -> it.options().uniqueKey().equals(key));
          PublishOptions options =
              PublishOptions.NONE.with(0, drawRule()).withKey(key, OnConflict.FAIL);
          if (chance().percent(70)) {
            schedules.add(new PublishInput.Message(content(tenant), "", options));
          }
        }
      }
      releases.add(schedules);
    }
    declare(
        chance().percent(50) ? releases.getLast() : chance().any(releases), chance().percent(15));
  }

  private void declare(List<PublishInput.Message> schedules, boolean isForced) {
    PublishInput input = new PublishInput(QUEUE, schedules, world.nextNumber(), null);
    calls.call(node -> node.messaging().declareSchedules(input, isForced), _ -> {});
  }

  private void create() {
    Settings settings =
        publishes
            .withAnyBackoff(Settings.NONE)
            .with(Setting.ON_ENQUEUE, chance().percent(50) ? Scripts.BY_HEADERS : "")
            .with(Setting.MAX_ATTEMPTS, chance().between(redrives ? 1L : 2L, 3L))
            .with(Setting.KEEP_ORDER, chance().percent(40))
            .with(Setting.VISIBILITY_TIMEOUT, LEASE_MILLIS);
    SettingsChange change = SettingsChange.declare(Target.ofQueue(QUEUE), settings);
    calls.call(node -> node.settings().change(change, false), _ -> hasQueue = true);
  }

  /** Schedules and jobs mostly use different keys, or the schedules would soon hold all of them. */
  private PublishOptions withAnyKey(PublishOptions options) {
    if (options.keepMillis() > 0 && chance().percent(15)) {
      return options; // Only its ID leads to it.
    }
    List<String> usual = options.recurrence() == null ? KEYS.subList(0, 2) : KEYS.subList(2, 4);
    return publishes.withKey(options, chance().any(chance().percent(85) ? usual : KEYS));
  }

  private PublishOptions drawOptions() {
    if (scenario.has(Feature.BATCHES) && chance().percent(15)) {
      return PublishOptions.NONE.withBatch(null, chance().between(50L, 3_000L));
    }
    long ttlMillis = chance().percent(20) ? chance().skewed(1L, 3_000L) : PublishOptions.UNSET;
    if (scenario.has(Feature.SCHEDULES)
        && chance().percent(scenario.has(Feature.RESULTS) ? 40 : 90)) {
      return new PublishOptions(PublishOptions.UNSET, ttlMillis, "", 0).with(0, drawRule());
    }
    long delayMillis = chance().percent(25) ? chance().skewed(1L, 3_000L) : 0;
    boolean isKept = scenario.has(Feature.RESULTS) && chance().percent(85);
    return new PublishOptions(delayMillis, ttlMillis, "", 0)
        .with(isKept ? chance().between(1L, 8_000L) : 0, null);
  }

  private Recurrence drawRule() {
    Recurrence rule =
        chance().any(RULES).withCatchUp(chance().any(List.of(0L, 0L, 0L, 500L, 5_000L, 150_000L)));
    return scenario.has(Feature.JITTER)
        ? rule.withJitter(
            chance().any(List.of(0L, 500L, rule.isInterval() ? rule.everyMillis() : 5_000)))
        : rule;
  }

  private MessageContent content(String tenant) {
    MessageContent content =
        MessageContent.of(Map.of(Scripts.KEY, tenant), bytes("job " + world.nextNumber()))
            .withRequestedTenant(tenant);
    return LaneAdministrator.inAnyLane(publishes.withAnyType(content), scenario, chance());
  }

  private void publish(String tenant, PublishOptions options) {
    List<MessageId> ofKey =
        accepted.computeIfAbsent(tenant + options.uniqueKey(), _ -> new ArrayList<>());
    List<MessageId> older = List.copyOf(ofKey);
    publishes.publish(
        QUEUE,
        new PublishInput.Message(content(tenant), "", options),
        published -> {
          owners.put(published.id(), tenant);
          if (options.recurrence() == null && !options.uniqueKey().isEmpty() && !redrives) {
            older.forEach(id -> replacedAt.putIfAbsent(id, world.nowNanos()));
            ofKey.removeAll(older);
            ofKey.add(published.id());
          }
        });
  }

  /** Publishes a schedule again, or cancels its tenant, just as the schedule is due. */
  private void interfere(String tenant, String key, Recurrence rule, long dueNanos) {
    boolean isCancelling = chance().percent(30);
    for (int i = isCancelling ? 1 : 3; i > 0; i--) {
      world.afterMicros(
          Math.max(0, (dueNanos - world.nowNanos()) / 1_000 + chance().skewed(0, 20_000) - 1_000),
          () -> {
            if (world.faults().areOver()) {
              return;
            }
            if (isCancelling) {
              cancelAll(tenant);
            } else {
              publish(tenant, publishes.withKey(PublishOptions.NONE.with(0, rule), key));
            }
          });
    }
  }

  private void cancel(String tenant, List<String> keys) {
    calls.call(node -> node.messaging().cancel(new CancelRequest(QUEUE, tenant, keys)), _ -> {});
  }

  private void cancelAll(String tenant) {
    calls.call(node -> node.maintenance().cancelAll(QUEUE, tenant), _ -> {});
  }

  /** Looks up or cancels a recent job, with its tenant, another one, or none. */
  private void callById() {
    var job = chance().any(owners.reversed().entrySet().stream().limit(6).toList());
    MessageId id = job.getKey();
    String tenant =
        chance().percent(30) ? "" : chance().percent(60) ? job.getValue() : chance().any(TENANTS);
    if (chance().percent(35)) {
      publishes.cancel(QUEUE, tenant, id);
      return;
    }
    boolean isForeign = !tenant.isEmpty() && !tenant.equals(job.getValue());
    long calledAt = world.nowNanos();
    Lookup request =
        new Lookup(
            QUEUE,
            tenant,
            "",
            id.toString(),
            chance().percent(70) ? 0 : 3_000,
            new CompletableFuture<>(),
            /* isBound= */ false);
    calls.call(
        node -> node.messaging().lookup(request),
        status -> {
          MessageMetadata found = status.message();
          if (found != null && (isForeign || !found.id().equals(id))) {
            world.happened(
                new Event.Breached(
                    Invariant.ID_NAMES_ONE_JOB,
                    "A lookup of " + id + " for tenant " + tenant + " shows " + status));
          }
          judge(status, calledAt);
        });
  }

  private void lookup(String tenant, String key) {
    long calledAt = world.nowNanos();
    Lookup request = new Lookup(QUEUE, tenant, key, chance().percent(70) ? 0 : 3_000);
    calls.call(
        node -> node.messaging().lookup(request),
        status -> {
          judge(status, calledAt);
          if (request.waitMillis() == 0
              && status.details() instanceof JobDetails.Schedule schedule) {
            interfere(tenant, key, schedule.rule(), calledAt + status.dueInMillis() * 1_000_000);
          }
        });
  }

  private void judge(JobStatus status, long calledAt) {
    MessageMetadata message = status.message();
    if (message == null) {
      return;
    }
    MessageId id = message.id();
    boolean isSucceeded = status.state() == JobStatus.State.SUCCEEDED;
    if (replacedAt.getOrDefault(id, Long.MAX_VALUE) < calledAt
        && !status.isFinal()
        && status.state() != JobStatus.State.RUNNING) {
      breach("A lookup shows a replaced message that still waits: " + status);
    } else if (ackedAt.getOrDefault(id, Long.MAX_VALUE) < calledAt && !isSucceeded) {
      breach("A lookup does not show the ack of its message: " + status);
    } else if (!status.result().equals(isSucceeded ? reportOf(id) : Bytes.EMPTY)) {
      breach("A lookup shows a wrong result: " + status);
    } else if (status.details() instanceof JobDetails.Progress(var progress)
        && !progress.equals(reportOf(id))) {
      breach("A lookup shows the progress of another message: " + status);
    }
  }

  private void breach(String what) {
    world.happened(new Event.Breached(Invariant.OUTCOME_KEPT, what));
  }

  private void work(Delivery job) {
    MessageId id = job.message().id();
    if (job.progress().size() > 0 && !job.progress().equals(reportOf(id))) {
      breach("A job has received the progress of another message: " + job);
    }
    // A dead letter is delivered with additional headers.
    if (job.queue().equals(QUEUE)
        && XxHash64.of(job.content().encoded()) != job.message().payloadHash()) {
      world.happened(
          new Event.Breached(
              Invariant.MESSAGE_UNCHANGED, "A job has the content of another attempt: " + job));
    }
    String tenant = job.content().requestedTenant();
    owners.putLast(id, tenant);
    LeasedMessage lease = new LeasedMessage(id, job.lease());
    boolean isCalm = world.faults().areOver();
    if (!isCalm && chance().percent(50)) {
      settle(job, new Settlement.Extend(lease, LEASE_MILLIS, false, reportOf(id)), () -> {});
    }
    if (!isCalm && !job.uniqueKey().isEmpty() && chance().percent(25)) {
      contend(tenant, job.uniqueKey());
    }
    // Sometimes the lease expires first, so that the ack is late.
    world.afterMicros(
        isCalm ? 0 : chance().percent(30) ? chance().between(0, 2_000 * LEASE_MILLIS) : 1_000,
        () -> {
          if (!isCalm && chance().percent(30)) {
            settle(
                job,
                chance().percent(15)
                    ? new Settlement.Nack(lease, "", WorkReport.NONE, new Verdict.Snooze(2_000))
                    : publishes.nack(lease),
                () -> {});
          } else {
            ack(job, lease);
          }
        });
  }

  private void ack(Delivery job, LeasedMessage lease) {
    WorkReport report = new WorkReport(WorkReport.UNKNOWN, List.of(), reportOf(lease.id()));
    Runnable onSuccess =
        () -> {
          if (job.queue().equals(QUEUE)) {
            ackedAt.putIfAbsent(lease.id(), world.nowNanos());
          }
        };
    if (scenario.has(Feature.BATCHES) && !world.faults().areOver() && chance().percent(25)) {
      Next next =
          new Next(QUEUE, content(job.content().requestedTenant()), "", withAnyKey(drawOptions()));
      publishes.ack(
          job.queue(),
          new Settlement.AckAndPublish(lease, report, List.of(next), /* denial= */ null),
          answer -> {
            if (answer != null) {
              onSuccess.run();
            }
          });
    } else {
      settle(job, new Settlement.Ack(lease, report), onSuccess);
    }
  }

  private void settle(Delivery job, Settlement settlement, Runnable onAccepted) {
    SettleInput input = SettleInput.of(job.queue(), settlement);
    calls.call(
        node -> node.messaging().settle(input).thenApply(Result::single), _ -> onAccepted.run());
  }

  /** The progress and the result of a job identify it. */
  private static Bytes reportOf(MessageId id) {
    return bytes(id.toString());
  }

  private static Bytes bytes(String text) {
    return Bytes.wrap(text.getBytes(StandardCharsets.UTF_8));
  }

  private SeededRandom chance() {
    return world.chance();
  }
}
