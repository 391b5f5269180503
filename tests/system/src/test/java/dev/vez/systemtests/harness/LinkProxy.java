package dev.vez.systemtests.harness;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.net.BindException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/** Forwards the connections from one node or client to one port of another node. */
public final class LinkProxy implements AutoCloseable {

  private static final int CHUNK_BYTES = 64 * 1024;
  private static final int BACKLOG = 128;
  private static final long BIND_NANOS_MAX = TimeUnit.SECONDS.toNanos(10);
  private static final long BIND_PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(10);

  private final ServerSocket listener;
  private final int targetPort;
  private final Flow there;
  private final Flow back;
  private final Set<Connection> connections = ConcurrentHashMap.newKeySet();

  private LinkProxy(ServerSocket listener, int targetPort, Flow there, Flow back) {
    this.listener = listener;
    this.targetPort = targetPort;
    this.there = there;
    this.back = back;
  }

  /** Starts forwarding from one loopback port to another. */
  public static LinkProxy open(int port, int targetPort) {
    return open(
        new InetSocketAddress(InetAddress.getLoopbackAddress(), port),
        targetPort,
        new Flow(),
        new Flow());
  }

  /**
   * Starts listening.
   *
   * @param there traffic to the port
   * @param back traffic from the port
   */
  static LinkProxy open(InetSocketAddress address, int targetPort, Flow there, Flow back) {
    try {
      ServerSocket listener = listenOn(address);
      LinkProxy proxy = new LinkProxy(listener, targetPort, there, back);
      Thread.ofVirtual().name("proxy " + address).start(proxy::accept);
      return proxy;
    } catch (IOException e) {
      throw new UncheckedIOException("Cannot listen on " + address, e);
    }
  }

  /** Retries, since the port may belong to a listener that was closed just before. */
  private static ServerSocket listenOn(InetSocketAddress address) throws IOException {
    long end = System.nanoTime() + BIND_NANOS_MAX;
    while (true) {
      ServerSocket listener = new ServerSocket();
      try {
        listener.setReuseAddress(true);
        listener.bind(address, BACKLOG);
        return listener;
      } catch (BindException taken) {
        listener.close();
        if (System.nanoTime() - end > 0) {
          throw taken;
        }
        LockSupport.parkNanos(BIND_PAUSE_NANOS);
      }
    }
  }

  /** Closes all connections with traffic on this flow. */
  void breakConnectionsOf(Flow flow) {
    if (flow == there || flow == back) {
      breakConnections();
    }
  }

  /** Closes all connections. New ones are accepted. */
  public void breakConnections() {
    connections.forEach(Connection::close);
  }

  /** Drops the traffic of all connections without closing them. New ones are not affected. */
  public void forgetConnections() {
    connections.forEach(each -> each.isForgotten = true);
  }

  /** Whether there is a connection whose traffic is not dropped. */
  public boolean isConnected() {
    return connections.stream().anyMatch(each -> !each.isForgotten);
  }

  @Override
  public void close() {
    try {
      listener.close();
    } catch (IOException alreadyGone) {
      // Ignored: the socket is closed anyway.
    }
    connections.forEach(Connection::close);
  }

  private void accept() {
    while (!listener.isClosed()) {
      try {
        Connection connection = new Connection(listener.accept());
        connections.add(connection);
        Thread.ofVirtual().start(connection::run);
        if (listener.isClosed()) {
          connection.close();
        }
      } catch (IOException e) {
        // The listener was closed, or the connection ended before it was accepted.
      }
    }
  }

  /** A connection, with a thread for each direction. */
  private final class Connection {

    private final Socket source;
    private final Socket target = new Socket();
    private volatile boolean isForgotten;

    Connection(Socket source) {
      this.source = source;
    }

    void run() {
      try {
        if (there.isBroken() || back.isBroken()) {
          return;
        }
        there.pass();
        target.connect(new InetSocketAddress(InetAddress.getLoopbackAddress(), targetPort));
        source.setTcpNoDelay(true);
        target.setTcpNoDelay(true);
        Thread returning = Thread.ofVirtual().start(() -> pump(target, source, back));
        pump(source, target, there);
        returning.join();
      } catch (IOException e) {
        // Close the other side as well.
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
      } finally {
        close();
        connections.remove(this);
      }
    }

    private void pump(Socket from, Socket to, Flow flow) {
      byte[] chunk = new byte[CHUNK_BYTES];
      try {
        InputStream in = from.getInputStream();
        OutputStream out = to.getOutputStream();
        for (int bytes = in.read(chunk); bytes >= 0; bytes = in.read(chunk)) {
          flow.pass();
          if (!isForgotten) {
            flow.record(chunk, bytes);
            out.write(chunk, 0, bytes);
          }
        }
        flow.pass();
        if (!isForgotten) {
          to.shutdownOutput();
        }
      } catch (IOException e) {
        close();
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
        close();
      }
    }

    void close() {
      closeQuietly(source);
      closeQuietly(target);
    }

    private static void closeQuietly(Socket socket) {
      try {
        socket.close();
      } catch (IOException e) {
        // Ignored: the socket is closed anyway.
      }
    }
  }
}
