package dev.vez.simulation.cluster;

import dev.vez.simulation.consensus.ConsensusRates;
import dev.vez.simulation.world.SeededRandom;

/**
 * Frequency of faults between the nodes of one run. A rate "one in n" refers to scheduler events; 0
 * means never.
 *
 * @param leaderChangeOneInEvents elections although there is a healthy leader
 * @param transferOneInEvents leadership transfers
 * @param partitionOneInEvents network partitions
 * @param partitionMillisMax longest duration of a partition
 * @param membershipChangeOneInEvents nodes that leave a group or come back
 * @param stallOneInMessages how often a connection over which nodes call each other stalls: once in
 *     this number of messages
 * @param consensus behaviour of the consensus library
 */
public record ClusterRates(
    int leaderChangeOneInEvents,
    int transferOneInEvents,
    int partitionOneInEvents,
    long partitionMillisMax,
    int membershipChangeOneInEvents,
    int stallOneInMessages,
    ConsensusRates consensus) {

  /** Draws the rates. */
  public static ClusterRates draw(SeededRandom chance) {
    int leaderChangeOneInEvents = chance.percent(60) ? chance.skewed(300, 10_000) : 0;
    int transferOneInEvents = chance.percent(40) ? chance.skewed(500, 10_000) : 0;
    int partitionOneInEvents = chance.percent(50) ? chance.skewed(500, 10_000) : 0;
    long partitionMillisMax = chance.skewed(10L, 8_000L);
    return new ClusterRates(
        leaderChangeOneInEvents,
        transferOneInEvents,
        partitionOneInEvents,
        partitionMillisMax,
        chance.percent(25) ? chance.skewed(1_000, 20_000) : 0,
        partitionMillisMax % 2 == 0 ? 100 : 0, // A random bit that has no other effect.
        ConsensusRates.draw(chance));
  }

  /** Returns a copy with connections that stall once in this number of messages. */
  public ClusterRates withStalls(int oneInMessages) {
    return new ClusterRates(
        leaderChangeOneInEvents,
        transferOneInEvents,
        partitionOneInEvents,
        partitionMillisMax,
        membershipChangeOneInEvents,
        oneInMessages,
        consensus);
  }

  /**
   * Returns a copy in which only the cluster changes its members. Otherwise, a group could lose its
   * majority while a node is being replaced.
   */
  public ClusterRates withoutMembershipChanges() {
    return new ClusterRates(
        leaderChangeOneInEvents,
        transferOneInEvents,
        partitionOneInEvents,
        partitionMillisMax,
        0,
        stallOneInMessages,
        consensus);
  }
}
