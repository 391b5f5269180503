package dev.vez.systemtests.harness;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;

/**
 * Tells clients which broker processes are available. Thread-safe.
 *
 * <p>A standalone broker has one process at a time; when it dies, clients wait for the next one. In
 * a cluster, clients use any of several processes, and switch to another one after a short pause.
 */
public final class Directory {

  private static final Duration ROAMING_PAUSE = Duration.ofMillis(50);

  private final ReentrantLock lock = new ReentrantLock();
  private final Condition changed = lock.newCondition();
  private final boolean roaming;
  private final List<Endpoint> serving = new ArrayList<>();
  private boolean closed;

  /** Creates a directory for a standalone broker. */
  public Directory() {
    this(false);
  }

  private Directory(boolean roaming) {
    this.roaming = roaming;
  }

  /** Creates a directory for a cluster. */
  public static Directory ofCluster() {
    return new Directory(true);
  }

  /** Adds a process. For a standalone broker, it replaces the previous one. */
  public void publish(Endpoint endpoint) {
    change(
        () -> {
          if (!roaming) {
            serving.clear();
          }
          serving.add(endpoint);
        });
  }

  /** Removes all processes. */
  public void withdraw() {
    change(serving::clear);
  }

  /** Removes a process. */
  public void withdraw(Endpoint endpoint) {
    change(() -> serving.remove(endpoint));
  }

  /** Releases all waiting clients. */
  public void close() {
    change(
        () -> {
          serving.clear();
          closed = true;
        });
  }

  /**
   * Waits for a process other than {@code known}; in a cluster, for any process, preferably another
   * one. Returns null after the directory was closed.
   */
  public @Nullable Endpoint awaitOther(@Nullable Endpoint known) throws InterruptedException {
    if (roaming && known != null) {
      TimeUnit.NANOSECONDS.sleep(ROAMING_PAUSE.toNanos());
    }
    lock.lock();
    try {
      while (!closed && choices(known).isEmpty()) {
        changed.await();
      }
      if (closed) {
        return null;
      }
      List<Endpoint> choices = choices(known);
      return choices.get(ThreadLocalRandom.current().nextInt(choices.size()));
    } finally {
      lock.unlock();
    }
  }

  private List<Endpoint> choices(@Nullable Endpoint known) {
    List<Endpoint> others = serving.stream().filter(each -> !each.equals(known)).toList();
    return others.isEmpty() && roaming ? List.copyOf(serving) : others;
  }

  private void change(Runnable change) {
    lock.lock();
    try {
      change.run();
      changed.signalAll();
    } finally {
      lock.unlock();
    }
  }
}
