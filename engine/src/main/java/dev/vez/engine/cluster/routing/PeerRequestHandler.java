package dev.vez.engine.cluster.routing;

import static dev.vez.engine.cluster.routing.PeerReplies.done;
import static dev.vez.engine.cluster.routing.PeerReplies.reply;

import com.google.protobuf.ByteString;
import dev.vez.domain.command.CatalogueCommand;
import dev.vez.domain.id.GroupId;
import dev.vez.domain.message.Bytes;
import dev.vez.engine.access.ApiKeyChanges;
import dev.vez.engine.cluster.leadership.LeaderDirectory;
import dev.vez.engine.cluster.leadership.RaftAdminClient;
import dev.vez.engine.cluster.membership.MembershipService;
import dev.vez.engine.cluster.peer.ClusterSetup;
import dev.vez.engine.cluster.peer.PeerCodec;
import dev.vez.engine.cluster.peer.proto.PeerReply;
import dev.vez.engine.cluster.peer.proto.PeerRequest;
import dev.vez.engine.codec.LogEntryCodec;
import dev.vez.engine.delivery.QueueRuntime;
import dev.vez.ports.peers.PeerService;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicBoolean;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Handles requests from other nodes. */
public final class PeerRequestHandler implements PeerService {

  private static final Logger LOG = LoggerFactory.getLogger(PeerRequestHandler.class);

  private final ClusterSetup setup;
  private final QueueRuntime runtime;
  private final LeaderDirectory leaders;
  private final RaftAdminClient control;
  private final ApiKeyChanges apiKeys;
  private final NamedGroupPeers namedGroups;
  private final MembershipRequestHandler membership;

  /** Whether the error about requests from another cluster was logged. */
  private final AtomicBoolean hasLoggedForeignCluster = new AtomicBoolean();

  /** Whether the error about requests with the certificate of another node was logged. */
  private final AtomicBoolean wasSenderWrong = new AtomicBoolean();

  /**
   * @param apiKeys must not forward
   */
  public PeerRequestHandler(
      ClusterSetup setup,
      QueueRuntime runtime,
      LeaderDirectory leaders,
      MembershipService membership,
      RaftAdminClient control,
      ApiKeyChanges apiKeys,
      NamedGroupPeers namedGroups) {
    this.setup = setup;
    this.runtime = runtime;
    this.leaders = leaders;
    this.control = control;
    this.apiKeys = apiKeys;
    this.namedGroups = namedGroups;
    this.membership =
        new MembershipRequestHandler(setup, runtime, leaders, membership, control, namedGroups);
  }

  @Override
  public CompletionStage<Bytes> asked(long caller, Bytes question) {
    return handle(checked(caller, question)).thenApply(PeerCodec::encode);
  }

  private CompletionStage<PeerReply> handle(PeerRequest request) {
    return switch (request.getKindCase()) {
      case CATALOGUE_INDEX ->
          reply(leaders.hinted(runtime.catalogueIndex()), PeerReply.Builder::setCatalogueIndex);
      case API_KEY_CHANGE -> changeApiKeys(request.getApiKeyChange());
      case JOIN -> membership.join(request.getJoin());
      case REMOVE_NODE -> membership.removeNode(request.getRemoveNode());
      case NODE_STATE ->
          request.getGroup() == GroupId.DEFAULT.number()
              ? PeerReplies.state(control)
              : namedGroups.handle(request);
      case REPORT, GROUP_COMMAND, SPARE_NODE -> namedGroups.handle(request);
      case KIND_NOT_SET ->
          throw new IllegalArgumentException("This version does not support the request");
    };
  }

  private CompletionStage<PeerReply> changeApiKeys(ByteString encoded) {
    if (LogEntryCodec.decodeCommand(PeerCodec.bytes(encoded)) instanceof CatalogueCommand change) {
      return done(leaders.ifHere(() -> apiKeys.commit(change)));
    }
    throw new IllegalArgumentException("The command is not an API key change");
  }

  /**
   * Decodes a request, and checks its sender and its cluster ID. Only a node that has not joined
   * yet may omit the ID.
   */
  private PeerRequest checked(long caller, Bytes question) {
    PeerRequest request = PeerCodec.question(question);
    if (!isFrom(caller, request)) {
      if (wasSenderWrong.compareAndSet(false, true)) {
        LOG.error(
            "Rejected a request from node {}, which presented the certificate of node {}. Give"
                + " each node its own"
                + " certificate",
            request.getFromNodeId(),
            caller);
      }
      throw new IllegalArgumentException("The sender does not match its certificate");
    }
    boolean isNewcomer = request.hasJoin() && request.getClusterId().isEmpty();
    if (!isNewcomer && !request.getClusterId().equals(setup.clusterId())) {
      if (hasLoggedForeignCluster.compareAndSet(false, true)) {
        LOG.error(
            "Node {} of cluster {} treats this node as a member, but this node belongs to cluster"
                + " {}. If this node has lost its disk, it has formed a new cluster because"
                + " cluster.peers is not set: stop it, remove node {} from the old cluster, and"
                + " start it with an empty data folder and cluster.peers",
            request.getFromNodeId(),
            request.getClusterId(),
            setup.clusterId(),
            setup.nodeId());
      }
      throw new IllegalArgumentException("The sender belongs to a different cluster");
    }
    return request;
  }

  private static boolean isFrom(long node, PeerRequest request) {
    return request.getFromNodeId() == node
        && (!request.hasJoin() || request.getJoin().getMember().getNodeId() == node);
  }
}
