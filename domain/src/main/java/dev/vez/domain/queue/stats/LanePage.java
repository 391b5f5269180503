package dev.vez.domain.queue.stats;

import java.util.List;

/**
 * Some lanes of a tenant, ordered by name.
 *
 * @param next name of the lane with which the next page begins; empty if there are no more
 * @param total number of all lanes of the tenant
 */
public record LanePage(List<Status> lanes, String next, long total) {
  public LanePage {
    lanes = List.copyOf(lanes);
  }

  /**
   * The state of a lane.
   *
   * @param reason what its next message waits for; {@code TURN} if the lane allows a delivery
   * @param waitMicros log time until its pause ends or its rate allows a delivery, in microseconds;
   *     0 for other reasons
   * @param waitedMillis how long its next message has been pending; 0 if there is none
   * @param isBlocked whether it waits for the retry of its next message, which has failed, was
   *     declined or has lost its worker
   * @param attempts failed attempts of that message; 0 unless the lane is blocked
   */
  public record Status(
      String name,
      long pending,
      long leased,
      DeliveryStatus.WaitReason reason,
      long waitMicros,
      long waitedMillis,
      boolean isBlocked,
      int attempts) {}
}
