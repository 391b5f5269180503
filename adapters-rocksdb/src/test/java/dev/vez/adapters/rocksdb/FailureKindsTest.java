package dev.vez.adapters.rocksdb;

import static org.assertj.core.api.Assertions.assertThat;

import dev.vez.adapters.rocksdb.database.FailureClassifier;
import dev.vez.adapters.rocksdb.folder.DamageFile;
import java.nio.file.Path;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.rocksdb.RocksDBException;
import org.rocksdb.Status;

/** Only damaged data makes a node replace its store, so other failures must not look like it. */
class FailureKindsTest {

  @TempDir private Path folder;

  @ParameterizedTest
  @CsvSource({
    "true, While pread offset 0 len 4096: /data/7.sst: Input/output error",
    "true, While open a file for random read: /data/7.sst: No such file or directory",
    "false, While appending to file: /data/7.log: Input/output error",
    "false, While fdatasync: /data/7.log: Input/output error",
    "false, While appending to file: /data/7.log: No space left on device"
  })
  void shouldCountOnlyUnreadableDataAsDamage(boolean isDamage, String message) {
    var failure =
        new RocksDBException(
            "IO error: " + message, new Status(Status.Code.IOError, Status.SubCode.None, message));

    var _ = new FailStop("The store", new DamageFile(folder)).fail("it failed", failure);

    assertThat(FailureClassifier.isDamage(failure)).isEqualTo(isDamage);
    assertThat(folder.resolve("damage").toFile().exists()).isEqualTo(isDamage);
  }
}
