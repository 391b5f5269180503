package dev.vez.engine.admission;

import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;

/**
 * Limits concurrent operations per key, for example per client. The rest wait in FIFO order.
 *
 * @param <K> key of operations
 */
public final class KeyedOperationLimit<K> {

  /**
   * @param operations number of operations that run or wait
   */
  private record Entry(OperationLimit limit, int operations) {}

  private final Map<K, Entry> entries = new ConcurrentHashMap<>();
  private final int max;

  /**
   * @param max number of operations with the same key that may run at once, 1 or greater
   */
  public KeyedOperationLimit(int max) {
    this.max = max;
  }

  /** Runs an operation, now or later. Completes when the operation has ended. */
  public <T> CompletionStage<T> run(K key, Supplier<CompletionStage<T>> operation) {
    CompletableFuture<Void> start = new CompletableFuture<>();
    OperationLimit limit = enter(key);
    CompletionStage<T> result = start.thenCompose(_ -> operation.get());
    CompletionStage<T> _ =
        result.whenComplete(
            (_, _) -> {
              limit.leave();
              forget(key);
            });
    limit.enter(() -> start.complete(null));
    return result;
  }

  private OperationLimit enter(K key) {
    return entries
        .compute(
            key,
            (_, known) ->
                known == null
                    ? new Entry(new OperationLimit(max), 1)
                    : new Entry(known.limit(), known.operations() + 1))
        .limit();
  }

  private void forget(K key) {
    entries.computeIfPresent(
        key,
        (_, known) ->
            known.operations() == 1 ? null : new Entry(known.limit(), known.operations() - 1));
  }
}
