package dev.vez.engine.delivery;

import dev.vez.domain.command.AttachConsumer;
import dev.vez.domain.command.Command;
import dev.vez.domain.command.CommandOutcome;
import dev.vez.domain.command.DetachConsumer;
import dev.vez.domain.id.ConsumerId;
import dev.vez.domain.id.LeaseId;
import dev.vez.domain.id.QueueId;
import dev.vez.engine.group.InternalCommand;
import dev.vez.engine.group.LeaderTask;
import dev.vez.ports.delivery.ConsumerIdentity;
import dev.vez.ports.delivery.DeliverySink;
import dev.vez.ports.delivery.SettleInput;
import dev.vez.ports.delivery.Settled;
import dev.vez.ports.delivery.Settlement;
import dev.vez.ports.delivery.SubscribeRequest;
import dev.vez.ports.delivery.Subscription;
import dev.vez.ports.result.Rejection;
import dev.vez.ports.result.Result;
import dev.vez.ports.runtime.Clock;
import dev.vez.ports.telemetry.LogThrottle;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The consumers of the group while this node leads it in one term. Only used on the group thread,
 * except for the methods that hand work to it or to the delivery thread.
 */
final class ConsumerSessionRegistry {

  private static final Logger LOG = LoggerFactory.getLogger(ConsumerSessionRegistry.class);

  /**
   * A session that is over stays here until its subscription has ended, so that none is left open
   * if the replica fails in between.
   */
  private final Map<ConsumerId, ConsumerSession> sessions = new LinkedHashMap<>();

  /** Consumers unknown to this node that are being detached from the group. */
  private final Set<ConsumerId> ghosts = new HashSet<>();

  private final AtomicLong lastNumber = new AtomicLong();
  private final LogThrottle expiryWarnings = new LogThrottle();
  private final long term;
  private final Clock clock;
  private final Consumer<InternalCommand> proposer;
  private final Consumer<LeaderTask> groupThread;
  private final Executor deliveryThread;
  private final Consumer<ConsumerSubscription> resuming;
  private final ReturnedMessages returned;

  /** Why this node is no longer the leader, null during the term. */
  private @Nullable Rejection end;

  /**
   * @param proposer proposes a command until it is applied; called on the group thread
   * @param deliveryThread the only thread that delivers to sinks
   * @param resuming delivers the postponed messages of a consumer; called on the delivery thread
   */
  ConsumerSessionRegistry(
      long term,
      Clock clock,
      Consumer<InternalCommand> proposer,
      Consumer<LeaderTask> groupThread,
      Executor deliveryThread,
      Consumer<ConsumerSubscription> resuming,
      ReturnedMessages returned) {
    this.term = term;
    this.clock = clock;
    this.proposer = proposer;
    this.groupThread = groupThread;
    this.deliveryThread = deliveryThread;
    this.resuming = resuming;
    this.returned = returned;
  }

  // Called by any thread

  /**
   * Attaches a consumer.
   *
   * @param maxPerConsumer maximum number of leased messages per consumer of the queue, 0 for no
   *     limit; only for consumers that ask for the queue's limit
   */
  CompletionStage<Result<Subscription>> attach(
      QueueId queue,
      SubscribeRequest request,
      int maxPerConsumer,
      DeliverySink sink,
      Function<SettleInput, CompletionStage<Result<List<Result<Settled>>>>> settling) {
    ConsumerId id = new ConsumerId(term, lastNumber.incrementAndGet());
    ConsumerSubscription subscription = new ConsumerSubscription(id, request, sink, settling, this);
    ConsumerSession session =
        new ConsumerSession(queue, sink.consumer(), maxPerConsumer, subscription, this);
    duringTerm(
        () -> {
          sessions.put(id, session);
          session.proposeNext();
        },
        reason -> subscription.accepted().complete(Result.rejected(reason)));
    return subscription.accepted();
  }

  /** Whether a settlement is an ack with messages whose lease has already expired. */
  boolean isLatePublishingAck(Settlement settlement) {
    return settlement instanceof Settlement.AckAndPublish
        && returned.contains(settlement.message());
  }

  /** Runs a task for a session on the group thread, unless the session has been removed. */
  void post(ConsumerId id, Consumer<ConsumerSession> task) {
    groupThread.accept(
        () -> {
          ConsumerSession session = sessions.get(id);
          if (session != null) {
            task.accept(session);
          }
        });
  }

  /** Records that a lease expired before it was sent, so that it costs the message no attempt. */
  void withdrawExpired(ConsumerSubscription subscription, LeaseId lease) {
    post(subscription.id(), session -> session.progress().leaseWithdrawn(lease));
    expiryWarnings.log(
        clock.monotonicNanos(),
        _ ->
            LOG.warn(
                "A lease in queue {} expired before its message could be sent, because this node"
                    + " stalled or"
                    + " the worker is not reading. The message will be delivered again. If this"
                    + " recurs, check the disk's latency or raise visibility_timeout_ms (logged at"
                    + " most once per minute)",
                subscription.request().queue()));
  }

  /** Delivers postponed messages, because the transport of the consumer has room again. */
  void resumeLater(ConsumerSubscription subscription) {
    deliveryThread.execute(() -> resuming.accept(subscription));
  }

  void terminateLater(ConsumerSubscription subscription, Rejection reason) {
    deliveryThread.execute(() -> subscription.terminate(reason));
  }

  /**
   * Ends all subscriptions and detaches their consumers. The transports are notified first, so that
   * they send no message that a detach returns to its queue.
   *
   * @return completes when the tasks that propose the detach commands are submitted
   */
  CompletionStage<Void> dismissAllLater(Rejection reason) {
    CompletableFuture<Void> done = new CompletableFuture<>();
    duringTerm(
        () -> {
          for (ConsumerSession session : List.copyOf(sessions.values())) {
            ConsumerSubscription subscription = session.subscription();
            deliveryThread.execute(() -> subscription.dismiss(reason));
          }
          deliveryThread.execute(() -> done.complete(null));
        },
        _ -> done.complete(null));
    return done;
  }

  /** Runs a task on the group thread, or its alternative if the term has ended. */
  private void duringTerm(Runnable task, Consumer<Rejection> otherwise) {
    groupThread.accept(
        LeaderTask.of(
            () -> {
              if (end == null) {
                task.run();
              } else {
                otherwise.accept(end);
              }
            },
            otherwise));
  }

  // Called by the group thread

  /** Returns null if there is no such session, or if it is over. */
  @Nullable ConsumerSession find(ConsumerId id) {
    ConsumerSession session = sessions.get(id);
    return session == null || session.isOver() ? null : session;
  }

  /**
   * Returns the first consumers of a queue: those with the most abandoned handlers, and then in the
   * order in which they connected.
   */
  List<ConsumerIdentity> identities(QueueId queue, int max) {
    return connected()
        .filter(session -> session.queue().equals(queue))
        .map(ConsumerSession::consumer)
        .sorted(Comparator.comparingInt(ConsumerIdentity::abandonedHandlers).reversed())
        .limit(max)
        .toList();
  }

  /** Returns the number of abandoned handlers that are still running, by queue. */
  Map<QueueId, Long> abandonedHandlers() {
    return connected()
        .collect(
            Collectors.groupingBy(
                ConsumerSession::queue,
                Collectors.summingLong(session -> session.subscription().abandonedHandlers())));
  }

  private Stream<ConsumerSession> connected() {
    return sessions.values().stream().filter(session -> !session.isOver() && !session.isDetached());
  }

  void remove(ConsumerSession session) {
    session.terminate();
    sessions.remove(session.subscription().id());
  }

  void propose(ConsumerSession session) {
    proposer.accept(session);
  }

  /**
   * Called when an attach command is applied. Detaches the consumer again if it had already been
   * detached, because it would otherwise stay attached until it gets a message.
   *
   * @param isAllDelivered whether the entry has delivered every message of the queue that it could
   */
  void attached(AttachConsumer command, boolean isAllDelivered) {
    ConsumerSession session = find(command.consumer());
    if (session == null || session.isDetached()) {
      detachUnknown(command.queue(), command.consumer());
    } else if (isAllDelivered && !session.hasReceived()) {
      session.subscription().markEmptyPoll();
    }
  }

  /**
   * Detaches a consumer that the group has but this node does not know, so that its messages return
   * to the queue.
   */
  void detachUnknown(QueueId queue, ConsumerId id) {
    if (ghosts.add(id)) {
      proposer.accept(new GhostDetach(queue, id, ghosts));
    }
  }

  /** Ends all sessions without detaching them, because this node has lost leadership. */
  void terminateAll(Rejection reason) {
    end = reason;
    for (ConsumerSession session : List.copyOf(sessions.values())) {
      remove(session);
      ConsumerSubscription subscription = session.subscription();
      deliveryThread.execute(() -> subscription.end(reason));
    }
  }

  /**
   * Detaches a consumer that the group has but this node does not know. This happens if an attach
   * command that was considered lost is committed after the detach.
   */
  private record GhostDetach(QueueId queue, ConsumerId consumer, Set<ConsumerId> ghosts)
      implements InternalCommand {

    @Override
    public Command command() {
      return new DetachConsumer(queue, consumer, LeaseId.NONE);
    }

    /** It may have used all its credit. */
    @Override
    public int messages() {
      return DeliveryCredit.AHEAD_MAX;
    }

    @Override
    public void applied(CommandOutcome outcome) {
      ghosts.remove(consumer);
    }
  }
}
