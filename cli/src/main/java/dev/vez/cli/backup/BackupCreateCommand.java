package dev.vez.cli.backup;

import com.google.protobuf.ByteString;
import dev.vez.cli.backup.Backup.StoredFile;
import dev.vez.cli.support.BrokerCommand;
import dev.vez.cli.support.BrokerSession;
import dev.vez.cli.support.CommandFailure;
import dev.vez.engine.catalogue.ConfigView;
import dev.vez.protos.vez.v1.Checkpoint;
import dev.vez.protos.vez.v1.CheckpointFile;
import dev.vez.protos.vez.v1.GetConfigRequest;
import dev.vez.protos.vez.v1.QueueInfo;
import dev.vez.protos.vez.v1.SetConfigRequest;
import dev.vez.protos.vez.v1.VezAdminGrpc;
import java.io.IOException;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.function.LongFunction;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code vez backup create}. */
@Command(
    name = "create",
    description = {
      "Copies a point-in-time snapshot of the broker to a local folder or an S3 bucket, without",
      "interrupting traffic. Backups are incremental: files in earlier backups are not"
          + " copied again.",
      "Verifies every file of the new backup in the target.",
      "Needs a superadmin key if the broker requires API keys."
    },
    footer = {
      "",
      "Examples:",
      "  vez backup create /backups/vez",
      "  vez backup create s3://my-bucket/vez"
    })
final class BackupCreateCommand extends BrokerCommand {

  /** Without colons, which some file systems do not allow. */
  private static final DateTimeFormatter NAME =
      DateTimeFormatter.ofPattern("uuuu-MM-dd'T'HH-mm-ss.SSS'Z'").withZone(ZoneOffset.UTC);

  @Parameters(
      paramLabel = "TARGET",
      description = "Folder for backups, created if missing, or s3://BUCKET/PREFIX.")
  private String target = "";

  @Option(
      names = "--rate",
      paramLabel = "MIB",
      defaultValue = "50",
      description = "Maximum copy rate in MiB per second (default: ${DEFAULT-VALUE}).")
  private int rate = 50;

  @Option(
      names = "--quick",
      description = "Do not verify the files that this backup shares with earlier ones.")
  private boolean isQuick;

  @Option(
      names = "--keep",
      paramLabel = "N",
      description =
          "Afterwards, delete all but the latest N backups of this broker (default: keep all).")
  private int keep = Integer.MAX_VALUE;

  @Override
  protected void check() {
    if (keep < 1) {
      throw usageError("--keep must be at least 1");
    }
    if (rate < 1) {
      throw usageError("--rate must be at least 1");
    }
  }

  @Override
  protected void run(BrokerSession session) {
    try {
      create(session, new Backups(BackupTarget.of(target, environment())));
    } catch (IOException e) {
      throw new CommandFailure("cannot create a backup in " + target + ": " + Backups.reason(e), e);
    }
  }

  private void create(BrokerSession session, Backups backups) throws IOException {
    String broker = brokerName(session);
    BrokerCheckpoints all = new BrokerCheckpoints(session);
    Map<CheckpointFile, StoredFile> files = sharedFiles(all, backups);
    Set<CheckpointFile> shared = Set.copyOf(files.keySet());
    while (!files.keySet().containsAll(all.files())) {
      try {
        copyMissing(all, backups, files);
      } catch (CommandFailure failure) {
        if (!all.recover()) {
          throw failure;
        }
      }
    }
    Checkpoint checkpoint = all.first();
    List<QueueInfo> queues = all.queues();
    List<CheckpointFile> missing =
        all.files().stream().filter(file -> !shared.contains(file)).toList();
    Backup backup =
        new Backup(
            NAME.format(Instant.ofEpochMilli(checkpoint.getCreatedAtMs())),
            broker,
            checkpoint.getVersion().getRelease(),
            all.machineVersion(),
            queues.size(),
            queues.stream()
                .mapToLong(
                    queue ->
                        queue.getPending()
                            + queue.getRunning()
                            + queue.getScheduled()
                            + queue.getRetrying())
                .sum(),
            checkpoint.getLogIndex(),
            all.digests(),
            all.files().stream().map(files::get).toList());
    backups.complete(backup);
    print(
        checkpoint,
        "Created backup %s of broker %s (queues: %d, messages: %d) with %d MiB, of which %d MiB were new"
            .formatted(
                backup.id(),
                broker,
                backup.queues(),
                backup.messages(),
                backup.bytes() / CopyProgress.MIB,
                bytesOf(missing) / CopyProgress.MIB));
    backups
        .warningOfAnother(broker)
        .ifPresent(
            warning ->
                err()
                    .println(
                        warning
                            + "If this broker has lost its data, restore that backup. Otherwise, give"
                            + " each broker its own target."));
    backups.readable().stream()
        .map(Backup::id)
        .filter(id -> id.compareTo(backup.id()) > 0)
        .max(String::compareTo)
        .ifPresent(
            later ->
                err()
                    .printf(
                        """
                        Warning: the older backup %s is dated later than this one, so "vez backup restore" will need --backup.
                        The broker's clock is or was wrong. Correct the clock, or delete the future-dated backups.
                        """,
                        later));
    // Feeds the backup metric and its alert.
    setConfig(
        session,
        ConfigView.LATEST_BACKUP,
        Long.toString(TimeUnit.MILLISECONDS.toSeconds(checkpoint.getCreatedAtMs())));
    prune(backups, backup);
  }

  private void copyMissing(
      BrokerCheckpoints all, Backups backups, Map<CheckpointFile, StoredFile> files)
      throws IOException {
    List<CheckpointFile> missing =
        all.files().stream().filter(file -> !files.containsKey(file)).toList();
    try (CopyProgress progress =
        new CopyProgress(bytesOf(missing), rate * CopyProgress.MIB, terminal())) {
      for (CheckpointFile file : missing) {
        LongFunction<ByteString> parts =
            offset -> {
              ByteString part = all.read(file, offset);
              progress.add(part.size());
              return part;
            };
        files.put(file, backups.store(file, () -> new CheckpointStream(file, parts)));
      }
    }
  }

  /** Spares other brokers' backups, because this broker may be the empty successor of one. */
  private void prune(Backups earlier, Backup latest) {
    List<String> obsolete =
        earlier.readable().stream()
            .filter(each -> each.broker().equals(latest.broker()))
            .map(Backup::id)
            .sorted(Comparator.reverseOrder())
            .skip(keep - 1)
            .toList();
    for (String id : obsolete) {
      try {
        boolean hasFreed = earlier.delete(id).isEmpty();
        note(
            "Deleted backup "
                + id
                + (hasFreed ? "" : ", but not its files; run vez backup verify"));
      } catch (IOException e) {
        throw new CommandFailure(
            "cannot delete the old backup " + id + ": " + Backups.reason(e), e);
      }
    }
  }

  /**
   * Returns the name of the broker. The name is part of the state, so it is lost with the broker's
   * data.
   */
  private static String brokerName(BrokerSession session) {
    String name =
        session
            .call(
                VezAdminGrpc.getGetConfigMethod(),
                GetConfigRequest.newBuilder().setKey(ConfigView.BACKUP_BROKER).build())
            .getValue();
    if (name.isEmpty()) {
      name = HexFormat.of().toHexDigits(ThreadLocalRandom.current().nextInt());
      setConfig(session, ConfigView.BACKUP_BROKER, name);
    }
    return name;
  }

  /** Returns the files that need not be copied, because earlier backups contain them intact. */
  private Map<CheckpointFile, StoredFile> sharedFiles(BrokerCheckpoints all, Backups backups) {
    Map<CheckpointFile, StoredFile> shared = new HashMap<>();
    for (CheckpointFile file : all.files()) {
      backups.shared(file).ifPresent(stored -> shared.put(file, stored));
    }
    if (isQuick) {
      return shared;
    }
    try (CopyProgress progress =
        new CopyProgress(bytesOf(shared.keySet()), Long.MAX_VALUE, terminal())) {
      for (Map.Entry<CheckpointFile, StoredFile> each : Map.copyOf(shared).entrySet()) {
        CheckpointFile file = each.getKey();
        Optional<String> problem = backups.problem(each.getValue());
        if (problem.isPresent()) {
          err()
              .printf(
                  "Warning: %s; copying it again. Check the other backups with \"vez backup verify\"%n",
                  problem.get());
          shared.remove(file);
        }
        progress.add(file.getBytes());
        all.keepAlive();
      }
    }
    return shared;
  }

  private static long bytesOf(Collection<CheckpointFile> files) {
    return files.stream().mapToLong(CheckpointFile::getBytes).sum();
  }

  private static void setConfig(BrokerSession session, String key, String value) {
    session.call(
        VezAdminGrpc.getSetConfigMethod(),
        SetConfigRequest.newBuilder().setKey(key).setValue(value).build());
  }
}
