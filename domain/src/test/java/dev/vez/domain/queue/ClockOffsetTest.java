package dev.vez.domain.queue;

import static dev.vez.domain.queue.GroupFixture.QUEUE;
import static dev.vez.domain.queue.GroupFixture.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import dev.vez.domain.command.CloseBatch;
import dev.vez.domain.command.CreateApiKey;
import dev.vez.domain.command.PublishMessages;
import dev.vez.domain.command.SetClockOffset;
import dev.vez.domain.message.BatchRef;
import dev.vez.domain.message.Bytes;
import dev.vez.domain.message.NewMessage;
import dev.vez.domain.message.Publication;
import dev.vez.domain.record.ApiKeyRecord;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** After a clock step, log time and the wall clock differ for good. */
class ClockOffsetTest {

  private static final long HOUR_MILLIS = 3_600_000;

  private final GroupFixture group = GroupFixture.withQueue();

  /** Otherwise, it would look hours old to alerts and to a purge of old messages. */
  @ParameterizedTest
  @ValueSource(longs = {-10 * HOUR_MILLIS, 10 * HOUR_MILLIS})
  void shouldDateAFollowUpByTheWallClock(long offsetMillis) {
    long wallMillis = step(offsetMillis);
    NewMessage followUp =
        group.message("a", 1).with(new Publication.FollowUp("import", 60_000, 0, null, false));
    group.apply(new PublishMessages(QUEUE, List.of(followUp)));

    group.apply(new CloseBatch(new BatchRef(QUEUE, "import", followUp.id()), false));

    assertThat(group.waiting(QUEUE).getFirst().message().publishedAtMillis()).isEqualTo(wallMillis);
  }

  @ParameterizedTest
  @ValueSource(longs = {-10 * HOUR_MILLIS, 10 * HOUR_MILLIS})
  void shouldGiveAnApiKeyItsLifetimeAndNoMoreIfTheClockIsSetBack(long offsetMillis) {
    long wallMillis = step(offsetMillis);
    Bytes hash = Bytes.wrap(new byte[ApiKeyRecord.HASH_BYTES]);

    group.apply(
        new CreateApiKey(
            new ApiKeyRecord("k", "", hash, wallMillis, wallMillis + 10_000, false, List.of(), ""),
            10));

    ApiKeyRecord key = group.store.all(ApiKeyRecord.class).getFirst();
    assertThat(key.isExpired(wallMillis + 9_000, group.nowMicros + 9 * SECOND)).isFalse();
    assertThat(key.isExpired(wallMillis + 10_000, group.nowMicros)).isTrue();
    assertThat(key.isExpired(wallMillis - HOUR_MILLIS, group.nowMicros + 10 * SECOND)).isTrue();
  }

  /** Returns the wall clock after the step. */
  private long step(long offsetMillis) {
    group.advance(24 * HOUR_MILLIS * 1_000);
    group.apply(new SetClockOffset(offsetMillis));
    group.reopen();
    return group.nowMicros / 1_000 + offsetMillis;
  }
}
