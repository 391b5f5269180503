package dev.vez.adapters.grpc.connection;

import io.grpc.Attributes;
import io.grpc.Grpc;
import io.grpc.ServerCall;
import io.grpc.ServerTransportFilter;
import io.grpc.Status;
import java.security.cert.Certificate;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.Arrays;
import javax.net.ssl.SSLPeerUnverifiedException;
import javax.net.ssl.SSLSession;
import javax.net.ssl.X509ExtendedTrustManager;
import org.jspecify.annotations.Nullable;

/**
 * Checks client certificates again after the handshake. The handshake does not check them if the
 * client resumes an earlier session, even if the certificate has expired since.
 *
 * @param trust decides which certificates are accepted
 */
public record ClientCertificates(X509ExtendedTrustManager trust) {

  private static final Attributes.Key<Status> REJECTED =
      Attributes.Key.create("dev.vez.certificate-rejection");

  /** Returns the filter that checks new connections. */
  public ServerTransportFilter filter() {
    return new ServerTransportFilter() {
      @Override
      public Attributes transportReady(Attributes attributes) {
        try {
          check(attributes.get(Grpc.TRANSPORT_ATTR_SSL_SESSION));
          return attributes;
        } catch (CertificateException | SSLPeerUnverifiedException e) {
          return attributes.toBuilder()
              .set(
                  REJECTED,
                  Status.UNAUTHENTICATED.withDescription(
                      "the client certificate is no longer valid: " + e.getMessage()))
              .build();
        }
      }
    };
  }

  private void check(@Nullable SSLSession session)
      throws CertificateException, SSLPeerUnverifiedException {
    if (session == null) {
      throw new CertificateException("The connection does not use TLS");
    }
    Certificate[] sent = session.getPeerCertificates();
    X509Certificate[] chain = Arrays.copyOf(sent, sent.length, X509Certificate[].class);
    trust.checkClientTrusted(chain, chain[0].getPublicKey().getAlgorithm());
  }

  /** Returns why the connection of a call may not be used, or null. */
  public static @Nullable Status rejectionOf(ServerCall<?, ?> call) {
    return call.getAttributes().get(REJECTED);
  }
}
