package dev.vez.app.tls;

import java.io.IOException;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.CertPathBuilderException;
import java.security.cert.CertPathValidatorException;
import java.security.cert.CertPathValidatorException.BasicReason;
import java.security.cert.PKIXReason;
import java.security.cert.X509Certificate;
import java.util.List;
import javax.net.ssl.TrustManagerFactory;
import javax.net.ssl.X509ExtendedTrustManager;

/** Creates the JDK's own checks of certificate chains (PKIX, RFC 5280). */
public final class TrustManagers {

  private TrustManagers() {}

  /** Trusts certificates signed by one of these CAs. */
  public static X509ExtendedTrustManager of(List<X509Certificate> authorities) {
    try {
      KeyStore store = KeyStore.getInstance(KeyStore.getDefaultType());
      store.load(null, null);
      for (X509Certificate authority : authorities) {
        store.setCertificateEntry(Integer.toString(store.size()), authority);
      }
      TrustManagerFactory factory = TrustManagerFactory.getInstance("PKIX");
      factory.init(store);
      return (X509ExtendedTrustManager) factory.getTrustManagers()[0];
    } catch (GeneralSecurityException | IOException e) {
      throw new IllegalStateException("This JDK does not support PKIX", e);
    }
  }

  /** Whether a check of a certificate failed because no trusted CA has signed it. */
  public static boolean isOtherAuthority(Throwable cause) {
    return switch (cause) {
      case CertPathBuilderException _ -> true;
      // The other CA has the same name.
      case CertPathValidatorException path ->
          path.getReason() == PKIXReason.NO_TRUST_ANCHOR
              || path.getReason() == BasicReason.INVALID_SIGNATURE;
      default -> false;
    };
  }
}
