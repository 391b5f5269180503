package dev.vez.ports.api;

import dev.vez.ports.result.Rejection;
import dev.vez.ports.result.Result;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * Finds the node that executes client calls: the leader of the cluster. All other nodes relay calls
 * unchanged. Thread-safe; never blocks.
 */
public interface CallRouter {

  /**
   * Another node, which is the leader.
   *
   * @param address its address for other nodes as {@code host:port}
   */
  record Leader(long nodeId, String address) {}

  /** The router of a standalone node, which executes all calls itself. */
  CallRouter STANDALONE =
      new CallRouter() {

        @Override
        public <T> CompletionStage<Result<T>> call(
            Supplier<CompletionStage<Result<T>>> here,
            Function<Leader, CompletionStage<Result<T>>> there) {
          return here.get();
        }

        @Override
        public CompletionStage<Result<Optional<Leader>>> find() {
          return CompletableFuture.completedFuture(Result.accepted(Optional.empty()));
        }

        @Override
        public <T> CompletionStage<Result<T>> callHere(Supplier<CompletionStage<Result<T>>> call) {
          return call.get();
        }

        @Override
        public Runnable whenReplaced(Leader leader, Runnable action) {
          return () -> {};
        }
      };

  /**
   * Executes a call at the leader, once. If there is no leader, or the leader changes before
   * executing the call, the call waits a limited time for the next leader.
   *
   * @param here executes the call on this node
   * @param there executes the call at another node; rejected with {@link Rejection.NotLeader} or
   *     {@link Rejection.Draining} if that node has certainly not executed it
   */
  <T> CompletionStage<Result<T>> call(
      Supplier<CompletionStage<Result<T>>> here,
      Function<Leader, CompletionStage<Result<T>>> there);

  /**
   * Finds the leader as {@link #call} does, but does not check whether it still leads.
   *
   * @return empty if it is this node
   */
  CompletionStage<Result<Optional<Leader>>> find();

  /** Executes a call that another node has relayed, on this node or not at all. */
  <T> CompletionStage<Result<T>> callHere(Supplier<CompletionStage<Result<T>>> call);

  /**
   * Runs an action when another node has led for a while. The old leader may hang, and its
   * connections would break only much later.
   *
   * @return to be called when the action is no longer needed
   */
  Runnable whenReplaced(Leader leader, Runnable action);
}
