package dev.vez.engine.group;

import dev.vez.domain.command.Command;
import dev.vez.domain.command.CommandOutcome;
import dev.vez.domain.command.SetClockOffset;
import dev.vez.domain.statemachine.StateMachine;
import dev.vez.ports.result.Rejection;
import java.util.concurrent.TimeUnit;

/**
 * Writes the leader's clock offset into the log when it changes. An idle cluster also gets this
 * entry as a heartbeat, from which followers learn the current log time. At most one is proposed at
 * a time. Only used on the group thread.
 */
final class ClockSync implements InternalCommand {

  private static final long HEARTBEAT_MICROS =
      TimeUnit.NANOSECONDS.toMicros(LogTimeEstimate.PERIOD_NANOS);

  private final NodeClock clock;
  private long offsetMillis;
  private volatile boolean isOutstanding;

  ClockSync(NodeClock clock) {
    this.clock = clock;
  }

  /** Proposes the offset if that is due. */
  void check(Leader leader, StateMachine machine, boolean isReplicated) {
    boolean hasChanged =
        Math.abs(clock.offsetMillis() - machine.clockOffsetMillis()) >= NodeClock.PRECISION_MILLIS;
    boolean isIdle = leader.logClock().nowMicros() - machine.logTimeMicros() >= HEARTBEAT_MICROS;
    if (!isOutstanding && (hasChanged || (isReplicated && isIdle))) {
      isOutstanding = true;
      offsetMillis = hasChanged ? clock.offsetMillis() : machine.clockOffsetMillis();
      leader.proposeSoon(this);
    }
  }

  @Override
  public Command command() {
    return new SetClockOffset(offsetMillis);
  }

  @Override
  public void durable(CommandOutcome outcome) {
    isOutstanding = false;
  }

  @Override
  public void abandoned(Rejection reason) {
    isOutstanding = false;
  }
}
