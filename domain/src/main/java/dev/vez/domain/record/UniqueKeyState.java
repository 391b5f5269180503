package dev.vez.domain.record;

import dev.vez.domain.message.BatchCounts;
import dev.vez.domain.message.Bytes;
import dev.vez.domain.message.Recurrence;

/** What a {@link UniqueKeyRecord} stores about its message, in addition to the message's place. */
public sealed interface UniqueKeyState {
  UniqueKeyState NONE = new None();

  /** The state of most messages. */
  record None() implements UniqueKeyState {}

  /**
   * The batch for which a follow-up waits.
   *
   * @param isClosed whether only the acks of members can add members
   * @param isCancelled whether its members are dropped at their turn, and its follow-up never runs.
   *     Implies {@code isClosed}
   * @param progressMicros log time at which the batch was opened or closed, or a member last joined
   *     or ended
   */
  record Batch(BatchCounts counts, boolean isClosed, boolean isCancelled, long progressMicros)
      implements UniqueKeyState {
    /** Returns the batch of a waiting follow-up. */
    public static Batch of(UniqueKeyState state) {
      return state instanceof Batch batch ? batch : new Batch(BatchCounts.ZERO, false, false, 0);
    }

    /** Returns the counts as clients see them. */
    public BatchCounts reportedCounts() {
      return isClosed && !isCancelled ? counts : counts.asPartial();
    }

    /** Whether the follow-up has nothing left to wait for. */
    public boolean isComplete() {
      return isClosed && counts.unfinished() == 0;
    }
  }

  /** What a running job has last reported. The next attempt receives it. */
  record Progress(Bytes bytes) implements UniqueKeyState {}

  /** How a message has ended. The unique key then belongs to the row with its result. */
  enum Outcome implements UniqueKeyState {
    SUCCEEDED,
    DEAD,
    CANCELLED,
    EXPIRED
  }

  /**
   * A recurring schedule.
   *
   * @param ttlMillis the time to live of each run, 0 for no limit; -1 for the queue's default
   * @param dueMicros log time of the next run, including the rule's offset
   * @param plannedMillis wall clock of the next run without the rule's offset, in epoch
   *     milliseconds. For an interval, it is only for display
   * @param isPaused whether planned runs are omitted. Their times still advance
   * @param requestedMicros log time at which an extra run was requested that has not started yet; 0
   *     for none
   */
  record Schedule(
      Recurrence rule,
      long ttlMillis,
      long dueMicros,
      long plannedMillis,
      Runs runs,
      boolean isPaused,
      long requestedMicros)
      implements UniqueKeyState {

    private static final String RUN_PREFIX = "@";

    /**
     * The runs so far.
     *
     * @param lastMillis planned time of the last run in epoch milliseconds; 0 before the first one
     * @param skipped number of runs that were skipped, because the previous run had not ended
     * @param skippedInRow how many of those were skipped since the last run started
     */
    public record Runs(long lastMillis, long skipped, long skippedInRow) {
      public static final Runs NONE = new Runs(0, 0, 0);

      /** Counts a skipped run. */
      public Runs afterSkip() {
        return new Runs(lastMillis, skipped + 1, skippedInRow + 1);
      }
    }

    /** Returns the unique key of a schedule's unfinished run. No producer can choose such a key. */
    public static String runKeyOf(String scheduleKey) {
      return RUN_PREFIX + scheduleKey;
    }

    /** Whether {@link #runKeyOf} has returned this key. */
    public static boolean isRunKey(String uniqueKey) {
      return uniqueKey.startsWith(RUN_PREFIX);
    }

    /** Returns the log time from which the leader is asked for the next run, planned or extra. */
    public long askMicros() {
      return requestedMicros == 0 ? dueMicros : requestedMicros;
    }

    /** Returns the wall clock at which the next run starts, in epoch milliseconds. */
    public long nextRunMillis() {
      return plannedMillis + rule.offsetMillis();
    }

    /** Returns the log time of the next run without the rule's offset. */
    public long plannedMicros() {
      return dueMicros - rule.offsetMillis() * 1_000;
    }

    /** Returns a copy whose next run is due at the given planned time plus the jitter offset. */
    public Schedule plannedAt(long logTimeMicros, long wallMillis) {
      return dueAt(logTimeMicros + rule.offsetMillis() * 1_000, wallMillis);
    }

    public Schedule withPaused(boolean newPaused) {
      return new Schedule(
          rule, ttlMillis, dueMicros, plannedMillis, runs, newPaused, requestedMicros);
    }

    public Schedule requestedAt(long micros) {
      return new Schedule(rule, ttlMillis, dueMicros, plannedMillis, runs, isPaused, micros);
    }

    public Schedule dueAt(long newDueMicros, long newPlannedMillis) {
      return new Schedule(
          rule, ttlMillis, newDueMicros, newPlannedMillis, runs, isPaused, requestedMicros);
    }

    public Schedule with(Runs newRuns) {
      return new Schedule(
          rule, ttlMillis, dueMicros, plannedMillis, newRuns, isPaused, requestedMicros);
    }
  }
}
