package dev.vez.app.http;

import static dev.vez.app.http.ApiClient.CREATE_QUEUE;
import static dev.vez.app.http.ApiClient.GET_STATS;
import static dev.vez.app.http.ApiClient.PUBLISH;
import static dev.vez.app.http.ApiClient.RECEIVE;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonObject;
import dev.vez.app.server.TestConfig;
import dev.vez.app.server.VezServer;
import java.io.IOException;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketException;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Clients that hold what they can, while another one uses the broker. */
@Timeout(60)
@Tag("long")
final class HttpAttackIT {

  private static final int CONNECTIONS = 20;

  private final List<Socket> sockets = new ArrayList<>();

  @TempDir private Path folder;

  @SuppressWarnings("NullAway.Init") // before each test
  private VezServer server;

  @BeforeEach
  void start() {
    server =
        VezServer.start(
            TestConfig.with(
                folder.resolve("data"),
                "http.listen_addr=127.0.0.1:0",
                "limits.connections_max=" + CONNECTIONS));
  }

  @AfterEach
  void stop() throws IOException {
    for (Socket socket : sockets) {
      socket.close();
    }
    server.close();
  }

  private void send(String text) throws IOException {
    Socket socket = new Socket();
    sockets.add(socket);
    socket.setReceiveBufferSize(4096); // So that the server notices who does not read.
    socket.connect(new InetSocketAddress(InetAddress.getLoopbackAddress(), server.httpPort()));
    OutputStream out = socket.getOutputStream();
    out.write(text.getBytes(StandardCharsets.US_ASCII));
    out.flush();
  }

  /** Uses all connections but one, which stay open. */
  private void waitForMessages() throws IOException, InterruptedException {
    try (ApiClient client = new ApiClient(server.httpPort())) {
      client.call(CREATE_QUEUE, "{'name': 'jobs'}");
    }
    String request = "{\"queue\": \"jobs\", \"waitMs\": 20000}";
    for (int i = 1; i < CONNECTIONS; i++) {
      send(
          "POST /api/%s HTTP/1.1\r\nHost: localhost\r\nContent-Type: application/json\r\nContent-Length: %d\r\n\r\n%s"
              .formatted(RECEIVE, request.length(), request));
    }
  }

  @Test
  void shouldReplaceConnectionsThatSendNothing() throws IOException, InterruptedException {
    for (int i = 0; i < CONNECTIONS; i++) {
      send("POST /api/");
    }

    try (ApiClient client = new ApiClient(server.httpPort())) {
      client.call(CREATE_QUEUE, "{'name': 'jobs'}");
    }
  }

  @Test
  void shouldKeepClientsThatWaitForMessages() throws IOException, InterruptedException {
    waitForMessages();
    send("POST /api/");

    try (ApiClient client = new ApiClient(server.httpPort())) {
      JsonObject stats = client.call(GET_STATS, "{'queue': 'jobs'}");
      assertThat(stats.get("activeConsumers").getAsInt()).isEqualTo(CONNECTIONS - 1);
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

    try (ApiClient client = new ApiClient(server.httpPort())) {
      callPatiently(client, CREATE_QUEUE, "{'name': 'jobs'}");
      callPatiently(client, PUBLISH, "{'queue': 'jobs', 'messages': [{}]}");
      String stats = callPatiently(client, GET_STATS, "{'queue': 'jobs'}");
      assertThat(stats).contains("\"depth\":\"1\"");
    }
  }

  /**
   * Repeats a call while it is rejected for lack of memory. The limit applies to the address that
   * all these clients share, until the broker has also rejected some of the incomplete requests.
   */
  private static String callPatiently(ApiClient client, String method, String json)
      throws IOException, InterruptedException {
    HttpResponse<String> response = client.post(method, json);
    while (response.statusCode() == 429) {
      response = client.post(method, json);
    }
    assertThat(response.statusCode()).as(response.body()).isEqualTo(200);
    return response.body();
  }

  @Test
  void shouldTellASlowClientThatItsRequestTookTooLong() throws IOException, InterruptedException {
    waitForMessages();
    send(
        "POST /api/%s HTTP/1.1\r\nHost: localhost\r\nContent-Type: application/json\r\nContent-Length: 9\r\n\r\n{"
            .formatted(PUBLISH));

    byte[] status = sockets.getLast().getInputStream().readNBytes(12);
    assertThat(new String(status, StandardCharsets.US_ASCII)).isEqualTo("HTTP/1.1 408");
  }

  /** Each answer needs memory until it has been read. */
  @Test
  void shouldRejectClientsThatDoNotReadLargeAnswers() throws IOException, InterruptedException {
    try (ApiClient client = new ApiClient(server.httpPort())) {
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
    try (ApiClient client = new ApiClient(server.httpPort())) {
      assertThat(client.post(PUBLISH, "{}", "X-Large", "a".repeat(100_000)).statusCode())
          .isEqualTo(431);
    }
  }
}
