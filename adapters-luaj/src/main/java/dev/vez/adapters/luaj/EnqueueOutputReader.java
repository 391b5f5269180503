package dev.vez.adapters.luaj;

import dev.vez.domain.message.LaneRef;
import dev.vez.domain.message.LimitAmount;
import dev.vez.domain.message.Publication;
import dev.vez.lua.vm.Execution;
import dev.vez.lua.vm.NumberValue;
import dev.vez.lua.vm.ScriptException;
import dev.vez.lua.vm.StringValue;
import dev.vez.lua.vm.TableValue;
import dev.vez.lua.vm.Value;
import dev.vez.ports.delivery.PublishOptions;
import dev.vez.ports.hooks.EnqueueHookOutput;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Converts the result of an {@code on_enqueue} script to its Java form. A missing or mistyped value
 * falls back to its default, and a mistyped value causes a warning. Too many shared limits are an
 * error, because ignoring one would disable its limit.
 */
final class EnqueueOutputReader {

  private static final StringValue TENANT = StringValue.disclosable("tenant");
  private static final StringValue LIMITS = StringValue.disclosable("limits");
  private static final StringValue AN_AMOUNT = StringValue.disclosable("the amount of a limit");
  private static final StringValue A_LIMIT = StringValue.disclosable("the name of a limit");
  private static final StringValue FAIRNESS_KEY = StringValue.disclosable("fairness_key");
  private static final StringValue LANE = StringValue.disclosable("lane");
  private static final StringValue WEIGHT = StringValue.disclosable("weight");
  private static final StringValue THROTTLE_KEYS = StringValue.disclosable("throttle_keys");
  private static final StringValue DELAY_MS = StringValue.disclosable("delay_ms");
  private static final StringValue TTL_MS = StringValue.disclosable("ttl_ms");
  private static final StringValue NAME = StringValue.disclosable("name");
  private static final StringValue MAX_DELAY_MS = StringValue.disclosable("max_delay_ms");

  private static final int ELEMENT_STEPS = 10;

  private final Execution execution;
  private final ResultTable result;
  private final NameReader keys;
  private final LuaLimits limits;

  EnqueueOutputReader(Execution execution, LuaLimits limits, ResultTable result) {
    this.execution = execution;
    this.result = result;
    this.keys = new NameReader(execution, limits.nameBytesMax());
    this.limits = limits;
  }

  /**
   * Converts the result of a script.
   *
   * @param tenant of the message; empty for none
   * @throws ScriptException if the result has too many shared limits
   */
  EnqueueHookOutput read(String tenant) {
    Value chosen = result.key(result.either(TENANT, FAIRNESS_KEY));
    return withSharedLimits(
            chosen.isNil() ? EnqueueHookOutput.tenantOrDefault(tenant) : keys.read(chosen),
            weight(),
            result.either(LIMITS, THROTTLE_KEYS))
        .with(options())
        .withLane(lane());
  }

  private @Nullable String lane() {
    Value lane = result.key(LANE);
    return lane.isNil() ? null : new NameReader(execution, LaneRef.NAME_BYTES_MAX).read(lane);
  }

  /** Durations are read like the delay of an {@code on_failure} script, but may be longer. */
  private PublishOptions options() {
    Value name = result.key(NAME);
    PublishOptions options =
        new PublishOptions(
            millis(DELAY_MS),
            millis(TTL_MS),
            name.isNil() ? "" : keys.read(name),
            Math.max(0, millis(MAX_DELAY_MS)));
    return options.equals(PublishOptions.NONE) ? PublishOptions.NONE : options;
  }

  private long millis(StringValue key) {
    double millis = result.number(key, result.get(key));
    return millis >= 0 // NaN is not >= 0
        ? (long) Math.min(millis, Publication.MILLIS_MAX)
        : PublishOptions.UNSET;
  }

  private int weight() {
    double weight = result.number(WEIGHT, result.get(WEIGHT));
    return weight >= 1 ? (int) Math.min(weight, Integer.MAX_VALUE) : 1; // NaN is not >= 1
  }

  /**
   * Reads the shared limits: first the plain names in the order of their indexes, then those with
   * an amount, such as {@code ["llm:tokens"] = 950}, in alphabetical order. The list may have gaps:
   * in {@code { msg.headers.a, msg.headers.b }} the second name must count even if the first header
   * is missing.
   */
  private EnqueueHookOutput withSharedLimits(String tenant, int weight, StringValue field) {
    Value value = result.get(field);
    if (!(value instanceof TableValue table)) {
      result.ignore(field, value, "a list such as { \"llm\" }");
      return new EnqueueHookOutput(tenant, weight, List.of());
    }
    SortedMap<Double, String> plain = new TreeMap<>();
    SortedMap<String, Integer> withAmount = new TreeMap<>();
    int position = table.firstPosition();
    while (position >= 0) {
      execution.meter().spend(ELEMENT_STEPS);
      Value index = table.keyAt(position);
      Value element = table.valueAt(position);
      if (index instanceof NumberValue number && NameReader.isKey(element)) {
        plain.put(number.value(), keys.read(element));
      } else if (index instanceof StringValue name) {
        withAmount.put(keys.read(name), amount(element));
      } else {
        result.ignore(A_LIMIT, element, "a string");
      }
      if (plain.size() + withAmount.size() > limits.sharedLimitsMax()) {
        throw ScriptException.of(
            field + " has more entries than the limit of " + limits.sharedLimitsMax());
      }
      position = table.positionAfter(index);
    }
    if (withAmount.isEmpty()) {
      return new EnqueueHookOutput(tenant, weight, List.copyOf(plain.values()));
    }
    plain.values().forEach(key -> withAmount.putIfAbsent(key, 1));
    return new EnqueueHookOutput(
        tenant, weight, List.copyOf(withAmount.keySet()), List.copyOf(withAmount.values()));
  }

  /** Anything that is not a number counts as 1, so that the limit applies in any case. */
  private int amount(Value value) {
    double amount = result.number(AN_AMOUNT, value);
    return amount >= 1 ? (int) Math.min(amount, LimitAmount.MAX) : 1; // NaN is not >= 1
  }
}
