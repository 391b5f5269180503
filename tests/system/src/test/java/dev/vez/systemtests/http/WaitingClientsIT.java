package dev.vez.systemtests.http;

import static dev.vez.systemtests.http.ApiClient.CREATE_QUEUE;
import static dev.vez.systemtests.http.ApiClient.GET_STATS;
import static dev.vez.systemtests.http.ApiClient.PUBLISH;
import static dev.vez.systemtests.http.ApiClient.RECEIVE;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonObject;
import dev.vez.ports.runtime.Conditions;
import dev.vez.systemtests.harness.Broker;
import dev.vez.systemtests.harness.Brokers;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.Socket;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

/** HTTP clients that wait for messages. */
@Timeout(180)
final class WaitingClientsIT {

  private static final int CLIENTS = 3_000;
  private static final String WAIT = "{\"queue\": \"jobs\", \"waitMs\": 20000}";

  @RegisterExtension final Brokers brokers = new Brokers();

  @Test
  void shouldLeaveNoMessageWithAClientThatHasDisconnected()
      throws IOException, InterruptedException {
    Broker broker = brokers.create().withHttp().start();
    try (ApiClient client = new ApiClient(broker)) {
      client.call(CREATE_QUEUE, "{'name': 'jobs'}");
      try (Socket _ = waiting(broker)) {
        Conditions.await(() -> consumers(client) == 1);
      }
      // The long poll would end by itself after 20 seconds.
      Conditions.await(
          "the broker to notice", Duration.ofSeconds(15), () -> consumers(client) == 0);

      client.call(PUBLISH, "{'queue': 'jobs', 'messages': [{}]}");

      assertThat(client.call(RECEIVE, WAIT).getAsJsonArray("deliveries")).hasSize(1);
    }
  }

  @Test
  void shouldAnswerWaitingClientsWhenTheBrokerStops() throws IOException, InterruptedException {
    Broker broker = brokers.create().withHttp().start();
    try (ApiClient client = new ApiClient(broker)) {
      client.call(CREATE_QUEUE, "{'name': 'jobs'}");
      CompletableFuture<HttpResponse<String>> waiting = client.start(RECEIVE, WAIT);
      Conditions.await(() -> consumers(client) == 1);

      broker.stop();

      assertThat(waiting.join().statusCode()).isEqualTo(503);
      assertThat(waiting.join().body()).contains("\"reason\":\"DRAINING\"");
    }
  }

  /** They need few threads, and each gets a message. */
  @Test
  @Tag("timing")
  void shouldLetThousandsOfClientsWait() throws IOException, InterruptedException {
    Broker broker =
        brokers.create().withHttp().asProcess("-Xmx384m").start("limits.connections_max=6000");
    List<Socket> sockets = new ArrayList<>();
    try (ApiClient client = new ApiClient(broker)) {
      client.call(CREATE_QUEUE, "{'name': 'jobs'}");
      for (int i = 0; i < CLIENTS; i++) {
        sockets.add(brokers.closeLater(waiting(broker)));
      }
      Conditions.await(
          "all clients to wait", Duration.ofSeconds(15), () -> consumers(client) == CLIENTS);
      try (Stream<Path> threads =
          Files.list(Path.of("/proc/" + broker.process().pid() + "/task"))) {
        assertThat(threads).hasSizeLessThan(100);
      }

      for (int i = 0; i < CLIENTS; i += 500) {
        client.call(
            PUBLISH,
            "{'queue': 'jobs', 'messages': ["
                + String.join(",", Collections.nCopies(500, "{}"))
                + "]}");
      }

      Set<String> received = new HashSet<>();
      for (Socket socket : sockets) {
        received.add(messageId(socket));
      }
      assertThat(received).hasSize(CLIENTS);
    }
  }

  /** Opens a connection, and waits for a message over it. */
  private static Socket waiting(Broker broker) throws IOException {
    Socket socket = new Socket(InetAddress.getLoopbackAddress(), broker.httpPort());
    String request =
        "POST /api/%s HTTP/1.1\r\nHost: localhost\r\nContent-Type: application/json\r\nContent-Length: %d\r\n\r\n%s"
            .formatted(RECEIVE, WAIT.length(), WAIT);
    socket.getOutputStream().write(request.getBytes(StandardCharsets.US_ASCII));
    return socket;
  }

  /** Returns the ID of the only message in the next response. */
  private static String messageId(Socket socket) throws IOException {
    BufferedReader response =
        new BufferedReader(
            new InputStreamReader(socket.getInputStream(), StandardCharsets.US_ASCII));
    for (String line = response.readLine(); line != null; line = response.readLine()) {
      if (line.startsWith("{")) {
        return line.replaceFirst(".*\"id\":\"([^\"]+)\".*", "$1");
      }
    }
    throw new IOException("Expected a response with a message");
  }

  private static int consumers(ApiClient client) {
    try {
      JsonObject stats = client.call(GET_STATS, "{'queue': 'jobs'}");
      return stats.has("activeConsumers") ? stats.get("activeConsumers").getAsInt() : 0;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    } catch (InterruptedException e) {
      throw new IllegalStateException(e);
    }
  }
}
