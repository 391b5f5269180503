package dev.vez.engine.delivery;

import static org.assertj.core.api.Assertions.assertThat;

import dev.vez.domain.id.MessagePosition;
import dev.vez.domain.id.QueueId;
import dev.vez.domain.message.Bytes;
import dev.vez.domain.record.Mutation;
import dev.vez.domain.record.PayloadRecord;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.Test;

class PayloadCacheTest {

  private final PayloadCache payloads = new PayloadCache(1_000);

  @Test
  void shouldFindThePayloadsOfAnEntryByTheirPlaces() {
    add(5, 10, 20, 30);

    assertThat(payloads.find(new MessagePosition(5, 0))).hasToString("10 bytes");
    assertThat(payloads.find(new MessagePosition(5, 4))).hasToString("30 bytes");
    assertThat(payloads.find(new MessagePosition(5, 1))).isNull();
    assertThat(payloads.find(new MessagePosition(6, 0))).isNull();
  }

  @Test
  void shouldForgetTheOldestEntryFirst() {
    add(1, 300);
    add(2, 300);
    add(3, 300);

    assertThat(payloads.find(new MessagePosition(1, 0))).isNull();
    assertThat(payloads.find(new MessagePosition(2, 0))).isNotNull();
    assertThat(payloads.find(new MessagePosition(3, 0))).isNotNull();
  }

  @Test
  void shouldNotForgetEverythingForAnEntryThatIsTooLarge() {
    add(1, 300);

    add(2, 990);

    assertThat(payloads.find(new MessagePosition(1, 0))).isNotNull();
    assertThat(payloads.find(new MessagePosition(2, 0))).isNull();
  }

  @Test
  void shouldCacheNothingWhenDisabled() {
    PayloadCache none = new PayloadCache(0);

    none.add(1, List.of(put(1, 0, 0)));

    assertThat(none.find(new MessagePosition(1, 0))).isNull();
  }

  /** A message can have a small payload and long names. */
  @Test
  void shouldCountTheEntriesThatPayloadsKeepInMemory() {
    for (int index = 1; index <= 3; index++) {
      byte[] entry = new byte[300];
      payloads.add(
          index,
          List.of(
              put(index, 0, Bytes.wrap(entry, 100, 5)), put(index, 1, Bytes.wrap(entry, 200, 5))));
    }

    assertThat(payloads.find(new MessagePosition(1, 0))).isNull();
    Bytes found = Objects.requireNonNull(payloads.find(new MessagePosition(2, 1)));
    assertThat(found.array()).hasSize(5);
  }

  private void add(long index, int... sizes) {
    Mutation[] mutations = new Mutation[sizes.length];
    for (int i = 0; i < sizes.length; i++) {
      mutations[i] = put(index, 2 * i, sizes[i]);
    }
    payloads.add(index, Arrays.asList(mutations));
  }

  private static Mutation put(long index, int ordinal, int size) {
    return put(index, ordinal, Bytes.wrap(new byte[size]));
  }

  private static Mutation put(long index, int ordinal, Bytes payload) {
    return new Mutation.Put(
        new PayloadRecord(new QueueId(1, 0), new MessagePosition(index, ordinal), payload));
  }
}
