package dev.vez.domain.queue;

import dev.vez.domain.catalogue.Catalogue;
import dev.vez.domain.catalogue.CatalogueChange;
import dev.vez.domain.effect.CloseConsumer;
import dev.vez.domain.id.QueueId;
import dev.vez.domain.queue.backlog.Backlog;
import dev.vez.domain.queue.backlog.Lanes;
import dev.vez.domain.queue.lease.LeaseRegistry;
import dev.vez.domain.queue.lease.WorkerTime;
import dev.vez.domain.queue.lifecycle.BatchChanges;
import dev.vez.domain.queue.lifecycle.BatchMembers;
import dev.vez.domain.queue.lifecycle.Cancellations;
import dev.vez.domain.queue.lifecycle.DeadLetters;
import dev.vez.domain.queue.lifecycle.DelayedMessages;
import dev.vez.domain.queue.lifecycle.EndedMessages;
import dev.vez.domain.queue.lifecycle.FailedDeliveries;
import dev.vez.domain.queue.lifecycle.FollowUps;
import dev.vez.domain.queue.lifecycle.JobIndex;
import dev.vez.domain.queue.lifecycle.JobResults;
import dev.vez.domain.queue.lifecycle.JobStatusReader;
import dev.vez.domain.queue.lifecycle.KeyLocks;
import dev.vez.domain.queue.lifecycle.KeyedMessages;
import dev.vez.domain.queue.lifecycle.LeaseExpiry;
import dev.vez.domain.queue.lifecycle.MessageChanges;
import dev.vez.domain.queue.lifecycle.RunContents;
import dev.vez.domain.queue.lifecycle.ScheduleRegistry;
import dev.vez.domain.queue.lifecycle.Schedules;
import dev.vez.domain.queue.lifecycle.Settlements;
import dev.vez.domain.queue.lifecycle.UniqueKeyClaims;
import dev.vez.domain.queue.lifecycle.WaitingMessages;
import dev.vez.domain.queue.limit.LimitTable;
import dev.vez.domain.queue.limit.ParkedFlows;
import dev.vez.domain.queue.limit.Throttler;
import dev.vez.domain.queue.scheduling.ConsumerRegistry;
import dev.vez.domain.queue.scheduling.DeficitRoundRobin;
import dev.vez.domain.queue.state.GroupState;
import dev.vez.domain.queue.state.MessageCache;
import dev.vez.domain.queue.state.MessageQueue;
import dev.vez.domain.queue.sweep.MessageBrowser;
import dev.vez.domain.queue.sweep.Sweeps;
import dev.vez.domain.record.StateReader;

/**
 * Creates the parts of the state machine. Each part uses only parts that were created before it, so
 * there are no cycles. This class also contains operations that involve all parts: changes of the
 * catalogue, and writing the changes of an entry.
 */
final class QueueStateMachineParts {

  final GroupState group;
  final MessageCache messageCache;
  final LimitTable limitTable;
  final Throttler throttler;
  final WorkerTime workerTime;
  final ParkedFlows parkedFlows;
  final Lanes lanes;
  final LeaseRegistry leases;
  final BatchMembers batchMembers;
  final FollowUps followUps;
  final EndedMessages endedMessages;
  final WaitingMessages waiting;
  final DeadLetters deadLetters;
  final DelayedMessages delayedMessages;
  final Cancellations cancellations;
  final KeyLocks keyLocks;
  final ScheduleRegistry scheduleRegistry;

  final Schedules schedules;
  final JobStatusReader jobStatuses;
  final FailedDeliveries failedDeliveries;
  final LeaseExpiry leaseExpiry;
  final Settlements settlements;
  final IdempotencyKeys idempotencyKeys;
  final Publisher publisher;
  final PublishingAcks publishingAcks;
  final ConsumerRegistry consumers;
  final DeficitRoundRobin roundRobin;
  final MessageBrowser messageBrowser;
  final Sweeps sweeps;
  final BatchChanges batchChanges;
  final MessageChanges messageChanges;
  final ScheduleDeclarations scheduleDeclarations;
  final TenantEraser eraser;
  final Catalogue catalogue;

  /** See {@link QueueQueries#catalogueIndex}. Not part of the state. */
  long catalogueIndex;

  /** Creates the parts, and restores their state from the store. */
  QueueStateMachineParts(StateReader reader, MessageCache.Limits limits, int newestVersion) {
    group = new GroupState(reader);
    messageCache = new MessageCache(reader, group.entry, limits);
    limitTable = new LimitTable(group);
    throttler = new Throttler(group, limitTable);
    workerTime = new WorkerTime(group);
    parkedFlows = new ParkedFlows(group);
    Backlog backlog = new Backlog(group, messageCache, throttler);
    lanes = new Lanes(group, backlog);
    JobIndex jobs = new JobIndex(group);
    scheduleRegistry = new ScheduleRegistry(group);
    JobResults results = new JobResults(group, jobs);
    leases = new LeaseRegistry(group, backlog, lanes, throttler, workerTime, results::progressOf);

    batchMembers = new BatchMembers(group, jobs);
    endedMessages = new EndedMessages(group, lanes, jobs, scheduleRegistry, results, batchMembers);
    waiting = new WaitingMessages(group, backlog, lanes, jobs, endedMessages, batchMembers);
    UniqueKeyClaims claims = new UniqueKeyClaims(group, jobs, waiting, endedMessages);
    deadLetters = new DeadLetters(group, waiting, endedMessages, claims, jobs);
    followUps = new FollowUps(group, jobs, batchMembers, waiting, deadLetters, endedMessages);
    KeyedMessages keyedMessages =
        new KeyedMessages(group, waiting, jobs, endedMessages, batchMembers);
    keyLocks = new KeyLocks(group, backlog, lanes, waiting, jobs, leases);
    cancellations = new Cancellations(group, waiting, jobs, leases);
    RunContents runContents = new RunContents(group, waiting, endedMessages);
    schedules =
        new Schedules(
            group, waiting, jobs, endedMessages, keyedMessages, scheduleRegistry, runContents);
    jobStatuses = new JobStatusReader(group, jobs, waiting);
    delayedMessages =
        new DelayedMessages(
            group,
            backlog,
            waiting,
            deadLetters,
            endedMessages,
            schedules,
            followUps,
            batchMembers);

    failedDeliveries =
        new FailedDeliveries(group, leases, limitTable, waiting, deadLetters, endedMessages);
    leaseExpiry = new LeaseExpiry(group, leases, failedDeliveries);
    settlements =
        new Settlements(
            group, leases, throttler, waiting, failedDeliveries, endedMessages, results);
    idempotencyKeys = new IdempotencyKeys(group);
    publisher =
        new Publisher(
            group,
            waiting,
            keyedMessages,
            schedules,
            idempotencyKeys,
            batchMembers,
            claims,
            cancellations);
    publishingAcks =
        new PublishingAcks(group, settlements, publisher, batchMembers, claims, keyedMessages);
    consumers = new ConsumerRegistry(group, settlements);
    roundRobin =
        new DeficitRoundRobin(
            group, backlog, lanes, waiting, keyLocks, runContents, leases, throttler, workerTime);
    messageBrowser = new MessageBrowser(group);
    sweeps = new Sweeps(group, messageBrowser, waiting, deadLetters, leases, settlements);
    batchChanges = new BatchChanges(group, waiting, batchMembers, followUps);
    messageChanges = new MessageChanges(group, waiting, deadLetters, cancellations);
    scheduleDeclarations =
        new ScheduleDeclarations(group, publisher, schedules, claims, scheduleRegistry);
    eraser = new TenantEraser(this);
    catalogue =
        new Catalogue(
            group.entry, group.changes, group::rest, group.queueNames, group, this::apply);

    new QueueStateRecovery(this).recover(newestVersion);
    if (group.isInitialized()) {
      catalogue.restore(reader);
      idempotencyKeys.restore();
      group.queues().forEach(sweeps::schedule);
    }
  }

  /**
   * Returns the log time at which a part needs the next tick, or {@link Long#MAX_VALUE} if none
   * does.
   */
  long nextMicros() {
    long sweepsAndKeys = Math.min(sweeps.nextMicros(), idempotencyKeys.nextMicros());
    return Math.min(Math.min(leases.nextMicros(), group.nextMicros()), sweepsAndKeys);
  }

  void apply(CatalogueChange change) {
    switch (change) {
      case CatalogueChange.CreateQueue(var queue) -> group.host(queue);
      case CatalogueChange.DeleteQueue(var id) -> delete(id);
      case CatalogueChange.SetRate(var name, var limit) ->
          limitTable.set(name, limit.rateMicros(), limit.burstMicros());
      case CatalogueChange.EndPause(var name) -> limitTable.endPause(name);
      case CatalogueChange.RemoveRate(var name) -> limitTable.remove(name);
      case CatalogueChange.SetConcurrency(var name, var max) ->
          limitTable.setConcurrency(name, max);
      case CatalogueChange.LinkDeadLetters(var id, var deadLetters) ->
          group.existingQueue(id).setDeadLetterQueue(deadLetters);
      case CatalogueChange.SetQueueSettings(var id, var settings) ->
          group.existingQueue(id).setSettings(settings);
      case CatalogueChange.SetGroupSetting(var setting, var value) ->
          group.setSettings(group.settings().with(setting, value));
      case CatalogueChange.SetTenantSettings(var id, var values) -> {
        parkedFlows.set(group.existingQueue(id), values);
        workerTime.applySetting(group.existingQueue(id));
      }
    }
  }

  /**
   * Deletes a queue with all its messages. The cost does not depend on their number, but on the
   * number of its consumers, of limits that it uses or waits for, and of other queues.
   */
  private void delete(QueueId id) {
    MessageQueue queue = group.queue(id);
    if (queue == null) {
      return;
    }
    consumers.closeAll(queue, CloseConsumer.Reason.QUEUE_DELETED);
    throttler.forget(queue);
    parkedFlows.forget(queue);
    workerTime.forget(queue);
    leases.forget(queue);

    idempotencyKeys.forget(queue);
    sweeps.forget(queue);
    messageCache.forget(queue);
    group.delete(queue);
  }

  /** Writes the changes of the entry. Flows follow the tables, because lanes change their flows. */
  void flush() {
    workerTime.flush();
    group.entry.flushTables();
    group.flush();
    limitTable.flush();
    idempotencyKeys.flush();
  }
}
