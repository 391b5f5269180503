package dev.vez.systemtests.harness;

import dev.vez.protos.vez.v1.CreateGroupRequest;
import dev.vez.protos.vez.v1.GroupInfo;
import dev.vez.protos.vez.v1.ListGroupsRequest;
import dev.vez.protos.vez.v1.MoveGroupRequest;
import dev.vez.protos.vez.v1.VezAdminGrpc;
import io.grpc.MethodDescriptor;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletionException;
import java.util.function.Predicate;

/** Administers and observes the named Raft groups of a cluster, through its first running node. */
public record RaftGroups(Cluster cluster) {

  private static final Duration LIMIT = Duration.ofMinutes(2);

  /**
   * Creates a group for the queues that match a pattern. Without nodes, the cluster chooses them.
   */
  public void create(String name, String pattern, Long... nodes) {
    var _ =
        call(
            VezAdminGrpc.getCreateGroupMethod(),
            CreateGroupRequest.newBuilder()
                .setName(name)
                .addQueues(pattern)
                .addAllNodes(List.of(nodes))
                .build());
  }

  /** Starts to move a group. */
  public void move(String name, List<Long> nodes) {
    var _ =
        call(
            VezAdminGrpc.getMoveGroupMethod(),
            MoveGroupRequest.newBuilder().setName(name).addAllNodes(nodes).build());
  }

  /** Returns all groups but {@code default}. */
  public List<GroupInfo> list() {
    return call(VezAdminGrpc.getListGroupsMethod(), ListGroupsRequest.getDefaultInstance())
        .getGroupsList();
  }

  /** Returns a group, which must exist. */
  public GroupInfo get(String name) {
    return list().stream().filter(each -> each.getName().equals(name)).findAny().orElseThrow();
  }

  /**
   * Waits until each group has a leader and exactly its three wanted nodes as voters, which all
   * respond.
   */
  public void awaitWhole() {
    awaitAll(
        "the groups to be whole",
        group ->
            group.getHasLeader()
                && group.getRaft().getLeaderNodeId() != 0
                && group.getNodesCount() == 3
                && group.getRaft().getReplicasCount() == 3
                && group.getLeavingNodesCount() == 0
                && Set.copyOf(group.getRaft().getVotersList())
                    .equals(Set.copyOf(group.getNodesList())));
  }

  /** Waits until the replicas of each group have the same state at the same index. */
  public void awaitAgreement() {
    awaitAll(
        "the replicas to agree",
        group -> Cluster.agree(group.getRaft().getReplicasList(), group.getNodesCount()));
  }

  private void awaitAll(String what, Predicate<GroupInfo> wanted) {
    try {
      for (GroupInfo group : list()) {
        Attempts.until(what, LIMIT, () -> wanted.test(get(group.getName())));
      }
    } catch (AssertionError failure) {
      throw new AssertionError(
          failure.getMessage() + ": " + list().toString().replaceAll("\\s+", " "), failure);
    }
  }

  /** Makes an idempotent call, and repeats it while the cluster or a node is unavailable. */
  public <Q, R> R call(MethodDescriptor<Q, R> method, Q request) {
    Broker node = cluster.nodes().stream().filter(Broker::isUp).findFirst().orElseThrow();
    long start = System.nanoTime();
    while (true) {
      try (TestClient client = TestClient.of(node.address(), node.options())) {
        return client.call(method, request, LIMIT).toCompletableFuture().join();
      } catch (CompletionException failure) {
        Answer answer = Answer.of(failure);
        boolean isTemporary =
            answer == Answer.REFUSED
                || answer == Answer.UNKNOWN
                || failure.toString().contains("unreachable or still joining");
        if (!isTemporary || System.nanoTime() - start > LIMIT.toNanos()) {
          throw failure;
        }
        Elapse.of(Duration.ofMillis(200));
      }
    }
  }
}
