package dev.vez.adapters.ratis;

import static org.assertj.core.api.Assertions.assertThat;

import dev.vez.ports.consensus.ChangeResult;
import dev.vez.ports.consensus.GroupMember;
import dev.vez.ports.consensus.Incarnation;
import dev.vez.ports.consensus.ProposalResult;
import dev.vez.ports.consensus.ReplicatedLog;
import dev.vez.ports.runtime.Conditions;
import dev.vez.ports.storage.AppliedPosition;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.apache.ratis.server.raftlog.RaftLog;
import org.apache.ratis.server.raftlog.segmented.LogWriters;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("consensus")
class RatisTransferIT {

  private static final int GROUP = 1;
  private static final int TRANSFER_MILLIS = 1_000;

  @TempDir private Path folder;

  @Test
  void shouldNotBeGivenUpWhenTheTimeOfAnEarlierOneIsOver() {
    RatisNodes nodes = new RatisNodes(folder, /* electionMillis= */ 300);
    // The third node is not started.
    List<GroupMember> voters = nodes.voters(3);
    List<CallbackListener> listeners = List.of(new CallbackListener(), new CallbackListener());
    List<RatisReplicatedLogFactory> servers =
        List.of(
            nodes.openWithChangeTimeout(1, TRANSFER_MILLIS),
            nodes.openWithChangeTimeout(2, TRANSFER_MILLIS));
    List<ReplicatedLog> members =
        servers.stream()
            .map(each -> each.open(GROUP, AppliedPosition.NONE, new Incarnation(1, voters)))
            .toList();
    try {
      for (int i = 0; i < 2; i++) {
        members.get(i).start(0, listeners.get(i));
      }
      Conditions.await(() -> listeners.stream().anyMatch(each -> each.leaderTerm.get() > 0));
      int leader = listeners.get(0).leaderTerm.get() > 0 ? 0 : 1;
      Conditions.await(
          () -> {
            handOver(members, listeners, 1 - leader);
            handOver(members, listeners, leader);
            return hasItsTime(members.get(leader));
          });
    } finally {
      members.forEach(member -> member.stop("end of the test"));
      servers.forEach(RatisReplicatedLogFactory::close);
    }
  }

  /** The engine relies on both: the view shows the stall, and a transfer needs no disk. */
  @Test
  void shouldHandOverAlthoughItsLogHasStalled() throws IOException {
    RatisNodes nodes = new RatisNodes(folder);
    List<CallbackListener> listeners = Stream.generate(CallbackListener::new).limit(3).toList();
    List<RatisReplicatedLogFactory> servers =
        LongStream.rangeClosed(1, 3).mapToObj(nodes::open).toList();
    Incarnation founder = new Incarnation(1, nodes.voters(3));
    List<ReplicatedLog> members =
        servers.stream().map(each -> each.open(GROUP, AppliedPosition.NONE, founder)).toList();
    CompletableFuture<Void> disk = new CompletableFuture<>();
    try {
      IntStream.range(0, 3).forEach(i -> members.get(i).start(0, listeners.get(i)));
      Conditions.await(() -> listeners.stream().anyMatch(each -> each.leaderTerm.get() > 0));
      int leader = (int) listeners.stream().takeWhile(each -> each.leaderTerm.get() == 0).count();
      int next = (leader + 1) % 3;
      long term = listeners.get(leader).leaderTerm.get();
      stall(servers.get(leader).division(GROUP).getRaftLog(), disk);
      ReplicatedLog old = members.get(leader);
      var _ = old.propose(term, new byte[1]);
      Conditions.await(() -> old.view().lastIndex() > old.view().committedIndex());

      var _ = old.transferLeadership(next + 1);

      Conditions.await(() -> listeners.get(next).leaderTerm.get() > term);
    } finally {
      disk.complete(null);
      members.forEach(member -> member.stop("end of the test"));
      servers.forEach(RatisReplicatedLogFactory::close);
    }
  }

  /** Blocks the thread that writes a log, in the callback of one of its tasks. */
  private static void stall(RaftLog log, CompletableFuture<Void> until) {
    Thread test = Thread.currentThread();
    AtomicBoolean isStalled = new AtomicBoolean();
    Runnable block =
        () -> {
          if (!Thread.currentThread().equals(test)) {
            isStalled.set(true);
            until.join();
          }
        };
    Conditions.await(
        () -> {
          var _ = ((CompletableFuture<?>) LogWriters.wake(log)).thenRun(block);
          return isStalled.get();
        });
  }

  /** Retries if the vote takes longer than the timeout of a transfer. */
  private static void handOver(
      List<ReplicatedLog> members, List<CallbackListener> listeners, int to) {
    Conditions.await(
        () -> {
          // The old leader may not have been notified yet.
          if (listeners.get(to).leaderTerm.get() > listeners.get(1 - to).leaderTerm.get()) {
            return true;
          }
          ChangeResult _ = transfer(members.get(1 - to), to + 1);
          return false;
        });
  }

  /**
   * Tries to transfer leadership to a node that is down. Returns false if the leader changed
   * meanwhile.
   */
  private static boolean hasItsTime(ReplicatedLog leader) {
    long term = leader.view().term();
    long start = System.nanoTime();
    ChangeResult result = transfer(leader, 3);
    long nanos = System.nanoTime() - start;
    // Ratis fails the requests of a deposed leader before its view shows the change.
    ProposalResult probe = leader.propose(term, new byte[1]).toCompletableFuture().join();
    if (result instanceof ChangeResult.NotLeader
        || !(probe instanceof ProposalResult.Committed committed && committed.term() == term)) {
      return false;
    }
    assertThat(result).isInstanceOf(ChangeResult.Failed.class);
    assertThat(nanos).isGreaterThanOrEqualTo(TimeUnit.MILLISECONDS.toNanos(TRANSFER_MILLIS));
    return true;
  }

  private static ChangeResult transfer(ReplicatedLog from, long to) {
    return from.transferLeadership(to).toCompletableFuture().join();
  }
}
