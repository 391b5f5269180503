package dev.vez.cli.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import dev.vez.protos.vez.v1.CheckpointFile;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import org.junit.jupiter.api.Test;

final class CheckpointStreamTest {

  private static final ByteString CONTENT = ByteString.copyFromUtf8("0123456789");

  @Test
  void shouldReadAllParts() throws IOException {
    try (InputStream stream = open(CONTENT.size())) {
      assertThat(stream.read()).isEqualTo('0');
      assertThat(stream.readAllBytes()).asString().isEqualTo("123456789");
      assertThat(stream.read()).isEqualTo(-1);
    }
  }

  /** A file that is too short must not become part of a backup. */
  @Test
  void shouldFailIfTheFileIsTooShort() throws IOException {
    try (InputStream stream = open(CONTENT.size() + 1)) {
      assertThatThrownBy(stream::readAllBytes)
          .isInstanceOf(EOFException.class)
          .hasMessage("expected 11 bytes of 1.sst, but got 10");
    }
  }

  private static InputStream open(long bytes) {
    return new CheckpointStream(
        CheckpointFile.newBuilder().setName("1.sst").setBytes(bytes).build(),
        at -> CONTENT.substring((int) at, Math.min((int) at + 4, CONTENT.size())));
  }
}
