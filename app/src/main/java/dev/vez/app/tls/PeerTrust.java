package dev.vez.app.tls;

import dev.vez.ports.peers.NodeName;
import dev.vez.ports.telemetry.LogThrottle;
import java.net.Socket;
import java.security.cert.CertificateException;
import java.security.cert.CertificateExpiredException;
import java.security.cert.CertificateNotYetValidException;
import java.security.cert.X509Certificate;
import java.util.List;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.X509ExtendedTrustManager;
import javax.security.auth.x500.X500Principal;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Trusts certificates signed by the given CAs, regardless of the peer's address. The CAs can be
 * replaced at any time. gRPC's AdvancedTlsX509TrustManager cannot check a certificate again after
 * the handshake, which resumed TLS sessions need.
 *
 * <p>Logs rejected certificates, because the peer is not told the reason. Logs at most one per
 * minute, because anyone can present any certificate.
 */
public final class PeerTrust extends X509ExtendedTrustManager {

  private static final Logger LOG = LoggerFactory.getLogger(PeerTrust.class);

  /**
   * Maximum chain length, including intermediate certificates. To find a trusted CA, Java tries all
   * paths through the certificates that a client has sent: thousands of signatures if there are
   * ten.
   */
  private static final int CHAIN_LENGTH_MAX = 5;

  private static final int NAME_LENGTH_MAX = 200;

  private final boolean isForNodes;
  private final LogThrottle throttle = new LogThrottle();
  private volatile X509ExtendedTrustManager authorities;

  /**
   * @param authorities CAs that sign the certificates
   * @param isForNodes whether a certificate must have the name of a node
   */
  PeerTrust(List<X509Certificate> authorities, boolean isForNodes) {
    this.authorities = TrustManagers.of(authorities);
    this.isForNodes = isForNodes;
  }

  /** Replaces the CAs. Existing connections are not affected. */
  void trust(List<X509Certificate> newAuthorities) {
    authorities = TrustManagers.of(newAuthorities);
  }

  @Override
  public void checkClientTrusted(X509Certificate[] chain, String type) throws CertificateException {
    check(chain, type, authorities::checkClientTrusted);
  }

  @Override
  public void checkServerTrusted(X509Certificate[] chain, String type) throws CertificateException {
    check(chain, type, authorities::checkServerTrusted);
  }

  /** A check of a certificate chain by its CA. */
  private interface AuthorityCheck {
    void run(X509Certificate[] chain, String type) throws CertificateException;
  }

  private void check(X509Certificate[] chain, String type, AuthorityCheck byAuthority)
      throws CertificateException {
    try {
      if (chain.length > CHAIN_LENGTH_MAX) {
        throw new CertificateException(
            "its chain has %d other certificates, but the limit is %d"
                .formatted(chain.length - 1, CHAIN_LENGTH_MAX - 1));
      }
      byAuthority.run(chain, type);
      if (isForNodes && NodeName.find(chain[0]).isEmpty()) {
        throw new CertificateException("it has no node name (URI:vez:node:NUMBER)");
      }
    } catch (CertificateException problem) {
      throttle.log(System.nanoTime(), suppressed -> report(chain[0], reason(problem), suppressed));
      throw problem;
    }
  }

  private void report(X509Certificate certificate, String reason, long suppressed) {
    String subject = name(certificate.getSubjectX500Principal());
    String issuer = name(certificate.getIssuerX500Principal());
    LOG.warn(
        "Rejected the certificate \"{}\" of a {}, issued by \"{}\": {} ({} more since the last"
            + " message)",
        subject,
        isForNodes ? "node" : "client",
        issuer,
        reason,
        suppressed);
  }

  /**
   * Returns a name for the log. The name is untrusted input, and can be as long as a certificate.
   */
  private static String name(X500Principal principal) {
    String name = principal.getName();
    return name.length() <= NAME_LENGTH_MAX ? name : name.substring(0, NAME_LENGTH_MAX) + "...";
  }

  /** Returns why a certificate was rejected. */
  static String reason(CertificateException problem) {
    for (Throwable cause = problem; cause != null; cause = cause.getCause()) {
      switch (cause) {
        case CertificateExpiredException expired -> {
          return "it has expired: " + expired.getMessage();
        }
        case CertificateNotYetValidException early -> {
          return "it is not valid yet, or a clock is wrong: " + early.getMessage();
        }
        case Throwable path when TrustManagers.isOtherAuthority(path) -> {
          return "it was signed by an untrusted CA";
        }
        default -> {}
      }
    }
    return String.valueOf(problem.getMessage());
  }

  @Override
  public void checkClientTrusted(X509Certificate[] chain, String type, SSLEngine services)
      throws CertificateException {
    checkClientTrusted(chain, type);
  }

  @Override
  public void checkClientTrusted(X509Certificate[] chain, String type, Socket socket)
      throws CertificateException {
    checkClientTrusted(chain, type);
  }

  @Override
  public void checkServerTrusted(X509Certificate[] chain, String type, SSLEngine services)
      throws CertificateException {
    checkServerTrusted(chain, type);
  }

  @Override
  public void checkServerTrusted(X509Certificate[] chain, String type, Socket socket)
      throws CertificateException {
    checkServerTrusted(chain, type);
  }

  @Override
  public X509Certificate[] getAcceptedIssuers() {
    return authorities.getAcceptedIssuers();
  }
}
