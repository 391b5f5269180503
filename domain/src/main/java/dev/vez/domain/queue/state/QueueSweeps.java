package dev.vez.domain.queue.state;

import dev.vez.domain.id.MessagePosition;
import dev.vez.domain.record.Sweep;
import dev.vez.domain.record.SweepTask;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The last purge, retry and redrive of a queue. {@link MessageQueue#setSweep} changes them. */
public final class QueueSweeps {

  private @Nullable Sweep purge;
  private @Nullable Sweep retry;
  private @Nullable Sweep redrive;

  QueueSweeps() {}

  void set(Sweep sweep) {
    switch (sweep.task()) {
      case SweepTask.Purge _ -> purge = sweep;
      case SweepTask.Retry _ -> retry = sweep;
      case SweepTask.Redrive _ -> redrive = sweep;
    }
  }

  /** Returns the most recent sweep of each kind. Omits kinds that have never run. */
  public List<Sweep> all() {
    return Stream.of(purge, retry, redrive).flatMap(Stream::ofNullable).toList();
  }

  public @Nullable Sweep lastRedrive() {
    return redrive;
  }

  /** Whether a purge is in progress. The other sweeps of the queue wait for its end. */
  public boolean isPurging() {
    Sweep last = purge;
    return last != null && last.isRunning();
  }

  /** Whether a purge in progress concerns messages at this position. */
  public boolean isPurged(MessagePosition position) {
    Sweep last = purge;
    return last != null && last.isRunning() && last.isAfter(position);
  }

  /** Returns the purge in progress that covers a position in a lane of a flow, or null. */
  public @Nullable Sweep purgeOf(Flow flow, String lane, MessagePosition position) {
    Sweep last = purge;
    return last != null
            && isPurged(position)
            && (last.tenant() == null || flow.tenant.equals(last.tenant()))
            && (last.task().lane().isEmpty() || last.task().lane().equals(lane))
        ? last
        : null;
  }

  /**
   * Returns the cancellation in progress that concerns the message at a position of a flow, or
   * null. Once a cancellation has ended, it has removed all such messages or marked their leases.
   */
  public @Nullable Sweep cancellationOf(Flow flow, MessagePosition position) {
    Sweep last = purge;
    return last != null && last.isCancelling(flow.tenant) && last.isAfter(position) ? last : null;
  }

  /** Whether a cancellation of a flow's messages is in progress. */
  public boolean isCancelling(Flow flow) {
    Sweep last = purge;
    return last != null && last.isCancelling(flow.tenant);
  }

  /** Whether a redrive of this dead-letter queue is in progress. */
  public boolean isRedriving() {
    Sweep last = redrive;
    return last != null && last.isRunning();
  }

  /** Whether a retry is in progress. */
  public boolean isRetrying() {
    Sweep last = retry;
    return last != null && last.isRunning();
  }

  /**
   * Returns the sweep that continues next, or null. A redrive is last, because its rate can make it
   * slow.
   */
  public @Nullable Sweep next() {
    return isPurging() ? purge : isRetrying() ? retry : isRedriving() ? redrive : null;
  }
}
