package dev.vez.ports.api;

import dev.vez.domain.message.DelayedKind;
import dev.vez.domain.message.MessageState;
import org.jspecify.annotations.Nullable;

/**
 * A request to show messages of a queue without leasing them.
 *
 * @param queue name of the queue
 * @param state only shows messages in this state; null for all
 * @param tenant only shows messages of this tenant; null for all
 * @param uniqueKey only shows the message with this unique key; empty for all. With a unique key,
 *     {@code tenant} is the tenant with which the message was published
 * @param pageToken from the previous page, empty for the first one
 * @param limit maximum number of messages, 1 to {@link #LIMIT_MAX}; 0 for {@link #LIMIT_DEFAULT}
 * @param hasBodies whether to include the bodies of the messages
 * @param place only shows the message with this place; empty for all
 * @param lane only shows messages of this lane of {@code tenant}; empty for all
 * @param kind lets a list of delayed messages skip other kinds; null for all
 */
public record Peek(
    String queue,
    @Nullable MessageState state,
    @Nullable String tenant,
    String uniqueKey,
    String pageToken,
    long limit,
    boolean hasBodies,
    String place,
    String lane,
    @Nullable DelayedKind kind) {

  /** Maximum number of messages in one response. */
  public static final int LIMIT_MAX = 100;

  /** Number of messages if the request sets no limit. */
  public static final int LIMIT_DEFAULT = 20;

  /** Creates a request without a place. */
  public Peek(
      String queue,
      @Nullable MessageState state,
      @Nullable String tenant,
      String uniqueKey,
      String pageToken,
      long limit,
      boolean hasBodies) {
    this(queue, state, tenant, uniqueKey, pageToken, limit, hasBodies, "");
  }

  /** Creates a request without a lane. */
  public Peek(
      String queue,
      @Nullable MessageState state,
      @Nullable String tenant,
      String uniqueKey,
      String pageToken,
      long limit,
      boolean hasBodies,
      String place) {
    this(queue, state, tenant, uniqueKey, pageToken, limit, hasBodies, place, "", null);
  }
}
