package dev.vez.app.tls;

import dev.vez.ports.peers.NodeName;
import io.grpc.util.AdvancedTlsX509KeyManager;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.Signature;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManager;
import javax.net.ssl.X509ExtendedKeyManager;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The certificate, private key and trusted CAs of a port, read from files. Checks the files every
 * ten seconds. If they have changed, new connections use the new content; existing connections
 * continue. If the new content is invalid, the server keeps the previous certificate. gRPC's key
 * manager can read files too, but would accept a key that does not match the certificate.
 */
public final class ServerCertificate implements AutoCloseable {

  private static final Logger LOG = LoggerFactory.getLogger(ServerCertificate.class);

  private static final int CHECK_SECONDS = 10;

  /** How long before expiry the daily log warnings begin. */
  private static final Duration WARNING_TIME = Duration.ofDays(30);

  /** What the files contain. */
  private record Content(
      List<X509Certificate> chain, PrivateKey key, List<X509Certificate> authorities) {}

  private final Path certificateFile;
  private final Path keyFile;
  private final Optional<Path> authoritiesFile;
  private final OptionalLong nodeId;
  private final AdvancedTlsX509KeyManager keys = new AdvancedTlsX509KeyManager();
  private final Optional<PeerTrust> peers;
  private final ScheduledExecutorService thread =
      Executors.newSingleThreadScheduledExecutor(
          Thread.ofPlatform().daemon().name("certificates").factory());

  private volatile Content content;

  // Only accessed by one thread at a time: first the opening thread, then the reload thread.
  private String loggedProblem = "";
  private Instant warnedAt = Instant.MIN;

  /**
   * Reads the files and starts to check them for changes.
   *
   * @param certificateFile PEM file with the certificate, followed by any intermediate certificates
   * @param keyFile PEM file with the private key of the certificate
   * @param authoritiesFile PEM file with the CAs whose certificates are accepted; empty if the
   *     other side needs none
   * @param nodeId the node in a cluster whose certificate this must be; empty for the client port
   * @throws CertificateProblem if a file cannot be used, the key does not match the certificate, or
   *     the other nodes would not accept the certificate for this node
   */
  public ServerCertificate(
      Path certificateFile, Path keyFile, Optional<Path> authoritiesFile, OptionalLong nodeId) {
    this.certificateFile = certificateFile;
    this.keyFile = keyFile;
    this.authoritiesFile = authoritiesFile;
    this.nodeId = nodeId;
    this.content = read();
    this.peers = authoritiesFile.map(_ -> new PeerTrust(content.authorities(), nodeId.isPresent()));
    use(content);
    warnBeforeExpiry(Instant.now());
    var _ =
        thread.scheduleWithFixedDelay(
            () -> reloadIfChanged(Instant.now()), CHECK_SECONDS, CHECK_SECONDS, TimeUnit.SECONDS);
  }

  /** Returns the current certificate and private key. */
  public X509ExtendedKeyManager keys() {
    return keys;
  }

  /** Returns the check of the other side's certificate; empty if it needs none. */
  public Optional<PeerTrust> peers() {
    return peers;
  }

  /** Returns the TLS settings for a non-gRPC server, with the same certificate and CAs. */
  public SSLContext context() {
    try {
      SSLContext context = SSLContext.getInstance("TLS");
      context.init(
          new KeyManager[] {keys},
          peers.map(trust -> new TrustManager[] {trust}).orElse(null),
          null);
      return context;
    } catch (GeneralSecurityException impossible) {
      throw new IllegalStateException("This JDK does not support TLS", impossible);
    }
  }

  /** Returns when the current certificate expires. */
  public Instant expiry() {
    return content.chain().getFirst().getNotAfter().toInstant();
  }

  void reloadIfChanged(Instant now) {
    try {
      Content found = read();
      if (!found.equals(content)) {
        use(found);
        LOG.info(
            "Reloaded the TLS certificate from {}; it expires on {}", certificateFile, expiry());
      }
      loggedProblem = "";
    } catch (RuntimeException failure) {
      String problem = String.valueOf(failure.getMessage());
      if (!problem.equals(loggedProblem)) {
        loggedProblem = problem;
        LOG.error(
            "Cannot reload the TLS certificate, keeping the previous certificate: {}", problem);
      }
    }
    warnBeforeExpiry(now);
  }

  private Content read() {
    return new Content(
        PemFile.certificates(certificateFile),
        PemFile.privateKey(keyFile),
        authoritiesFile.map(PemFile::certificates).orElse(List.of()));
  }

  private void use(Content found) {
    if (!matches(found.key(), found.chain().getFirst().getPublicKey())) {
      throw new CertificateProblem(
          "the private key in "
              + keyFile
              + " does not match the certificate in "
              + certificateFile);
    }
    if (nodeId.isPresent()) {
      checkNode(nodeId.getAsLong(), found);
    }
    peers.ifPresent(trust -> trust.trust(found.authorities()));
    keys.updateIdentityCredentials(found.chain().toArray(X509Certificate[]::new), found.key());
    content = found;
  }

  /** Checks that the other nodes will accept the certificate for this node. */
  private void checkNode(long expected, Content found) {
    X509Certificate certificate = found.chain().getFirst();
    OptionalLong named = NodeName.find(certificate);
    if (named.isEmpty() || named.getAsLong() != expected) {
      throw new CertificateProblem(
          "the certificate in %s is %s, but cluster.node_id is %d; create one with vez cert node %d"
              .formatted(
                  certificateFile,
                  named.isEmpty() ? "not a node certificate" : "for node " + named.getAsLong(),
                  expected,
                  expected));
    }
    try {
      TrustManagers.of(found.authorities())
          .checkClientTrusted(
              found.chain().toArray(X509Certificate[]::new),
              certificate.getPublicKey().getAlgorithm());
    } catch (CertificateException problem) {
      throw new CertificateProblem(
          "the other nodes would reject the certificate in "
              + certificateFile
              + ": "
              + PeerTrust.reason(problem),
          problem);
    }
  }

  private void warnBeforeExpiry(Instant now) {
    if (now.isAfter(expiry().minus(WARNING_TIME))
        && now.isAfter(warnedAt.plus(Duration.ofDays(1)))) {
      warnedAt = now;
      LOG.warn(
          "The TLS certificate in {} expires on {}. Replace the file before then; the server"
              + " reloads it automatically",
          certificateFile,
          expiry());
    }
  }

  private static boolean matches(PrivateKey key, PublicKey publicKey) {
    String algorithm =
        switch (publicKey.getAlgorithm()) {
          case "RSA" -> "SHA256withRSA";
          case "EC" -> "SHA256withECDSA";
          case String other -> other;
        };
    byte[] message = {1, 2, 3};
    try {
      Signature signature = Signature.getInstance(algorithm);
      signature.initSign(key);
      signature.update(message);
      byte[] signed = signature.sign();
      signature.initVerify(publicKey);
      signature.update(message);
      return signature.verify(signed);
    } catch (GeneralSecurityException otherKind) {
      return false;
    }
  }

  /** Stops checking the files. */
  @Override
  public void close() {
    thread.shutdownNow();
  }
}
