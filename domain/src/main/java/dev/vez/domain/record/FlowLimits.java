package dev.vez.domain.record;

import dev.vez.domain.config.RateLimit;
import dev.vez.domain.id.MessageId;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A flow's state with respect to limits.
 *
 * @param needed the shared limits that its next message needs, while it waits for several of them;
 *     otherwise empty
 * @param futileMoves for the first flow of a wait list: how often the list has moved from limit to
 *     limit since the last delivery
 * @param isStarved for the first flow of a wait list: whether limits reserve capacity for the list
 * @param checkAtMicros log time at which the flow is checked again, 0 if time does not matter
 * @param pausedUntilMicros log time until which nothing is delivered, 0 if it is not paused
 * @param tokensMicros contents of the token bucket of its tenant at {@code refilledAtMicros}, in
 *     micro-tokens
 * @param remainder remainder of the last refill, as in {@link SharedLimitRecord}
 * @param refilledAtMicros log time of the last refill, in microseconds; 0 if the tenant has no
 *     {@link RateLimit}
 * @param keptUntilMicros for the first flow of a wait list: log time until which limits reserve, or
 *     last reserved, capacity while the list lacks a slot; if they never did, the time of its first
 *     futile move
 * @param requestedUntilMicros as in {@link LaneRecord}
 * @param dedupKeys the idempotency keys, pages of retry keys and receipts of batches that bound API
 *     keys have stored while the tenant had a backlog limit
 * @param hasBoundSchedules whether a bound API key has stored a schedule since the flow was
 *     created, or a script has moved one here from such a flow
 * @param pausedBy as in {@link LaneRecord}
 */
public record FlowLimits(
    List<String> needed,
    int futileMoves,
    boolean isStarved,
    long checkAtMicros,
    long pausedUntilMicros,
    long tokensMicros,
    int remainder,
    long refilledAtMicros,
    long keptUntilMicros,
    long requestedUntilMicros,
    ExpiringCount dedupKeys,
    boolean hasBoundSchedules,
    @Nullable MessageId pausedBy) {

  /** No limit has affected the flow. */
  public static final FlowLimits NONE =
      new FlowLimits(List.of(), 0, false, 0, 0, 0, 0, 0, 0, 0, ExpiringCount.NONE, false, null);

  public FlowLimits {
    needed = List.copyOf(needed);
  }
}
