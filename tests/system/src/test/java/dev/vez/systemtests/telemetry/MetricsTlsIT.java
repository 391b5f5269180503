package dev.vez.systemtests.telemetry;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.vez.adapters.http.HttpServer;
import dev.vez.adapters.http.HttpServerSettings;
import dev.vez.app.tls.Identity;
import dev.vez.app.tls.TrustManagers;
import dev.vez.cli.demo.LoopbackPorts;
import dev.vez.systemtests.harness.Brokers;
import dev.vez.systemtests.harness.TestCertificates;
import io.grpc.util.AdvancedTlsX509KeyManager;
import io.prometheus.metrics.model.registry.PrometheusRegistry;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.security.GeneralSecurityException;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLPeerUnverifiedException;
import javax.net.ssl.TrustManager;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Metrics over HTTPS, with the certificate of the client port. */
@Timeout(120)
final class MetricsTlsIT {

  private static final Duration DAY = Duration.ofDays(1);
  private static final Pattern CLIENTS_EXPIRY =
      Pattern.compile("vez_certificate_expiry_timestamp_seconds\\{connections=\"clients\".*} (.+)");

  private static final String TOKEN = "metrics-token-of-a-test";

  @RegisterExtension final Brokers brokers = new Brokers();

  @Test
  void shouldServeMetricsOverHttpsIfTheClientPortUsesTls() throws Exception {
    int port =
        brokers.create().withTls().withHttp().start("http.metrics_token=" + TOKEN).httpPort();

    HttpResponse<String> response = get("https", port, "Bearer " + TOKEN);
    String page = response.body();
    assertThat(page).contains("vez_build{");
    Matcher expiry = CLIENTS_EXPIRY.matcher(page);
    assertThat(expiry.find()).as(page).isTrue();
    assertThat((long) Double.parseDouble(expiry.group(1)))
        .isEqualTo(certificateOf(response).getNotAfter().toInstant().getEpochSecond());
    assertThat(get("https", port, "Bearer wrong").statusCode()).isEqualTo(401);
    assertThat(get("https", port, "").statusCode()).isEqualTo(401);
    assertThatThrownBy(() -> get("http", port, "Bearer " + TOKEN)).isInstanceOf(IOException.class);
  }

  @Test
  void shouldUseARenewedCertificateForNewConnections() throws Exception {
    int port = LoopbackPorts.free();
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
      assertThat(certificateOf(get("https", port, ""))).isEqualTo(first);
      X509Certificate second = renew(keys);
      assertThat(certificateOf(get("https", port, ""))).isEqualTo(second).isNotEqualTo(first);
    }
  }

  private static X509Certificate renew(AdvancedTlsX509KeyManager keys) {
    Identity identity = TestCertificates.CA.issueServer(List.of("localhost"), DAY);
    keys.updateIdentityCredentials(new X509Certificate[] {identity.certificate()}, identity.key());
    return identity.certificate();
  }

  private static X509Certificate certificateOf(HttpResponse<String> response)
      throws SSLPeerUnverifiedException {
    return (X509Certificate) response.sslSession().orElseThrow().getPeerCertificates()[0];
  }

  /** Each call opens a new connection. */
  private static HttpResponse<String> get(String scheme, int port, String authorization)
      throws IOException, InterruptedException, GeneralSecurityException {
    SSLContext context = SSLContext.getInstance("TLS");
    context.init(
        null,
        new TrustManager[] {
          TrustManagers.of(List.of(TestCertificates.CA.identity().certificate()))
        },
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
