package dev.vez.engine.codec;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.vez.domain.command.Command;
import dev.vez.domain.command.PublishMessages;
import dev.vez.domain.command.Tick;
import dev.vez.domain.id.MessageId;
import dev.vez.domain.id.QueueId;
import dev.vez.domain.message.Bytes;
import dev.vez.domain.message.NewMessage;
import dev.vez.domain.statemachine.Proposal;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class LogEntryCodecTest {

  @Test
  void shouldReadWhatItWrote() {
    Proposal all = new Proposal(1, 2, Long.MAX_VALUE, SampleCommands.all());

    assertThat(LogEntryCodec.decode(LogEntryCodec.encode(all))).isEqualTo(all);
    for (Command command : SampleCommands.all()) {
      assertThat(LogEntryCodec.decodeCommand(LogEntryCodec.encodeCommand(command)))
          .isEqualTo(command);
    }
  }

  @Test
  void shouldBeTriedOnEveryCommand() {
    assertThat(SampleCommands.all().stream().<Class<?>>map(Command::getClass).distinct())
        .containsExactlyInAnyOrderElementsOf(kinds(Command.class).toList());
  }

  private static Stream<Class<?>> kinds(Class<?> type) {
    return type.isSealed()
        ? Arrays.stream(type.getPermittedSubclasses()).flatMap(LogEntryCodecTest::kinds)
        : Stream.of(type);
  }

  @Test
  void shouldShareThePayloadWithTheEntry() {
    NewMessage message =
        new NewMessage(new MessageId(1, 2), "key", 1, List.of(), 0, Bytes.wrap(new byte[10_000]));
    byte[] entry =
        LogEntryCodec.encode(
            new Proposal(
                1, 1, 1, List.of(new PublishMessages(new QueueId(1, 0), List.of(message)))));

    Proposal decoded = LogEntryCodec.decode(entry);

    PublishMessages publish = (PublishMessages) decoded.commands().getFirst();
    assertThat(publish.messages().getFirst().payload().array()).isSameAs(entry);
  }

  @Test
  void shouldRefuseAnotherFormat() {
    byte[] entry = LogEntryCodec.encode(new Proposal(1, 1, 1, List.of()));
    entry[0] = 2;

    assertThatThrownBy(() -> LogEntryCodec.decode(entry))
        .isInstanceOf(IllegalStateException.class)
        .hasMessageContaining("format 1")
        .hasMessageContaining("format 2");
  }

  /** A node must never apply an entry that it understands only in part. */
  @ParameterizedTest
  @CsvSource({
    "0a020803, true", // a tick
    "0a03088f01, false", // an unknown command
    "0a0408031001, false", // a tick with a field that must not be ignored
    "0a0408031801, true", // a tick with a field that may be ignored
    "0a0208031001, false", // another unknown field of the entry
  })
  void shouldRefuseWhatItDoesNotKnow(String commands, boolean isKnown) {
    byte[] fields = HexFormat.of().parseHex(commands);
    byte[] header = Arrays.copyOf(LogEntryCodec.encode(new Proposal(1, 1, 1, List.of())), 25);
    byte[] entry =
        ByteBuffer.allocate(header.length + 4 + fields.length)
            .put(header)
            .putInt(fields.length)
            .put(fields)
            .array();

    if (isKnown) {
      assertThat(LogEntryCodec.decode(entry).commands()).containsExactly(new Tick());
    } else {
      assertThatThrownBy(() -> LogEntryCodec.decode(entry))
          .isInstanceOf(IllegalStateException.class);
    }
  }

  @Test
  void shouldRefuseATornEntry() {
    byte[] entry = LogEntryCodec.encode(new Proposal(1, 1, 1, SampleCommands.all()));

    for (int length = 0; length < entry.length; length++) {
      byte[] torn = Arrays.copyOf(entry, length);
      assertThatThrownBy(() -> LogEntryCodec.decode(torn))
          .isInstanceOf(IllegalStateException.class);
    }
  }
}
