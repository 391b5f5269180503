package dev.vez.simulation.scheduling;

import dev.vez.domain.queue.stats.DeliveryStatus.WaitReason;
import dev.vez.simulation.scheduling.SchedulingModel.TenantState;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The rules of limits that tenants share, as simple as they can be written.
 *
 * <p>Keys whose next message needs the same limits wait in one list, which waits at one limit
 * without capacity. If another limit has none when that one has some, the list moves there. After
 * some moves without a delivery, the list is starved. Its limits then keep their last token and
 * slot for it, for as long as it is worth it.
 */
final class SharedLimitsModel {

  private static final long TOKEN = 1_000_000;
  private static final long SECOND = 1_000_000;
  private static final int FUTILE_MOVES_MAX = 8;
  private static final int DEBT_SECONDS = 60;

  /** The limit of a shared limit. */
  private static final class LimitState {
    final String name;

    /** Tokens per second, null if it does not limit the rate. */
    @Nullable Integer rate;

    int burst;

    /** In millionths. */
    long tokens;

    @Nullable Integer concurrency;

    /** Messages in flight that count. */
    final Set<Long> slots = new HashSet<>();

    LimitState(String name) {
      this.name = name;
    }

    boolean hasCapacityFor(int messages) {
      return (rate == null || tokens >= messages * TOKEN)
          && (concurrency == null || slots.size() + messages <= concurrency);
    }

    boolean lacksSlot() {
      return concurrency != null && slots.size() >= concurrency;
    }

    boolean hasTokenWithin(long micros) {
      return rate != null
          && tokens < TOKEN
          && Math.min(burst * TOKEN, tokens + rate * micros) >= TOKEN;
    }
  }

  private static final class WaitList {
    final List<String> needed;
    LimitState at;

    /** In the order of their arrival. */
    final TreeMap<Long, TenantState> keys = new TreeMap<>();

    int futileMoves;
    long keptUntil;

    WaitList(List<String> needed, LimitState at) {
      this.needed = needed;
      this.at = at;
    }
  }

  private final TreeMap<String, LimitState> limits = new TreeMap<>();
  private final List<WaitList> lists = new ArrayList<>();

  /** Limits that keep their capacity for the rest of the log entry. */
  private final Set<LimitState> reserved = new HashSet<>();

  private @Nullable WaitList starved;
  private long arrivals;
  private long now;

  /** How often a list was starved. */
  int starvations;

  void advanceTo(long micros) {
    for (LimitState limit : limits.values()) {
      if (limit.rate != null) {
        limit.tokens = Math.min(limit.burst * TOKEN, limit.tokens + limit.rate * (micros - now));
      }
    }
    now = micros;
  }

  /** Limits the rate of a shared limit. A new limit is full. A rate of null removes it. */
  void setRate(String sharedLimit, @Nullable Integer rate, int burst) {
    LimitState limit = limits.computeIfAbsent(sharedLimit, LimitState::new);
    limit.tokens = limit.rate == null ? burst * TOKEN : Math.min(burst * TOKEN, limit.tokens);
    limit.rate = rate;
    limit.burst = burst;
  }

  /** Messages that are already in flight do not count. */
  void setConcurrency(String sharedLimit, @Nullable Integer max) {
    LimitState limit = limits.computeIfAbsent(sharedLimit, LimitState::new);
    limit.concurrency = max;
    if (max == null) {
      limit.slots.clear();
    }
  }

  void beginEntry() {
    reserved.clear();
  }

  /** Returns the key that has waited longest at a limit with capacity, or null. */
  @Nullable TenantState next() {
    return lists.stream()
        .filter(list -> list.at.hasCapacityFor(1) && !reserved.contains(list.at))
        .min(Comparator.comparing(list -> list.keys.firstKey()))
        .map(list -> list.keys.firstEntry().getValue())
        .orElse(null);
  }

  boolean isWaiting(TenantState key) {
    return listOf(key) != null;
  }

  /** Whether all limits of the next message have capacity for it. */
  boolean admit(TenantState key) {
    return blocking(key) == null;
  }

  /** Makes a key wait if a limit of its next message has no capacity for it. */
  boolean mustWait(TenantState key) {
    LimitState blocking = blocking(key);
    if (blocking == null) {
      return false;
    }
    WaitList list = listOf(key);
    if (list == null || isMisplaced(key)) {
      leave(key);
      List<String> needed = needed(key).stream().map(limit -> limit.name).sorted().toList();
      list = lists.stream().filter(each -> each.needed.equals(needed)).findFirst().orElse(null);
      if (list == null) {
        list = new WaitList(needed, blocking);
        lists.add(list);
      }
      list.keys.put(++arrivals, key);
    } else if (list.at != blocking) {
      move(list, blocking);
    } else if (isReserved(blocking, list)) {
      reserved.add(blocking);
    }
    return true;
  }

  /** Whether the next message of a waiting key needs other limits than the rest of its list. */
  boolean isMisplaced(TenantState key) {
    WaitList list = listOf(key);
    return list != null
        && !list.needed.equals(needed(key).stream().map(limit -> limit.name).sorted().toList());
  }

  void leave(TenantState key) {
    WaitList list = listOf(key);
    if (list != null) {
      list.keys.values().remove(key);
      if (list.keys.isEmpty()) {
        lists.remove(list);
        endStarvation(list);
      }
    }
  }

  /** Takes what the next message of a key needs. */
  void take(TenantState key, long message) {
    int amount = key.messages.getFirst().amount();
    for (LimitState limit : needed(key)) {
      if (limit.rate != null) {
        long debtMax = Math.max(limit.burst, DEBT_SECONDS * limit.rate) * TOKEN;
        limit.tokens = Math.max(-debtMax, limit.tokens - amount * TOKEN);
      }
      if (limit.concurrency != null) {
        limit.slots.add(message);
      }
    }
    WaitList list = listOf(key);
    if (list != null) {
      list.futileMoves = 0;
      endStarvation(list);
    }
  }

  void settle(long message) {
    limits.values().forEach(limit -> limit.slots.remove(message));
  }

  /** What the broker should say about a waiting key. */
  WaitReason reason(TenantState key) {
    LimitState limit = Objects.requireNonNull(listOf(key)).at;
    if (limit.hasCapacityFor(1)) {
      return WaitReason.TURN;
    }
    return limit.lacksSlot() ? WaitReason.SHARED_LIMIT_CONCURRENCY : WaitReason.RATE_LIMIT;
  }

  private @Nullable WaitList listOf(TenantState key) {
    return lists.stream().filter(list -> list.keys.containsValue(key)).findFirst().orElse(null);
  }

  private List<LimitState> needed(TenantState key) {
    return key.messages.getFirst().sharedLimits().stream()
        .filter(limits::containsKey)
        .map(limits::get)
        .filter(limit -> limit.rate != null || limit.concurrency != null)
        .toList();
  }

  private @Nullable LimitState blocking(TenantState key) {
    WaitList list = listOf(key);
    return needed(key).stream()
        .filter(limit -> !limit.hasCapacityFor(1) || isReserved(limit, list))
        .findFirst()
        .orElse(null);
  }

  private boolean isReserved(LimitState limit, @Nullable WaitList list) {
    return starved != null
        && starved != list
        && starved.at != limit
        && starved.needed.contains(limit.name)
        && !limit.hasCapacityFor(2)
        && isCapacityDue(starved);
  }

  private boolean isCapacityDue(WaitList list) {
    return list.at.lacksSlot() ? now < list.keptUntil : list.at.hasTokenWithin(SECOND);
  }

  private void move(WaitList list, LimitState limit) {
    list.at = limit;
    if (list.futileMoves++ == 0) {
      list.keptUntil = now;
    }
    boolean lacksSameSlot =
        starved != null && starved != list && starved.at == limit && limit.lacksSlot();
    boolean isFree =
        starved == null
            || (!lacksSameSlot && !starved.at.hasCapacityFor(1) && !isCapacityDue(starved));
    if (list.futileMoves >= FUTILE_MOVES_MAX && isFree) {
      starved = list;
      starvations++;
      reserved.clear();
      if (limit.lacksSlot()) {
        list.keptUntil = now + Math.clamp((now - list.keptUntil) / 2, SECOND, 600 * SECOND);
      }
    }
  }

  private void endStarvation(WaitList list) {
    if (starved == list) {
      starved = null;
      reserved.clear();
    }
  }
}
