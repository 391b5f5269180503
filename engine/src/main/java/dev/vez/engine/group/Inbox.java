package dev.vez.engine.group;

import dev.vez.ports.result.Rejection;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Everything that waits for the group thread. Any thread may add; only the group thread removes.
 * Lock-free. Clients take turns ({@link ClientTurns}). Nothing is limited here: the transport
 * limits the requests of clients, and each source of tasks has only a few of them at a time.
 */
final class Inbox {

  /** Requests that the group thread has not seen yet. */
  private final ConcurrentLinkedQueue<CommandRequest> arrived = new ConcurrentLinkedQueue<>();

  /** Requests that the group thread has seen. Only accessed on the group thread. */
  private final ClientTurns requests = new ClientTurns();

  private final ConcurrentLinkedQueue<LeaderTask> tasks = new ConcurrentLinkedQueue<>();

  /** True after the group thread was signalled, until it reads the inbox. */
  private final AtomicBoolean signalled = new AtomicBoolean();

  private final Consumer<Boolean> signal;

  /** Why new requests are rejected; null while this node is the leader. */
  private volatile @Nullable Rejection refusal = new Rejection.LeaderUnknown();

  /** Set when the group thread no longer reads the inbox. */
  private volatile @Nullable Rejection closed;

  /**
   * Creates an inbox that rejects requests until it is opened.
   *
   * @param signal wakes the group thread; called once for any number of additions, with false if
   *     the first one is a request with several messages
   */
  Inbox(Consumer<Boolean> signal) {
    this.signal = signal;
  }

  void offer(CommandRequest request) {
    Rejection reason = refusal;
    if (reason != null) {
      request.refused(reason);
      return;
    }
    arrived.add(request);
    wakeGroupThread(request.messages() <= 1);
  }

  /** Unlike other tasks, queries are refused like requests. */
  void offerQuery(LeaderTask query) {
    Rejection reason = refusal;
    if (reason == null) {
      offer(query);
    } else {
      query.refused(reason);
    }
  }

  void offer(LeaderTask task) {
    tasks.add(task);
    wakeGroupThread(true);
  }

  /** Must be called by the group thread before it reads the inbox. */
  void acknowledgeSignal() {
    signalled.set(false);
  }

  /** Returns the next request in turn. */
  @Nullable CommandRequest peekRequest() {
    takeArrived();
    return requests.peek();
  }

  /** Removes the request that {@link #peekRequest} has returned. */
  @Nullable CommandRequest pollRequest() {
    return requests.poll();
  }

  private void takeArrived() {
    for (CommandRequest each = arrived.poll(); each != null; each = arrived.poll()) {
      requests.add(each);
    }
  }

  boolean hasRequests() {
    return !requests.isEmpty() || !arrived.isEmpty();
  }

  /** Whether there are at most {@code max} requests, and all match a predicate. */
  boolean hasOnly(int max, Predicate<? super CommandRequest> condition) {
    takeArrived();
    int count = 0;
    for (CommandRequest each : requests.all()) {
      count++;
      if (count > max || !condition.test(each)) {
        return false;
      }
    }
    return true;
  }

  void runTasks() {
    for (LeaderTask each = tasks.poll(); each != null; each = tasks.poll()) {
      try {
        each.run();
      } catch (Throwable failure) {
        each.refused(new Rejection.LeaderUnknown()); // The exception stops this replica.
        throw failure;
      }
    }
  }

  boolean isEmpty() {
    return !hasRequests() && tasks.isEmpty();
  }

  /** Accepts requests from now on. */
  void open() {
    refusal = null;
  }

  /** Rejects new requests from now on. Those already in the inbox stay. */
  void rejectFromNowOn(Rejection reason) {
    refusal = reason;
  }

  /** Rejects all requests and tasks in the inbox. */
  void rejectWaiting(Rejection reason) {
    for (CommandRequest each = pollRequest(); each != null; each = pollRequest()) {
      each.refused(reason);
    }
    rejectArrived(reason);
  }

  /** Rejects everything that the group thread has not seen yet. May be called by any thread. */
  private void rejectArrived(Rejection reason) {
    for (CommandRequest each = arrived.poll(); each != null; each = arrived.poll()) {
      each.refused(reason);
    }
    for (LeaderTask each = tasks.poll(); each != null; each = tasks.poll()) {
      each.refused(reason);
    }
  }

  /** Rejects everything in the inbox and everything that is added later. */
  void close(Rejection reason) {
    refusal = reason;
    closed = reason;
    rejectWaiting(reason);
  }

  private void wakeGroupThread(boolean isSmall) {
    Rejection reason = closed;
    if (reason != null) {
      rejectArrived(reason);
    } else if (!signalled.get() && signalled.compareAndSet(false, true)) {
      signal.accept(isSmall);
    }
  }
}
