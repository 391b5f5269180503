package dev.vez.ports.api;

import dev.vez.domain.message.Bytes;
import dev.vez.ports.result.Result;
import java.util.List;
import java.util.concurrent.CompletionStage;

/** Copies of the complete state of the broker, for backups. Only one exists at a time. */
public interface Checkpoints {

  /**
   * A copy of the state as of one log entry.
   *
   * @param id identifies it in {@link #read}
   * @param logIndex log index of the last entry in it
   * @param createdAtMillis when it was created, in milliseconds since the epoch
   * @param digest checksum of the state
   * @param machineVersion the machine version of the state
   */
  record Checkpoint(
      String id,
      long logIndex,
      long createdAtMillis,
      String digest,
      int machineVersion,
      List<File> files) {}

  /**
   * A file of a checkpoint.
   *
   * @param revision files with the same name and revision have the same content
   */
  record File(String name, long bytes, String revision) {}

  /** Replaces the current checkpoint with a new one. */
  CompletionStage<Result<Checkpoint>> create();

  /**
   * Returns the next bytes of a file, at most 1 MiB. Empty at the end of the file.
   *
   * @param offset position of the first byte, 0 or greater
   */
  CompletionStage<Result<Bytes>> read(String id, String file, long offset);
}
