package dev.vez.app.tls;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import dev.vez.ports.peers.NodeTls;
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
import javax.net.ssl.X509ExtendedKeyManager;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class NodeCertificateTest {

  private static final Duration DAY = Duration.ofDays(1);

  private final GeneratedSecret first = secret();
  private final GeneratedSecret second = secret();

  @Test
  void shouldAcceptNodesWithTheSameSecretOnly() {
    NodeTls node = tls(1, first, null);

    assertThat(accepts(node, tls(2, first, null))).isTrue();
    assertThat(accepts(node, tls(2, second, null))).isFalse();
  }

  @Test
  void shouldOutliveAnyProcessIfItIsDerivedFromTheSecret() {
    assertThat(chain(tls(1, first, null))[0].getNotAfter().toInstant())
        .isAfter(Instant.now().plus(Duration.ofDays(3_000)));
  }

  /** In each round, nodes that have restarted must accept those that have not, and vice versa. */
  @Test
  void shouldAcceptEveryNodeWhileTheSecretIsReplaced() {
    List<NodeTls> rounds =
        List.of(
            tls(1, first, null),
            tls(1, first, second),
            tls(1, second, first),
            tls(1, second, null));

    for (int round = 1; round < rounds.size(); round++) {
      assertThat(accepts(rounds.get(round), rounds.get(round - 1))).isTrue();
      assertThat(accepts(rounds.get(round - 1), rounds.get(round))).isTrue();
    }
    assertThat(accepts(rounds.getLast(), rounds.getFirst())).isFalse();
  }

  /** Otherwise, it would lose its connections one by one, and not start again. */
  @Test
  void shouldNotReloadFilesWithWhichTheNodeCouldNotStart(@TempDir Path folder) throws IOException {
    CertificateAuthority authority = CertificateAuthority.create("Vez CA", DAY);
    CertificateAuthority other = CertificateAuthority.create("Other CA", DAY);
    Identity node = authority.issueNode(1, DAY);
    write(folder, node, authority);
    try (LogLines log = new LogLines(ServerCertificate.class, Level.ERROR);
        ServerCertificate files = open(folder)) {
      write(folder, authority.issueNode(2, DAY), authority);
      reloadThreeTimes(files);
      write(folder, node, other);
      reloadThreeTimes(files);

      assertThat(files.keys().getCertificateChain(alias(files.keys())))
          .containsExactly(node.certificate());
      assertThat(files.peers().orElseThrow().getAcceptedIssuers())
          .containsExactly(authority.identity().certificate());

      Identity renewed = other.issueNode(1, DAY);
      write(folder, renewed, other);
      reloadThreeTimes(files);
      assertThat(files.keys().getCertificateChain(alias(files.keys())))
          .containsExactly(renewed.certificate());

      assertThat(log.lines())
          .satisfiesExactly(
              ofOtherNode ->
                  assertThat(ofOtherNode)
                      .contains("keeping the previous certificate", "is for node 2"),
              ofOtherAuthority ->
                  assertThat(ofOtherAuthority)
                      .contains("keeping the previous certificate", "signed by an untrusted CA"));
    }
  }

  private static void reloadThreeTimes(ServerCertificate files) {
    for (int check = 0; check < 3; check++) {
      files.reloadIfChanged(Instant.now());
    }
  }

  private static ServerCertificate open(Path folder) {
    return new ServerCertificate(
        folder.resolve("node.pem"),
        folder.resolve("node.key"),
        Optional.of(folder.resolve("ca.pem")),
        OptionalLong.of(1));
  }

  private static void write(Path folder, Identity node, CertificateAuthority authority)
      throws IOException {
    Files.writeString(folder.resolve("node.pem"), PemFile.of(node.certificate()));
    Files.writeString(folder.resolve("node.key"), PemFile.of(node.key()));
    Files.writeString(folder.resolve("ca.pem"), PemFile.of(authority.identity().certificate()));
  }

  private static boolean accepts(NodeTls node, NodeTls other) {
    try {
      node.nodes().checkClientTrusted(chain(other), "EC");
      node.nodes().checkServerTrusted(chain(other), "ECDHE_ECDSA");
      return true;
    } catch (CertificateException rejected) {
      return false;
    }
  }

  private static X509Certificate[] chain(NodeTls node) {
    return node.keys().getCertificateChain(alias(node.keys()));
  }

  private static String alias(X509ExtendedKeyManager keys) {
    return keys.chooseEngineClientAlias(new String[] {"EC"}, null, null);
  }

  private static NodeTls tls(long node, GeneratedSecret secret, @Nullable GeneratedSecret other) {
    return NodeCertificate.derive(node, secret, Optional.ofNullable(other));
  }

  private static GeneratedSecret secret() {
    return GeneratedSecret.parse(GeneratedSecret.create());
  }
}
