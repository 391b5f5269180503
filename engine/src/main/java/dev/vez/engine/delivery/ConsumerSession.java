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
import dev.vez.ports.delivery.Delivery;
import dev.vez.ports.delivery.DeliverySink;
import dev.vez.ports.delivery.SettleBatch;
import dev.vez.ports.delivery.SubscribeRequest;
import dev.vez.ports.delivery.Subscription;
import dev.vez.ports.result.Done;
import dev.vez.ports.result.Rejection;
import dev.vez.ports.result.Result;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One consumer on the leader, from attach to detach.
 *
 * <p>At most one of its commands is proposed at any time. The {@link State} determines which, and
 * the outcome of the command leads to the next state. The group re-proposes a lost command with
 * current values.
 *
 * <p>If the consumer asked for it, its messages in flight are returned to the queue after it is
 * detached, the last one first. Unless the consumer itself has ended the subscription, it keeps
 * those that it is working on, so that it can continue over another connection.
 */
final class ConsumerSession implements InternalCommand, Subscription {

  private static final Logger LOG = LoggerFactory.getLogger(ConsumerSession.class);

  /**
   * How long a consumer whose connection broke keeps the messages that it is working on at least,
   * so that it can connect again and extend their leases. Leases that last longer are not
   * shortened.
   */
  static final long RECONNECT_MILLIS = 10_000;

  /**
   * What the group knows about the consumer.
   *
   * <pre>
   * NEW -> ATTACHING -> ATTACHED -> DETACHED -> GONE
   * </pre>
   */
  private enum State {
    /** Nothing. */
    NEW,

    /**
     * An attach command was proposed. A repeated one must not have other credit: if the first one
     * was applied after all, the group ignores the second.
     */
    ATTACHING,

    /** The group delivers messages to it, as many as it has credit for. */
    ATTACHED,

    /** It was closed and gets no more messages. Those in flight are being returned. */
    DETACHED,

    /** Nothing any more. No command is proposed. */
    GONE
  }

  private final ConsumerId id;
  private final QueueId queue;
  private final SubscribeRequest request;
  private final ConsumerSessionRegistry consumers;
  private final Function<SettleBatch, CompletionStage<Result<List<Result<Done>>>>> settler;
  private final ConsumerOutput output;
  private final ConsumerIdentity consumer;
  private final DeliveryCredit credit;
  private final ConsumerProgress progress = new ConsumerProgress();
  private final CompletableFuture<Result<Subscription>> accepted = new CompletableFuture<>();

  /** Only changes while a command is {@linkplain #proposing proposed}. */
  private volatile State state = State.NEW;

  /** Whether a command is proposed and not yet applied. */
  private final AtomicBoolean proposing = new AtomicBoolean();

  /** Whether the consumer is to be detached. */
  private volatile boolean closed;

  /** Whether the consumer may still be working on messages, because it has not closed itself. */
  private volatile boolean isBroken;

  /** The messages that the consumer keeps after it was detached. Guarded by {@link #proposing}. */
  private List<LeasedMessage> kept = List.of();

  /** Whether the leases of {@link #kept} were extended. Guarded by {@link #proposing}. */
  private boolean isKeeping;

  /** The session has ended: no more commands are proposed, and the sink is not called again. */
  private volatile boolean over;

  /** The last lease that the transport has sent. Written before its credit is returned. */
  private final AtomicReference<LeaseId> sent = new AtomicReference<>(LeaseId.NONE);

  ConsumerSession(
      ConsumerId id,
      QueueId queue,
      SubscribeRequest request,
      int maxPerConsumer,
      DeliverySink sink,
      Function<SettleBatch, CompletionStage<Result<List<Result<Done>>>>> settler,
      ConsumerSessionRegistry consumers) {
    this.id = id;
    this.queue = queue;
    this.request = request;
    this.consumers = consumers;
    this.settler = settler;
    output = new ConsumerOutput(sink);
    consumer = sink.consumer();
    boolean hasLimitOfQueue = request.maxInFlight() == SubscribeRequest.LIMIT_OF_QUEUE;
    credit =
        new DeliveryCredit(
            request.credit(),
            hasLimitOfQueue ? maxPerConsumer : request.maxInFlight(),
            /* isPaced= */ hasLimitOfQueue && maxPerConsumer == 0);
  }

  ConsumerId id() {
    return id;
  }

  String queueName() {
    return request.queue();
  }

  QueueId queue() {
    return queue;
  }

  /** Which program it is. */
  ConsumerIdentity consumer() {
    return consumer;
  }

  /** Completes when the consumer is attached, or cannot be. */
  CompletableFuture<Result<Subscription>> accepted() {
    return accepted;
  }

  /** Whether deliveries can still be sent to the consumer. */
  boolean isOpen() {
    return !closed && !over;
  }

  /** Whether the group has detached the consumer. */
  boolean isDetached() {
    return state == State.DETACHED || state == State.GONE;
  }

  /** Called when a message is leased to this consumer. On the group thread, in log order. */
  void leaseBegun(Deliver deliver, long logTimeMicros) {
    credit.leaseBegun();
    progress.leaseBegun(deliver, logTimeMicros);
  }

  /** Called when one of those leases has ended. On the group thread. */
  void leaseEnded(LeaseId lease, long logTimeMicros) {
    if (closed && lease.compareTo(sent.get()) > 0) {
      progress.leaseWithdrawn(lease);
    } else {
      adaptPace(progress.leaseEnded(lease, logTimeMicros));
    }
    credit.leaseEnded();
    proposeNext();
  }

  private void adaptPace(ConsumerProgress.End end) {
    switch (end) {
      case SETTLED_FAST -> credit.settled(true);
      case SETTLED -> credit.settled(false);
      case EXPIRED -> credit.expired();
      case RETURNED -> {}
    }
  }

  private boolean isReleasing() {
    return request.atEnd() == SubscribeRequest.AtEnd.RELEASE;
  }

  /** Its messages in flight. */
  ConsumerProgress progress() {
    return progress;
  }

  /**
   * Whether the broker extends a lease while the message waits behind others in the consumer,
   * because the consumer cannot: {@code fila.v1} has no such call. If the message was not sent yet,
   * another consumer may get it.
   */
  boolean needsExtensions(LeaseId lease) {
    return request.maxInFlight() == SubscribeRequest.LIMIT_OF_QUEUE
        && lease.compareTo(sent.get()) <= 0;
  }

  @Override
  public void grant(long messages) {
    credit.grant(messages);
    proposeNext();
  }

  @Override
  public void sent(LeaseId last, int count) {
    if (!closed) {
      sent.accumulateAndGet(last, (known, next) -> next.compareTo(known) > 0 ? next : known);
      credit.sent(count);
      proposeNext();
    }
  }

  @Override
  public void ready() {
    consumers.resumeLater(this);
  }

  @Override
  public void started(LeaseId last) {
    progress.started(last);
  }

  @Override
  public CompletionStage<Result<List<Result<Done>>>> settle(SettleBatch batch) {
    progress.settled(batch.settlements());
    return settler.apply(batch);
  }

  /** Detaches the consumer because its connection broke, or this node has ended it. */
  @Override
  public void disconnected() {
    if (isOpen()) {
      isBroken = true;
    }
    close();
  }

  /** Detaches the consumer because it has ended the subscription. */
  @Override
  public void close() {
    closed = true;
    proposeNext();
  }

  /** The transport of the consumer. */
  ConsumerOutput output() {
    return output;
  }

  /** Passes a delivery to the transport. On the delivery thread. */
  void deliver(Delivery delivery) {
    credit.delivered(delivery);
    try {
      output.deliver(delivery);
    } catch (RuntimeException faulty) {
      LOG.warn("Consumer {}: its transport failed, so it is detached", id, faulty);
      close();
    }
  }

  /** Returns the credit of a delivery whose lease ended before it was sent. */
  void dropDelivery() {
    credit.dropped();
    proposeNext();
  }

  /**
   * Ends the session without a detach command, because the group has already removed the consumer
   * or will do so. On the delivery thread.
   */
  void terminate(Rejection reason) {
    if (!over) {
      over = true;
      consumers.remove(this);
      report(reason);
      output.close();
    }
  }

  /** Ends the session and detaches the consumer. On the delivery thread. */
  void dismiss(Rejection reason) {
    if (isOpen()) {
      report(reason);
      disconnected();
    }
  }

  private void report(Rejection reason) {
    if (!accepted.complete(Result.rejected(reason)) && !closed) {
      output.end(reason);
    }
  }

  /** Proposes the next command, unless one is already proposed or none is needed. */
  void proposeNext() {
    if (isCommandNeeded() && proposing.compareAndSet(false, true)) {
      consumers.propose(this);
    }
  }

  private boolean isCommandNeeded() {
    return !over && (state != State.ATTACHED || closed || credit.isRaiseDue());
  }

  @Override
  public void prepare() {
    if (state == State.NEW) {
      credit.raise();
      state = State.ATTACHING;
    } else if (state == State.ATTACHED && !closed) {
      credit.raise();
    }
  }

  @Override
  public Command command() {
    return switch (state) {
      case NEW, ATTACHING -> new AttachConsumer(queue, id, credit.proposed());
      case ATTACHED ->
          closed
              ? new DetachConsumer(queue, id, sent.get())
              : new GrantCredit(queue, id, credit.proposed(), sent.get());
      case DETACHED, GONE -> returnMessages();
    };
  }

  private Command returnMessages() {
    if (!kept.isEmpty() && !isKeeping) {
      return new KeepLeases(queue, kept, RECONNECT_MILLIS, /* isDisconnected= */ true);
    }
    LeaseId lastKept = kept.isEmpty() ? LeaseId.NONE : kept.getLast().lease();
    return new ReleaseLeases(queue, progress.lastMessages(lastKept));
  }

  @Override
  public int messages() {
    return switch (state) {
      case ATTACHED -> closed ? credit.unsent() : 0;
      case DETACHED -> (int) Math.min(credit.inFlight(), ConsumerProgress.COMMAND_MESSAGES_MAX);
      case NEW, ATTACHING, GONE -> 0;
    };
  }

  /** Only credit can wait. */
  @Override
  public boolean canWait() {
    return state == State.ATTACHED && !closed;
  }

  @Override
  public void applied(CommandOutcome outcome) {
    state =
        switch (outcome) {
          case AttachConsumer.Outcome attach -> onAttach(attach);
          case GrantCredit.Outcome grant -> onGrant(grant);
          case DetachConsumer.Detached _ -> onDetached();
          case CommandOutcome.Applied() -> {
            isKeeping = true;
            yield afterDetach();
          }
          case ReleaseLeases.Released(var messages) -> messages > 0 ? afterDetach() : finish();
          default ->
              throw new IllegalStateException(
                  "Expected the outcome of a consumer's command, but got " + outcome);
        };
    // After the last command the flag stays set, so that nothing more is proposed.
    if (state != State.GONE) {
      proposing.set(false);
      proposeNext();
    }
  }

  @Override
  public void abandoned(Rejection reason) {
    consumers.terminateLater(this, reason);
  }

  private State onAttach(AttachConsumer.Outcome outcome) {
    return switch (outcome) {
      case AttachConsumer.Attached() -> {
        accepted.complete(Result.accepted(this));
        yield State.ATTACHED;
      }
      case CommandOutcome.QueueNotFound() -> {
        consumers.terminateLater(this, new Rejection.QueueNotFound(request.queue()));
        yield State.GONE;
      }
    };
  }

  private State onGrant(GrantCredit.Outcome outcome) {
    return switch (outcome) {
      case GrantCredit.Granted _ -> State.ATTACHED;
      case GrantCredit.ConsumerNotFound() -> {
        // If the reason is known, an earlier effect has already reported it.
        consumers.terminateLater(this, new Rejection.LeaderUnknown());
        yield State.GONE;
      }
    };
  }

  private State onDetached() {
    if (isBroken) {
      kept = progress.startedMessages();
    }
    return afterDetach();
  }

  private State afterDetach() {
    boolean mustKeep = !kept.isEmpty() && !isKeeping;
    return isReleasing() && (credit.inFlight() > 0 || mustKeep) ? State.DETACHED : finish();
  }

  private State finish() {
    over = true;
    consumers.remove(this);
    output.close();
    return State.GONE;
  }
}
