package dev.vez.ports.consensus;

import static org.assertj.core.api.Assertions.assertThat;

import dev.vez.ports.consensus.MembershipChange.AddLearner;
import dev.vez.ports.consensus.MembershipChange.AddVoter;
import dev.vez.ports.consensus.MembershipChange.Remove;
import dev.vez.ports.consensus.MembershipContract.Nodes;
import dev.vez.ports.consensus.ReplicaCluster.Leadership;
import dev.vez.ports.peers.PeerTransport.Lane;
import dev.vez.ports.runtime.Conditions;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.stream.LongStream;

/**
 * A group with a history: node 1 founded it, and nodes 2 and 3 joined. Node 3 was then cut off and
 * replaced by node 4, so it still believes that the voters are 1, 2 and 3.
 *
 * <p>Checks that no term has two leaders, that no confirmed entry is lost, and that a connected
 * majority commits entries both during a fault and after it.
 */
final class ChangingGroup implements AutoCloseable {

  /** The subject of a fault is the replica that is being added or removed. */
  enum Fault {
    CRASH_OF_SUBJECT,
    CRASH_OF_LEADER,
    PAUSE_OF_LEADER,
    /** The subject restarts, and reaches only the stale member. */
    PARTITION
  }

  private static final long STALE = 3;

  /** Together, more than either library sends in one request. */
  private static final int ENTRIES = 70;

  private static final int ENTRY_BYTES = 8 << 10;

  /** Requests of the stale member in three elections. */
  private static final int STALE_REQUESTS = 6;

  /** An election on a busy machine can end an attempt before its fault is due. */
  private static final int ATTEMPTS_MAX = 5;

  @SuppressWarnings("UnnecessaryLambda") // Compared by identity.
  private static final BooleanSupplier NEVER = () -> false;

  /** Replaces a trigger that has fired, and suspends replication until the fault is in place. */
  @SuppressWarnings("UnnecessaryLambda") // Compared by identity.
  private static final BooleanSupplier FIRED = () -> true;

  private final Nodes nodes;
  private final ReplicaCluster cluster;
  private final Map<Long, GroupMember> members = new TreeMap<>();
  private final AtomicInteger staleRequests = new AtomicInteger();

  /** The nodes that reach each other, but not the rest. */
  private volatile Set<Long> island = Set.of();

  /** Says when the fault is due. */
  private final AtomicReference<BooleanSupplier> trigger = new AtomicReference<>(NEVER);

  private long lastIndexAtFault;

  ChangingGroup(Nodes nodes) {
    this.nodes = nodes;
    cluster = clusterOf(nodes);
    nodes.network().filter(this::passes);
    members.put(1L, cluster.voter(1));
    cluster.startNew(1, List.of(cluster.voter(1)));
    LongStream.of(2, STALE, 4).forEach(cluster::startStranger);
    cluster.write(ENTRIES, ENTRY_BYTES);
    complete(new AddVoter(cluster.voter(2)));
    complete(new AddVoter(cluster.voter(STALE)));
    cluster.write(2 * ENTRIES, ENTRY_BYTES);
    assertAgreed();
    island = Set.of(STALE);
    complete(new AddVoter(cluster.voter(4)));
    complete(new Remove(STALE));
    cluster.write(2 * ENTRIES, ENTRY_BYTES);
  }

  static ReplicaCluster clusterOf(Nodes nodes) {
    return new ReplicaCluster(
        nodes.opener(), nodes.addresses(), Conditions::await, all -> all.forEach(Runnable::run));
  }

  ReplicaCluster cluster() {
    return cluster;
  }

  /** Returns the voters according to a node. */
  List<Long> voters(long nodeId) {
    return cluster.replica(nodeId).group().view().voters();
  }

  boolean isVoterAnywhere(long nodeId) {
    return cluster.running().stream().anyMatch(it -> voters(it.nodeId()).contains(nodeId));
  }

  /** Returns where the subject's log ended when the fault was injected. */
  long lastIndexAtFault() {
    return lastIndexAtFault;
  }

  private boolean passes(long from, String to, Lane lane) {
    if (from == STALE) {
      staleRequests.incrementAndGet();
    }
    Set<Long> apart = island;
    if (apart.contains(from) != apart.stream().map(this::address).anyMatch(to::equals)) {
      return false;
    }
    BooleanSupplier isDue = trigger.get();
    return lane != Lane.ENTRIES || !(isDue.getAsBoolean() && trigger.compareAndSet(isDue, FIRED));
  }

  /**
   * Makes the changes, and injects a fault on the way.
   *
   * @param isDue asked before each request with entries, until it is true
   * @return whether it became true
   */
  boolean run(List<MembershipChange> changes, Fault fault, BooleanSupplier isDue) {
    assertAgreed();
    boolean isInjected = false;
    for (MembershipChange change : changes) {
      isInjected = isInjected || attempt(change, fault, isDue);
      complete(change);
    }
    island = Set.of();
    cluster.await(this::commits);
    assertAgreed();
    return isInjected;
  }

  /** Repeats a change until it is done or the fault is due, and returns whether it was due. */
  private boolean attempt(MembershipChange change, Fault fault, BooleanSupplier isDue) {
    for (int attempt = 0; attempt < ATTEMPTS_MAX; attempt++) {
      cluster.await(this::commits);
      Replica leader = cluster.awaitLeader();
      trigger.set(isDue);
      CompletableFuture<?> result = leader.group().changeMembers(change).toCompletableFuture();
      cluster.await(() -> !isDue.equals(trigger.get()) || result.isDone());
      // Only requests that the change has caused are steps.
      if (!trigger.compareAndSet(isDue, NEVER)) {
        inject(fault, change, leader);
        return true;
      }
      if (result.join() instanceof ChangeResult.Done) {
        break;
      }
    }
    return false;
  }

  private void inject(Fault fault, MembershipChange change, Replica leader) {
    Replica subject = cluster.replica(subjectOf(change));
    lastIndexAtFault = subject.isRunning() ? subject.group().view().lastIndex() : 0;
    Replica victim = fault == Fault.CRASH_OF_SUBJECT || fault == Fault.PARTITION ? subject : leader;
    boolean restarts = fault != Fault.PAUSE_OF_LEADER && victim.isRunning();
    if (restarts) {
      nodes.network().cutOff(address(victim.nodeId()));
      victim.crash();
    } else {
      nodes.network().pause(address(victim.nodeId()));
    }
    if (restarts && fault == Fault.PARTITION) {
      island = Set.of(STALE, victim.nodeId());
      nodes.network().heal();
      cluster.start(victim, List.of());
    }
    trigger.set(NEVER);

    List<Replica> rest = connected().stream().filter(it -> it != victim).toList();
    if (isMajority(rest, members) && isMajority(rest, after(change))) {
      cluster.await(() -> rest.stream().anyMatch(this::commits));
    } else if (fault == Fault.PAUSE_OF_LEADER) {
      awaitElections();
    }
    if (restarts && fault == Fault.PARTITION) {
      awaitElections();
      island.forEach(node -> commits(cluster.replica(node)));
    }

    island = Set.of(STALE);
    nodes.network().heal();
    if (restarts && !victim.isRunning()) {
      cluster.start(victim, List.of());
    }
  }

  /** The stale member never stops trying, so its requests measure election timeouts. */
  private void awaitElections() {
    staleRequests.set(0);
    cluster.await(() -> staleRequests.get() >= STALE_REQUESTS);
  }

  /** Repeats a change at the current leader until it is complete. */
  void complete(MembershipChange change) {
    List<GroupMember> expected = List.copyOf(after(change).values());
    cluster.await(
        () -> {
          Replica leader = cluster.awaitLeader();
          if (!leader.group().view().members().equals(expected)) {
            CompletableFuture<?> result =
                leader.group().changeMembers(change).toCompletableFuture();
            if (cluster.await(result) instanceof ChangeResult.Failed) {
              LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(50));
            }
            return false;
          }
          return commits(leader) && leader.group().view().members().equals(expected);
        });
    members.clear();
    expected.forEach(each -> members.put(each.nodeId(), each));
  }

  /** Takes two snapshots on each member, because JRaft keeps the log since the previous one. */
  void purgeLogs() {
    for (int i = 0; i < 2; i++) {
      cluster.write(1);
      assertAgreed();
      for (long node : members.keySet()) {
        ReplicatedLog replica = cluster.replica(node).group();
        assertThat(cluster.await(replica.takeSnapshot().toCompletableFuture()))
            .isEqualTo(new ChangeResult.Done());
      }
    }
  }

  private Map<Long, GroupMember> after(MembershipChange change) {
    Map<Long, GroupMember> next = new TreeMap<>(members);
    switch (change) {
      case AddVoter(var voter) -> next.put(voter.nodeId(), voter);
      case AddLearner(var learner) -> next.put(learner.nodeId(), learner);
      case Remove(var nodeId) -> next.remove(nodeId);
    }
    return next;
  }

  private static long subjectOf(MembershipChange change) {
    return switch (change) {
      case AddVoter(var voter) -> voter.nodeId();
      case AddLearner(var learner) -> learner.nodeId();
      case Remove(var nodeId) -> nodeId;
    };
  }

  private static boolean isMajority(List<Replica> replicas, Map<Long, GroupMember> members) {
    List<Long> voters = new GroupView(0, 0, List.copyOf(members.values()), 0, 0, 0).voters();
    return replicas.stream().filter(it -> voters.contains(it.nodeId())).count() > voters.size() / 2;
  }

  private List<Replica> connected() {
    return cluster.running().stream().filter(it -> !island.contains(it.nodeId())).toList();
  }

  private boolean commits() {
    return connected().stream().anyMatch(this::commits);
  }

  private boolean commits(Replica replica) {
    long term = replica.leaderTerm();
    return term > 0 && cluster.hasLasted(new Leadership(replica, term));
  }

  private void assertAgreed() {
    cluster.assertAgreed(
        connected().stream().filter(it -> members.containsKey(it.nodeId())).toList());
  }

  private String address(long nodeId) {
    return nodes.addresses().apply(nodeId);
  }

  @Override
  public void close() {
    trigger.set(NEVER);
    nodes.network().heal();
    cluster.close();
    cluster.assertNoViolations();
  }
}
