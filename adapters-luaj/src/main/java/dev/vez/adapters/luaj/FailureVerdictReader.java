package dev.vez.adapters.luaj;

import dev.vez.domain.command.NackVerdict;
import dev.vez.lua.vm.Execution;
import dev.vez.lua.vm.NilValue;
import dev.vez.lua.vm.ScriptException;
import dev.vez.lua.vm.StringValue;
import dev.vez.lua.vm.Value;
import org.jspecify.annotations.Nullable;

/**
 * Converts the result of an {@code on_failure} script to a verdict. A retry without a numeric delay
 * gets the backoff. Otherwise, a delay that is negative or not a number counts as 0, and one above
 * the maximum as the maximum. An unknown action is an error: otherwise a misspelled {@code "dlq"}
 * would silently retry the message forever. So is a {@code limit} that cannot be a shared limit:
 * the tenant would be paused instead.
 */
final class FailureVerdictReader {

  private static final StringValue ACTION = StringValue.disclosable("action");
  private static final StringValue DELAY_MS = StringValue.disclosable("delay_ms");
  private static final StringValue RETRY = StringValue.of("retry");
  private static final StringValue DLQ = StringValue.of("dlq");
  private static final StringValue PAUSE = StringValue.of("pause");
  private static final StringValue LIMIT = StringValue.disclosable("limit");
  private static final StringValue KEY = StringValue.disclosable("key");

  private FailureVerdictReader() {}

  /**
   * Converts the result of a script.
   *
   * @throws ScriptException if its action is unknown, or its limit is invalid
   */
  static NackVerdict read(Execution execution, LuaLimits limits, ResultTable result) {
    Value action = result.get(ACTION);
    StringValue limit = result.either(LIMIT, KEY);
    if (!execution.rawEquals(action, PAUSE) && result.get(limit).isTruthy()) {
      result.warn(limit + ", which is ignored unless the action is \"pause\"");
    }
    if (action instanceof NilValue || execution.rawEquals(action, RETRY)) {
      Value delay = result.get(DELAY_MS);
      double millis = delay instanceof NilValue ? Double.NaN : result.number(DELAY_MS, delay);
      return Double.isNaN(millis)
          ? new NackVerdict.Backoff()
          : new NackVerdict.Retry(clamp(millis));
    }
    if (execution.rawEquals(action, DLQ)) {
      return new NackVerdict.DeadLetter();
    }
    if (execution.rawEquals(action, PAUSE)) {
      return new NackVerdict.Pause(
          clamp(result.number(DELAY_MS, result.get(DELAY_MS))),
          sharedLimit(execution, limits, limit, result.get(limit)));
    }
    throw ScriptException.of(
        "action must be \"retry\", \"pause\" or \"dlq\", but is "
            + (action instanceof StringValue
                ? "another string"
                : "a " + action.typeName() + " value"));
  }

  private static @Nullable String sharedLimit(
      Execution execution, LuaLimits limits, StringValue field, Value value) {
    if (value instanceof NilValue) {
      return null;
    }
    String key =
        NameReader.isKey(value) ? new NameReader(execution, limits.nameBytesMax()).read(value) : "";
    if (key.isEmpty()) {
      throw ScriptException.of(
          field
              + " must be the name of a shared limit, but is "
              + (value instanceof StringValue ? "empty" : "a " + value.typeName() + " value"));
    }
    return key;
  }

  private static long clamp(double delay) {
    // NaN is not > 0
    return delay > 0 ? (long) Math.min(delay, NackVerdict.Retry.DELAY_MILLIS_MAX) : 0;
  }
}
