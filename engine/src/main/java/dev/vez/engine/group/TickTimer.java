package dev.vez.engine.group;

import dev.vez.domain.command.Command;
import dev.vez.domain.command.Tick;
import dev.vez.ports.runtime.Timers;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * Proposes a {@link Tick} when log time reaches the time that the state machine has last requested.
 * Only used on the group thread.
 *
 * <p>At most one tick is proposed at a time, until an entry with it is applied. Like every internal
 * command, a lost tick is re-proposed. If the requested time changes to a later one, the running
 * timer is kept, and checks the time again when it fires. So a requested time that changes with
 * every ack costs nothing.
 */
final class TickTimer implements InternalCommand {

  /** Requested times are rounded up to a multiple of this, so that close deadlines share a tick. */
  static final long GRANULARITY_MICROS = 5_000;

  private static final long NEVER = Long.MAX_VALUE;

  private final LogClock logClock;
  private final Timers timers;
  private final Executor loop;
  private final Consumer<InternalCommand> proposer;
  private long requestedMicros = NEVER;
  private long armedMicros = NEVER;
  private boolean tickOutstanding;
  private boolean cancelled;

  /**
   * @param loop executor of the group thread
   * @param proposer proposes a tick soon
   */
  TickTimer(LogClock logClock, Timers timers, Executor loop, Consumer<InternalCommand> proposer) {
    this.logClock = logClock;
    this.timers = timers;
    this.loop = loop;
    this.proposer = proposer;
  }

  /**
   * Sets the time of the next tick. Replaces the previous request.
   *
   * @param micros log time of the tick
   * @param entryMicros log time of the entry that requests it; a tick at or before it is proposed
   *     at once
   */
  void requestTickAt(long micros, long entryMicros) {
    requestedMicros = micros <= entryMicros ? micros : roundUp(micros);
    check();
  }

  /**
   * Called when an entry with the tick is applied. The same entry may request the next tick
   * afterwards.
   */
  void tickApplied() {
    tickOutstanding = false;
    requestedMicros = NEVER;
  }

  /** Proposes no more ticks. */
  void cancel() {
    cancelled = true;
  }

  @Override
  public Command command() {
    return new Tick();
  }

  private void check() {
    if (tickOutstanding || cancelled || requestedMicros == NEVER) {
      return;
    }
    long nowMicros = logClock.nowMicros();
    if (requestedMicros <= nowMicros) {
      tickOutstanding = true;
      proposer.accept(this);
    } else if (requestedMicros < armedMicros) {
      long micros = requestedMicros;
      armedMicros = micros;
      timers.schedule(
          TimeUnit.MICROSECONDS.toNanos(micros - nowMicros),
          () -> loop.execute(() -> fired(micros)));
    }
  }

  /** A timer that was replaced by an earlier one finds nothing to do. */
  private void fired(long micros) {
    if (micros == armedMicros) {
      armedMicros = NEVER;
    }
    check();
  }

  private static long roundUp(long micros) {
    return micros > NEVER - GRANULARITY_MICROS
        ? NEVER
        : Math.ceilDiv(micros, GRANULARITY_MICROS) * GRANULARITY_MICROS;
  }
}
