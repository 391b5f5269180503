package dev.vez.adapters.rocksdb;

import static org.assertj.core.api.Assertions.assertThat;

import dev.vez.adapters.rocksdb.database.Durability;
import dev.vez.domain.id.MessagePosition;
import dev.vez.domain.id.QueueId;
import dev.vez.domain.record.Mutation;
import java.nio.file.Path;
import java.util.ArrayList;
import org.assertj.core.data.Percentage;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** Reclaiming frees the disk space of deleted messages without rewriting the others. */
@Timeout(120)
@Tag("extended")
class ReclaimTest {

  private static final long MIB = 1L << 20;
  private static final long FULL = SmallDisk.BYTES * 3 / 4;

  /** Maximum size of an almost empty store. */
  private static final long EMPTY_BYTES_MAX = 4 * MIB;

  private static final QueueId QUEUE = new QueueId(1, 0);
  private static final QueueId OTHER = new QueueId(1, 1);

  @TempDir private Path data;

  @ParameterizedTest
  @CsvSource({"100, WAL", "4194304, WAL", "102400, LOG"})
  void shouldFreeTheSpaceOfConsumedMessages(int payloadBytes, Durability durability) {
    try (var disk = new SmallDisk(data, durability)) {
      int messages = disk.fill(QUEUE, payloadBytes, FULL);
      disk.delete(QUEUE, messages, _ -> true);

      disk.reclaimUntilBelow(EMPTY_BYTES_MAX);
    }
  }

  /**
   * Then half of the entries in each file are deletions, and RocksDB does not compact such files
   * soon.
   */
  @Test
  void shouldFreeTheSpaceOfAQueueThatWasConsumedWhileItWasFilled() {
    try (var disk = new SmallDisk(data, Durability.WAL)) {
      int backlog = disk.fill(QUEUE, 10_240, FULL / 3);
      for (int i = 0; i < backlog; i++) {
        var mutations = new ArrayList<Mutation>(disk.message(QUEUE, backlog + i, 10_240));
        mutations.addAll(disk.deletion(QUEUE, i));
        disk.write(mutations);
      }
      disk.delete(QUEUE, 2 * backlog, number -> number >= backlog);

      disk.reclaimUntilBelow(EMPTY_BYTES_MAX);
    }
  }

  @ParameterizedTest
  @EnumSource
  void shouldEstimateTheSpaceOfEachQueue(Durability durability) {
    try (var disk = new SmallDisk(data, durability)) {
      int messages = disk.fill(QUEUE, 10_240, FULL);
      disk.fill(OTHER, 10_240, MIB);

      assertThat(disk.messageBytes(QUEUE))
          .isCloseTo(messages * 10_240L, Percentage.withPercentage(20));
      // RocksDB may count nothing for a few messages in memory.
      assertThat(disk.messageBytes(OTHER)).isLessThan(4 * MIB);

      disk.delete(QUEUE, messages, _ -> true);
      disk.reclaimUntilBelow(FULL / 2);

      assertThat(disk.messageBytes(QUEUE)).isLessThan(MIB);
    }
  }

  @Test
  void shouldKeepTheMessagesOfOtherQueues() {
    try (var disk = new SmallDisk(data, Durability.WAL)) {
      int kept = disk.fill(OTHER, 10_240, FULL / 3);
      int messages = disk.fill(QUEUE, 10_240, FULL * 2 / 3);
      disk.delete(QUEUE, messages, number -> number % 10 != 0);

      disk.reclaimUntilBelow(FULL / 3 + (FULL * 2 / 3) / 5 + EMPTY_BYTES_MAX);
      for (int number = 0; number < kept; number++) {
        assertThat(disk.store().readPayload(OTHER, new MessagePosition(number, 0))).isPresent();
      }
      for (int number = 0; number < messages; number++) {
        assertThat(disk.store().readPayload(QUEUE, new MessagePosition(number, 0)).isPresent())
            .isEqualTo(number % 10 == 0);
      }
    }
  }

  /** Measured by the number of entries, almost nothing in the files is deleted. */
  @Test
  void shouldFreeTheSpaceOfAFewLargeMessagesAmongManySmallOnes() {
    try (var disk = new SmallDisk(data, Durability.WAL)) {
      int small = disk.fill(OTHER, 10, MIB / 2);
      int large = disk.fill(QUEUE, 4_000_000, FULL / 2);
      disk.delete(QUEUE, large, _ -> true);

      disk.reclaimUntilBelow(2 * EMPTY_BYTES_MAX);
      assertThat(disk.store().readPayload(OTHER, new MessagePosition(small - 1, 0))).isPresent();
    }
  }
}
