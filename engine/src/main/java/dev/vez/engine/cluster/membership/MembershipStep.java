package dev.vez.engine.cluster.membership;

import dev.vez.engine.cluster.leadership.RaftAdminClient;
import dev.vez.ports.consensus.ChangeResult;
import dev.vez.ports.consensus.MembershipChange;
import java.util.concurrent.CompletionStage;

/** A step that the leader of a group takes. Its text is for operators. */
sealed interface MembershipStep {

  CompletionStage<ChangeResult> take(RaftAdminClient control);

  /** Changes the members. */
  record Change(MembershipChange change) implements MembershipStep {
    @Override
    public CompletionStage<ChangeResult> take(RaftAdminClient control) {
      return control.change(change);
    }

    @Override
    public String toString() {
      return switch (change) {
        case MembershipChange.AddLearner(var node) -> "add node " + node.nodeId() + " as a learner";
        case MembershipChange.AddVoter(var node) -> "make node " + node.nodeId() + " a voter";
        case MembershipChange.Remove(var nodeId) -> "remove node " + nodeId;
      };
    }
  }

  /** Transfers leadership to a node. */
  record Transfer(long nodeId) implements MembershipStep {
    @Override
    public CompletionStage<ChangeResult> take(RaftAdminClient control) {
      return control.transfer(nodeId);
    }

    @Override
    public String toString() {
      return "transfer leadership to node " + nodeId;
    }
  }
}
