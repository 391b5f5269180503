package dev.vez.ports.api;

import java.util.Comparator;

/**
 * Something that an operator should look at.
 *
 * @param isCritical whether work is failing or has stopped unintentionally
 * @param summary one human-readable sentence, without error texts
 * @param tenant the tenant that causes the problem, or is affected most; empty for none
 * @param sharedLimit the shared limit that causes the problem; empty for none
 * @param durationMillis lower bound for the age of the problem; 0 if unknown
 * @param lane the blocked lane; empty for none
 * @param uniqueKey the key of the batch or schedule, which was published with {@code tenant}; empty
 *     for none
 */
public record Problem(
    Kind kind,
    boolean isCritical,
    String summary,
    String tenant,
    String sharedLimit,
    long durationMillis,
    String lane,
    String uniqueKey) {

  /** Critical problems first, then by kind. */
  public static final Comparator<Problem> BY_SEVERITY =
      Comparator.comparing((Problem problem) -> !problem.isCritical).thenComparing(Problem::kind);

  /** By severity, then the oldest first. */
  public static final Comparator<Problem> WORST_FIRST =
      BY_SEVERITY.thenComparingLong(problem -> -problem.durationMillis);

  /** The kinds of problems, the worst first. {@code admin.proto} defines them. */
  public enum Kind {
    NO_LEADER,
    GROUP_UNAVAILABLE,
    REPLICAS_DIVERGED,
    DISK_NEARLY_FULL,
    NODE_DOWN,
    BACKUP_OLD,
    WORKERS_LOST,
    NO_WORKER,
    SLOTS_HELD,
    DECLINED,
    HANDLERS_HANG,
    FAILING,
    BLOCKED,
    SCHEDULE_OVERDUE,
    SCHEDULE_SKIPPING,
    BATCH_STALLED,
    LONG_RUNNING,
    NO_DEAD_LETTER_QUEUE,
    EXPIRING,
    PAUSED,
    SHARED_LIMIT,
    TENANT_LIMIT,
    BACKLOG,
    DEAD_LETTERS,
    RETRYING
  }

  /** Creates a problem that concerns no single tenant or shared limit. */
  public Problem(Kind kind, boolean isCritical, String summary, long durationMillis) {
    this(kind, isCritical, summary, "", "", durationMillis);
  }

  /** Creates a problem that concerns no single lane, batch or schedule. */
  public Problem(
      Kind kind,
      boolean isCritical,
      String summary,
      String tenant,
      String sharedLimit,
      long durationMillis) {
    this(kind, isCritical, summary, tenant, sharedLimit, durationMillis, "", "");
  }
}
