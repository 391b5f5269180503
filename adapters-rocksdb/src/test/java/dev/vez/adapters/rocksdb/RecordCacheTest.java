package dev.vez.adapters.rocksdb;

import static org.assertj.core.api.Assertions.assertThat;

import dev.vez.adapters.rocksdb.database.Durability;
import dev.vez.domain.id.MessageId;
import dev.vez.domain.id.MessagePosition;
import dev.vez.domain.id.QueueId;
import dev.vez.domain.message.MessageMetadata;
import dev.vez.domain.message.Place;
import dev.vez.domain.message.RowKind;
import dev.vez.domain.record.JobDetails;
import dev.vez.domain.record.JobRecord;
import dev.vez.domain.record.LaneMessageRecord;
import dev.vez.domain.record.LaneRecord;
import dev.vez.domain.record.Mutation;
import dev.vez.domain.record.Mutation.Put;
import dev.vez.domain.record.Mutation.Remove;
import dev.vez.domain.record.RecordKey.OfJob;
import dev.vez.domain.record.RecordKey.OfLane;
import dev.vez.domain.record.RecordKey.OfLaneMessage;
import dev.vez.ports.storage.AppliedPosition;
import dev.vez.ports.storage.RecordImage;
import dev.vez.ports.storage.StoreWrite;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The cache of lanes and jobs never changes what a store returns. */
class RecordCacheTest {

  private static final QueueId QUEUE = new QueueId(1, 0);
  private static final MessageId ID = new MessageId(1, 1);
  private static final String TENANT = "a";
  private static final int POSITIONS = 24;

  private final Random random = new Random(1);

  @TempDir private Path folder;

  @Test
  void shouldReadWhatWasWrittenInAnyOrder() {
    compareWithModel(3_000);
  }

  @Test
  @Tag("extended")
  void shouldReadWhatWasWrittenInALongRun() {
    compareWithModel(20_000);
  }

  private void compareWithModel(int steps) {
    var model = new RecordImage();
    try (var stores = TestStores.open(folder, Durability.LOG);
        var store = stores.open(1)) {
      for (int step = 1; step <= steps; step++) {
        var write = new StoreWrite(new AppliedPosition(step, 1), List.of(mutation(step)));
        store.write(write);
        model.apply(write);

        String lane = lane();
        assertThat(store.readLane(QUEUE, TENANT, lane))
            .isEqualTo(model.readLane(QUEUE, TENANT, lane));
        assertThat(store.readJob(QUEUE, ID)).isEqualTo(model.readJob(QUEUE, ID));
        // Mostly from the start, as deliveries do.
        var start = random.nextInt(4) == 0 ? position() : MessagePosition.NONE;
        var from = new OfLaneMessage(QUEUE, TENANT, lane, start);
        int limit = 1 + random.nextInt(POSITIONS);
        assertThat(store.readLaneRecords(from, limit))
            .isEqualTo(model.readLaneRecords(from, limit));
      }
    }
  }

  private Mutation mutation(int step) {
    int percent = random.nextInt(100);
    if (step % 1_000 == 0) {
      return new Mutation.RemoveQueue(QUEUE);
    } else if (percent < 1) {
      return new Remove(new OfLane(QUEUE, TENANT, lane()));
    } else if (percent < 3) {
      return new Remove(new OfJob(QUEUE, ID));
    } else if (percent < 8) {
      return new Put(
          new JobRecord(
              QUEUE,
              ID,
              TENANT,
              TENANT,
              new Place.Delayed(step, RowKind.RESULT),
              position(),
              percent < 6 ? JobDetails.NONE : JobDetails.Outcome.SUCCEEDED));
    } else if (percent < 20) {
      return new Put(
          new LaneRecord(QUEUE, TENANT, lane(), step, 0, position(), null, 0, null, 0, 0, null));
    } else if (percent < 50) {
      return new Remove(new OfLaneMessage(QUEUE, TENANT, lane(), position()));
    }
    // A few messages have too many limits to be cached.
    var limits = Collections.nCopies(percent < 55 ? 5 : 1, "limit");
    var message = new MessageMetadata(ID, new MessagePosition(step, 0), 1, limits, 0, 0, 0, 0);
    return new Put(new LaneMessageRecord(QUEUE, TENANT, message.inLane(lane(), position())));
  }

  private String lane() {
    return "lane-" + random.nextInt(2);
  }

  private MessagePosition position() {
    return new MessagePosition(1 + random.nextInt(POSITIONS), 0);
  }
}
