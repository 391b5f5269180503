package dev.vez.adapters.grpc.call;

import dev.vez.adapters.grpc.codec.BatchCodec;
import dev.vez.adapters.grpc.codec.LeaseToken;
import dev.vez.adapters.grpc.codec.ParsedRequest;
import dev.vez.adapters.grpc.codec.RelayedCaller;
import dev.vez.adapters.grpc.codec.StatusText;
import dev.vez.adapters.grpc.codec.WireTypes;
import dev.vez.adapters.grpc.connection.CallOrigin;
import dev.vez.adapters.grpc.connection.ClientMemory;
import dev.vez.domain.access.Grant;
import dev.vez.domain.config.Setting;
import dev.vez.ports.api.Messaging;
import dev.vez.ports.delivery.ConsumerIdentity;
import dev.vez.ports.delivery.Delivery;
import dev.vez.ports.delivery.DeliverySink;
import dev.vez.ports.delivery.SendBuffer;
import dev.vez.ports.delivery.SubscribeRequest;
import dev.vez.ports.delivery.Subscription;
import dev.vez.ports.result.Rejection;
import dev.vez.ports.result.Rejection.Draining;
import dev.vez.ports.result.Result;
import dev.vez.ports.runtime.Clock;
import dev.vez.protos.vez.v1.WorkerInfo;
import io.grpc.ServerCall;
import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Queue;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A stream with one subscription. Accepts deliveries from the engine, and sends them to the client
 * as fast as the transport accepts them. Nothing is sent before the subscription is known, because
 * it must be notified of every message that was sent.
 */
abstract class DeliveryStream<Q, A> extends StreamCall<Q, A> implements DeliverySink {

  /** Memory for deliveries buffered for the transport. Further messages stay on disk. */
  private static final int WAITING_BYTES_MAX = 256 << 10;

  /**
   * An active consumer always gets messages up to this size, even if its client's other consumers
   * stall.
   */
  private static final int SMALL_BYTES = 4 << 10;

  private static final int WORKER_TEXT_BYTES_MAX = 128;

  /**
   * A delivery that waits for the transport.
   *
   * @param leaseEndNanos when the lease expires, in monotonic nanoseconds
   */
  record Waiting(Delivery delivery, long leaseEndNanos) {

    long millisLeft(long nowNanos) {
      return TimeUnit.NANOSECONDS.toMillis(leaseEndNanos - nowNanos);
    }

    /**
     * Returns the delivery for clients of {@code vez.v1}.
     *
     * @param client null if the client has not reported its clock
     */
    dev.vez.protos.vez.v1.Delivery encoded(long nowNanos, @Nullable ClientClock client) {
      return BatchCodec.delivery(delivery)
          .setLeaseId(LeaseToken.of(delivery.message().id(), delivery.lease()))
          .setMessage(WireTypes.message(delivery))
          .setLeaseMs(millisLeft(nowNanos))
          .setVisibilityTimeoutMs(delivery.settings().number(Setting.VISIBILITY_TIMEOUT))
          .setClientDeadlineMs(
              client == null ? 0 : client.millisAt(nowNanos) + millisLeft(nowNanos))
          .setDeadlineMs(delivery.leasedAtMillis() + delivery.leaseMillis())
          .setFirstDeliveryMs(delivery.firstLeaseMillis())
          .setTimed(delivery.isTimed())
          .setLastAttempt(delivery.isLastAttempt())
          .setMaxAttempts(delivery.maxAttempts())
          .setLosses(delivery.message().setbacks().losses())
          .setUniqueKey(delivery.uniqueKey())
          .setKeepsResult(delivery.message().traits().keepMillis() > 0)
          .setProgress(WireTypes.shared(delivery.progress()))
          .setTimeoutMs(delivery.settings().number(Setting.TIMEOUT))
          .build();
    }
  }

  /**
   * A reading of the client's clock.
   *
   * @param millis the client's time when it sent a request
   * @param receivedNanos when the request arrived, in monotonic nanoseconds
   */
  record ClientClock(long millis, long receivedNanos) {

    /** Returns a lower bound of the client's time, allowing its clock to run 0.1 % slower. */
    long millisAt(long nowNanos) {
      long elapsedNanos = nowNanos - receivedNanos;
      return millis + TimeUnit.NANOSECONDS.toMillis(elapsedNanos - elapsedNanos / 1_000);
    }
  }

  final Clock clock;
  private final Messaging messaging;
  private final Queue<Waiting> waiting;
  private final SendBuffer buffer;
  private final ClientMemory memory;
  private final Runnable resume = this::run;
  private volatile @Nullable String queue;
  private volatile @Nullable ClientClock clientClock;

  private volatile @Nullable Subscription subscription;

  // Only used in run(), by one thread at a time.
  private boolean detached;
  private long chargedBytes;

  /**
   * @param waiting holds the deliveries that wait for the transport, with room for all credit
   */
  DeliveryStream(
      ServerCall<ParsedRequest<Q>, A> call,
      Messaging messaging,
      Queue<Waiting> waiting,
      OpenCallRegistry calls,
      Clock clock) {
    super(call, calls);
    this.messaging = messaging;
    this.waiting = waiting;
    this.buffer = new SendBuffer(WAITING_BYTES_MAX, this::accepts);
    this.memory = ClientMemory.of(call);
    this.clock = clock;
  }

  /** Sends what the transport accepts, and reports deliveries as sent. */
  abstract void send(Subscription current);

  /**
   * Attaches the consumer. Must be called only once.
   *
   * @param then called when the consumer is attached
   */
  final void subscribe(SubscribeRequest request, Consumer<Subscription> then) {
    queue = request.queue();
    CompletionStage<Result<Subscription>> result;
    try {
      result = messaging.subscribe(request, this);
    } catch (RuntimeException e) {
      endUnexpectedly(e);
      return;
    }
    result.whenComplete((value, failure) -> subscribed(value, failure, then));
  }

  private void subscribed(
      @Nullable Result<Subscription> result,
      @Nullable Throwable failure,
      Consumer<Subscription> then) {
    switch (result) {
      case Result.Accepted<Subscription>(var accepted) -> {
        subscription = accepted;
        then.accept(accepted);
        run();
      }
      case Result.Rejected<Subscription>(var reason) -> end(reason);
      case null -> endUnexpectedly(failure);
    }
  }

  /** The subscription, null until the consumer is attached. */
  final @Nullable Subscription subscription() {
    return subscription;
  }

  /** Records the {@code client_time_ms} of a request that has just arrived, unless it is 0. */
  final void recordClientTime(long millis) {
    if (millis != 0) {
      clientClock = new ClientClock(millis, clock.monotonicNanos());
    }
  }

  /** Returns a delivery for clients of {@code vez.v1}. */
  final dev.vez.protos.vez.v1.Delivery encode(Waiting delivery, long nowNanos) {
    return delivery.encoded(nowNanos, clientClock);
  }

  /**
   * Removes the next delivery that waits for the transport. Returns null if there is none, or if it
   * is larger than {@code bytesMax}. Drops deliveries whose leases have expired, because the
   * messages may have been redelivered.
   */
  final @Nullable Waiting nextDelivery(Subscription current, int bytesMax, long nowNanos) {
    while (true) {
      Waiting next = waiting.peek();
      if (next == null || next.delivery().bytes() > bytesMax) {
        return null;
      }
      waiting.remove();
      buffer.remove(next.delivery().bytes());
      if (next.millisLeft(nowNanos) > 0) {
        return next;
      }
      current.dropped(next.delivery().lease());
    }
  }

  // Called by the engine

  @Override
  public final ConsumerIdentity consumer() {
    RelayedCaller identity = CallOrigin.of(call).identity();
    WorkerInfo worker = worker();
    return new ConsumerIdentity(
        identity.address(),
        caller.keyName(),
        worker.getClient().isEmpty() ? StatusText.of(identity.software()) : cut(worker.getClient()),
        cut(worker.getName()),
        Math.clamp(Integer.toUnsignedLong(worker.getConcurrency()), 0, Integer.MAX_VALUE));
  }

  /** Returns the worker's self-description. */
  WorkerInfo worker() {
    return WorkerInfo.getDefaultInstance();
  }

  private static String cut(String text) {
    CharBuffer rest = CharBuffer.wrap(text);
    var _ =
        StandardCharsets.UTF_8
            .newEncoder()
            .encode(rest, ByteBuffer.allocate(WORKER_TEXT_BYTES_MAX), true);
    return text.substring(0, rest.position());
  }

  @Override
  public final boolean hasRoom(int bytes) {
    return buffer.hasRoom(bytes);
  }

  private boolean accepts(int bytes) {
    boolean isAccepted =
        call.isReady() && ((bytes <= SMALL_BYTES && buffer.bytes() == 0) || memory.hasRoom(resume));
    if (!isAccepted && isEnding()) {
      memory.forget(resume);
    }
    return isAccepted;
  }

  @Override
  public final void deliver(Delivery delivery) {
    buffer.add(delivery.bytes());
    long leaseEndNanos =
        clock.monotonicNanos() + TimeUnit.MILLISECONDS.toNanos(delivery.leaseMillis());
    if (!isEnding() && !waiting.offer(new Waiting(delivery, leaseEndNanos))) {
      endUnexpectedly(new IllegalStateException("Deliveries exceeded the consumer's credit"));
    }
  }

  @Override
  public final void flush() {
    run();
  }

  @Override
  public final void end(Rejection reason) {
    end(new Ending.EndedByEngine(reason));
  }

  // Called by the server

  @Override
  final @Nullable Rejection refusal() {
    Rejection refusal = super.refusal();
    String consumed = queue;
    return refusal == null
            && consumed != null
            && !caller.permissions().allows(Grant.Kind.CONSUME, consumed)
        ? new Rejection.PermissionDenied("this API key has no consume permission for the queue")
        : refusal;
  }

  @Override
  public final void drain() {
    endHere(new Draining());
  }

  @Override
  public final void abandon() {
    drain();
  }

  // Called in run()

  /** The headers signal that the consumer is attached. Some clients wait for them. */
  @Override
  final boolean isOpened() {
    return subscription != null;
  }

  @Override
  final void send() {
    Subscription current = subscription;
    if (current != null) {
      send(current);
      charge(buffer.bytes());
      if (buffer.isAwaited()) {
        current.ready();
      }
    }
  }

  /** Charges the client for the deliveries that the transport has not accepted yet. */
  private void charge(long bytes) {
    memory.changeUnsent(bytes - chargedBytes);
    chargedBytes = bytes;
  }

  /** If the stream ended before the subscription was known, a later call closes it. */
  @Override
  void onClosed(Ending why) {
    waiting.clear();
    charge(0);
    memory.forget(resume);
    Subscription current = subscription;
    if (current != null && !detached && !(why instanceof Ending.EndedByEngine)) {
      detached = true;
      if (isFinished()) {
        current.close();
      } else {
        current.disconnected();
      }
    }
  }
}
