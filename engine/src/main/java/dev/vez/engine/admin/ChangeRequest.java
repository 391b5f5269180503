package dev.vez.engine.admin;

import dev.vez.domain.command.ChangeMessage;
import dev.vez.domain.command.CommandOutcome;
import dev.vez.domain.message.MessageState;
import dev.vez.engine.catalogue.QueueDescriptor;
import dev.vez.engine.delivery.QueueGroup;
import dev.vez.engine.group.PendingRequest;
import dev.vez.ports.limit.Client;
import dev.vez.ports.result.Done;
import dev.vez.ports.result.Rejection;
import dev.vez.ports.result.Result;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/** Retries, redrives or deletes one message. */
final class ChangeRequest extends PendingRequest<Done> {

  private static final long RETRY_AFTER_MILLIS = 100;

  private final QueueDescriptor queue;
  private final ChangeMessage command;

  private ChangeRequest(QueueDescriptor queue, ChangeMessage command) {
    this.queue = queue;
    this.command = command;
  }

  /** Submits a request. The answer completes with its result. */
  static void submit(
      QueueGroup group,
      String name,
      @Nullable MessagePlace at,
      ChangeMessage.Action action,
      CompletableFuture<Result<Done>> answer) {
    QueueDescriptor queue = group.catalogue().queues().find(name);
    if (queue == null) {
      answer.complete(Result.rejected(new Rejection.QueueNotFound(name)));
    } else if (at == null) {
      answer.complete(Result.rejected(MessagePlace.INVALID));
    } else if (at.state() == MessageState.LEASED) {
      answer.complete(Result.rejected(notApplicable(action)));
    } else {
      ChangeRequest request =
          new ChangeRequest(
              queue,
              new ChangeMessage(
                  queue.id(), at.id(), at.tenant(), at.position(), at.place(), action));
      CompletionStage<Void> _ = request.thenAccept(answer::complete);
      group.submit(request);
    }
  }

  private static Rejection notApplicable(ChangeMessage.Action action) {
    return new Rejection.InvalidArgument(
        "place",
        switch (action) {
          case RETRY -> "only a scheduled or retrying message can be retried";
          case REDRIVE -> "only a dead letter whose original queue still exists can be redriven";
          case DELETE -> "a running job cannot be deleted; stop the job instead";
        });
  }

  @Override
  public Client client() {
    return queue.client();
  }

  @Override
  public ChangeMessage command() {
    return command;
  }

  @Override
  public int bytes() {
    return COMMAND_BYTES + command.tenant().length();
  }

  @Override
  public void answered(CommandOutcome outcome) {
    switch ((ChangeMessage.Outcome) outcome) {
      case ChangeMessage.Changed() -> accept(Done.INSTANCE);
      case ChangeMessage.NotFound() ->
          refused(new Rejection.MessageNotFound(queue.name(), command.message().toString()));
      case ChangeMessage.NotApplicable() -> refused(notApplicable(command.action()));
      case ChangeMessage.EntryFull() ->
          refused(
              new Rejection.ResourceExhausted(
                  "dead_letter_moves",
                  "too many dead letters are being moved at once",
                  RETRY_AFTER_MILLIS));
    }
  }
}
