package dev.vez.cli.backup;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.PrintWriter;
import java.io.StringWriter;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

final class CopyProgressTest {

  private static final long GIB = 1L << 30;

  @Test
  void shouldShowWhatIsLeft() {
    StringWriter screen = new StringWriter();
    try (CopyProgress progress =
        new CopyProgress(5 * GIB, 50 * CopyProgress.MIB, Optional.of(new PrintWriter(screen)))) {
      while (screen.toString().isEmpty()) {
        progress.add(CopyProgress.MIB);
      }
      assertThat(screen.toString())
          .matches("\r\u001b\\[K\\d+ of 5,120 MiB, \\d+ MiB/s, (\\d+ s|\\d+ min) left");
    }
    assertThat(screen.toString()).endsWith(" left\r\u001b[K");
  }

  @Test
  void shouldLimitTheRateOfLargeBackups() {
    long startNanos = System.nanoTime();
    try (CopyProgress progress = new CopyProgress(100 * GIB, 1_000 * GIB, Optional.empty())) {
      progress.add(100 * GIB);
    }
    assertThat(System.nanoTime() - startNanos).isGreaterThan(TimeUnit.MILLISECONDS.toNanos(99));
  }
}
