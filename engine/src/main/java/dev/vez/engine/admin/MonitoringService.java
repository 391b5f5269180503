package dev.vez.engine.admin;

import dev.vez.domain.catalogue.Catalogue;
import dev.vez.engine.activity.QueueAssessment;
import dev.vez.engine.admission.AdminCalls;
import dev.vez.engine.admission.DiskReserve;
import dev.vez.engine.delivery.QueueRuntime;
import dev.vez.ports.api.Monitoring;
import dev.vez.ports.api.Problem;
import dev.vez.ports.api.Problem.Kind;
import dev.vez.ports.result.Rejection;
import dev.vez.ports.result.Result;
import dev.vez.ports.runtime.Clock;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Service for the overview of all queues and for the health of the nodes. */
public final class MonitoringService implements Monitoring {

  private static final long REUSE_NANOS = TimeUnit.SECONDS.toNanos(2);

  /**
   * Ranking more queues than this takes many milliseconds, so their ranking is reused for longer.
   */
  private static final int FEW_QUEUES = 1_000;

  private static final long REUSE_OF_MANY_NANOS = TimeUnit.SECONDS.toNanos(5);

  /** As in the alert VezBackupOld. */
  private static final long BACKUP_AGE_MAX_MILLIS = TimeUnit.DAYS.toMillis(2);

  /** Ignores the duration of a problem, so that the order of rows is stable between refreshes. */
  private static final Comparator<Ranked> WORST_FIRST =
      Comparator.comparing(Ranked::problem, Comparator.nullsLast(Problem.BY_SEVERITY))
          .thenComparing(Ranked::name);

  private record Ranked(
      String name, QueueAssessment assessment, @Nullable Problem problem, long longestWaitMillis) {}

  private final AdminCalls calls;
  private final QueueRuntime group;
  private final DiskReserve disk;
  private final @Nullable Supplier<CompletionStage<List<Problem>>> cluster;
  private final Clock clock;
  private final Executor executor;
  private @Nullable CachedResponse<List<Ranked>> ranking;
  private @Nullable CachedResponse<Health> health;
  private volatile int rankedQueues;

  /**
   * @param cluster returns the problems of all nodes; null on a standalone node
   * @param executor ranks the queues, so that the group thread is not delayed
   */
  public MonitoringService(
      AdminCalls calls,
      QueueRuntime group,
      DiskReserve disk,
      @Nullable Supplier<CompletionStage<List<Problem>>> cluster,
      Clock clock,
      Executor executor) {
    this.calls = calls;
    this.group = group;
    this.disk = disk;
    this.cluster = cluster;
    this.clock = clock;
    this.executor = executor;
  }

  @Override
  public CompletionStage<Result<Overview>> overview(
      Predicate<String> isWanted, long offset, long limit) {
    Rejection problem =
        limit >= 0 && limit <= ROWS_MAX
            ? null
            : new Rejection.InvalidArgument(
                "limit",
                "must be 1 to %d queues, or 0 for the default of %d, but is %d"
                    .formatted(ROWS_MAX, ROWS_DEFAULT, limit));
    long rows = limit == 0 ? ROWS_DEFAULT : limit;
    return calls.admit(
        problem,
        answer ->
            complete(
                answer,
                ranking()
                    .thenApplyAsync(
                        result -> result.map(all -> page(all, isWanted, offset, rows)), executor)));
  }

  private static <T> void complete(CompletableFuture<T> answer, CompletableFuture<T> source) {
    CompletableFuture<Boolean> _ =
        source.handle(
            (result, failure) ->
                failure == null ? answer.complete(result) : answer.completeExceptionally(failure));
  }

  private synchronized CompletableFuture<Result<List<Ranked>>> ranking() {
    long nowNanos = clock.monotonicNanos();
    if (ranking == null || !ranking.isReusable(nowNanos)) {
      ranking =
          new CachedResponse<>(
              nowNanos + (rankedQueues > FEW_QUEUES ? REUSE_OF_MANY_NANOS : REUSE_NANOS),
              group
                  .<List<QueueAssessment>>ask(
                      queries -> group.assessAll(queries, queries.longestWaits()))
                  .thenApplyAsync(result -> result.map(this::rank), executor));
    }
    return ranking.answer();
  }

  private List<Ranked> rank(List<QueueAssessment> queues) {
    long wallMillis = clock.wallMillis();
    List<Ranked> ranked = new ArrayList<>();
    for (QueueAssessment queue : queues) {
      String name = group.catalogue().queues().nameOf(queue.condition().counts().queue());
      if (name != null && !Catalogue.isDeadLetterName(name)) {
        List<Problem> problems = queue.problems(List.of(), wallMillis);
        Problem worst = problems.isEmpty() ? null : problems.getFirst();
        ranked.add(new Ranked(name, queue, worst, queue.longestWaitMillis(wallMillis)));
      }
    }
    ranked.sort(WORST_FIRST);
    rankedQueues = ranked.size();
    return ranked;
  }

  private Overview page(List<Ranked> all, Predicate<String> isWanted, long offset, long limit) {
    List<Ranked> wanted = all.stream().filter(each -> isWanted.test(each.name)).toList();
    return new Overview(
        wanted.stream()
            .skip(offset)
            .limit(limit)
            .map(
                each ->
                    new Monitoring.Row(
                        each.name,
                        each.assessment.condition(),
                        each.problem,
                        each.longestWaitMillis,
                        each.assessment.rates(List.of(), clock.wallMillis())))
            .toList(),
        wanted.size(),
        (int) wanted.stream().filter(each -> each.problem != null).count());
  }

  @Override
  public synchronized CompletionStage<Result<Health>> health() {
    if (cluster == null) {
      Problem full = new Problem(Kind.DISK_NEARLY_FULL, true, "The disk is nearly full", 0);
      return CompletableFuture.completedStage(
          withBackup(disk.isNearlyFull() ? List.of(full) : List.of()));
    }
    long nowNanos = clock.monotonicNanos();
    if (health == null || !health.isReusable(nowNanos)) {
      health =
          new CachedResponse<>(
              nowNanos + REUSE_NANOS,
              cluster.get().thenApply(this::withBackup).toCompletableFuture());
    }
    return health.answer().minimalCompletionStage();
  }

  private Result<Health> withBackup(List<Problem> ofNodes) {
    List<Problem> problems = new ArrayList<>(ofNodes);
    OptionalLong seconds = group.catalogue().config().latestBackupSeconds();
    long ageMillis = seconds.isEmpty() ? 0 : clock.wallMillis() - seconds.getAsLong() * 1_000;
    if (ageMillis > BACKUP_AGE_MAX_MILLIS) {
      String summary =
          "The latest backup is " + TimeUnit.MILLISECONDS.toDays(ageMillis) + " days old";
      problems.add(new Problem(Kind.BACKUP_OLD, false, summary, ageMillis - BACKUP_AGE_MAX_MILLIS));
    }
    problems.sort(Problem.WORST_FIRST);
    return Result.accepted(new Health(problems, cluster != null));
  }
}
