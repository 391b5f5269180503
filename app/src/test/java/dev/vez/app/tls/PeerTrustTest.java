package dev.vez.app.tls;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import ch.qos.logback.classic.Level;
import dev.vez.ports.peers.NodeName;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.assertj.core.api.InstanceOfAssertFactories;
import org.junit.jupiter.api.Test;

final class PeerTrustTest {

  private static final Duration DAY = Duration.ofDays(1);

  private final CertificateAuthority authority = CertificateAuthority.create("Vez CA", DAY);
  private final PeerTrust clients =
      new PeerTrust(List.of(authority.identity().certificate()), /* isForNodes= */ false);

  @Test
  void shouldRejectLongChains() {
    assertThatCode(() -> check(authority, 5)).doesNotThrowAnyException();

    assertThatThrownBy(() -> check(authority, 6))
        .isInstanceOf(CertificateException.class)
        .hasMessageContaining("the limit is 4");
  }

  /** Strangers choose the names of their CAs. */
  @Test
  void shouldReportOneRejectedCertificateAMinute() {
    try (LogLines log = new LogLines(PeerTrust.class, Level.WARN)) {
      for (int i = 0; i < 10; i++) {
        CertificateAuthority stranger = CertificateAuthority.create("CA " + i, DAY);
        assertThatThrownBy(() -> check(stranger, 1)).isInstanceOf(CertificateException.class);
      }

      assertThat(log.lines()).singleElement().asString().contains("signed by an untrusted CA");
    }
  }

  /** Strangers choose the names, and a certificate may have 100 KB. */
  @Test
  void shouldShortenNamesInTheLog() {
    CertificateAuthority stranger =
        CertificateAuthority.create("a" + " ".repeat(30_000) + "b", DAY);
    try (LogLines log = new LogLines(PeerTrust.class, Level.WARN)) {
      assertThatThrownBy(() -> check(stranger, 1)).isInstanceOf(CertificateException.class);

      assertThat(log.lines())
          .singleElement(InstanceOfAssertFactories.STRING)
          .contains("CN=a")
          .hasSizeLessThan(1_000);
    }
  }

  @Test
  void shouldRejectCertificatesOfTheSameCaThatAreNotOfNodes() {
    PeerTrust nodes =
        new PeerTrust(List.of(authority.identity().certificate()), /* isForNodes= */ true);

    assertThat(NodeName.find(authority.issueNode(7, DAY).certificate())).hasValue(7);
    for (Identity other :
        List.of(
            authority.issueClient("billing", DAY),
            authority.issueClient("vez:node:1", DAY),
            authority.issueServer(List.of("node.vez"), DAY))) {
      assertThatThrownBy(
              () -> nodes.checkClientTrusted(new X509Certificate[] {other.certificate()}, "EC"))
          .isInstanceOf(CertificateException.class)
          .hasMessageContaining("URI:vez:node:NUMBER");
    }
  }

  private void check(CertificateAuthority issuer, int length) throws CertificateException {
    List<X509Certificate> chain =
        new ArrayList<>(Collections.nCopies(length, authority.identity().certificate()));
    chain.set(0, issuer.issueClient("billing", DAY).certificate());
    clients.checkClientTrusted(chain.toArray(X509Certificate[]::new), "EC");
  }
}
