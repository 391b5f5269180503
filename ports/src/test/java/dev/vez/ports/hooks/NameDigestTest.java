package dev.vez.ports.hooks;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import org.junit.jupiter.api.Test;

class NameDigestTest {

  private static final String LONG = "x".repeat(2_000);

  @Test
  void shouldShowTheBeginningOfTheName() {
    assertThat(of("tenant:acme:" + LONG)).startsWith("tenant:acme:xxx").contains("...#");
  }

  @Test
  void shouldTellNamesApartThatDifferInOneByte() {
    assertThat(of(LONG + "a")).isNotEqualTo(of(LONG + "b")).isEqualTo(of(LONG + "a"));
    assertThat(NameDigest.of(new byte[] {(byte) 0xff}))
        .isNotEqualTo(NameDigest.of(new byte[] {(byte) 0xfe}));
  }

  /** Digests are stored with messages, so they must never change between versions. */
  @Test
  void shouldStayTheSame() {
    assertThat(NameDigest.of(new byte[] {'a', (byte) 0xc3}))
        .isEqualTo("a?...#7217e62bfcb0766e8cf1925411011bf7");
  }

  @Property
  void shouldFitTheRuntimeConfiguration(@ForAll byte[] key, @ForAll String text) {
    for (byte[] bytes : new byte[][] {key, text.getBytes(StandardCharsets.UTF_8)}) {
      String digest = NameDigest.of(bytes);

      assertThat(digest.getBytes(StandardCharsets.UTF_8))
          .hasSizeLessThanOrEqualTo(NameDigest.BYTES_MAX);
      assertThat("throttle.".length() + NameDigest.BYTES_MAX)
          .isLessThanOrEqualTo(ScriptConfig.KEY_BYTES_MAX);
      assertThat(HexFormat.of().parseHex(digest.substring(digest.length() - 32))).hasSize(16);
    }
  }

  private static String of(String key) {
    return NameDigest.of(key.getBytes(StandardCharsets.UTF_8));
  }
}
