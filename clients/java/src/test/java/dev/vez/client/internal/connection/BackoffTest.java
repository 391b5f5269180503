package dev.vez.client.internal.connection;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

final class BackoffTest {

  /** The broker keeps the messages of a lost consumer for at least 10 seconds. */
  @Test
  void shouldTryAtLeastOnceASecond() {
    Backoff backoff = new Backoff();
    for (int i = 0; i < 100; i++) {
      assertThat(backoff.next()).isBetween(1L, TimeUnit.SECONDS.toNanos(1));
    }
  }
}
