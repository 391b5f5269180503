package dev.vez.ports.storage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.vez.domain.id.ConsumerId;
import dev.vez.domain.id.LeaseId;
import dev.vez.domain.id.MessagePosition;
import dev.vez.domain.id.QueueId;
import dev.vez.domain.message.Bytes;
import dev.vez.domain.record.MessageRecord;
import dev.vez.domain.record.Mutation;
import dev.vez.domain.record.Mutation.Put;
import dev.vez.domain.record.Mutation.Remove;
import dev.vez.domain.record.Mutation.RemoveQueue;
import dev.vez.domain.record.PayloadRecord;
import dev.vez.domain.record.RecordKey;
import dev.vez.domain.record.StateRecord;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Every {@link StateStore} returns exactly what was written to it. */
public abstract class StateStoreContract extends StoreFixture {

  private static final QueueId QUEUE = new QueueId(5, 1);
  private static final QueueId OTHER = new QueueId(6, 0);

  @Test
  void shouldBeEmptyAtFirst() {
    assertThat(store.applied()).isEqualTo(AppliedPosition.NONE);
    assertThat(everything()).isEmpty();
    assertThat(store.readPayload(QUEUE, new MessagePosition(1, 0))).isEmpty();
    assertThat(store.readMessages(QUEUE, "a", MessagePosition.NONE, 10)).isEmpty();
  }

  @Test
  void shouldReadBackEveryTypeOfRecord() {
    // given
    var records = SampleRecords.ofEveryType(QUEUE);

    // when
    put(records.toArray(StateRecord[]::new));

    // then
    assertThat(everything()).isEqualTo(records);
    reopenSynced();
    assertThat(everything()).isEqualTo(records);
  }

  @Test
  void shouldReadBackTheLeastAndTheGreatestValues() {
    // given
    var records = SampleRecords.atTheLimits();

    // when
    put(records.toArray(StateRecord[]::new));

    // then
    assertThat(everything()).isEqualTo(records);
    reopenSynced();
    assertThat(everything()).isEqualTo(records);
  }

  @Test
  void shouldSetThePositionWithTheWrite() {
    // when
    store.write(new StoreWrite(new AppliedPosition(11, 4), List.of()));

    // then
    assertThat(store.applied()).isEqualTo(new AppliedPosition(11, 4));
    reopenSynced();
    assertThat(store.applied()).isEqualTo(new AppliedPosition(11, 4));
  }

  @Test
  void shouldRefuseAnIndexThatIsNotAboveTheLast() {
    // given
    store.write(new StoreWrite(new AppliedPosition(11, 4), List.of()));
    var mutations = List.<Mutation>of(new Put(SampleRecords.group()));

    // when
    assertThatThrownBy(() -> store.write(new StoreWrite(new AppliedPosition(11, 5), mutations)))
        .isInstanceOf(IllegalArgumentException.class);
    assertThatThrownBy(() -> store.write(new StoreWrite(new AppliedPosition(10, 5), mutations)))
        .isInstanceOf(IllegalArgumentException.class);

    // then
    assertThat(store.applied()).isEqualTo(new AppliedPosition(11, 4));
    assertThat(everything()).isEmpty();
    store.write(new StoreWrite(new AppliedPosition(12, 5), mutations));
    assertThat(everything()).hasSize(1);
  }

  @Test
  void shouldCarryOutMutationsInOrder() {
    // given
    var first = SampleRecords.payload(QUEUE, new MessagePosition(1, 0), "first");
    var second = SampleRecords.payload(QUEUE, new MessagePosition(1, 0), "second");
    var other = SampleRecords.payload(OTHER, new MessagePosition(1, 0), "other");

    // when
    write(
        new Put(first),
        new Put(second),
        new Put(other),
        new Remove(other.key()),
        new Remove(SampleRecords.group().key()),
        new Put(SampleRecords.group()));

    // then
    assertThat(everything()).containsExactly(SampleRecords.group(), second);
  }

  @Test
  void shouldPutOverARecordOfAnEarlierWrite() {
    // given
    put(SampleRecords.payload(QUEUE, new MessagePosition(1, 0), "first"));

    // when
    put(SampleRecords.payload(QUEUE, new MessagePosition(1, 0), "second"));

    // then
    assertThat(store.readPayload(QUEUE, new MessagePosition(1, 0))).hasValue(bytes("second"));
    assertThat(everything()).hasSize(1);
  }

  @Test
  void shouldRemoveOneRecordOfAnyType() {
    for (var record : SampleRecords.ofEveryType(QUEUE)) {
      // given
      var all = SampleRecords.ofEveryType(QUEUE);
      put(all.toArray(StateRecord[]::new));

      // when
      write(new Remove(record.key()));

      // then
      var rest = new ArrayList<>(all);
      rest.remove(record);
      assertThat(everything()).isEqualTo(rest);
    }
  }

  @Test
  void shouldRemoveWhatIsNotThere() {
    // when
    for (var record : SampleRecords.ofEveryType(QUEUE)) {
      write(new Remove(record.key()));
    }

    // then
    assertThat(everything()).isEmpty();
  }

  @Test
  void shouldRemoveAllRecordsOfAQueueAndNoOther() {
    // given
    var neighbours =
        List.of(
            QueueId.NONE,
            new QueueId(5, 0),
            new QueueId(5, 2),
            new QueueId(5, Integer.MAX_VALUE),
            new QueueId(4, Integer.MAX_VALUE),
            new QueueId(6, 0),
            new QueueId(Long.MAX_VALUE, Integer.MAX_VALUE));
    var kept = new RecordImage();
    neighbours.forEach(
        queue -> kept.apply(new StoreWrite(AppliedPosition.NONE, putsOfEveryType(queue))));
    put(kept.all().toArray(StateRecord[]::new));
    write(putsOfEveryType(QUEUE).toArray(Mutation[]::new));
    put(
        SampleRecords.flow(QUEUE, ""),
        SampleRecords.flow(QUEUE, "\uDBFF\uDFFF"),
        SampleRecords.message(QUEUE, "", MessagePosition.NONE),
        SampleRecords.message(
            QUEUE, "\uDBFF\uDFFF", new MessagePosition(Long.MAX_VALUE, Integer.MAX_VALUE)),
        SampleRecords.payload(
            QUEUE, new MessagePosition(Long.MAX_VALUE, Integer.MAX_VALUE), "last"),
        SampleRecords.lease(QUEUE, new LeaseId(Long.MAX_VALUE, Integer.MAX_VALUE)),
        SampleRecords.consumer(QUEUE, new ConsumerId(Long.MAX_VALUE, Long.MAX_VALUE)));

    // when
    write(new RemoveQueue(QUEUE));

    // then
    assertThat(everything()).isEqualTo(kept.all());
    assertThat(store.readMessages(QUEUE, "tenant-1", MessagePosition.NONE, 10)).isEmpty();
    assertThat(store.readPayload(QUEUE, new MessagePosition(20, 1))).isEmpty();
    reopenSynced();
    assertThat(everything()).isEqualTo(kept.all());
  }

  @Test
  void shouldRemoveTheLastQueueThatCanBe() {
    // given
    var last = new QueueId(Long.MAX_VALUE, Integer.MAX_VALUE);
    write(putsOfEveryType(last).toArray(Mutation[]::new));

    // when
    write(new RemoveQueue(last));

    // then
    assertThat(everything())
        .extracting(each -> each.key().type())
        .containsExactly(
            RecordKey.Type.GROUP,
            RecordKey.Type.CATALOGUE,
            RecordKey.Type.SETTINGS,
            RecordKey.Type.CONFIG,
            RecordKey.Type.SHARED_LIMIT,
            RecordKey.Type.MEMBER,
            RecordKey.Type.API_KEY,
            RecordKey.Type.AUTHENTICATION,
            RecordKey.Type.DIRECTORY,
            RecordKey.Type.FENCE);
  }

  @Test
  void shouldKeepWhatIsPutAfterItsQueueIsRemovedInTheSameWrite() {
    // given
    var payload = SampleRecords.payload(QUEUE, new MessagePosition(1, 0), "kept");

    // when
    write(
        new Put(SampleRecords.payload(QUEUE, new MessagePosition(2, 0), "gone")),
        new RemoveQueue(QUEUE),
        new Put(payload));

    // then
    assertThat(everything()).containsExactly(payload);
  }

  /**
   * Other queues are created and removed in the meantime, as in a broker. All records may still be
   * in the same write buffer.
   */
  @Test
  void shouldKeepRecordsWhileOtherQueuesAreRemovedAmongThem() {
    // given
    var kept = new RecordImage();
    for (int round = 1; round <= 60; round++) {
      var mutations = new ArrayList<Mutation>();
      for (int ordinal = 0; ordinal < 4; ordinal++) {
        mutations.addAll(putsOfEveryType(new QueueId(round, ordinal)));
        mutations.add(
            new Put(SampleRecords.message(new QueueId(1 + round / 2, 3), "late", at(100 + round))));
      }

      // when
      mutations.add(new RemoveQueue(new QueueId(round, 1)));
      mutations.add(new RemoveQueue(new QueueId(1 + round / 3, 2)));

      write(mutations.toArray(Mutation[]::new));
      kept.apply(new StoreWrite(AppliedPosition.NONE, mutations));
    }

    // then
    assertThat(everything()).isEqualTo(kept.all());
    reopenSynced();
    assertThat(everything()).isEqualTo(kept.all());
  }

  @Test
  void shouldReadMessagesInOrderOfPlace() {
    // given
    var places =
        List.of(
            new MessagePosition(1, 0),
            new MessagePosition(1, 1),
            new MessagePosition(1, Integer.MAX_VALUE),
            new MessagePosition(2, 0),
            new MessagePosition(256, 0),
            new MessagePosition(Long.MAX_VALUE, 0));
    places.reversed().forEach(position -> put(SampleRecords.message(QUEUE, "a", position)));

    // then
    assertThat(placesOf("a", MessagePosition.NONE, 10)).isEqualTo(places);
    assertThat(placesOf("a", new MessagePosition(1, 1), 10)).isEqualTo(places.subList(1, 6));
    assertThat(placesOf("a", new MessagePosition(1, 2), 2)).isEqualTo(places.subList(2, 4));
    assertThat(placesOf("a", new MessagePosition(Long.MAX_VALUE, 1), 10)).isEmpty();
    assertThat(placesOf("a", MessagePosition.NONE, 0)).isEmpty();
  }

  @Test
  void shouldReadOnlyMessagesThatAreLeftFromTheFirstPlaceOn() {
    // given
    put(messages("a", 1, 1_000));
    write(
        IntStream.rangeClosed(1, 990)
            .mapToObj(index -> new Remove(SampleRecords.message(QUEUE, "a", at(index)).key()))
            .toArray(Mutation[]::new));

    // then
    assertThat(placesOf("a", MessagePosition.NONE, 5)).isEqualTo(places(991, 995));
    assertThat(placesOf("a", at(998), 5)).isEqualTo(places(998, 1_000));
  }

  @Test
  void shouldKeepMessagesOfFlowsApart() {
    // given
    var keys = TextKeys.HARD_TO_KEEP_APART;
    for (var key : keys) {
      put(messages(key, 1, 3));
      put(
          SampleRecords.message(
              QUEUE, key, new MessagePosition(Long.MAX_VALUE, Integer.MAX_VALUE)));
    }

    // then
    for (var key : keys) {
      var page = store.readMessages(QUEUE, key, MessagePosition.NONE, 100);
      assertThat(page).hasSize(4).allMatch(each -> each.tenant().equals(key));
    }
    assertThat(store.readMessages(OTHER, "a", MessagePosition.NONE, 100)).isEmpty();
  }

  @Test
  void shouldScanInTheOrderOfKeys() {
    // given
    var image = new RecordImage();
    var mutations = new ArrayList<Mutation>();
    for (var queue : List.of(QueueId.NONE, OTHER, QUEUE, new QueueId(256, 0))) {
      mutations.addAll(putsOfEveryType(queue));
      for (var key : TextKeys.HARD_TO_KEEP_APART) {
        mutations.add(new Put(SampleRecords.flow(queue, key)));
        mutations.add(new Put(SampleRecords.message(queue, key, at(1))));
        mutations.add(new Put(SampleRecords.catalogue(key)));
        mutations.add(new Put(SampleRecords.settings(key)));
        mutations.add(new Put(SampleRecords.config(key)));
        mutations.add(new Put(SampleRecords.bucket("k" + key)));
      }
      for (int number : List.of(1, 2, 255, 256, Integer.MAX_VALUE)) {
        mutations.add(new Put(SampleRecords.payload(queue, at(number), "payload")));
        mutations.add(new Put(SampleRecords.lease(queue, new LeaseId(1, number))));
        mutations.add(new Put(SampleRecords.consumer(queue, new ConsumerId(1, number))));
        mutations.add(new Put(SampleRecords.consumer(queue, new ConsumerId(number, 1))));
      }
    }
    image.apply(new StoreWrite(AppliedPosition.NONE, mutations));

    // when
    put(image.all().reversed().toArray(StateRecord[]::new));

    // then
    for (var type : RecordKey.Type.values()) {
      assertThat(scan(type)).isEqualTo(image.all(type));
    }
  }

  @Test
  void shouldLetAVisitorReadAndThrow() {
    // given
    put(SampleRecords.payload(QUEUE, at(1), "payload"));
    var seen = new ArrayList<Bytes>();

    // when
    store.scan(
        RecordKey.Type.PAYLOAD,
        record ->
            store.readPayload(QUEUE, ((PayloadRecord) record).published()).ifPresent(seen::add));
    assertThatThrownBy(
            () ->
                store.scan(
                    RecordKey.Type.PAYLOAD,
                    _ -> {
                      throw new IllegalStateException("visitor");
                    }))
        .isInstanceOf(IllegalStateException.class)
        .hasMessage("visitor");

    // then
    assertThat(seen).containsExactly(bytes("payload"));
    put(SampleRecords.payload(QUEUE, at(1), "still works"));
  }

  @Test
  void shouldReadPayloadsAhead() {
    // given
    put(
        SampleRecords.payload(QUEUE, at(1), "a"),
        SampleRecords.payload(QUEUE, at(2), "b"),
        SampleRecords.payload(OTHER, at(3), "other"),
        SampleRecords.payload(QUEUE, at(4), "c"),
        SampleRecords.payload(QUEUE, at(90_000), "d"));
    var nearby = new TreeSet<>(List.of(at(1), at(2), at(3), at(4)));
    var distant = new TreeSet<>(List.of(at(2), at(3), at(90_000)));

    // then
    assertThat(store.readPayloads(QUEUE, nearby, 100))
        .isEqualTo(Map.of(at(1), bytes("a"), at(2), bytes("b"), at(4), bytes("c")));
    assertThat(store.readPayloads(QUEUE, distant, 100))
        .isEqualTo(Map.of(at(2), bytes("b"), at(90_000), bytes("d")));
    assertThat(store.readPayloads(QUEUE, nearby, 1)).hasSize(1);
    assertThat(store.readPayloads(QUEUE, distant, 1)).hasSize(1);
  }

  @Test
  void shouldKeepPayloadsOfAnySize() {
    // given
    var large = new byte[3 << 20];
    for (int i = 0; i < large.length; i++) {
      large[i] = (byte) (i * 31 + (i >> 8));
    }

    // when
    put(
        new PayloadRecord(QUEUE, at(1), Bytes.EMPTY),
        new PayloadRecord(QUEUE, at(2), Bytes.wrap(large)),
        new PayloadRecord(QUEUE, at(3), Bytes.wrap(large, 1_000, 2_000)),
        new PayloadRecord(QUEUE, at(4), Bytes.wrap(new byte[] {0})));

    // then
    assertThat(store.readPayload(QUEUE, at(1))).hasValue(Bytes.EMPTY);
    assertThat(store.readPayload(QUEUE, at(2))).hasValue(Bytes.wrap(large));
    assertThat(store.readPayload(QUEUE, at(3))).hasValue(Bytes.wrap(large, 1_000, 2_000));
    assertThat(store.readPayload(QUEUE, at(4))).hasValue(Bytes.wrap(new byte[] {0}));
  }

  /** Tenants can have 64 KiB. */
  @Test
  void shouldKeepKeysOfAnySize() {
    // given
    String large = "\0".repeat(64 << 10);
    MessageRecord message = SampleRecords.message(QUEUE, large, at(1));

    // when
    put(message, SampleRecords.message(QUEUE, "a", at(2)));

    // then
    assertThat(store.readMessages(QUEUE, large, at(1), 10)).containsExactly(message);
  }

  private void reopenSynced() {
    store.sync();
    reopen();
  }

  private List<MessagePosition> placesOf(String tenant, MessagePosition from, int limit) {
    var page = store.readMessages(QUEUE, tenant, from, limit);
    assertThat(page)
        .allMatch(each -> each.equals(SampleRecords.message(QUEUE, tenant, each.position())));
    return page.stream().map(each -> each.position()).toList();
  }

  private static List<Mutation> putsOfEveryType(QueueId queue) {
    return SampleRecords.ofEveryType(queue).stream().<Mutation>map(Put::new).toList();
  }

  private static StateRecord[] messages(String tenant, int from, int to) {
    return places(from, to).stream()
        .map(position -> SampleRecords.message(QUEUE, tenant, position))
        .toArray(StateRecord[]::new);
  }

  private static List<MessagePosition> places(int from, int to) {
    return IntStream.rangeClosed(from, to).mapToObj(StateStoreContract::at).toList();
  }

  private static MessagePosition at(long index) {
    return new MessagePosition(index, 0);
  }

  private static Bytes bytes(String text) {
    return SampleRecords.payload(QUEUE, at(1), text).payload();
  }
}
