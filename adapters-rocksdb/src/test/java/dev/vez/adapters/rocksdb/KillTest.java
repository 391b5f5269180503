package dev.vez.adapters.rocksdb;

import static org.assertj.core.api.Assertions.assertThat;

import dev.vez.adapters.rocksdb.database.Durability;
import dev.vez.domain.record.PayloadRecord;
import dev.vez.domain.record.RecordKey;
import java.io.BufferedReader;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Synced entries survive when the process is killed during a write, and no files accumulate. */
@Execution(ExecutionMode.CONCURRENT)
@Tag("ci")
class KillTest {

  private static final int KILLS = 3;
  private static final int ENTRIES_BEFORE_KILL = 200;

  @TempDir private Path folder;

  @ParameterizedTest
  @EnumSource(Durability.class)
  void shouldKeepWhatWasSyncedBeforeTheKill(Durability durability) throws Exception {
    // given
    Path data = folder.resolve("data");
    Path temporary = Files.createDirectory(folder.resolve("tmp"));
    long index = 0;

    for (int kill = 0; kill < KILLS; kill++) {
      // when
      long synced = writeUntilKilled(index + ENTRIES_BEFORE_KILL, data, temporary, durability);

      // then
      index = wholeEntries(data, durability);
      assertThat(index).isGreaterThanOrEqualTo(synced);
    }
    try (var left = Files.list(temporary)) {
      assertThat(left).isEmpty();
    }
  }

  /** Returns the last index that the process has reported as synced. */
  private static long writeUntilKilled(
      long atLeast, Path data, Path temporary, Durability durability)
      throws IOException, InterruptedException {
    var process =
        new ProcessBuilder(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-XX:TieredStopAtLevel=1",
                "-XX:+UseSerialGC",
                "--enable-native-access=ALL-UNNAMED",
                "--sun-misc-unsafe-memory-access=allow",
                "-Djava.io.tmpdir=" + temporary,
                "-cp",
                System.getProperty("java.class.path"),
                KilledWriter.class.getName(),
                data.toString(),
                TestStores.LIBRARY_FOLDER.toString(),
                durability.name())
            .redirectError(ProcessBuilder.Redirect.INHERIT)
            .start();
    try (var lines = process.inputReader()) {
      long synced = 0;
      while (synced < atLeast) {
        synced = next(lines);
      }
      process.destroyForcibly();
      assertThat(process.waitFor(30, TimeUnit.SECONDS)).isTrue();
      return synced;
    } finally {
      process.destroyForcibly();
    }
  }

  private static long next(BufferedReader lines) throws IOException {
    String line = lines.readLine();
    assertThat(line).as("what the writer says").isNotNull();
    return Long.parseLong(line);
  }

  /** Opens the store and returns its position. Checks that all entries up to it exist. */
  private static long wholeEntries(Path data, Durability durability) {
    try (var stores = TestStores.open(data, durability);
        var store = stores.open(KilledWriter.GROUP)) {
      var expected = new AtomicLong();
      store.scan(
          RecordKey.Type.PAYLOAD,
          record ->
              assertThat(((PayloadRecord) record).published().index())
                  .isEqualTo(expected.incrementAndGet()));
      assertThat(store.applied().index()).isEqualTo(expected.get());
      return expected.get();
    }
  }
}
