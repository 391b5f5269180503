package dev.vez.app.tls;

import dev.vez.ports.peers.NodeTls;
import io.grpc.util.AdvancedTlsX509KeyManager;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Certificates that the nodes of a cluster derive from its secret, instead of reading files. */
public final class NodeCertificate {

  /**
   * The certificate is created at each start, and outlives any process. Changing the secret revokes
   * it.
   */
  private static final Duration VALIDITY = Duration.ofDays(3_650);

  private NodeCertificate() {}

  /**
   * Creates a certificate that all nodes with the same secret accept.
   *
   * @param secret the cluster secret
   * @param previous a second secret to accept during rotation
   */
  public static NodeTls derive(
      long nodeId, GeneratedSecret secret, Optional<GeneratedSecret> previous) {
    CertificateAuthority authority = CertificateAuthority.of(secret, VALIDITY);
    List<X509Certificate> trusted = new ArrayList<>();
    trusted.add(authority.identity().certificate());
    previous
        .map(each -> CertificateAuthority.of(each, VALIDITY).identity().certificate())
        .ifPresent(trusted::add);
    Identity identity = authority.issueNode(nodeId, VALIDITY);
    AdvancedTlsX509KeyManager keys = new AdvancedTlsX509KeyManager();
    keys.updateIdentityCredentials(new X509Certificate[] {identity.certificate()}, identity.key());
    return new NodeTls(keys, new PeerTrust(trusted, /* isForNodes= */ true));
  }
}
