package dev.vez.cli.queue;

import dev.vez.cli.support.TerminalText;
import dev.vez.protos.vez.v1.Problem;
import dev.vez.protos.vez.v1.ProblemCause;
import dev.vez.protos.vez.v1.ProblemKind;
import java.util.List;
import java.util.regex.Pattern;

/** The commands that show the cause of a problem, and those that repair it. */
final class RepairHints {
  private static final Pattern PLAIN_WORD = Pattern.compile("[\\w%+=:,./-]+");
  private static final String WORKER_LOGS =
      "Cause:  check the workers' logs for crashes and out-of-memory kills";

  private RepairHints() {}

  /** Returns the lines to print below a problem; none if the rest of the explanation suffices. */
  static List<String> of(Problem problem, String queue) {
    String tenant = option("tenant", problem.getTenant());
    String jobs = word(queue) + tenant + option("lane", problem.getLane());
    String key = word(queue) + " " + word(problem.getUniqueKey()) + tenant;
    String lane = problem.getLane().isEmpty() ? "" : " " + word(problem.getLane());
    String peek = "Cause:  vez queue peek " + jobs;
    return switch (problem.getKind()) {
      case PROBLEM_KIND_FAILING, PROBLEM_KIND_RETRYING ->
          List.of(peek + " --state retrying", "Repair: vez retry " + jobs);
      case PROBLEM_KIND_BLOCKED ->
          List.of(
              peek + " --state pending",
              "Repair: vez retry " + jobs,
              "    or: vez lane skip " + word(queue) + " " + word(problem.getTenant()) + lane);
      case PROBLEM_KIND_BATCH_STALLED ->
          List.of(
              "Cause:  vez batch members " + key,
              "Repair: vez batch close " + key,
              "    or: vez batch release " + key,
              "    or: vez cancel " + key);
      case PROBLEM_KIND_SCHEDULE_SKIPPING ->
          List.of(
              "Cause:  vez schedule list " + word(queue) + tenant,
              "Repair: vez schedule run " + key,
              "    or: vez stop " + word(queue) + " MESSAGE_ID --drop");
      case PROBLEM_KIND_SCHEDULE_OVERDUE ->
          List.of(
              "Cause:  vez queue inspect " + word(queue),
              "Repair: fix the on_enqueue script, free disk space, or redrive or purge the tenant's dead letters");
      case PROBLEM_KIND_LONG_RUNNING ->
          List.of(peek + " --state running", "Repair: vez stop " + word(queue) + " MESSAGE_ID");
      case PROBLEM_KIND_SLOTS_HELD ->
          List.of(
              peek + " --state running",
              "Repair: vez stop " + jobs + " --all",
              "    or, if these jobs are meant to take long: vez tenant set %s %s --concurrency N"
                  .formatted(word(queue), word(problem.getTenant())));
      case PROBLEM_KIND_DECLINED ->
          List.of(
              "Repair: deploy workers that can run these jobs, or delete the jobs",
              "Vez does not route by type, so specialised workers need their own queues.");
      case PROBLEM_KIND_HANDLERS_HANG ->
          List.of(
              "Repair: make the handler obey its stop signal, and restart the workers that still run it");
      case PROBLEM_KIND_WORKERS_LOST ->
          problem.getCritical()
              ? List.of(
                  WORKER_LOGS,
                  "Repair: vez message dead-letter " + word(queue) + " MESSAGE_ID" + tenant)
              : List.of(WORKER_LOGS);
      case PROBLEM_KIND_NO_DEAD_LETTER_QUEUE ->
          List.of("Repair: create the dead-letter queue with vez queue create");
      case PROBLEM_KIND_EXPIRING ->
          List.of("Repair: remove the cause of the wait, or raise the time to live");
      case PROBLEM_KIND_PAUSED -> List.of("Repair: vez queue resume " + word(queue));
      default -> List.of();
    };
  }

  /** Describes the jobs behind a problem. */
  static String of(ProblemCause cause) {
    String tenants = TerminalText.of(String.join(", ", cause.getTenantsList()));
    String error = cause.getError().isEmpty() ? "" : ": " + TerminalText.of(cause.getError());
    if (cause.getKind() != ProblemKind.PROBLEM_KIND_WORKERS_LOST) {
      return "%s of %s (%d in %s, last %s ago)%s"
          .formatted(
              cause.getJobType().isEmpty() ? "Jobs" : "Type " + word(cause.getJobType()),
              tenants,
              cause.getCount(),
              ActivityTexts.duration(cause.getFirstAgoMs()),
              ActivityTexts.duration(cause.getLastAgoMs()),
              error);
    }
    return "%s %s of %s (%d losses)%s"
        .formatted(
            cause.getDead() ? "Dead letter" : "Suspect",
            cause.getMessageId(),
            tenants,
            cause.getCount(),
            error);
  }

  private static String option(String name, String value) {
    return value.isEmpty() ? "" : " --" + name + " " + word(value);
  }

  /** Tenants choose these names, and operators paste them into a shell. */
  private static String word(String name) {
    return PLAIN_WORD.matcher(name).matches()
        ? name
        : "'" + TerminalText.of(name).replace("'", "'\\''") + "'";
  }
}
