package dev.vez.cli.backup;

import dev.vez.app.tls.CertificateProblem;
import dev.vez.app.tls.PemFile;
import dev.vez.app.tls.TrustManagers;
import dev.vez.cli.support.CommandFailure;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.Authenticator;
import java.net.HttpURLConnection;
import java.net.InetSocketAddress;
import java.net.PasswordAuthentication;
import java.net.Proxy;
import java.net.URI;
import java.net.URISyntaxException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.util.Arrays;
import java.util.Locale;
import java.util.Optional;
import javax.net.ssl.HttpsURLConnection;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLSocketFactory;
import javax.net.ssl.TrustManager;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.http.urlconnection.UrlConnectionFactory;

/**
 * Opens connections to AWS services with the CA bundle and the proxy that the AWS CLI would use.
 * The SDK for Java ignores the CA bundle, and reads {@code HTTP_PROXY} for HTTPS.
 */
final class AwsConnections implements UrlConnectionFactory {

  private static final int CONNECT_TIMEOUT_MILLIS = 10_000;
  private static final int READ_TIMEOUT_MILLIS = 30_000;

  private final AwsSettings settings;

  /** Empty to trust the CAs of the Java runtime. */
  private final Optional<SSLSocketFactory> tls;

  /** One instance per scheme, because Java reuses a connection only with the same instance. */
  private final ProxyLogin httpLogin = new ProxyLogin("http");

  private final ProxyLogin httpsLogin = new ProxyLogin("https");

  /**
   * Reads the CA bundle.
   *
   * @throws CommandFailure if it is unreadable
   */
  AwsConnections(AwsSettings settings) {
    this.settings = settings;
    this.tls =
        settings
            .variable("AWS_CA_BUNDLE")
            .map(file -> trusting(file, "AWS_CA_BUNDLE"))
            .or(
                () ->
                    settings
                        .ofProfile("ca_bundle")
                        .map(file -> trusting(file, "ca_bundle of the AWS profile")))
            .or(
                () ->
                    settings
                        .variable("SSL_CERT_FILE")
                        .map(file -> trusting(file, "SSL_CERT_FILE")));
    // By default, Java sends no password to a proxy for HTTPS.
    System.getProperties().putIfAbsent("jdk.http.auth.tunneling.disabledSchemes", "");
  }

  private static SSLSocketFactory trusting(String file, String source) {
    try {
      SSLContext context = SSLContext.getInstance("TLS");
      context.init(
          null, new TrustManager[] {TrustManagers.of(PemFile.certificates(Path.of(file)))}, null);
      return context.getSocketFactory();
    } catch (CertificateProblem | GeneralSecurityException e) {
      throw new CommandFailure(source + ": " + e.getMessage(), e);
    }
  }

  @Override
  public HttpURLConnection createConnection(URI target) {
    Optional<URI> proxy = proxyFor(target);
    try {
      HttpURLConnection connection =
          (HttpURLConnection)
              (proxy.isEmpty()
                  ? target.toURL().openConnection()
                  : target.toURL().openConnection(asProxy(proxy.get())));
      connection.setConnectTimeout(CONNECT_TIMEOUT_MILLIS);
      connection.setReadTimeout(READ_TIMEOUT_MILLIS);
      if (proxy.isPresent()) {
        connection.setAuthenticator(
            connection instanceof HttpsURLConnection ? httpsLogin : httpLogin);
      }
      if (connection instanceof HttpsURLConnection secure) {
        tls.ifPresent(secure::setSSLSocketFactory);
      }
      return connection;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static Proxy asProxy(URI proxy) {
    int port = proxy.getPort() < 0 ? 80 : proxy.getPort();
    return new Proxy(Proxy.Type.HTTP, InetSocketAddress.createUnresolved(proxy.getHost(), port));
  }

  /**
   * Returns the proxy for a URL; empty for a direct connection.
   *
   * @throws CommandFailure if the proxy's address is invalid
   */
  Optional<URI> proxyFor(URI target) {
    boolean isExempt =
        Arrays.stream(proxyVariable("no").orElse("").split(",", -1))
            .anyMatch(entry -> matches(entry.strip().toLowerCase(Locale.ROOT), target));
    return isExempt ? Optional.empty() : proxyOf(target.getScheme());
  }

  /** An entry of {@code NO_PROXY} is {@code *}, or a host or domain with an optional port. */
  private static boolean matches(String entry, URI target) {
    String host = "." + target.getHost().toLowerCase(Locale.ROOT);
    String suffix = "." + entry.replaceFirst("^\\*?\\.", "");
    return entry.equals("*")
        || host.endsWith(suffix)
        || (host + ":" + target.getPort()).endsWith(suffix);
  }

  private Optional<String> proxyVariable(String prefix) {
    String name = prefix + "_proxy";
    return settings.variable(name).or(() -> settings.variable(name.toUpperCase(Locale.ROOT)));
  }

  private Optional<URI> proxyOf(String scheme) {
    return proxyVariable(scheme).map(address -> parseProxy(scheme, address));
  }

  private static URI parseProxy(String scheme, String address) {
    try {
      URI proxy = new URI(address.contains("://") ? address : "http://" + address);
      if ("http".equals(proxy.getScheme()) && proxy.getHost() != null) {
        return proxy;
      }
    } catch (URISyntaxException invalid) {
      // Reported below without the address, which may contain a password.
    }
    throw new CommandFailure(
        scheme.toUpperCase(Locale.ROOT)
            + "_PROXY must have the form http://[USER:PASSWORD@]HOST:PORT");
  }

  /** Authenticates to a proxy with the credentials in its URL. */
  private final class ProxyLogin extends Authenticator {

    private final String scheme;

    ProxyLogin(String scheme) {
      this.scheme = scheme;
    }

    @Override
    protected @Nullable PasswordAuthentication getPasswordAuthentication() {
      return proxyOf(scheme)
          .filter(_ -> getRequestorType() == RequestorType.PROXY)
          .map(URI::getUserInfo)
          .map(login -> login.split(":", 2))
          .map(
              parts ->
                  new PasswordAuthentication(
                      parts[0], (parts.length > 1 ? parts[1] : "").toCharArray()))
          .orElse(null);
    }
  }
}
