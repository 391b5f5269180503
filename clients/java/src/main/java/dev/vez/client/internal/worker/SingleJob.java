package dev.vez.client.internal.worker;

import dev.vez.protos.vez.v1.Delivery;
import dev.vez.protos.vez.v1.SettleRequest;
import dev.vez.protos.vez.v1.SettleResponse;
import dev.vez.protos.vez.v1.SubscribeResponse;
import java.util.Objects;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** A shell without stream, timer or threads, for tests that run a received job on their thread. */
public final class SingleJob implements Shell {

  private static final SubscriberOptions OPTIONS = new SubscriberOptions(1, 0, 0, 0, 1, 1);
  private static final long LEASE_MILLIS = 30_000;

  private @Nullable Attempt started;
  private @Nullable Runnable report;
  private String problem = "the broker is busy";

  private SingleJob() {}

  /**
   * Runs a job, settles it, and reports its outcome.
   *
   * @throws IllegalStateException if the broker refuses the settlement
   */
  public static void run(
      JobState job, JobRunner.Call call, Function<SettleRequest, SettleResponse> broker) {
    SingleJob shell = new SingleJob();
    Now now = Now.read();
    WorkerStateMachine machine = new WorkerStateMachine(shell, OPTIONS, now);
    machine.opened(Integer.MAX_VALUE);
    machine.writable(now); // Grants the credit.
    Delivery.Builder fresh = // The job starts at once, so its lease needs no confirmation.
        job.delivery().toBuilder()
            .setVisibilityTimeoutMs(LEASE_MILLIS)
            .setLeaseMs(LEASE_MILLIS)
            .clearMaxAttempts()
            .clearLosses()
            .setClientDeadlineMs(now.wallMillis() + LEASE_MILLIS);
    machine.response(SubscribeResponse.newBuilder().addDeliveries(fresh).build(), now);
    machine.writable(now); // Starts the job.
    Attempt attempt = Objects.requireNonNull(shell.started);
    machine.begin(attempt, now);
    Execution execution = new Execution(attempt, job, call);
    call.run();
    execution.returned(machine, Now.read());
    for (var request = machine.writable(now); request != null; request = machine.writable(now)) {
      SettleResponse answer = broker.apply(request.getSettle());
      machine.response(SubscribeResponse.newBuilder().addSettled(answer).build(), now);
    }
    if (shell.report != null) {
      shell.report.run();
    }
    if (!shell.problem.isEmpty()) {
      throw new IllegalStateException("Cannot settle message " + attempt.id + ": " + shell.problem);
    }
  }

  @Override
  public void start(Attempt attempt) {
    started = attempt;
  }

  @Override
  public void outcome(Attempt attempt, OutcomeKind kind, boolean isError) {
    report = Execution.of(attempt).report(kind, isError);
    boolean isRefused = kind == OutcomeKind.LOST || kind == OutcomeKind.UNKNOWN;
    problem = isRefused ? "its outcome is " + kind : attempt.rejection;
  }

  @Override
  public void log(Notice notice, @Nullable Attempt attempt, String detail) {}

  @Override
  public boolean allowsOneAttempt(String jobType) {
    return false;
  }

  @Override
  public void connect(long delayMicros) {}

  @Override
  public void disconnect() {}

  @Override
  public void halfClose() {}

  @Override
  public void signal(Attempt attempt, StopCause reason) {}

  @Override
  public String abandon(Attempt attempt) {
    return "";
  }

  @Override
  public void end(@Nullable Failure failure) {}
}
