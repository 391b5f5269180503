package dev.vez.engine.admin;

import dev.vez.domain.command.ChangeBatch;
import dev.vez.domain.command.ChangeMessage;
import dev.vez.domain.command.ChangeSchedule;
import dev.vez.domain.command.Command;
import dev.vez.domain.command.CommandOutcome;
import dev.vez.domain.message.MessageState;
import dev.vez.engine.catalogue.QueueDescriptor;
import dev.vez.engine.delivery.QueueRuntime;
import dev.vez.engine.group.PendingRequest;
import dev.vez.ports.limit.Client;
import dev.vez.ports.result.Done;
import dev.vez.ports.result.Rejection;
import dev.vez.ports.result.Result;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/** Changes one message, batch or schedule. */
final class ChangeRequest extends PendingRequest<Done> {

  private static final long RETRY_AFTER_MILLIS = 100;

  /** Approximate maximum size of a tenant with a lane or unique key. */
  private static final int TEXT_BYTES = 256;

  private final QueueDescriptor queue;
  private final Command command;
  private final Rejection notFound;
  private final Rejection notApplicable;

  private ChangeRequest(
      QueueDescriptor queue, Command command, Rejection notFound, Rejection notApplicable) {
    this.queue = queue;
    this.command = command;
    this.notFound = notFound;
    this.notApplicable = notApplicable;
  }

  static CompletionStage<Result<Done>> submit(
      QueueRuntime group,
      QueueDescriptor queue,
      @Nullable MessagePlace at,
      ChangeMessage.Action action) {
    if (at == null || at.state() == MessageState.LEASED) {
      return completedFuture(
          Result.rejected(at == null ? MessagePlace.INVALID : notApplicable(action)));
    }
    return new ChangeRequest(
            queue,
            new ChangeMessage(queue.id(), at.id(), at.tenant(), at.position(), at.place(), action),
            new Rejection.MessageNotFound(queue.name(), at.id().toString()),
            notApplicable(action))
        .submitTo(group);
  }

  static CompletionStage<Result<Done>> submit(
      QueueRuntime group, QueueDescriptor queue, ChangeBatch command) {
    return new ChangeRequest(
            queue,
            command,
            new Rejection.UniqueKeyNotFound(queue.name(), "batch"),
            new Rejection.InvalidArgument(
                "action", "an enclosing batch was cancelled, so the follow-up cannot run"))
        .submitTo(group);
  }

  static CompletionStage<Result<Done>> submit(
      QueueRuntime group, QueueDescriptor queue, ChangeSchedule command) {
    return new ChangeRequest(
            queue,
            command,
            new Rejection.UniqueKeyNotFound(queue.name(), "schedule"),
            new Rejection.InvalidArgument(
                "action", "the previous run has not ended; stop or delete that run first"))
        .submitTo(group);
  }

  private ChangeRequest submitTo(QueueRuntime group) {
    group.submit(this);
    return this;
  }

  private static Rejection notApplicable(ChangeMessage.Action action) {
    return new Rejection.InvalidArgument(
        "place",
        switch (action) {
          case RETRY ->
              "only a scheduled or retrying message can be retried, and not while a running job has its key";
          case REDRIVE -> "only a dead letter whose original queue still exists can be redriven";
          case DEAD_LETTER ->
              "only a pending, scheduled or retrying message can be dead-lettered, and its queue needs a dead-letter queue";
          case DELETE ->
              "a running job or a declared schedule cannot be deleted; stop the job, or remove the schedule from its declaration";
        });
  }

  @Override
  public Client client() {
    return queue.client();
  }

  @Override
  public Command command() {
    return command;
  }

  @Override
  public int bytes() {
    return COMMAND_BYTES + TEXT_BYTES;
  }

  @Override
  public void answered(CommandOutcome outcome) {
    switch ((ChangeMessage.Outcome) outcome) {
      case ChangeMessage.Changed() -> accept(Done.INSTANCE);
      case ChangeMessage.NotFound() -> refused(notFound);
      case ChangeMessage.NotApplicable() -> refused(notApplicable);
      case ChangeMessage.KeyHeld(var claim) ->
          refused(new Rejection.UniqueKeyConflict(claim, /* rejected= */ null));
      case ChangeMessage.EntryFull() ->
          refused(
              new Rejection.ResourceExhausted(
                  "dead_letter_moves",
                  "too many dead letters are being moved at once, or the message has just changed",
                  RETRY_AFTER_MILLIS));
    }
  }
}
