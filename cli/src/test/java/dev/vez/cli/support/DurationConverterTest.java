package dev.vez.cli.support;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class DurationConverterTest {

  private final DurationConverter converter = new DurationConverter();

  @ParameterizedTest
  @CsvSource({
    "90s, 90s",
    "120s, 2m",
    "15m, 15m",
    "36h, 36h",
    "168h, 7d",
    "7d, 7d",
    "0, 0",
    "1500ms, 1500ms",
    "2000ms, 2s"
  })
  void shouldPrintDurationsAsUsersEnterThem(String entered, String printed) {
    assertThat(DurationConverter.text(converter.convert(entered))).isEqualTo(printed);
  }
}
