package dev.vez.cli.queue;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class WaitTextsTest {

  /** A message with a delay of two hours has slightly less when its sender looks at it. */
  @ParameterizedTest
  @CsvSource({"PT1H59M59S, 119m", "PT2H, 2h", "PT119S, 119s", "P3DT5H, 3d", "PT-1S, 0s"})
  void shouldRoundDurationsByLessThanHalf(Duration duration, String text) {
    assertThat(WaitTexts.duration(duration)).isEqualTo(text);
  }
}
