package dev.vez.client;

import dev.vez.client.internal.PrivateKeyFile;
import io.grpc.ChannelCredentials;
import io.grpc.TlsChannelCredentials;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/**
 * TLS settings of a client. All files are in PEM format.
 *
 * @param caCertificates CA certificates to trust; null for those that Java trusts
 * @param certificate client certificate; null if brokers do not require one
 * @param key private key of the client certificate, as PKCS#8, PKCS#1 or SEC1; set both or neither
 */
public record TlsOptions(
    @Nullable Path caCertificates, @Nullable Path certificate, @Nullable Path key) {

  /** Trusts the CA certificates that Java trusts, and sends no client certificate. */
  public static final TlsOptions DEFAULT = new TlsOptions(null, null, null);

  public TlsOptions {
    if ((certificate == null) != (key == null)) {
      throw new IllegalArgumentException(
          "A client certificate and its private key must be set together");
    }
  }

  /**
   * Reads the files.
   *
   * @throws IllegalArgumentException if a file cannot be read or has invalid content
   */
  ChannelCredentials credentials() {
    TlsChannelCredentials.Builder credentials = TlsChannelCredentials.newBuilder();
    if (caCertificates != null) {
      try {
        credentials.trustManager(caCertificates.toFile());
      } catch (IOException e) {
        throw new IllegalArgumentException("cannot read " + caCertificates + ": " + e, e);
      }
    }
    if (certificate != null && key != null) {
      try (InputStream chain = Files.newInputStream(certificate)) {
        byte[] pkcs8 = PrivateKeyFile.toPem(PrivateKeyFile.read(key));
        credentials.keyManager(chain, new ByteArrayInputStream(pkcs8));
      } catch (IOException e) {
        throw new IllegalArgumentException("cannot read " + certificate + ": " + e, e);
      }
    }
    return credentials.build();
  }
}
