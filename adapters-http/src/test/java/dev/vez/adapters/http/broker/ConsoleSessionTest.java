package dev.vez.adapters.http.broker;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.Test;

final class ConsoleSessionTest {

  private static final Instant LOGIN = Instant.parse("2030-01-01T00:00:00Z");

  private final ConsoleSession session = ConsoleSession.start("vez_key", LOGIN);

  @Test
  void shouldExpire() {
    Instant end = LOGIN.plus(ConsoleSession.LIFETIME);

    assertThat(session.apiKey(end.minusSeconds(1))).isEqualTo("vez_key");
    assertThat(session.apiKey(end)).isEmpty();
  }

  @Test
  void shouldRejectPartsThatDoNotBelongTogether() {
    ConsoleSession other = ConsoleSession.start("vez_key", LOGIN);

    for (String wrong : List.of("", "AAAA", "not Base64", other.cookie(), other.secret())) {
      assertThat(new ConsoleSession(session.cookie(), wrong).apiKey(LOGIN)).isEmpty();
      assertThat(new ConsoleSession(wrong, session.secret()).apiKey(LOGIN)).isEmpty();
    }
  }
}
