package dev.vez.cli.backup;

import com.google.protobuf.ByteString;
import dev.vez.cli.support.BrokerSession;
import dev.vez.cli.support.CommandFailure;
import dev.vez.client.VezException;
import dev.vez.protos.vez.v1.Checkpoint;
import dev.vez.protos.vez.v1.CheckpointFile;
import dev.vez.protos.vez.v1.CreateCheckpointRequest;
import dev.vez.protos.vez.v1.GroupInfo;
import dev.vez.protos.vez.v1.ListQueuesRequest;
import dev.vez.protos.vez.v1.QueueInfo;
import dev.vez.protos.vez.v1.ReadCheckpointRequest;
import dev.vez.protos.vez.v1.VezAdminGrpc;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * One checkpoint of each Raft group. They need no common moment, because no call changes two
 * groups.
 */
final class BrokerCheckpoints {

  private static final int ATTEMPTS_MAX = 3;

  /** The broker deletes a checkpoint after a few minutes without a read. */
  private static final long KEEP_ALIVE_NANOS = TimeUnit.MINUTES.toNanos(1);

  private final BrokerSession session;
  private final Map<GroupInfo, Checkpoint> checkpoints = new LinkedHashMap<>();
  private final Map<CheckpointFile, ReadCheckpointRequest> files = new LinkedHashMap<>();
  private final List<QueueInfo> queues;
  private long keptAliveNanos = System.nanoTime();

  private BrokerCheckpoints(BrokerSession session) {
    this.session = session;
    groups().forEach(this::add);
    queues =
        session
            .call(VezAdminGrpc.getListQueuesMethod(), ListQueuesRequest.getDefaultInstance())
            .getQueuesList();
  }

  /**
   * Creates the checkpoints, and again if groups or their patterns have changed meanwhile.
   *
   * @throws CommandFailure if a group does not answer, or the groups keep changing
   */
  static BrokerCheckpoints create(BrokerSession session) {
    for (int attempt = 0; attempt < ATTEMPTS_MAX; attempt++) {
      try {
        BrokerCheckpoints created = new BrokerCheckpoints(session);
        if (created.isComplete()) {
          return created;
        }
      } catch (CommandFailure failure) {
        boolean isGroupDeleted =
            failure.getCause() instanceof VezException cause
                && cause.code() == VezException.Code.NOT_FOUND;
        if (!isGroupDeleted) {
          throw failure;
        }
      }
    }
    throw new CommandFailure(
        "groups kept changing while the backup started; run the command again");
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

  private void add(GroupInfo group) {
    Checkpoint checkpoint =
        session.callForLong(
            VezAdminGrpc.getCreateCheckpointMethod(),
            CreateCheckpointRequest.newBuilder().setGroup(group.getName()).build());

    checkpoints.put(group, checkpoint);
    // Files of different groups can have the same name and revision.
    String prefix = group.getNumber() == 0 ? "" : "g" + group.getNumber() + "-";
    for (CheckpointFile file : checkpoint.getFilesList()) {
      files.put(
          file.toBuilder().setName(prefix + file.getName()).build(),
          request(group, checkpoint, file));
    }
  }

  private static ReadCheckpointRequest request(
      GroupInfo group, Checkpoint checkpoint, CheckpointFile file) {
    return ReadCheckpointRequest.newBuilder()
        .setGroup(group.getName())
        .setId(checkpoint.getId())
        .setFile(file.getName())
        .build();
  }

  /** A lagging node may omit a new group from its list, but never that group's queues. */
  private boolean isComplete() {
    List<GroupInfo> taken = List.copyOf(checkpoints.keySet());
    List<String> names = taken.stream().map(GroupInfo::getName).toList();
    return taken.equals(groups())
        && queues.stream().map(QueueInfo::getGroup).allMatch(names::contains);
  }

  /** The checkpoint of {@code default}, which is the oldest. */
  Checkpoint first() {
    return checkpoints.values().iterator().next();
  }

  /** The highest machine version of all groups. They differ for a moment while it is raised. */
  int machineVersion() {
    return checkpoints.values().stream()
        .mapToInt(Checkpoint::getMachineVersion)
        .max()
        .orElseThrow();
  }

  /** The queues just after the checkpoints. */
  List<QueueInfo> queues() {
    return queues;
  }

  /** The checksum of each group's state, by group number. */
  Map<Integer, String> digests() {
    return checkpoints.entrySet().stream()
        .collect(
            Collectors.toMap(
                each -> each.getKey().getNumber(), each -> each.getValue().getDigest()));
  }

  /** The files of all groups, under distinct names. */
  Set<CheckpointFile> files() {
    return files.keySet();
  }

  /** Returns the part of a file that begins at an offset. */
  ByteString read(CheckpointFile file, long offset) {
    keepAlive();
    return fetch(Objects.requireNonNull(files.get(file)), offset);
  }

  /** Makes an empty read of each checkpoint, if that is due. */
  void keepAlive() {
    if (System.nanoTime() - keptAliveNanos >= KEEP_ALIVE_NANOS) {
      keptAliveNanos = System.nanoTime();
      checkpoints.forEach(
          (group, each) ->
              fetch(request(group, each, each.getFiles(0)), each.getFiles(0).getBytes()));
    }
  }

  private ByteString fetch(ReadCheckpointRequest file, long offset) {
    return session
        .call(VezAdminGrpc.getReadCheckpointMethod(), file.toBuilder().setOffset(offset).build())
        .getContent();
  }
}
