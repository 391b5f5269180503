package dev.vez.adapters.ratis;

import static org.assertj.core.api.Assertions.assertThat;

import dev.vez.ports.consensus.GroupMember;
import dev.vez.ports.consensus.Incarnation;
import dev.vez.ports.consensus.ProposalResult;
import dev.vez.ports.consensus.ReplicatedLog;
import dev.vez.ports.runtime.Conditions;
import dev.vez.ports.storage.AppliedPosition;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.stream.IntStream;
import org.apache.ratis.server.impl.KeptTransactions;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("consensus")
class RatisFollowerMemoryIT {

  private static final int GROUP = 1;
  private static final int ENTRIES = 50;

  @TempDir private Path folder;

  @Test
  void shouldKeepNoEntriesInMemoryThatAFollowerHasYetToApply() throws IOException {
    // The leader must not change, also on a busy machine.
    RatisNodes nodes = new RatisNodes(folder, /* electionMillis= */ 3_000);
    List<GroupMember> voters = nodes.voters(2);
    List<CallbackListener> listeners = List.of(new CallbackListener(), new CallbackListener());
    List<RatisReplicatedLogFactory> servers = List.of(nodes.open(1), nodes.open(2));
    List<ReplicatedLog> members =
        servers.stream()
            .map(each -> each.open(GROUP, AppliedPosition.NONE, new Incarnation(1, voters)))
            .toList();
    CountDownLatch mayApply = new CountDownLatch(1);
    try {
      for (int i = 0; i < 2; i++) {
        members.get(i).start(0, listeners.get(i));
      }
      Conditions.await(() -> listeners.stream().anyMatch(each -> each.leaderTerm.get() > 0));
      int leader = listeners.get(0).leaderTerm.get() > 0 ? 0 : 1;
      int follower = 1 - leader;
      listeners.get(follower).onEntry = _ -> Conditions.await(() -> mayApply.getCount() == 0);

      List<CompletableFuture<ProposalResult>> answers =
          IntStream.range(0, ENTRIES)
              .mapToObj(
                  i ->
                      members
                          .get(leader)
                          .propose(
                              listeners.get(leader).leaderTerm.get(),
                              Integer.toString(i).getBytes(StandardCharsets.UTF_8))
                          .toCompletableFuture())
              .toList();

      // Both nodes have the entries on disk now.
      assertThat(answers)
          .allSatisfy(
              answer -> assertThat(answer.join()).isInstanceOf(ProposalResult.Committed.class));
      assertThat(listeners.get(follower).entries).isEmpty();
      assertThat(KeptTransactions.count(servers.get(follower).division(GROUP)))
          .isLessThanOrEqualTo(1);
      mayApply.countDown();
      Conditions.await(() -> listeners.get(follower).entries.size() == ENTRIES);
    } finally {
      mayApply.countDown();
      members.forEach(member -> member.stop("end of the test"));
      servers.forEach(RatisReplicatedLogFactory::close);
    }
  }
}
