package dev.vez.client.internal.publisher;

import static org.assertj.core.api.Assertions.assertThat;

import dev.vez.client.internal.publisher.UnsentMessages.Request;
import dev.vez.protos.vez.v1.NewMessage;
import dev.vez.protos.vez.v1.RetryKey;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.Test;

/** The retry keys of batches. */
final class UnsentMessagesTest {

  private long wallMillis;
  private final UnsentMessages unsent =
      new UnsentMessages(new SenderOptions(Duration.ofDays(1), true, 8, 16_384), () -> wallMillis);

  @Test
  void shouldRepeatMessagesWithTheirKeyAndPositionsAndWithoutNewOnes() {
    add(3);
    Request first = next();
    add(1);
    unsent.answered(
        first, List.of(first.messages().get(0), first.messages().get(2)), Duration.ZERO);

    Request again = next();
    Request later = next();

    assertThat(retry(first).getPositionsList()).isEmpty();
    assertThat(retry(again))
        .isEqualTo(retry(first).toBuilder().addPositions(0).addPositions(2).build());
    assertThat(later.messages()).hasSize(1);
    assertThat(retry(later).getKey()).isNotEqualTo(retry(first).getKey());
  }

  @Test
  void shouldNotRepeatAnUnknownOutcomeAfterTheWindowOfItsKey() {
    add(1);
    Request first = next();
    unsent.answered(first, List.of(first.messages().get(0).unknown()), Duration.ZERO);
    Request again = next();
    assertThat(retry(again).getWindowMs()).isEqualTo(3_600_000);

    wallMillis += 3_600_000;
    assertThat(unsent.isRetryKeyExpired(again)).isFalse();
    wallMillis++;
    assertThat(unsent.isRetryKeyExpired(again)).isTrue();
    assertThat(unsent.isRetryKeyExpired(first)).as("no attempt can have been accepted").isFalse();
  }

  private void add(int count) {
    for (int i = 0; i < count; i++) {
      var _ = unsent.add("q", NewMessage.getDefaultInstance(), null, Long.MAX_VALUE);
    }
  }

  private Request next() {
    return Objects.requireNonNull(unsent.next(System.nanoTime(), Long.MAX_VALUE, _ -> true));
  }

  private static RetryKey retry(Request batch) {
    return Objects.requireNonNull(batch.retry());
  }
}
