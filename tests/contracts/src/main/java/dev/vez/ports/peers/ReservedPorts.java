package dev.vez.ports.peers;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;

/**
 * Ports for servers whose address must be known before they start. All other servers bind port 0.
 *
 * <p>On Linux, a socket that is bound but never listens reserves its port. The kernel gives the
 * port to no other socket that asks for a free one, and refuses connections to it. A server can
 * still bind the port, because both sockets have {@code SO_REUSEADDR}. Other systems do not allow
 * that, so there the port is only free at the time of the call.
 */
public final class ReservedPorts {

  /** Keeps the garbage collector from closing the sockets. */
  private static final List<Socket> RESERVATIONS = new CopyOnWriteArrayList<>();

  private ReservedPorts() {}

  /** Reserves a port on all addresses until this process ends. */
  public static int reserve() {
    try {
      Socket socket = new Socket();
      RESERVATIONS.add(socket);
      socket.setReuseAddress(true);
      socket.bind(new InetSocketAddress(0));
      int port = socket.getLocalPort();
      if (!"Linux".equals(System.getProperty("os.name"))) {
        socket.close();
      }
      return port;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
