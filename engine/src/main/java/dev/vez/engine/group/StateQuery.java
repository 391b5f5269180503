package dev.vez.engine.group;

import dev.vez.ports.result.Rejection;
import dev.vez.ports.result.Result;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/**
 * A query on the state machine, with its pending result.
 *
 * @param <R> type of the result
 */
final class StateQuery<R> extends CompletableFuture<Result<R>> implements LeaderTask {

  private final Supplier<? extends R> question;

  StateQuery(Supplier<? extends R> question) {
    this.question = question;
  }

  @Override
  public void run() {
    complete(Result.accepted(question.get()));
  }

  @Override
  public void refused(Rejection reason) {
    complete(Result.rejected(reason));
  }
}
