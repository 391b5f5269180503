package dev.vez.adapters.ratis;

import static org.assertj.core.api.Assertions.assertThat;

import dev.vez.domain.message.Bytes;
import dev.vez.ports.consensus.ChangeResult;
import dev.vez.ports.consensus.GroupMember;
import dev.vez.ports.consensus.Incarnation;
import dev.vez.ports.consensus.MembershipChange;
import dev.vez.ports.consensus.ProposalResult;
import dev.vez.ports.consensus.ReplicatedLog;
import dev.vez.ports.consensus.SnapshotCopy;
import dev.vez.ports.peers.PeerResponse;
import dev.vez.ports.runtime.Conditions;
import dev.vez.ports.storage.AppliedPosition;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CountDownLatch;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto.SnapshotChunkProto;
import org.apache.ratis.proto.RaftProtos.RaftGroupIdProto;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.proto.RaftProtos.TermIndexProto;
import org.apache.ratis.util.CodeInjectionForTesting;
import org.apache.ratis.util.ProtoUtils;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Transfer of snapshots that consist of many chunks. */
@Tag("consensus")
class SentSnapshotIT {

  /** Name of the code injection point in Ratis for received snapshots. */
  private static final String RECEIVED = "RaftServerImpl.installSnapshot";

  private static final int GROUP = 5;
  private static final int FILE_BYTES = 2_500_000;

  @TempDir private Path folder;
  private final Queue<InstallSnapshotRequestProto> received = new ConcurrentLinkedQueue<>();

  @AfterEach
  void lookNoMore() {
    CodeInjectionForTesting.put(RECEIVED, (_, _, _) -> false);
  }

  @Test
  void shouldCopyASnapshotInPartsAndIgnoreTheMembersOfALatePart() throws IOException {
    // The leader must not change, also on a busy machine.
    RatisNodes nodes = new RatisNodes(folder, /* electionMillis= */ 3_000);
    // Other tests in this process may be sending snapshots too.
    RaftGroupIdProto group =
        ProtoUtils.toRaftGroupIdProtoBuilder(
                RatisReplicatedLogFactory.groupId(nodes.settings(1).clusterId(), GROUP))
            .build();
    CodeInjectionForTesting.put(
        RECEIVED,
        (_, _, sent) -> {
          InstallSnapshotRequestProto part = (InstallSnapshotRequestProto) sent[0];
          return part.getServerRequest().getRaftGroupId().equals(group) && received.add(part);
        });
    CallbackListener leading = new CallbackListener();
    CallbackListener joining = new CallbackListener();
    byte[] content = new byte[FILE_BYTES];
    new Random(1).nextBytes(content);
    CompletableFuture<byte[]> installed = new CompletableFuture<>();
    try (RatisReplicatedLogFactory first = nodes.open(1);
        RatisReplicatedLogFactory second = nodes.open(2)) {
      ReplicatedLog leader =
          first.open(GROUP, AppliedPosition.NONE, new Incarnation(1, List.of(voter(nodes, 1))));
      leader.start(0, leading);
      Conditions.await(() -> leading.leaderTerm.get() > 0);
      AppliedPosition position = commit(leader, leading, 1);
      leading.onSnapshot = to -> write(to, content, position);
      assertThat(leader.takeSnapshot().toCompletableFuture().join())
          .isInstanceOf(ChangeResult.Done.class);

      ReplicatedLog member =
          second.open(GROUP, AppliedPosition.NONE, new Incarnation(1, List.of()));
      CompletableFuture<Optional<SnapshotCopy>> progress = new CompletableFuture<>();
      joining.onInstalled =
          from -> {
            progress.complete(member.snapshotCopy());
            return read(from, installed, position);
          };
      member.start(0, joining);
      assertThat(
              leader
                  .changeMembers(new MembershipChange.AddVoter(voter(nodes, 2)))
                  .toCompletableFuture()
                  .join())
          .isInstanceOf(ChangeResult.Done.class);

      assertThat(installed.join()).isEqualTo(content);
      assertThat(progress.join().orElseThrow().copiedBytes())
          .isGreaterThan(FILE_BYTES)
          .isEqualTo(progress.join().orElseThrow().totalBytes());
      Conditions.await(() -> member.snapshotCopy().isEmpty());
      assertThat(received).hasSizeGreaterThan(FILE_BYTES / (448 << 10));

      List<GroupMember> members = List.of(voter(nodes, 1), voter(nodes, 2));
      Conditions.await(() -> member.view().members().equals(members));
      InstallSnapshotRequestProto.Builder late = received.element().toBuilder();
      late.getLastRaftConfigurationLogEntryProtoBuilder()
          .getConfigurationEntryBuilder()
          .addPeers(Members.peer(voter(nodes, 1)).getRaftPeerProto());
      Bytes request = RaftMessage.encode(RaftMessage.Kind.SNAPSHOT, late.build());
      second.peerService().orElseThrow().asked(1, request).toCompletableFuture().join();
      assertThat(member.view().members()).isEqualTo(members);
      member.stop("end of the test");
      leader.stop("end of the test");
    }
  }

  /**
   * Simulates a crash after a snapshot was installed and before the old log was deleted. The old
   * log is not empty and ends before the snapshot.
   */
  @Test
  void shouldGoOnAfterASnapshotWhoseLogWasNotYetLetGo() throws IOException {
    RatisNodes nodes = new RatisNodes(folder);
    List<GroupMember> voters = nodes.voters(3);
    List<CallbackListener> listeners = new ArrayList<>();
    List<RatisReplicatedLogFactory> servers = new ArrayList<>();
    List<ReplicatedLog> members = new ArrayList<>();
    try {
      for (GroupMember each : voters) {
        CallbackListener listener = new CallbackListener();
        listener.onSnapshot = to -> write(to, new byte[1], listener.applied);
        listeners.add(listener);
        servers.add(nodes.openWithRareSnapshots(each.nodeId()));
        members.add(
            servers.getLast().open(GROUP, AppliedPosition.NONE, new Incarnation(1, voters)));
        members.getLast().start(0, listener);
      }
      Conditions.await(() -> listeners.stream().anyMatch(each -> each.leaderTerm.get() > 0));
      CallbackListener leading =
          listeners.stream().filter(each -> each.leaderTerm.get() > 0).findFirst().orElseThrow();
      ReplicatedLog leader = members.get(listeners.indexOf(leading));
      int absent = (listeners.indexOf(leading) + 1) % voters.size();
      CallbackListener before = listeners.get(absent);
      AppliedPosition known = commit(leader, leading, 1);
      Conditions.await(() -> before.applied.equals(known));
      members.get(absent).stop("simulated outage");
      servers.get(absent).close();
      Path log =
          nodes
              .folder(absent + 1)
              .resolve(
                  RatisReplicatedLogFactory.groupId(nodes.settings(1).clusterId(), GROUP)
                      .getUuid()
                      .toString())
              .resolve("current");
      Path old = Files.createDirectory(folder.resolve("old"));
      moveSegments(log, old, true);

      commitAll(leader, leading, 20);
      assertThat(leader.takeSnapshot().toCompletableFuture().join())
          .isInstanceOf(ChangeResult.Done.class);
      CallbackListener installing = new CallbackListener();
      installing.onInstalled = from -> CompletableFuture.completedFuture(positionIn(from));
      servers.set(absent, nodes.openWithRareSnapshots(absent + 1));
      members.set(absent, servers.get(absent).open(GROUP, known, new Incarnation(1, List.of())));
      members.get(absent).start(known.index(), installing);
      Conditions.await(() -> members.get(absent).view().snapshotIndex() > known.index());
      members.get(absent).stop("simulated crash");
      servers.get(absent).close();
      moveSegments(log, Files.createDirectory(folder.resolve("new")), false);
      moveSegments(old, log, false);

      CallbackListener back = new CallbackListener();
      back.onInstalled = from -> CompletableFuture.completedFuture(positionIn(from));
      servers.set(absent, nodes.openWithRareSnapshots(absent + 1));
      members.set(absent, servers.get(absent).open(GROUP, known, new Incarnation(1, List.of())));
      members.get(absent).start(known.index(), back);
      AppliedPosition next = commit(leader, leading, 1);

      Conditions.await(() -> back.applied.equals(next));
    } finally {
      members.forEach(member -> member.stop("end of the test"));
      servers.forEach(RatisReplicatedLogFactory::close);
    }
  }

  /** Ratis would accept the snapshot and then fail to start the replica. */
  @Test
  void shouldStartAMemberThoughASnapshotCameTooEarly() throws IOException {
    RatisNodes nodes = new RatisNodes(folder);
    CallbackListener before = new CallbackListener();
    before.onSnapshot = to -> write(to, new byte[1], before.applied);
    try (RatisReplicatedLogFactory node = nodes.open(1)) {
      ReplicatedLog member =
          node.open(GROUP, AppliedPosition.NONE, new Incarnation(1, nodes.voters(1)));
      member.start(0, before);
      Conditions.await(() -> before.leaderTerm.get() > 0);
      AppliedPosition position = commit(member, before, 1);
      Conditions.await(() -> before.applied.equals(position));
      assertThat(member.takeSnapshot().toCompletableFuture().join())
          .isInstanceOf(ChangeResult.Done.class);
      member.stop("simulated outage");
    }

    CallbackListener back = new CallbackListener();
    CountDownLatch starting = new CountDownLatch(1);
    CompletableFuture<AppliedPosition> loaded = new CompletableFuture<>();
    back.onInstalled =
        _ -> {
          starting.countDown();
          return loaded;
        };
    try (RatisReplicatedLogFactory node = nodes.open(1)) {
      ReplicatedLog member = node.open(GROUP, AppliedPosition.NONE, new Incarnation(1, List.of()));
      member.start(0, back);
      Conditions.await(() -> starting.getCount() == 0);
      CompletableFuture<PeerResponse> answer = sendFirstPart(nodes);
      Conditions.await(answer::isDone);
      loaded.complete(before.applied);

      Conditions.await(() -> back.leaderTerm.get() > 0 || back.failure != null);
      assertThat(back.failure).isNull();
      assertThat(answer.join())
          .isInstanceOfSatisfying(
              PeerResponse.Answered.class,
              it -> assertThat(RaftMessage.text(it.answer())).contains("still starting"));
      member.stop("end of the test");
    }
  }

  /**
   * Sends the first chunk to node 1 on behalf of a node that claims to be the leader, and returns
   * the response.
   */
  private static CompletableFuture<PeerResponse> sendFirstPart(RatisNodes nodes) {
    return nodes.ask(
        2,
        1,
        RaftMessage.encode(
            RaftMessage.Kind.SNAPSHOT,
            InstallSnapshotRequestProto.newBuilder()
                .setServerRequest(
                    RaftRpcRequestProto.newBuilder()
                        .setRequestorId(Members.peerId(2, 1).toByteString())
                        .setReplyId(Members.peerId(1, 1).toByteString())
                        .setRaftGroupId(
                            ProtoUtils.toRaftGroupIdProtoBuilder(
                                RatisReplicatedLogFactory.groupId(
                                    nodes.settings(1).clusterId(), GROUP))))
                .setLeaderTerm(2)
                .setSnapshotChunk(
                    SnapshotChunkProto.newBuilder()
                        .setTermIndex(TermIndexProto.newBuilder().setTerm(2).setIndex(1_000)))
                .build()));
  }

  private static void moveSegments(Path from, Path to, boolean keeps) throws IOException {
    for (Path file : SnapshotFiles.list(from)) {
      if (file.getFileName().toString().startsWith("log_")) {
        Files.copy(file, to.resolve(file.getFileName()));
        if (!keeps) {
          Files.delete(file);
        }
      }
    }
  }

  private static void commitAll(ReplicatedLog group, CallbackListener listener, int mebibytes) {
    for (int i = 0; i < mebibytes; i++) {
      AppliedPosition position = commit(group, listener, 1 << 20);
      Conditions.await(() -> listener.applied.equals(position));
    }
  }

  private static GroupMember voter(RatisNodes nodes, long node) {
    return new GroupMember(node, 1, nodes.address(node), GroupMember.Role.VOTER);
  }

  private static AppliedPosition commit(ReplicatedLog group, CallbackListener listener, int bytes) {
    ProposalResult result =
        group.propose(listener.leaderTerm.get(), new byte[bytes]).toCompletableFuture().join();
    assertThat(result).isInstanceOf(ProposalResult.Committed.class);
    return new AppliedPosition(
        ((ProposalResult.Committed) result).index(), listener.leaderTerm.get());
  }

  private static CompletionStage<AppliedPosition> write(
      Path to, byte[] content, AppliedPosition position) {
    try {
      Files.createDirectories(to);
      Files.write(to.resolve("content"), content);
      Files.writeString(to.resolve("position"), position.index() + " " + position.term());
      return CompletableFuture.completedFuture(position);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static AppliedPosition positionIn(Path from) {
    try {
      String[] parts = Files.readString(from.resolve("position")).split(" ", -1);
      return new AppliedPosition(Long.parseLong(parts[0]), Long.parseLong(parts[1]));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static CompletionStage<AppliedPosition> read(
      Path from, CompletableFuture<byte[]> content, AppliedPosition position) {
    try {
      content.complete(Files.readAllBytes(from.resolve("content")));
      return CompletableFuture.completedFuture(position);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
