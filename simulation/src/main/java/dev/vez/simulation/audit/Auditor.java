package dev.vez.simulation.audit;

import dev.vez.domain.id.LeaseId;
import dev.vez.domain.id.MessageId;
import dev.vez.ports.delivery.Verdict;
import dev.vez.simulation.audit.Event.Answered;
import dev.vez.simulation.audit.Event.Called;
import dev.vez.simulation.audit.Event.CancelCalled;
import dev.vez.simulation.audit.Event.CreateCalled;
import dev.vez.simulation.audit.Event.DeleteCalled;
import dev.vez.simulation.audit.Event.Delivered;
import dev.vez.simulation.audit.Event.OverrideCalled;
import dev.vez.simulation.audit.Event.PublishCalled;
import dev.vez.simulation.audit.Event.PurgeCalled;
import dev.vez.simulation.audit.Event.RedriveCalled;
import dev.vez.simulation.audit.Event.SetConfigCalled;
import dev.vez.simulation.audit.Event.SettleCalled;
import dev.vez.simulation.audit.Event.SubscribeCalled;
import dev.vez.simulation.audit.Event.UpdateCalled;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Checks the invariants against the history of a run, event by event. Calls without an answer count
 * as unknown.
 */
public final class Auditor {

  /** A call may wait for a leader and then for the response of a leader that fails, both twice. */
  private static final long UNANSWERED_MICROS_MAX = 40_000_000;

  /** A call without an answer so far. */
  private record OpenCall(
      Called called, long at, long micros, long calledAtMicros, long calledInTerm) {}

  private final RunFacts facts;
  private final Findings findings;
  private final boolean isReplicated;
  private final QueueStories queues;
  private final LeaseAudit leases;
  private final OrderAudit order;
  private final StoreAudit stores;
  private final ClockAudit clocks;
  private final ThrottleAudit throttles;
  private final FairnessAudit fairness;
  private final TenantLimitAudit tenantLimits;
  private final SlotAudit slots;
  private final StarvationAudit starvation;
  private final PauseAudit pauses;
  private final SchedulingCostAudit cost;
  private final IdempotencyAudit keys;
  private final TimingAudit schedules;
  private final JobAudit jobs;

  /**
   * Calls that repeated the idempotency key of an earlier message and were answered with that
   * message.
   */
  private final Set<Long> repeats = new HashSet<>();

  /**
   * The leases that began and were not delivered yet. The name of their queue becomes known with
   * the delivery.
   */
  private final Map<LeaseId, Event.LeaseBegun> undelivered = new HashMap<>();

  private final ConfigAudit config;
  private final Map<Long, OpenCall> calls = new LinkedHashMap<>();
  private final Map<Long, MessageStory> messages = new LinkedHashMap<>();
  private final Map<Long, ConsumerStory> consumers = new HashMap<>();
  private final Totals totals = new Totals();

  private long nowMicros;

  /** Number of the current event. Orders events at the same virtual time. */
  private long at;

  /**
   * @param facts settings of the run that the checks depend on
   * @param heeded the invariants to check
   */
  public Auditor(RunFacts facts, Set<Invariant> heeded) {
    this.facts = facts;
    this.isReplicated = facts.isReplicated();
    findings = new Findings(heeded);
    queues = new QueueStories(isReplicated);
    leases = new LeaseAudit(facts, queues, findings);
    order = new OrderAudit(facts.isRouted(), findings);
    stores = new StoreAudit(isReplicated, findings);
    clocks = new ClockAudit(isReplicated, facts.driftPpmMax(), findings);
    throttles = new ThrottleAudit(findings);
    fairness = new FairnessAudit(facts.quantum(), findings);
    tenantLimits = new TenantLimitAudit(findings);
    slots = new SlotAudit(findings);
    starvation = new StarvationAudit(facts.rotation(), findings);
    pauses = new PauseAudit(findings);
    cost = new SchedulingCostAudit(findings);
    keys = new IdempotencyAudit(facts.idempotencyWindowMillis(), findings);
    schedules = new TimingAudit(queues, findings);
    jobs = new JobAudit(findings);
    config = new ConfigAudit(isReplicated, throttles, findings);
  }

  /** Returns the first violation, if any. */
  public Optional<Violation> violation() {
    return findings.first();
  }

  /** Returns the counts so far. */
  public Totals totals() {
    return totals;
  }

  /** Returns the log index of the last entry that any node has written. */
  public long lastIndex() {
    return stores.log().lastIndex();
  }

  /** Returns the number of calls without an answer. */
  public int openCalls() {
    return calls.size();
  }

  /** Processes an event at the given virtual time. */
  public void see(long nanos, Event event) {
    at++;
    findings.now(nanos);
    long micros = TimeUnit.NANOSECONDS.toMicros(nanos);
    nowMicros = micros;
    clocks.see(micros, event);
    switch (event) {
      case Called called -> onCalled(called);
      case Answered(var call, var answer) -> onAnswered(call, answer);
      case Event.Identified(var call, var id) -> onIdentified(call, id);
      case Delivered delivered -> onDelivered(delivered);
      case Event.JobEnded job -> jobs.ended(job);
      case Event.JobLost job -> jobs.lost(job);
      case Event.JobSkipped(var message) -> jobs.skipped(message);
      case Event.HandedOver(var consumer, var lease) -> consumer(consumer).taken(lease);
      case Event.Closed(var consumer) -> onEnded(consumer);
      case Event.Ended(var consumer, _) -> onEnded(consumer);
      case Event.NodeStarted _, Event.NodeReady _, Event.ClockJumped _ -> {}
      case Event.NodeStopped(_, var incarnation) -> onStopped(incarnation);
      case Event.NodeLost(_, var incarnation) -> onLost(incarnation);
      case Event.StoreOpened opened -> {
        stores.log().open(opened.node(), opened.index(), opened.digest());
        if (!isReplicated) {
          throttles.reopened(opened.index());
          fairness.reopened(opened.index());
          tenantLimits.reopened(opened.index());
          slots.reopened(opened.index());
          starvation.reopened(opened.index());
          pauses.reopened(opened.index());
          keys.reopened(opened.index());
        }
      }
      case Event.SnapshotRestored(var node, var index, var digest) ->
          stores.log().restore(node, index, digest);
      case Event.StaleAppended(var index, var term) -> stores.log().stale(index, term);
      case Event.EntryWritten written -> {
        totals.entries++;
        stores.log().write(written);
      }
      case Event.Scheduled scheduled -> {
        throttles.scheduled(scheduled);
        fairness.scheduled(scheduled);
        tenantLimits.scheduled(scheduled);
        slots.scheduled(scheduled);
        starvation.scheduled(scheduled);
        pauses.scheduled(scheduled);
        leases.scheduled(scheduled);
        cost.scheduled(scheduled);
        stores.scheduled(scheduled, at);
        keys.scheduled(scheduled);
        scheduled.leases().forEach(it -> order.leased(it.published(), it.lease(), stores.log()));
        scheduled.leases().forEach(lease -> undelivered.put(lease.lease(), lease));
        scheduled.sharedDeadLetters().stream()
            .map(messages::get)
            .filter(Objects::nonNull)
            .forEach(message -> message.mayBeShared = true);
        config.scheduled(scheduled);
        scheduled
            .missteps()
            .forEach(
                misstep ->
                    findings.breach(
                        misstep.invariant(),
                        "In entry " + misstep.index() + ", " + misstep.what()));
      }
      case Event.Restored() -> onRestored();
      case Event.LostLeaseExtended(var lease) ->
          findings.breach(
              Invariant.STALE_LEASE_REFUSED,
              "After the restore of a checkpoint, lease " + lease + " from before was extended");
      case Event.Stopping(var queue, var dropped) -> {
        leases.stopping(queue);
        if (dropped != 0) {
          message(dropped).mayBeDropped = true;
        }
      }
      case Event.Releasing(var message, var lease) ->
          Objects.requireNonNull(message(message).lease(lease)).returned = true;
      case Event.StopUnreported(var lease) ->
          findings.breach(
              Invariant.STOPPED_JOB_ENDS,
              "The worker with lease " + lease + " did not get the stop signal");
      case Event.Redriven(var call, var moved) -> onRedriven(call, moved);
      case Event.ConfigListed(var entries) -> config.listed(entries);
      case Event.OverridesListed(var overrides) -> config.listedOverrides(overrides);
      case Event.StoreFailed(_, var incarnation) -> stores.failed(incarnation);
      case Event.Recounted recounted -> stores.recounted(recounted);
      case Event.FaultsEnded() -> {}
      case Event.Drained(var names) -> onDrained(names);
      case Event.NotDrained(var remaining) -> findings.breach(Invariant.DRAINS, remaining);
      case Event.RevokedKeyAccepted(var node, var keyId) ->
          findings.breach(
              Invariant.REVOKED_KEY_REJECTED, "Node " + node + " accepted key " + keyId);
      case Event.Breached(var invariant, var what) -> findings.breach(invariant, what);
      case Event.Thrown(var what) -> findings.breach(Invariant.NOTHING_THROWN, what);
    }
  }

  private void onCalled(Called called) {
    GroupLog log = stores.log();
    calls.put(called.call(), new OpenCall(called, at, nowMicros, log.lastMicros(), log.lastTerm()));
    switch (called) {
      case PublishCalled call -> {
        messages.put(call.call(), new MessageStory(call, at, log.lastMicros()));
        fairness.sent(call);
        keys.sent(call);
        schedules.called(call, call.publication().uniqueKey(), at);
      }
      case CancelCalled call -> {
        leases.stopping(call.queue());
        call.names().forEach(name -> schedules.called(call, name, at));
      }
      case SubscribeCalled call ->
          consumers.put(call.call(), new ConsumerStory(call, log.lastTerm()));
      case SettleCalled call -> {
        leases.called(message(call.message()), call);
        if (call.verdict() instanceof Verdict.Pause) {
          fairness.paused(call.queue(), message(call.message()).call.key());
        }
      }
      case CreateCalled call -> {
        queues.created(call, at);
        fairness.created(call);
      }
      case DeleteCalled call -> {
        queues.deleted(call, at);
        config.deleted(call.queue());
        order.spoil(call.queue(), log.lastTerm(), log.lastTerm());
      }
      case SetConfigCalled call -> config.called(call, at);
      case RedriveCalled call -> queues.redriven(call, at);
      case PurgeCalled call -> queues.purged(call, at);
      case OverrideCalled call -> config.called(call, at);
      case UpdateCalled _ -> {}
    }
  }

  private void onAnswered(long number, AuditedAnswer answer) {
    OpenCall open = calls.remove(number);
    if (open == null) {
      findings.breach(Invariant.EVERY_CALL_ANSWERED, "Call " + number + " was answered twice");
      return;
    }
    Called called = open.called();
    checkQueue(called, open.at(), answer);
    if (answer == AuditedAnswer.ACCEPTED && !facts.isRouted()) {
      stores.checkAlive(called, open.at());
    }
    resolve(open, answer);
  }

  /** Evaluates a call once its outcome is known, or is known to remain unknown. */
  private void resolve(OpenCall open, AuditedAnswer answer) {
    Called called = open.called();
    GroupLog log = stores.log();
    switch (called) {
      case PublishCalled call -> {
        MessageStory message = message(call.call());
        boolean isRepeat = repeats.remove(call.call());
        if (!message.isConfirmed || answer.isFailure()) {
          // A duplicate is not in the queue; the earlier message is.
          message.answer = isRepeat ? AuditedAnswer.REFUSED : answer;
          message.answeredAt = at;
          message.answeredMicros = log.lastMicros();
          schedules.over(call, call.publication().uniqueKey(), message.answer, at, log.lastIndex());
        }
        if (answer == AuditedAnswer.ACCEPTED
            && !isRepeat
            && call.isPoison()
            && facts.refusesFailures()) {
          findings.breach(
              Invariant.SCRIPT_FAILURE_REFUSED,
              message + " was accepted, although its script fails on it");
        }
        totals.accepted += answer == AuditedAnswer.ACCEPTED && !isRepeat ? 1 : 0;
      }
      case CancelCalled call ->
          call.names().forEach(name -> schedules.over(call, name, answer, at, log.lastIndex()));
      case SettleCalled call -> {
        MessageStory message = message(call.message());
        spoilWhereUnseen(message, call, answer, open.calledInTerm());
        leases.answered(message, call, answer, open.at(), open.calledAtMicros(), log);
        if (answer == AuditedAnswer.ACCEPTED && call.verb() != Event.Verb.EXTEND) {
          message.settledAt = at;
        }
        totals.settled += answer == AuditedAnswer.ACCEPTED && call.verb() == Event.Verb.ACK ? 1 : 0;
      }
      case CreateCalled call -> queues.over(call, answer, at, log.lastIndex());
      case DeleteCalled call -> {
        queues.over(call, answer, at, log.lastIndex());
        order.spoil(call.queue(), open.calledInTerm(), log.lastTerm());
      }
      case SetConfigCalled call -> config.over(call, answer, at);
      case OverrideCalled call -> config.over(call, answer, at);
      case RedriveCalled call -> queues.over(call, answer, at, log.lastIndex());
      case PurgeCalled call -> queues.over(call, answer, at, log.lastIndex());
      case UpdateCalled _ -> {}
      case SubscribeCalled call -> {
        // Messages that it had already received return to the queue, as when a subscription ends.
        if (answer.isFailure()) {
          onEnded(call.call());
        }
      }
    }
  }

  private void onIdentified(long call, MessageId id) {
    Long first = keys.identified(call, id);
    if (first == null) {
      return;
    }
    repeats.add(call);
    MessageStory message = message(first);
    if (message.answer == null || message.answer == AuditedAnswer.UNKNOWN) {
      message.answer = AuditedAnswer.ACCEPTED;
      message.answeredAt = at;
      message.answeredMicros = stores.log().lastMicros();
      message.isConfirmed = true;
    }
  }

  /**
   * A call without a lease ID may end a lease that was not delivered yet. The order of deliveries
   * is then no longer checked.
   */
  private void spoilWhereUnseen(
      MessageStory message, SettleCalled call, AuditedAnswer answer, long calledInTerm) {
    GroupLog log = stores.log();
    LeaseStory last = message.lastLease();
    if (answer == AuditedAnswer.ACCEPTED
        && call.lease().equals(LeaseId.NONE)
        && (last == null || leases.mayHaveEnded(last, log))) {
      order.spoil(call.queue(), calledInTerm, log.lastTerm());
    }
  }

  private void checkQueue(Called called, long calledAt, AuditedAnswer answer) {
    boolean isAdmin =
        switch (called) {
          case CreateCalled _,
              DeleteCalled _,
              RedriveCalled _,
              PurgeCalled _,
              UpdateCalled _,
              OverrideCalled _,
              SetConfigCalled _ ->
              true;
          case PublishCalled _, CancelCalled _, SettleCalled _, SubscribeCalled _ -> false;
        };
    String queue = called.queue();
    if (answer == AuditedAnswer.QUEUE_NOT_FOUND
        && !isReplicated
        && queues.certainlyExists(queue, calledAt)) {
      findings.breach(
          Invariant.NO_CREATED_QUEUE_LOST,
          "Queue " + queue + " exists, but was not found by " + called);
    }
    if (answer == AuditedAnswer.ACCEPTED && !isAdmin) {
      if (!queues.mayEverHaveExisted(queue)) {
        findings.breach(
            Invariant.UNKNOWN_NEVER_REPORTED_AS_FAILURE,
            "No creation of queue " + queue + " can have succeeded, but it accepted " + called);
      } else if (queues.certainlyDeleted(queue, calledAt)) {
        findings.breach(
            Invariant.DELETED_QUEUE_STAYS_DELETED,
            "Queue " + queue + " was deleted and not created again, but it accepted " + called);
      }
    }
  }

  private void onDelivered(Delivered event) {
    totals.delivered++;
    ConsumerStory consumer = consumer(event.consumer());
    consumer.outstanding++;
    if (consumer.outstanding > consumer.call.window()) {
      findings.breach(
          Invariant.CREDIT_KEPT,
          "Consumer "
              + event.consumer()
              + " asked for "
              + consumer.call.window()
              + " messages, but has "
              + consumer.outstanding);
    }
    MessageStory message = messages.get(event.message());
    if (message == null
        || !isQueueOf(message, event.queue())
        || !isAsChosen(message, event)
        || (message.position != null && !message.position.equals(event.published()))) {
      findings.breach(
          Invariant.MESSAGE_UNCHANGED,
          "Lease "
              + event.lease()
              + " delivered a message that was never sent like this: "
              + event);
      return;
    }
    if (facts.hasHonestWorkers()) {
      if (!event.queue().equals(message.call.queue())) {
        jobs.deadLetter(event);
      } else if (consumer.call.isReleasing()) {
        jobs.delivered(event);
      }
    }
    message.position = event.published();
    message.tenant = event.key();
    Event.LeaseBegun begun = undelivered.remove(event.lease());
    if (begun != null) {
      fairness.named(begun.queue(), event.queue());
    }
    GroupLog log = stores.log();
    LeaseStory lease = leases.delivered(message, event, begun, log, at);
    if (lease != null) {
      consumer.delivered(lease);
      schedules.delivered(message, lease);
      if (!event.hasLane()) { // LaneRules checks the order within lanes.
        order.delivered(message, lease, queues.mayBeRedriven(message, message.calledAt), log);
      }
    }
  }

  /** Whatever fails or is overloaded, a message has the tenant and limits that its script chose. */
  private boolean isAsChosen(MessageStory message, Delivered event) {
    PublishCalled call = message.call;
    return event.key().equals(call.key())
        && event.amounts().equals(call.amounts())
        && (message.tenant == null || message.tenant.equals(event.key()));
  }

  /** Whether a queue is the message's queue or one of its dead-letter queues. */
  private static boolean isQueueOf(MessageStory message, String queue) {
    return queue.equals(message.call.queue())
        || queue.equals(QueueStories.deadLettersOf(message.call.queue()))
        || (QueueStories.isShared(queue) && message.mayBeShared);
  }

  private void onEnded(long number) {
    ConsumerStory consumer = consumer(number);
    consumer.end();
    jobs.disconnected();
    order.spoil(consumer.call.queue(), consumer.calledInTerm, stores.log().lastTerm());
  }

  private void onRedriven(long number, long moved) {
    OpenCall open = calls.get(number);
    if (open != null
        && open.called() instanceof RedriveCalled call
        && call.count() > 0
        && moved > call.count()) {
      findings.breach(Invariant.DEAD_LETTERS_MOVE, moved + " messages were moved by " + call);
    }
  }

  private void onStopped(int incarnation) {
    if (facts.isRouted()) {
      return; // Other nodes may still execute forwarded calls. Those end with the process.
    }
    for (OpenCall open : List.copyOf(calls.values())) {
      if (open.called().incarnation() == incarnation) {
        findings.breach(
            Invariant.EVERY_CALL_ANSWERED,
            "The node stopped without an answer to " + open.called());
      }
    }
  }

  private void onLost(int incarnation) {
    jobs.restarted();
    if (facts.isRouted()) {
      // The leader may have been sending messages to these consumers.
      consumers.values().stream()
          .filter(consumer -> !consumer.ended && consumer.call.incarnation() == incarnation)
          .forEach(consumer -> onEnded(consumer.call.call()));
    }
    for (OpenCall open : List.copyOf(calls.values())) {
      if (open.called().incarnation() == incarnation) {
        checkPatience(open);
        calls.remove(open.called().call());
        resolve(open, AuditedAnswer.UNKNOWN);
      }
    }
  }

  /** A restore ends all leases. Calls without an answer may be in the checkpoint. */
  private void onRestored() {
    for (OpenCall open : List.copyOf(calls.values())) {
      calls.remove(open.called().call());
      resolve(open, AuditedAnswer.UNKNOWN);
    }
    consumers.values().stream()
        .filter(consumer -> !consumer.ended)
        .forEach(consumer -> onEnded(consumer.call.call()));
    messages.values().forEach(message -> message.leases.forEach(lease -> lease.returned = true));
  }

  /**
   * Checks how long a call has waited for its answer. For a node that forwards calls, this is only
   * possible when its process ends.
   */
  private void checkPatience(OpenCall open) {
    boolean isShort =
        switch (open.called()) {
          case PublishCalled _, CancelCalled _, SettleCalled _, SubscribeCalled _ -> true;
          case CreateCalled _,
              DeleteCalled _,
              SetConfigCalled _,
              OverrideCalled _,
              RedriveCalled _,
              PurgeCalled _,
              UpdateCalled _ ->
              false;
        };
    long waitedMicros = nowMicros - open.micros();
    if (facts.isRouted() && isShort && waitedMicros > UNANSWERED_MICROS_MAX) {
      findings.breach(
          Invariant.EVERY_CALL_ANSWERED,
          "After " + waitedMicros + " us there was no answer to " + open.called());
    }
  }

  /** Checks that every message that was not settled could be settled, once all queues are empty. */
  private void onDrained(List<String> names) {
    for (MessageStory message : messages.values()) {
      if (message.answer == AuditedAnswer.ACCEPTED
          && !message.mayBeAcked()
          && !queues.mayBeDeleted(message)
          && !queues.mayBePurged(message)
          && !message.mayBeDropped
          && !schedules.mayHaveEnded(message)) {
        findings.breach(
            Invariant.NO_ACCEPTED_MESSAGE_LOST,
            message
                + " was accepted and not settled, but all queues are empty; number of its leases: "
                + message.leases.size()
                + " times");
      }
    }
    for (String queue : queues.allThatExist(at)) {
      if (!names.contains(queue)) {
        findings.breach(
            Invariant.NO_CREATED_QUEUE_LOST, "Queue " + queue + " does not exist at the end");
      }
    }
    for (String queue : names) {
      if (queues.certainlyDeleted(queue, at)) {
        findings.breach(
            Invariant.DELETED_QUEUE_STAYS_DELETED, "Queue " + queue + " still exists at the end");
      }
    }
    if (!calls.isEmpty()) {
      findings.breach(
          Invariant.EVERY_CALL_ANSWERED,
          "No answer until the end to " + calls.values().iterator().next().called());
    }
    order.end();
    fairness.end();
    tenantLimits.end();
    slots.end();
    starvation.end();
    pauses.end();
    keys.end();
  }

  private MessageStory message(long number) {
    return known(messages.get(number), "message", number);
  }

  private ConsumerStory consumer(long number) {
    return known(consumers.get(number), "consumer", number);
  }

  private static <T> T known(@Nullable T found, String what, long number) {
    if (found == null) {
      throw new IllegalStateException("The history does not contain " + what + " " + number);
    }
    return found;
  }

  /** Counts of one run. */
  public static final class Totals {

    private long accepted;
    private long delivered;
    private long settled;
    private long entries;

    private Totals() {}

    /** Returns the number of messages whose publish was accepted. */
    public long accepted() {
      return accepted;
    }

    /** Returns the number of deliveries. */
    public long delivered() {
      return delivered;
    }

    /** Returns the number of messages whose ack was accepted. */
    public long settled() {
      return settled;
    }

    /** Returns the number of entries written. */
    public long entries() {
      return entries;
    }
  }
}
