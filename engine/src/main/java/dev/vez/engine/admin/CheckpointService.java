package dev.vez.engine.admin;

import dev.vez.domain.message.Bytes;
import dev.vez.engine.admission.AdminCalls;
import dev.vez.engine.delivery.QueueRuntime;
import dev.vez.engine.group.ReplicaState;
import dev.vez.ports.api.Checkpoints;
import dev.vez.ports.result.Rejection;
import dev.vez.ports.result.Result;
import dev.vez.ports.runtime.Clock;
import dev.vez.ports.runtime.SerialExecutor;
import dev.vez.ports.runtime.Timers;
import dev.vez.ports.storage.DamagedStoreException;
import dev.vez.ports.storage.StateStoreFactory;
import dev.vez.ports.storage.StoreException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.SeekableByteChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Creates a checkpoint of the store for a backup, and reads its files. */
public final class CheckpointService implements Checkpoints {

  private static final int PART_BYTES = 1 << 20;

  /** How long a checkpoint is kept after its last read. A checkpoint pins deleted files on disk. */
  private static final long KEPT_NANOS = TimeUnit.MINUTES.toNanos(10);

  private final AdminCalls calls;
  private final QueueRuntime group;
  private final StateStoreFactory stores;
  private final Path folder;
  private final Clock clock;
  private final Timers timers;
  private final SerialExecutor executor;

  // Only accessed by the executor.
  private @Nullable Checkpoint current;
  private long lastReadNanos;

  public CheckpointService(
      AdminCalls calls,
      QueueRuntime group,
      StateStoreFactory stores,
      Clock clock,
      Timers timers,
      SerialExecutor executor) {
    this.calls = calls;
    this.group = group;
    this.stores = stores;
    this.folder = stores.checkpoints().resolve(Integer.toString(group.id().number()));
    this.clock = clock;
    this.timers = timers;
    this.executor = executor;
  }

  @Override
  public CompletionStage<Result<Checkpoint>> create() {
    return calls.admit(null, answer -> executor.execute(() -> answering(answer, this::create)));
  }

  @Override
  public CompletionStage<Result<Bytes>> read(String id, String file, long offset) {
    return calls.admit(
        null,
        answer -> executor.execute(() -> answering(answer, to -> read(id, file, offset, to))));
  }

  private void create(CompletableFuture<Result<Checkpoint>> answer) throws IOException {
    delete();
    Files.createDirectories(folder);
    String id = Long.toString(clock.wallMillis());
    Path copy = folder.resolve(id);
    CompletionStage<Void> _ =
        group
            .replica()
            .checkpoint(copy)
            .handle(
                (state, failure) -> {
                  executor.execute(
                      () ->
                          answering(
                              answer,
                              to -> {
                                if (failure != null) {
                                  to.complete(Result.rejected(failed(failure)));
                                } else {
                                  to.complete(Result.accepted(created(id, copy, state)));
                                }
                              }));
                  return null;
                });
  }

  private Checkpoint created(String id, Path copy, ReplicaState state) throws IOException {
    try (Stream<Path> files = Files.list(copy)) {
      Checkpoint created =
          new Checkpoint(
              id,
              state.appliedIndex(),
              clock.wallMillis(),
              state.digest().toString(),
              state.machineVersion(),
              files.sorted().map(file -> describe(id, file)).toList());
      current = created;
      lastReadNanos = clock.monotonicNanos();
      deleteWhenUnused(id, KEPT_NANOS);
      return created;
    }
  }

  /** Only tables are shared with other checkpoints. RocksDB never changes them. */
  private static File describe(String id, Path file) {
    try {
      String name = file.getFileName().toString();
      FileTime written = Files.getLastModifiedTime(file);
      return new File(
          name,
          Files.size(file),
          name.endsWith(".sst") ? Long.toString(written.to(TimeUnit.NANOSECONDS)) : id);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private void read(String id, String file, long offset, CompletableFuture<Result<Bytes>> answer)
      throws IOException {
    Checkpoint open = current;
    if (open == null || !open.id().equals(id)) {
      answer.complete(
          Result.rejected(
              new Rejection.InvalidArgument(
                  "id",
                  "the checkpoint no longer exists: another backup has started, or the leader has"
                      + " changed")));
      return;
    }
    if (open.files().stream().noneMatch(each -> each.name().equals(file)) || offset < 0) {
      answer.complete(
          Result.rejected(
              new Rejection.InvalidArgument("file", "no such file or offset in the checkpoint")));
      return;
    }
    lastReadNanos = clock.monotonicNanos();
    Path path = folder.resolve(id).resolve(file);
    if (offset == 0) {
      // A copy of a damaged file would look intact until somebody tries to restore it.
      stores.verify(path);
    }
    try (SeekableByteChannel channel = Files.newByteChannel(path)) {
      long left = Math.max(0, channel.size() - offset);
      ByteBuffer part = ByteBuffer.allocate((int) Math.min(PART_BYTES, left));
      channel.position(offset);
      while (part.hasRemaining() && channel.read(part) >= 0) {
        // Keep reading.
      }
      answer.complete(Result.accepted(Bytes.wrap(part.array(), 0, part.position())));
    }
  }

  private void deleteWhenUnused(String id, long afterNanos) {
    timers.schedule(
        afterNanos,
        () ->
            executor.execute(
                () -> {
                  Checkpoint open = current;
                  if (open == null || !open.id().equals(id)) {
                    return;
                  }
                  long leftNanos = lastReadNanos + KEPT_NANOS - clock.monotonicNanos();
                  if (leftNanos > 0) {
                    deleteWhenUnused(id, leftNanos);
                  } else {
                    delete();
                  }
                }));
  }

  /** Deletes the checkpoint, and any leftovers of an interrupted one. */
  private void delete() {
    current = null;
    try {
      if (Files.exists(folder)) {
        List<Path> deepestFirst;
        try (Stream<Path> all = Files.walk(folder)) {
          deepestFirst = all.sorted(Comparator.reverseOrder()).toList();
        }
        for (Path each : deepestFirst) {
          Files.delete(each);
        }
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Part of a call that reads or writes files. */
  private interface FileTask<T> {
    void run(CompletableFuture<Result<T>> answer) throws IOException;
  }

  private static <T> void answering(CompletableFuture<Result<T>> answer, FileTask<T> task) {
    try {
      task.run(answer);
    } catch (DamagedStoreException e) {
      answer.complete(
          Result.rejected(
              new Rejection.NodeFailed(
                  "its store is damaged, so a backup could not be restored. "
                      + e.getMessage()
                      + ": see docs/operations/recovery.md")));
    } catch (IOException | UncheckedIOException | StoreException e) {
      answer.complete(Result.rejected(failed(e)));
    }
  }

  private static Rejection failed(Throwable cause) {
    return new Rejection.NodeFailed("the checkpoint failed: " + cause.getMessage());
  }
}
