package dev.vez.ports.hooks;

/** The scripts of {@link HookCompilerContract}. A fake needs a Java version of each. */
public final class HookScripts {

  /** Returns the values of the headers {@code tenant}, {@code weight} and {@code bucket}. */
  public static final String FROM_HEADERS =
      """
      function on_enqueue(msg)
        return {
          fairness_key = msg.headers.tenant,
          weight = msg.headers.weight,
          throttle_keys = { msg.headers.bucket },
        }
      end
      """;

  /** Returns the key {@code <queue>/<payload size>}. */
  public static final String FROM_QUEUE_AND_SIZE =
      """
      function on_enqueue(msg)
        return { fairness_key = msg.queue .. "/" .. msg.payload_size }
      end
      """;

  /** Returns an empty table. */
  public static final String EMPTY_TABLE = "function on_enqueue(msg) return {} end";

  /** Raises an error in line 2, whose text contains the header {@code tenant}. */
  public static final String FAILING =
      """
      function on_enqueue(msg)
        error("no such tenant: " .. msg.headers.tenant)
      end
      """;

  /**
   * Returns the shared limits {@code 1} to {@code n}, where {@code n} is the header {@code count}.
   */
  public static final String MANY_SHARED_LIMITS =
      """
      function on_enqueue(msg)
        local keys = {}
        for i = 1, msg.headers.count do keys[i] = i end
        return { throttle_keys = keys }
      end
      """;

  /**
   * Counts its calls in globals, in an upvalue and in a table, and returns the count as the key.
   */
  public static final String COUNTING =
      """
      local upvalue = 0
      local kept = { calls = 0 }
      function on_enqueue(msg)
        global = (global or 0) + 1
        upvalue = upvalue + 1
        kept.calls = kept.calls + 1
        return { fairness_key = global .. "," .. upvalue .. "," .. kept.calls }
      end
      """;

  /**
   * Retries after a delay. The delay is one second per attempt, plus one millisecond for each
   * character of the queue's name and the message ID, plus the milliseconds in the header {@code
   * extra}. The message becomes a dead letter at the third failed attempt, or immediately if the
   * error is {@code fatal}.
   */
  public static final String BACK_OFF =
      """
      function on_failure(msg)
        if msg.attempts >= 3 or msg.error == "fatal" then return { action = "dlq" } end
        local extra = (msg.headers.extra or 0) + #msg.queue + #msg.id
        return { action = "retry", delay_ms = 1000 * msg.attempts + extra }
      end
      """;

  /** Returns an empty table. */
  public static final String FAILURE_EMPTY_TABLE = "function on_failure() return {} end";

  /** Has a syntax error in line 2. */
  public static final String SYNTAX_ERROR =
      """
      function on_enqueue(msg)
        return { fairness_key = }
      end
      """;

  /** Compiles, but does not define the function. */
  public static final String WITHOUT_FUNCTION = "function on_failure(msg) return {} end";

  /** Compiles, but does not define the function. */
  public static final String FAILURE_WITHOUT_FUNCTION = "on_failure = 1";

  private HookScripts() {}
}
