package dev.vez.ports.peers;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ThreadLocalRandom;

/**
 * Loopback ports for nodes that will be started later. The ports are outside the ephemeral range.
 * Otherwise one of the many connections in a cluster might take the port in the meantime.
 *
 * <p>{@code LoopbackPorts} of the demo does the same, since production code may not use this
 * module.
 */
public final class FreePorts {

  private static final int MIN = 18_000;
  private static final int MAX = 32_000;

  /** Ports that were already returned. */
  private static final Set<Integer> GIVEN = ConcurrentHashMap.newKeySet();

  private FreePorts() {}

  /** Returns a port that is free on all addresses. */
  public static int free() {
    while (true) {
      int port = ThreadLocalRandom.current().nextInt(MIN, MAX);
      if (GIVEN.add(port) && isFree(port)) {
        return port;
      }
      if (GIVEN.size() > (MAX - MIN) / 2) {
        GIVEN.clear();
      }
    }
  }

  private static boolean isFree(int port) {
    try (ServerSocket socket = new ServerSocket(port, 1, new InetSocketAddress(0).getAddress())) {
      return socket.isBound();
    } catch (IOException taken) {
      return false;
    }
  }
}
