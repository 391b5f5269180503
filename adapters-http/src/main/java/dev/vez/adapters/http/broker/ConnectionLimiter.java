package dev.vez.adapters.http.broker;

import dev.vez.ports.telemetry.LogThrottle;
import java.nio.ByteBuffer;
import java.util.LinkedHashSet;
import java.util.SequencedSet;
import org.eclipse.jetty.http.MetaData;
import org.eclipse.jetty.io.Connection;
import org.eclipse.jetty.io.EndPoint;
import org.eclipse.jetty.io.EofException;
import org.eclipse.jetty.server.HttpStream;
import org.eclipse.jetty.server.Request;
import org.eclipse.jetty.util.Callback;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Limits the connections of the HTTP port. At the limit, a new connection replaces the one that has
 * waited longest for its client: for a TLS handshake, for headers, for a body, for the next
 * request, or until a response is read. Traffic does not count, so a client cannot keep a
 * connection by sending or reading slowly.
 *
 * <p>A connection whose request the broker is working on, such as a long poll, is replaced only as
 * a last resort. Thread-safe.
 */
public final class ConnectionLimiter implements Connection.Listener {

  private static final Logger LOG = LoggerFactory.getLogger(ConnectionLimiter.class);

  private final int connectionsMax;
  private final LogThrottle throttle = new LogThrottle();

  // Network connections, longest wait first. Guarded by this object.
  private final SequencedSet<EndPoint> waitingForClient = new LinkedHashSet<>();
  private final SequencedSet<EndPoint> waitingForBroker = new LinkedHashSet<>();

  /**
   * @param connectionsMax maximum number of open connections, 1 or more
   */
  public ConnectionLimiter(int connectionsMax) {
    this.connectionsMax = connectionsMax;
  }

  @Override
  public void onOpened(Connection connection) {
    if (connection.getEndPoint() instanceof EndPoint.Wrapper) {
      return; // HTTP within a TLS connection, which is counted already.
    }
    @Nullable EndPoint replaced = add(connection.getEndPoint());
    if (replaced != null) {
      throttle.log(
          System.nanoTime(),
          suppressed ->
              LOG.warn(
                  "Connection limit of {} reached on the HTTP port "
                      + "(limits.connections_max): closed a connection from {} to accept a new "
                      + "one ({} more since the last message)",
                  connectionsMax,
                  replaced.getRemoteSocketAddress(),
                  suppressed));
      // With this cause, Jetty does not log the failure of a request that is in progress.
      replaced.close(new EofException("Replaced by a new connection"));
    }
  }

  /** Returns the connection that the new one replaces, or null. */
  private synchronized @Nullable EndPoint add(EndPoint connection) {
    @Nullable EndPoint replaced =
        waitingForClient.size() + waitingForBroker.size() < connectionsMax
            ? null
            : (waitingForClient.isEmpty() ? waitingForBroker : waitingForClient).removeFirst();
    waitingForClient.add(connection);
    return replaced;
  }

  @Override
  public synchronized void onClosed(Connection connection) {
    waitingForClient.remove(connection.getEndPoint());
    waitingForBroker.remove(connection.getEndPoint());
  }

  /** Protects the connection of a request that has been read, until its response begins. */
  void protect(Request request) {
    EndPoint http = request.getConnectionMetaData().getConnection().getEndPoint();
    EndPoint connection = http instanceof EndPoint.Wrapper tls ? tls.unwrap() : http;
    move(connection, waitingForClient, waitingForBroker);
    request.addHttpStreamWrapper(
        stream ->
            new HttpStream.Wrapper(stream) {
              @Override
              public void send(
                  MetaData.Request asked,
                  MetaData.Response response,
                  boolean isLast,
                  ByteBuffer content,
                  Callback callback) {
                move(connection, waitingForBroker, waitingForClient);
                super.send(asked, response, isLast, content, callback);
              }
            });
  }

  private synchronized void move(
      EndPoint connection, SequencedSet<EndPoint> from, SequencedSet<EndPoint> to) {
    if (from.remove(connection)) {
      to.add(connection);
    }
  }
}
