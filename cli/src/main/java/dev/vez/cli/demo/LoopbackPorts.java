package dev.vez.cli.demo;

import java.io.IOException;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Reserves loopback TCP ports for servers that will be started later, or restarted. The ports are
 * below the ephemeral range, so the operating system does not assign them in the meantime. A UDP
 * socket with the same number keeps other processes that use this class from choosing them.
 */
public final class LoopbackPorts {

  private static final int MIN = 18_000;
  private static final int COUNT = 14_000;

  private static final AtomicInteger NEXT =
      new AtomicInteger(ThreadLocalRandom.current().nextInt(COUNT));

  /** Held until the process exits. */
  private static final Queue<DatagramSocket> RESERVATIONS = new ConcurrentLinkedQueue<>();

  private LoopbackPorts() {}

  /**
   * Reserves a port that is free on all addresses, until this process exits.
   *
   * @throws IllegalStateException if there is none
   */
  public static int free() {
    for (int tries = 0; tries < COUNT; tries++) {
      int port = MIN + Math.floorMod(NEXT.getAndIncrement(), COUNT);
      if (reserve(port)) {
        return port;
      }
    }
    throw new IllegalStateException(
        "No port from " + MIN + " to " + (MIN + COUNT - 1) + " is free");
  }

  /** Reserves first: probing a port that another process has reserved could make its bind fail. */
  private static boolean reserve(int port) {
    DatagramSocket reservation;
    try {
      reservation = new DatagramSocket(port, InetAddress.getLoopbackAddress());
    } catch (IOException taken) {
      return false;
    }
    if (isFree(port)) {
      return RESERVATIONS.add(reservation);
    }
    reservation.close();
    return false;
  }

  private static boolean isFree(int port) {
    try (ServerSocket socket = new ServerSocket(port, 1, new InetSocketAddress(0).getAddress())) {
      return socket.isBound();
    } catch (IOException taken) {
      return false;
    }
  }
}
