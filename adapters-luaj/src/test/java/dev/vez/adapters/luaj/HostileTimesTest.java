package dev.vez.adapters.luaj;

import static dev.vez.adapters.luaj.TestScripts.compile;
import static org.assertj.core.api.Assertions.assertThat;

import dev.vez.ports.hooks.EnqueueHook;
import dev.vez.ports.runtime.MachineSpeed;
import java.lang.management.ManagementFactory;
import java.lang.management.ThreadMXBean;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Steps correspond to the expected time. A script with a limit of 10 ms must end within another 20
 * ms. That also applies to compiling it, which runs its top level.
 *
 * <p>Other load on the machine and the JIT compiler must not affect the result. So each script runs
 * in several rounds. Each round checks the CPU time of the median run and the elapsed time of the
 * fastest run. Only the elapsed time shows whether a script sleeps or waits.
 */
@Tag("timing")
class HostileTimesTest {

  private static final int ROUNDS_MAX = 20;
  private static final int RUNS = 7;
  private static final long OVER_LIMIT_MILLIS_MAX = 20;
  private static final long NANOS_MAX =
      TimeUnit.MILLISECONDS.toNanos(LuaLimits.DEFAULT.timeoutMillis() + OVER_LIMIT_MILLIS_MAX);

  private final ThreadMXBean threads = ManagementFactory.getThreadMXBean();

  @Test
  void shouldEndEveryScriptWithin20MillisecondsOverItsLimit() {
    EnqueueHook.Input input =
        TestScripts.input(Map.of("tenant", "secret", "big", "x".repeat(8_000)));
    Map<String, String> bodies = new LinkedHashMap<>();
    EscapeAttempts.all().forEach(attempt -> bodies.put(attempt.body(), attempt.toString()));
    HostileScriptsTest.hostileScripts()
        .forEach(hostile -> bodies.put(hostile.body(), hostile.name()));
    assertThat(bodies).hasSizeGreaterThan(200);

    Map<String, String> late = new TreeMap<>();
    bodies.forEach(
        (body, name) -> {
          EnqueueHook hook = compile("function on_enqueue(msg) " + body + "\nend");
          measure(name, () -> hook.run(input), late);
        });

    assertThat(late).isEmpty();
  }

  @Test
  void shouldRefuseEverySourceWithin20MillisecondsOverItsLimit() {
    LuaHookCompiler compiler = TestScripts.compiler();

    Map<String, String> late = new TreeMap<>();
    HostileScriptsTest.hostileSources()
        .forEach(
            source ->
                measure(
                    source.substring(0, Math.min(70, source.length())),
                    () -> compiler.compileOnEnqueue(source),
                    late));

    assertThat(late).isEmpty();
  }

  private void measure(String name, Runnable run, Map<String, String> late) {
    String told = round(run);
    for (int i = 1; i < ROUNDS_MAX && told != null; i++) {
      told = round(run);
    }
    if (told != null) {
      late.put(name, told);
    }
  }

  /** Returns what took too long, or null if nothing did. */
  private @Nullable String round(Runnable run) {
    long[] cpuNanos = new long[RUNS];
    long fastestNanos = Long.MAX_VALUE;
    for (int i = 0; i < RUNS; i++) {
      long start = System.nanoTime();
      long cpuStart = threads.getCurrentThreadCpuTime();
      run.run();
      cpuNanos[i] = threads.getCurrentThreadCpuTime() - cpuStart;
      fastestNanos = Math.min(fastestNanos, System.nanoTime() - start);
    }
    Arrays.sort(cpuNanos);
    long medianNanos = cpuNanos[RUNS / 2];
    return Math.max(medianNanos, fastestNanos) <= NANOS_MAX * MachineSpeed.slowdown()
        ? null
        : "%.1f ms of the CPU, %.1f ms by the clock"
            .formatted(medianNanos / 1e6, fastestNanos / 1e6);
  }
}
