package dev.vez.systemtests.http;

import static dev.vez.systemtests.harness.Broker.ROOT_KEY;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonParser;
import dev.vez.systemtests.harness.Broker;
import dev.vez.systemtests.harness.Brokers;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.HttpCookie;
import java.net.InetAddress;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Requests that web pages send through the browser of somebody who may use the broker. */
@Timeout(60)
final class ForeignPagesIT {

  @RegisterExtension static final Brokers BROKERS = new Brokers();

  private static Broker open;
  private static Broker secured;

  @BeforeAll
  static void start() {
    open = BROKERS.create().withHttp().start();
    secured = BROKERS.create().withHttp().withApiKey().start();
  }

  /**
   * @param host how the browser addresses the broker
   * @param origin the site of the page
   */
  @ParameterizedTest
  @CsvSource({
    "localhost, http://localhost, 200",
    "127.0.0.1, http://127.0.0.1, 200",
    "localhost, https://example.com, 403",
    "localhost, http://localhost:3000, 403",
    "localhost, null, 403", // a page that hides its address
    "example.com, http://example.com, 403", // a site whose name has the address of this machine
  })
  void shouldRejectPagesOfOtherSites(String host, String origin, int status) throws IOException {
    // Browsers send forms without asking the server first.
    assertThat(
            post(
                open,
                "/",
                host,
                origin,
                "application/x-www-form-urlencoded",
                "Action=CreateQueue&QueueName=jobs"))
        .isEqualTo(status);
    assertThat(
            post(open, "/api/fila.v1.FilaAdmin/ListQueues", host, origin, "application/json", "{}"))
        .isEqualTo(status);
    assertThat(post(open, "/login", host, origin, "text/plain", "")).isEqualTo(status);
  }

  @ParameterizedTest
  @CsvSource({"http://example.com, 200", "http://example.com:3000, 403"})
  void shouldAcceptEveryHostNameIfApiKeysAreRequired(String origin, int status) throws IOException {
    assertThat(
            post(
                secured,
                "/api/fila.v1.FilaAdmin/ListQueues",
                "example.com",
                origin,
                "application/json",
                "{}"))
        .isEqualTo(status);
  }

  /** A page's GET requests to its own site have no header Origin. */
  @ParameterizedTest
  @CsvSource({
    "example.com, Connection: keep-alive, 403",
    "example.com:5580, Accept: */*, 403",
    "example.com, Connection: keep-alive;X-Prometheus-Scrape-Timeout-Seconds: 10, 403",
    "example.com, X-Prometheus-Scrape-Timeout-Seconds: 10, 200",
    "localhost, Connection: keep-alive, 200",
    "10.0.0.7:5580, Accept: */*, 200",
    "[::1]:5580, Accept: */*, 200",
    "broker:5580, Accept: */*, 200",
    "vez.jobs.svc.cluster.local, Accept: */*, 200",
    "vez.jobs.svc.cluster.local.:5580, Connection: keep-alive, 200",
    "vez.local.example.com, Accept: */*, 403",
    "example.com., Accept: */*, 403",
  })
  void shouldHideMetricsFromSitesWithTheAddressOfThisMachine(
      String host, String headers, int status) throws IOException {
    String rest = " HTTP/1.1\nHost: %s\n%s\n\n".formatted(host, headers.replace(';', '\n'));

    assertThat(send(open, "GET /metrics" + rest)).isEqualTo(status);
    assertThat(send(open, "GET /health" + rest)).isEqualTo(200);
  }

  /** Browsers send the cookie to every port of the host, so a server there can replay it. */
  @Test
  void shouldAcceptTheCookieOfTheConsoleOnlyWithItsSecret() throws Exception {
    HttpResponse<String> login;
    try (HttpClient http = HttpClient.newHttpClient()) {
      login =
          http.send(
              HttpRequest.newBuilder(URI.create(secured.httpUrl() + "/login"))
                  .header("Authorization", "Bearer " + ROOT_KEY)
                  .POST(HttpRequest.BodyPublishers.noBody())
                  .build(),
              HttpResponse.BodyHandlers.ofString());
    }
    HttpCookie cookie =
        HttpCookie.parse(login.headers().firstValue("Set-Cookie").orElseThrow()).getFirst();
    assertThat(login.headers().firstValue("Set-Cookie").orElseThrow()).contains("Max-Age=43200;");
    assertThat(Base64.getUrlDecoder().decode(cookie.getValue()))
        .asString(StandardCharsets.ISO_8859_1)
        .doesNotContain(ROOT_KEY);

    String secret =
        JsonParser.parseString(login.body()).getAsJsonObject().get("secret").getAsString();
    String call =
        """
        POST /api/fila.v1.FilaAdmin/ListQueues HTTP/1.1
        Host: 127.0.0.1:%1$d
        Origin: http://127.0.0.1:%1$d
        Content-Type: application/json
        Cookie: %2$s=%3$s
        """
            .formatted(secured.httpPort(), cookie.getName(), cookie.getValue());
    try (Broker another =
        BROKERS.create().withHttp().withApiKey().start()) { // as behind a load balancer
      assertThat(send(another, call + "\n")).isEqualTo(401);
      assertThat(send(another, call + "Vez-Session: " + secret + "\n\n")).isEqualTo(200);
    }
  }

  /** Returns the status of a request, which has an API key even if the broker needs none. */
  private static int post(
      Broker broker, String path, String host, String origin, String type, String body)
      throws IOException {
    return send(
        broker,
        """
        POST %s HTTP/1.1
        Host: %s
        Origin: %s
        Authorization: Bearer %s
        Content-Type: %s
        Content-Length: %d

        %s"""
            .formatted(path, host, origin, ROOT_KEY, type, body.length(), body));
  }

  /** Returns the status of a request. */
  private static int send(Broker broker, String request) throws IOException {
    try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), broker.httpPort())) {
      socket
          .getOutputStream()
          .write(request.replace("\n", "\r\n").getBytes(StandardCharsets.US_ASCII));
      String status =
          new BufferedReader(
                  new InputStreamReader(socket.getInputStream(), StandardCharsets.US_ASCII))
              .readLine();
      return Integer.parseInt(status.split(" ", -1)[1]);
    }
  }
}
