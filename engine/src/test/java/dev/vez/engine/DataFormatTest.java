package dev.vez.engine;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.vez.domain.codec.RecordCodec;
import dev.vez.domain.id.QueueId;
import dev.vez.domain.statemachine.Proposal;
import dev.vez.engine.codec.LogEntryCodec;
import dev.vez.engine.codec.SampleCommands;
import dev.vez.ports.storage.SampleRecords;
import java.util.zip.CRC32C;
import org.junit.jupiter.api.Test;

class DataFormatTest {

  private static final QueueId QUEUE = new QueueId(3, 1);

  /** Adjust this instead of the ID if only the samples change, so that data folders stay valid. */
  private static final long SAMPLES_CORRECTION = 0x43b8d8e4L;

  @Test
  void shouldChangeWithTheFormatOfRecordsAndLogEntries() {
    RecordCodec codec = new RecordCodec();
    CRC32C checksum = new CRC32C();
    SampleRecords.ofEveryForm(QUEUE)
        .forEach(
            record -> {
              checksum.update(record.key().type().name().getBytes(UTF_8));
              checksum.update(codec.encode(record).toByteArray());
            });
    checksum.update(LogEntryCodec.encode(new Proposal(1, 2, 3, SampleCommands.all())));

    assertThat(DataFormat.ID)
        .as("set DataFormat.ID to this value, so that nodes recognise older data folders")
        .isEqualTo(Long.toHexString(checksum.getValue() ^ SAMPLES_CORRECTION));
  }
}
