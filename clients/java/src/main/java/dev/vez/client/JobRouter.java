package dev.vez.client;

import dev.vez.client.internal.Arguments;
import dev.vez.client.internal.Warnings;
import dev.vez.client.internal.worker.SingleAttemptTypes;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/** Routes each job to the handler of its type; see {@link JobHandler#route}. Thread-safe. */
final class JobRouter implements JobHandler {

  private record Entry(JobType type, JobHandler handler, AtomicBoolean hasWarned) {}

  private final Map<String, Entry> entries = new HashMap<>();
  private @Nullable JobHandler fallback;

  JobRouter(JobType type, JobHandler handler) {
    entries.put(type.name(), new Entry(type, handler, new AtomicBoolean()));
    if (type.maxAttempts() == 1) {
      SingleAttemptTypes.add(type.name());
    }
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
      throw new Decline(
          "the message has no job type. Publish it with one, or add an untyped handler to the route");
    } else {
      throw Decline.unknownType(job.type());
    }
  }
}
