package dev.vez.engine.delivery;

import dev.vez.domain.command.AttachConsumer;
import dev.vez.domain.command.Command;
import dev.vez.domain.command.CommandOutcome;
import dev.vez.domain.command.DetachConsumer;
import dev.vez.domain.command.GrantCredit;
import dev.vez.domain.command.KeepLeases;
import dev.vez.domain.command.ReleaseLeases;
import dev.vez.domain.effect.Deliver;
import dev.vez.domain.id.ConsumerId;
import dev.vez.domain.id.LeaseId;
import dev.vez.domain.id.QueueId;
import dev.vez.domain.message.LeasedMessage;
import dev.vez.engine.group.InternalCommand;
import dev.vez.ports.delivery.ConsumerIdentity;
import dev.vez.ports.delivery.SubscribeRequest;
import dev.vez.ports.result.Rejection;
import dev.vez.ports.result.Result;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * One consumer on the leader, from attach to detach. Only used on the group thread, except for
 * {@link #durable}. Other threads use its {@link ConsumerSubscription}.
 *
 * <p>At most one of its commands is proposed at any time. The {@link State} determines which, and
 * the outcome of the command leads to the next state. The group re-proposes a lost command with
 * current values.
 *
 * <p>If the consumer asked for it, its leased messages are returned to the queue after it is
 * detached, newest first. Unless the consumer itself ended the subscription, it keeps the messages
 * that it is working on, so that it can continue over another connection.
 */
final class ConsumerSession implements InternalCommand {

  /**
   * Minimum time for which a disconnected consumer keeps its running jobs, so that it can reconnect
   * and extend their leases. Longer leases are not shortened.
   */
  static final long RECONNECT_MILLIS = 10_000;

  /**
   * What the group knows about the consumer.
   *
   * <pre>
   * NEW -> ATTACHING -> ATTACHED -> DETACHED
   * </pre>
   */
  private enum State {
    /** Nothing. */
    NEW,

    /**
     * An attach command was proposed. A retry must carry the same credit: if the first command was
     * applied after all, the group ignores the second.
     */
    ATTACHING,

    /** The group delivers messages to the consumer, up to its credit. */
    ATTACHED,

    /**
     * The consumer was closed and gets no more messages. Its leased messages are being returned.
     */
    DETACHED
  }

  /**
   * The end of the subscription.
   *
   * @param lastSent later leases are returned to the queue by the detach command
   * @param isBroken whether the consumer may still be working on messages, because it has not ended
   *     the subscription itself
   */
  private record Closed(LeaseId lastSent, boolean isBroken) {}

  private final ConsumerId id;
  private final QueueId queue;
  private final ConsumerIdentity consumer;
  private final ConsumerSubscription subscription;
  private final ConsumerSessionRegistry consumers;
  private final DeliveryCredit credit;
  private final LeaseLimit limit;
  private final ConsumerProgress progress;
  private State state = State.NEW;

  /** Whether a command is proposed and not yet applied. */
  private boolean isProposing;

  /** Null while the subscription is open. */
  private @Nullable Closed closed;

  /** The messages that the consumer keeps after it was detached. */
  private List<LeasedMessage> kept = List.of();

  /** Whether the leases of {@link #kept} must still be extended. */
  private boolean mustKeep;

  /** Whether the session has ended, so that it proposes no more commands. */
  private boolean isOver;

  /**
   * @param maxPerConsumer the queue's limit on leased messages per consumer, 0 for none
   */
  ConsumerSession(
      QueueId queue,
      ConsumerIdentity consumer,
      int maxPerConsumer,
      ConsumerSubscription subscription,
      ConsumerSessionRegistry consumers) {
    this.queue = queue;
    this.consumer = consumer;
    this.subscription = subscription;
    this.consumers = consumers;
    id = subscription.id();
    credit = subscription.credit();
    progress = new ConsumerProgress(subscription);
    limit = new LeaseLimit(subscription.request().maxInFlight(), maxPerConsumer);
    credit.limitTo(limit.total());
  }

  QueueId queue() {
    return queue;
  }

  /** Identifies the worker. */
  ConsumerIdentity consumer() {
    return consumer.withAbandonedHandlers(subscription.abandonedHandlers());
  }

  ConsumerSubscription subscription() {
    return subscription;
  }

  /** The consumer's leased messages. */
  ConsumerProgress progress() {
    return progress;
  }

  boolean isDetached() {
    return state == State.DETACHED;
  }

  /** Whether any message has been leased to this consumer. */
  boolean hasReceived() {
    return limit.leased() > 0;
  }

  boolean isOver() {
    return isOver;
  }

  /** Called when a message is leased to this consumer, in log order. */
  void leaseBegun(Deliver deliver, long logTimeMicros) {
    limit.leaseBegun();
    progress.leaseBegun(deliver, logTimeMicros);
  }

  /** Called when one of those leases has ended. */
  void leaseEnded(LeaseId lease, long logTimeMicros) {
    boolean isUnsent = closed != null && lease.compareTo(closed.lastSent()) > 0;
    limit.leaseEnded(
        isUnsent ? progress.leaseWithdrawn(lease) : progress.leaseEnded(lease, logTimeMicros));
    credit.limitTo(limit.total());
    proposeNext();
  }

  /**
   * Whether the broker extends a lease while the message waits behind others in the consumer,
   * because the consumer cannot: {@code fila.v1} has no such call. If the message was not sent yet,
   * another consumer may get it.
   */
  boolean needsExtensions(LeaseId lease) {
    return subscription.request().maxInFlight() == SubscribeRequest.LIMIT_OF_QUEUE
        && lease.compareTo(closed == null ? subscription.lastSent() : closed.lastSent()) <= 0;
  }

  /**
   * Detaches the consumer. Only the first call has an effect.
   *
   * @param isBroken true if its connection broke or this node has ended the subscription, false if
   *     the consumer has ended it
   */
  void close(boolean isBroken) {
    if (closed == null) {
      closed = new Closed(subscription.lastSent(), isBroken);
      proposeNext();
    }
  }

  /**
   * Ends the session without a detach command, because the group has removed the consumer or will
   * do so.
   */
  void terminate() {
    isOver = true;
  }

  /** Proposes the next command, unless one is already proposed or none is needed. */
  void proposeNext() {
    if (!isOver && !isProposing && (!isGranting() || credit.renewRequest())) {
      isProposing = true;
      consumers.propose(this);
    }
  }

  /** Whether its commands only grant credit. */
  private boolean isGranting() {
    return state == State.ATTACHED && closed == null;
  }

  @Override
  public void prepare() {
    if (state == State.NEW) {
      credit.raise();
      state = State.ATTACHING;
    } else if (isGranting()) {
      credit.raise();
    }
  }

  @Override
  public Command command() {
    return switch (state) {
      case NEW, ATTACHING -> new AttachConsumer(queue, id, credit.proposed());
      case ATTACHED ->
          closed == null
              ? new GrantCredit(queue, id, credit.proposed(), subscription.lastSent())
              : new DetachConsumer(queue, id, closed.lastSent());
      case DETACHED -> returnMessages();
    };
  }

  private Command returnMessages() {
    if (mustKeep) {
      return new KeepLeases(queue, kept, RECONNECT_MILLIS, /* isDisconnected= */ true);
    }
    LeaseId lastKept = kept.isEmpty() ? LeaseId.NONE : kept.getLast().lease();
    boolean isBroken = closed != null && closed.isBroken();
    return new ReleaseLeases(
        queue,
        progress.lastMessages(lastKept),
        isBroken ? ReleaseLeases.Cause.DISCONNECT : ReleaseLeases.Cause.REQUEST);
  }

  @Override
  public int messages() {
    return switch (state) {
      case NEW, ATTACHING -> 0;
      case ATTACHED ->
          closed == null
              ? 0
              : Math.clamp(limit.leased() - credit.done(), 0, DeliveryCredit.AHEAD_MAX);
      case DETACHED -> (int) Math.min(limit.inFlight(), ConsumerProgress.COMMAND_MESSAGES_MAX);
    };
  }

  @Override
  public boolean canWait() {
    return isGranting();
  }

  @Override
  public void applied(CommandOutcome outcome) {
    switch (outcome) {
      case AttachConsumer.Attached() -> state = State.ATTACHED;
      case GrantCredit.Granted _ -> {}
      case CommandOutcome.QueueNotFound(), GrantCredit.ConsumerNotFound() -> terminate();
      case DetachConsumer.Detached _ -> onDetached();
      case CommandOutcome.Applied() -> mustKeep = false;
      case ReleaseLeases.Released(var messages) -> {
        if (messages == 0) {
          consumers.remove(this);
        }
      }
      default ->
          throw new IllegalStateException(
              "Expected the outcome of a consumer's command, but got " + outcome);
    }
    if (state == State.DETACHED && !hasMessagesToReturn()) {
      consumers.remove(this);
    }
    isProposing = false;
    proposeNext();
  }

  private void onDetached() {
    state = State.DETACHED;
    if (closed != null && closed.isBroken()) {
      kept = progress.startedMessages();
      mustKeep = !kept.isEmpty();
    }
  }

  private boolean hasMessagesToReturn() {
    return subscription.request().atEnd() == SubscribeRequest.AtEnd.RELEASE
        && (limit.inFlight() > 0 || mustKeep);
  }

  /** Passes on the outcomes that the consumer must learn. Does not touch the session's state. */
  @Override
  public void durable(CommandOutcome outcome) {
    switch (outcome) {
      case AttachConsumer.Attached() ->
          subscription.accepted().complete(Result.accepted(subscription));
      case CommandOutcome.QueueNotFound() ->
          consumers.terminateLater(
              subscription, new Rejection.QueueNotFound(subscription.request().queue()));
      // If the reason is known, an earlier effect has already reported it.
      case GrantCredit.ConsumerNotFound() ->
          consumers.terminateLater(subscription, new Rejection.LeaderUnknown());
      default -> {}
    }
  }
}
