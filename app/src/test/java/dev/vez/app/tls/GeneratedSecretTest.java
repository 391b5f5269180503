package dev.vez.app.tls;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.Arrays;
import java.util.HexFormat;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class GeneratedSecretTest {

  /** Contains the bytes 0 to 31. */
  private static final String KNOWN = "vezs_AAECAwQFBgcICQoLDA0ODxAREhMUFRYXGBkaGxwdHh9jDc0p";

  /** Computed with OpenSSL. If this test fails, nodes of two versions reject each other. */
  @Test
  void shouldAlwaysDeriveTheSameKeyFromASecret() {
    byte[] encoded = secret(KNOWN).authorityKeys().getPublic().getEncoded();

    assertThat(
            HexFormat.of()
                .formatHex(Arrays.copyOfRange(encoded, encoded.length - 32, encoded.length)))
        .isEqualTo("5e451161f9cbc2bfdd9590cf1486af9228f7fe0f803658d0abcf58424648c20c");
  }

  @Test
  void shouldCreateADifferentSecretEachTime() {
    String one = GeneratedSecret.create();
    String other = GeneratedSecret.create();

    assertThat(one).hasSameSizeAs(KNOWN).startsWith("vezs_");
    assertThat(secret(one).authorityKeys().getPublic())
        .isEqualTo(secret(one).authorityKeys().getPublic())
        .isNotEqualTo(secret(other).authorityKeys().getPublic());
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "",
        "chosen-by-a-person",
        "VEZS_AAECAwQFBgcICQoLDA0ODxAREhMUFRYX",
        "vezs_",
        "vezs_AAECAwQFBgcICQoLDA0ODxAREhMUFRYXGBkaGxwdHh9jDc0",
        "vezs_AAECAwQFBgcICQoLDA0ODxAREhMUFRYXGBkaGxwdHh9jDc0q",
        "vezs_BAECAwQFBgcICQoLDA0ODxAREhMUFRYXGBkaGxwdHh9jDc0p",
        "vezs_AAECAwQFBgcICQoLDA0ODxAREhMUFRYXGBkaGxwdHh9jDc0p=",
        "vezs_my own secret"
      })
  void shouldRejectAnyOtherSecretWithoutShowingIt(String mistyped) {
    assertThatThrownBy(() -> GeneratedSecret.parse(mistyped))
        .isInstanceOf(CertificateProblem.class)
        .hasMessage(
            "was not created by vez cluster secret, or is incomplete: copy the whole output of that"
                + " command");
  }

  private static GeneratedSecret secret(String text) {
    return GeneratedSecret.parse(text);
  }
}
