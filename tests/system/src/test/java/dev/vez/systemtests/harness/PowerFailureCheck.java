package dev.vez.systemtests.harness;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.stream.Stream;
import org.junit.jupiter.api.Assumptions;

/**
 * Checks that accepted messages survive a power failure. Killing the broker does not show this,
 * because the kernel keeps what a process has written. But Linux reports which pages of a file it
 * has not written to disk yet, so this check depends neither on the broker nor on its libraries.
 */
public final class PowerFailureCheck {

  private static final int PAGE = 4_096;

  private PowerFailureCheck() {}

  /**
   * Enqueues some messages, and expects each to be on disk when it is accepted. Aborts the test if
   * the system does not report unsynced pages, or has the folder in memory.
   *
   * @param dataFolder of a node that must have every accepted message
   */
  public static void run(TestClient client, String queue, Path dataFolder) throws IOException {
    Assumptions.assumeTrue(
        reportsUnsyncedPages(dataFolder), "needs Linux and a file system on a disk");
    for (int i = 0; i < 5; i++) {
      // Logs may divide the payload, but not each of these words.
      String word = UUID.randomUUID().toString();
      client
          .enqueue(queue, Map.of(), ByteString.copyFromUtf8(word.repeat(10 * PAGE / word.length())))
          .toCompletableFuture()
          .join();
      assertThat(isSynced(word, dataFolder)).as("message %d is on disk", i).isTrue();
    }
  }

  private static boolean reportsUnsyncedPages(Path folder) throws IOException {
    Path file = folder.resolve("probe");
    try (FileChannel channel =
        FileChannel.open(file, StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE)) {
      channel.write(ByteBuffer.allocate(PAGE));
      boolean isReported = Files.exists(Path.of("/proc/self/smaps")) && !isSynced(file, 0);
      channel.force(false);
      return isReported && isSynced(file, 0);
    } finally {
      Files.delete(file);
    }
  }

  private static boolean isSynced(String word, Path folder) throws IOException {
    List<Path> files;
    try (Stream<Path> all = Files.walk(folder)) {
      files = all.filter(Files::isRegularFile).toList();
    }
    for (Path file : files) {
      try {
        String content = Files.readString(file, StandardCharsets.ISO_8859_1);
        int first = content.indexOf(word);
        // Other data may follow on the last page, and not be synced yet.
        if (first >= 0 && isSynced(file, (first + content.lastIndexOf(word)) / 2)) {
          return true;
        }
      } catch (NoSuchFileException deleted) {
        // The broker deletes files that it no longer needs.
      }
    }
    return false;
  }

  private static boolean isSynced(Path file, long offset) throws IOException {
    try (FileChannel channel = FileChannel.open(file);
        Arena arena = Arena.ofConfined()) {
      MemorySegment page =
          channel.map(FileChannel.MapMode.READ_ONLY, offset / PAGE * PAGE, PAGE, arena);
      byte _ = page.get(ValueLayout.JAVA_BYTE, 0); // Only pages that were accessed are reported.
      String start = Long.toHexString(page.address()) + "-";
      return Files.readAllLines(Path.of("/proc/self/smaps")).stream()
          .dropWhile(line -> !line.startsWith(start))
          .takeWhile(line -> !line.startsWith("VmFlags:"))
          .filter(line -> line.matches("(Shared|Private)_Dirty:.*"))
          .allMatch(line -> line.matches(".*\\s0 kB"));
    }
  }
}
