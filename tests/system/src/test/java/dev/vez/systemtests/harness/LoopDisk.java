package dev.vez.systemtests.harness;

import static org.junit.jupiter.api.Assumptions.abort;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/**
 * An ext4 file system on a loop device, which loses unsynced writes in a simulated power failure.
 * It is shut down without a flush, as in the crash tests of xfstests. Writes that have reached the
 * device are neither torn nor reordered. Not thread-safe.
 */
final class LoopDisk implements AutoCloseable {
  /**
   * Disables periodic journal commits and the implicit flush on rename, which hide missing syncs.
   */
  private static final String OPTIONS = "loop,commit=3600,noauto_da_alloc,noinit_itable";

  /** Calls {@code EXT4_IOC_SHUTDOWN} with {@code EXT4_GOING_FLAGS_NOLOGFLUSH}. */
  private static final String SHUT_DOWN =
      """
      import fcntl, os, struct, sys
      fcntl.ioctl(os.open(sys.argv[1], os.O_RDONLY), 0x8004587D, struct.pack("I", 2))
      """;

  private static final String UNMOUNT_AT_END_OF_INPUT =
      "trap '' HUP INT TERM; cat; umount --lazy \"$0\"";

  private final String image;
  private final String mountPoint;

  /** Unmounts the file system even if the test process is killed. */
  private final Process unmounter;

  /**
   * Mounts an empty file system, whose sparse image is next to the mount point. Aborts the test if
   * the system does not allow it.
   */
  LoopDisk(Path folder) {
    Programs.assumeInstalled("python3");
    image = folder + ".img";
    mountPoint = folder.toString();
    try {
      Files.createDirectories(folder);
      unmounter = new ProcessBuilder("sh", "-c", UNMOUNT_AT_END_OF_INPUT, mountPoint).start();
    } catch (IOException e) {
      throw new UncheckedIOException("Cannot prepare " + folder, e);
    }
    try {
      Programs.run(List.of("/sbin/mkfs.ext4", "-q", "-E", "lazy_journal_init", image, "16G"));
      mount();
    } catch (IllegalStateException | UncheckedIOException e) {
      close();
      abort("needs the right to mount ext4 on a loop device: " + e.getMessage());
    }
  }

  /** Discards all unsynced writes, and recovers the file system. No process may be using it. */
  void losePower() {
    Programs.run(List.of("python3", "-c", SHUT_DOWN, mountPoint));
    Programs.run(List.of("umount", mountPoint));
    mount();
  }

  private void mount() {
    Programs.run(List.of("mount", "-o", OPTIONS, image, mountPoint));
  }

  /** Unmounts the file system, and keeps its image. */
  @Override
  public void close() {
    try {
      unmounter.getOutputStream().close();
    } catch (IOException e) {
      throw new UncheckedIOException("Cannot unmount " + mountPoint, e);
    }
    unmounter.onExit().join();
  }
}
