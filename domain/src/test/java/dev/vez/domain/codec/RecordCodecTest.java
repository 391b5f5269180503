package dev.vez.domain.codec;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.vez.domain.hash.Digest;
import dev.vez.domain.hash.XxHash64;
import dev.vez.domain.id.ConsumerId;
import dev.vez.domain.id.LeaseId;
import dev.vez.domain.id.MessagePosition;
import dev.vez.domain.id.QueueId;
import dev.vez.domain.id.RingPosition;
import dev.vez.domain.message.Bytes;
import dev.vez.domain.message.FailedAttempt;
import dev.vez.domain.message.FailureHistory;
import dev.vez.domain.record.ConfigRecord;
import dev.vez.domain.record.ConsumerRecord;
import dev.vez.domain.record.DigestRecord;
import dev.vez.domain.record.FailureHistoryRecord;
import dev.vez.domain.record.FlowRecord;
import dev.vez.domain.record.PayloadRecord;
import dev.vez.domain.record.RecordKey;
import dev.vez.domain.record.SharedLimitRecord;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

class RecordCodecTest {

  private static final QueueId QUEUE = new QueueId(3, 1);

  private final RecordCodec codec = new RecordCodec();

  @Test
  void shouldTellRecordsApartThatDifferInOneComponent() {
    Set<Digest> hashes = new LinkedHashSet<>();
    FlowRecord[] flows = {
      flow("a", 1, 0, 0, 1, false),
      flow("b", 1, 0, 0, 1, false),
      flow("a", 2, 0, 0, 1, false),
      flow("a", 1, 1, 0, 1, false),
      flow("a", 1, 0, 1, 1, false),
      flow("a", 1, 0, 0, 2, false),
      flow("a", 1, 0, 0, 1, true),
      new FlowRecord(
          QUEUE,
          "a",
          1,
          0,
          0,
          MessagePosition.NONE,
          MessagePosition.NONE,
          1,
          0,
          new RingPosition(1, 0),
          false,
          "b",
          false),
      new FlowRecord(
          QUEUE,
          "a",
          1,
          0,
          0,
          MessagePosition.NONE,
          MessagePosition.NONE,
          1,
          0,
          new RingPosition(1, 0),
          false,
          "",
          true)
    };
    for (FlowRecord flow : flows) {
      hashes.add(codec.hash(flow));
    }
    assertThat(hashes).hasSize(flows.length);
  }

  @Test
  void shouldTellBucketsApartThatDifferInOneComponent() {
    Set<Digest> hashes = new LinkedHashSet<>();
    QueueId turn = new QueueId(9, 1);
    SharedLimitRecord[] buckets = {
      new SharedLimitRecord("a", 1, 3, 2, 4, 5, QueueId.NONE, false),
      new SharedLimitRecord("b", 1, 3, 2, 4, 5, QueueId.NONE, false),
      new SharedLimitRecord("a", 2, 3, 2, 4, 5, QueueId.NONE, false),
      new SharedLimitRecord("a", 1, 4, 2, 4, 5, QueueId.NONE, false),
      new SharedLimitRecord("a", 1, 3, 3, 4, 5, QueueId.NONE, false),
      new SharedLimitRecord("a", 1, 3, 2, 5, 5, QueueId.NONE, false),
      new SharedLimitRecord("a", 1, 3, 2, 4, 6, QueueId.NONE, false),
      new SharedLimitRecord("a", 1, 3, 2, 4, 5, turn, false),
      new SharedLimitRecord("a", 1, 3, 2, 4, 5, QueueId.NONE, true)
    };
    for (SharedLimitRecord bucket : buckets) {
      hashes.add(codec.hash(bucket));
    }
    assertThat(hashes).hasSize(buckets.length);
  }

  @Test
  void shouldHashAPayloadAsItsHash() {
    Bytes payload = Bytes.wrap(new byte[] {1, 2, 3});
    MessagePosition position = new MessagePosition(5, 2);
    assertThat(codec.hash(new PayloadRecord(QUEUE, position, payload)))
        .isEqualTo(codec.hash(new RecordKey.OfPayload(QUEUE, position), XxHash64.of(payload)))
        .isNotEqualTo(
            codec.hash(new PayloadRecord(QUEUE, position, Bytes.wrap(new byte[] {1, 2, 4}))));
  }

  @Test
  void shouldLeaveSumsOutOfSums() {
    assertThat(codec.hash(new DigestRecord(QUEUE, new Digest(1, 2)))).isEqualTo(Digest.ZERO);
  }

  @Test
  void shouldTellKeysApartFromBodies() {
    Set<Digest> hashes = new LinkedHashSet<>();
    hashes.add(codec.hash(new ConfigRecord("a", "b")));
    hashes.add(codec.hash(new ConfigRecord("b", "a")));
    hashes.add(codec.hash(new ConfigRecord("ab", "b")));
    hashes.add(codec.hash(new ConfigRecord("", "ab")));
    assertThat(hashes).hasSize(4);
  }

  @Test
  void shouldHashEncodedRecordsAsRecords() {
    FlowRecord flow = flow("a", 1, 2, 3, 4, true);
    assertThat(codec.hash(flow.key(), codec.encode(flow))).isEqualTo(codec.hash(flow));
  }

  @Test
  void shouldHashFailuresAsTheirHash() {
    MessagePosition position = new MessagePosition(5, 2);
    FailureHistory history =
        new FailureHistory(
            List.of(new FailedAttempt(1, FailedAttempt.Kind.NACKED, 2, "the disk is full")));
    FailureHistoryRecord record = new FailureHistoryRecord(QUEUE, position, history);
    assertThat(codec.encode(history)).isEqualTo(codec.encode(record));
    assertThat(codec.hash(record))
        .isEqualTo(codec.hash(record.key(), RecordCodec.hashOf(codec.encode(history))));
  }

  @Test
  void shouldReadARecordOfANewerVersionWithoutItsOptionalFields() {
    ConsumerRecord consumer =
        new ConsumerRecord(QUEUE, new ConsumerId(1, 2), 3, 0, new LeaseId(4, 5), RingPosition.NONE);
    FieldWriter out = new FieldWriter();
    out.number(1, 3).position(3, 4, 5);
    out.number(7, 100).fixed(9, 200).text(11, "new").element(11, "").number(1_001, -1);
    assertThat(RecordCodec.decode(consumer.key(), out.toBytes())).isEqualTo(consumer);
  }

  @Test
  void shouldReadNestedFieldsOfANewerVersionWithoutItsOptionalFields() {
    FieldWriter out = new FieldWriter();
    int attempt = out.begin(1);
    out.number(1, 6).number(2, 1).number(99, 7).end(attempt);
    assertThat(
            RecordCodec.decode(new RecordKey.OfFailure(QUEUE, MessagePosition.NONE), out.toBytes()))
        .isEqualTo(
            new FailureHistoryRecord(
                QUEUE,
                MessagePosition.NONE,
                new FailureHistory(
                    List.of(new FailedAttempt(6, FailedAttempt.Kind.NACKED, 0, "")))));
  }

  @Test
  void shouldRejectARecordOfANewerVersionThatMustBeUnderstood() {
    Bytes body = new FieldWriter().text(1, "value").number(2, 1).toBytes();
    assertThatThrownBy(() -> RecordCodec.decode(new RecordKey.OfConfig("key"), body))
        .isInstanceOf(RecordFormatException.class)
        .hasMessageContaining("newer version");
  }

  @Test
  void shouldRejectValuesThatNoRecordCanHave() {
    Bytes body = new FieldWriter().number(1, SharedLimitRecord.RATE_MICROS_MAX + 1).toBytes();
    assertThatThrownBy(() -> RecordCodec.decode(new RecordKey.OfSharedLimit("key"), body))
        .isInstanceOf(RecordFormatException.class);
    assertThatThrownBy(() -> RecordCodec.decode(new RecordKey.OfMember(1), Bytes.EMPTY))
        .isInstanceOf(RecordFormatException.class);
  }

  private static FlowRecord flow(
      String key, long pending, long leased, long deficit, long ringPosition, boolean visiting) {
    return new FlowRecord(
        QUEUE,
        key,
        pending,
        leased,
        0,
        MessagePosition.NONE,
        MessagePosition.NONE,
        1,
        deficit,
        new RingPosition(ringPosition, 0),
        visiting,
        "",
        false);
  }
}
