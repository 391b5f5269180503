package dev.vez.adapters.jraft;

import static com.alipay.sofa.jraft.storage.snapshot.Snapshot.JRAFT_SNAPSHOT_META_FILE;
import static com.alipay.sofa.jraft.storage.snapshot.Snapshot.REMOTE_SNAPSHOT_URI_SCHEME;
import static dev.vez.adapters.jraft.JraftProcess.SNAPSHOT_PART_BYTES;
import static java.util.stream.Collectors.toSet;

import com.alipay.sofa.jraft.entity.LocalStorageOutter.LocalSnapshotPbMeta;
import com.alipay.sofa.jraft.error.RaftError;
import com.alipay.sofa.jraft.rpc.RpcRequests.GetFileRequest;
import com.alipay.sofa.jraft.rpc.RpcRequests.GetFileResponse;
import com.alipay.sofa.jraft.storage.snapshot.SnapshotCopier;
import com.alipay.sofa.jraft.storage.snapshot.SnapshotReader;
import com.alipay.sofa.jraft.storage.snapshot.SnapshotWriter;
import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import dev.vez.ports.consensus.SnapshotCopyMeter;
import dev.vez.ports.peers.PeerResponse;
import dev.vez.ports.peers.PeerTransport;
import dev.vez.ports.peers.PeerTransport.Lane;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One attempt to download the leader's snapshot. JRaft's own copier waits for each chunk before it
 * asks for the next, reports no progress, and deletes everything after an interruption.
 *
 * <p>A file is stored under its {@linkplain SnapshotFile#id ID} once it is complete and synced, and
 * the next attempt skips it. The files become a snapshot only when all have arrived.
 */
final class SnapshotDownload extends SnapshotCopier {

  private static final Logger LOG = LoggerFactory.getLogger(SnapshotDownload.class);

  private static final int PARTS_IN_FLIGHT = 8;
  private static final long PART_TIMEOUT_MILLIS = 30_000;

  /** Pause after a failure. The leader would start the next attempt at once. */
  private static final long RETRY_MILLIS = 1_000;

  private final String uri;
  private final Snapshots storage;
  private final PeerTransport peers;
  private final SnapshotCopyMeter meter;
  private final CompletableFuture<Boolean> cancelled = new CompletableFuture<>();
  private @Nullable SnapshotReader reader;

  /**
   * @param uri {@code remote://ENDPOINT/READER}, from the leader's request
   */
  SnapshotDownload(String uri, Snapshots storage, PeerTransport peers, SnapshotCopyMeter meter) {
    this.uri = uri;
    this.storage = storage;
    this.peers = peers;
    this.meter = meter;
  }

  /** Does nothing, because the download runs in {@link #join}. */
  @Override
  public void start() {}

  /** Copies the snapshot. JRaft calls this once, and then reads the status of this object. */
  @Override
  public void join() {
    try {
      downloadAll();
      reader = storage.open();
    } catch (IOException e) {
      // With this code, JRaft stops the replica.
      setError(RaftError.EIO, "Could not store the leader's snapshot: %s", e);
    } catch (RuntimeException e) {
      setError(RaftError.ECANCELED, "%s", e);
      LOG.warn(
          "Snapshot download interrupted; keeping completed files in {}: {}",
          storage.receivedFolder(),
          e.getMessage());
      cancelled.completeOnTimeout(true, RETRY_MILLIS, TimeUnit.MILLISECONDS).join();
    } finally {
      if (reader == null) {
        meter.end();
      }
    }
  }

  private void downloadAll() throws IOException {
    LocalSnapshotPbMeta contents = contents();
    List<SnapshotFile> files = contents.getFilesList().stream().map(SnapshotFile::of).toList();
    Path folder = storage.keepReceived(files.stream().map(SnapshotFile::id).collect(toSet()));
    List<SnapshotFile> missing =
        files.stream().filter(file -> !file.isCompleteAt(folder.resolve(file.id()))).toList();
    meter.begin(bytes(files), bytes(files) - bytes(missing));
    for (SnapshotFile file : missing) {
      Path partial = folder.resolve("partial");
      download(file, partial);
      SnapshotFolder.sync(partial);
      Files.move(partial, folder.resolve(file.id()), StandardCopyOption.ATOMIC_MOVE);
    }
    publish(contents, files, folder);
  }

  private static long bytes(List<SnapshotFile> files) {
    return files.stream().mapToLong(SnapshotFile::size).sum();
  }

  private LocalSnapshotPbMeta contents() {
    try {
      return LocalSnapshotPbMeta.parseFrom(
          await(ask(JRAFT_SNAPSHOT_META_FILE, 0, Integer.MAX_VALUE)));
    } catch (InvalidProtocolBufferException e) {
      throw new IllegalStateException("the leader sent an invalid file list", e);
    }
  }

  private void download(SnapshotFile file, Path target) throws IOException {
    Queue<CompletableFuture<PeerResponse>> parts = new ArrayDeque<>();
    long asked = 0;
    try (OutputStream out = Files.newOutputStream(target)) {
      for (long offset = 0; offset < file.size(); offset += SNAPSHOT_PART_BYTES) {
        while (asked < file.size() && parts.size() < PARTS_IN_FLIGHT) {
          parts.add(ask(file.name(), asked, SNAPSHOT_PART_BYTES));
          asked += SNAPSHOT_PART_BYTES;
        }
        ByteString part = await(parts.remove());
        if (part.size() != Math.min(SNAPSHOT_PART_BYTES, file.size() - offset)) {
          throw new IllegalStateException(
              "the leader's file " + file.name() + " does not have " + file.size() + " bytes");
        }
        part.writeTo(out);
        LockSupport.parkNanos(meter.received(part.size()));
      }
    }
  }

  /** Makes the files the latest snapshot. */
  private void publish(LocalSnapshotPbMeta contents, List<SnapshotFile> files, Path folder)
      throws IOException {
    SnapshotWriter writer = storage.create(/* fromEmpty= */ true);
    if (writer == null) {
      throw new IOException("JRaft could not create a snapshot");
    }
    Path root = Path.of(writer.getPath());
    for (SnapshotFile file : files) {
      Path target = root.resolve(file.name());
      Files.createDirectories(target.resolveSibling(""));
      Files.move(folder.resolve(file.id()), target, StandardCopyOption.ATOMIC_MOVE);
      writer.addFile(file.name(), file.meta());
    }
    SnapshotFolder.syncFolders(root);
    writer.saveMeta(contents.getMeta());
    writer.close(); // Not after a failure: closing is what publishes the snapshot.
  }

  private CompletableFuture<PeerResponse> ask(String file, long offset, long bytes) {
    int slash = uri.lastIndexOf('/');
    GetFileRequest request =
        GetFileRequest.newBuilder()
            .setReaderId(Long.parseLong(uri.substring(slash + 1)))
            .setFilename(file)
            .setOffset(offset)
            .setCount(bytes)
            .setReadPartly(true)
            .build();
    String leader = Members.address(uri.substring(REMOTE_SNAPSHOT_URI_SCHEME.length(), slash));
    return peers
        .ask(leader, Lane.ENTRIES, RpcMessage.encode(request), PART_TIMEOUT_MILLIS)
        .toCompletableFuture();
  }

  private ByteString await(CompletableFuture<PeerResponse> asked) {
    CompletableFuture.anyOf(cancelled, asked).join();
    if (cancelled.isDone()) {
      throw new IllegalStateException(
          "the leader changed or started over, or this node is stopping");
    }
    PeerResponse response = asked.join();
    Object answer =
        response instanceof PeerResponse.Answered(var bytes) ? RpcMessage.decode(bytes) : response;
    if (answer instanceof GetFileResponse part && part.getErrorResponse().getErrorCode() == 0) {
      return part.getData();
    }
    throw new IllegalStateException(
        "the leader did not send a file: " + answer.toString().replaceAll("\\s+", " "));
  }

  @Override
  public void cancel() {
    cancelled.complete(true);
  }

  @Override
  public void close() {
    cancel();
  }

  @Override
  public @Nullable SnapshotReader getReader() {
    return reader;
  }
}
