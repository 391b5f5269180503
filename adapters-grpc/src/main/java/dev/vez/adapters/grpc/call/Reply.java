package dev.vez.adapters.grpc.call;

import dev.vez.adapters.grpc.codec.CallFailure;

/**
 * How a unary call ends.
 *
 * @param <A> type of the response
 */
sealed interface Reply<A> {

  /** The call succeeded. */
  record Response<A>(A response) implements Reply<A> {}

  /** The leader executed or rejected the call, and returned an error. */
  record Failure<A>(CallFailure failure) implements Reply<A> {}
}
