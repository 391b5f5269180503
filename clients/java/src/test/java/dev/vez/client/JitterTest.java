package dev.vez.client;

import static java.time.ZoneOffset.UTC;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.vez.protos.vez.v1.NewMessage;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

class JitterTest {

  private static final Duration HOUR = Duration.ofHours(1);
  private static final Message MESSAGE = Message.of("q", "x").uniqueKey("k");

  @Test
  void shouldApplyBeforeAndAfterTheRule() {
    assertThat(
            List.of(MESSAGE.jitter(HOUR).cron("0 9 L * *", UTC), MESSAGE.every(HOUR).jitter(HOUR)))
        .map(each -> NewMessage.parseFrom(each.outboxRow().options()).getRepeat().getJitterMs())
        .containsOnly(HOUR.toMillis());
  }

  @Test
  void shouldTreatZeroAsNone() {
    assertThat(MESSAGE.jitter(Duration.ZERO)).isEqualTo(MESSAGE);
    assertThat(MESSAGE.every(HOUR).jitter(HOUR).jitter(Duration.ZERO))
        .isEqualTo(MESSAGE.every(HOUR));
  }

  @Test
  void shouldRejectInvalidJitter() {
    assertThatThrownBy(() -> MESSAGE.jitter(HOUR).outboxRow())
        .hasMessageContaining("only for a schedule");
    assertThatThrownBy(() -> MESSAGE.every(HOUR).jitter(HOUR.plusMillis(1)).outboxRow())
        .hasMessageContaining("at most the interval");
    assertThatThrownBy(() -> MESSAGE.jitter(Duration.ofHours(25))).hasMessageContaining("a day");
  }
}
