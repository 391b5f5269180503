package dev.vez.adapters.rocksdb.format;

import static org.assertj.core.api.Assertions.assertThat;

import dev.vez.domain.config.Target;
import dev.vez.domain.id.ConsumerId;
import dev.vez.domain.id.LeaseId;
import dev.vez.domain.id.MessageId;
import dev.vez.domain.id.MessagePosition;
import dev.vez.domain.id.QueueId;
import dev.vez.domain.record.RecordKey;
import dev.vez.domain.record.RecordKey.OfCatalogue;
import dev.vez.domain.record.RecordKey.OfConfig;
import dev.vez.domain.record.RecordKey.OfConsumer;
import dev.vez.domain.record.RecordKey.OfDelayed;
import dev.vez.domain.record.RecordKey.OfDigest;
import dev.vez.domain.record.RecordKey.OfFailure;
import dev.vez.domain.record.RecordKey.OfFlow;
import dev.vez.domain.record.RecordKey.OfGroup;
import dev.vez.domain.record.RecordKey.OfIdempotencyKey;
import dev.vez.domain.record.RecordKey.OfKeyCheck;
import dev.vez.domain.record.RecordKey.OfKeyDeadline;
import dev.vez.domain.record.RecordKey.OfLease;
import dev.vez.domain.record.RecordKey.OfMember;
import dev.vez.domain.record.RecordKey.OfMessage;
import dev.vez.domain.record.RecordKey.OfPayload;
import dev.vez.domain.record.RecordKey.OfQueue;
import dev.vez.domain.record.RecordKey.OfSharedLimit;
import dev.vez.domain.record.RecordKey.OfTenantSettings;
import dev.vez.ports.storage.RecordKeyOrder;
import dev.vez.ports.storage.SampleRecords;
import dev.vez.ports.storage.TextKeys;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import org.junit.jupiter.api.Test;

/** The byte order of encoded keys is the order of the keys. */
class KeyCodecTest {

  private static final List<Long> INDICES = List.of(0L, 1L, 255L, 256L, 1L << 40, Long.MAX_VALUE);
  private static final List<Integer> ORDINALS = List.of(0, 1, 256, Integer.MAX_VALUE);

  @Test
  void shouldOrderKeysAsRecordsAreOrdered() {
    // given
    var keys = new ArrayList<RecordKey>();
    keys.add(new OfGroup());
    for (long index : INDICES) {
      for (int ordinal : ORDINALS) {
        addKeys(index, ordinal, keys);
      }
    }
    for (var text : TextKeys.HARD_TO_KEEP_APART) {
      keys.add(new OfCatalogue(text));
      keys.add(new OfConfig(text));
      keys.add(new RecordKey.OfSettings(new Target(text, "a")));
      keys.add(new RecordKey.OfSettings(new Target("queue", text)));
      keys.add(new OfSharedLimit(text));
      for (var queue : List.of(new QueueId(1, 0), new QueueId(1, 1))) {
        keys.add(new OfFlow(queue, text));
        keys.add(new OfMessage(queue, text, MessagePosition.NONE));
        keys.add(
            new OfMessage(queue, text, new MessagePosition(Long.MAX_VALUE, Integer.MAX_VALUE)));
      }
    }

    // when
    var byBytes = new ArrayList<>(keys);
    byBytes.sort((left, right) -> Arrays.compareUnsigned(bytes(left), bytes(right)));

    // then
    var byKey = new ArrayList<>(keys);
    byKey.sort(RecordKeyOrder.INSTANCE);
    assertThat(byBytes).isEqualTo(byKey);
    assertThat(keys.stream().map(each -> ByteBuffer.wrap(bytes(each)))).doesNotHaveDuplicates();
  }

  @Test
  void shouldReadKeysAsTheyWereWritten() {
    for (var record : SampleRecords.ofEveryType(new QueueId(3, 1))) {
      var key = record.key();
      assertThat(KeyCodec.read(key.type(), bytes(key))).isEqualTo(key);
    }
  }

  /** Existing stores contain these keys. A change requires a new version of the store format. */
  @Test
  void shouldWriteKeysAsEver() {
    var keys =
        SampleRecords.ofEveryType(new QueueId(3, 1)).stream()
            .map(record -> HexFormat.of().formatHex(bytes(record.key())));
    assertThat(keys)
        .containsExactly(
            "01",
            "02000000000000000300000001",
            "0300000000000000030000000175666f626f752e3200",
            "0400000000000000030000000175666f626f752e3200000000000000001500000002",
            "05000000000000000300000001000000000000001400000001",
            "06000000000000000300000001000000000000001600000003",
            "0700000000000000030000000100000000000000040000000000000005",
            "08000000000000000300000001",
            "0970736566737400",
            "0a7073656673740075666f626f752e3200",
            "0c7569737075756d662f62646e6600",
            "0d717370776a6566733b746d707800",
            "140000000000000003",
            "156c667a2e3200",
            "16",
            "1800000000000000030000000175666f626f752e340000060a241bb3a940000000000000003d0000003e",
            "19000000000000000300000001000000000000001400000001",
            "1b00000000000000030000000170736566732e3200",
            "1c000000000000000300000001000000000000005f70736566732e3200",
            "1d000000000000000300000001",
            "1e00000000000000030000000175666f626f752e3600",
            "200000000000000003000000016a6f77706a64662e3200",
            "21000000000000000300000001",
            "2200000000000000030000000100000000000000870000000000000088",
            "2800000000000000030000000175666f626f752e3231006d626f662e3200",
            "2900000000000000030000000175666f626f752e3231006d626f662e320000000000000001a0000001a1",
            "2a00000000000000030000000175666f626f752e32310000000000000001a26d626f662e3200",
            "32",
            "33");
  }

  @Test
  void shouldFindTheLeastKeyAfterAPrefix() {
    assertThat(KeyCodec.after(new byte[] {1, 2})).containsExactly(1, 3);
    assertThat(KeyCodec.after(new byte[] {1, -1})).containsExactly(2, 0);
    assertThat(KeyCodec.after(new byte[] {1, -1, -1})).containsExactly(2, 0, 0);
    assertThat(KeyCodec.after(new byte[] {0x7f})).containsExactly(0x80);
  }

  private static void addKeys(long index, int ordinal, List<RecordKey> keys) {
    var queue = new QueueId(index, ordinal);
    var place = new MessagePosition(index, ordinal);
    keys.add(new OfQueue(queue));
    keys.add(new OfDigest(queue));
    keys.add(new OfFlow(queue, "c"));
    keys.add(new OfMessage(new QueueId(1, 0), "c", place));
    keys.add(new OfPayload(queue, new MessagePosition(1, 0)));
    keys.add(new OfPayload(new QueueId(9, 9), place));
    keys.add(new OfDelayed(queue, "a", 1, new MessagePosition(1, 0)));
    keys.add(new OfDelayed(new QueueId(9, 9), "a", index, new MessagePosition(2, ordinal)));
    keys.add(new OfDelayed(new QueueId(9, 9), "a", 1, place));
    keys.add(new OfFailure(queue, new MessagePosition(1, 0)));
    keys.add(new OfFailure(new QueueId(9, 9), place));
    keys.add(new OfIdempotencyKey(queue, "c"));
    keys.add(new OfKeyCheck(queue, 1, "c"));
    keys.add(new OfKeyDeadline(queue));
    keys.add(new RecordKey.OfJob(queue, new MessageId(1, 1)));
    // IDs are unsigned.
    keys.add(new RecordKey.OfJob(new QueueId(9, 9), new MessageId(-index, -ordinal)));
    keys.add(new RecordKey.OfSchedules(queue));
    keys.add(new OfTenantSettings(queue, "c"));
    if (ordinal == 0) {
      keys.add(new OfKeyCheck(new QueueId(9, 9), index, "c"));
    }
    keys.add(new OfLease(queue, new LeaseId(1, 0)));
    keys.add(new OfLease(new QueueId(9, 9), new LeaseId(index, ordinal)));
    keys.add(new OfConsumer(queue, new ConsumerId(1, 1)));
    if (index > 0) {
      keys.add(new OfConsumer(new QueueId(9, 9), new ConsumerId(index, 1L + ordinal)));
    }
    if (ordinal == 0) {
      keys.add(new OfMember(index));
    }
  }

  private static byte[] bytes(RecordKey key) {
    var target = ByteBuffer.allocate(KeyCodec.sizeMax(key));
    KeyCodec.put(key, target);
    return Arrays.copyOf(target.array(), target.position());
  }
}
