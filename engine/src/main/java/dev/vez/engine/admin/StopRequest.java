package dev.vez.engine.admin;

import dev.vez.domain.command.CommandOutcome;
import dev.vez.domain.command.StopJob;
import dev.vez.domain.id.MessageId;
import dev.vez.engine.catalogue.QueueDescriptor;
import dev.vez.engine.delivery.QueueRuntime;
import dev.vez.engine.group.PendingRequest;
import dev.vez.ports.limit.Client;
import dev.vez.ports.result.Done;
import dev.vez.ports.result.Rejection;
import dev.vez.ports.result.Result;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** Asks a running job to stop. */
final class StopRequest extends PendingRequest<Done> {

  private final QueueDescriptor queue;
  private final StopJob command;

  private StopRequest(QueueDescriptor queue, StopJob command) {
    this.queue = queue;
    this.command = command;
  }

  /** Submits a request. The answer completes with its result. */
  static void submit(
      QueueRuntime group,
      String name,
      MessageId message,
      boolean isDropped,
      CompletableFuture<Result<Done>> answer) {
    QueueDescriptor queue = group.catalogue().queues().find(name);
    if (queue == null) {
      answer.complete(Result.rejected(new Rejection.QueueNotFound(name)));
      return;
    }
    StopRequest request = new StopRequest(queue, new StopJob(queue.id(), message, isDropped));
    CompletionStage<Void> _ = request.thenAccept(answer::complete);
    group.submit(request);
  }

  @Override
  public Client client() {
    return queue.client();
  }

  @Override
  public StopJob command() {
    return command;
  }

  @Override
  public int bytes() {
    return COMMAND_BYTES;
  }

  @Override
  public void answered(CommandOutcome outcome) {
    switch ((StopJob.Outcome) outcome) {
      case StopJob.Stopping() -> accept(Done.INSTANCE);
      case CommandOutcome.LeaseNotFound() ->
          refused(new Rejection.LeaseNotFound(queue.name(), command.message().toString()));
      case CommandOutcome.QueueNotFound() -> refused(new Rejection.QueueNotFound(queue.name()));
    }
  }
}
