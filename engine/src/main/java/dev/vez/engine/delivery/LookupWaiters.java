package dev.vez.engine.delivery;

import dev.vez.domain.id.QueueId;
import dev.vez.domain.record.Mutation;
import dev.vez.domain.record.RecordKey;
import dev.vez.domain.record.UniqueKeyRecord;
import dev.vez.domain.record.UniqueKeyState;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Callers that wait for a message with a unique key to finish. A woken waiter just looks up the
 * unique key again, so spurious wakeups are harmless. Thread-safe.
 */
public final class LookupWaiters {

  private final Map<QueueId, Map<String, Set<Runnable>>> waiters = new LinkedHashMap<>();

  LookupWaiters() {}

  /**
   * Completes with true when the message with this unique key may have ended. To stop waiting,
   * complete the result yourself.
   */
  public synchronized CompletableFuture<Boolean> add(QueueId queue, String uniqueKey) {
    CompletableFuture<Boolean> woken = new CompletableFuture<>();
    Runnable waiter = () -> woken.complete(true);
    waiters
        .computeIfAbsent(queue, _ -> new LinkedHashMap<>())
        .computeIfAbsent(uniqueKey, _ -> new LinkedHashSet<>())
        .add(waiter);
    var _ = woken.thenRun(() -> remove(queue, uniqueKey, waiter));
    return woken;
  }

  private synchronized void remove(QueueId queue, String uniqueKey, Runnable waiter) {
    waiters.computeIfPresent(
        queue,
        (_, uniqueKeys) -> {
          uniqueKeys.computeIfPresent(
              uniqueKey, (_, all) -> all.remove(waiter) && all.isEmpty() ? null : all);
          return uniqueKeys.isEmpty() ? null : uniqueKeys;
        });
  }

  /** Returns a task that wakes the waiters of the messages that an entry has ended, or null. */
  synchronized @Nullable Runnable endedBy(List<Mutation> mutations) {
    if (waiters.isEmpty()) {
      return null;
    }
    List<Runnable> woken = new ArrayList<>();
    for (Mutation mutation : mutations) {
      switch (mutation) {
        case Mutation.Put(UniqueKeyRecord record, _)
            when record.state() instanceof UniqueKeyState.Outcome ->
            woken.addAll(of(record.queue()).getOrDefault(record.uniqueKey(), Set.of()));
        case Mutation.Remove(RecordKey.OfUniqueKey(var queue, var uniqueKey)) ->
            woken.addAll(of(queue).getOrDefault(uniqueKey, Set.of()));
        case Mutation.RemoveQueue(var queue) -> of(queue).values().forEach(woken::addAll);
        case Mutation.Put _, Mutation.Remove _ -> {}
      }
    }
    return woken.isEmpty() ? null : () -> woken.forEach(Runnable::run);
  }

  private Map<String, Set<Runnable>> of(QueueId queue) {
    return waiters.getOrDefault(queue, Map.of());
  }

  /** Wakes all waiters, because this node no longer leads the group. */
  void wakeAll() {
    List<Runnable> woken = new ArrayList<>();
    synchronized (this) {
      waiters.values().forEach(uniqueKeys -> uniqueKeys.values().forEach(woken::addAll));
    }
    woken.forEach(Runnable::run);
  }
}
