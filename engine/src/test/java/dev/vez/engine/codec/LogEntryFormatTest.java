package dev.vez.engine.codec;

import static org.assertj.core.api.Assertions.assertThat;

import dev.vez.domain.command.Command;
import dev.vez.domain.statemachine.Proposal;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.List;
import org.junit.jupiter.api.Test;

/**
 * Raft logs contain these bytes, and nodes of different releases exchange them. Lines may be added
 * to the file, but a change of an existing line breaks upgrades.
 */
class LogEntryFormatTest {

  private static final Path FORMAT = Path.of("src/test/resources/log-entries.txt");

  @Test
  void shouldEncodeCommandsAsEarlierReleasesDid() throws IOException {
    assertThat(SampleCommands.all().stream().map(LogEntryFormatTest::describe))
        .containsExactlyInAnyOrderElementsOf(Files.readAllLines(FORMAT));
  }

  private static String describe(Command command) {
    byte[] entry = LogEntryCodec.encode(new Proposal(1, 2, 3, List.of(command)));
    return command.getClass().getSimpleName() + " " + HexFormat.of().formatHex(entry);
  }
}
