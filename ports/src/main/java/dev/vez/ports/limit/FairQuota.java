package dev.vez.ports.limit;

import dev.vez.ports.result.Rejection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.SequencedMap;
import org.jspecify.annotations.Nullable;

/**
 * A quota that clients share so that no single client can exhaust it. A client gets more as long as
 * its usage is below the free capacity (dynamic thresholds: Choudhury and Hahne, 1998). So one
 * client alone can use half of the limit, two can use a third each, and so on. In addition, each
 * client can always use its equal share.
 *
 * <p>A large request may exceed the share of its client, because it could never be accepted
 * otherwise. So all clients together can exceed the limit, but by less than a factor of two.
 *
 * <p>A client may consist of {@linkplain #partOf parts}. They divide the client's share by the same
 * rule, so a part cannot exhaust that share, and the client gains nothing by having many parts.
 * Thread-safe.
 *
 * @param <C> identifies a client
 */
public final class FairQuota<C> {

  private static final long RETRY_MILLIS = 100;

  /** Number of waiting clients that are considered when something is released. */
  private static final int EXAMINED_MAX = 100;

  /** Occurs in no key ID and no address. */
  private static final String PART = " part ";

  private final String name;
  private final String unit;
  private final long max;
  private final long equalShare;

  // The fields below are guarded by this object.
  private final Map<Object, Long> usedBy = new HashMap<>();

  /** Tasks with the amounts that they wait for. The client whose turn is next comes first. */
  private final SequencedMap<C, SequencedMap<Runnable, Long>> waiting = new LinkedHashMap<>();

  private long used;
  private boolean isRunningTasks;

  /**
   * @param name name of the limit in the configuration
   * @param unit what is counted, for error messages
   * @param clientsMax each client is guaranteed 1/N of the limit; 1 or greater
   */
  public FairQuota(String name, String unit, long max, int clientsMax) {
    this.name = name;
    this.unit = unit;
    this.max = max;
    this.equalShare = max / clientsMax;
  }

  /** Returns the name of a part of a client. */
  public static String partOf(String client, String part) {
    return client + PART + part;
  }

  private static @Nullable String wholeOf(Object client) {
    return client instanceof String text && text.contains(PART)
        ? text.substring(0, text.indexOf(PART))
        : null;
  }

  /** Charges a client. Returns false, and charges nothing, if its share is used up. */
  public synchronized boolean take(C client, long amount) {
    if (!hasRoom(client, amount)) {
      return false;
    }
    add(client, amount);
    return true;
  }

  /** Charges a client even if its share is used up, for what can no longer be rejected. */
  public synchronized void overdraw(C client, long amount) {
    add(client, amount);
  }

  /** Whether a client can be charged an amount. With 0, whether it has not exceeded its share. */
  public synchronized boolean hasRoom(C client, long amount) {
    long ofClient = usedBy.getOrDefault(client, 0L);
    String whole = wholeOf(client);
    if (whole != null) {
      // The part counts twice, so it leaves as much of the whole's share as it uses.
      ofClient += usedBy.getOrDefault(whole, 0L);
    }
    return ofClient + amount <= equalShare || ofClient < max - used;
  }

  /** Refunds a charge, and runs the waiting tasks that now fit. */
  public void release(C client, long amount) {
    boolean isAnyWaiting;
    synchronized (this) {
      add(client, -amount);
      isAnyWaiting = !waiting.isEmpty();
    }
    if (isAnyWaiting) {
      runTasks();
    }
  }

  private void add(C client, long amount) {
    used += amount;
    addTo(client, amount);
    String whole = wholeOf(client);
    if (whole != null) {
      addTo(whole, amount);
    }
  }

  private void addTo(Object client, long amount) {
    long ofClient = usedBy.getOrDefault(client, 0L) + amount;
    if (ofClient == 0) {
      usedBy.remove(client);
    } else {
      usedBy.put(client, ofClient);
    }
  }

  /**
   * Runs a task as soon as its client can be charged an amount, and charges it. Clients take turns,
   * and the tasks of each run in the order in which they were added.
   *
   * @param task runs on this thread, or on the one that releases something; must be short, and must
   *     not throw
   */
  public void await(C client, long amount, Runnable task) {
    synchronized (this) {
      waiting.computeIfAbsent(client, _ -> new LinkedHashMap<>()).put(task, amount);
    }
    runTasks();
  }

  /** Removes a task. Returns false if the task is no longer waiting. */
  public synchronized boolean forget(C client, Runnable task) {
    SequencedMap<Runnable, Long> tasks = waiting.get(client);
    if (tasks == null || tasks.remove(task) == null) {
      return false;
    }
    if (tasks.isEmpty()) {
      waiting.remove(client);
    }
    return true;
  }

  /** Runs tasks one after the other, because each may use up what the next one has waited for. */
  private void runTasks() {
    synchronized (this) {
      if (isRunningTasks) {
        return; // The thread that runs tasks also runs those for which there is room now.
      }
      isRunningTasks = true;
    }
    for (Runnable next = nextTask(); next != null; next = nextTask()) {
      next.run();
    }
  }

  private synchronized @Nullable Runnable nextTask() {
    for (int left = Math.min(waiting.size(), EXAMINED_MAX); left > 0; left--) {
      Map.Entry<C, SequencedMap<Runnable, Long>> client = waiting.pollFirstEntry();
      SequencedMap<Runnable, Long> tasks = client.getValue();
      Map.Entry<Runnable, Long> first = tasks.firstEntry();
      boolean isReady = take(client.getKey(), first.getValue());
      if (isReady) {
        tasks.remove(first.getKey());
      }
      if (!tasks.isEmpty()) {
        waiting.putLast(client.getKey(), tasks);
      }
      if (isReady) {
        return first.getKey();
      }
    }
    isRunningTasks = false;
    return null;
  }

  /** Returns the rejection for a request that exceeds the share of its client. */
  public Rejection.ResourceExhausted exceeded() {
    return new Rejection.ResourceExhausted(
        name,
        "this client has used up its share of the %d %s of this node".formatted(max, unit),
        RETRY_MILLIS);
  }
}
