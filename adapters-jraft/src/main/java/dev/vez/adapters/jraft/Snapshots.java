package dev.vez.adapters.jraft;

import com.alipay.sofa.jraft.option.RaftOptions;
import com.alipay.sofa.jraft.option.SnapshotCopierOptions;
import com.alipay.sofa.jraft.storage.snapshot.SnapshotCopier;
import com.alipay.sofa.jraft.storage.snapshot.SnapshotWriter;
import com.alipay.sofa.jraft.storage.snapshot.local.LocalSnapshotStorage;
import dev.vez.ports.consensus.SnapshotCopyMeter;
import dev.vez.ports.peers.PeerTransport;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** JRaft's storage for snapshots, with {@link SnapshotDownload} in place of JRaft's copier. */
final class Snapshots extends LocalSnapshotStorage {

  private static final Logger LOG = LoggerFactory.getLogger(Snapshots.class);

  private final Path received;
  private final PeerTransport peers;
  private final SnapshotCopyMeter meter;
  private volatile @Nullable SnapshotDownload download;

  Snapshots(Path folder, RaftOptions options, PeerTransport peers, SnapshotCopyMeter meter) {
    super(folder.toString(), "", options);
    this.received = folder.resolve("received");
    this.peers = peers;
    this.meter = meter;
  }

  /** Begins a local snapshot. This node has caught up, so it will not resume a download. */
  @Override
  public @Nullable SnapshotWriter create() {
    try {
      keepReceived(Set.of());
    } catch (IOException e) {
      LOG.warn("Could not delete the files of an interrupted snapshot download in {}", received, e);
    }
    return super.create();
  }

  @Override
  public SnapshotCopier startToCopyFrom(String uri, @Nullable SnapshotCopierOptions options) {
    SnapshotDownload started = new SnapshotDownload(uri, this, peers, meter);
    download = started;
    return started;
  }

  /** The directory with the files of an unfinished download. */
  Path receivedFolder() {
    return received;
  }

  /** Interrupts the download in progress, if any. */
  void cancelDownload() {
    SnapshotDownload current = download;
    if (current != null) {
      current.cancel();
    }
  }

  /** Deletes all received files except the given IDs, and returns their directory. */
  Path keepReceived(Set<String> ids) throws IOException {
    Files.createDirectories(received);
    try (Stream<Path> files = Files.list(received)) {
      for (Path file : files.toList()) {
        if (!ids.contains(file.getFileName().toString())) {
          Files.delete(file);
        }
      }
    }
    return received;
  }
}
