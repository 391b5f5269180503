package dev.vez.engine.cluster.routing;

import dev.vez.engine.cluster.leadership.RaftAdminClient;
import dev.vez.engine.cluster.peer.NodeState;
import dev.vez.engine.cluster.peer.proto.PeerReply;
import dev.vez.engine.cluster.peer.proto.PeerRequest;
import dev.vez.ports.result.Done;
import dev.vez.ports.result.Result;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionStage;

/** The named groups, as the membership of the cluster and the requests of other nodes see them. */
public interface NamedGroupPeers {

  /** Handles a checked request that concerns named groups. */
  CompletionStage<PeerReply> handle(PeerRequest request);

  /** Whether any named group {@linkplain RaftAdminClient#needsDataOf needs} a node. */
  CompletionStage<Boolean> need(long nodeId);

  /**
   * Is rejected if a working group would lose its majority when the removed nodes and this one
   * stop.
   */
  CompletionStage<Result<Done>> requireRemovable(long nodeId);

  /** Returns the named groups with a replica on this node. */
  List<RaftAdminClient> hosted();

  /** Called when the process of another node has ended. */
  void onNodeDown(long nodeId);

  /** Called on the leader of {@code default} about once a second, with the nodes that answer. */
  void onNodeStates(Map<Long, NodeState> states);
}
