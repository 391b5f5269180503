package dev.vez.protos;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.DescriptorProtos.FileDescriptorSet;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;

/** Checks that docs/reference/api.md matches the comments of the protocol. */
class ApiReferenceTest {

  private static final Path DOCUMENT = Path.of("..", "docs", "reference", "api.md");

  @Test
  void shouldSayWhatTheProtocolSays() throws IOException {
    String made = ApiReference.of(descriptors());
    if (System.getProperty("vez.docs").equals("write")) {
      Files.writeString(DOCUMENT, made);
    }

    assertThat(Files.readString(DOCUMENT))
        .as("docs/reference/api.md, which `mvn -pl protos test -Dvez.docs=write` regenerates")
        .isEqualTo(made);
  }

  @Test
  void shouldHaveACommentForEveryServiceAndMethod() throws IOException {
    assertThat(ApiReference.of(descriptors()))
        .contains("## fila.v1.FilaService", "### Enqueue", "### Consume")
        .doesNotContainPattern("### \\w+\n\n`[^`]+` to `[^`]+`\n\n\n");
  }

  private static FileDescriptorSet descriptors() throws IOException {
    try (InputStream in = Files.newInputStream(Path.of(System.getProperty("vez.descriptors")))) {
      return FileDescriptorSet.parseFrom(in);
    }
  }
}
