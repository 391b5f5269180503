package dev.vez.simulation.audit;

import java.util.List;

/**
 * Result of verifying a store.
 *
 * @param digestAgrees whether the stored digest matches the records
 * @param misplaced inconsistencies between messages, payloads, leases and counts
 * @param idle queues that could deliver messages but do not
 * @param uncharged worker time that is not charged to its tenant
 * @param misexplained tenants for which the broker reports another reason to wait than the one in
 *     the records
 */
public record RecountResult(
    boolean digestAgrees,
    List<String> misplaced,
    List<String> idle,
    List<String> uncharged,
    List<String> misexplained) {

  public RecountResult {
    misplaced = List.copyOf(misplaced);
    idle = List.copyOf(idle);
    uncharged = List.copyOf(uncharged);
    misexplained = List.copyOf(misexplained);
  }
}
