package dev.vez.app.tls;

import static dev.vez.app.tls.DerEncoder.bits;
import static dev.vez.app.tls.DerEncoder.context;
import static dev.vez.app.tls.DerEncoder.contextWith;
import static dev.vez.app.tls.DerEncoder.identifier;
import static dev.vez.app.tls.DerEncoder.integer;
import static dev.vez.app.tls.DerEncoder.octets;
import static dev.vez.app.tls.DerEncoder.sequence;
import static dev.vez.app.tls.DerEncoder.set;
import static dev.vez.app.tls.DerEncoder.text;
import static dev.vez.app.tls.DerEncoder.time;
import static dev.vez.app.tls.DerEncoder.yes;

import dev.vez.domain.hash.Sha256;
import dev.vez.ports.peers.NodeName;
import java.io.ByteArrayInputStream;
import java.math.BigInteger;
import java.net.InetAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.SecureRandom;
import java.security.Signature;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.security.spec.ECGenParameterSpec;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * Signs certificates for brokers and clients. Follows the profile of RFC 5280, with keys on the
 * curve P-256, which every TLS library supports.
 */
public final class CertificateAuthority {

  private static final String ECDSA_WITH_SHA256 = "1.2.840.10045.4.3.2";
  private static final String ED25519 = "1.3.101.112";
  private static final String ORGANIZATION = "2.5.4.10";
  private static final String COMMON_NAME = "2.5.4.3";
  private static final String BASIC_CONSTRAINTS = "2.5.29.19";
  private static final String KEY_USAGE = "2.5.29.15";
  private static final String EXTENDED_KEY_USAGE = "2.5.29.37";
  private static final String SUBJECT_KEY_ID = "2.5.29.14";
  private static final String AUTHORITY_KEY_ID = "2.5.29.35";
  private static final String ALTERNATIVE_NAMES = "2.5.29.17";
  private static final String SERVER_AUTHENTICATION = "1.3.6.1.5.5.7.3.1";
  private static final String CLIENT_AUTHENTICATION = "1.3.6.1.5.5.7.3.2";

  private static final int DNS_NAME = 2;
  private static final int URI = 6;
  private static final int IP_ADDRESS = 7;
  private static final int KEY_ID_BYTES = 20;
  private static final int SERIAL_BYTES = 16;

  /** Certificates are backdated by an hour, to tolerate clock skew. */
  private static final Duration CLOCK_TOLERANCE = Duration.ofHours(1);

  private final Identity identity;

  private CertificateAuthority(Identity identity) {
    this.identity = identity;
  }

  /**
   * Creates a CA with a new key.
   *
   * @param name common name, as shown in error messages
   */
  public static CertificateAuthority create(String name, Duration validity) {
    return create(name, newKeys(), validity);
  }

  /**
   * Creates the CA of a cluster from its secret. Its key is the same on all nodes, so they trust
   * each other's certificates.
   */
  static CertificateAuthority of(GeneratedSecret secret, Duration validity) {
    return create("Vez nodes", secret.authorityKeys(), validity);
  }

  private static CertificateAuthority create(String name, KeyPair keys, Duration validity) {
    byte[] subject = name(name);
    X509Certificate certificate =
        sign(
            keys.getPrivate(),
            subject,
            subject,
            keys.getPublic(),
            validity,
            List.of(
                extension(BASIC_CONSTRAINTS, true, sequence(yes(), integer(BigInteger.ZERO))),
                // Signs certificates and revocation lists.
                extension(KEY_USAGE, true, bits(1, (byte) 0x06)),
                extension(SUBJECT_KEY_ID, false, octets(keyId(keys.getPublic())))));
    return new CertificateAuthority(new Identity(certificate, keys.getPrivate()));
  }

  /**
   * Reads a CA.
   *
   * @throws CertificateProblem if a file cannot be used
   */
  public static CertificateAuthority read(Path certificateFile, Path keyFile) {
    return new CertificateAuthority(
        new Identity(
            PemFile.certificates(certificateFile).getFirst(), PemFile.privateKey(keyFile)));
  }

  /** Returns the CA's certificate and private key. */
  public Identity identity() {
    return identity;
  }

  /**
   * Creates a certificate for a broker, which is also valid as a client certificate.
   *
   * @param hosts names and IP addresses at which clients reach the broker, one or more
   */
  public Identity issueServer(List<String> hosts, Duration validity) {
    return issue(
        hosts.getFirst(),
        hosts.stream().map(CertificateAuthority::alternativeName).toList(),
        validity,
        SERVER_AUTHENTICATION,
        CLIENT_AUTHENTICATION);
  }

  /** Creates a certificate with which a cluster node authenticates to its peers. */
  public Identity issueNode(long nodeId, Duration validity) {
    return issue(
        "node " + nodeId,
        List.of(context(URI, NodeName.of(nodeId).getBytes(StandardCharsets.US_ASCII))),
        validity,
        SERVER_AUTHENTICATION,
        CLIENT_AUTHENTICATION);
  }

  /** Creates a certificate for a client. */
  public Identity issueClient(String name, Duration validity) {
    return issue(name, List.of(), validity, CLIENT_AUTHENTICATION);
  }

  private Identity issue(
      String name, List<byte[]> alternativeNames, Duration validity, String... extendedUsages) {
    KeyPair keys = newKeys();
    List<byte[]> extensions = new ArrayList<>();
    extensions.add(extension(BASIC_CONSTRAINTS, true, sequence()));
    // Signs handshakes.
    extensions.add(extension(KEY_USAGE, true, bits(7, (byte) 0x80)));
    extensions.add(
        extension(
            EXTENDED_KEY_USAGE,
            false,
            sequence(
                Arrays.stream(extendedUsages).map(DerEncoder::identifier).toArray(byte[][]::new))));
    extensions.add(extension(SUBJECT_KEY_ID, false, octets(keyId(keys.getPublic()))));
    extensions.add(
        extension(
            AUTHORITY_KEY_ID,
            false,
            sequence(context(0, keyId(identity.certificate().getPublicKey())))));
    if (!alternativeNames.isEmpty()) {
      extensions.add(
          extension(ALTERNATIVE_NAMES, false, sequence(alternativeNames.toArray(byte[][]::new))));
    }
    X509Certificate certificate =
        sign(
            identity.key(),
            identity.certificate().getSubjectX500Principal().getEncoded(),
            name(name),
            keys.getPublic(),
            validity,
            extensions);
    return new Identity(certificate, keys.getPrivate());
  }

  private static X509Certificate sign(
      PrivateKey signer,
      byte[] issuer,
      byte[] subject,
      PublicKey key,
      Duration validity,
      List<byte[]> extensions) {
    Instant now = Instant.now();
    byte[] serial = new byte[SERIAL_BYTES];
    new SecureRandom().nextBytes(serial);
    boolean isEdDsa = signer.getAlgorithm().startsWith("Ed");
    byte[] algorithm = sequence(identifier(isEdDsa ? ED25519 : ECDSA_WITH_SHA256));
    byte[] content =
        sequence(
            contextWith(0, integer(BigInteger.TWO)), // version 3
            integer(new BigInteger(1, serial).setBit(0)), // must not be 0
            algorithm,
            issuer,
            sequence(time(now.minus(CLOCK_TOLERANCE)), time(now.plus(validity))),
            subject,
            key.getEncoded(),
            contextWith(3, sequence(extensions.toArray(byte[][]::new))));
    try {
      Signature signature = Signature.getInstance(isEdDsa ? "Ed25519" : "SHA256withECDSA");
      signature.initSign(signer);
      signature.update(content);
      byte[] certificate = sequence(content, algorithm, bits(0, signature.sign()));
      return (X509Certificate)
          CertificateFactory.getInstance("X.509")
              .generateCertificate(new ByteArrayInputStream(certificate));
    } catch (GeneralSecurityException e) {
      throw new CertificateProblem("cannot sign with the key of this CA: " + e.getMessage(), e);
    }
  }

  private static byte[] extension(String identifier, boolean isCritical, byte[] value) {
    return isCritical
        ? sequence(identifier(identifier), yes(), octets(value))
        : sequence(identifier(identifier), octets(value));
  }

  private static byte[] name(String commonName) {
    return sequence(
        set(sequence(identifier(ORGANIZATION), text("Vez"))),
        set(sequence(identifier(COMMON_NAME), text(commonName))));
  }

  private static byte[] alternativeName(String host) {
    try {
      return context(IP_ADDRESS, InetAddress.ofLiteral(host).getAddress());
    } catch (IllegalArgumentException notAnAddress) {
      return context(DNS_NAME, host.getBytes(StandardCharsets.US_ASCII));
    }
  }

  private static byte[] keyId(PublicKey key) {
    return Arrays.copyOf(Sha256.of(key.getEncoded()), KEY_ID_BYTES);
  }

  private static KeyPair newKeys() {
    try {
      KeyPairGenerator generator = KeyPairGenerator.getInstance("EC");
      generator.initialize(new ECGenParameterSpec("secp256r1"));
      return generator.generateKeyPair();
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException(e);
    }
  }
}
