package dev.vez.systemtests.campaign;

import java.time.Duration;

/**
 * Maximum durations of faults, and the load in the meantime.
 *
 * @param down downtime of killed nodes
 * @param paused duration of a pause by SIGSTOP
 * @param cut duration of network faults
 * @param visibility duration of leases; leases can be checked for messages that were sent within
 *     this time
 * @param messagesPerSecond messages sent to all queues together
 * @param missedEntries log entries that a node misses at least when it lags behind
 */
record Pace(
    Duration down,
    Duration paused,
    Duration cut,
    Duration visibility,
    int messagesPerSecond,
    int missedEntries) {

  /** Many short faults with little load, since nodes start faster with less data. */
  static final Pace QUICK =
      new Pace(
          Duration.ofSeconds(1),
          Duration.ofSeconds(2),
          Duration.ofSeconds(3),
          Duration.ofSeconds(3),
          100,
          600);

  static final Pace FULL =
      new Pace(
          Duration.ofSeconds(4),
          Duration.ofSeconds(30),
          Duration.ofSeconds(10),
          Duration.ofSeconds(10),
          250,
          3_000);
}
