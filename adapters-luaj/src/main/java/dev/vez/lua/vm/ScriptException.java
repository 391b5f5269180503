package dev.vez.lua.vm;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static java.nio.charset.StandardCharsets.UTF_8;

import org.jspecify.annotations.Nullable;

/**
 * A Lua error. A script can catch it with {@code pcall} any number of times. So all work that is
 * proportional to the size of the error value is done, and charged, when the script catches the
 * error.
 */
public final class ScriptException extends ScriptFailure {

  private static final long serialVersionUID = 1L;

  private static final int TEXT_MAX = 200;

  /** Enough bytes for a text of the maximum length, whatever its characters are. */
  private static final int TEXT_BYTES_MAX = 10 * TEXT_MAX;

  private static final int CATCH_STEPS = 100;
  private static final int UNWIND_STEPS = 30;

  /**
   * The value that the script passed to {@code error}; null if the interpreter or the library
   * caused the error.
   */
  private final transient @Nullable Value raised;

  private final @Nullable String operation;
  private final transient @Nullable Value culprit;

  /** Message of an error that the interpreter or the library caused. */
  private String message;

  private int level;
  private int positionLine;
  private long stepsToCatch = CATCH_STEPS;

  private ScriptException(
      String message,
      int level,
      @Nullable Value raised,
      @Nullable String operation,
      @Nullable Value culprit) {
    super("Lua error");
    this.message = message;
    this.level = level;
    this.raised = raised;
    this.operation = operation;
    this.culprit = culprit;
  }

  /**
   * Creates an error of the interpreter or the library. The message must not contain any data that
   * the script processes.
   */
  public static ScriptException of(String message) {
    return new ScriptException(message, 1, null, null, null);
  }

  /**
   * Creates an error that the script raised.
   *
   * @param level number of the call level whose position is added to the error message; 0 for none
   */
  public static ScriptException raised(Value value, int level) {
    return new ScriptException("", Math.max(0, level), value, null, null);
  }

  /** Creates an error for an operation that the value's type does not support. */
  static ScriptException misused(String operation, Value culprit) {
    String message = "attempt to " + operation + " a " + culprit.typeName() + " value";
    return new ScriptException(message, 1, null, operation, culprit);
  }

  /**
   * Returns the error value for {@code pcall}: the raised value, preceded by its position if it is
   * a string. Charges for catching the error and for the value.
   */
  public Value caught(Meter meter) {
    meter.spend(stepsToCatch);
    byte[] position =
        positionLine == 0 ? new byte[0] : ("script:" + positionLine + ": ").getBytes(US_ASCII);
    if (raised == null) {
      return StringValue.disclosable(joined(meter, position, message.getBytes(UTF_8)));
    }
    if (positionLine == 0 || !(raised instanceof StringValue text)) {
      return raised;
    }
    byte[] positioned = joined(meter, position, text.bytes());
    return text.isDisclosable() ? StringValue.disclosable(positioned) : StringValue.of(positioned);
  }

  private static byte[] joined(Meter meter, byte[] position, byte[] text) {
    meter.allocate((long) StringValue.OVERHEAD_BYTES + position.length + text.length);
    byte[] joined = new byte[position.length + text.length];
    System.arraycopy(position, 0, joined, 0, position.length);
    System.arraycopy(text, 0, joined, position.length, text.length);
    return joined;
  }

  /** The value that does not support the operation; null for other errors. */
  @Nullable Value culprit() {
    return level == 1 ? culprit : null;
  }

  /**
   * Adds the name of the value to the message.
   *
   * @param name name of the value in the script; null if it has none
   * @param steps steps used to find the name, charged if the script catches the error
   */
  void name(@Nullable String name, int steps) {
    stepsToCatch += steps;
    if (name != null && operation != null && culprit != null) {
      message = "attempt to " + operation + " " + name + " (a " + culprit.typeName() + " value)";
    }
  }

  /**
   * Called for each function that the error leaves, from the innermost one outwards. Stores the
   * position if this is the requested level.
   */
  void leaves(int line) {
    passes(line);
    stepsToCatch += UNWIND_STEPS;
    if (level > 0 && --level == 0) {
      positionLine = line;
    }
  }

  @Override
  String describe() {
    if (raised instanceof StringValue text && !text.isDisclosable()) {
      return "the script raised an error; its text is not shown, since it may hold message content";
    }
    return describeInFull();
  }

  /** Like {@link #describe}, but includes an error text raised by the script. */
  @Override
  String describeInFull() {
    if (raised == null) {
      return message;
    }
    return raised instanceof StringValue text
        ? oneLine(text)
        : "the script raised a " + raised.typeName() + " as an error";
  }

  private static String oneLine(StringValue text) {
    String line = text.start(TEXT_BYTES_MAX).replaceAll("\\p{Cntrl}+", " ");
    return line.length() <= TEXT_MAX && text.length() <= TEXT_BYTES_MAX
        ? line
        : line.substring(0, Math.min(TEXT_MAX, line.length())) + "...";
  }
}
