package dev.vez.domain.config;

import org.jspecify.annotations.Nullable;

/**
 * Fila's key {@code throttle.NAME} in the runtime configuration. It stands for the rate and the
 * burst of the shared limit {@code NAME}.
 */
public final class ThrottleKey {

  private static final String PREFIX = "throttle.";

  private ThrottleKey() {}

  /** Returns the key of a shared limit. */
  public static String of(Target limit) {
    return PREFIX + limit.key();
  }

  /**
   * Returns the shared limit that a throttle key names, without validating it; null for other keys.
   */
  public static @Nullable Target limitOf(String key) {
    return key.startsWith(PREFIX) ? Target.ofLimit(key.substring(PREFIX.length())) : null;
  }
}
