package dev.vez.engine.delivery;

import dev.vez.domain.id.MessageId;
import dev.vez.domain.id.QueueId;
import dev.vez.domain.record.JobDetails;
import dev.vez.domain.record.JobRecord;
import dev.vez.domain.record.Mutation;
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
 * Callers that wait for a tracked job to finish. A woken waiter just looks up the job again, so
 * spurious wakeups are harmless. Thread-safe.
 */
public final class LookupWaiters {

  private final Map<QueueId, Map<MessageId, Set<Runnable>>> waiters = new LinkedHashMap<>();

  LookupWaiters() {}

  /**
   * Completes {@code woken} with true when a job may have ended. To stop waiting, complete it
   * yourself.
   */
  public synchronized void add(QueueId queue, MessageId job, CompletableFuture<Boolean> woken) {
    Runnable waiter = () -> woken.complete(true);
    waiters
        .computeIfAbsent(queue, _ -> new LinkedHashMap<>())
        .computeIfAbsent(job, _ -> new LinkedHashSet<>())
        .add(waiter);
    var _ = woken.thenRun(() -> remove(queue, job, waiter));
  }

  private synchronized void remove(QueueId queue, MessageId job, Runnable waiter) {
    waiters.computeIfPresent(
        queue,
        (_, jobs) -> {
          jobs.computeIfPresent(job, (_, all) -> all.remove(waiter) && all.isEmpty() ? null : all);
          return jobs.isEmpty() ? null : jobs;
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
        case Mutation.Put(JobRecord record, _)
            when record.details() instanceof JobDetails.Outcome ->
            woken.addAll(of(record.queue()).getOrDefault(record.id(), Set.of()));
        case Mutation.Remove(RecordKey.OfJob(var queue, var job)) ->
            woken.addAll(of(queue).getOrDefault(job, Set.of()));
        case Mutation.RemoveQueue(var queue) -> of(queue).values().forEach(woken::addAll);
        case Mutation.Put _, Mutation.Remove _ -> {}
      }
    }
    return woken.isEmpty() ? null : () -> woken.forEach(Runnable::run);
  }

  private Map<MessageId, Set<Runnable>> of(QueueId queue) {
    return waiters.getOrDefault(queue, Map.of());
  }

  /** Wakes all waiters, because this node no longer leads the group. */
  void wakeAll() {
    List<Runnable> woken = new ArrayList<>();
    synchronized (this) {
      waiters.values().forEach(jobs -> jobs.values().forEach(woken::addAll));
    }
    woken.forEach(Runnable::run);
  }
}
