package dev.vez.simulation.workload;

import dev.vez.simulation.world.SeededRandom;

/**
 * Behaviour of consumers. Percentages refer to the messages that they receive.
 *
 * @param windowMax maximum credit
 * @param takeMicrosMax longest time that the transport needs for a delivery
 * @param workMicrosMax longest time that a consumer works on a message
 * @param nackPercent messages that are nacked
 * @param verdictPercent nacks that have a verdict
 * @param silentPercent messages that are never settled
 * @param extendPercent messages whose lease is extended first
 * @param zombiePercent messages that are settled long after the deadline
 * @param repeatPercent messages that are settled twice
 * @param namelessPercent messages that are settled without a lease ID
 * @param lifeMillisMax longest duration of a subscription, 0 for unlimited
 * @param isPersistent whether consumers settle again if a node did not do so
 */
public record ConsumerBehaviour(
    int windowMax,
    long takeMicrosMax,
    long workMicrosMax,
    int nackPercent,
    int verdictPercent,
    int silentPercent,
    int extendPercent,
    int zombiePercent,
    int repeatPercent,
    int namelessPercent,
    long lifeMillisMax,
    boolean isPersistent) {

  /** Processes and acks every message. */
  static final ConsumerBehaviour HEALTHY =
      new ConsumerBehaviour(50, 1_000, 1_000, 0, 0, 0, 0, 0, 0, 0, 0, true);

  static ConsumerBehaviour draw(SeededRandom chance) {
    boolean hasVerdicts = chance.percent(40);
    return new ConsumerBehaviour(
        chance.skewed(1, 200),
        chance.skewed(0L, 20_000L),
        chance.skewed(0L, 3_000_000L),
        hasVerdicts ? chance.between(10, 50) : sometimes(chance, 60, 40),
        hasVerdicts ? chance.between(30, 100) : 0,
        sometimes(chance, 50, 30),
        sometimes(chance, 40, 30),
        sometimes(chance, 50, 50),
        sometimes(chance, 40, 20),
        sometimes(chance, 50, 100),
        chance.percent(60) ? chance.skewed(50L, 20_000L) : 0,
        false);
  }

  private static int sometimes(SeededRandom chance, int percent, int max) {
    return chance.percent(percent) ? chance.skewed(1, max) : 0;
  }
}
