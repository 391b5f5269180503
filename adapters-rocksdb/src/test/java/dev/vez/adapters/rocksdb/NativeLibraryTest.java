package dev.vez.adapters.rocksdb;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The native library is extracted once and then reused. */
class NativeLibraryTest {

  @TempDir private Path folder;

  @Test
  void shouldExtractItOnce() throws IOException {
    Path file = NativeLibrary.extract(folder);
    var extracted = Files.getLastModifiedTime(file);

    assertThat(NativeLibrary.extract(folder)).isEqualTo(file);

    assertThat(Files.getLastModifiedTime(file)).isEqualTo(extracted);
    assertThat(folder).isDirectoryContaining(file::equals);
  }

  /** It may also be that of another version. */
  @Test
  void shouldExtractItAgainIfItIsDamaged() throws IOException {
    Path file = NativeLibrary.extract(folder);
    byte[] intact = Files.readAllBytes(file);
    StoreFiles.flipBit(file, intact.length / 2);

    NativeLibrary.extract(folder);

    assertThat(Arrays.mismatch(Files.readAllBytes(file), intact)).isEqualTo(-1);
  }
}
