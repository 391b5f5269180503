package dev.vez.adapters.grpc.connection;

import dev.vez.ports.runtime.Clock;
import io.grpc.netty.shaded.io.netty.buffer.ByteBuf;
import io.grpc.netty.shaded.io.netty.channel.Channel;
import io.grpc.netty.shaded.io.netty.channel.ChannelDuplexHandler;
import io.grpc.netty.shaded.io.netty.channel.ChannelHandlerContext;
import io.grpc.netty.shaded.io.netty.util.ReferenceCountUtil;
import io.grpc.netty.shaded.io.netty.util.concurrent.EventExecutor;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.TimeUnit;

/**
 * Lets the connections of a network thread take turns. Some HTTP/2 frames cost Netty a thousand
 * times more than others of the same size, so that a few received buffers could block the thread
 * for seconds. After {@link #TURN_NANOS}, the rest of the received data waits in the {@link
 * TurnQueue} of the thread, and nothing more is read from this connection.
 *
 * <p>Only used by the connection's thread.
 */
final class ReadTurns extends ChannelDuplexHandler {

  static final long TURN_NANOS = TimeUnit.MILLISECONDS.toNanos(1);

  /** Time for the last data of a client that disconnects, such as acks. */
  static final long LAST_TURN_NANOS = 10 * TURN_NANOS;

  /** Bytes to process between clock checks: up to 400 frames. */
  static final int PIECE_BYTES = 4 << 10;

  /**
   * Reading from a client pauses once its unsent responses exceed this size. Requests and
   * deliveries are limited by flow control and need less.
   */
  static final int UNSENT_BYTES_MAX = 1 << 20;

  private final Map<EventExecutor, TurnQueue> queues;
  private final Connection connection;
  private final Clock clock;
  private final Queue<ByteBuf> received = new ArrayDeque<>();
  private boolean isWaiting;

  /** Whether the connection waits until the client has read its answers. */
  private boolean isBlocked;

  /**
   * @param queues the queues of all network threads
   */
  ReadTurns(Map<EventExecutor, TurnQueue> queues, Connection connection, Clock clock) {
    this.queues = queues;
    this.connection = connection;
    this.clock = clock;
  }

  private TurnQueue queue(ChannelHandlerContext context) {
    return queues.computeIfAbsent(context.executor(), thread -> new TurnQueue(thread, clock));
  }

  @Override
  public void channelRead(ChannelHandlerContext context, Object message) {
    received.add((ByteBuf) message);
    if (!isWaiting && !(queue(context).hasTime() && process(context, TURN_NANOS))) {
      isWaiting = true;
      context.channel().config().setAutoRead(false);
      awaitTurn(context, /* isFirst= */ true);
    }
  }

  /** Processes received data. Returns whether nothing is left. */
  private boolean process(ChannelHandlerContext context, long nanosMax) {
    long start = clock.monotonicNanos();
    long now = start;
    while (!received.isEmpty() && now - start < nanosMax && !hasUnsentAnswers(context.channel())) {
      ByteBuf next = received.element();
      if (next.readableBytes() > PIECE_BYTES) {
        context.fireChannelRead(next.readRetainedSlice(PIECE_BYTES));
      } else {
        received.remove();
        context.fireChannelRead(next);
      }
      now = clock.monotonicNanos();
    }
    queue(context).use(now - start);
    return received.isEmpty();
  }

  /** Whether a client sends calls without reading the answers. */
  private boolean hasUnsentAnswers(Channel channel) {
    int max = connection.isTrusted() ? UNSENT_BYTES_MAX : 0;
    return channel.isActive() && !channel.isWritable() && channel.bytesBeforeWritable() > max;
  }

  private void awaitTurn(ChannelHandlerContext context, boolean isFirst) {
    isBlocked = hasUnsentAnswers(context.channel());
    if (!isBlocked) {
      queue(context).add(connection.isTrusted(), isFirst, () -> takeTurn(context));
    }
  }

  @Override
  public void channelWritabilityChanged(ChannelHandlerContext context) {
    if (isBlocked && context.channel().isWritable()) {
      awaitTurn(context, /* isFirst= */ false);
    }
    context.fireChannelWritabilityChanged();
  }

  private void takeTurn(ChannelHandlerContext context) {
    if (context.isRemoved()) {
      return;
    }
    boolean isDone = process(context, TURN_NANOS);
    context.fireChannelReadComplete();
    if (isDone) {
      isWaiting = false;
      context.channel().config().setAutoRead(true);
    } else {
      awaitTurn(context, /* isFirst= */ false);
    }
  }

  /** Without this, HTTP/2 would request more data although the connection is waiting. */
  @Override
  public void read(ChannelHandlerContext context) {
    if (!isWaiting) {
      context.read();
    }
  }

  @Override
  public void channelInactive(ChannelHandlerContext context) {
    if (connection.isTrusted()) {
      var _ = process(context, LAST_TURN_NANOS);
    }
    context.fireChannelInactive();
  }

  @Override
  public void handlerRemoved(ChannelHandlerContext context) {
    received.forEach(ReferenceCountUtil::release);
    received.clear();
  }

  /** The connections of a network thread that wait until it has time for them. */
  static final class TurnQueue {

    /** Time slice for received data, before the thread sends responses and reads again. */
    static final long PASS_NANOS = 4 * TURN_NANOS;

    private final EventExecutor thread;
    private final Clock clock;
    private final Deque<Runnable> clients = new ArrayDeque<>();

    /** Connections without an accepted call, kept apart so that they cannot delay real clients. */
    private final Deque<Runnable> unauthenticated = new ArrayDeque<>();

    private boolean isScheduled;

    /** Time that the thread has spent on received data since it last ran its tasks. */
    private long usedNanos;

    TurnQueue(EventExecutor thread, Clock clock) {
      this.thread = thread;
      this.clock = clock;
    }

    /** Whether the thread can process received data at once. */
    boolean hasTime() {
      return usedNanos < PASS_NANOS;
    }

    void use(long nanos) {
      if (usedNanos == 0) {
        // Runs when the thread has read from all connections.
        thread.execute(() -> usedNanos = 0);
      }
      usedNanos += nanos;
    }

    /**
     * Adds a turn.
     *
     * @param isFirst whether the connection has just received data. It then goes ahead of other
     *     untrusted connections: a new client has little to send before its first call.
     */
    void add(boolean isTrusted, boolean isFirst, Runnable turn) {
      if (isTrusted) {
        clients.addLast(turn);
      } else if (isFirst) {
        unauthenticated.addFirst(turn);
      } else {
        unauthenticated.addLast(turn);
      }
      schedule();
    }

    private void schedule() {
      if (!isScheduled && !(clients.isEmpty() && unauthenticated.isEmpty())) {
        isScheduled = true;
        // Unlike execute(), this lets the thread read from other connections first.
        var _ = thread.schedule(this::runNext, 0, TimeUnit.NANOSECONDS);
      }
    }

    private void runNext() {
      isScheduled = false;
      run(clients, PASS_NANOS);
      run(unauthenticated, TURN_NANOS);
      schedule();
    }

    private void run(Deque<Runnable> turns, long nanosMax) {
      long start = clock.monotonicNanos();
      // Connections that need several turns wait again.
      for (int left = turns.size(); left > 0 && clock.monotonicNanos() - start < nanosMax; left--) {
        turns.remove().run();
      }
    }
  }
}
