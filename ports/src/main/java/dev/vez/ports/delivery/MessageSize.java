package dev.vez.ports.delivery;

import java.util.List;

/**
 * The size of a message in memory, for all limits on buffered messages, and for splitting messages
 * into frames and responses.
 *
 * <p>It is the size of its encoded content in bytes, the length of its tenant and limit names in
 * characters, and 128 bytes each for the message and for every shared limit. So many empty messages
 * cannot circumvent a limit.
 */
public final class MessageSize {

  /** Approximate size of the Java objects for a message, a header or a shared limit. */
  public static final int OBJECT_BYTES = 128;

  private MessageSize() {}

  /**
   * Computes the size of a message.
   *
   * @param key its tenant
   */
  public static int of(MessageContent content, String key, List<String> sharedLimits) {
    int size = OBJECT_BYTES * (1 + sharedLimits.size()) + content.encoded().size() + key.length();
    for (String sharedLimit : sharedLimits) {
      size += sharedLimit.length();
    }
    return size;
  }
}
