package dev.vez.domain.access;

import java.util.Comparator;

/**
 * Allows an API key one kind of access to the queues that match a pattern.
 *
 * @param kind kind of access
 * @param pattern {@code *} for all queues; {@code orders.*} for the queues whose names start with
 *     {@code orders.}; anything else for the queue with exactly this name
 */
public record Grant(Kind kind, String pattern) implements Comparable<Grant> {

  private static final Comparator<Grant> ORDER =
      Comparator.comparing(Grant::kind).thenComparing(Grant::pattern);

  /** Matches every queue. */
  public static final String ALL = "*";

  private static final String PREFIX_SUFFIX = ".*";

  /** Kinds of access. None of them implies another, except that admins may view their queues. */
  public enum Kind {
    /** Publish messages. */
    PRODUCE(1),
    /** Receive and settle messages. */
    CONSUME(2),
    /** Create and delete queues, and manage API keys for them. */
    ADMIN(3),
    /** See the state and the settings of queues, but not the contents of their messages. */
    VIEW(4);

    private final int number;

    Kind(int number) {
      this.number = number;
    }

    /** The number of this kind in stores and logs. Never changed and never reused. */
    public int number() {
      return number;
    }

    /** Returns the kind with a number. */
    public static Kind of(int number) {
      for (Kind kind : values()) {
        if (kind.number == number) {
          return kind;
        }
      }
      throw new IllegalArgumentException("Unknown grant kind " + number);
    }
  }

  public Grant {
    if (pattern.isEmpty()) {
      throw new IllegalArgumentException("The pattern of a grant is empty");
    }
  }

  /** Whether the pattern matches all queues whose names start with {@link #prefix}. */
  boolean isPrefix() {
    return pattern.endsWith(PREFIX_SUFFIX);
  }

  /** The common prefix of matching queue names, including the dot. */
  String prefix() {
    return pattern.substring(0, pattern.length() - 1);
  }

  @Override
  public int compareTo(Grant other) {
    return ORDER.compare(this, other);
  }
}
