package dev.vez.simulation.workload;

import dev.vez.domain.id.LeaseId;
import dev.vez.domain.message.LeasedMessage;
import dev.vez.ports.delivery.Delivery;
import dev.vez.ports.delivery.DeliverySink;
import dev.vez.ports.delivery.SubscribeRequest;
import dev.vez.ports.delivery.Subscription;
import dev.vez.ports.result.Rejection;
import dev.vez.ports.result.Result;
import dev.vez.simulation.audit.AuditedAnswer;
import dev.vez.simulation.audit.Event;
import dev.vez.simulation.audit.Invariant;
import dev.vez.simulation.world.Amounts;
import dev.vez.simulation.world.Connection;
import dev.vez.simulation.world.World;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The node's side of a consumer's connection. Processes deliveries one at a time and sends them to
 * the client.
 */
final class Transport implements DeliverySink {

  /** What a subscription looks like to the broker. */
  enum Protocol {
    /** Any combination of the options. */
    ANY,

    /** Like {@link #ANY}, but an expired lease always counts as a loss. */
    RELEASING,
    /** {@code fila.v1}: messages arrive as fast as the client reads them. */
    FILA,
    /** {@code vez.v1}: the client grants credit. */
    VEZ
  }

  private final World world;
  private final Connection connection;
  private final long number;
  private final String queue;
  private final Protocol protocol;
  private final int credit;
  private final int window;
  private final long takeMicrosMax;
  private final Consumer<ConsumerMessage> onMessage;
  private final Runnable onEnd;
  private final ArrayDeque<Delivery> untaken = new ArrayDeque<>();
  private final Set<LeaseId> leases = new HashSet<>();
  private final Set<LeaseId> stopNotices = new HashSet<>();
  private @Nullable Subscription subscription;

  /** Requests that have arrived before the subscription was open. */
  private final List<Consumer<Subscription>> early = new ArrayList<>();

  private boolean taking;

  /** Whether the node has ended the subscription. */
  private boolean ended;

  /** Whether the node has been notified that the client is gone, or will be. */
  private boolean closed;

  /** Number of deliveries that still fit into the network buffers after the client is gone. */
  private int leftInBuffers;

  private boolean halfOpen;

  /**
   * @param credit initial credit
   * @param window maximum credit
   * @param onMessage called at the client for each message
   * @param onEnd called at the client when the subscription has ended
   */
  Transport(
      World world,
      Connection connection,
      String queue,
      Protocol protocol,
      int credit,
      int window,
      long takeMicrosMax,
      Consumer<ConsumerMessage> onMessage,
      Runnable onEnd) {
    this.world = world;
    this.connection = connection;
    this.number = world.nextNumber();
    this.queue = queue;
    this.protocol = protocol;
    this.credit = credit;
    this.window = window;
    this.takeMicrosMax = takeMicrosMax;
    this.onMessage = onMessage;
    this.onEnd = onEnd;
  }

  /** Number of the consumer, unique in the run. */
  long number() {
    return number;
  }

  Connection connection() {
    return connection;
  }

  String queue() {
    return queue;
  }

  int window() {
    return window;
  }

  /** Whether the messages of the consumer return to the queue when its connection breaks. */
  boolean isReleasing() {
    return switch (protocol) {
      case ANY -> number % 3 == 0; // Random enough, and no other decision depends on it.
      case FILA -> false;
      case RELEASING, VEZ -> true;
    };
  }

  /** The credit is renewed as deliveries are sent, unless the client grants it. */
  SubscribeRequest request() {
    return new SubscribeRequest(
        queue,
        credit,
        protocol == Protocol.VEZ ? 0 : SubscribeRequest.LIMIT_OF_QUEUE,
        isReleasing() ? SubscribeRequest.AtEnd.RELEASE : SubscribeRequest.AtEnd.KEEP);
  }

  /** Sends a request of the client that needs no answer, unless the subscription has ended. */
  void tell(Consumer<Subscription> request) {
    connection.toNode(
        () -> {
          Subscription current = subscription;
          if (current == null) {
            early.add(request);
          } else if (!ended && !closed) {
            request.accept(current);
          }
        });
  }

  @Override
  public void deliver(Delivery delivery) {
    world.guarded(() -> delivered(delivery));
  }

  @Override
  public void stop(LeasedMessage job) {
    if (isAtNode()
        && !(stopNotices.add(job.lease()) && world.expected().allowsStopNotice(job.lease()))) {
      breach("A stop notice was repeated or has no reason", job.lease());
    }
  }

  private void breach(String what, LeaseId lease) {
    world.happened(new Event.Breached(Invariant.STOPPED_JOB_ENDS, what + ": lease " + lease));
  }

  @Override
  public void end(Rejection reason) {
    world.guarded(
        () -> {
          if (isAtNode()) {
            ended = true;
            world.happened(new Event.Ended(number, AuditedAnswer.of(reason)));
            connection.toClient(onEnd);
          }
        });
  }

  /** The subscribe call was answered. */
  void answered(Result<Subscription> result) {
    switch (result) {
      case Result.Accepted<Subscription>(var accepted) -> {
        subscription = accepted;
        if (closed) {
          tellClosed(accepted);
        } else {
          early.forEach(request -> request.accept(accepted));
          takeNext();
        }
      }
      case Result.Rejected<Subscription> _ -> {
        ended = true;
        connection.toClient(onEnd);
      }
    }
  }

  /** Whether the subscribe call has no answer yet. */
  boolean awaitsAnswer() {
    return subscription == null;
  }

  /** Notifies the node that the client is gone. */
  void close() {
    if (ended || closed || !isAtNode()) {
      return;
    }
    closed = true;
    Subscription current = subscription;
    if (current != null) {
      tellClosed(current);
    }
  }

  /**
   * The client is gone, but the node does not know it. Deliveries fill the network buffers.
   *
   * @param buffers number of deliveries that fit
   */
  void halfOpen(int buffers) {
    halfOpen = true;
    leftInBuffers = buffers;
  }

  private void tellClosed(Subscription current) {
    world.happened(new Event.Closed(number));
    current.disconnected();
  }

  private boolean isAtNode() {
    return connection.node().isAlive(connection.incarnation());
  }

  private void delivered(Delivery delivery) {
    if (!isAtNode()) {
      return;
    }
    if (ended) {
      throw new IllegalStateException("Unexpected delivery after the end of the subscription");
    }
    world.happened(
        new Event.Delivered(
            number,
            delivery.queue(),
            SentMessage.numberOf(delivery.content()),
            delivery.lease(),
            delivery.tenant(),
            delivery.message().published(),
            delivery.message().attempts(),
            delivery.message().setbacks().losses(),
            delivery.leaseMillis(),
            Amounts.of(delivery.message()),
            delivery.message().lane().isActive(),
            delivery.isLastAttempt()));
    leases.add(delivery.lease());
    world
        .expected()
        .stoppedBefore(delivery.lease().index())
        .filter(lease -> leases.contains(lease) && !stopNotices.contains(lease))
        .forEach(lease -> breach("A stop notice is missing", lease));
    untaken.add(delivery);
    takeNext();
  }

  private void takeNext() {
    if (!taking && subscription != null && !untaken.isEmpty() && !ended && !closed) {
      taking = true;
      world.afterMicros(world.chance().skewed(0, takeMicrosMax), this::take);
    }
  }

  private void take() {
    taking = false;
    Subscription current = subscription;
    if (ended || closed || !isAtNode() || current == null || (halfOpen && leftInBuffers-- <= 0)) {
      return;
    }
    Delivery delivery = untaken.remove();
    world.happened(new Event.HandedOver(number, delivery.lease()));
    current.sent(delivery.lease(), 1);
    if (protocol != Protocol.VEZ) {
      current.grant(1);
    }
    ConsumerMessage held =
        new ConsumerMessage(
            queue,
            SentMessage.numberOf(delivery.content()),
            delivery.message().id(),
            delivery.tenant(),
            delivery.lease(),
            delivery.leaseMillis(),
            Amounts.of(delivery.message()));
    connection.toClient(() -> onMessage.accept(held));
    takeNext();
  }
}
