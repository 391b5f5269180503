package dev.vez.engine.admin;

import dev.vez.domain.command.CommandOutcome;
import dev.vez.domain.command.StartSweep;
import dev.vez.domain.id.SweepId;
import dev.vez.domain.record.SweepTask;
import dev.vez.engine.catalogue.QueueDescriptor;
import dev.vez.engine.delivery.QueueRuntime;
import dev.vez.engine.group.PendingRequest;
import dev.vez.ports.limit.Client;
import dev.vez.ports.result.Rejection;
import dev.vez.ports.result.Result;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;

/**
 * Starts a purge, retry or redrive.
 *
 * @param <T> type of the result when it has started
 */
final class SweepRequest<T> extends PendingRequest<T> {

  private final QueueDescriptor queue;
  private final SweepTask task;
  private final Function<SweepId, T> onStarted;

  SweepRequest(QueueDescriptor queue, SweepTask task, Function<SweepId, T> onStarted) {
    this.queue = queue;
    this.task = task;
    this.onStarted = onStarted;
  }

  /** Submits the request. The answer completes with its result. */
  void submitTo(QueueRuntime group, CompletableFuture<Result<T>> answer) {
    CompletionStage<Void> _ = thenAccept(answer::complete);
    group.submit(this);
  }

  @Override
  public Client client() {
    return queue.client();
  }

  @Override
  public StartSweep command() {
    return new StartSweep(queue.id(), task);
  }

  @Override
  public int bytes() {
    return COMMAND_BYTES
        + Objects.requireNonNullElse(task.tenant(), "").length()
        + task.lane().length()
        + Objects.requireNonNullElse(task.error(), "").length();
  }

  @Override
  public void answered(CommandOutcome outcome) {
    switch ((StartSweep.Outcome) outcome) {
      case StartSweep.Started(var id) -> accept(onStarted.apply(id));
      case StartSweep.AlreadyRunning() ->
          refused(
              new Rejection.AlreadyRunning(
                  switch (task) {
                    case SweepTask.Purge _ -> "purge";
                    case SweepTask.Retry _ -> "retry";
                    case SweepTask.Redrive _ -> "redrive";
                  },
                  queue.name()));
      case CommandOutcome.QueueNotFound() -> refused(new Rejection.QueueNotFound(queue.name()));
    }
  }
}
