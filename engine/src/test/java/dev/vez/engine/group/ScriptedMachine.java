package dev.vez.engine.group;

import dev.vez.domain.command.Command;
import dev.vez.domain.command.CommandOutcome;
import dev.vez.domain.command.NackMessage;
import dev.vez.domain.command.SetClockOffset;
import dev.vez.domain.effect.Effect;
import dev.vez.domain.hash.Digest;
import dev.vez.domain.statemachine.ApplyResult;
import dev.vez.domain.statemachine.LogEntry;
import dev.vez.domain.statemachine.MachineVersion;
import dev.vez.domain.statemachine.StateMachine;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A state machine that records its input. The outcome of a command is the number of commands before
 * it, so that answers are distinct.
 */
final class ScriptedMachine implements StateMachine {

  private final List<LogEntry> applied = new ArrayList<>();
  private List<Effect> nextEffects = List.of();
  private int entriesWithEffects;
  private @Nullable RuntimeException nextFailure;
  private int outcomesMissing;
  private int commands;
  private long logTimeMicros;
  private long clockOffsetMillis;
  private long nanosPerEntry;
  private long busyNanos;

  /** Sets the effects of each of the next entries. */
  void effectsOfNextEntries(int entries, Effect... effects) {
    nextEffects = List.of(effects);
    entriesWithEffects = entries;
  }

  /** Makes the next entry fail. */
  void failAtNextEntry(RuntimeException failure) {
    nextFailure = failure;
  }

  /** Makes the next entry return one outcome too few. */
  void forgetAnOutcome() {
    outcomesMissing = 1;
  }

  /** Makes each of the next entries take this long. */
  void setNanosPerEntry(long nanos) {
    nanosPerEntry = nanos;
  }

  /** Time that all entries have taken so far. */
  long busyNanos() {
    return busyNanos;
  }

  void setLogTimeMicros(long micros) {
    logTimeMicros = micros;
  }

  List<LogEntry> applied() {
    return List.copyOf(applied);
  }

  /** All applied commands in order. */
  List<Command> commands() {
    return applied.stream()
        .filter(LogEntry::isOfExpectedTerm)
        .flatMap(entry -> entry.proposal().commands().stream())
        .toList();
  }

  @Override
  public ApplyResult apply(LogEntry entry) {
    RuntimeException failure = nextFailure;
    if (failure != null) {
      nextFailure = null;
      throw failure;
    }
    applied.add(entry);
    busyNanos += nanosPerEntry;
    if (!entry.isOfExpectedTerm()) {
      return ApplyResult.STALE;
    }
    logTimeMicros = Math.max(logTimeMicros, entry.proposal().logTimeMicros());
    for (Command command : entry.proposal().commands()) {
      if (command instanceof SetClockOffset(var millis)) {
        clockOffsetMillis = millis;
      }
    }
    List<CommandOutcome> outcomes = new ArrayList<>();
    for (int i = outcomesMissing; i < entry.proposal().commands().size(); i++) {
      outcomes.add(new NackMessage.Retried(++commands, false));
    }
    List<Effect> effects = entriesWithEffects > 0 ? nextEffects : List.of();
    entriesWithEffects--;
    return new ApplyResult(outcomes, List.of(), effects, false);
  }

  @Override
  public Digest digest() {
    return Digest.ZERO;
  }

  @Override
  public long logTimeMicros() {
    return logTimeMicros;
  }

  @Override
  public long clockOffsetMillis() {
    return clockOffsetMillis;
  }

  @Override
  public int machineVersion() {
    return MachineVersion.NEWEST;
  }
}
