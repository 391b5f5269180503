package dev.vez.cli.demo;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Finds free loopback ports for processes that will be started later. Avoids the range that the
 * operating system uses for outgoing connections: a cluster has many, and one of them could take
 * the port in the meantime.
 */
public final class LoopbackPorts {

  private static final int MIN = 18_000;
  private static final int COUNT = 14_000;

  /** Counts up from a random port, so that two programs rarely try the same ones. */
  private static final AtomicInteger NEXT =
      new AtomicInteger(ThreadLocalRandom.current().nextInt(COUNT));

  private LoopbackPorts() {}

  /** Returns a port that is free on all addresses. */
  public static int free() {
    while (true) {
      int port = MIN + Math.floorMod(NEXT.getAndIncrement(), COUNT);
      if (isFree(port)) {
        return port;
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
