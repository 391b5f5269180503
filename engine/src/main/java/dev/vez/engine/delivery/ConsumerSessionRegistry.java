package dev.vez.engine.delivery;

import dev.vez.domain.command.AttachConsumer;
import dev.vez.domain.command.Command;
import dev.vez.domain.command.CommandOutcome;
import dev.vez.domain.command.DetachConsumer;
import dev.vez.domain.id.ConsumerId;
import dev.vez.domain.id.LeaseId;
import dev.vez.domain.id.QueueId;
import dev.vez.engine.group.InternalCommand;
import dev.vez.ports.delivery.DeliverySink;
import dev.vez.ports.delivery.SettleBatch;
import dev.vez.ports.delivery.SubscribeRequest;
import dev.vez.ports.delivery.Subscription;
import dev.vez.ports.result.Done;
import dev.vez.ports.result.Rejection;
import dev.vez.ports.result.Result;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** The consumers of the group while this node leads it in one term. Thread-safe. */
final class ConsumerSessionRegistry {

  private final Map<ConsumerId, ConsumerSession> sessions = new ConcurrentHashMap<>();

  /** Consumers unknown to this node that are being detached from the group. */
  private final Set<ConsumerId> ghosts = ConcurrentHashMap.newKeySet();

  private final AtomicLong lastNumber = new AtomicLong();
  private final Consumer<InternalCommand> proposer;
  private final Executor deliveryThread;
  private final Consumer<ConsumerSession> resuming;
  private final long term;

  /**
   * @param proposer proposes a command until it is applied
   * @param deliveryThread the only thread that calls sinks
   * @param resuming delivers the postponed messages of a consumer; called on the delivery thread
   */
  ConsumerSessionRegistry(
      long term,
      Consumer<InternalCommand> proposer,
      Executor deliveryThread,
      Consumer<ConsumerSession> resuming) {
    this.term = term;
    this.proposer = proposer;
    this.deliveryThread = deliveryThread;
    this.resuming = resuming;
  }

  /**
   * Attaches a consumer.
   *
   * @param maxPerConsumer maximum number of messages in flight to one consumer of the queue, 0 for
   *     no limit; only for consumers that ask for the limit of the queue
   */
  CompletionStage<Result<Subscription>> attach(
      QueueId queue,
      SubscribeRequest request,
      int maxPerConsumer,
      DeliverySink sink,
      Function<SettleBatch, CompletionStage<Result<List<Result<Done>>>>> settling) {
    ConsumerSession session =
        new ConsumerSession(
            new ConsumerId(term, lastNumber.incrementAndGet()),
            queue,
            request,
            maxPerConsumer,
            sink,
            settling,
            this);
    sessions.put(session.id(), session);
    session.proposeNext();
    return session.accepted();
  }

  @Nullable ConsumerSession find(ConsumerId id) {
    return sessions.get(id);
  }

  void remove(ConsumerSession session) {
    sessions.remove(session.id());
  }

  void propose(ConsumerSession session) {
    proposer.accept(session);
  }

  /**
   * Called when an attach command is applied and durable, after the outcomes of all earlier entries
   * were reported. Detaches the consumer again if it had already been detached, because it would
   * otherwise stay attached until it gets a message.
   */
  void attached(AttachConsumer command) {
    ConsumerSession session = sessions.get(command.consumer());
    if (session == null || session.isDetached()) {
      detachUnknown(command.queue(), command.consumer());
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

  /** Delivers postponed messages, because the transport of the consumer has room again. */
  void resumeLater(ConsumerSession session) {
    deliveryThread.execute(() -> resuming.accept(session));
  }

  void terminateLater(ConsumerSession session, Rejection reason) {
    deliveryThread.execute(() -> session.terminate(reason));
  }

  /** Ends all sessions without detaching them, because this node has lost leadership. */
  void terminateAllLater(Rejection reason) {
    List<ConsumerSession> current = List.copyOf(sessions.values());
    deliveryThread.execute(() -> current.forEach(session -> session.terminate(reason)));
  }

  /**
   * Ends all sessions and detaches their consumers.
   *
   * @return completes on the delivery thread when all detach commands are proposed
   */
  CompletionStage<Void> dismissAllLater(Rejection reason) {
    CompletableFuture<Void> done = new CompletableFuture<>();
    deliveryThread.execute(
        () -> {
          List.copyOf(sessions.values()).forEach(session -> session.dismiss(reason));
          done.complete(null);
        });
    return done;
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

    @Override
    public void abandoned(Rejection reason) {
      ghosts.remove(consumer);
    }
  }
}
