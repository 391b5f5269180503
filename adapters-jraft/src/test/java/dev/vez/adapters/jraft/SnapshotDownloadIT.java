package dev.vez.adapters.jraft;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.alipay.sofa.jraft.rpc.RpcRequests.GetFileRequest;
import com.alipay.sofa.jraft.rpc.RpcRequests.GetFileResponse;
import com.alipay.sofa.jraft.rpc.RpcRequests.InstallSnapshotRequest;
import com.google.protobuf.ByteString;
import dev.vez.domain.message.Bytes;
import dev.vez.ports.consensus.ChangeResult;
import dev.vez.ports.consensus.GroupMember;
import dev.vez.ports.consensus.Incarnation;
import dev.vez.ports.consensus.MembershipChange.AddLearner;
import dev.vez.ports.consensus.ProposalResult.Committed;
import dev.vez.ports.consensus.ReplicatedLog;
import dev.vez.ports.consensus.SnapshotCopy;
import dev.vez.ports.peers.PeerService;
import dev.vez.ports.runtime.Conditions;
import dev.vez.ports.storage.AppliedPosition;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Random;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/** A new node copies a snapshot of three files. Each test begins when the third one hangs. */
@Execution(ExecutionMode.CONCURRENT)
@Tag("consensus")
class SnapshotDownloadIT {

  private static final int GROUP = 1;
  private static final List<String> FILES = List.of("a.sst", "b.sst", "c.sst");
  private static final int FILE_BYTES = 10 * JraftProcess.SNAPSHOT_PART_BYTES + 1;

  @TempDir private Path folder;
  private final TestListener leading = new TestListener();

  /** The files that the new node has begun to download. */
  private final List<String> downloads = new CopyOnWriteArrayList<>();

  /** The response to the first part of the third file. */
  private final CompletableFuture<Bytes> hangingPart = new CompletableFuture<>();

  /** Fails the leader's requests to install a snapshot, without the new node noticing. */
  private final CompletableFuture<Bytes> timeout = new CompletableFuture<>();

  private final CompletableFuture<Path> installed = new CompletableFuture<>();
  private final AtomicBoolean isCopying = new AtomicBoolean();
  private TestNodes nodes;
  private JraftReplicatedLogFactory first;
  private JraftReplicatedLogFactory second;
  private ReplicatedLog leader;
  private ReplicatedLog joining;

  @BeforeEach
  void copyTwoFiles() throws IOException {
    writeStore(1);
    nodes = new TestNodes(folder);
    first = nodes.open(nodes.settings(1), service -> (from, it) -> atLeader(service, from, it));
    leader = first.open(GROUP, AppliedPosition.NONE, new Incarnation(1, List.of(nodes.voter(1))));
    leading.onSnapshot(to -> link(folder, to));
    leader.start(0, leading);
    Conditions.await(() -> leading.leaderTerm() > 0);
    takeSnapshot();
    takeSnapshot(); // Deletes the log before the first snapshot.
    startJoining();
    var learner = new GroupMember(2, 1, nodes.address(2), GroupMember.Role.LEARNER);
    assertThat(leader.changeMembers(new AddLearner(learner)).toCompletableFuture().join())
        .isEqualTo(new ChangeResult.Done());
    Conditions.await(() -> downloads.size() >= 3);
  }

  @AfterEach
  void stop() {
    joining.stop("end of the test");
    leader.stop("end of the test");
    second.close();
    first.close();
  }

  /** JRaft alone would wait forever. */
  @Test
  void shouldContinueIfTheLeaderRepeatsItsRequest() {
    SnapshotCopy progress = joining.snapshotCopy().orElseThrow();
    assertThat(progress.copiedBytes() / FILE_BYTES).isEqualTo(2);
    assertThat(progress.totalBytes() / FILE_BYTES).isEqualTo(3);

    timeout.completeExceptionally(new IllegalStateException("simulated timeout"));

    assertInstalled();
    assertOnlyTheThirdFileWasRepeated();
  }

  @Test
  void shouldRejectAPartThatIsTooShort() {
    hangingPart.complete(
        RpcMessage.encode(
            GetFileResponse.newBuilder()
                .setEof(true)
                .setData(ByteString.copyFromUtf8("x"))
                .build()));

    assertInstalled();
    assertOnlyTheThirdFileWasRepeated();
  }

  @Test
  void shouldKeepFilesAfterARestartIfTheNextSnapshotHasThemToo() {
    restartAfterANewSnapshot();

    assertInstalled();
    assertOnlyTheThirdFileWasRepeated();
  }

  @Test
  void shouldNotKeepFilesThatOnlyHaveTheSameNameAndSize() throws IOException {
    writeStore(2);
    restartAfterANewSnapshot();

    assertInstalled();
    assertThat(downloads.subList(3, downloads.size())).containsAll(downloads.subList(0, 3));
    assertThat(nodes.settings(2).groupFolder(GROUP).resolve("snapshots/received"))
        .isEmptyDirectory();
  }

  @Test
  void shouldRejectPathsOutsideTheSnapshot() {
    String id = UUID.randomUUID().toString();

    for (String name : List.of("/etc/passwd", "store/../../log")) {
      assertThatThrownBy(() -> new SnapshotFile(name, id, 1)).hasMessageContaining(name);
    }
    assertThatThrownBy(() -> new SnapshotFile("a", "../log", 1))
        .isInstanceOf(IllegalArgumentException.class);
  }

  private void assertInstalled() {
    Conditions.await(installed::isDone);
    for (String file : FILES) {
      assertThat(installed.join().resolve(file)).hasSameBinaryContentAs(folder.resolve(file));
    }
    assertThat(isCopying).as("reports the installation").isTrue();
    Conditions.await(() -> joining.snapshotCopy().isEmpty());
  }

  private void assertOnlyTheThirdFileWasRepeated() {
    assertThat(downloads.subList(2, downloads.size())).containsOnly(downloads.get(2));
  }

  private CompletionStage<Bytes> atLeader(PeerService service, long from, Bytes request) {
    if (RpcMessage.decode(request) instanceof GetFileRequest part
        && part.getFilename().endsWith(".sst")
        && part.getOffset() == 0) {
      downloads.add(part.getFilename());
      if (downloads.size() == 3) {
        return hangingPart;
      }
    }
    return service.asked(from, request);
  }

  private CompletionStage<Bytes> atJoining(PeerService service, long from, Bytes request) {
    CompletableFuture<Bytes> response = service.asked(from, request).toCompletableFuture();
    return RpcMessage.decode(request) instanceof InstallSnapshotRequest && !timeout.isDone()
        ? response.applyToEither(timeout, it -> it)
        : response;
  }

  private void startJoining() {
    second = nodes.open(nodes.settings(2), service -> (from, it) -> atJoining(service, from, it));
    joining = second.open(GROUP, AppliedPosition.NONE, new Incarnation(1, List.of()));
    TestListener listener = new TestListener();
    listener.onInstall(
        from -> {
          isCopying.set(joining.snapshotCopy().filter(SnapshotCopy::isComplete).isPresent());
          installed.complete(from);
          try {
            return SnapshotFolder.position(from.resolveSibling("").toString());
          } catch (IOException e) {
            throw new UncheckedIOException(e);
          }
        });
    joining.start(0, listener);
  }

  private void restartAfterANewSnapshot() {
    joining.stop("simulated outage");
    second.close();
    takeSnapshot();
    startJoining();
  }

  private void takeSnapshot() {
    assertThat(
            leader.propose(leading.leaderTerm(), "x".getBytes(UTF_8)).toCompletableFuture().join())
        .isInstanceOf(Committed.class);
    assertThat(leader.takeSnapshot().toCompletableFuture().join())
        .isEqualTo(new ChangeResult.Done());
  }

  /** Replaces the files of the leader's store by new ones. */
  private void writeStore(int seed) throws IOException {
    Random random = new Random(seed);
    for (String file : FILES) {
      byte[] content = new byte[FILE_BYTES];
      random.nextBytes(content);
      Files.deleteIfExists(folder.resolve(file));
      Files.write(folder.resolve(file), content);
    }
  }

  private static void link(Path store, Path checkpoint) {
    try {
      for (String file : FILES) {
        Files.createLink(checkpoint.resolve(file), store.resolve(file));
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
