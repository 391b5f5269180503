package dev.vez.ports.result;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;

/**
 * Result of a request.
 *
 * @param <T> type of the value that a successful request returns
 */
public sealed interface Result<T> {

  /** The request was executed, and its effects are durable. */
  record Accepted<T>(T value) implements Result<T> {}

  /** The request was rejected, or its outcome is unknown. The reason distinguishes these cases. */
  record Rejected<T>(Rejection reason) implements Result<T> {}

  /** Converts the value of a successful request. */
  default <R> Result<R> map(Function<? super T, ? extends R> conversion) {
    return switch (this) {
      case Accepted<T>(var value) -> accepted(conversion.apply(value));
      case Rejected<T>(var reason) -> rejected(reason);
    };
  }

  static <T> Result<T> accepted(T value) {
    return new Accepted<>(value);
  }

  static <T> Result<T> rejected(Rejection reason) {
    return new Rejected<>(reason);
  }

  /** Returns a stage that is already rejected. */
  static <T> CompletionStage<Result<T>> completed(Rejection reason) {
    return CompletableFuture.completedFuture(rejected(reason));
  }

  /** Runs a second step if the first one succeeds. */
  static <T, R> CompletionStage<Result<R>> then(
      CompletionStage<Result<T>> first, Function<T, CompletionStage<Result<R>>> second) {
    return first.thenCompose(result -> flatten(result.map(second)));
  }

  /** The result of an operation that has started, or the reason why it has not. */
  static <T> CompletionStage<Result<T>> flatten(Result<CompletionStage<Result<T>>> started) {
    return switch (started) {
      case Accepted<CompletionStage<Result<T>>>(var end) -> end;
      case Rejected<CompletionStage<Result<T>>>(var reason) ->
          CompletableFuture.completedStage(rejected(reason));
    };
  }

  /** The result of the only item in a request. */
  static <T> Result<T> single(Result<List<Result<T>>> batch) {
    return switch (batch) {
      case Accepted<List<Result<T>>>(var results) -> results.getFirst();
      case Rejected<List<Result<T>>>(var reason) -> rejected(reason);
    };
  }
}
