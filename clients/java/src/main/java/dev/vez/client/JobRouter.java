package dev.vez.client;

import dev.vez.client.internal.Arguments;
import dev.vez.client.internal.Warnings;
import java.time.Duration;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/** Routes each job to the handler of its type; see {@link JobHandler#route}. Thread-safe. */
final class JobRouter implements JobHandler {

  private static final Duration SNOOZE = Duration.ofSeconds(10);
  private static final long GRACE_NANOS = TimeUnit.MINUTES.toNanos(15);
  private static final long LOG_NANOS = TimeUnit.MINUTES.toNanos(1);
  private static final int UNKNOWN_MAX = 1_000;

  private record Entry(JobType type, JobHandler handler, AtomicBoolean hasWarned) {}

  private final Map<String, Entry> entries = new HashMap<>();
  private @Nullable JobHandler fallback;

  /**
   * When each unknown type was first seen. An eviction only prolongs a type's grace period. Guarded
   * by this object, like the next field.
   */
  private final Map<String, Long> unknown = new LinkedHashMap<>();

  private long loggedNanos;

  JobRouter(JobType type, JobHandler handler) {
    entries.put(type.name(), new Entry(type, handler, new AtomicBoolean()));
  }

  JobRouter(List<JobHandler> handlers) {
    Arguments.range("number of handlers", handlers.size(), 1, Integer.MAX_VALUE);
    handlers.forEach(this::add);
  }

  private void add(JobHandler handler) {
    if (handler instanceof JobRouter router) {
      for (Entry each : router.entries.values()) {
        if (entries.put(each.type.name(), each) != null) {
          throw new IllegalArgumentException(
              "job type " + each.type.name() + " has two handlers. Remove one");
        }
      }
      if (router.fallback != null) {
        add(router.fallback);
      }
    } else if (fallback == null) {
      fallback = handler;
    } else {
      throw new IllegalArgumentException(
          "only one handler can be the untyped fallback. Give the others a @JobType");
    }
  }

  /** Only warns, because a message can override its queue, and any queue can hold dead letters. */
  void warnOfOtherQueues(String queue) {
    for (Entry each : entries.values()) {
      if (!queue.equals(each.type.queue()) && !queue.equals(each.type.queue() + ".dlq")) {
        Warnings.log(
            "Queue %s: job type %s belongs to queue %s, so its handler may get no jobs"
                .formatted(queue, each.type.name(), each.type.queue()));
      }
    }
  }

  @Override
  public void handle(Job job) throws Exception {
    Entry entry = entries.get(job.type());
    if (entry != null) {
      if (!job.limitTo(entry.type) && !entry.hasWarned.getAndSet(true)) {
        Warnings.log(
            "Queue %s: job type %s cannot raise the queue's max_attempts or timeout. Raise the queue's setting"
                .formatted(job.queue(), job.type()));
      }
      entry.handler.handle(job);
    } else if (fallback != null) {
      fallback.handle(job);
    } else if (job.type().isEmpty()) {
      throw new IllegalStateException(
          "the message has no job type. Set its type, or add an untyped handler to the route");
    } else {
      throw unknownType(job, System.nanoTime());
    }
  }

  /** Returns a snooze while a rolling deployment may still add the handler, and then an error. */
  synchronized RuntimeException unknownType(Job job, long now) {
    Long since = unknown.putIfAbsent(job.type(), now);
    if (since != null && now - since >= GRACE_NANOS) {
      return new IllegalStateException(
          "unknown job type " + job.type() + ". Add its handler to every worker of the queue");
    }
    if ((since == null && unknown.size() <= UNKNOWN_MAX) || now - loggedNanos >= LOG_NANOS) {
      loggedNanos = now;
      Warnings.log(
          "Queue %s: unknown job type %s. This worker snoozes such jobs, and fails them after 15 minutes. Add a handler"
              .formatted(job.queue(), job.type()));
    }
    if (unknown.size() > UNKNOWN_MAX) {
      unknown.remove(unknown.keySet().iterator().next());
    }
    return new Snooze(SNOOZE);
  }
}
