package dev.vez.engine.cluster.membership;

import dev.vez.domain.id.GroupId;
import dev.vez.engine.cluster.peer.NodeState;
import dev.vez.ports.consensus.GroupView;
import java.util.Map;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Notices that a leader commits nothing because its own disk has stalled. Its heartbeats need no
 * disk, so no follower would start an election. Calls must not overlap.
 */
final class StallDetector {

  private static final Logger LOG = LoggerFactory.getLogger(StallDetector.class);

  /** Checks are at least a second apart while nothing is committed. */
  private static final int CHECKS = 3;

  private long committedIndex;
  private int stalledChecks;

  /** Returns a transfer to a voter that has the whole log, once the stall has lasted. */
  Optional<MembershipStep> check(GroupId group, GroupView view, Map<Long, NodeState> states) {
    NodeState own = states.get(view.leaderNodeId());
    boolean isStalled =
        own != null
            && view.committedIndex() == committedIndex
            && (own.lastIndex() > committedIndex || own.replica().isEmpty());
    committedIndex = view.committedIndex();
    stalledChecks = isStalled ? stalledChecks + 1 : 0;
    for (long voter : view.voters()) {
      NodeState state = states.get(voter);
      if (stalledChecks >= CHECKS
          && voter != view.leaderNodeId()
          && state != null
          && state.replica().isPresent()
          && state.lastIndex() >= view.lastIndex()) {
        LOG.warn(
            "{}This node has committed nothing for seconds; check its disk", group.logPrefix());
        stalledChecks = 0;
        return Optional.of(new MembershipStep.Transfer(voter));
      }
    }
    return Optional.empty();
  }
}
