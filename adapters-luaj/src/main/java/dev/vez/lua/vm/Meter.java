package dev.vez.lua.vm;

/**
 * Counts and limits the work of one run: steps of about one instruction each, and bytes allocated,
 * including garbage. Work is charged before it is done. So whether a script exceeds its limits
 * depends only on the script and its input, not on the load of the machine.
 */
public final class Meter {

  /** Maximum depth of nested calls. Same as Lua's limit for C functions. */
  static final int DEPTH_MAX = 200;

  private static final int BYTES_PER_STEP_SHIFT = 4;

  private final String stepsProblem;
  private final String bytesProblem;
  private long steps;
  private long bytes;
  private int depth;

  /**
   * @param steps maximum number of instructions, or of equivalent work
   * @param stepsLimit name of the setting that limits the steps, for error messages
   * @param bytes maximum number of bytes to allocate
   * @param bytesLimit name of the setting that limits the bytes, for error messages
   */
  public Meter(long steps, String stepsLimit, long bytes, String bytesLimit) {
    this.steps = steps;
    this.bytes = bytes;
    this.stepsProblem = "took more than the " + steps + " steps that " + stepsLimit + " allows";
    this.bytesProblem = "used more than the " + bytes + " bytes that " + bytesLimit + " allows";
  }

  /** Remaining steps, 0 or more. */
  public long stepsLeft() {
    return Math.max(0, steps);
  }

  /** Remaining bytes, 0 or more. */
  public long bytesLeft() {
    return Math.max(0, bytes);
  }

  /** Charges for one instruction. */
  void step() {
    if (--steps < 0) {
      throw new LimitException(stepsProblem);
    }
  }

  /** Charges for work that takes as long as {@code amount} instructions; 0 or more. */
  public void spend(long amount) {
    steps -= amount;
    if (steps < 0) {
      throw new LimitException(stepsProblem);
    }
  }

  /** Charges for reading {@code amount} bytes, for example to compare them. */
  public void pass(long amount) {
    spend(amount >> BYTES_PER_STEP_SHIFT);
  }

  /** Charges for allocating and filling {@code amount} bytes of memory. */
  public void allocate(long amount) {
    bytes -= amount;
    if (bytes < 0) {
      throw new LimitException(bytesProblem);
    }
    pass(amount);
  }

  /** Refunds memory that the script cannot reference, such as an internal buffer. */
  public void release(long amount) {
    bytes += amount;
  }

  /**
   * Starts a nested call. The caller must call {@link #leave} afterwards, unless this method
   * throws.
   */
  void enter() {
    if (depth == DEPTH_MAX) {
      throw ScriptException.of("stack overflow: more than " + DEPTH_MAX + " nested calls");
    }
    depth++;
  }

  void leave() {
    depth--;
  }
}
