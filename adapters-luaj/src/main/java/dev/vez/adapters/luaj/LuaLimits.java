package dev.vez.adapters.luaj;

import dev.vez.lua.vm.Meter;
import dev.vez.ports.hooks.EnqueueHookOutput;
import dev.vez.ports.hooks.ScriptConfig;

/**
 * Limits for one call of a script, and for its output.
 *
 * @param timeoutMillis {@code lua.default_timeout_ms}, 1 to 10,000. Allows {@value
 *     #STEPS_PER_MILLI} steps per millisecond. Steps are counted instead of time, so that the
 *     output does not depend on the load of the node
 * @param memoryBytes {@code lua.default_memory_limit_bytes}, 16 KiB to 1 GiB. Counts everything
 *     that the call allocates, including garbage
 * @param sourceBytesMax {@code limits.script_bytes_max}: maximum length of a script in UTF-8 bytes,
 *     1 or more
 * @param nameBytesMax maximum length of a tenant or limit name in UTF-8 bytes, {@value
 *     ScriptConfig#KEY_BYTES_MAX} or more. Longer names are replaced by their digest. The minimum
 *     is the maximum length of a configuration key, so that a script can name every configured
 *     shared limit
 * @param sharedLimitsMax maximum number of shared limits per message, 1 or more
 */
public record LuaLimits(
    int timeoutMillis,
    long memoryBytes,
    int sourceBytesMax,
    int nameBytesMax,
    int sharedLimitsMax) {

  /**
   * Steps per millisecond. An instruction takes 5 to 10 ns once the JVM has compiled the
   * interpreter. Slower operations count as several steps.
   */
  public static final int STEPS_PER_MILLI = 100_000;

  /** 10 ms, 1 MiB, scripts of up to 64 KiB, and the limits of {@link EnqueueHookOutput}. */
  public static final LuaLimits DEFAULT =
      new LuaLimits(
          10,
          1 << 20,
          1 << 16,
          EnqueueHookOutput.NAME_BYTES_MAX,
          EnqueueHookOutput.SHARED_LIMITS_MAX);

  private static final int TIMEOUT_MILLIS_MAX = 10_000;
  private static final long MEMORY_BYTES_MIN = 16 << 10;
  private static final long MEMORY_BYTES_MAX = 1 << 30;

  public LuaLimits {
    check("lua.default_timeout_ms", timeoutMillis, 1, TIMEOUT_MILLIS_MAX);
    check("lua.default_memory_limit_bytes", memoryBytes, MEMORY_BYTES_MIN, MEMORY_BYTES_MAX);
    check("limits.script_bytes_max", sourceBytesMax, 1, Integer.MAX_VALUE);
    check("nameBytesMax", nameBytesMax, ScriptConfig.KEY_BYTES_MAX, Integer.MAX_VALUE);
    check("sharedLimitsMax", sharedLimitsMax, 1, Integer.MAX_VALUE);
  }

  /** Creates the meter for one run. */
  Meter newMeter() {
    return new Meter(
        (long) timeoutMillis * STEPS_PER_MILLI,
        "lua.default_timeout_ms",
        memoryBytes,
        "lua.default_memory_limit_bytes");
  }

  private static void check(String name, long value, long min, long max) {
    if (value < min || value > max) {
      throw new IllegalArgumentException(
          "Expected " + name + " from " + min + " to " + max + ", but got " + value);
    }
  }
}
