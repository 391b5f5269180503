package dev.vez.cli.queue;

import dev.vez.cli.support.TerminalText;
import dev.vez.protos.vez.v1.ExplainResponse;
import dev.vez.protos.vez.v1.LimitStatus;
import dev.vez.protos.vez.v1.ProblemKind;
import dev.vez.protos.vez.v1.WaitReason;
import dev.vez.protos.vez.v1.WaitingTenants;
import dev.vez.protos.vez.v1.Worker;
import java.time.Duration;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Texts for the reasons why messages wait, and for running jobs. */
final class WaitTexts {

  private WaitTexts() {}

  /** Describes how much work a queue has. */
  static String load(ExplainResponse explanation) {
    String oldest = duration(Duration.ofMillis(explanation.getOldestRunningMs()));
    long wanted = explanation.getWorkersWanted();
    // More workers would not help: the same jobs would fill their slots too.
    boolean areSlotsHeld =
        explanation.getProblemsList().stream()
            .anyMatch(problem -> problem.getKind() == ProblemKind.PROBLEM_KIND_SLOTS_HELD);
    return "%d pending, %d running%s%s%s"
        .formatted(
            explanation.getPending(),
            explanation.getRunning(),
            explanation.getRunning() == 0 ? "" : " (the oldest for " + oldest + ")",
            notDue(explanation.getRetrying(), explanation.getScheduled())
                + JobTexts.counts(explanation.getBatches(), explanation.getSchedules()),
            areSlotsHeld ? "" : ", " + wanted + (wanted == 1 ? " worker" : " workers") + " wanted");
  }

  /** Returns a suffix such as ", 2 retrying, 5 scheduled". Omits counts of zero. */
  static String notDue(long retrying, long scheduled) {
    return (retrying == 0 ? "" : ", " + retrying + " retrying")
        + (scheduled == 0 ? "" : ", " + scheduled + " scheduled");
  }

  /** Describes whether a queue delivers messages. */
  static String of(ExplainResponse explanation, String queue) {
    String workers =
        explanation.getWorkers() == 1
            ? "1 worker is connected"
            : explanation.getWorkers() + " workers are connected";
    return switch (explanation.getState()) {
      case QUEUE_STATE_DELIVERING -> "Ready to deliver: " + workers + ".";
      case QUEUE_STATE_PAUSED ->
          "No deliveries: the queue is paused (vez queue resume " + queue + ").";
      case QUEUE_STATE_NO_WORKER -> "No deliveries: no worker is connected.";
      case QUEUE_STATE_RUNNING_LIMIT ->
          "No deliveries: the limit on running jobs is reached (queue.max_running).";
      case QUEUE_STATE_WORKERS_BUSY ->
          "No deliveries: " + workers + ", but none is accepting more messages.";
      case QUEUE_STATE_UNSPECIFIED, UNRECOGNIZED ->
          "No deliveries, for a reason that this CLI is too old to show.";
    };
  }

  /**
   * Describes what a tenant waits for.
   *
   * @param limit the shared limit that the tenant is waiting for, if any
   */
  static String of(WaitReason reason, String sharedLimit, LimitStatus limit) {
    String name = TerminalText.of(sharedLimit);
    return switch (reason) {
      case WAIT_REASON_NO_MESSAGES -> "-";
      case WAIT_REASON_SCHEDULED -> "its next scheduled message or retry";
      case WAIT_REASON_TURN -> "its turn";
      case WAIT_REASON_WORKER_TIME -> "other tenants to catch up on worker time";
      case WAIT_REASON_TENANT_CONCURRENCY -> "its concurrency limit";
      case WAIT_REASON_TENANT_PAUSED -> "its pause to end";
      case WAIT_REASON_TENANT_RATE -> "its rate limit";
      case WAIT_REASON_SHARED_LIMIT_RATE ->
          "a token of "
              + name
              + (limit.getTokens() < 0 ? " (" + -limit.getTokens() + " in debt)" : "");
      case WAIT_REASON_SHARED_LIMIT_CONCURRENCY ->
          "a slot of %s (%d of %d running)"
              .formatted(name, limit.getRunning(), limit.getConcurrencyLimit());
      case WAIT_REASON_SHARED_LIMIT_PAUSED -> "the end of the pause on " + name;
      case WAIT_REASON_LANES -> "its lanes' limits";
      case WAIT_REASON_LANE_CONCURRENCY -> "its lane's concurrency limit";
      case WAIT_REASON_LANE_RATE -> "its lane's rate limit";
      case WAIT_REASON_LANE_PAUSED -> "its lane's pause to end";
      case WAIT_REASON_UNSPECIFIED, UNRECOGNIZED -> "a reason that this CLI is too old to show";
    };
  }

  /** Describes the worker that runs a job, and for how long. */
  static String of(Worker worker) {
    return identity(worker) + " for " + duration(Duration.ofMillis(worker.getRunningMs()));
  }

  /** Describes a worker by its name, or else by its address. */
  static String identity(Worker worker) {
    boolean isNamed = !worker.getName().isEmpty();
    String details =
        Stream.of(
                isNamed ? worker.getAddress() : "",
                worker.getApiKey(),
                worker.getClient(),
                worker.getConcurrency() == 0 ? "" : "concurrency " + worker.getConcurrency(),
                worker.getAbandonedHandlers() == 0
                    ? ""
                    : "abandoned handlers " + worker.getAbandonedHandlers())
            .filter(text -> !text.isEmpty())
            .collect(Collectors.joining(", "));
    return TerminalText.of(
        (isNamed ? worker.getName() : worker.getAddress())
            + (details.isEmpty() ? "" : " (" + details + ")"));
  }

  /**
   * Returns a duration in the largest unit of which it has two or more, rounded down, such as
   * {@code 119m}.
   */
  static String duration(Duration duration) {
    if (duration.toDays() > 1) {
      return duration.toDays() + "d";
    }
    if (duration.toHours() > 1) {
      return duration.toHours() + "h";
    }
    return duration.toMinutes() > 1
        ? duration.toMinutes() + "m"
        : Math.max(0, duration.toSeconds()) + "s";
  }

  /**
   * Describes what a group of tenants waits for. Tenants blocked by their own limits are not
   * counted separately.
   */
  static String of(WaitingTenants waiting) {
    return waiting.getReason() == WaitReason.WAIT_REASON_TENANT_CONCURRENCY
        ? "its own limit, or its pause to end"
        : of(waiting.getReason(), waiting.getSharedLimit(), waiting.getLimit());
  }
}
