package dev.vez.ports.consensus;

import static org.assertj.core.api.Assertions.assertThat;

import dev.vez.ports.runtime.Conditions;
import java.util.List;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/**
 * The core of {@link ReplicatedGroupContract}: a group of three elects a leader, replicates, fails
 * over and restarts. It is a class of its own so that every build can run it with the real
 * libraries.
 */
public abstract class FailoverContract {

  private static final int VOTERS = 3;

  ReplicaCluster cluster;

  /**
   * Opens the consensus of a node, based on the files of its earlier runs in this test. A proposal
   * without a decision must be reported as unknown after 5 s, a membership change after 20 s. After
   * a snapshot, the log must be purged up to it, except for at most 1 MiB.
   */
  protected abstract ReplicatedLogFactory open(long nodeId);

  /** Returns the address of a node, whether it is running or not. */
  protected abstract String address(long nodeId);

  /** Waits until {@code condition} is true, or fails after a timeout. */
  protected void await(BooleanSupplier condition) {
    Conditions.await(condition);
  }

  /** Runs tasks of different nodes, sequentially or in parallel. */
  protected void runAll(List<Runnable> tasks) {
    tasks.forEach(Runnable::run);
  }

  @BeforeEach
  protected void startCluster() {
    cluster = new ReplicaCluster(this::open, this::address, this::await, this::runAll);
    cluster.startVoters(VOTERS);
    cluster.awaitLeader();
    cluster.write(1);
    cluster.assertAgreed();
  }

  @AfterEach
  void stopCluster() {
    cluster.close();
    cluster.assertNoViolations();
  }

  @Test
  void shouldHandTheSameEntriesToAllMembers() {
    cluster.write(100);

    cluster.assertAgreed();
  }

  @Test
  void shouldTellAllMembersWhoLeads() {
    cluster.await(
        () ->
            cluster.running().stream()
                .filter(it -> it.leaderTerm() > 0)
                .anyMatch(leader -> cluster.running().stream().allMatch(it -> knows(it, leader))));

    assertThat(cluster.awaitLeader().group().view().members())
        .containsExactly(cluster.voter(1), cluster.voter(2), cluster.voter(3));
  }

  private static boolean knows(Replica replica, Replica leader) {
    return replica.listener().leaderNodeId() == leader.nodeId()
        && replica.group().view().leaderNodeId() == leader.nodeId()
        && replica.group().view().term() == leader.leaderTerm();
  }

  @Test
  void shouldLoseNoAnsweredEntryWhenTheLeaderCrashes() {
    cluster.write(50);
    Replica first = cluster.awaitLeader();
    long firstTerm = first.leaderTerm();

    first.crash();
    Replica second = cluster.awaitLeader();
    cluster.write(50);

    assertThat(second.group().view().term()).isGreaterThan(firstTerm);
    cluster.assertAgreed();
    cluster.start(first);
    cluster.assertAgreed();
  }

  @Test
  void shouldKeepEveryAnsweredEntryWhenAllMembersCrash() {
    cluster.write(50);
    long term = cluster.awaitLeader().leaderTerm();
    cluster.running().forEach(Replica::crash);

    cluster.replicas().forEach(cluster::start);
    Replica leader = cluster.awaitLeader();
    cluster.write(10);

    assertThat(leader.group().view().term()).isGreaterThan(term);
    cluster.assertAgreed();
  }
}
