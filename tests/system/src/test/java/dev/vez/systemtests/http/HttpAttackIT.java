package dev.vez.systemtests.http;

import static dev.vez.systemtests.harness.Broker.ROOT_KEY;
import static dev.vez.systemtests.http.ApiClient.CREATE_QUEUE;
import static dev.vez.systemtests.http.ApiClient.GET_STATS;
import static dev.vez.systemtests.http.ApiClient.PUBLISH;
import static dev.vez.systemtests.http.ApiClient.RECEIVE;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonParser;
import dev.vez.ports.runtime.Conditions;
import dev.vez.systemtests.harness.Broker;
import dev.vez.systemtests.harness.Brokers;
import dev.vez.systemtests.harness.NewQueue;
import dev.vez.systemtests.harness.TestClient;
import java.io.IOException;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketException;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Future;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Clients that hold what they can, while another one uses the broker. */
@Timeout(120)
@Tag("ci")
final class HttpAttackIT {

  private static final int CONNECTIONS = 20;

  private final List<Socket> sockets = new ArrayList<>();

  @RegisterExtension final Brokers brokers = new Brokers();

  private Broker broker;

  @BeforeEach
  void start() {
    broker = brokers.create().withHttp().start("limits.connections_max=" + CONNECTIONS);
  }

  private void send(String text) throws IOException {
    Socket socket = brokers.closeLater(new Socket());
    sockets.add(socket);
    socket.setReceiveBufferSize(4096); // So that the server notices who does not read.
    socket.connect(new InetSocketAddress(InetAddress.getLoopbackAddress(), broker.httpPort()));
    OutputStream out = socket.getOutputStream();
    out.write(text.getBytes(StandardCharsets.US_ASCII));
    out.flush();
  }

  /** Starts long polls, and waits until the broker has them. */
  private void waitForMessages(int connections) throws IOException {
    String request = "{\"queue\": \"jobs\", \"waitMs\": 20000}";
    try (TestClient client = TestClient.of(broker.address())) {
      client.createQueue(NewQueue.named("jobs")).toCompletableFuture().join();
      for (int i = 0; i < connections; i++) {
        send(
            "POST /api/%s HTTP/1.1\r\nHost: localhost\r\nContent-Type: application/json\r\nContent-Length: %d\r\n\r\n%s"
                .formatted(RECEIVE, request.length(), request));
      }
      Conditions.await(
          () ->
              client.queueStats("jobs").toCompletableFuture().join().getActiveConsumers()
                  == connections);
    }
  }

  private static int consumers(ApiClient client) {
    String stats = client.start(GET_STATS, "{'queue': 'jobs'}").join().body();
    return JsonParser.parseString(stats).getAsJsonObject().get("activeConsumers").getAsInt();
  }

  /** Each connection goes on with a byte at a time, so that none is ever idle. */
  @ParameterizedTest
  @ValueSource(
      strings = {
        "GET /health HTTP/1.1\r\nX-Slow: ",
        "GET /health HTTP/1.1\r\nHost: localhost\r\n\r\nGET /",
        "POST /api/"
            + PUBLISH
            + " HTTP/1.1\r\nHost: localhost\r\nContent-Type: application/json\r\nContent-Length: 99999\r\n\r\n",
        "POST / HTTP/1.1\r\nHost: localhost\r\nContent-Type: application/x-amz-json-1.0\r\nContent-Length: 99999\r\n\r\n"
      })
  void shouldReplaceSlowConnections(String beginning) throws IOException, InterruptedException {
    for (int i = 0; i < 3 * CONNECTIONS; i++) {
      send(beginning);
    }

    try (ApiClient client = new ApiClient(broker)) {
      Future<HttpResponse<String>> created = client.start(CREATE_QUEUE, "{'name': 'jobs'}");
      Conditions.await(() -> sendAByteOnEach(sockets) <= CONNECTIONS && created.isDone());
      assertThat(created.resultNow().statusCode()).isEqualTo(200);
    }
  }

  /** Returns how many connections are still open. */
  static int sendAByteOnEach(List<Socket> sockets) {
    int open = 0;
    for (Socket socket : sockets) {
      try {
        socket.getOutputStream().write('a');
        open++;
      } catch (IOException replaced) {
        // Not counted.
      }
    }
    return open;
  }

  @Test
  void shouldServeOthersIfAllConnectionsWaitForMessages() throws IOException, InterruptedException {
    waitForMessages(CONNECTIONS);

    try (ApiClient client = new ApiClient(broker)) {
      Conditions.await(() -> consumers(client) == CONNECTIONS - 1);
    }
  }

  @ParameterizedTest
  @CsvSource({
    "/api/" + PUBLISH + ", application/json, 401",
    "/, application/x-amz-json-1.0, 403",
    "/, application/x-www-form-urlencoded, 403",
    "/login, application/json, 401"
  })
  void shouldRejectStrangersBeforeTheirBodiesArrive(String path, String type, int status)
      throws IOException, InterruptedException {
    broker.withApiKey().start();

    for (int i = 0; i < CONNECTIONS / 2; i++) {
      send(
          "POST %s HTTP/1.1\r\nHost: localhost\r\nX-Amz-Target: AmazonSQS.TagQueue\r\nContent-Type: %s\r\nContent-Length: 4000000\r\n\r\n%s"
              .formatted(path, type, " ".repeat(2_000_000)));
      sockets.getLast().setSoTimeout(30_000);
      assertThat(sockets.getLast().getInputStream().readNBytes(12))
          .asString(StandardCharsets.US_ASCII)
          .isEqualTo("HTTP/1.1 " + status);
    }

    try (ApiClient client = ApiClient.withKey(broker, ROOT_KEY)) {
      client.call(CREATE_QUEUE, "{'name': 'jobs'}");
    }
  }

  @Test
  void shouldKeepClientsThatWaitForMessages() throws IOException, InterruptedException {
    waitForMessages(CONNECTIONS - 1);
    send("POST /api/");

    try (ApiClient client = new ApiClient(broker)) {
      assertThat(consumers(client)).isEqualTo(CONNECTIONS - 1);
    }
  }

  @Test
  void shouldKeepIncompleteRequestsApart() throws IOException, InterruptedException {
    String half =
        "POST /api/%s HTTP/1.1\r\nHost: localhost\r\nContent-Type: application/json\r\nContent-Length: 4000000\r\n\r\n%s"
            .formatted(PUBLISH, " ".repeat(2_000_000));
    for (int i = 0; i < CONNECTIONS / 2; i++) {
      try {
        send(half);
      } catch (SocketException rejected) {
        // The broker can reject a request before it has arrived completely.
      }
    }

    try (ApiClient client = new ApiClient(broker)) {
      callWithRetries(client, CREATE_QUEUE, "{'name': 'jobs'}");
      callWithRetries(client, PUBLISH, "{'queue': 'jobs', 'messages': [{}]}");
      String stats = callWithRetries(client, GET_STATS, "{'queue': 'jobs'}");
      assertThat(stats).contains("\"depth\":\"1\"");
    }
  }

  /**
   * Repeats a call while it is rejected for lack of memory. The limit applies to the address that
   * all these clients share, until the broker has also rejected some of the incomplete requests.
   */
  private static String callWithRetries(ApiClient client, String method, String json)
      throws IOException, InterruptedException {
    HttpResponse<String> response = client.post(method, json);
    while (response.statusCode() == 429) {
      response = client.post(method, json);
    }
    assertThat(response.statusCode()).as(response.body()).isEqualTo(200);
    return response.body();
  }

  /** Each answer needs memory until it has been read. */
  @Test
  void shouldRejectClientsThatDoNotReadLargeAnswers() throws IOException, InterruptedException {
    try (ApiClient client = new ApiClient(broker)) {
      client.call(CREATE_QUEUE, "{'name': 'jobs'}");
      String payload = "A".repeat(5_000_000);
      client.call(PUBLISH, "{'queue': 'jobs', 'messages': [{'payload': '" + payload + "'}]}");
    }
    String request = "{\"queue\": \"jobs\", \"payloads\": true}";
    for (int i = 0; i < CONNECTIONS / 2; i++) {
      send(
          "POST /api/vez.v1.VezAdmin/PeekMessages HTTP/1.1\r\nHost: localhost\r\nContent-Type: application/json\r\nContent-Length: %d\r\n\r\n%s"
              .formatted(request.length(), request));
    }

    List<String> answers = new ArrayList<>();
    for (Socket socket : sockets) {
      answers.add(new String(socket.getInputStream().readNBytes(12), StandardCharsets.US_ASCII));
    }
    assertThat(answers).contains("HTTP/1.1 200", "HTTP/1.1 429");
  }

  @Test
  void shouldRejectLargeHeaders() throws IOException, InterruptedException {
    try (ApiClient client = new ApiClient(broker)) {
      assertThat(client.post(PUBLISH, "{}", "X-Large", "a".repeat(100_000)).statusCode())
          .isEqualTo(431);
    }
  }
}
