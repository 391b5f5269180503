package dev.vez.client.internal.worker;

import dev.vez.protos.vez.v1.Done;
import dev.vez.protos.vez.v1.Nack;
import java.util.Objects;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;

/**
 * Connects a handler's call with its attempt, which the handler cannot reach. Except for {@link
 * #call}, it is guarded like the state machine.
 */
final class Execution {

  final JobRunner.Call call;
  private final Attempt attempt;
  private final JobState job;
  private final Thread thread = Thread.currentThread();
  private @Nullable HandlerFailure abandonment;

  /** Call it on the handler's thread, once the attempt has begun. */
  Execution(Attempt attempt, JobState job, JobRunner.Call call) {
    this.attempt = attempt;
    this.job = job;
    this.call = call;
    attempt.shell = this;
  }

  static Execution of(Attempt attempt) {
    return (Execution) Objects.requireNonNull(attempt.shell);
  }

  /** Passes on what the handler has reported. The state machine needs it only for the next tick. */
  void update(WorkerStateMachine machine) {
    machine.limit(attempt, job.timeoutMillis(), job.isLastOfType(), job.backoffMillis());
    machine.progress(attempt, job.progress());
  }

  void returned(WorkerStateMachine machine, Now now) {
    update(machine);
    Nack nack = job.nack();
    if (nack == null) {
      Done ack = job.ack();
      // A large ack must leave room for the other fields of its request.
      int room = Attempt.hasEffects(ack) ? Outbound.ITEM_BYTES : 0;
      machine.returned(attempt, ack, ack.getSerializedSize() + room, now);
    } else {
      machine.returned(attempt, nack, nack.getSerializedSize(), now);
    }
  }

  void signal(StopCause reason) {
    job.stop(reason);
    thread.interrupt();
  }

  /** Records an error that shows where the handler hangs, and returns its stack trace. */
  String abandon() {
    String text =
        "the handler ignored the stop signal (" + attempt.stopReason + "), and was abandoned";
    TimeoutException error = new TimeoutException(text);
    error.setStackTrace(thread.getStackTrace());
    abandonment = HandlerFailure.of(error, null, null);
    return abandonment.nack().getStackTrace();
  }

  /** Returns the task that reports an outcome. */
  Runnable report(OutcomeKind kind, boolean isError) {
    String rejection = attempt.rejection;
    HandlerFailure hang = abandonment;
    return () -> call.report(kind, isError, rejection, hang);
  }
}
