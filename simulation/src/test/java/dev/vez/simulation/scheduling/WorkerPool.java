package dev.vez.simulation.scheduling;

import dev.vez.domain.effect.Deliver;
import dev.vez.domain.message.WorkReport;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.PriorityQueue;
import java.util.TreeMap;
import java.util.function.ToLongFunction;

/**
 * Workers that process the messages of a queue in virtual time. Each message takes as long as the
 * test says for its tenant.
 */
final class WorkerPool {

  /** A message that a worker holds. */
  private record Job(Deliver delivery, int worker, long endsAt, long work) {}

  private final ScheduledQueue queue;
  private final long[] busyUntil;
  private final int held;
  private final boolean isReporting;
  private final ToLongFunction<String> work;
  private final int[] holds;
  private final PriorityQueue<Job> jobs =
      new PriorityQueue<>(
          Comparator.comparingLong(Job::endsAt).thenComparing(job -> job.delivery.lease()));
  private final TreeMap<String, Long> worked = new TreeMap<>();
  private final List<String> started = new ArrayList<>();
  private long now = 1;

  /**
   * @param workers number of workers
   * @param held how many messages each worker holds, of which it processes one at a time
   * @param isReporting whether the workers report their working time
   * @param work worker time for a message of a tenant, in microseconds
   */
  WorkerPool(
      ScheduledQueue queue,
      int workers,
      int held,
      boolean isReporting,
      ToLongFunction<String> work) {
    this.queue = queue;
    this.busyUntil = new long[workers];
    this.holds = new int[workers];
    this.held = held;
    this.isReporting = isReporting;
    this.work = work;
  }

  void start() {
    take(queue.grant(busyUntil.length * held));
  }

  /** Runs until a time, in microseconds. */
  void runUntil(long micros) {
    while (!jobs.isEmpty() && jobs.peek().endsAt <= micros) {
      Job job = jobs.remove();
      moveTo(job.endsAt);
      holds[job.worker]--;
      List<Deliver> next =
          new ArrayList<>(
              queue.settle(job.delivery, isReporting ? job.work / 1_000 : WorkReport.UNKNOWN));
      next.addAll(queue.grant(1));
      take(next);
    }
    moveTo(micros);
  }

  private void moveTo(long micros) {
    now = micros;
    queue.advanceTo(micros);
  }

  void take(List<Deliver> deliveries) {
    for (Deliver delivery : deliveries) {
      int worker = 0;
      for (int i = 1; i < holds.length; i++) {
        if (holds[i] < holds[worker]) {
          worker = i;
        }
      }
      holds[worker]++;
      long micros = work.applyAsLong(delivery.tenant());
      busyUntil[worker] = Math.max(busyUntil[worker], now) + micros;
      jobs.add(new Job(delivery, worker, busyUntil[worker], micros));
      worked.merge(delivery.tenant(), micros, Long::sum);
      started.add(delivery.tenant());
    }
  }

  /** Returns the keys of the messages that have started since the last call. */
  List<String> takeStarted() {
    List<String> result = List.copyOf(started);
    started.clear();
    return result;
  }

  /** Returns the share of a key in the worker time for all messages that have started. */
  double share(String key) {
    double total = worked.values().stream().mapToLong(Long::longValue).sum();
    return worked.getOrDefault(key, 0L) / total;
  }

  long worked(String key) {
    return worked.getOrDefault(key, 0L);
  }
}
