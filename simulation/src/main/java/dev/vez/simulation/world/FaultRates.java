package dev.vez.simulation.world;

/**
 * Frequency of faults in one run. A rate "one in n" refers to scheduler events or to calls of a
 * port, so that faults occur when there is activity; 0 means never.
 *
 * @param crashOneInEvents crashes of any kind
 * @param crashInRecoveryPercent starts that are interrupted by a crash
 * @param shutdownOneInEvents clean shutdowns
 * @param downMillisMax longest downtime of a node
 * @param powerLossInWriteOneIn writes that are interrupted by a power failure
 * @param powerLossInSyncOneIn syncs that are interrupted by a power failure
 * @param writeErrorOneIn writes that fail
 * @param syncErrorOneIn syncs that fail
 * @param readErrorOneIn reads that fail
 * @param slowThreadOneInEvents threads that are suspended
 * @param slowThreadMicrosMax longest suspension
 * @param slowSyncOneInEvents slow syncs
 * @param slowSyncMicrosMax longest duration of a slow sync
 * @param clockJumpOneInEvents changes of the wall clock while a node runs
 * @param clockJumpMillisMax largest change in either direction, on some nodes also while they are
 *     down
 * @param clockDriftPpmMax maximum speed deviation of a node's clocks, in millionths
 * @param networkMicrosMax longest delay of a request or an answer
 * @param requestLostPercent requests that are lost
 * @param answerLostPercent answers that are lost
 * @param halfOpenPercent failed clients that the node does not notice at once
 * @param hookFailurePercent messages on which scripts fail
 */
public record FaultRates(
    int crashOneInEvents,
    int crashInRecoveryPercent,
    int shutdownOneInEvents,
    long downMillisMax,
    int powerLossInWriteOneIn,
    int powerLossInSyncOneIn,
    int writeErrorOneIn,
    int syncErrorOneIn,
    int readErrorOneIn,
    int slowThreadOneInEvents,
    long slowThreadMicrosMax,
    int slowSyncOneInEvents,
    long slowSyncMicrosMax,
    int clockJumpOneInEvents,
    long clockJumpMillisMax,
    int clockDriftPpmMax,
    long networkMicrosMax,
    int requestLostPercent,
    int answerLostPercent,
    int halfOpenPercent,
    int hookFailurePercent) {

  private static final int CRASH_ONE_IN_EVENTS = 1_000;

  /**
   * Draws which kinds of faults occur and how often. Runs with few kinds get further than runs with
   * all of them.
   */
  public static FaultRates draw(SeededRandom chance) {
    boolean hasCrashes = chance.percent(70);
    return new FaultRates(
        hasCrashes ? chance.skewed(300, 20_000) : 0,
        sometimes(chance, 30, 1, 40),
        sometimes(chance, 25, 2_000, 40_000),
        chance.skewed(1L, 8_000L),
        sometimes(chance, 30, 50, 3_000),
        sometimes(chance, 30, 50, 3_000),
        sometimes(chance, 15, 200, 5_000),
        sometimes(chance, 15, 200, 5_000),
        sometimes(chance, 10, 100, 3_000),
        sometimes(chance, 60, 10, 500),
        chance.skewed(10L, 50_000L),
        sometimes(chance, 50, 20, 1_000),
        chance.skewed(100L, 300_000L),
        sometimes(chance, 40, 500, 10_000),
        chance.skewed(1L, 36_000_000L),
        sometimes(chance, 40, 1, 50_000),
        chance.skewed(0L, 30_000L),
        sometimes(chance, 40, 1, 15),
        sometimes(chance, 40, 1, 15),
        sometimes(chance, 50, 10, 100),
        sometimes(chance, 25, 1, 20));
  }

  /**
   * Returns a copy without errors and losses.
   *
   * @param longestMillis longest downtime after a crash, 0 for no crashes
   */
  public FaultRates withCrashes(long longestMillis) {
    return new FaultRates(
        longestMillis > 0 ? CRASH_ONE_IN_EVENTS : 0,
        0,
        0,
        longestMillis,
        0,
        0,
        0,
        0,
        0,
        slowThreadOneInEvents,
        slowThreadMicrosMax,
        slowSyncOneInEvents,
        slowSyncMicrosMax,
        0,
        0,
        0,
        networkMicrosMax,
        0,
        0,
        0,
        0);
  }

  /** Checkpoints that fail. They are rare, so they fail more often than writes. */
  int checkpointErrorOneIn() {
    return writeErrorOneIn / 100;
  }

  private static int sometimes(SeededRandom chance, int percent, int min, int max) {
    return chance.percent(percent) ? chance.skewed(min, max) : 0;
  }
}
