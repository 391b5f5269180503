package dev.vez.ports.runtime;

import java.lang.management.ManagementFactory;
import java.lang.management.ThreadMXBean;
import java.util.Random;
import java.util.TreeSet;

/**
 * Scales limits on CPU time and throughput, which are stated for a current server core, to a slower
 * one. The probe runs no code of Vez, so a regression cannot raise its own limit. It needs the C2
 * compiler.
 */
public final class MachineSpeed {

  /** An estimate for a current server core: half of the probe's time on a 2.0 GHz Xeon. */
  private static final double REFERENCE_MILLIS = 8;

  private static final int ROUNDS = 30;
  private static final int KEYS = 100_000;
  private static final double SLOWDOWN = measure();

  private MachineSpeed() {}

  /** Returns how many times as long this machine takes as the reference, from 1 to 3. */
  public static double slowdown() {
    return SLOWDOWN;
  }

  private static double measure() {
    ThreadMXBean threads = ManagementFactory.getThreadMXBean();
    long fastestNanos = Long.MAX_VALUE;
    for (int round = 0; round < ROUNDS; round++) {
      long start = threads.getCurrentThreadCpuTime();
      TreeSet<String> keys = new TreeSet<>();
      new Random(1).ints(KEYS, 0, 1_000).mapToObj(Integer::toString).forEach(keys::add);
      fastestNanos = Math.min(fastestNanos, threads.getCurrentThreadCpuTime() - start);
    }
    double slowdown = Math.clamp(fastestNanos / 1e6 / REFERENCE_MILLIS, 1, 3);
    System.out.printf(
        "Probe: %.1f ms, so limits are scaled by %.2f%n", fastestNanos / 1e6, slowdown);
    return slowdown;
  }
}
