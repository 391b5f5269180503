package dev.vez.protos;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.DescriptorProtos.FileDescriptorSet;
import dev.vez.protos.vez.v1.ErrorReason;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/** Checks that the documentation matches the protocol and its comments. */
class ApiReferenceTest {

  private static final Path DOCS = Path.of("..", "docs");

  /** A name in the first column of a table. */
  private static final Pattern REASON = Pattern.compile("(?<=\\| `|`, `)[A-Z_]+(?=`[^|\\n]*\\| )");

  @Test
  void shouldSayWhatTheProtocolSays() throws IOException {
    for (Map.Entry<String, String> page : ApiReference.of(descriptors()).entrySet()) {
      Path file = DOCS.resolve("reference/grpc").resolve(page.getKey());
      if (System.getProperty("vez.docs").equals("write")) {
        Files.writeString(file, page.getValue());
      }

      assertThat(Files.readString(file))
          .as("%s, which `mvn -pl protos test -Dvez.docs=write` regenerates", file)
          .isEqualTo(page.getValue());
    }
  }

  @Test
  void shouldHaveACommentForEveryServiceAndMethod() throws IOException {
    assertThat(String.join("", ApiReference.of(descriptors()).values()))
        .contains("# fila.v1.FilaService", "### Enqueue", "### Consume")
        .doesNotContainPattern("(?m)^# .+\n\n\n")
        .doesNotContainPattern("### \\w+\n\n.+ → .+\n\n\n");
  }

  @Test
  void shouldAdviseOnEveryErrorReason() throws IOException {
    String page = Files.readString(DOCS.resolve("operations/errors.md"));

    assertThat(REASON.matcher(page).results().map(MatchResult::group))
        .as("the reasons in docs/operations/errors.md")
        .containsExactlyInAnyOrderElementsOf(
            ErrorReason.getDescriptor().getValues().stream()
                .filter(reason -> reason.getNumber() != 0)
                .map(reason -> reason.getName())
                .toList());
  }

  private static FileDescriptorSet descriptors() throws IOException {
    try (InputStream in = Files.newInputStream(Path.of(System.getProperty("vez.descriptors")))) {
      return FileDescriptorSet.parseFrom(in);
    }
  }
}
