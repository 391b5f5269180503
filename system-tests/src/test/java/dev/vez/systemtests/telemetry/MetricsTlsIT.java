package dev.vez.systemtests.telemetry;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.vez.adapters.http.HttpServer;
import dev.vez.adapters.http.HttpServerSettings;
import dev.vez.app.server.TestConfig;
import dev.vez.app.server.VezServer;
import dev.vez.app.tls.CertificateAuthority;
import dev.vez.app.tls.Identity;
import dev.vez.app.tls.PemFile;
import dev.vez.app.tls.TrustManagers;
import dev.vez.cli.demo.LoopbackPorts;
import io.grpc.util.AdvancedTlsX509KeyManager;
import io.prometheus.metrics.model.registry.PrometheusRegistry;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLPeerUnverifiedException;
import javax.net.ssl.TrustManager;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Metrics over HTTPS, with the certificate of the client port. */
@Timeout(60)
final class MetricsTlsIT {

  private static final Duration DAY = Duration.ofDays(1);
  private static final Pattern CLIENTS_EXPIRY =
      Pattern.compile("vez_certificate_expiry_timestamp_seconds\\{connections=\"clients\".*} (.+)");

  private static final String TOKEN = "metrics-token-of-a-test";

  private final CertificateAuthority authority = CertificateAuthority.create("Vez CA", DAY);
  private final int port = LoopbackPorts.free();

  @TempDir private Path folder;

  @Test
  void shouldServeMetricsOverHttpsIfTheClientPortUsesTls() throws Exception {
    try (VezServer _ = start()) {
      String page = get("https", "Bearer " + TOKEN).body();
      assertThat(page).contains("vez_build{");
      Matcher expiry = CLIENTS_EXPIRY.matcher(page);
      assertThat(expiry.find()).as(page).isTrue();
      assertThat(Double.parseDouble(expiry.group(1)) - Instant.now().getEpochSecond())
          .isBetween(DAY.toSeconds() - 60.0, (double) DAY.toSeconds());
      assertThat(get("https", "Bearer wrong").statusCode()).isEqualTo(401);
      assertThat(get("https", "").statusCode()).isEqualTo(401);
      assertThatThrownBy(() -> get("http", "Bearer " + TOKEN)).isInstanceOf(IOException.class);
    }
  }

  @Test
  void shouldUseARenewedCertificateForNewConnections() throws Exception {
    AdvancedTlsX509KeyManager keys = new AdvancedTlsX509KeyManager();
    X509Certificate first = renew(keys);
    SSLContext context = SSLContext.getInstance("TLS");
    context.init(new KeyManager[] {keys}, null, null);
    try (HttpServer server =
        new HttpServer(
            new HttpServerSettings(
                new InetSocketAddress("localhost", port), context, false, null, false, 10, 1, 1),
            _ -> {
              throw new AssertionError("Expected no calls");
            },
            () -> true,
            () -> true,
            new PrometheusRegistry())) {
      server.start();
      assertThat(certificateOf(get("https", ""))).isEqualTo(first);
      X509Certificate second = renew(keys);
      assertThat(certificateOf(get("https", ""))).isEqualTo(second).isNotEqualTo(first);
    }
  }

  private X509Certificate renew(AdvancedTlsX509KeyManager keys) {
    Identity identity = authority.issueServer(List.of("localhost"), DAY);
    keys.updateIdentityCredentials(new X509Certificate[] {identity.certificate()}, identity.key());
    return identity.certificate();
  }

  private static X509Certificate certificateOf(HttpResponse<String> response)
      throws SSLPeerUnverifiedException {
    return (X509Certificate) response.sslSession().orElseThrow().getPeerCertificates()[0];
  }

  private VezServer start(String... settings) throws IOException {
    Identity broker = authority.issueServer(List.of("localhost"), DAY);
    Path certificate = folder.resolve("broker.pem");
    Path key = folder.resolve("broker.key");
    Files.writeString(certificate, PemFile.of(broker.certificate()));
    Files.writeString(key, PemFile.of(broker.key()));
    return VezServer.start(
        TestConfig.with(
            folder.resolve("data"),
            Stream.concat(
                    Stream.of(
                        "http.listen_addr=localhost:" + port,
                        "http.metrics_token=" + TOKEN,
                        "tls.cert_file=" + certificate,
                        "tls.key_file=" + key),
                    Stream.of(settings))
                .toArray(String[]::new)));
  }

  /** Each call opens a new connection. */
  private HttpResponse<String> get(String scheme, String authorization)
      throws IOException, InterruptedException, GeneralSecurityException {
    SSLContext context = SSLContext.getInstance("TLS");
    context.init(
        null,
        new TrustManager[] {TrustManagers.of(List.of(authority.identity().certificate()))},
        null);
    HttpRequest.Builder request =
        HttpRequest.newBuilder(URI.create(scheme + "://localhost:" + port + "/metrics"));
    if (!authorization.isEmpty()) {
      request.header("Authorization", authorization);
    }
    try (HttpClient http = HttpClient.newBuilder().sslContext(context).build()) {
      return http.send(request.build(), HttpResponse.BodyHandlers.ofString());
    }
  }
}
