package dev.vez.app.tls;

import dev.vez.client.internal.PrivateKeyFile;
import io.grpc.util.CertificateUtils;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.PrivateKey;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.Base64;
import java.util.List;

/** Text form of certificates and private keys (RFC 7468). */
public final class PemFile {

  private static final String CERTIFICATE = "CERTIFICATE";
  private static final String PRIVATE_KEY = "PRIVATE KEY";
  private static final int LINE_LENGTH = 64;

  private PemFile() {}

  /**
   * Reads certificates, in the order of the file.
   *
   * @return one certificate or more
   * @throws CertificateProblem if the file cannot be read or contains no certificate
   */
  public static List<X509Certificate> certificates(Path file) {
    try (InputStream content = Files.newInputStream(file)) {
      X509Certificate[] found = CertificateUtils.getX509Certificates(content);
      if (found.length > 0) {
        return List.of(found);
      }
      throw new CertificateException("the file contains no certificate");
    } catch (IOException | CertificateException e) {
      throw new CertificateProblem(
          "cannot read " + file + " as a PEM certificate file: " + e.getMessage(), e);
    }
  }

  /**
   * Reads a private key.
   *
   * @throws CertificateProblem if {@link PrivateKeyFile#read} fails
   */
  public static PrivateKey privateKey(Path file) {
    try {
      return PrivateKeyFile.read(file);
    } catch (IllegalArgumentException e) {
      throw new CertificateProblem(String.valueOf(e.getMessage()), e);
    }
  }

  /** Returns a certificate as text. */
  public static String of(X509Certificate certificate) {
    try {
      return encode(CERTIFICATE, certificate.getEncoded());
    } catch (CertificateException e) {
      throw new IllegalArgumentException("Cannot encode the certificate", e);
    }
  }

  /** Returns a private key as text. */
  public static String of(PrivateKey key) {
    return encode(PRIVATE_KEY, key.getEncoded());
  }

  private static String encode(String label, byte[] content) {
    return begin(label)
        + "\n"
        + Base64.getMimeEncoder(LINE_LENGTH, new byte[] {'\n'}).encodeToString(content)
        + "\n"
        + end(label)
        + "\n";
  }

  private static String begin(String label) {
    return "-----BEGIN " + label + "-----";
  }

  private static String end(String label) {
    return "-----END " + label + "-----";
  }
}
