package dev.vez.ports.consensus;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.vez.ports.runtime.Conditions;
import java.lang.ref.WeakReference;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Requirements for a {@link ReplicatedLogFactory} that hosts several groups, with real threads and
 * files. One test counts threads, so no other test may run at the same time.
 */
public abstract class SeveralGroupsContract {

  /** So long that no test can rely on an election timeout, and none is disturbed by one. */
  protected static final int ELECTION_MILLIS = 6_000;

  private final Map<Long, ReplicatedLogFactory> nodes = new ConcurrentHashMap<>();
  private final List<ReplicaCluster> groups = new CopyOnWriteArrayList<>();

  /** Opens the consensus of a node, which allows eight groups. Called once for each node. */
  protected abstract ReplicatedLogFactory open(long nodeId);

  /** Returns the address of a node. */
  protected abstract String address(long nodeId);

  /** Returns the directory with the logs of a node. */
  protected abstract Path folder(long nodeId);

  @AfterEach
  void stopNodes() {
    groups.forEach(ReplicaCluster::close);
    nodes.values().forEach(ReplicatedLogFactory::close);
    assertThat(groups).flatMap(ReplicaCluster::replicas).flatMap(Replica::violations).isEmpty();
  }

  @Test
  @Tag("ci")
  void shouldElectALeaderAlthoughAFounderIsMissing() {
    ReplicaCluster group = group(Integer.MAX_VALUE);
    List<GroupMember> founders = List.of(group.voter(3), group.voter(1), group.voter(2));
    node(1);
    node(2);

    group.startNew(3, founders);
    group.startNew(1, founders);
    group.write(1);

    group.startNew(2, founders);
    group.write(1);
    group.assertAgreed();
  }

  @Test
  @Tag("timing")
  void shouldElectTheFirstFounderWithoutATimeoutAlthoughAnotherIsMissing() {
    ReplicaCluster group = group(Integer.MAX_VALUE);
    List<GroupMember> founders = List.of(group.voter(3), group.voter(1), group.voter(2));
    node(1);
    node(2);

    Replica first = group.startNew(3, founders);
    group.await(first.group().whenOpen().toCompletableFuture());
    long start = System.nanoTime();
    group.startNew(1, founders);

    assertThat(group.awaitLeadership()).isEqualTo(new ReplicaCluster.Leadership(first, 1));
    assertThat(Duration.ofNanos(System.nanoTime() - start).toMillis())
        .isLessThan(ELECTION_MILLIS * 5 / 6);
  }

  @Test
  @Tag("ci")
  void shouldAddANodeAgainThatHasDeletedItsReplica() {
    ReplicaCluster group = started(1);
    Replica leader = group.awaitLeader();
    Replica removed = group.followers().getFirst();
    long nodeId = removed.nodeId();
    assertThatThrownBy(() -> node(nodeId).delete(1)).isInstanceOf(IllegalStateException.class);

    assertThat(
            group.await(
                leader
                    .group()
                    .changeMembers(new MembershipChange.Remove(nodeId))
                    .toCompletableFuture()))
        .isEqualTo(new ChangeResult.Done());
    removed.stop();
    node(nodeId).delete(1);
    node(nodeId).delete(1);
    assertThat(folder(nodeId)).isEmptyDirectory();

    group.writeOneByOne(10, 256 << 10);
    group.await(group.startStranger(nodeId).group().whenOpen().toCompletableFuture());
    assertThat(
            group.await(
                leader
                    .group()
                    .changeMembers(new MembershipChange.AddVoter(group.voter(nodeId)))
                    .toCompletableFuture()))
        .isEqualTo(new ChangeResult.Done());
    group.write(1);
    group.assertAgreed();
  }

  @Test
  @Tag("ci")
  void shouldOpenUseAndDeleteAGroupWhileAnotherIsBlocked() {
    ReplicaCluster blocked = started(0);
    List<Replica> followers = blocked.followers();

    // A listener cannot apply entries while another thread holds the lock of its disk.
    synchronized (followers.getFirst().disk()) {
      synchronized (followers.getLast().disk()) {
        ReplicaCluster.Leadership leadership = blocked.awaitLeadership();
        for (int i = 0; i < 40; i++) {
          var _ = leadership.leader().propose(leadership.term(), blocked.nextText(256 << 10));
        }
        useAndDelete(1);
      }
    }

    blocked.write(1);
    blocked.assertAgreed();
  }

  @Test
  @Tag("consensus")
  void shouldLeaveNothingBehindOfGroupsThatComeAndGoConcurrently() {
    useAndDelete(1);
    int threads = Thread.getAllStackTraces().size();
    int count = 8;

    var listeners =
        IntStream.range(2, 2 + count)
            .mapToObj(
                number ->
                    CompletableFuture.supplyAsync(
                        () -> useAndDelete(number), task -> new Thread(task).start()))
            .toList()
            .stream()
            .flatMap(it -> it.join().stream())
            .toList();

    assertThat(nodes.keySet()).allSatisfy(it -> assertThat(folder(it)).isEmptyDirectory());
    // Shared pools may have grown, but not by a thread for each replica.
    Conditions.await(() -> Thread.getAllStackTraces().size() < threads + listeners.size() / 2);
    Conditions.await(
        () -> {
          System.gc();
          return listeners.stream().allMatch(it -> it.refersTo(null));
        });
  }

  private List<WeakReference<ReplicaListener>> useAndDelete(int number) {
    ReplicaCluster group = started(number);
    var listeners =
        group.replicas().stream().map(it -> new WeakReference<>(it.listener())).toList();
    group.close();
    groups.remove(group);
    assertThat(group.replicas()).flatMap(Replica::violations).isEmpty();
    nodes.values().forEach(node -> node.delete(number));
    return listeners;
  }

  private ReplicaCluster started(int number) {
    ReplicaCluster group = group(number);
    group.startVoters(3);
    group.write(5);
    group.assertAgreed();
    return group;
  }

  /** Returns a group whose nodes keep running when its replicas stop. */
  private ReplicaCluster group(int number) {
    ReplicaCluster group =
        new ReplicaCluster(
            nodeId -> (_, logged, founders) -> node(nodeId).open(number, logged, founders),
            this::address,
            Conditions::await,
            tasks -> tasks.forEach(Runnable::run));
    groups.add(group);
    return group;
  }

  private ReplicatedLogFactory node(long nodeId) {
    return nodes.computeIfAbsent(nodeId, this::open);
  }
}
