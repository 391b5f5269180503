package dev.vez.simulation.world;

import dev.vez.domain.codec.RecordCodec;
import dev.vez.domain.config.GroupSettings;
import dev.vez.domain.config.Setting;
import dev.vez.domain.config.TenantSettings;
import dev.vez.domain.hash.Digest;
import dev.vez.domain.id.MessageId;
import dev.vez.domain.id.MessagePosition;
import dev.vez.domain.id.QueueId;
import dev.vez.domain.message.LaneRef;
import dev.vez.domain.message.MessageMetadata;
import dev.vez.domain.message.MessageTraits;
import dev.vez.domain.message.Place;
import dev.vez.domain.message.RowKind;
import dev.vez.domain.message.Tracking;
import dev.vez.domain.queue.QueueStateMachine;
import dev.vez.domain.queue.stats.DeliveryStatus;
import dev.vez.domain.record.ApiKeyRecord;
import dev.vez.domain.record.AuthenticationRecord;
import dev.vez.domain.record.CatalogueRecord;
import dev.vez.domain.record.ConfigRecord;
import dev.vez.domain.record.ConsumerRecord;
import dev.vez.domain.record.DelayedMessageRecord;
import dev.vez.domain.record.DigestRecord;
import dev.vez.domain.record.DirectoryRecord;
import dev.vez.domain.record.FailureHistoryRecord;
import dev.vez.domain.record.FenceRecord;
import dev.vez.domain.record.FlowLimits;
import dev.vez.domain.record.FlowRecord;
import dev.vez.domain.record.GroupRecord;
import dev.vez.domain.record.IdempotencyKeyCheckRecord;
import dev.vez.domain.record.IdempotencyKeyDeadlineRecord;
import dev.vez.domain.record.IdempotencyKeyRecord;
import dev.vez.domain.record.JobDetails;
import dev.vez.domain.record.JobRecord;
import dev.vez.domain.record.LaneMessageRecord;
import dev.vez.domain.record.LaneRecord;
import dev.vez.domain.record.LaneTimerRecord;
import dev.vez.domain.record.LeaseRecord;
import dev.vez.domain.record.MemberRecord;
import dev.vez.domain.record.MessageRecord;
import dev.vez.domain.record.Mutation;
import dev.vez.domain.record.PayloadRecord;
import dev.vez.domain.record.QueueRecord;
import dev.vez.domain.record.RecordKey;
import dev.vez.domain.record.SchedulesRecord;
import dev.vez.domain.record.SettingsRecord;
import dev.vez.domain.record.SharedLimitRecord;
import dev.vez.domain.record.StateReader;
import dev.vez.domain.record.StateRecord;
import dev.vez.domain.record.TenantSettingsRecord;
import dev.vez.domain.record.UniqueKeyRecord;
import dev.vez.ports.storage.InMemoryStateStore;
import dev.vez.simulation.audit.RecountResult;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** Verifies a store by counting its records. */
final class Recount {

  /** No message is charged again before this time. */
  private static final long UNCHARGED_MICROS_MAX = 10_000;

  /** More than any turn allows with the weights in use. */
  private static final long DEBT_MICROS_MAX = 100_000;

  private static final int KEYS_MAX = 1_000;

  private record Published(QueueId queue, MessagePosition position) {}

  private record FlowOf(QueueId queue, String key) {}

  /**
   * A tracked job, and where its record must lead.
   *
   * @param mustBeNewest whether no newer job can have taken its unique key
   */
  private record Tracked(
      MessageTraits traits,
      String tenant,
      Place place,
      MessagePosition position,
      boolean mustBeNewest) {}

  private final RecordCodec codec = new RecordCodec();
  private final Set<QueueId> queues = new HashSet<>();

  /** When a follow-up was last released. One released during dispatch waits for the next tick. */
  private final Map<QueueId, Long> releasedMillis = new HashMap<>();

  private final Set<QueueId> withCredit = new HashSet<>();
  private @Nullable GroupRecord group;
  private final Map<Published, Integer> copies = new HashMap<>();

  /**
   * Queue by the position of a message's publish. The message keeps that position when it moves.
   */
  private final Map<MessagePosition, QueueId> homes = new HashMap<>();

  private final Set<Published> payloads = new HashSet<>();
  private final Map<FlowOf, Long> waiting = new HashMap<>();
  private final Map<FlowOf, Long> inLanes = new HashMap<>();
  private final Map<FlowOf, Long> lanes = new HashMap<>();
  private final Map<FlowOf, Long> leased = new HashMap<>();
  private final Map<FlowOf, Long> delayed = new HashMap<>();
  private final Map<FlowOf, FlowRecord> flows = new HashMap<>();

  private final Map<FlowOf, TenantSettingsRecord> settings = new HashMap<>();

  private final Map<String, SharedLimitRecord> buckets = new HashMap<>();
  private final List<LeaseRecord> leases = new ArrayList<>();

  /** Active leases whose worker time is charged. */
  private final List<LeaseRecord> running = new ArrayList<>();

  private final Map<RecordKey, UniqueKeyRecord> uniqueKeys = new HashMap<>();
  private final Map<RecordKey, JobRecord> jobs = new HashMap<>();
  private final Map<RecordKey.OfJob, Tracked> tracked = new HashMap<>();
  private final Set<QueueId> cancelling = new HashSet<>();

  private final List<String> misplaced = new ArrayList<>();
  private Digest kept = Digest.ZERO;
  private Digest counted = Digest.ZERO;

  /** Number of leases that the last entry has ended, after it charged running ones. */
  private final long ended;

  private Recount(List<Mutation> last) {
    ended =
        last.stream().filter(each -> each instanceof Mutation.Remove(RecordKey.OfLease _)).count();
  }

  /**
   * Verifies a store.
   *
   * @param last what the last entry has written
   */
  static RecountResult of(InMemoryStateStore store, List<Mutation> last) {
    Recount recount = new Recount(last);
    List<StateRecord> records = store.image().all();
    records.forEach(recount::count);
    recount.compare();
    return new RecountResult(
        recount.kept.equals(recount.counted),
        recount.misplaced,
        recount.idle(),
        recount.uncharged(),
        recount.misexplained(store));
  }

  /** Returns running messages and debts that queues which are fair by time have not charged. */
  private List<String> uncharged() {
    GroupRecord settled = group;
    if (settled == null) {
      return List.of();
    }
    List<String> uncharged = new ArrayList<>();
    if (running.size() + ended <= settled.settings().expiriesPerEntryMax()) {
      // Otherwise, a later entry may charge the rest.
      for (LeaseRecord lease : running) {
        long elapsed = settled.logTimeMicros() - lease.startMicros();
        // If a lease ends a whole number of milliseconds after the log time, this entry has
        // extended it. It may have expired before, so only the next entry charges it.
        boolean isExtended = (lease.deadlineMicros() - settled.logTimeMicros()) % 1_000 == 0;
        if (!isExtended
            && isByTime(lease.queue(), lease.id().index())
            && elapsed >= Math.max(UNCHARGED_MICROS_MAX, lease.chargedMicros())
            && lease.chargedMicros() < lease.deadlineMicros() - lease.startMicros()) {
          uncharged.add(
              "lease %s has lasted for %d us, but only %d are charged"
                  .formatted(lease.id(), elapsed, lease.chargedMicros()));
        }
      }
    }
    for (FlowRecord flow : flows.values()) {
      if (isByTime(flow.queue(), Long.MAX_VALUE)
          && flow.round() != 0
          && flow.deficit() < -DEBT_MICROS_MAX * settled.settings().quantum()) {
        uncharged.add(
            "tenant %s of queue %s owes %d us, but waits for no later round"
                .formatted(flow.tenant(), flow.queue(), -flow.deficit()));
      }
    }
    return uncharged;
  }

  /** Whether a queue is fair by time, and charges leases of this log index. */
  private boolean isByTime(QueueId queue, long index) {
    TenantSettingsRecord each = settings.get(new FlowOf(queue, TenantSettings.EACH_TENANT));
    return each != null && each.settings().isFairByTime() && index >= each.rounds().sinceIndex();
  }

  /** Compares what the broker says about waiting tenants with their records. */
  private List<String> misexplained(StateReader store) {
    List<String> misexplained = new ArrayList<>();
    GroupRecord current = group;
    if (current != null && !(waiting.isEmpty() && inLanes.isEmpty())) {
      QueueStateMachine machine = QueueStateMachine.recover(store, 1, current.machineVersion());
      for (QueueId queue : queues) {
        machine.queries().deliveryStatus(queue, null, KEYS_MAX).stream()
            .flatMap(status -> status.tenants().stream())
            .filter(
                tenant -> isWrong(tenant.reason(), flows.get(new FlowOf(queue, tenant.tenant()))))
            .forEach(tenant -> misexplained.add("queue " + queue + " says " + tenant));
        long wanted = machine.queries().load(queue, 0).workersWanted();
        long running = 0;
        long unblocked = 0;
        long pending = 0;
        for (FlowRecord flow : flows.values()) {
          if (flow.queue().equals(queue)) {
            DeliveryStatus.WaitReason reason = reason(flow);
            running += flow.leased();
            long ofFlow = flow.pending() + flow.lanes().waiting();
            pending += ofFlow;
            unblocked += reason == null || reason == DeliveryStatus.WaitReason.TURN ? ofFlow : 0;
          }
        }
        if (pending > 0
            && (machine.queries().counts(queue).orElseThrow().pending() != pending
                || machine.queries().isDrained(queue))) {
          misexplained.add(
              "queue " + queue + " does not report its " + pending + " pending messages");
        }
        if (wanted < running || wanted > running + unblocked) {
          misexplained.add(
              "queue %s wants %d workers for %d running and %d unblocked messages"
                  .formatted(queue, wanted, running, unblocked));
        }
      }
    }
    return misexplained;
  }

  private boolean isWrong(DeliveryStatus.WaitReason told, @Nullable FlowRecord flow) {
    if (flow == null) {
      return false;
    }
    if (flow.pending() == 0) {
      return told != DeliveryStatus.WaitReason.LANES;
    }
    DeliveryStatus.WaitReason reason = reason(flow);
    if (told == DeliveryStatus.WaitReason.WORKER_TIME) {
      return (reason != null && reason != DeliveryStatus.WaitReason.TURN)
          || !isByTime(flow.queue(), Long.MAX_VALUE);
    }
    return reason != null && reason != told;
  }

  /** Returns what a flow waits for; null if its records alone do not say that. */
  private DeliveryStatus.@Nullable WaitReason reason(FlowRecord flow) {
    TenantSettingsRecord each = settings.get(new FlowOf(flow.queue(), TenantSettings.EACH_TENANT));
    TenantSettingsRecord own = settings.get(new FlowOf(flow.queue(), flow.tenant()));
    if (own != null && own.settings().isPaused()) {
      return DeliveryStatus.WaitReason.PAUSED;
    }
    long limit = own == null ? Setting.UNSET : own.settings().concurrency();
    if (limit == Setting.UNSET && each != null) {
      limit = each.settings().concurrency();
    }
    if (limit != Setting.UNSET && flow.leased() >= limit) {
      return DeliveryStatus.WaitReason.CONCURRENCY;
    }
    return !flow.isInWaitList() && flow.limits().equals(FlowLimits.NONE)
        ? DeliveryStatus.WaitReason.TURN
        : null;
  }

  private void count(StateRecord record) {
    counted = counted.plus(codec.hash(record));
    switch (record) {
      case DigestRecord digest -> kept = kept.plus(digest.sum());
      case QueueRecord queue -> {
        queues.add(queue.id());
        if (StopRules.cancellationIn(queue) != null) {
          cancelling.add(queue.id());
        }
      }
      case MessageRecord message -> {
        copies.merge(
            new Published(message.queue(), message.message().published()), 1, Integer::sum);
        waiting.merge(new FlowOf(message.queue(), message.tenant()), 1L, Long::sum);
        LaneRef lane = message.message().lane();
        noteWaiting(
            message.queue(),
            message.tenant(),
            Place.pendingOf(message.message()),
            lane.isActive() ? lane.position() : message.position(),
            message.message());
      }
      case LaneMessageRecord(var queue, var key, var message) -> {
        copies.merge(new Published(queue, message.published()), 1, Integer::sum);
        inLanes.merge(new FlowOf(queue, key), 1L, Long::sum);
        noteWaiting(queue, key, Place.pendingOf(message), message.lane().position(), message);
      }
      case LaneRecord lane -> lanes.merge(new FlowOf(lane.queue(), lane.tenant()), 1L, Long::sum);
      case LeaseRecord lease -> {
        leases.add(lease);
        copies.merge(new Published(lease.queue(), lease.message().published()), 1, Integer::sum);
        leased.merge(new FlowOf(lease.queue(), lease.tenant()), 1L, Long::sum);
        if (lease.state() == LeaseRecord.State.ACTIVE) {
          running.add(lease);
        }
        MessageMetadata message = lease.message();
        track(
            lease.queue(),
            message.id(),
            new Tracked(
                message.traits(),
                lease.tenant(),
                Place.pendingOf(message),
                lease.position(),
                !lease.isLast()));
      }
      case DelayedMessageRecord away -> {
        copies.merge(new Published(away.queue(), away.message().published()), 1, Integer::sum);
        delayed.merge(new FlowOf(away.queue(), away.tenant()), 1L, Long::sum);
        noteWaiting(away.queue(), away.tenant(), away.place(), away.position(), away.message());
      }
      case PayloadRecord payload ->
          payloads.add(new Published(payload.queue(), payload.published()));
      case FlowRecord flow -> flows.put(new FlowOf(flow.queue(), flow.tenant()), flow);
      case GroupRecord ofGroup -> group = ofGroup;
      case ConsumerRecord consumer -> {
        if (consumer.creditUpTo() > consumer.delivered()) {
          withCredit.add(consumer.queue());
        }
      }
      case SharedLimitRecord bucket -> {
        buckets.put(bucket.sharedLimit(), bucket);
      }
      case TenantSettingsRecord ofKey ->
          settings.put(new FlowOf(ofKey.queue(), ofKey.tenant()), ofKey);
      case UniqueKeyRecord key -> uniqueKeys.put(key.key(), key);
      case JobRecord job -> jobs.put(job.key(), job);
      case CatalogueRecord _,
          FailureHistoryRecord _,
          LaneTimerRecord _,
          IdempotencyKeyRecord _,
          IdempotencyKeyCheckRecord _,
          IdempotencyKeyDeadlineRecord _,
          SchedulesRecord _,
          SettingsRecord _,
          ConfigRecord _,
          ApiKeyRecord _,
          AuthenticationRecord _,
          DirectoryRecord _,
          FenceRecord _,
          MemberRecord _ -> {}
    }
  }

  private void noteWaiting(
      QueueId queue,
      String tenant,
      Place place,
      MessagePosition position,
      MessageMetadata message) {
    MessageTraits traits = message.traits();
    if (traits.counts() != null) {
      releasedMillis.merge(queue, message.publishedAtMillis(), Math::max);
    }
    // A redrive takes the key of a job that has expired or was cancelled, and leaves that job.
    boolean mustBeNewest =
        place.kind() != RowKind.RESULT && traits.expiresMicros() == 0 && traits.batch() == null;
    track(queue, message.id(), new Tracked(traits, tenant, place, position, mustBeNewest));
  }

  private void track(QueueId queue, MessageId id, Tracked job) {
    MessageTraits traits = job.traits();
    if ((traits.tracking() != null || !traits.uniqueKey().isEmpty() || traits.keepMillis() > 0)
        && tracked.put(new RecordKey.OfJob(queue, id), job) != null) {
      misplaced.add("two jobs of queue " + queue + " have the ID " + id);
    }
  }

  /** Returns queues that could deliver messages, although the entry has left no scheduling work. */
  private List<String> idle() {
    GroupRecord settled = group;
    if (settled == null || !settled.turn().equals(QueueId.NONE)) {
      return List.of();
    }
    Map<QueueId, Long> leasedOf = perQueue(leased);
    long inFlight = leasedOf.values().stream().mapToLong(Long::longValue).sum();
    List<String> idle = new ArrayList<>();
    perQueue(deliverable())
        .forEach(
            (queue, count) -> {
              if (withCredit.contains(queue)
                  && releasedMillis.getOrDefault(queue, -1L) != settled.logTimeMicros() / 1_000
                  && mayLease(leasedOf.getOrDefault(queue, 0L), inFlight, settled)) {
                idle.add("queue " + queue + " has " + count + " messages and a consumer");
              }
            });
    return idle;
  }

  /** Whether a queue can certainly have another lease. */
  private boolean mayLease(long ofQueue, long ofGroup, GroupRecord settled) {
    GroupSettings settings = settled.settings();
    int max = settings.leasesPerGroupMax();
    return (2 * ofQueue < max - ofGroup || ofQueue * queues.size() < max)
        && ofQueue < settings.leasesPerQueueMax();
  }

  /**
   * Returns the pending messages that are not throttled and whose tenants are below their
   * concurrency limit.
   */
  private Map<FlowOf, Long> deliverable() {
    Map<FlowOf, Long> result = new HashMap<>(waiting);
    result
        .keySet()
        .removeIf(
            key -> {
              FlowRecord flow = flows.get(key);
              return flow != null && (waitsForSharedLimit(flow) || isAtLimit(flow));
            });
    return result;
  }

  /**
   * Whether a flow waits for limits of which one has no capacity, or for capacity that is kept for
   * another flow.
   */
  private boolean waitsForSharedLimit(FlowRecord flow) {
    if (!flow.isInWaitList()) {
      return false;
    }
    List<String> needed = flow.limits().needed();
    return (needed.isEmpty() ? List.of(flow.waitsAt()) : needed).stream().anyMatch(this::isFull)
        || flows.values().stream().anyMatch(other -> other.limits().isStarved());
  }

  private boolean isFull(String sharedLimit) {
    SharedLimitRecord bucket = buckets.get(sharedLimit);
    if (bucket == null) {
      return false;
    }
    long occupied =
        leases.stream()
            .filter(lease -> lease.id().index() >= bucket.slotsSince())
            .filter(lease -> lease.message().sharedLimits().contains(sharedLimit))
            .count();
    return (!bucket.hasNoRate() && bucket.tokensMicros() < SharedLimitRecord.MICROS)
        || (bucket.concurrency() != Setting.UNSET && occupied >= bucket.concurrency())
        || bucket.pausedUntilMicros() > 0;
  }

  private boolean isAtLimit(FlowRecord flow) {
    TenantSettingsRecord each = settings.get(new FlowOf(flow.queue(), TenantSettings.EACH_TENANT));
    TenantSettingsRecord own = settings.get(new FlowOf(flow.queue(), flow.tenant()));
    if (each != null && flow.isParked() && flow.ringPosition().compareTo(each.releaseUpTo()) <= 0) {
      // A later entry checks whether the flow is still at its limit.
      return true;
    }
    if (flow.isParked() && flow.limits().checkAtMicros() > 0) {
      return true;
    }
    long limit = own == null ? Setting.UNSET : own.settings().concurrency();
    if (limit == Setting.UNSET && each != null) {
      limit = each.settings().concurrency();
    }
    return (each != null && each.settings().isPaused())
        || (own != null && own.settings().isPaused())
        || (limit != Setting.UNSET && flow.leased() >= limit);
  }

  private static Map<QueueId, Long> perQueue(Map<FlowOf, Long> counts) {
    Map<QueueId, Long> sums = new TreeMap<>();
    counts.forEach((flow, count) -> sums.merge(flow.queue(), count, Long::sum));
    return sums;
  }

  private void compareJobs() {
    tracked.forEach(
        (id, job) -> {
          JobRecord record = jobs.remove(id);
          if (record == null || !matches(record, job)) {
            misplaced.add("the record of " + job + " is " + record);
          }
          String uniqueKey = job.traits().uniqueKey();
          UniqueKeyRecord key = uniqueKeys.get(new RecordKey.OfUniqueKey(id.queue(), uniqueKey));
          if (!uniqueKey.isEmpty()
              && job.mustBeNewest()
              && !cancelling.contains(id.queue())
              && (key == null || !key.newest().equals(id.id()))) {
            misplaced.add("the key record of " + job + " is " + key);
          }
        });
    jobs.values().forEach(record -> misplaced.add("there is no job for " + record));
    for (UniqueKeyRecord key : uniqueKeys.values()) {
      Tracked job = tracked.get(new RecordKey.OfJob(key.queue(), key.newest()));
      if (job == null || !job.traits().uniqueKey().equals(key.uniqueKey())) {
        misplaced.add(key + " leads to " + job);
      }
    }
  }

  private static boolean matches(JobRecord record, Tracked job) {
    Tracking tracking = job.traits().tracking();
    return tracking != null
        && record.owner().equals(tracking.owner())
        && record.tenant().equals(job.tenant())
        && record.place().equals(job.place())
        && record.position().equals(job.position())
        && switch (record.details()) {
          case JobDetails.Batch _ -> job.place().kind() == RowKind.FOLLOW_UP;
          case JobDetails.Schedule _ -> job.place().kind() == RowKind.SCHEDULE;
          case JobDetails.Outcome _ -> job.place().kind() == RowKind.RESULT;
          case JobDetails.None _, JobDetails.Progress _ ->
              job.place().kind() == RowKind.MESSAGE || job.place().kind() == RowKind.BLOCKED;
        };
  }

  private void compare() {
    compareJobs();
    copies.forEach(
        (message, count) -> {
          QueueId other = homes.put(message.position(), message.queue());
          if (other != null) {
            misplaced.add(
                "the message at "
                    + message.position()
                    + " is in queues "
                    + other
                    + " and "
                    + message.queue());
          }
          if (count != 1) {
            misplaced.add("the message at " + message.position() + " is in " + count + " places");
          }
          if (!payloads.contains(message)) {
            misplaced.add("the message at " + message.position() + " has no payload");
          }
          if (!queues.contains(message.queue())) {
            misplaced.add("the message at " + message.position() + " has no queue");
          }
        });
    payloads.stream()
        .filter(payload -> !copies.containsKey(payload))
        .forEach(
            payload -> misplaced.add("the payload at " + payload.position() + " has no message"));
    flows.forEach(
        (key, flow) -> {
          if (flow.pending() != waiting.getOrDefault(key, 0L)
              || flow.leased() != leased.getOrDefault(key, 0L)
              || flow.lanes().lanes() != lanes.getOrDefault(key, 0L)
              || flow.lanes().waiting() != inLanes.getOrDefault(key, 0L)
              || flow.delayed() != delayed.getOrDefault(key, 0L)) {
            misplaced.add("a flow of queue " + key.queue() + " has wrong counts");
          }
        });
    Set<FlowOf> unknown = new HashSet<>(waiting.keySet());
    unknown.addAll(leased.keySet());
    unknown.addAll(lanes.keySet());
    unknown.addAll(delayed.keySet());
    unknown.removeAll(flows.keySet());
    unknown.forEach(key -> misplaced.add("messages of queue " + key.queue() + " have no flow"));
  }
}
