package dev.vez.engine.group;

import static dev.vez.domain.config.OptionChecks.requireNotNegative;
import static dev.vez.domain.config.OptionChecks.requirePositive;

import java.util.function.LongUnaryOperator;

/**
 * Limits and delays of the replica. They apply to this node only and never influence the result of
 * {@code apply}.
 *
 * @param entryMessagesMax maximum number of messages in the commands of one entry, unless a single
 *     command has more; 1 or greater
 * @param entryBytesMax maximum size of one entry in bytes, unless a single command is larger
 * @param entriesInFlightMax entries that are proposed and not yet answered, 1 or greater
 * @param unappliedEntriesMax committed entries that wait to be applied before the consensus thread
 *     blocks, 1 or greater
 * @param unappliedBytesMax bytes of these entries, unless a single one is larger; from 1 to {@value
 *     #UNAPPLIED_BYTES_LIMIT}
 * @param repeatDelayMillis delay before lost internal commands are proposed again, 1 or greater
 * @param lingerMillis maximum delay of acks and credit that enable no delivery at the moment. They
 *     share the entry of the next other command, which halves the number of entries under light
 *     load. 0 to propose them at once.
 * @param syncsOnGroupThread whether the group thread itself syncs an entry with few messages and no
 *     requests behind it, which saves a thread handoff. Has no effect if commits are durable.
 */
public record GroupOptions(
    int entryMessagesMax,
    int entryBytesMax,
    int entriesInFlightMax,
    int unappliedEntriesMax,
    int unappliedBytesMax,
    long repeatDelayMillis,
    long lingerMillis,
    boolean syncsOnGroupThread) {

  /** Maximum of {@code unappliedBytesMax}. */
  public static final int UNAPPLIED_BYTES_LIMIT = 1 << 29;

  /** Options of a standalone node. */
  public static final GroupOptions DEFAULT =
      of(/* entryBytesMax= */ 1 << 20, /* entriesInFlightMax= */ 2);

  /**
   * Options of a node in a cluster. Each entry takes a round trip, so more are in flight. They stay
   * in memory for a while, so each is kept below half a G1 region: a humongous object wastes up to
   * a whole region.
   */
  public static final GroupOptions CLUSTER =
      of(/* entryBytesMax= */ 384 << 10, /* entriesInFlightMax= */ 4);

  public GroupOptions {
    requirePositive("entryMessagesMax", entryMessagesMax);
    requirePositive("entryBytesMax", entryBytesMax);
    requirePositive("entriesInFlightMax", entriesInFlightMax);
    requirePositive("unappliedEntriesMax", unappliedEntriesMax);
    requirePositive("unappliedBytesMax", unappliedBytesMax);
    requirePositive("repeatDelayMillis", repeatDelayMillis);
    requireNotNegative("lingerMillis", lingerMillis);
    if (unappliedBytesMax > UNAPPLIED_BYTES_LIMIT) {
      throw new IllegalArgumentException(
          "unappliedBytesMax must be at most "
              + UNAPPLIED_BYTES_LIMIT
              + ", but is "
              + unappliedBytesMax);
    }
    if (unappliedEntriesMax < entriesInFlightMax) {
      throw new IllegalArgumentException(
          "unappliedEntriesMax must be at least entriesInFlightMax, but they are "
              + unappliedEntriesMax
              + " and "
              + entriesInFlightMax);
    }
  }

  private static GroupOptions of(int entryBytesMax, int entriesInFlightMax) {
    return new GroupOptions(
        /* entryMessagesMax= */ 512,
        entryBytesMax,
        entriesInFlightMax,
        /* unappliedEntriesMax= */ 64,
        /* unappliedBytesMax= */ 8 << 20,
        /* repeatDelayMillis= */ 100,
        /* lingerMillis= */ 5,
        /* syncsOnGroupThread= */ true);
  }

  /** Returns the {@linkplain CommandRequest#work work} of a full entry. */
  long entryWorkMax() {
    return CommandRequest.work(entryBytesMax, entryMessagesMax);
  }

  /** Returns a copy with a share of the memory. */
  public GroupOptions divided(LongUnaryOperator share) {
    return new GroupOptions(
        entryMessagesMax,
        entryBytesMax,
        entriesInFlightMax,
        unappliedEntriesMax,
        (int) share.applyAsLong(unappliedBytesMax),
        repeatDelayMillis,
        lingerMillis,
        syncsOnGroupThread);
  }
}
