package dev.vez.engine.group;

import dev.vez.domain.command.CommandOutcome;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * An entry that is applied and written, with the actions that must wait until it is durable.
 *
 * @param waiting commands and requests of the entry that are to be answered; null if this node did
 *     not propose it
 * @param outcomes one for each command
 * @param beforeAnswers makes the changes of the entry visible; null if there are none
 * @param afterAnswers runs the effects of the entry; null if there are none
 * @param onCompleted runs last, and lets the leader propose another entry; null if {@code waiting}
 *     is null
 */
record AppliedEntry(
    @Nullable ProposedEntry waiting,
    List<CommandOutcome> outcomes,
    @Nullable Runnable beforeAnswers,
    @Nullable Runnable afterAnswers,
    @Nullable Runnable onCompleted) {

  void complete() {
    if (beforeAnswers != null) {
      try {
        beforeAnswers.run();
      } catch (RuntimeException | Error failure) {
        refuse();
        throw failure;
      }
    }
    if (waiting != null) {
      waiting.answer(outcomes);
    }
    if (afterAnswers != null) {
      afterAnswers.run();
    }
    if (onCompleted != null) {
      onCompleted.run();
    }
  }

  /** Rejects the requests, because the replica has failed. */
  void refuse() {
    if (waiting != null) {
      waiting.refuse(ProposedEntry.FAILED);
    }
  }
}
