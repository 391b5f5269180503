package dev.vez.adapters.luaj;

import dev.vez.domain.config.Suggestions;
import dev.vez.lua.vm.FunctionOutline;
import dev.vez.lua.vm.Prototype;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;

/**
 * The names that a hook can use. Any other name is probably a mistake, but only causes a warning,
 * because Fila ignores it.
 *
 * @param function name of the hook
 * @param inputs the fields of {@code msg}
 * @param outputs the keys of its result
 * @param filaOutputs Fila's names for some of these keys
 */
record HookSchema(
    String function, List<String> inputs, List<String> outputs, List<String> filaOutputs) {

  static final HookSchema ON_ENQUEUE =
      new HookSchema(
          LuaEnqueueHook.FUNCTION,
          List.of("headers", "type", "tenant", "lane", "limits", "payload_size", "queue"),
          List.of(
              "tenant", "lane", "weight", "limits", "delay_ms", "ttl_ms", "name", "max_delay_ms"),
          List.of("fairness_key", "throttle_keys"));

  static final HookSchema ON_FAILURE =
      new HookSchema(
          LuaFailureHook.FUNCTION,
          List.of(
              "headers", "type", "tenant", "limits", "id", "attempts", "queue", "reason", "error"),
          List.of("action", "delay_ms", "limit"),
          List.of("key"));

  private static final List<String> HOOKS = List.of(ON_ENQUEUE.function, ON_FAILURE.function);
  private static final int WARNINGS_MAX = 16;
  private static final int NAME_LENGTH_MAX = 40;

  boolean isOutput(String key) {
    return outputs.contains(key) || filaOutputs.contains(key);
  }

  /** Returns the warnings from static analysis, for this hook and for misspelt hooks. */
  List<String> lint(Prototype main) {
    List<Stream<String>> warnings = new ArrayList<>();
    for (FunctionOutline each : FunctionOutline.ofGlobals(main)) {
      if (each.name().equals(function)) {
        warnings.add(
            each.fieldsRead().stream().filter(it -> !inputs.contains(it)).map(this::unknownInput));
        warnings.add(
            each.keysReturned().stream().filter(it -> !isOutput(it)).map(this::unknownOutput));
      } else if (!each.isReferenced() && isMisspeltHook(each.name())) {
        warnings.add(
            Stream.of(
                "the function "
                    + printable(each.name())
                    + " is never called; the hooks are on_enqueue and on_failure"));
      }
    }
    return warnings.stream().flatMap(each -> each).limit(WARNINGS_MAX).toList();
  }

  private static boolean isMisspeltHook(String name) {
    String lower = printable(name).toLowerCase(Locale.ROOT);
    return !HOOKS.contains(name)
        && (lower.startsWith("on_") || Suggestions.nearest(lower, HOOKS).isPresent());
  }

  private String unknownInput(String field) {
    return "%s reads msg.%s, which is always nil; the fields are %s"
        .formatted(function, printable(field), String.join(", ", inputs));
  }

  /** Describes an unknown key. The key must come from the source, and not from a message. */
  String unknownOutput(String key) {
    return function + " returns the unknown key \"" + printable(key) + "\"" + validOutputs();
  }

  /** Describes an unknown key without naming it, because it may contain message data. */
  String unknownOutput() {
    return function + " returns a value with a computed key or without a key" + validOutputs();
  }

  private String validOutputs() {
    return ", which is ignored; the keys are " + String.join(", ", outputs);
  }

  private static String printable(String name) {
    StringBuilder text = new StringBuilder();
    name.chars()
        .limit(NAME_LENGTH_MAX)
        .forEach(each -> text.append(each >= ' ' && each <= '~' ? (char) each : '?'));
    return text.toString();
  }
}
