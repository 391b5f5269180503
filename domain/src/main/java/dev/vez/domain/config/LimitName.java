package dev.vez.domain.config;

import org.jspecify.annotations.Nullable;

/**
 * The name of a limit in the runtime configuration, after {@code throttle.} or {@code
 * concurrency.}.
 *
 * <ul>
 *   <li>{@code llm}: the messages with this shared limit.
 *   <li>{@code tenant:*}: the messages of each shared limit that starts with {@code tenant:},
 *       separately.
 *   <li>{@code jobs/acme}: the tenant {@code acme} of the queue {@code jobs}.
 *   <li>{@code jobs/*}: each tenant of this queue, separately.
 * </ul>
 *
 * @param text the whole name
 * @param queue the part before the first slash, null if there is no slash
 * @param key the part after the first slash, or the whole name if there is no slash
 */
public record LimitName(String text, @Nullable String queue, String key) {

  private static final String EACH = TenantSettings.EACH_TENANT;

  /** Ends the prefix of a shared limit. */
  public static final char PREFIX_END = ':';

  /** Splits a name. Queue names contain no slash, so the first one separates queue and key. */
  public static LimitName parse(String text) {
    int slash = text.indexOf("/");
    return slash < 0
        ? new LimitName(text, null, text)
        : new LimitName(text, text.substring(0, slash), text.substring(slash + 1));
  }

  /** Whether a name without a slash is a prefix pattern for shared limits. */
  public static boolean isPattern(String text) {
    return text.endsWith(PREFIX_END + EACH) && text.indexOf(PREFIX_END) == text.length() - 2;
  }

  /** Whether "*" occurs only alone after the first ":" or "/". */
  public boolean isValid() {
    return !text.contains(EACH)
        || (text.indexOf(EACH) == text.length() - 1
            && (queue == null ? isPattern(text) : key.equals(EACH)));
  }
}
