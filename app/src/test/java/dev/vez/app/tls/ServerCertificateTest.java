package dev.vez.app.tls;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import ch.qos.logback.classic.Level;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class ServerCertificateTest {

  private static final Duration DAY = Duration.ofDays(1);

  private final CertificateAuthority authority = CertificateAuthority.create("Vez CA", DAY);
  private final Identity first = authority.issueServer(List.of("broker.example", "10.0.0.1"), DAY);
  private final Identity second = authority.issueServer(List.of("broker.example"), DAY);

  @TempDir private Path folder;
  private Path certificate = Path.of("");
  private Path key = Path.of("");
  private Path authorities = Path.of("");

  @BeforeEach
  void writeFiles() throws IOException {
    certificate = folder.resolve("broker.pem");
    key = folder.resolve("broker.key");
    authorities = folder.resolve("ca.pem");
    write(first, first);
    Files.writeString(authorities, PemFile.of(authority.identity().certificate()));
  }

  @Test
  void shouldUseChangedFiles() throws IOException {
    try (ServerCertificate server = open()) {
      assertThat(chainOf(server)).containsExactly(first.certificate());

      write(second, second);
      server.reloadIfChanged(Instant.now());

      assertThat(chainOf(server)).containsExactly(second.certificate());
      assertThat(server.keys().getPrivateKey(alias(server))).isEqualTo(second.key());
    }
  }

  /** For example because only one of the two files has been replaced yet. */
  @Test
  void shouldKeepItsCertificateUntilBothFilesMatch() throws IOException {
    try (ServerCertificate server = open()) {
      write(second, first);
      server.reloadIfChanged(Instant.now());
      assertThat(chainOf(server)).containsExactly(first.certificate());

      Files.delete(key);
      server.reloadIfChanged(Instant.now());
      assertThat(chainOf(server)).containsExactly(first.certificate());

      write(second, second);
      server.reloadIfChanged(Instant.now());
      assertThat(chainOf(server)).containsExactly(second.certificate());
    }
  }

  /** The files are checked every ten seconds. */
  @Test
  void shouldLogEachProblemOnce() throws IOException {
    try (LogLines log = new LogLines(ServerCertificate.class, Level.ERROR);
        ServerCertificate server = open()) {
      write(second, first);
      for (int check = 0; check < 3; check++) {
        server.reloadIfChanged(Instant.now());
      }
      Files.delete(key);
      for (int check = 0; check < 3; check++) {
        server.reloadIfChanged(Instant.now());
      }

      assertThat(log.lines())
          .hasSize(2)
          .allMatch(line -> line.contains("keeping the previous certificate"))
          .anyMatch(line -> line.contains("does not match the certificate"));
    }
  }

  @Test
  void shouldWarnBeforeTheExpiryAlsoIfAFileIsMissing() throws IOException {
    Identity expiring = authority.issueServer(List.of("broker.example"), DAY.multipliedBy(20));
    write(expiring, expiring);
    try (ServerCertificate server = open()) {
      Files.delete(key);
      try (LogLines log = new LogLines(ServerCertificate.class, Level.WARN)) {
        server.reloadIfChanged(Instant.now().plusSeconds(10));
        server.reloadIfChanged(Instant.now().plus(DAY.multipliedBy(2)));

        assertThat(log.lines())
            .satisfiesExactly(
                problem -> assertThat(problem).contains("keeping the previous certificate"),
                warning -> assertThat(warning).contains("expires on"));
      }
    }
  }

  @Test
  void shouldTrustOnlyClientsOfTheCurrentAuthorities() throws IOException {
    CertificateAuthority other = CertificateAuthority.create("Other CA", DAY);
    X509Certificate[] ours = {authority.issueClient("app", DAY).certificate()};
    X509Certificate[] theirs = {other.issueClient("app", DAY).certificate()};
    try (ServerCertificate server = open()) {
      PeerTrust clients = server.peers().orElseThrow();
      assertThatCode(() -> clients.checkClientTrusted(ours, "EC")).doesNotThrowAnyException();
      assertThatThrownBy(() -> clients.checkClientTrusted(theirs, "EC"))
          .isInstanceOf(CertificateException.class);

      Files.writeString(authorities, PemFile.of(other.identity().certificate()));
      server.reloadIfChanged(Instant.now());

      assertThatCode(() -> clients.checkClientTrusted(theirs, "EC")).doesNotThrowAnyException();
      assertThatThrownBy(() -> clients.checkClientTrusted(ours, "EC"))
          .isInstanceOf(CertificateException.class);
    }
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "broker.key|-----BEGIN EC PRIVATE KEY-----|RSA or EC key",
        "broker.key|-----BEGIN EC PRIVATE KEY-----\\nMAMCAQE=\\n-----END EC PRIVATE KEY-----|RSA or EC key",
        "broker.key|-----BEGIN ENCRYPTED PRIVATE KEY-----\\nAAAA\\n-----END ENCRYPTED PRIVATE KEY-----|is encrypted",
        "broker.key|-----BEGIN RSA PRIVATE KEY-----\\nProc-Type: 4,ENCRYPTED\\n-----END RSA PRIVATE KEY-----|is encrypted",
        "broker.key|-----BEGIN PRIVATE KEY-----\\nAAAA\\n-----END PRIVATE KEY-----|RSA or EC key",
        "broker.pem|hello|as a PEM certificate file",
        "broker.pem|-----BEGIN CERTIFICATE-----\\nAAAA\\n-----END CERTIFICATE-----|as a PEM certificate file",
        "ca.pem|''|as a PEM certificate file"
      })
  void shouldNameTheFileThatItCannotUse(String file, String content, String problem)
      throws IOException {
    Files.writeString(folder.resolve(file), content.replace("\\n", "\n"));

    assertThatThrownBy(this::open)
        .isInstanceOf(CertificateProblem.class)
        .hasMessageContaining(folder.resolve(file).toString())
        .hasMessageContaining(problem);
  }

  private static X509Certificate[] chainOf(ServerCertificate server) {
    return server.keys().getCertificateChain(alias(server));
  }

  private static String alias(ServerCertificate server) {
    return server.keys().chooseEngineServerAlias("EC", null, null);
  }

  private ServerCertificate open() {
    return new ServerCertificate(certificate, key, Optional.of(authorities), OptionalLong.empty());
  }

  private void write(Identity ofCertificate, Identity ofKey) throws IOException {
    Files.writeString(certificate, PemFile.of(ofCertificate.certificate()));
    Files.writeString(key, PemFile.of(ofKey.key()));
  }
}
