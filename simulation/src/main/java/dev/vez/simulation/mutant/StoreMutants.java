package dev.vez.simulation.mutant;

import dev.vez.domain.config.Setting;
import dev.vez.domain.config.Settings;
import dev.vez.domain.id.MessagePosition;
import dev.vez.domain.id.QueueId;
import dev.vez.domain.message.MessageMetadata;
import dev.vez.domain.message.MessageTraits;
import dev.vez.domain.message.RowKind;
import dev.vez.domain.record.DelayedMessageRecord;
import dev.vez.domain.record.GroupRecord;
import dev.vez.domain.record.IdempotencyKeyRecord;
import dev.vez.domain.record.JobDetails;
import dev.vez.domain.record.JobRecord;
import dev.vez.domain.record.LaneRecord;
import dev.vez.domain.record.LaneTimerRecord;
import dev.vez.domain.record.LeaseRecord;
import dev.vez.domain.record.MessageRecord;
import dev.vez.domain.record.Mutation;
import dev.vez.domain.record.QueueRecord;
import dev.vez.domain.record.RecordKey;
import dev.vez.domain.record.StateRecord;
import dev.vez.domain.record.SweepTask;
import dev.vez.ports.storage.ForwardingStore;
import dev.vez.ports.storage.StoreException;
import dev.vez.simulation.audit.Invariant;
import dev.vez.simulation.workload.Feature;
import dev.vez.simulation.workload.Scenario;
import dev.vez.simulation.world.NodeFactory;
import java.util.Collections;
import java.util.List;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/**
 * Stores that lose or alter records. The checks read what the store writes, so a wrong record also
 * stands in for a wrong rule of the state machine, which no port can change.
 */
final class StoreMutants {

  private StoreMutants() {}

  static List<Mutant> all() {
    return Stream.of(calls(), lostWrites(), wrongRecords()).flatMap(List::stream).toList();
  }

  private static List<Mutant> calls() {
    return List.of(
        new Mutant(
                Invariant.NO_CREATED_QUEUE_LOST,
                "sync-does-nothing",
                "Acknowledged data is not synced.",
                Wrappers.store(
                    store ->
                        new ForwardingStore(store) {
                          @Override
                          public void sync() {}
                        }))
            .when(it -> it.nodes() == 1 && it.faults().crashOneInEvents() > 0),
        new Mutant(
                Invariant.FAILED_GROUP_ANSWERS_NOTHING,
                "sync-error-swallowed",
                "A failed sync is reported as successful.",
                Wrappers.store(
                    store ->
                        new ForwardingStore(store) {
                          @Override
                          public void sync() {
                            try {
                              store.sync();
                            } catch (StoreException swallowed) {
                              // Swallowing the exception is the defect.
                            }
                          }
                        }))
            .when(it -> it.nodes() == 1 && it.faults().syncErrorOneIn() > 0),
        new Mutant(
            Invariant.DRAINS,
            "page-skips-a-message",
            "A page of a flow omits its first message.",
            Wrappers.store(
                store ->
                    new ForwardingStore(store) {
                      @Override
                      public List<MessageRecord> readMessages(
                          QueueId queue, String tenant, MessagePosition from, int limit) {
                        List<MessageRecord> page =
                            store.readMessages(queue, tenant, from, limit + 1);
                        return page.size() < 2 ? page : page.subList(1, page.size());
                      }
                    })),
        new Mutant(
            Invariant.BLOCKED_TENANTS_COST_NOTHING,
            "flows-rewritten",
            "A tenant is written again and again without a change.",
            Wrappers.writing(
                mutations ->
                    mutations.stream()
                        .flatMap(
                            it ->
                                Collections.nCopies(puts(it, RecordKey.Type.FLOW) ? 100 : 1, it)
                                    .stream())
                        .toList())));
  }

  private static List<Mutant> lostWrites() {
    return List.of(
        new Mutant(
            Invariant.MESSAGE_IN_EXACTLY_ONE_PLACE,
            "leased-message-stays-pending",
            "A message stays pending in the store when it is leased.",
            dropping(it -> removes(it, RecordKey.Type.MESSAGE))),
        new Mutant(
            Invariant.DIGEST_EQUALS_RECOUNT,
            "consumers-not-stored",
            "The store does not write consumers.",
            dropping(it -> puts(it, RecordKey.Type.CONSUMER))),
        new Mutant(
                Invariant.ONE_MESSAGE_PER_KEY,
                "idempotency-keys-not-stored",
                "The store does not write idempotency keys.",
                dropping(it -> it instanceof Mutation.Put(IdempotencyKeyRecord _, _)))
            .when(it -> it.keyedPercent() > 0),
        new Mutant(
                Invariant.OUTCOME_KEPT,
                "outcomes-not-stored",
                "The store does not write the outcomes of jobs.",
                dropping(
                    it ->
                        it instanceof Mutation.Put(JobRecord job, _)
                            && job.details() instanceof JobDetails.Outcome))
            .needing(Feature.RESULTS),
        new Mutant(
                Invariant.LANES_ADVANCE,
                "lane-timers-not-stored",
                "The store does not write the timers of lanes.",
                dropping(it -> it instanceof Mutation.Put(LaneTimerRecord _, _)))
            .needing(Feature.LANES),
        new Mutant(
            Invariant.WAITING_EXPLAINED,
            "leases-not-stored",
            "The store does not write leases, so a recovered node wants too few workers.",
            dropping(it -> puts(it, RecordKey.Type.LEASE))),
        new Mutant(
            Invariant.WORK_CONSERVING,
            "consumers-not-removed",
            "A consumer that has left stays in the store with its credit, but gets no messages.",
            dropping(it -> removes(it, RecordKey.Type.CONSUMER))),
        new Mutant(
                Invariant.ERASURE_COMPLETE,
                "payloads-not-removed",
                "The payloads of removed messages stay in the store.",
                dropping(it -> removes(it, RecordKey.Type.PAYLOAD)))
            .needing(Feature.ERASURES),
        new Mutant(
                Invariant.DELETED_GROUP_EMPTY,
                "queue-outlasts-group",
                "A deleted queue stays in the catalogue, even when its Raft group is deleted.",
                dropping(it -> removes(it, RecordKey.Type.CATALOGUE)))
            .whenGroups(it -> it.churnEveryMillis() > 0),
        new Mutant(
                Invariant.PURGE_EXACT,
                "purge-leaves-messages",
                "The pending messages that a purge removes stay in the store.",
                Wrappers.writing(
                    mutations ->
                        mutations.stream().anyMatch(StoreMutants::isPurging)
                            ? mutations.stream()
                                .filter(it -> !removes(it, RecordKey.Type.MESSAGE))
                                .toList()
                            : mutations))
            .when(Scenario::hasMaintenance));
  }

  private static List<Mutant> wrongRecords() {
    return List.of(
        new Mutant(
            Invariant.LOG_TIME_MONOTONIC,
            "log-time-overflows",
            "The stored log time overflows every second.",
            storing(
                GroupRecord.class,
                it ->
                    new GroupRecord(
                        it.machineVersion(),
                        it.logTimeMicros() % 1_000_000,
                        it.settings(),
                        it.turn(),
                        it.clockOffsetMillis(),
                        it.erasure(),
                        it.erasedIndex(),
                        it.leaderSinceMicros()))),
        new Mutant(
                Invariant.ONE_LEASE_PER_KEY,
                "keys-not-locked",
                "All leases of keyed jobs are stored with the same key, but run at the same time.",
                storing(
                    LeaseRecord.class,
                    it -> with(it, withSharedKey(it.message()), it.chargedMicros())))
            .needing(Feature.RESULTS),
        new Mutant(
                Invariant.BLOCKED_JOB_CONTINUES,
                "delayed-job-blocked",
                "A delayed job is stored as blocked, although no lease has its key.",
                storing(
                    DelayedMessageRecord.class,
                    it ->
                        it.kind() == RowKind.MESSAGE
                            ? new DelayedMessageRecord(
                                it.queue(),
                                it.tenant(),
                                it.dueMicros(),
                                it.position(),
                                it.message(),
                                RowKind.BLOCKED)
                            : it))
            .needing(Feature.RESULTS),
        new Mutant(
                Invariant.RETRY_PAUSE_HAS_JOB,
                "pause-forgets-its-job",
                "A lane waits for a retry, but does not know whose.",
                storing(
                    LaneRecord.class,
                    it ->
                        new LaneRecord(
                            it.queue(),
                            it.tenant(),
                            it.lane(),
                            it.waiting(),
                            it.leased(),
                            it.first(),
                            it.front(),
                            it.pausedUntilMicros(),
                            it.tokens(),
                            it.timerMicros(),
                            it.requestedUntilMicros(),
                            /* pausedBy= */ null)))
            .needing(Feature.LANES, Feature.BATCHES),
        new Mutant(
                Invariant.PLANNED_TIMES_COUNTED,
                "skipped-times-not-counted",
                "A schedule is stored without the number of its skipped times.",
                storing(
                    JobRecord.class,
                    job ->
                        job.details() instanceof JobDetails.Schedule it
                            ? job.with(
                                it.with(new JobDetails.Schedule.Runs(it.runs().lastMillis(), 0, 0)))
                            : job))
            .needing(Feature.SCHEDULES),
        new Mutant(
            Invariant.ORDER_KEPT,
            "order-not-kept",
            "All queues are stored with keep_order, but their retries go behind other messages.",
            storingSettings(it -> it.with(Setting.KEEP_ORDER, true))),
        new Mutant(
            Invariant.DEAD_LETTERS_FIND_THEIR_WAY,
            "dead-letter-queue-ignored",
            "Dead letters do not move to the queue that the stored settings name.",
            storingSettings(it -> it.with(Setting.DEAD_LETTER_QUEUE, "other"))),
        new Mutant(
                Invariant.WORKER_TIME_CHARGED,
                "running-jobs-not-charged",
                "A lease is stored without the worker time that was charged for it.",
                storing(LeaseRecord.class, it -> with(it, it.message(), 0)))
            .when(Scenario::hasTenantSettings),
        new Mutant(
                Invariant.NO_TENANT_STARVES,
                "two-limits-never-granted",
                "No stored lease has two shared limits, although tenants wait for both.",
                storing(
                    LeaseRecord.class,
                    it -> with(it, withOneLimit(it.message()), it.chargedMicros())))
            .when(Scenario::isAboutLimits));
  }

  private static boolean puts(Mutation mutation, RecordKey.Type type) {
    return mutation instanceof Mutation.Put(var record, _) && record.key().type() == type;
  }

  private static boolean removes(Mutation mutation, RecordKey.Type type) {
    return mutation instanceof Mutation.Remove(var key) && key.type() == type;
  }

  private static boolean isPurging(Mutation mutation) {
    return mutation instanceof Mutation.Put(QueueRecord queue, _)
        && queue.sweeps().stream().anyMatch(it -> it.task() instanceof SweepTask.Purge);
  }

  private static NodeFactory dropping(Predicate<Mutation> isDropped) {
    return Wrappers.writing(mutations -> mutations.stream().filter(isDropped.negate()).toList());
  }

  private static <R extends StateRecord> NodeFactory storing(
      Class<R> type, UnaryOperator<R> change) {
    UnaryOperator<Mutation> each =
        mutation ->
            mutation instanceof Mutation.Put(var record, _) && type.isInstance(record)
                ? new Mutation.Put(change.apply(type.cast(record)))
                : mutation;
    return Wrappers.writing(mutations -> mutations.stream().map(each).toList());
  }

  private static NodeFactory storingSettings(UnaryOperator<Settings> change) {
    return storing(
        QueueRecord.class,
        it ->
            new QueueRecord(
                it.id(),
                change.apply(it.settings()),
                it.deadLetters(),
                it.clientId(),
                it.sweeps()));
  }

  private static MessageMetadata withSharedKey(MessageMetadata message) {
    return message.traits().uniqueKey().isEmpty()
        ? message
        : message.with(new MessageTraits("shared", 0, 0).withTracking(message.traits().tracking()));
  }

  private static MessageMetadata withOneLimit(MessageMetadata message) {
    return message.withWeightAndLimits(
        message.weight(), message.sharedLimits().stream().limit(1).toList(), List.of());
  }

  private static LeaseRecord with(LeaseRecord lease, MessageMetadata message, long chargedMicros) {
    return new LeaseRecord(
        lease.queue(),
        lease.id(),
        lease.tenant(),
        lease.position(),
        message,
        lease.consumer(),
        lease.deadlineMicros(),
        lease.state(),
        lease.startMicros(),
        chargedMicros,
        lease.fate(),
        lease.stopMicros(),
        lease.isClaimed());
  }
}
