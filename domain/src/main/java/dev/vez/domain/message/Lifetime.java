package dev.vez.domain.message;

/**
 * What remains of the {@link Timing} of an accepted message. Times are log times in microseconds.
 *
 * @param name its name; empty for none
 * @param sinceMicros with a name: when the first of the messages was accepted that have replaced
 *     each other since the last delivery; otherwise 0
 * @param expiresMicros when it expires, 0 for never
 */
public record Lifetime(String name, long sinceMicros, long expiresMicros) {

  /** The message has no name and never expires. */
  public static final Lifetime NONE = new Lifetime("", 0, 0);

  /** Returns the approximate heap size in bytes, 0 for {@link #NONE}. */
  public int bytes() {
    return equals(NONE) ? 0 : 80 + name.length();
  }

  /** Whether a message has expired at this log time. */
  public boolean isOver(long nowMicros) {
    return expiresMicros != 0 && expiresMicros <= nowMicros;
  }
}
