package dev.vez.adapters.grpc.connection;

import dev.vez.adapters.grpc.connection.ReadTurns.TurnQueue;
import dev.vez.ports.runtime.Clock;
import dev.vez.ports.telemetry.LogThrottle;
import io.grpc.Attributes;
import io.grpc.Grpc;
import io.grpc.ServerTransportFilter;
import io.grpc.netty.shaded.io.netty.channel.Channel;
import io.grpc.netty.shaded.io.netty.channel.ChannelHandler;
import io.grpc.netty.shaded.io.netty.channel.ChannelHandler.Sharable;
import io.grpc.netty.shaded.io.netty.channel.ChannelHandlerContext;
import io.grpc.netty.shaded.io.netty.channel.ChannelInboundHandlerAdapter;
import io.grpc.netty.shaded.io.netty.util.concurrent.EventExecutor;
import java.net.Inet6Address;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SequencedSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * All connections of the client port, from the moment they are accepted.
 *
 * <p>If the limit is reached, a new connection replaces the longest-idle one. A client that still
 * needs it reconnects with its next call. So neither forgotten connections nor deliberately opened
 * ones can block other clients. {@link WireBudgets} ensures that no client has calls on all
 * connections.
 */
public final class Connections extends ServerTransportFilter {

  private static final Logger LOG = LoggerFactory.getLogger(Connections.class);

  private static final Attributes.Key<Connection> CONNECTION =
      Attributes.Key.create("dev.vez.connection");

  private static final Attributes.Key<Long> NUMBER =
      Attributes.Key.create("dev.vez.connection-number");

  /** Time to notify a client whose connection is being replaced, before the connection is cut. */
  private static final long GRACE_MILLIS = 500;

  /**
   * Maximum number of connections that the network threads set up at the same time. Otherwise, a
   * burst of thousands would keep them from reading for seconds.
   */
  static final int SET_UP_MAX = 32;

  private final Map<SocketAddress, Connection> accepted = new ConcurrentHashMap<>();

  /** Idle connections, longest idle first. Guarded by itself. */
  private final SequencedSet<Connection> idle = new LinkedHashSet<>();

  private final Map<EventExecutor, TurnQueue> turns = new ConcurrentHashMap<>();
  private final AtomicLong lastNumber = new AtomicLong();
  private final int connectionsMax;
  private final WireBudgets budgets;
  private final Clock clock;
  private final LogThrottle throttle = new LogThrottle();

  public Connections(int connectionsMax, WireBudgets budgets, Clock clock) {
    this.connectionsMax = connectionsMax;
    this.budgets = budgets;
    this.clock = clock;
  }

  /** Returns the client's connection with these attributes. Null if closed or from a node. */
  static @Nullable Connection find(Attributes attributes) {
    return attributes.get(CONNECTION);
  }

  /**
   * Returns the number of the client's connection with these attributes, 1 or greater. The engine
   * keeps the requests of each connection in order.
   */
  public static long numberOf(Attributes attributes) {
    return Objects.requireNonNull(attributes.get(NUMBER), "Not a client connection");
  }

  /** Returns the attributes of a client's connection, with its number. */
  public Attributes numbered(Attributes attributes) {
    return attributes.toBuilder().set(NUMBER, lastNumber.incrementAndGet()).build();
  }

  @Override
  public Attributes transportReady(Attributes ofTransport) {
    Attributes attributes = numbered(ofTransport);
    @Nullable SocketAddress client = attributes.get(Grpc.TRANSPORT_ATTR_REMOTE_ADDR);
    @Nullable Connection known = client == null ? null : accepted.get(client);
    if (known == null) {
      return attributes;
    }
    FrameGuard.install(known, budgets);
    return attributes.toBuilder().set(CONNECTION, known).build();
  }

  /** Returns the handler for the server's channel, which receives new connections. */
  public ChannelHandler gate() {
    return new Gate();
  }

  @Sharable
  private final class Gate extends ChannelInboundHandlerAdapter {

    /** Number of connections that the network threads are setting up. */
    private int inSetUp;

    @Override
    public void channelRead(ChannelHandlerContext context, Object message) {
      Channel channel = (Channel) message;
      SocketAddress client = channel.remoteAddress();
      if (client == null || (accepted.size() >= connectionsMax && !closeIdle())) {
        channel.unsafe().closeForcibly();
        return;
      }
      Connection added = new Connection(channel, origin(client), budgets.connections(), idle);
      accepted.put(client, added);
      channel.pipeline().addFirst(new ReadTurns(turns, added, clock));
      var _ =
          channel
              .closeFuture()
              .addListener(
                  _ -> {
                    accepted.remove(client, added);
                    added.closed();
                  });
      context.fireChannelRead(channel);
      changeInSetUp(context, 1);
      Runnable report = () -> context.executor().execute(() -> changeInSetUp(context, -1));
      // Scheduled by the thread itself, so that it first reads from its other connections.
      channel
          .eventLoop()
          .execute(
              () -> {
                var _ = channel.eventLoop().schedule(report, 0, TimeUnit.NANOSECONDS);
              });
    }

    private void changeInSetUp(ChannelHandlerContext context, int change) {
      inSetUp += change;
      context.channel().config().setAutoRead(inSetUp < SET_UP_MAX);
    }
  }

  /**
   * Returns a connection's remote address, without the port. For public IPv6 addresses, that is the
   * network, because a single host can use any of its addresses.
   */
  public static String origin(SocketAddress client) {
    if (!(client instanceof InetSocketAddress internet)) {
      return client.toString();
    }
    String address = internet.getAddress().getHostAddress();
    if (!(internet.getAddress() instanceof Inet6Address six)
        || six.isLinkLocalAddress()
        || (six.getAddress()[0] & 0xfe) == 0xfc) {
      return address;
    }
    return String.join(":", List.of(address.split(":")).subList(0, 4)) + "::/64";
  }

  /** Closes a connection to make room for a new one. Returns false if all have calls. */
  private boolean closeIdle() {
    @Nullable Connection replaced;
    synchronized (idle) {
      replaced = idle.isEmpty() ? null : idle.removeFirst();
    }
    logFull(
        replaced == null
            ? "rejected a new connection, because all others have open calls"
            : "closed an idle connection of client " + replaced.client());
    if (replaced == null) {
      return false;
    }
    Channel channel = replaced.channel();
    accepted.remove(channel.remoteAddress(), replaced);
    // Closes gracefully first. That never finishes if the client does not read.
    var _ = channel.close();
    var _ =
        channel
            .eventLoop()
            .schedule(
                () -> channel.unsafe().close(channel.voidPromise()),
                GRACE_MILLIS,
                TimeUnit.MILLISECONDS);
    return true;
  }

  private void logFull(String consequence) {
    throttle.log(
        clock.monotonicNanos(),
        leftOut ->
            LOG.warn(
                "Connection limit of {} reached (limits.connections_max): {} ({} more since"
                    + " the last message)",
                connectionsMax,
                consequence,
                leftOut));
  }
}
