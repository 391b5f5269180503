package dev.vez.simulation.scheduling;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.List;
import java.util.Objects;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The rules of fair scheduling for one queue, as simple as they can be written: lists, no limits
 * per log entry, no store. The state machine must deliver in exactly the same order.
 *
 * <p>Keys take turns of {@code weight} messages. A key that has reached its concurrency limit when
 * its turn comes waits outside the ring. It joins the end of the ring, in the middle of its turn,
 * as soon as it is below the limit. A new weight applies from the next turn on, but a lower one
 * also shortens the current turn.
 *
 * <p>Limits that keys share have rules of their own ({@link SharedLimitsModel}). A key that waits
 * for them does so in the middle of its turn, and continues it before the keys in the ring.
 *
 * <p>If the queue is fair by time, turns are in rounds, and each turn is {@code weight}
 * milliseconds of worker time. A key that has used more skips rounds, even if it has no messages.
 */
final class SchedulingModel {

  /** A refund cannot let a key keep its turn for longer than this. */
  private static final long SURPLUS_MICROS_MAX = 60_000_000;

  private static final long MILLI = 1_000;

  /**
   * A pending message.
   *
   * @param sharedLimits of its limits, without duplicates
   * @param amount tokens that it takes from each of them
   */
  record Message(List<String> sharedLimits, int amount) {}

  /** The messages of one tenant. */
  static final class TenantState {
    final String name;
    final Deque<Message> messages = new ArrayDeque<>();
    int inFlight;
    int messageWeight = 1;
    private @Nullable Integer weight;
    @Nullable Integer concurrency;
    boolean isPaused;
    private boolean isInTurn;
    private long left;

    /** 0 if {@link #left} is in messages. */
    private long round;

    private long mean = 10 * MILLI;

    TenantState(String name) {
      this.name = name;
    }
  }

  /** A message in flight. */
  private static final class LeaseState {
    final TenantState key;
    final long start;
    long charged;
    long nextCharge;

    LeaseState(TenantState key, long start, long charged) {
      this.key = key;
      this.start = start;
      this.charged = charged;
      this.nextCharge = start + Math.max(10 * MILLI, charged);
    }
  }

  final TreeMap<String, TenantState> keys = new TreeMap<>();
  final SharedLimitsModel limits = new SharedLimitsModel();
  @Nullable Integer concurrencyOfEach;
  boolean isPaused;
  private boolean isByTime;
  private long round;
  private long now;

  /** In the order of their arrival. The first key of the lowest round is next. */
  private final List<TenantState> ring = new ArrayList<>();

  private final List<TenantState> parked = new ArrayList<>();

  /** Leases whose worker time is charged, by message. */
  private final TreeMap<Long, LeaseState> leases = new TreeMap<>();

  private int credit;

  TenantState key(String name) {
    return keys.computeIfAbsent(name, TenantState::new);
  }

  boolean isByTime() {
    return isByTime;
  }

  void setFairByTime(boolean byTime) {
    if (isByTime == byTime) {
      return;
    }
    isByTime = byTime;
    leases.clear();
    if (byTime) {
      round = Math.max(1, round);
      return;
    }
    ring.sort(Comparator.comparingLong(key -> Math.max(key.round, round)));
    List<TenantState> later = ring.stream().filter(key -> key.round > round).toList();
    later.forEach(SchedulingModel::forgetWorkerTime);
    ring.removeIf(key -> key.messages.isEmpty() && later.contains(key));
  }

  private static void forgetWorkerTime(TenantState key) {
    if (key.round != 0) {
      key.round = 0;
      key.isInTurn = false;
      key.left = 0;
    }
  }

  /** Charges leases that have lasted longer than what was charged for them. */
  void advanceTo(long micros) {
    now = micros;
    limits.advanceTo(micros);
    while (true) {
      LeaseState due =
          leases.values().stream()
              .min(Comparator.comparingLong(lease -> lease.nextCharge))
              .orElse(null);
      if (due == null || due.nextCharge > now) {
        return;
      }
      long total = 2 * (now - due.start);
      charge(due.key, total - due.charged);
      due.charged = total;
      due.nextCharge = due.start + total;
    }
  }

  void publish(String name, int weight, Message message) {
    TenantState key = key(name);
    key.messages.add(message);
    key.messageWeight = weight;
    if (key.messages.size() == 1 && !ring.contains(key)) {
      join(key);
    }
  }

  void grant(int more) {
    credit += more;
  }

  /**
   * Settles a message.
   *
   * @param worked reported worker time in milliseconds, -1 if it is not reported
   */
  void settle(String name, long message, long worked) {
    TenantState key = key(name);
    LeaseState lease = leases.remove(message);
    if (lease != null) {
      long duration = now - lease.start;
      long used = worked < 0 ? duration : Math.min(Math.max(1, worked * MILLI), duration);
      charge(key, used - lease.charged);
      key.mean = Math.max(1, key.mean + (used - key.mean) / 8);
    }
    key.inFlight--;
    limits.settle(message);
    release(List.of(key));
  }

  /** Call this after a change of concurrency limits or pauses. */
  void settingsChanged() {
    release(List.copyOf(parked));
  }

  /** Sets the configured weight of a key, null for the weight of its messages. */
  void setWeight(TenantState key, @Nullable Integer weight) {
    if (!Objects.equals(key.weight, weight)) {
      key.weight = weight;
      key.left = Math.min(key.left, turn(key));
    }
  }

  /** Whether the key could deliver now, if it were its turn. */
  boolean isEligible(TenantState key) {
    return !isPaused && !key.messages.isEmpty() && !isAtLimit(key) && limits.admit(key);
  }

  /** Whether other keys have several turns before this one. */
  boolean isAhead(TenantState key) {
    return isByTime
        && ring.stream().anyMatch(other -> key.round > Math.max(other.round, round) + 1);
  }

  boolean isAtLimit(TenantState key) {
    Integer limit = key.concurrency == null ? concurrencyOfEach : key.concurrency;
    return key.isPaused || (limit != null && key.inFlight >= limit);
  }

  private long turn(TenantState key) {
    int weight = key.weight == null ? key.messageWeight : key.weight;
    return isByTime ? weight * MILLI : weight;
  }

  boolean hasCredit() {
    return credit > 0;
  }

  /**
   * Delivers everything that consumers accept. Returns the keys of the messages in order.
   *
   * @param nextMessage number of the first message that is delivered; the others follow
   */
  List<String> deliver(long nextMessage) {
    List<String> delivered = new ArrayList<>();
    limits.beginEntry();
    TenantState current = null;
    while (credit > 0 && !isPaused) {
      TenantState key = current == null ? next() : current;
      current = null;
      if (key == null) {
        break;
      }
      if (isByTime) {
        key.round = Math.max(key.round, round);
        round = key.round;
      } else {
        forgetWorkerTime(key);
      }
      if (key.messages.isEmpty()) {
        leave(key);
        continue;
      }
      if (!key.isInTurn) {
        key.isInTurn = true;
        key.left += turn(key);
      }
      if (key.left > 0 && isAtLimit(key)) {
        ring.remove(key);
        limits.leave(key);
        parked.add(key);
        continue;
      }
      if (key.left > 0 && limits.mustWait(key)) {
        ring.remove(key);
        continue;
      }
      if (key.left > 0) {
        long cost = isByTime ? Math.max(MILLI, key.mean) : 1;
        if (isByTime) {
          leases.put(nextMessage + delivered.size(), new LeaseState(key, now, cost));
        }
        credit--;
        limits.take(key, nextMessage + delivered.size());
        key.messages.removeFirst();
        key.inFlight++;
        key.left -= cost;
        delivered.add(key.name);
      }
      if (key.messages.isEmpty()) {
        leave(key);
      } else if (key.left <= 0) {
        endTurn(key);
        moveToEnd(key);
      } else if (limits.isMisplaced(key)) {
        moveToEnd(key);
      } else {
        current = key;
      }
    }
    for (TenantState key : keys.values()) {
      if (key.messages.isEmpty() && key.inFlight == 0 && !ring.contains(key)) {
        // Nothing is left of it, and it starts as a new key.
        key.mean = 10 * MILLI;
      }
    }
    return delivered;
  }

  private @Nullable TenantState next() {
    TenantState waiting = limits.next();
    return waiting != null
        ? waiting
        : ring.stream()
            .min(Comparator.comparingLong(each -> Math.max(each.round, round)))
            .orElse(null);
  }

  private void moveToEnd(TenantState key) {
    ring.remove(key);
    limits.leave(key);
    ring.add(key);
  }

  /** A key without messages keeps its place while it is in debt. */
  private void leave(TenantState key) {
    ring.remove(key);
    limits.leave(key);
    if (isByTime && key.isInTurn) {
      endTurn(key);
    }
    if (isByTime && key.round > round + 1) {
      ring.add(key);
    } else {
      key.isInTurn = false;
      key.left = 0;
      key.round = 0;
    }
  }

  private void endTurn(TenantState key) {
    key.isInTurn = false;
    if (isByTime) {
      key.round = Math.max(key.round, round) + 1;
      balance(key);
    }
  }

  /** Pays debts by skipping rounds, and returns rounds for a surplus. */
  private void balance(TenantState key) {
    while (key.left <= -turn(key)) {
      key.left += turn(key);
      key.round++;
    }
    while (key.left > 0 && key.round > round + 1) {
      key.left -= turn(key);
      key.round--;
    }
  }

  private void charge(TenantState key, long micros) {
    long earlier = key.round;
    key.left -= micros;
    if (!ring.contains(key) && !parked.contains(key)) {
      if (micros > 0) {
        endTurn(key);
      }
      leave(key);
      return;
    }
    if (!key.isInTurn) {
      balance(key);
    } else if (key.left <= 0) {
      endTurn(key);
    }
    key.left = Math.min(key.left, Math.max(turn(key), SURPLUS_MICROS_MAX));
    if (key.round != earlier && ring.remove(key)) {
      ring.add(key);
    }
  }

  private void join(TenantState key) {
    if (isByTime) {
      key.round = key.round == 0 ? round + 1 : Math.max(key.round, round);
    } else {
      forgetWorkerTime(key);
    }
    ring.add(key);
  }

  private void release(List<TenantState> candidates) {
    for (TenantState key : candidates) {
      if (parked.contains(key) && !isAtLimit(key)) {
        parked.remove(key);
        join(key);
      }
    }
  }
}
