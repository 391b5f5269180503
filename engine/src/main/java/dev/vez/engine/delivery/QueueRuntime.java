package dev.vez.engine.delivery;

import dev.vez.domain.command.AckMessages;
import dev.vez.domain.command.AckReturnedMessage;
import dev.vez.domain.command.AttachConsumer;
import dev.vez.domain.command.Command;
import dev.vez.domain.command.CommandOutcome;
import dev.vez.domain.command.GrantCredit;
import dev.vez.domain.command.Tick;
import dev.vez.domain.config.GroupSettings;
import dev.vez.domain.effect.Effect;
import dev.vez.domain.effect.ScheduleDue;
import dev.vez.domain.effect.ScheduleTick;
import dev.vez.domain.effect.SweepFinished;
import dev.vez.domain.effect.TenantErased;
import dev.vez.domain.id.GroupId;
import dev.vez.domain.id.LeaseId;
import dev.vez.domain.id.MessageId;
import dev.vez.domain.id.QueueId;
import dev.vez.domain.id.SweepId;
import dev.vez.domain.message.Bytes;
import dev.vez.domain.message.LeasedMessage;
import dev.vez.domain.message.MessageMetadata;
import dev.vez.domain.queue.QueueQueries;
import dev.vez.domain.queue.QueueStateMachine;
import dev.vez.domain.queue.stats.LongestWaits;
import dev.vez.domain.queue.stats.QueueCondition;
import dev.vez.domain.record.DirectoryRecord;
import dev.vez.domain.record.Mutation;
import dev.vez.domain.record.Sweep;
import dev.vez.domain.statemachine.ApplyResult;
import dev.vez.domain.statemachine.LogEntry;
import dev.vez.engine.activity.Activity;
import dev.vez.engine.activity.QueueAssessment;
import dev.vez.engine.catalogue.PendingCatalogueCommand;
import dev.vez.engine.catalogue.PublishedCatalogue;
import dev.vez.engine.group.CommandRequest;
import dev.vez.engine.group.GroupDefinition;
import dev.vez.engine.group.GroupListener;
import dev.vez.engine.group.GroupOptions;
import dev.vez.engine.group.GroupPorts;
import dev.vez.engine.group.GroupStatusListener;
import dev.vez.engine.group.InternalCommand;
import dev.vez.engine.group.LogClock;
import dev.vez.engine.group.PendingRequest;
import dev.vez.engine.group.ReplicatedStateMachine;
import dev.vez.ports.api.PeekedMessages;
import dev.vez.ports.api.WorkerUse;
import dev.vez.ports.delivery.ConsumerIdentity;
import dev.vez.ports.delivery.DeliverySink;
import dev.vez.ports.delivery.SettleInput;
import dev.vez.ports.delivery.Settled;
import dev.vez.ports.delivery.SubscribeRequest;
import dev.vez.ports.delivery.Subscription;
import dev.vez.ports.result.Done;
import dev.vez.ports.result.Rejection;
import dev.vez.ports.result.Result;
import dev.vez.ports.runtime.SerialExecutor;
import dev.vez.ports.storage.StateStore;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.function.ToIntFunction;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs the queue state machine in a {@link ReplicatedStateMachine}, and executes its effects: it
 * delivers messages to consumers, publishes the catalogue, and triggers hooks. May be called by any
 * thread; never blocks.
 */
public final class QueueRuntime {

  /** Approximate size of the texts in a command of the engine itself. */
  private static final int TEXT_BYTES = 400;

  private static final long SCAN_PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(200);

  private static final Logger LOG = LoggerFactory.getLogger(QueueRuntime.class);

  private final PublishedCatalogue catalogue;
  private final GroupSettings initialSettings;
  private final ReplicatedStateMachine<QueueStateMachine> replica;
  private final SerialExecutor deliveryExecutor;
  private final PayloadCache payloadCache;
  private final CompletionWaiters<SweepId, Sweep> sweeps = new CompletionWaiters<>();
  private final CompletionWaiters<SweepId, TenantErased> erasures = new CompletionWaiters<>();
  private final LookupWaiters lookupWaiters = new LookupWaiters();
  private final GroupPorts ports;
  private final QueueMetrics meter;
  private final Runnable onServing;
  private final ToIntFunction<String> maxPerConsumer;
  private final Supplier<HookEffectHandler> hookEffects;
  private final DeliveryWarnings warnings;
  private final ClockJumpWarnings clockJumps;

  /** Null while this node does not lead the group. */
  private volatile @Nullable LeaderTerm leaderTerm;

  // Only accessed on the group thread.
  private @Nullable QueueStateMachine machine;
  private @Nullable StateStore store;

  /** Schedules that were due in the first entry of this term, before this node served. */
  private List<ScheduleDue> dueAtTakeOver = List.of();

  /**
   * Creates the runtime. Its replica must be started next.
   *
   * @param payloadCacheBytesMax heap for cached payloads of new messages, 0 or greater
   * @param catalogue updated with the changes of the log
   * @param meter reports metrics of messages
   * @param onServing called on the group thread whenever this node becomes the leader and accepts
   *     requests
   * @param maxPerConsumer maximum number of leased messages per consumer of a queue, 0 for no
   *     limit; only for consumers that ask for the queue's limit
   * @param hookEffects decides about failed attempts that no consumer has reported; first used when
   *     this node becomes the leader
   */
  public QueueRuntime(
      GroupDefinition<QueueStateMachine> definition,
      GroupPorts ports,
      GroupOptions groupOptions,
      long payloadCacheBytesMax,
      PublishedCatalogue catalogue,
      QueueMetrics meter,
      Runnable onServing,
      ToIntFunction<String> maxPerConsumer,
      Supplier<HookEffectHandler> hookEffects,
      GroupStatusListener statusListener) {
    this.catalogue = catalogue;
    this.initialSettings = definition.takeOver().initialSettings();
    this.ports = ports;
    this.meter = meter;
    this.onServing = onServing;
    this.deliveryExecutor = ports.executors().serial(definition.threadName("delivery"));
    this.maxPerConsumer = maxPerConsumer;
    this.hookEffects = hookEffects;
    this.warnings = new DeliveryWarnings(catalogue.queues()::nameOf, ports.clock());
    this.payloadCache = new PayloadCache(payloadCacheBytesMax);
    this.clockJumps = new ClockJumpWarnings(ports.clock());
    this.replica =
        new ReplicatedStateMachine<>(
            definition, ports, groupOptions, new Observer(), statusListener);
  }

  public GroupId id() {
    return catalogue.group();
  }

  /** The catalogue as this node knows it. */
  public PublishedCatalogue catalogue() {
    return catalogue;
  }

  /** This node's replica of the group. */
  public ReplicatedStateMachine<?> replica() {
    return replica;
  }

  /** Submits a request, or rejects it at once. */
  public void submit(CommandRequest request) {
    replica.submit(request);
  }

  /** Proposes an internal command, and re-proposes it until it is applied. */
  public void propose(InternalCommand command) {
    replica.propose(command);
  }

  /** Submits a command of the engine itself for the catalogue, and completes with its outcome. */
  public CompletionStage<Result<CommandOutcome>> submit(Command command) {
    PendingCatalogueCommand<CommandOutcome> request =
        new PendingCatalogueCommand<>(
            command, TEXT_BYTES, /* isOfNode= */ true, PendingRequest::accept);
    submit(request);
    return request;
  }

  /**
   * Returns the read index of the catalogue, as in Raft: catalogues that have reached it include
   * every change committed before this call. The call commits an entry, so a deposed leader cannot
   * answer it.
   */
  public CompletionStage<Result<Long>> catalogueIndex() {
    PendingCatalogueCommand<Long> barrier =
        new PendingCatalogueCommand<>(
            new Tick(),
            0,
            /* isOfNode= */ true,
            (answered, _) -> answered.accept(catalogue.index()));
    submit(barrier);
    return barrier;
  }

  /** Current log time in microseconds; 0 if this node does not lead the group. */
  public long logTimeMicros() {
    LeaderTerm current = leaderTerm;
    return current == null ? 0 : current.logClock.nowMicros();
  }

  /**
   * Returns the command that acknowledges a message whose lease has expired, or null if the message
   * is not among those that have recently returned to this queue.
   */
  public @Nullable AckReturnedMessage findReturned(QueueId queue, LeasedMessage message) {
    LeaderTerm current = leaderTerm;
    return current == null ? null : current.returnedMessages.find(queue, message);
  }

  /** Runs a query on the state machine between two entries. The query must be short. */
  public <R> CompletableFuture<Result<R>> ask(Function<QueueQueries, ? extends R> question) {
    return replica.query(state -> question.apply(state.queries()));
  }

  /**
   * Returns which tenants have occupied the consumers of a queue. Must be called by a query, but
   * any thread can calculate the result.
   */
  public Supplier<WorkerUse> workerUse(QueueId queue) {
    LeaderTerm current = leaderTerm;
    return current == null
        ? () -> WorkerUse.NONE
        : current.leaseHolders.workerUse(queue, current.logClock.nowMicros());
  }

  /** Returns what this node has measured as the leader. Must be called and used by a query. */
  public Activity activity() {
    LeaderTerm current = leaderTerm;
    return current == null ? new Activity(() -> 0, 0) : current.activity;
  }

  /** Returns the state and the measurements of all queues. Must be called by a query. */
  public List<QueueAssessment> assessAll(QueueQueries queries, LongestWaits waits) {
    long nowMicros = logTimeMicros();
    List<QueueCondition> conditions = queries.conditions(waits, nowMicros);
    continueStallScan(queries);
    Map<QueueId, Long> abandoned = abandonedHandlers();
    return conditions.stream()
        .map(each -> activity().assess(queries, each, List.of(), abandoned, nowMicros / 1_000))
        .toList();
  }

  /** Returns how many abandoned handlers still run, by queue. Must be called by a query. */
  public Map<QueueId, Long> abandonedHandlers() {
    LeaderTerm current = leaderTerm;
    return current == null ? Map.of() : current.consumers.abandonedHandlers();
  }

  /**
   * Finishes the scan for stalls in the background, with pauses between its steps. Must be called
   * by a query.
   */
  public void continueStallScan(QueueQueries queries) {
    LeaderTerm current = leaderTerm;
    if (current != null && !current.isScanStepScheduled && queries.stalls().isScanning()) {
      current.isScanStepScheduled = true;
      var _ =
          ports
              .timers()
              .schedule(
                  SCAN_PAUSE_NANOS,
                  () -> {
                    var _ = ask(current::scanStep);
                  });
    }
  }

  /** Returns the first {@code max} consumers of a queue. Must be called by a query. */
  public List<ConsumerIdentity> consumers(QueueId queue, int max) {
    LeaderTerm current = leaderTerm;
    return current == null ? List.of() : current.consumers.identities(queue, max);
  }

  /**
   * Returns the holder of a lease; empty if unknown, because an earlier leader delivered the
   * message. Must be called by a query.
   */
  public Optional<PeekedMessages.Holder> holder(LeaseId lease) {
    LeaderTerm current = leaderTerm;
    return current == null
        ? Optional.empty()
        : current.leaseHolders.describeHolder(lease, current.logClock.nowMicros());
  }

  /**
   * Reads the payload of a message that has or had a lease. Empty if the message has ended, or this
   * node does not lead the group. Unlike all other methods, this one blocks while it reads from the
   * store.
   */
  public Optional<Bytes> readPayload(QueueId queue, MessageMetadata message, LeaseId lease) {
    LeaderTerm current = leaderTerm;
    return current == null ? Optional.empty() : current.readPayload(queue, message, lease);
  }

  /**
   * Reads the contents of messages, whatever state they are in. Completes on the delivery thread.
   * The result may be shorter than the list of messages, and is empty for a message that no longer
   * exists.
   */
  public CompletableFuture<Result<List<Optional<StoredMessage>>>> contents(
      MessageSelection selection) {
    LeaderTerm current = leaderTerm;
    return current == null
        ? CompletableFuture.completedFuture(Result.rejected(new Rejection.LeaderUnknown()))
        : current.messages.read(selection);
  }

  /**
   * Completes with the number of messages that a purge or redrive has removed or moved, when it has
   * ended and this is durable. Must be called while the request that started it is answered, which
   * happens before the effects of any later entry.
   */
  public <T> CompletionStage<Result<T>> whenSwept(SweepId id, Function<Sweep, T> summary) {
    return sweeps.add(id).thenApply(result -> result.map(summary));
  }

  /** As {@link #whenSwept}, for the erasure of a tenant. */
  public CompletionStage<Result<TenantErased>> whenErased(SweepId id) {
    return erasures.add(id);
  }

  /** The callers that wait for the end of a job. */
  public LookupWaiters lookupWaiters() {
    return lookupWaiters;
  }

  private void reportCompleted(List<Effect> effects) {
    for (Effect effect : effects) {
      if (effect instanceof SweepFinished(_, var sweep)) {
        sweeps.report(sweep.id(), Result.accepted(sweep));
      } else if (effect instanceof TenantErased erased) {
        erasures.report(erased.id(), Result.accepted(erased));
      }
    }
  }

  /**
   * Attaches a consumer to a queue.
   *
   * @param settling settles the messages that the consumer settles over its subscription
   */
  public CompletionStage<Result<Subscription>> subscribe(
      QueueId queue,
      SubscribeRequest request,
      DeliverySink sink,
      Function<SettleInput, CompletionStage<Result<List<Result<Settled>>>>> settling) {
    LeaderTerm current = leaderTerm;
    return current == null
        ? CompletableFuture.completedFuture(Result.rejected(new Rejection.LeaderUnknown()))
        : current.consumers.attach(
            queue, request, maxPerConsumer.applyAsInt(request.queue()), sink, settling);
  }

  /**
   * Ends all streams, completes pending requests, stops, and closes the store.
   *
   * @param drainMillis time for pending requests to complete
   */
  public CompletionStage<Void> stop(long drainMillis) {
    LeaderTerm current = leaderTerm;
    CompletionStage<Void> dismissed =
        current == null
            ? CompletableFuture.completedFuture(null)
            : current.consumers.dismissAllLater(new Rejection.Draining());
    return dismissed.thenCompose(_ -> replica.stop(drainMillis)).thenCompose(_ -> close());
  }

  private CompletionStage<Void> close() {
    CompletableFuture<Void> closed = new CompletableFuture<>();
    deliveryExecutor.execute(
        () -> {
          try {
            replica.closeStore();
            closed.complete(null);
          } catch (Throwable failure) {
            closed.completeExceptionally(failure);
          } finally {
            deliveryExecutor.close();
          }
        });
    return closed;
  }

  private void runDelivery(Runnable task) {
    deliveryExecutor.execute(() -> runOrFail(task));
  }

  private void runOrFail(Runnable task) {
    try {
      task.run();
    } catch (Throwable cause) {
      replica.fail(cause);
    }
  }

  /**
   * The consumers, and what the leader knows about their messages. A new leader starts without any
   * of this, even if this node is re-elected.
   */
  private final class LeaderTerm {

    final LogClock logClock;
    final ConsumerSessionRegistry consumers;
    final LeaseHolders leaseHolders;
    final Activity activity;
    final ReturnedMessages returnedMessages = new ReturnedMessages();
    final DeadlineEffectRunner deadlineEffects;
    final StoredMessageReader messages;
    final DeliveryEffectRunner deliveries;
    private final QueueStateMachine machine;
    boolean isScanStepScheduled;

    LeaderTerm(long term, LogClock logClock, QueueStateMachine machine, StateStore store) {
      this.logClock = logClock;
      this.machine = machine;
      activity = new Activity(machine::logTimeMicros, logClock.nowMicros() / 1_000);
      machine.setListener(activity);
      messages = new StoredMessageReader(store, payloadCache, QueueRuntime.this::runDelivery);
      deliveries =
          new DeliveryEffectRunner(
              messages,
              this::requireEnded,
              ports.clock(),
              logClock,
              catalogue.queues(),
              activity.jobTypes());
      consumers =
          new ConsumerSessionRegistry(
              term,
              ports.clock(),
              replica::proposeAsLeader,
              replica::submitTask,
              QueueRuntime.this::runDelivery,
              deliveries::resume,
              returnedMessages);
      leaseHolders = new LeaseHolders(consumers, logClock.nowMicros());
      deadlineEffects = new DeadlineEffectRunner(replica::propose, hookEffects.get(), leaseHolders);
    }

    Optional<Bytes> readPayload(QueueId queue, MessageMetadata message, LeaseId lease) {
      try {
        Optional<Bytes> payload = messages.payload(queue, message);
        if (payload.isEmpty()) {
          requireEnded(queue, message.id(), lease, () -> {});
        }
        return payload;
      } catch (RuntimeException failure) {
        replica.fail(failure);
        return Optional.empty();
      }
    }

    Done scanStep(QueueQueries queries) {
      isScanStepScheduled = false;
      queries.stalls().step(logTimeMicros());
      continueStallScan(queries);
      return Done.INSTANCE;
    }

    private void requireEnded(QueueId queue, MessageId message, LeaseId lease, Runnable then) {
      replica.execute(
          () -> {
            if (messages.isClosed()) {
              return;
            }
            if (machine.queries().isLeased(queue, message, lease)) {
              throw new IllegalStateException(
                  "Expected payload and failures in the store for message "
                      + message
                      + ", which is leased");
            }
            then.run();
          });
    }
  }

  private final class Observer implements GroupListener<QueueStateMachine> {

    @Override
    public void onRecovered(QueueStateMachine recovered, StateStore newStore) {
      machine = recovered;
      store = newStore;
      clockJumps.advance(recovered.logTimeMicros());
      catalogue.replace(recovered, newStore.applied().index());
      if (id().isDefault()) {
        DirectoryRecord directory = catalogue.directory();
        recovered
            .queries()
            .settings()
            .map(own -> directory.index() == 0 ? own : directory.settings())
            .ifPresent(this::compare);
      }
    }

    /** Behind the fence, this node could accept a revoked API key. */
    @Override
    public boolean mayLead() {
      return Objects.requireNonNull(machine, "machine").queries().catalogue().fence().index()
          <= catalogue.directory().index();
    }

    /**
     * Warns if the configured settings differ from the group's stored settings. They apply only to
     * a new store.
     */
    private void compare(GroupSettings settings) {
      if (!settings.equals(initialSettings)) {
        LOG.warn(
            "The configured settings apply only to a new store. This store keeps the settings it"
                + " was created with: {}. Configured: {}",
            settings,
            initialSettings);
      }
    }

    @Override
    public void onServing(long term, LogClock logClock) {
      leaderTerm =
          new LeaderTerm(
              term,
              logClock,
              Objects.requireNonNull(machine, "machine"),
              Objects.requireNonNull(store, "store"));
      sweeps.resume();
      erasures.resume();
      onServing.run();
      hookEffects.get().runSchedules(dueAtTakeOver);
      dueAtTakeOver = List.of();
    }

    @Override
    public void onStepDown(Rejection reason) {
      LeaderTerm ended = leaderTerm;
      leaderTerm = null;
      clockJumps.flush();
      if (ended != null) {
        ended.machine.setListener(null);
        ended.messages.close();
        ended.consumers.terminateAll(reason);
      }
      lookupWaiters.wakeAll();
      erasures.stepDown(
          new Rejection.OutcomeUnknown(
              "the leader has changed during the erasure. Repeat the call until it succeeds"));
      sweeps.stepDown(
          new Rejection.OutcomeUnknown(
              "the leader has changed. The new leader will finish the purge, redrive or retry,"
                  + " so there is no need to repeat it; a second purge would also delete newer"
                  + " messages"));
    }

    @Override
    public @Nullable Runnable beforeAnswers(LogEntry entry, ApplyResult applied) {
      QueueStateMachine current = machine;
      if (current == null || applied.staleTerm()) {
        return null;
      }
      catalogue.apiKeys().advance(current.logTimeMicros());
      List<Mutation> mutations = applied.mutations();
      return current.queries().catalogueIndex() == entry.index()
          ? () -> catalogue.publish(entry.index(), mutations)
          : null;
    }

    /** Acks and credit can wait if they enable no delivery, in their queue or in another one. */
    @Override
    public boolean canWait(Command command) {
      QueueStateMachine asked = machine;
      return asked != null
          && switch (command) {
            case AckMessages ack ->
                ack.reports().isEmpty()
                    && asked.queries().isDrained(ack.queue())
                    // Otherwise the consumer may get credit only once the ack is applied.
                    && asked.queries().hasCredit(ack.queue());
            case GrantCredit grant -> asked.queries().isDrained(grant.queue());
            default -> false;
          };
    }

    @Override
    public @Nullable Runnable onApplied(LogEntry entry, ApplyResult applied, boolean ownTerm) {
      LeaderTerm current = leaderTerm;
      QueueStateMachine asked = Objects.requireNonNull(machine, "machine");
      if (!ownTerm) {
        clockJumps.advance(asked.logTimeMicros());
        return null;
      }
      if (current == null) {
        clockJumps.tookOver(
            asked.logTimeMicros(), asked.clockOffsetMillis(), asked.queries().counts());
        dueAtTakeOver =
            applied.effects().stream()
                .filter(ScheduleDue.class::isInstance)
                .map(ScheduleDue.class::cast)
                .toList();
      }
      clockJumps.count(applied.effects(), asked.logTimeMicros());
      if (current == null) {
        return null;
      }
      current.deliveries.setClockOffsetMillis(asked.clockOffsetMillis());
      warnings.check(applied.effects(), asked.queries()::isFull);
      current.leaseHolders.apply(applied, asked.logTimeMicros());
      current.returnedMessages.note(entry, applied);
      current.activity.recordExpired(applied.effects());
      for (Effect effect : applied.effects()) {
        if (effect instanceof TenantErased erased) {
          current.activity.forget(erased.tenant());
          current.leaseHolders.forget(erased.tenant());
        }
      }
      if (asked.queries().catalogueIndex() == entry.index()) {
        current.activity.forgetDeleted(applied.mutations());
      }
      Runnable failures = current.deadlineEffects.of(applied.effects(), asked.logTimeMicros());
      payloadCache.add(entry.index(), applied.mutations());
      EntryDeliveries deliveries =
          EntryDeliveries.of(applied.effects(), current.consumers, payloadCache);
      if (deliveries != null && !deliveries.isInMemory()) {
        runDelivery(() -> current.deliveries.readAhead(deliveries));
      }
      Runnable metrics = meter.of(entry, applied);
      for (Command command : entry.proposal().commands()) {
        if (command instanceof AttachConsumer attach) {
          current.consumers.attached(
              attach,
              asked.queries().isDrained(attach.queue())
                  || !applied.effects().contains(new ScheduleTick(asked.logTimeMicros())));
        }
      }
      Runnable endedLookups = lookupWaiters.endedBy(applied.mutations());
      if (applied.effects().isEmpty() && metrics == null && endedLookups == null) {
        return null;
      }
      return () -> {
        if (deliveries != null) {
          Runnable delivery = () -> runOrFail(() -> current.deliveries.run(deliveries));
          if (deliveries.isBrief()) {
            deliveryExecutor.executeHere(delivery);
          } else {
            deliveryExecutor.execute(delivery);
          }
        }
        if (failures != null) {
          failures.run();
        }
        reportCompleted(applied.effects());
        if (endedLookups != null) {
          endedLookups.run();
        }
        if (metrics != null) {
          metrics.run();
        }
      };
    }
  }
}
