package dev.vez.domain.queue.state;

import dev.vez.domain.config.Setting;
import dev.vez.domain.config.TenantSettings;
import dev.vez.domain.record.FlowRecord;

/**
 * A flow's account in deficit round robin: its weight, its deficit and, if the queue is fair by
 * time, the round of its next turn. The deficit counts messages, or microseconds of worker time.
 */
public final class FlowTurns {

  /** Worker time that a turn allows for each message that it would allow otherwise. */
  private static final long MICROS_PER_MESSAGE = 1_000;

  /** Charge for the first message of a new flow. */
  private static final long FIRST_CHARGE_MICROS = 10_000;

  private static final long CHARGE_MICROS_MIN = 1_000;

  /** Maximum surplus of a flow, unless its turn is longer: a minute of worker time. */
  private static final long SURPLUS_MICROS_MAX = 60_000_000;

  /** The moving average follows each new value by this fraction. */
  private static final int MEAN_FRACTION = 8;

  private final Flow flow;
  private int weight = 1;
  private long deficit;
  private boolean isInTurn;

  /** Round of the next turn; 0 until the first turn in a queue that is fair by time. */
  private long round;

  /** Moving average of the worker time per message, 0 if unknown. */
  private long meanMicros;

  FlowTurns(Flow flow) {
    this.flow = flow;
  }

  void restore(FlowRecord record) {
    weight = record.weight();
    deficit = record.deficit();
    isInTurn = record.visiting();
    round = record.round();
    meanMicros = record.meanMicros();
  }

  /** Sets the weight that the flow's messages have chosen. */
  public void setWeight(int next) {
    flow.markDirty();
    weight = next;
  }

  /** Returns the tenant's configured weight, or else the weight of its messages. */
  public int effectiveWeight() {
    TenantSettings own = flow.limits.settings();
    return own == null || own.weight() == Setting.UNSET ? weight : (int) own.weight();
  }

  /** Begins a turn, or resumes an interrupted turn. Returns whether the turn is new. */
  public boolean begin() {
    flow.markDirty();
    if (!ring().isByTime()) {
      forgetWorkerTime();
    } else if (round == 0) {
      round = ring().round();
    }
    if (isInTurn) {
      return false;
    }
    isInTurn = true;
    deficit += quantum();
    return true;
  }

  /** Whether the turn allows another message. */
  public boolean hasBalance() {
    return deficit > 0;
  }

  /** Ends the turn, and moves the flow to the end of the ring. */
  public void end() {
    close();
    flow.activate();
  }

  /** Returns the cost of the next message: 1, or microseconds of worker time. */
  public long cost() {
    if (!ring().isByTime()) {
      return 1;
    }
    return meanMicros == 0 ? FIRST_CHARGE_MICROS : Math.max(CHARGE_MICROS_MIN, meanMicros);
  }

  public void payForMessage() {
    flow.markDirty();
    deficit -= cost();
  }

  /** Charges worker time, or refunds it if {@code micros} is negative. */
  public void charge(long micros) {
    flow.markDirty();
    long earlier = round;
    deficit -= micros;
    if (flow.state() == FlowState.INACTIVE) {
      if (micros > 0) {
        close();
      }
      flow.restIfEmpty();
      return;
    }
    if (!isInTurn) {
      balance();
    } else if (deficit <= 0) {
      close();
    }
    // While no other flow waits, rounds are skipped, so debt is free. Refunding such a debt must
    // not let the flow keep its turn for hours when others arrive.
    deficit = Math.min(deficit, Math.max(quantum(), SURPLUS_MICROS_MAX));
    if (round != earlier && flow.takesTurns()) {
      round = Math.max(round, ring().round());
      flow.moveTo(flow.state());
    }
  }

  /** Adds the worker time of a message to the moving average. */
  public void recordWorkerTime(long micros) {
    flow.markDirty();
    long mean = meanMicros == 0 ? FIRST_CHARGE_MICROS : meanMicros;
    meanMicros = Math.max(1, mean + (micros - mean) / MEAN_FRACTION);
  }

  /** Applies a lower weight to the current turn, which may be very long. */
  public void capDeficit() {
    if (deficit > quantum()) {
      flow.markDirty();
      deficit = quantum();
    }
  }

  /** Whether the flow skips rounds that the first flow of the ring takes part in. */
  public boolean isBehindOthers() {
    Flow first = ring().isByTime() ? ring().peekFirst() : null;
    return first != null && round > Math.max(first.turns.round, ring().round()) + 1;
  }

  /** Chooses the round in which the flow joins the ring. A new flow starts with the next round. */
  void joinRound() {
    if (ring().isByTime()) {
      round = round == 0 ? ring().round() + 1 : Math.max(round, ring().round());
    } else {
      forgetWorkerTime();
    }
  }

  /**
   * Ends the turn of an empty flow. Returns whether it is in debt; otherwise resets the account.
   */
  boolean rest() {
    if (isInTurn) {
      close();
    }
    boolean isInDebt = ring().isByTime() && round > ring().round() + 1;
    if (!isInDebt) {
      round = 0;
      deficit = 0;
    }
    return isInDebt;
  }

  private void close() {
    isInTurn = false;
    if (ring().isByTime()) {
      round = Math.max(round, ring().round()) + 1;
      balance();
    }
  }

  /** Moves the next turn to a later round for a debt, or to an earlier round for a surplus. */
  private void balance() {
    long quantum = quantum();
    long rounds = 0;
    if (deficit <= -quantum) {
      rounds = -deficit / quantum;
    } else if (deficit > 0) {
      long earliest = ring().round() + 1;
      rounds = -Math.min((deficit + quantum - 1) / quantum, Math.max(0, round - earliest));
    }
    round += rounds;
    deficit += rounds * quantum;
  }

  /** Discards a deficit in worker time, after the queue has become fair by messages. */
  private void forgetWorkerTime() {
    if (round != 0) {
      reset();
    }
  }

  void reset() {
    round = 0;
    deficit = 0;
    isInTurn = false;
  }

  /** Returns what each turn adds to the deficit. */
  private long quantum() {
    long messages = (long) effectiveWeight() * flow.queue.group.settings().quantum();
    return ring().isByTime() ? MICROS_PER_MESSAGE * messages : messages;
  }

  private FlowRing ring() {
    return flow.queue.ring;
  }

  public long deficit() {
    return deficit;
  }

  int weight() {
    return weight;
  }

  boolean isInTurn() {
    return isInTurn;
  }

  long round() {
    return round;
  }

  long meanMicros() {
    return meanMicros;
  }
}
