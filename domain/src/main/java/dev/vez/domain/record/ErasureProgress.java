package dev.vez.domain.record;

import dev.vez.domain.id.QueueId;
import dev.vez.domain.id.SweepId;
import dev.vez.domain.message.MessageCursor;

/**
 * Progress of the erasure of a tenant: a sweep that passes over all queues of the group.
 *
 * @param pass number of the current pass, from 1
 * @param hasFound whether this pass has removed anything
 * @param messages number of messages, schedules and outcomes removed so far
 */
public record ErasureProgress(
    String tenant, SweepId id, int pass, boolean hasFound, long messages, At at) {

  /** The records of a queue, in the order in which they are removed. */
  public enum Part {
    LEASED,
    DELAYED,
    PENDING,
    LANES,
    KEYS
  }

  /**
   * Where a pass continues.
   *
   * @param sinceIndex log index at which the pass reached this part
   */
  public record At(QueueId queue, Part part, long sinceIndex, MessageCursor next) {}

  /** Returns a copy that continues elsewhere. */
  public ErasureProgress movedTo(At next) {
    return new ErasureProgress(tenant, id, pass, hasFound, messages, next);
  }

  /** Returns a copy that has removed something, including this many messages. */
  public ErasureProgress found(int newMessages) {
    return new ErasureProgress(tenant, id, pass, /* hasFound= */ true, messages + newMessages, at);
  }
}
