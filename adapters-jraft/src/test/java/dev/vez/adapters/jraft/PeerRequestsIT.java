package dev.vez.adapters.jraft;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.alipay.sofa.jraft.rpc.CliRequests.RemovePeerRequest;
import com.alipay.sofa.jraft.rpc.RpcRequests.AppendEntriesRequest;
import com.alipay.sofa.jraft.rpc.RpcRequests.RequestVoteRequest;
import com.alipay.sofa.jraft.rpc.RpcRequests.RequestVoteResponse;
import com.google.protobuf.Message;
import dev.vez.ports.consensus.GroupMember;
import dev.vez.ports.consensus.Incarnation;
import dev.vez.ports.consensus.ProposalResult;
import dev.vez.ports.consensus.ReplicatedLog;
import dev.vez.ports.runtime.Conditions;
import dev.vez.ports.storage.AppliedPosition;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Responses to requests of other nodes. */
class PeerRequestsIT {

  private static final int GROUP = 1;
  private static final int TIMEOUT_MS = 20_000;

  @TempDir private Path folder;
  private TestNodes nodes;
  private JraftReplicatedLogFactory groups;
  private final TestListener listener = new TestListener();

  @BeforeEach
  void open() {
    nodes = new TestNodes(folder);
    groups = nodes.open(1);
  }

  @AfterEach
  void close() {
    groups.close();
  }

  @Test
  void shouldVoteBeforeItsLogNamesItButNotForAnEarlierIncarnation() throws Exception {
    ReplicatedLog stranger = start(List.of());
    assertThat(voteFor(2)).isTrue();
    stranger.stop("stopped by the test");
    groups.delete(GROUP);

    stranger = groups.open(GROUP, AppliedPosition.NONE, new Incarnation(2, List.of()));
    stranger.start(0, listener);
    stranger.whenOpen().toCompletableFuture().join();

    assertThat(voteFor(3)).isFalse();
    stranger.stop("end of the test");
  }

  @Test
  void shouldVoteOnceInATerm() throws Exception {
    // A group of three, so that this node cannot elect itself.
    ReplicatedLog founder = start(List.of(nodes.voter(1), nodes.voter(2), nodes.voter(3)));

    assertThat(voteFor(2)).isTrue();
    assertThat(voteFor(3)).isFalse();
    founder.stop("stopped by the test");
    founder = start(List.of(nodes.voter(1), nodes.voter(2), nodes.voter(3)));
    assertThat(voteFor(3)).isFalse();
    assertThat(voteFor(2)).isTrue();

    founder.stop("end of the test");
  }

  /** A node adopts every higher term, and no election could follow on one close to the maximum. */
  @ParameterizedTest
  @ValueSource(longs = {1L << 40, Long.MAX_VALUE - 1, Long.MAX_VALUE, -5})
  void shouldIgnoreATermThatNoElectionCanHaveReached(long term) throws Exception {
    ReplicatedLog group = start(List.of(nodes.voter(1)));
    Conditions.await(() -> listener.leaderTerm() > 0);
    long before = group.view().term();

    send(vote(2, term, false));
    send(vote(2, term, true));
    send(
        AppendEntriesRequest.newBuilder()
            .setGroupId(nodes.settings(1).groupId(GROUP))
            .setServerId(peer(2))
            .setPeerId(peer(1))
            .setTerm(term)
            .setPrevLogTerm(0)
            .setPrevLogIndex(0)
            .setCommittedIndex(0)
            .build());

    assertThat(group.view().term()).isEqualTo(before);
    assertThat(group.propose(before, new byte[1]).toCompletableFuture().join())
        .isInstanceOf(ProposalResult.Committed.class);
    group.stop("end of the test");
  }

  @Test
  void shouldServeNoAdministration() {
    ReplicatedLog group = start(List.of(nodes.voter(1)));
    Conditions.await(() -> listener.leaderTerm() > 0);
    RemovePeerRequest remove =
        RemovePeerRequest.newBuilder()
            .setGroupId(nodes.settings(1).groupId(GROUP))
            .setLeaderId(peer(1))
            .setPeerId(peer(1))
            .build();

    assertThatThrownBy(() -> send(remove)).hasMessageContaining("Not a Raft message");

    assertThat(group.view().members()).containsExactly(nodes.voter(1));
    group.stop("end of the test");
  }

  /** Otherwise, any node could vote for another one. */
  @Test
  void shouldRejectARequestInTheNameOfAnotherNode() {
    assertThatThrownBy(
            () -> groups.peerService().orElseThrow().asked(3, RpcMessage.encode(vote(2, 1, false))))
        .hasMessageContaining("A request from node 3 claims");
  }

  private ReplicatedLog start(List<GroupMember> members) {
    ReplicatedLog group = groups.open(GROUP, AppliedPosition.NONE, new Incarnation(1, members));
    group.start(0, listener);
    Conditions.await(() -> answersVotes());
    return group;
  }

  private boolean answersVotes() {
    try {
      return send(vote(2, 1, true)) instanceof RequestVoteResponse;
    } catch (Exception e) {
      return false;
    }
  }

  private boolean voteFor(long candidate) throws Exception {
    return send(vote(candidate, 1_000, false)) instanceof RequestVoteResponse answer
        && answer.getGranted();
  }

  private RequestVoteRequest vote(long candidate, long term, boolean preVote) {
    return RequestVoteRequest.newBuilder()
        .setGroupId(nodes.settings(1).groupId(GROUP))
        .setServerId(peer(candidate))
        .setPeerId(peer(1))
        .setTerm(term)
        .setLastLogIndex(100)
        .setLastLogTerm(10)
        .setPreVote(preVote)
        .build();
  }

  private String peer(long nodeId) {
    return Members.peer(nodes.voter(nodeId)).toString();
  }

  private Object send(Message request) throws Exception {
    long sender =
        request instanceof RequestVoteRequest vote && vote.getServerId().equals(peer(3)) ? 3 : 2;
    return RpcMessage.decode(
        groups
            .peerService()
            .orElseThrow()
            .asked(sender, RpcMessage.encode(request))
            .toCompletableFuture()
            .get(TIMEOUT_MS, TimeUnit.MILLISECONDS));
  }
}
