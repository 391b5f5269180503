package dev.vez.adapters.grpc.call;

import dev.vez.adapters.grpc.codec.CallFailure;
import dev.vez.adapters.grpc.codec.RejectionStatus;
import dev.vez.ports.result.Result;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;

/**
 * How a unary call ends.
 *
 * @param <A> type of the response
 */
public sealed interface Reply<A> {

  /** The call succeeded. */
  record Response<A>(A response) implements Reply<A> {}

  /** The leader executed or rejected the call, and returned an error. */
  record Failure<A>(CallFailure failure) implements Reply<A> {}

  /** Converts a rejection to a failure. */
  static <A> Reply<A> of(Result<Reply<A>> result) {
    return switch (result) {
      case Result.Accepted<Reply<A>>(var reply) -> reply;
      case Result.Rejected<Reply<A>>(var reason) -> new Failure<>(RejectionStatus.of(reason));
    };
  }

  /** Runs a second step if the first one succeeds. */
  static <A> CompletionStage<Reply<A>> then(
      CompletionStage<Reply<A>> first, Function<A, CompletionStage<Reply<A>>> second) {
    return first.thenCompose(
        reply -> reply instanceof Response<A>(A response) ? second.apply(response) : first);
  }
}
