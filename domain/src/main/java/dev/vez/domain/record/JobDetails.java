package dev.vez.domain.record;

import dev.vez.domain.message.BatchCounts;
import dev.vez.domain.message.BatchRef;
import dev.vez.domain.message.Bytes;
import dev.vez.domain.message.Recurrence;
import org.jspecify.annotations.Nullable;

/** What a {@link JobRecord} stores about its job, in addition to the job's place. */
public sealed interface JobDetails {
  JobDetails NONE = new None();

  /** The state of most messages. */
  record None() implements JobDetails {}

  /**
   * The batch for which a follow-up waits.
   *
   * @param isClosed whether only the acks of members can add members
   * @param progressMicros log time at which the batch was opened or closed, or a member last joined
   *     or ended
   * @param parent the batch whose cancellation covers this one, or null
   * @param timeoutMillis how long the batch may be open without a new member
   * @param deadlineMicros log time at which it times out, if it is still open
   */
  record Batch(
      BatchCounts counts,
      boolean isClosed,
      long progressMicros,
      @Nullable BatchRef parent,
      long timeoutMillis,
      long deadlineMicros)
      implements JobDetails {

    /** Maximum number of batches that can enclose a job. */
    public static final int DEPTH_MAX = 8;

    /** Returns a batch that is opened at a log time. */
    public static Batch opened(@Nullable BatchRef parent, long timeoutMillis, long nowMicros) {
      return new Batch(
          BatchCounts.ZERO,
          false,
          nowMicros,
          parent,
          timeoutMillis,
          nowMicros + timeoutMillis * 1_000);
    }

    /** Returns the batch of a waiting follow-up. */
    public static Batch of(JobDetails details) {
      return (Batch) details;
    }

    /** Returns the batch after members have joined or ended. A new member restarts the timeout. */
    public Batch plus(BatchCounts change, long nowMicros) {
      long deadline = change.total() > 0 ? nowMicros + timeoutMillis * 1_000 : deadlineMicros;
      return new Batch(counts.plus(change), isClosed, nowMicros, parent, timeoutMillis, deadline);
    }

    public Batch closedAt(long nowMicros) {
      return new Batch(counts, true, nowMicros, parent, timeoutMillis, deadlineMicros);
    }

    public Batch withParent(@Nullable BatchRef newParent) {
      return new Batch(counts, isClosed, progressMicros, newParent, timeoutMillis, deadlineMicros);
    }

    /** Returns the counts as clients see them. */
    public BatchCounts reportedCounts() {
      return isClosed ? counts : counts.asPartial();
    }

    /** Whether the follow-up has nothing left to wait for. */
    public boolean isComplete() {
      return isClosed && counts.unfinished() == 0;
    }
  }

  /** What a running job has last reported. The next attempt receives it. */
  record Progress(Bytes bytes) implements JobDetails {}

  /** How a message has ended. Its record then leads to the row with its result. */
  enum Outcome implements JobDetails {
    SUCCEEDED,
    DEAD,
    CANCELLED,
    EXPIRED,
    REPLACED
  }

  /**
   * A recurring schedule.
   *
   * @param ttlMillis the time to live of each run, 0 for no limit; -1 for the queue's default
   * @param dueMicros log time of the next run, including the rule's offset
   * @param plannedMillis wall clock of the next run without the rule's offset, in epoch
   *     milliseconds. For an interval, it is only for display
   * @param isPaused whether planned runs are skipped. Their times still advance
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
      implements JobDetails {

    private static final String RUN_PREFIX = "@";

    /**
     * The runs so far.
     *
     * @param lastMillis planned time of the last run in epoch milliseconds; 0 before the first one
     * @param skipped number of planned times that got no run
     * @param skippedInRow how many were skipped because the last run had not ended
     */
    public record Runs(long lastMillis, long skipped, long skippedInRow) {
      public static final Runs NONE = new Runs(0, 0, 0);

      /** Counts planned times that get no run, because the last run has not ended or otherwise. */
      public Runs afterSkips(long count, boolean isRunning) {
        return new Runs(lastMillis, skipped + count, skippedInRow + (isRunning ? count : 0));
      }
    }

    /** Returns the unique key of a schedule's unfinished run. No producer can choose such a key. */
    public static String runKeyOf(String scheduleKey) {
      return RUN_PREFIX + scheduleKey;
    }

    /** Reverts {@link #runKeyOf}. */
    public static String scheduleKeyOf(String runKey) {
      return runKey.substring(RUN_PREFIX.length());
    }

    /** Whether {@link #runKeyOf} has returned this key. */
    public static boolean isRunKey(String uniqueKey) {
      return uniqueKey.startsWith(RUN_PREFIX);
    }

    /** Whether each missed time gets a run, as long as it is within the rule's window. */
    public boolean catchesUp() {
      return rule.catchUpMillis() > 0 && !isPaused;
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
