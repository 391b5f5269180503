package dev.vez.client;

import java.time.Duration;

/**
 * The messages that a framework holds back until a commit, or in an outbox. The broker does not
 * know them yet, so it could neither cancel them nor wait for them. See {@link
 * VezClient#setPendingMessages}.
 */
@FunctionalInterface
public interface PendingMessages {

  /**
   * Returns once the messages that have this key now are published, and throws an exception if that
   * does not happen in time. Runs on the caller's thread.
   *
   * @param isHandle whether the caller means a {@linkplain Published.Status#PENDING pending}
   *     message, and not whichever job holds the key. The broker's rejection is then an error too
   */
  void await(String queue, String tenant, String uniqueKey, boolean isHandle, Duration timeout);
}
