package dev.vez.ports.peers;

import java.security.cert.Certificate;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.Arrays;
import javax.net.ssl.SSLPeerUnverifiedException;
import javax.net.ssl.SSLSession;
import javax.net.ssl.X509ExtendedKeyManager;
import javax.net.ssl.X509ExtendedTrustManager;

/**
 * TLS between the nodes of a cluster. Both sides present a certificate that contains their node ID
 * and no address ({@link NodeName}).
 *
 * @param keys certificate and private key of this node. A change applies to new connections
 * @param nodes accepts only certificates of nodes of this cluster, whatever their address is
 */
public record NodeTls(X509ExtendedKeyManager keys, X509ExtendedTrustManager nodes) {

  /**
   * Returns the node ID in the certificate of the other side, and checks the certificate again. The
   * handshake does not check it if an earlier session is resumed, even if it has expired since.
   *
   * @throws CertificateException if there is no valid certificate of a node
   */
  public long nodeId(SSLSession session) throws CertificateException {
    Certificate[] sent;
    try {
      sent = session.getPeerCertificates();
    } catch (SSLPeerUnverifiedException e) {
      throw new CertificateException("no certificate was sent", e);
    }
    X509Certificate[] chain = Arrays.copyOf(sent, sent.length, X509Certificate[].class);
    nodes.checkClientTrusted(chain, chain[0].getPublicKey().getAlgorithm());
    return NodeName.find(chain[0])
        .orElseThrow(() -> new CertificateException("the certificate is not a node certificate"));
  }
}
