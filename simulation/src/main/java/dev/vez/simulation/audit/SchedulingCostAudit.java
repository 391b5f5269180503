package dev.vez.simulation.audit;

import dev.vez.simulation.audit.Event.Backlog;
import dev.vez.simulation.audit.Event.Scheduled;
import java.util.HashMap;
import java.util.Map;

/**
 * Checks that scheduling costs nothing for tenants that cannot deliver. A tenant is written when
 * its messages or leases change. Apart from that, it is written a few times for each lease, for
 * example when it reaches a limit, and when limits change.
 */
final class SchedulingCostAudit {

  private record FlowId(Object queue, String tenant) {}

  /** Writes that a lease, or a change of the messages of a tenant, may cause in addition. */
  private static final int MOVES_PER_CHANGE = 20;

  /** Writes that a change of limits may cause: a few for each tenant of a run. */
  private static final int MOVES_PER_SETTING = 200;

  private final Findings findings;
  private final Map<FlowId, Backlog> known = new HashMap<>();
  private long moves;
  private long allowed = 1_000;

  SchedulingCostAudit(Findings findings) {
    this.findings = findings;
  }

  void scheduled(Scheduled event) {
    allowed += MOVES_PER_CHANGE * (long) event.leases().size();
    allowed += MOVES_PER_SETTING * (long) (event.tenantSettings().size() + event.limits().size());
    for (Backlog backlog : event.backlogs()) {
      FlowId tenant = new FlowId(backlog.queue(), backlog.key());
      if (backlog.equals(known.put(tenant, backlog))) {
        moves++;
      } else {
        allowed += MOVES_PER_CHANGE;
      }
    }
    if (moves > allowed) {
      findings.breach(
          Invariant.BLOCKED_TENANTS_COST_NOTHING,
          "Up to entry %d, tenants were written %d times without a change"
              .formatted(event.index(), moves));
    }
  }
}
