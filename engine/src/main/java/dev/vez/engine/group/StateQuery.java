package dev.vez.engine.group;

import dev.vez.ports.result.Rejection;
import dev.vez.ports.result.Result;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/**
 * A query on the state machine, with its pending result.
 *
 * @param <M> type of the state machine
 * @param <R> type of the result
 */
final class StateQuery<M, R> extends CompletableFuture<Result<R>> {

  private final Function<? super M, ? extends R> question;

  StateQuery(Function<? super M, ? extends R> question) {
    this.question = question;
  }

  void run(M machine) {
    complete(Result.accepted(question.apply(machine)));
  }

  void refused(Rejection reason) {
    complete(Result.rejected(reason));
  }
}
