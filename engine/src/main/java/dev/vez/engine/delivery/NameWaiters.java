package dev.vez.engine.delivery;

import dev.vez.domain.id.QueueId;
import dev.vez.domain.record.Mutation;
import dev.vez.domain.record.NameRecord;
import dev.vez.domain.record.NameState;
import dev.vez.domain.record.RecordKey;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Callers that wait for a named message to finish. A woken waiter just looks up the name again, so
 * spurious wakeups are harmless. Thread-safe.
 */
public final class NameWaiters {

  private final Map<QueueId, Map<String, Set<Runnable>>> waiters = new LinkedHashMap<>();

  NameWaiters() {}

  /**
   * Completes with true when the message with this name may have ended. To stop waiting, complete
   * the result yourself.
   */
  public synchronized CompletableFuture<Boolean> add(QueueId queue, String name) {
    CompletableFuture<Boolean> woken = new CompletableFuture<>();
    Runnable waiter = () -> woken.complete(true);
    waiters
        .computeIfAbsent(queue, _ -> new LinkedHashMap<>())
        .computeIfAbsent(name, _ -> new LinkedHashSet<>())
        .add(waiter);
    var _ = woken.thenRun(() -> remove(queue, name, waiter));
    return woken;
  }

  private synchronized void remove(QueueId queue, String name, Runnable waiter) {
    waiters.computeIfPresent(
        queue,
        (_, names) -> {
          names.computeIfPresent(
              name, (_, all) -> all.remove(waiter) && all.isEmpty() ? null : all);
          return names.isEmpty() ? null : names;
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
        case Mutation.Put(NameRecord name, _) when name.state() instanceof NameState.Outcome ->
            woken.addAll(of(name.queue()).getOrDefault(name.name(), Set.of()));
        case Mutation.Remove(RecordKey.OfName(var queue, var name)) ->
            woken.addAll(of(queue).getOrDefault(name, Set.of()));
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
      waiters.values().forEach(names -> names.values().forEach(woken::addAll));
    }
    woken.forEach(Runnable::run);
  }
}
