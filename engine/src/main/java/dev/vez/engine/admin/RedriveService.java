package dev.vez.engine.admin;

import dev.vez.domain.catalogue.Catalogue;
import dev.vez.domain.config.Target;
import dev.vez.domain.id.QueueId;
import dev.vez.domain.record.SweepTask;
import dev.vez.engine.admission.GroupDisk;
import dev.vez.engine.admission.RequestValidator;
import dev.vez.engine.catalogue.QueueDescriptor;
import dev.vez.engine.catalogue.QueueView;
import dev.vez.engine.delivery.QueueRuntime;
import dev.vez.ports.api.Redrive;
import dev.vez.ports.api.Redriven;
import dev.vez.ports.result.Rejection;
import dev.vez.ports.result.Result;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/** Moves dead letters back to the queues they came from. */
final class RedriveService {

  private final QueueView catalogue;
  private final QueueRuntime group;
  private final GroupDisk disk;

  RedriveService(QueueRuntime group, GroupDisk disk) {
    this.catalogue = group.catalogue().queues();
    this.group = group;
    this.disk = disk;
  }

  /** Validates everything in the request that needs no state. Returns null if valid. */
  static @Nullable Rejection check(Redrive redrive, RequestValidator checks) {
    Rejection problem =
        RequestValidator.existingQueue("dead_letter_queue", redrive.deadLetterQueue());
    if (problem == null) {
      problem = checks.filters(redrive.tenant(), redrive.lane(), redrive.error());
    }
    if (problem == null && !redrive.destination().isEmpty()) {
      problem =
          redrive.destination().equals(redrive.deadLetterQueue())
              ? new Rejection.InvalidArgument(
                  "destination", "must differ from the dead-letter queue")
              : RequestValidator.existingQueue("destination", redrive.destination());
    }
    if (problem == null && redrive.count() < 0) {
      problem =
          new Rejection.InvalidArgument("count", "must not be negative, but is " + redrive.count());
    }
    if (problem == null
        && (redrive.ratePerSecond() < 0
            || redrive.ratePerSecond() > SweepTask.Redrive.RATE_PER_SECOND_MAX)) {
      problem =
          new Rejection.InvalidArgument(
              "rate_per_second",
              "must be 0 to "
                  + SweepTask.Redrive.RATE_PER_SECOND_MAX
                  + " messages per second, but is "
                  + redrive.ratePerSecond());
    }
    if (problem == null
        && redrive.isDryRun()
        && (redrive.error() != null || !redrive.lane().isEmpty())) {
      problem =
          new Rejection.InvalidArgument(
              redrive.error() == null ? "lane" : "error",
              "cannot be used in a dry run, which does not read the messages");
    }
    return problem;
  }

  /**
   * Starts a redrive. Completes the answer when it has started; the stage in the answer completes
   * when it has ended.
   */
  void run(Redrive redrive, CompletableFuture<Result<CompletionStage<Result<Redriven>>>> answer) {
    String name = redrive.deadLetterQueue();
    QueueDescriptor queue = catalogue.find(name);
    if (queue == null) {
      answer.complete(Result.rejected(new Rejection.QueueNotFound(name)));
      return;
    }
    String parentName =
        redrive.destination().isEmpty() && Catalogue.isDeadLetterName(name)
            ? Catalogue.partnerOf(name)
            : redrive.destination();
    QueueDescriptor parent = catalogue.find(parentName);
    Rejection problem = checkQueues(redrive, parentName, parent);
    if (problem != null) {
      answer.complete(Result.rejected(problem));
      return;
    }
    if (redrive.isDryRun()) {
      count(redrive, queue.id(), answer);
      return;
    }
    // Each message is written to its new queue before its old row is deleted, which needs disk
    // space.
    Rejection full = disk.refusal();
    if (full != null) {
      answer.complete(Result.rejected(full));
    } else {
      SweepTask task =
          new SweepTask.Redrive(
              parent == null ? QueueId.NONE : parent.id(),
              redrive.count(),
              redrive.tenant(),
              redrive.error(),
              (int) redrive.ratePerSecond(),
              !redrive.destination().isEmpty(),
              redrive.lane());
      new SweepRequest<>(
              queue,
              task,
              id -> group.whenSwept(id, sweep -> new Redriven(sweep.changed(), sweep.left())))
          .submitTo(group, answer);
    }
  }

  private @Nullable Rejection checkQueues(
      Redrive redrive, String parentName, @Nullable QueueDescriptor parent) {
    if (!redrive.destination().isEmpty()) {
      Rejection foreign = group.catalogue().foreign(Target.ofQueue(parentName));
      return parent == null && foreign == null ? new Rejection.QueueNotFound(parentName) : foreign;
    }
    if (!parentName.isEmpty()) {
      return parent == null ? new Rejection.ParentQueueNotFound(parentName) : null;
    }
    return !redrive.requiresSuffix() && catalogue.isDeadLetterQueue(redrive.deadLetterQueue())
        ? null
        : new Rejection.InvalidArgument(
            "dead_letter_queue",
            "must be a dead-letter queue, whose name ends in "
                + Catalogue.DEAD_LETTER_SUFFIX
                + (redrive.requiresSuffix()
                    ? ""
                    : " or which is set as a queue's dead-letter queue; otherwise, specify a"
                        + " destination"));
  }

  private void count(
      Redrive redrive,
      QueueId queue,
      CompletableFuture<Result<CompletionStage<Result<Redriven>>>> answer) {
    CompletableFuture<Void> _ =
        group
            .<Long>ask(
                queries -> {
                  long all = queries.redrivable(queue, redrive.tenant());
                  return redrive.count() == 0 ? all : Math.min(all, redrive.count());
                })
            .thenAccept(
                counted ->
                    answer.complete(
                        Result.accepted(
                            CompletableFuture.completedStage(
                                counted.map(all -> new Redriven(all, 0))))));
  }
}
