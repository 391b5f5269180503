package dev.vez.domain.config;

/**
 * The rules for names of shared limits. {@code llm} is one limit. {@code customer:*} is a pattern,
 * which applies separately to each limit that starts with {@code customer:}.
 */
public final class LimitName {

  /** Ends the prefix of a shared limit. */
  public static final char PREFIX_END = ':';

  private static final String WILDCARD = "*";

  private LimitName() {}

  /** Whether a name is a prefix pattern. */
  public static boolean isPattern(String name) {
    return name.endsWith(PREFIX_END + WILDCARD) && name.indexOf(PREFIX_END) == name.length() - 2;
  }

  /** Whether "*" occurs only alone after the first ":". */
  public static boolean isValid(String name) {
    return !name.contains(WILDCARD)
        || (name.indexOf(WILDCARD) == name.length() - 1 && isPattern(name));
  }
}
