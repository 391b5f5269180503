package dev.vez.app.server;

import dev.vez.app.runtime.DiskSpace;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Disk space reserved for starting on a full disk, since even opening a store for reading needs
 * some. A file in the data folder holds the space at all times, because the broker may crash. A
 * start on a full disk frees half of the file, which leaves room for another start after a crash.
 */
final class StartupDiskReserve {

  private static final Logger LOG = LoggerFactory.getLogger(StartupDiskReserve.class);

  private static final int PART_BYTES = 1 << 20;
  private static final long BYTES = 64L * PART_BYTES;

  private StartupDiskReserve() {}

  /** Prepares a start: frees space if the disk is full. Only logs failures. */
  static void use(Path folder) {
    try (FileChannel file = open(folder)) {
      long usable = Files.getFileStore(folder).getUsableSpace();
      if (usable >= 2 * BYTES) {
        restore(folder);
      } else if (usable < BYTES) {
        LOG.warn(
            "The disk of {} is full: using {} MiB of reserved space to start. Free up disk space",
            folder,
            file.size() / 2 / PART_BYTES);
        file.truncate(file.size() / 2);
      }
    } catch (IOException e) {
      LOG.warn("Cannot use the disk space reserved in {}", folder, e);
    }
  }

  /** Reserves the space, or as much of it as there is. */
  static void restore(Path folder) {
    try (FileChannel file = open(folder)) {
      ByteBuffer zeros = ByteBuffer.allocate(PART_BYTES);
      while (file.size() < BYTES) {
        file.write(zeros.clear(), file.size());
      }
    } catch (IOException full) {
      LOG.warn("Cannot reserve disk space for the next start: {}", full.toString());
    }
  }

  private static FileChannel open(Path folder) throws IOException {
    return FileChannel.open(
        folder.resolve(DiskSpace.START_RESERVE),
        StandardOpenOption.CREATE,
        StandardOpenOption.WRITE);
  }
}
