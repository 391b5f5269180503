package dev.vez.cli.backup;

import com.google.protobuf.ByteString;
import dev.vez.cli.support.BrokerSession;
import dev.vez.cli.support.CommandFailure;
import dev.vez.client.VezException;
import dev.vez.client.VezException.Code;
import dev.vez.protos.vez.v1.Checkpoint;
import dev.vez.protos.vez.v1.CheckpointFile;
import dev.vez.protos.vez.v1.CreateCheckpointRequest;
import dev.vez.protos.vez.v1.GroupInfo;
import dev.vez.protos.vez.v1.ListQueuesRequest;
import dev.vez.protos.vez.v1.QueueInfo;
import dev.vez.protos.vez.v1.ReadCheckpointRequest;
import dev.vez.protos.vez.v1.VezAdminGrpc;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * One checkpoint of each Raft group. They need no common moment, because no call changes two
 * groups.
 */
final class BrokerCheckpoints {

  private static final int ATTEMPTS_MAX = 10;

  /** A read fails with one of these if its group has another leader, or was deleted. */
  private static final Set<Code> LOST =
      Set.of(Code.INVALID_ARGUMENT, Code.UNAVAILABLE, Code.NOT_FOUND);

  /** The broker deletes a checkpoint after a few minutes without a read. */
  private static final long KEEP_ALIVE_NANOS = TimeUnit.MINUTES.toNanos(1);

  private final BrokerSession session;
  private final Map<Integer, Taken> checkpoints = new TreeMap<>();
  private final Map<Integer, Integer> losses = new HashMap<>();
  private final Map<CheckpointFile, Source> files = new LinkedHashMap<>();

  /** The groups that the checkpoint of {@code default} lists, or has listed. */
  private List<GroupInfo> listed = List.of();

  private List<QueueInfo> queues = List.of();
  private boolean hasLostOne;
  private long keptAliveNanos = System.nanoTime();

  private record Taken(GroupInfo group, Checkpoint checkpoint) {}

  private record Source(Taken taken, CheckpointFile file) {}

  /**
   * Creates the checkpoints.
   *
   * @throws CommandFailure if a group does not answer, or groups keep being created
   */
  BrokerCheckpoints(BrokerSession session) {
    this.session = session;
    complete();
  }

  /** Call this after a failure. Returns whether it was a lost checkpoint, which is now replaced. */
  boolean recover() {
    if (!hasLostOne) {
      return false;
    }
    hasLostOne = false;
    complete();
    return true;
  }

  /**
   * Creates the missing checkpoints. Recreates the checkpoint of {@code default} if groups or
   * patterns have been added since it was taken.
   */
  private void complete() {
    for (int attempt = 0; attempt < ATTEMPTS_MAX; attempt++) {
      List<GroupInfo> groups = groups();
      checkpoints.keySet().retainAll(groups.stream().map(GroupInfo::getNumber).toList());
      if (!listed.containsAll(groups)) {
        checkpoints.remove(0);
        listed = groups;
      }
      groups.stream().filter(it -> !checkpoints.containsKey(it.getNumber())).forEach(this::add);
      queues =
          session
              .call(VezAdminGrpc.getListQueuesMethod(), ListQueuesRequest.getDefaultInstance())
              .getQueuesList();
      // A lagging node may omit a new group from its list, but never that group's queues.
      List<String> names = checkpoints.values().stream().map(it -> it.group.getName()).toList();
      if (listed.containsAll(groups())
          && queues.stream().map(QueueInfo::getGroup).allMatch(names::contains)) {
        files.clear();
        checkpoints.values().forEach(this::addFiles);
        return;
      }
    }
    throw new CommandFailure("groups kept being created during the backup; run the command again");
  }

  /** Returns the names and patterns of all groups. The first, empty element is {@code default}. */
  private List<GroupInfo> groups() {
    return Stream.concat(
            Stream.of(GroupInfo.getDefaultInstance()),
            session.groups().getGroupsList().stream()
                .map(
                    group ->
                        GroupInfo.newBuilder()
                            .setNumber(group.getNumber())
                            .setName(group.getName())
                            .addAllQueues(group.getQueuesList())
                            .addAllLimits(group.getLimitsList())
                            .build()))
        .toList();
  }

  /** Skips a group that has just been deleted, and was therefore empty. */
  private void add(GroupInfo group) {
    try {
      Checkpoint checkpoint =
          session.callForLong(
              VezAdminGrpc.getCreateCheckpointMethod(),
              CreateCheckpointRequest.newBuilder().setGroup(group.getName()).build());
      checkpoints.put(group.getNumber(), new Taken(group, checkpoint));
    } catch (CommandFailure failure) {
      if (codeOf(failure).filter(Code.NOT_FOUND::equals).isEmpty()) {
        throw failure;
      }
    }
  }

  private void addFiles(Taken taken) {
    // Files of different groups can have the same name and revision.
    String prefix = taken.group.getNumber() == 0 ? "" : "g" + taken.group.getNumber() + "-";
    for (CheckpointFile file : taken.checkpoint.getFilesList()) {
      files.put(file.toBuilder().setName(prefix + file.getName()).build(), new Source(taken, file));
    }
  }

  private static Optional<Code> codeOf(CommandFailure failure) {
    return failure.getCause() instanceof VezException cause
        ? Optional.of(cause.code())
        : Optional.empty();
  }

  /** The checkpoint of {@code default}, with the time of the oldest checkpoint. */
  Checkpoint first() {
    return all().findFirst().orElseThrow().toBuilder()
        .setCreatedAtMs(all().mapToLong(Checkpoint::getCreatedAtMs).min().orElseThrow())
        .build();
  }

  private Stream<Checkpoint> all() {
    return checkpoints.values().stream().map(Taken::checkpoint);
  }

  /** The highest machine version of all groups. They differ for a moment while it is raised. */
  int machineVersion() {
    return all().mapToInt(Checkpoint::getMachineVersion).max().orElseThrow();
  }

  /** The queues just after the checkpoints. */
  List<QueueInfo> queues() {
    return queues;
  }

  /** The checksum of each group's state, by group number. */
  Map<Integer, String> digests() {
    return checkpoints.entrySet().stream()
        .collect(
            Collectors.toMap(Map.Entry::getKey, each -> each.getValue().checkpoint.getDigest()));
  }

  /** The files of all groups, under distinct names. */
  Set<CheckpointFile> files() {
    return files.keySet();
  }

  /** Returns the part of a file that begins at an offset. */
  ByteString read(CheckpointFile file, long offset) {
    keepAlive();
    Source source = Objects.requireNonNull(files.get(file));
    try {
      return fetch(source.taken, source.file, offset);
    } catch (CommandFailure failure) {
      int group = source.taken.group.getNumber();
      if (codeOf(failure).filter(LOST::contains).isPresent()
          && losses.merge(group, 1, Integer::sum) < ATTEMPTS_MAX) {
        checkpoints.remove(group);
        hasLostOne = true;
      }
      throw failure;
    }
  }

  /** Makes an empty read of each checkpoint, if that is due. */
  void keepAlive() {
    if (System.nanoTime() - keptAliveNanos >= KEEP_ALIVE_NANOS) {
      keptAliveNanos = System.nanoTime();
      for (Taken each : checkpoints.values()) {
        try {
          fetch(each, each.checkpoint.getFiles(0), each.checkpoint.getFiles(0).getBytes());
        } catch (CommandFailure _) {
          // If the checkpoint is still needed, its next read fails too.
        }
      }
    }
  }

  private ByteString fetch(Taken taken, CheckpointFile file, long offset) {
    ReadCheckpointRequest request =
        ReadCheckpointRequest.newBuilder()
            .setGroup(taken.group.getName())
            .setId(taken.checkpoint.getId())
            .setFile(file.getName())
            .setOffset(offset)
            .build();
    return session.call(VezAdminGrpc.getReadCheckpointMethod(), request).getContent();
  }
}
