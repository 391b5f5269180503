package dev.vez.ports.api;

import dev.vez.domain.queue.stats.QueueCondition;
import dev.vez.ports.result.Result;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** Reports the problems of queues and nodes. The threading rules of {@link Messaging} apply. */
public interface Monitoring {

  /** Number of queues on a page, unless the caller sets a limit. */
  int ROWS_DEFAULT = 50;

  /** Maximum number of queues on a page. */
  int ROWS_MAX = 200;

  /**
   * Returns a page of the queues, the worst problem first, without those whose names end in {@code
   * .dlq}. The result may be two seconds old, or five with over 1,000 queues. In a cluster, the
   * leader must execute the call.
   *
   * @param isWanted selects queues by name
   * @param offset number of queues to skip, 0 or greater
   * @param limit maximum number of queues, 1 to 200; 0 for 50
   */
  CompletionStage<Result<Overview>> overview(Predicate<String> isWanted, long offset, long limit);

  /** Returns the problems of the nodes. Any node answers, even without a leader. */
  CompletionStage<Result<Health>> health();

  /**
   * A page of queues.
   *
   * @param total number of selected queues on all pages
   * @param withProblems how many of them have a problem
   */
  record Overview(List<Row> rows, int total, int withProblems) {}

  /**
   * A queue in the overview.
   *
   * @param problem its worst problem, or null
   * @param longestWaitMillis the longest wait of a pending message that was found so far
   */
  record Row(
      String name,
      QueueCondition condition,
      @Nullable Problem problem,
      long longestWaitMillis,
      Rates rates) {}

  /**
   * The state of the broker itself.
   *
   * @param problems the worst first
   */
  record Health(List<Problem> problems, boolean isClustered) {}
}
