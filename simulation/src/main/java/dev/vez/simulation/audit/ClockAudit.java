package dev.vez.simulation.audit;

import java.util.HashMap;
import java.util.Map;

/**
 * Compares log time with virtual time. The other audits check deadlines in log time, so together
 * they show that nothing happens early in real time.
 *
 * <p>The two may differ only by drift, and by the steps that a node cannot tell from downtime:
 * those while it was down, and those just before a crash.
 */
final class ClockAudit {

  /** A running node notices a step within this time, even if its threads are slow. */
  private static final long NOTICE_MICROS = 3_000_000;

  /** An entry of a standalone node is written within this time after its proposal. */
  private static final long WRITE_MICROS = 3_000_000;

  /** A node ignores smaller steps. */
  private static final long PRECISION_MILLIS = 50;

  /** Clocks are read in whole milliseconds. */
  private static final long ROUNDING_MILLIS = 2;

  /** The wall clock of a node, as the time by which it is ahead of a correct one. */
  private static final class WallClock {
    long millis;
    boolean isRunning;

    // The range of values since the node has last noticed the clock for certain.
    long lowMillis;
    long highMillis;

    /** When the node will have noticed the last step; never, unless its store is open. */
    long noticedAtMicros = Long.MAX_VALUE;

    void notice() {
      lowMillis = millis;
      highMillis = millis;
    }
  }

  private final boolean isReplicated;
  private final int driftPpmMax;
  private final Findings findings;
  private final Map<Integer, WallClock> clocks = new HashMap<>();
  private long epochMillis;

  // How far log time may be ahead of and behind a correct clock.
  private long aheadMillisMax;
  private long behindMillisMax;

  // The range of all wall clocks so far.
  private long lowestMillis;
  private long highestMillis;

  /** Until the first entry, a leader may start log time with its wall clock. */
  private boolean isLogEmpty = true;

  /**
   * @param driftPpmMax maximum speed deviation of clocks, in millionths
   */
  ClockAudit(boolean isReplicated, int driftPpmMax, Findings findings) {
    this.isReplicated = isReplicated;
    this.driftPpmMax = driftPpmMax;
    this.findings = findings;
  }

  void see(long nowMicros, Event event) {
    switch (event) {
      case Event.NodeStarted started -> started(started);
      case Event.StoreOpened opened -> opened(clockOf(opened.node()), nowMicros);
      case Event.ClockJumped(var node, var millis) -> stepped(clockOf(node), millis, nowMicros);
      case Event.StoreFailed(var node, _) -> stopped(clockOf(node), nowMicros);
      case Event.NodeLost(var node, _) -> stopped(clockOf(node), nowMicros);
      case Event.Restored() -> restored(nowMicros);
      case Event.EntryWritten written -> written(written, nowMicros);
      default -> {}
    }
  }

  private void started(Event.NodeStarted started) {
    epochMillis = started.epochMillis();
    WallClock clock = clockOf(started.node());
    clock.isRunning = true;
    set(clock, started.wallAheadMillis());
    long errorMillis = ROUNDING_MILLIS + Math.min(PRECISION_MILLIS, highestMillis - lowestMillis);
    aheadMillisMax += clock.millis - clock.lowMillis + errorMillis;
    behindMillisMax += clock.highMillis - clock.millis + errorMillis;
    clock.notice();
  }

  /** A restore also opens the store, but without a running node. */
  private void opened(WallClock clock, long nowMicros) {
    if (clock.isRunning && clock.noticedAtMicros == Long.MAX_VALUE) {
      // The node has first read its clock at some point since its start.
      aheadMillisMax += clock.highMillis - clock.lowMillis;
      behindMillisMax += clock.highMillis - clock.lowMillis;
      clock.noticedAtMicros = nowMicros + NOTICE_MICROS;
    }
  }

  private void stepped(WallClock clock, long millis, long nowMicros) {
    if (clock.noticedAtMicros <= nowMicros) {
      clock.notice();
    }
    if (clock.noticedAtMicros != Long.MAX_VALUE) {
      clock.noticedAtMicros = nowMicros + NOTICE_MICROS;
    }
    set(clock, millis);
  }

  private static void stopped(WallClock clock, long nowMicros) {
    if (clock.noticedAtMicros <= nowMicros) {
      clock.notice();
    }
    clock.noticedAtMicros = Long.MAX_VALUE;
    clock.isRunning = false;
  }

  /**
   * The clocks of the new machines have no steps, so they differ from that of the old leader. The
   * two may also have drifted in opposite directions. A restore cannot tell either from downtime.
   */
  private void restored(long nowMicros) {
    long driftMillis = 2 * driftMicros(nowMicros) / 1_000;
    aheadMillisMax += driftMillis - lowestMillis;
    behindMillisMax += driftMillis + highestMillis;
    clocks.clear();
  }

  private void set(WallClock clock, long millis) {
    clock.millis = millis;
    clock.lowMillis = Math.min(clock.lowMillis, millis);
    clock.highMillis = Math.max(clock.highMillis, millis);
    lowestMillis = Math.min(lowestMillis, millis);
    highestMillis = Math.max(highestMillis, millis);
    if (isLogEmpty) {
      aheadMillisMax = Math.max(aheadMillisMax, millis);
      behindMillisMax = Math.max(behindMillisMax, -millis);
    }
  }

  private void written(Event.EntryWritten entry, long nowMicros) {
    if (entry.logTimeMicros() == 0) {
      return;
    }
    isLogEmpty = false;
    clockOf(entry.node()).notice();
    long aheadMicros = entry.logTimeMicros() - epochMillis * 1_000 - nowMicros;
    long driftMicros = driftMicros(nowMicros);
    if (aheadMicros > aheadMillisMax * 1_000 + driftMicros) {
      findings.breach(
          Invariant.LOG_TIME_KEEPS_PACE,
          "Entry %d is %d us ahead of real time, so messages are delivered and expire early. Steps during downtime explain only %d ms"
              .formatted(entry.index(), aheadMicros, aheadMillisMax));
    }
    // Replicas can write old entries, and so can a restore, before its node has started.
    if (!isReplicated
        && clockOf(entry.node()).isRunning
        && -aheadMicros > behindMillisMax * 1_000 + driftMicros + WRITE_MICROS) {
      findings.breach(
          Invariant.LOG_TIME_KEEPS_PACE,
          "Entry %d is %d us behind real time, so downtime was not counted. Steps during downtime explain only %d ms"
              .formatted(entry.index(), -aheadMicros, behindMillisMax));
    }
  }

  private long driftMicros(long nowMicros) {
    return (nowMicros / 1_000 + 1) * driftPpmMax / 1_000;
  }

  private WallClock clockOf(int node) {
    return clocks.computeIfAbsent(node, _ -> new WallClock());
  }
}
