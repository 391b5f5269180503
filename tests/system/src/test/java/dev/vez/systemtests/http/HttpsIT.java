package dev.vez.systemtests.http;

import static dev.vez.systemtests.http.HttpAttackIT.sendAByteOnEach;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import dev.vez.app.tls.Identity;
import dev.vez.app.tls.PemFile;
import dev.vez.app.tls.TrustManagers;
import dev.vez.client.ClientOptions;
import dev.vez.client.TlsOptions;
import dev.vez.ports.runtime.Conditions;
import dev.vez.systemtests.harness.Broker;
import dev.vez.systemtests.harness.Brokers;
import dev.vez.systemtests.harness.NewQueue;
import dev.vez.systemtests.harness.TestCertificates;
import dev.vez.systemtests.harness.TestClient;
import io.grpc.util.AdvancedTlsX509KeyManager;
import java.io.IOException;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManager;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

/** The HTTP server of a broker whose clients need a certificate. */
@Timeout(120)
final class HttpsIT {

  private static final int CONNECTIONS = 20;

  @RegisterExtension final Brokers brokers = new Brokers();

  private final Identity app = TestCertificates.CA.issueClient("app", Duration.ofDays(1));
  private Broker broker;

  @BeforeEach
  void start() {
    broker = brokers.create().withHttp().withTls();
    broker.start(
        "limits.connections_max=" + CONNECTIONS, "tls.ca_file=" + TestCertificates.AUTHORITY);
  }

  private Path write(String name, String content) throws IOException {
    return Files.writeString(brokers.folder().resolve(name), content);
  }

  /** Returns a client that trusts the broker. */
  private static HttpClient client(@Nullable Identity certificate) throws GeneralSecurityException {
    AdvancedTlsX509KeyManager keys = new AdvancedTlsX509KeyManager();
    if (certificate != null) {
      keys.updateIdentityCredentials(
          new X509Certificate[] {certificate.certificate()}, certificate.key());
    }
    SSLContext context = SSLContext.getInstance("TLS");
    context.init(
        certificate == null ? null : new KeyManager[] {keys},
        new TrustManager[] {
          TrustManagers.of(List.of(TestCertificates.CA.identity().certificate()))
        },
        null);
    return HttpClient.newBuilder().sslContext(context).build();
  }

  private HttpRequest.Builder request(String path) {
    return HttpRequest.newBuilder(URI.create(broker.httpUrl() + path));
  }

  private HttpRequest receive() {
    return request("/api/" + ApiClient.RECEIVE)
        .header("Content-Type", "application/json")
        .POST(BodyPublishers.ofString("{\"queue\": \"jobs\", \"waitMs\": 20000}"))
        .build();
  }

  @Test
  void shouldReplaceConnectionsThatDoNotFinishTheirHandshake() throws Exception {
    List<Socket> sockets = new ArrayList<>();
    try (HttpClient other = client(null)) {
      for (int i = 0; i < CONNECTIONS; i++) {
        sockets.add(new Socket("localhost", broker.httpPort()));
        sockets
            .getLast()
            .getOutputStream()
            .write(new byte[] {22, 3, 1, 16, 0}); // 4,096 bytes follow
      }
      var health = other.sendAsync(request("/health").build(), BodyHandlers.discarding());
      Conditions.await(() -> sendAByteOnEach(sockets) < CONNECTIONS && health.isDone());
      assertThat(health.resultNow().statusCode()).isEqualTo(200);
    } finally {
      for (Socket socket : sockets) {
        socket.close();
      }
    }
  }

  @Test
  void shouldRequireCertificatesForCallsButNotForHealthChecks() throws Exception {
    try (HttpClient stranger = client(null)) {
      assertThat(stranger.send(request("/health").build(), BodyHandlers.ofString()).statusCode())
          .isEqualTo(200);
      assertThat(stranger.send(receive(), BodyHandlers.ofString()).statusCode()).isEqualTo(401);
    }
  }

  @Test
  void shouldLetClientsWaitForMessages() throws Exception {
    TlsOptions tls =
        new TlsOptions(
            TestCertificates.AUTHORITY,
            write("app.pem", PemFile.of(app.certificate())),
            write("app.key", PemFile.of(app.key())));
    try (TestClient other = TestClient.of(broker.address(), ClientOptions.DEFAULT.withTls(tls));
        HttpClient client = client(app)) {
      other.createQueue(NewQueue.named("jobs")).toCompletableFuture().join();
      CompletableFuture<HttpResponse<String>> waiting =
          client.sendAsync(receive(), BodyHandlers.ofString());
      Conditions.await(() -> consumers(other) == 1);

      other
          .enqueue("jobs", Map.of("tenant", "acme"), ByteString.EMPTY)
          .toCompletableFuture()
          .join();
      assertThat(waiting.join().body()).contains("\"tenant\":\"acme\"");

      CompletableFuture<HttpResponse<String>> next =
          client.sendAsync(receive(), BodyHandlers.ofString());
      Conditions.await(() -> consumers(other) == 1);
      client.shutdownNow();
      Conditions.await(
          "the broker to notice that the client has disconnected",
          Duration.ofSeconds(15), // The long poll would end by itself after 20 seconds.
          () -> consumers(other) == 0);
      assertThat(next).isCompletedExceptionally();
    }
  }

  private static int consumers(TestClient client) {
    return client.queueStats("jobs").toCompletableFuture().join().getActiveConsumers();
  }
}
