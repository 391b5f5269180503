package dev.vez.adapters.luaj;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.management.ThreadMXBean;
import dev.vez.ports.hooks.EnqueueHook;
import dev.vez.ports.hooks.EnqueueHookOutput;
import dev.vez.ports.hooks.HookResult;
import dev.vez.ports.hooks.ScriptConfig;
import java.lang.management.ManagementFactory;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import net.jqwik.api.Arbitrary;
import net.jqwik.api.EdgeCasesMode;
import net.jqwik.api.Example;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.Provide;
import net.jqwik.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.FieldSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Compares the actual cost of scripts with their limits: memory allocated by the thread, and its
 * CPU time. Both may exceed the limits by a constant factor, because small garbage is charged only
 * as steps, and a step is only an approximate unit. Work that is not charged exceeds the limits by
 * far more.
 */
class ScriptCostTest {

  /** A tenth of the default limits, so that the test can run many scripts. */
  private static final LuaLimits LIMITS = new LuaLimits(1, 1 << 18, 1 << 16, 1_024, 16);

  private static final int TIMES_MEMORY_MAX = 16;

  /** Until the JVM has compiled the interpreter, it is 20 times slower. */
  private static final int TIMES_TIMEOUT_MAX = 40;

  private static final int ATTEMPTS = 5;

  private static final EnqueueHook.Input INPUT =
      TestScripts.input(Map.of("tenant", "acme", "big", "x".repeat(8_000)));

  /** Work that was not charged in earlier versions. */
  private static final List<String> REGRESSIONS =
      List.of(
          "local _, e = pcall(function() error(a) end) kept[n] = e",
          "local _, e = xpcall(function() error(a) end, function(e) return e end) kept[n] = e",
          "pcall(error, a)",
          "pcall(assert, false, a)",
          "pcall(c)",
          "local _, e = pcall(c) kept[n] = e",
          "local r = lookup[b]");

  private final ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();

  @ParameterizedTest
  @FieldSource("REGRESSIONS")
  void shouldAllocateNoMoreThanTheUsualLimitsAllow(String statement) {
    checkMemory(compile(repeating(statement), LuaLimits.DEFAULT), LuaLimits.DEFAULT);
  }

  @Example
  @Tag("timing")
  void shouldTakeNoLongerThanTheUsualLimitsAllow() {
    REGRESSIONS.forEach(statement -> checkMemoryAndTime(repeating(statement), LuaLimits.DEFAULT));
  }

  private static String repeating(String statement) {
    String longName = "n".repeat(9_000);
    List<String> values =
        List.of(
            "constant",
            CostlyScripts.hashesToZeroInJava(300_000),
            "function() local " + longName + " " + longName + "() end",
            "nil");

    return CostlyScripts.script(values, statement);
  }

  /**
   * Each statement reads thousands of bytes or values. The variable {@code text} has 50,000 bytes.
   */
  @ParameterizedTest
  @ValueSource(
      strings = {
        "pcall(error, text, 1) pcall(function() error(text) end)",
        "pcall(string.match, 'a', '[' .. text)",
        "pcall(string.gsub, 'a', '[^' .. text, '')",
        "local r = ({ x = 1 })[text]",
        "local r = text == text:upper():lower()",
        "local r = text < text .. 'x'",
        "local r = text + 0",
        "print(text)",
        "(function(...) print(...) end)(table.unpack({}, 1, 3000))",
        "string.char(table.unpack(table.pack(text:byte(1, 3000))))",
        "string.format(('%c'):rep(300), text:byte(1, 300))",
        "string.format('%q', text)",
        "utf8.len(text)",
        "utf8.offset(text, -1, 1) utf8.offset(text, 3000)",
        "for _ in utf8.codes(text) do break end utf8.codepoint(text, 1, 3000)",
        "table.move({ 1, 2, 3 }, 1, 3000, 1, {})",
      })
  void shouldChargeStepsInProportionToTheInput(String statement) {
    String script = "function on_enqueue(msg) local text = ('5'):rep(50000); %s return {} end";
    ScriptTrial trial = new ScriptTrial(LuaLimits.DEFAULT, ScriptConfig.EMPTY, () -> 42);

    long steps = trial.onEnqueue(script.formatted(statement), INPUT).steps();
    long stepsWithout = trial.onEnqueue(script.formatted(""), INPUT).steps();

    assertThat(steps - stepsWithout).isGreaterThan(2_500);
  }

  @Property(tries = 200, edgeCases = EdgeCasesMode.NONE)
  void shouldAllocateNoMoreThanItsLimitsAllow(@ForAll("scripts") String script) {
    checkMemory(compile(script, LIMITS), LIMITS);
  }

  @Property(tries = 1_000, edgeCases = EdgeCasesMode.NONE)
  @Tag("timing")
  void shouldCostNoMoreThanItsLimitsAllow(@ForAll("scripts") String script) {
    checkMemoryAndTime(script, LIMITS);
  }

  @Provide
  Arbitrary<String> scripts() {
    return CostlyScripts.all();
  }

  private static EnqueueHook compile(String script, LuaLimits limits) {
    return TestScripts.compile(new LuaHookCompiler(limits, ScriptConfig.EMPTY, () -> 42), script);
  }

  private void checkMemoryAndTime(String script, LuaLimits limits) {
    EnqueueHook hook = compile(script, limits);
    long nanosMax =
        TimeUnit.MILLISECONDS.toNanos((long) TIMES_TIMEOUT_MAX * limits.timeoutMillis());
    long fastestNanos = Long.MAX_VALUE;
    // Repeats slow runs, because the JVM may have been busy with something else.
    for (int i = 0; i < ATTEMPTS && fastestNanos > nanosMax; i++) {
      fastestNanos = Math.min(fastestNanos, checkMemory(hook, limits));
    }
    assertThat(fastestNanos).as("CPU time in ns of %s", script).isLessThan(nanosMax);
  }

  /** Runs a hook once, and returns its CPU time in nanoseconds. */
  private long checkMemory(EnqueueHook hook, LuaLimits limits) {
    long bytes = threads.getCurrentThreadAllocatedBytes();
    long start = threads.getCurrentThreadCpuTime();
    HookResult<EnqueueHookOutput> result = hook.run(INPUT);
    long nanos = threads.getCurrentThreadCpuTime() - start;
    assertThat(threads.getCurrentThreadAllocatedBytes() - bytes)
        .as("bytes allocated until %s", result)
        .isLessThan(TIMES_MEMORY_MAX * limits.memoryBytes());
    assertThat(result.toString()).doesNotContain("internal error");
    return nanos;
  }
}
