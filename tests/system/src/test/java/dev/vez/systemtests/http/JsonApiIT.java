package dev.vez.systemtests.http;

import static dev.vez.systemtests.harness.Broker.ROOT_KEY;
import static dev.vez.systemtests.http.ApiClient.CREATE_QUEUE;
import static dev.vez.systemtests.http.ApiClient.GET_STATS;
import static dev.vez.systemtests.http.ApiClient.PUBLISH;
import static dev.vez.systemtests.http.ApiClient.RECEIVE;
import static dev.vez.systemtests.http.ApiClient.SETTLE;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import dev.vez.systemtests.harness.Broker;
import dev.vez.systemtests.harness.Brokers;
import dev.vez.systemtests.harness.Cluster;
import java.io.IOException;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The JSON API of a real broker. */
@Timeout(120)
final class JsonApiIT {

  private static final String STOP_JOB = "vez.v1.VezAdmin/StopJob";
  private static final String CANCEL_ALL = "vez.v1.VezService/CancelAll";

  @RegisterExtension static final Brokers BROKERS = new Brokers();

  private static Broker broker;
  private static ApiClient client;

  @BeforeAll
  static void start() {
    broker = BROKERS.create().withHttp().start();
    client = BROKERS.closeLater(new ApiClient(broker));
  }

  @AfterEach
  void deleteQueueIfItExists() throws IOException, InterruptedException {
    client.post("vez.v1.VezAdmin/DeleteQueue", "{'queue': 'jobs'}");
  }

  @Test
  void shouldPublishReceiveAndSettle() throws IOException, InterruptedException {
    client.call(CREATE_QUEUE, "{'name': 'jobs'}");
    JsonObject published =
        client.call(
            PUBLISH, "{'queue': 'jobs', 'messages': [{'payload': 'YQ=='}, {'payload': 'Yg=='}]}");
    assertThat(published.getAsJsonArray("results")).hasSize(2);

    JsonObject first = receive(client, "{'queue': 'jobs', 'waitMs': 20000}");
    assertThat(first.getAsJsonObject("message").get("payload").getAsString()).isEqualTo("YQ==");
    client.call(SETTLE, "{'queue': 'jobs', 'acks': [" + first.get("leaseId") + "]}");
    JsonObject second = receive(client, "{'queue': 'jobs', 'maxMessages': 10, 'waitMs': 20000}");
    assertThat(second.getAsJsonObject("message").get("payload").getAsString()).isEqualTo("Yg==");

    assertThat(client.call(RECEIVE, "{'queue': 'jobs'}").size())
        .as("nothing is left to deliver")
        .isZero();
    client.call(SETTLE, "{'queue': 'jobs', 'releases': [" + second.get("leaseId") + "]}");
    JsonObject again = receive(client, "{'queue': 'jobs', 'waitMs': 20000}");
    assertThat(again.getAsJsonObject("message").getAsJsonObject("metadata").has("attempts"))
        .as("a released message has no failed attempt")
        .isFalse();
  }

  @Test
  void shouldRemoveTheBrokersHeadersFromEveryPublish() throws IOException, InterruptedException {
    String headers = "'headers': {'vez-attempts': 'x', 'Vez-Source': 'mail', 'own': 'kept'}";
    String publish = "{'queue': 'jobs.dlq', 'messages': [{" + headers + "}]}";
    client.call(CREATE_QUEUE, "{'name': 'jobs'}");
    client.call(PUBLISH, publish);
    client.call("fila.v1.FilaService/Enqueue", "{'queue': 'jobs.dlq', " + headers + "}");
    client.call(PUBLISH, "{'queue': 'jobs', 'messages': [{}]}");
    client.call(
        SETTLE,
        "{'queue': 'jobs', 'done': [{'leaseId': %s, 'publish': [%s]}]}"
            .formatted(client.receive("jobs").get("leaseId"), publish));

    for (int i = 0; i < 3; i++) {
      assertThat(client.receive("jobs.dlq").getAsJsonObject("message").get("headers"))
          .hasToString("{\"own\":\"kept\"}");
    }
  }

  @Test
  void shouldFollowVerdictsAndRejectOnlyInvalidOnes() throws IOException, InterruptedException {
    client.call(
        "vez.v1.VezAdmin/Declare", "{'target': {'queue': 'jobs'}, 'settings': {'maxAttempts': 1}}");
    client.call(PUBLISH, "{'queue': 'jobs', 'messages': [{}]}");
    JsonObject job = receive(client, "{'queue': 'jobs', 'waitMs': 20000}");
    assertThat(job.get("lastAttempt").getAsBoolean()).isTrue();
    String nacks =
        ("{'queue': 'jobs', 'nacks': [{'leaseId': %1$s, 'pause': {'limit': 'llm'}},"
                + " {'leaseId': %1$s, 'snooze': {'delayMs': 604800001}}, {'leaseId': %1$s, 'permanent': {}}]}")
            .formatted(job.get("leaseId"));

    assertThat(client.call(SETTLE, nacks).toString())
        .containsSubsequence(
            "SETTLE_STATUS_FAILED",
            "SETTLE_STATUS_FAILED",
            "SETTLE_STATUS_SETTLED",
            "pause.limit",
            "snooze.delay_ms",
            "604800000");

    assertThat(client.call("vez.v1.VezAdmin/Explain", "{'queue': 'jobs.dlq'}").toString())
        .contains("\"workersWanted\":\"1\"");
  }

  @Test
  void shouldShowAFailureAndLetTheCommandLineHandleItsMessage()
      throws IOException, InterruptedException {
    client.call(CREATE_QUEUE, "{'name': 'jobs'}");
    client.call(PUBLISH, "{'queue': 'jobs', 'messages': [{'tenant': 'acme'}]}");
    String id = failNext("'retryAfter': {'delayMs': 3600000}");

    assertThat(broker.invoke("top", "--once").out())
        .containsPattern("jobs +0 +0 +1 +0 +0 .* 1 message is retrying");
    assertThat(broker.invoke("explain", "jobs", "acme").out())
        .contains("acme: 0 pending, 0 running, 1 retrying.", "ago): no user 17");
    assertThat(broker.invoke("message", "show", "jobs", id).out())
        .contains("retrying, due in", "  | at send\n  | at main\n");
    assertThat(broker.invoke("message", "retry", "jobs", id).out()).contains("is pending");

    assertThat(failNext("'permanent': {}")).isEqualTo(id);
    assertThat(broker.invoke("queue", "peek", "jobs", "--state", "dead").out()).contains(id);
    assertThat(broker.invoke("message", "retry", "jobs", id).err()).contains("has no message");
    JsonObject dead =
        client
            .call("vez.v1.VezAdmin/PeekMessages", "{'queue': 'jobs.dlq'}")
            .getAsJsonArray("messages")
            .get(0)
            .getAsJsonObject();
    assertThat(dead.get("errorPattern").getAsString()).isEqualTo("no user *");
    String place = dead.get("place").getAsString();
    assertThat(broker.invoke("message", "redrive", "jobs.dlq", place).out())
        .isEqualTo("Redrove message " + id + "\n");
    assertThat(broker.invoke("message", "delete", "jobs", id, "--yes").code()).isZero();
    assertThat(broker.invoke("queue", "peek", "jobs").out()).contains("No messages");
  }

  /** Returns the ID of the message. */
  private static String failNext(String verdict) throws IOException, InterruptedException {
    JsonObject job = receive(client, "{'queue': 'jobs', 'waitMs': 20000}");
    client.call(
        SETTLE,
        "{'queue': 'jobs', 'nacks': [{'leaseId': %s, 'error': 'no user 17', 'stackTrace': 'at send\\nat main', %s}]}"
            .formatted(job.get("leaseId"), verdict));
    return job.getAsJsonObject("message").get("id").getAsString();
  }

  @Test
  void shouldStopAJobAndCancelATenant() throws IOException, InterruptedException {
    client.call(CREATE_QUEUE, "{'name': 'jobs'}");
    client.call(PUBLISH, "{'queue': 'jobs', 'messages': [{'tenant': 'acme'}, {'tenant': 'acme'}]}");
    JsonObject job = receive(client, "{'queue': 'jobs', 'waitMs': 20000}");
    String stop =
        "{'queue': 'jobs', 'messageId': %s}".formatted(job.getAsJsonObject("message").get("id"));
    String extend =
        "{'queue': 'jobs', 'extends': [{'leaseId': %s, 'durationMs': 60000}]}"
            .formatted(job.get("leaseId"));
    assertThat(client.call(SETTLE, extend).toString()).contains("SETTLE_STATUS_SETTLED");

    client.call(STOP_JOB, stop);
    assertThat(client.call(SETTLE, extend).toString()).contains("SETTLE_STATUS_CANCELLED");

    assertThat(client.call(CANCEL_ALL, "{'queue': 'jobs', 'tenant': 'acme'}").toString())
        .isEqualTo("{\"cancelled\":\"1\"}");
    client.call(SETTLE, "{'queue': 'jobs', 'releases': [" + job.get("leaseId") + "]}");
    assertThat(client.call(RECEIVE, "{'queue': 'jobs'}").size()).as("deliveries").isZero();
    assertThat(client.post(STOP_JOB, stop).statusCode()).isEqualTo(404);
    assertThat(client.post(STOP_JOB, "{'queue': 'jobs', 'messageId': '7'}").body())
        .contains("invalid_argument", "message_id");
    assertThat(client.post(CANCEL_ALL, "{'queue': 'jobs'}").body())
        .contains("invalid_argument", "tenant");
  }

  private static JsonObject receive(ApiClient from, String request)
      throws IOException, InterruptedException {
    JsonObject received = from.call(RECEIVE, request);
    assertThat(received.has("deliveries")).isTrue();
    assertThat(received.getAsJsonArray("deliveries")).hasSize(1);
    return received.getAsJsonArray("deliveries").get(0).getAsJsonObject();
  }

  @Test
  void shouldNameTheProgramThatHasAMessage() throws IOException, InterruptedException {
    try (ApiClient program = new ApiClient(broker, "User-Agent", "worker/1.0")) {
      client.call(CREATE_QUEUE, "{'name': 'jobs'}");
      client.call(PUBLISH, "{'queue': 'jobs', 'messages': [{}]}");
      receive(program, "{'queue': 'jobs', 'waitMs': 20000}");

      JsonObject peeked = client.call("vez.v1.VezAdmin/PeekMessages", "{'queue': 'jobs'}");

      JsonObject worker =
          peeked.getAsJsonArray("messages").get(0).getAsJsonObject().getAsJsonObject("worker");
      assertThat(worker.get("client").getAsString()).isEqualTo("worker/1.0");
      assertThat(worker.get("address").getAsString()).startsWith("127.0.0.1:");
    }
  }

  /** A worker sets the time of its retry by the end of the lease. */
  @Test
  void shouldEndALeaseEarlier() throws IOException, InterruptedException {
    client.call(CREATE_QUEUE, "{'name': 'jobs', 'config': {'visibilityTimeoutMs': 3600000}}");
    client.call(PUBLISH, "{'queue': 'jobs', 'messages': [{}]}");
    JsonObject first = receive(client, "{'queue': 'jobs', 'waitMs': 20000}");
    client.call(
        SETTLE,
        "{'queue': 'jobs', 'extends': [{'leaseId': %s, 'durationMs': 1, 'exact': true}]}"
            .formatted(first.get("leaseId")));

    JsonObject again = receive(client, "{'queue': 'jobs', 'waitMs': 20000}");

    assertThat(again.get("leaseId")).isNotEqualTo(first.get("leaseId"));
    assertThat(
            again.getAsJsonObject("message").getAsJsonObject("metadata").get("attempts").getAsInt())
        .isOne();
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '"',
      value = {
        RECEIVE + " | {'queue': 'none'} | 404 | not_found",
        RECEIVE + " | {'queue': '!'} | 404 | not_found",
        RECEIVE + " | {'queue': 'jobs', 'waitMs': 20001} | 400 | invalid_argument",
        RECEIVE + " | {'queue': 'jobs', 'maxMessages': 257} | 400 | invalid_argument",
        RECEIVE + " | {'que': 'jobs'} | 400 | invalid_argument",
        RECEIVE + " | {'queue': | 400 | invalid_argument",
        RECEIVE + " | [] | 400 | invalid_argument",
        SETTLE + " | {'queue': 'jobs', 'acks': ['YQ==']} | 400 | invalid_argument",
        CREATE_QUEUE + " | {'name': 'jobs'} | 409 | already_exists",
        "vez.v1.VezService/Publish | {} | 404 | unimplemented",
        "vez.v1.ClusterAdmin/GetStatus | {} | 501 | unimplemented"
      })
  void shouldAnswerInvalidRequestsWithAClearError(
      String method, String json, int status, String code)
      throws IOException, InterruptedException {
    client.call(CREATE_QUEUE, "{'name': 'jobs'}");

    HttpResponse<String> response = client.post(method, json);

    assertThat(response.statusCode()).as(response.body()).isEqualTo(status);
    assertThat(response.body()).startsWith("{\"code\":\"" + code + "\",\"message\":\"");
  }

  @Test
  void shouldNameTheFieldWithAValueOfTheWrongType() throws IOException, InterruptedException {
    assertThat(client.post(PUBLISH, "{'messages': [{'payload': 'hello'}]}").body())
        .contains("\"messages.payload: binary data must be Base64-encoded");
    assertThat(client.post(PUBLISH, "{'messages': [{}, {'tenant': 'a', 'delayMs': -1}]}").body())
        .contains("\"messages.delay_ms: Out of range uint64");
    assertThat(client.post(PUBLISH, "{'messages': [{'limits': {'llm': 1.5}}]}").body())
        .contains("\"messages.limits: ");
    assertThat(client.post(PUBLISH, "{'messages': [{'tenant': 'a', 'tenant': 'b'}]}").body())
        .contains("duplicate name");
    assertThat(client.post(PUBLISH, "{'messages': [{'name': 'send-mail'}]}").body())
        .contains("use type for the kind of job, or uniqueKey");
    assertThat(client.post("vez.v1.VezAdmin/Redrive?dryRun=true", "{}").body())
        .contains("query parameters are not supported");
    String deep = "{'queue': " + "[".repeat(20_000) + "]".repeat(20_000) + "}";
    assertThat(client.post(PUBLISH, deep).statusCode()).isEqualTo(400);
  }

  /** Replacing the invalid bytes would give different tenants the same name. */
  @Test
  void shouldRejectABodyThatIsNotUtf8() throws IOException, InterruptedException {
    try (HttpClient http = HttpClient.newHttpClient()) {
      HttpRequest request =
          HttpRequest.newBuilder(URI.create(broker.httpUrl() + "/api/" + PUBLISH))
              .header("Content-Type", "application/json")
              .POST(
                  HttpRequest.BodyPublishers.ofString(
                      "{\"messages\": [{\"tenant\": \"müller\"}]}", StandardCharsets.ISO_8859_1))
              .build();

      assertThat(http.send(request, HttpResponse.BodyHandlers.ofString()).body())
          .contains("not valid UTF-8");
    }
  }

  /**
   * An element with two characters would need a hundred times as much memory. Clients repeat
   * requests with the status 429, which would not help here.
   */
  @Test
  void shouldLimitTheSizeOfRequests() throws IOException, InterruptedException {
    try (Broker small = BROKERS.create().withHttp().start("server.max_message_bytes=65536");
        ApiClient api = new ApiClient(small)) {
      HttpResponse<String> values =
          api.post(PUBLISH, "{'messages': [" + "{},".repeat(100_000) + "{}]}");
      assertThat(values.statusCode()).isEqualTo(400);
      assertThat(values.body()).contains("more than 100000 names and values");

      HttpResponse<String> bytes = api.post(PUBLISH, " ".repeat(1 << 20));
      assertThat(bytes.statusCode()).isEqualTo(400);
      assertThat(bytes.body()).contains("the request body is larger than");
    }
  }

  /** If the broker stopped reading, they would see a closed connection instead of the problem. */
  @Test
  void shouldAnswerClientsThatFirstSendTheWholeRequest() throws IOException {
    byte[] body = new byte[8 << 20];
    try (Broker small = BROKERS.create().withHttp().start("server.max_message_bytes=65536");
        Socket socket = new Socket(InetAddress.getLoopbackAddress(), small.httpPort())) {
      OutputStream out = socket.getOutputStream();
      String head = "POST /api/" + PUBLISH + " HTTP/1.1\nHost: a\nContent-Type: application/json\n";
      out.write(
          (head + "Content-Length: " + body.length + "\n\n").getBytes(StandardCharsets.US_ASCII));
      out.write(body);

      assertThat(new String(socket.getInputStream().readNBytes(12), StandardCharsets.US_ASCII))
          .isEqualTo("HTTP/1.1 400");
    }
  }

  @Test
  void shouldAcceptOnlyJson() throws IOException, InterruptedException {
    assertThat(client.post(RECEIVE, "{}", "Content-Type", "text/plain").statusCode())
        .isEqualTo(415);
    assertThat(client.post(RECEIVE, "{}", "Content-Encoding", "gzip").statusCode()).isEqualTo(415);
    assertThat(client.get("/api/" + RECEIVE).statusCode()).isEqualTo(405);
    assertThat(client.get("/other").statusCode()).isEqualTo(404);
  }

  @Test
  void shouldRequireApiKeysAndRecordTheAddressOfTheClient()
      throws IOException, InterruptedException {
    Path audit = BROKERS.folder().resolve("calls.log");
    try (Broker secured = BROKERS.create().withHttp().withApiKey().start("audit.file=" + audit);
        ApiClient stranger = new ApiClient(secured);
        ApiClient admin = ApiClient.withKey(secured, ROOT_KEY)) {
      HttpResponse<String> rejected = stranger.post(CREATE_QUEUE, "{'name': 'jobs'}");
      assertThat(rejected.statusCode()).isEqualTo(401);
      assertThat(rejected.body()).contains("\"reason\":\"UNAUTHENTICATED\"");
      assertThat(stranger.get("/health").statusCode()).isEqualTo(200);
      assertThat(stranger.get("/ready").statusCode()).isEqualTo(200);

      admin.call(CREATE_QUEUE, "{'name': 'jobs'}");
    }
    assertThat(Files.readString(audit))
        .containsPattern("\"event\":\"CreateQueue\",.*\"from\":\"/127.0.0.1:\\d+\"");
  }

  @Test
  void shouldRecordWhereAnInvalidApiKeyWasUsed() throws IOException, InterruptedException {
    Path audit = BROKERS.folder().resolve("rejections.log");
    try (Broker secured = BROKERS.create().withHttp().withApiKey().start("audit.file=" + audit);
        HttpClient http = HttpClient.newHttpClient()) {
      for (String path : List.of("/api/" + CREATE_QUEUE, "/login", "/")) {
        http.send(
            HttpRequest.newBuilder(URI.create(secured.httpUrl() + path))
                .header(
                    "Content-Type",
                    path.equals("/") ? "application/x-amz-json-1.0" : "application/json")
                .header("Authorization", "Bearer wrong")
                .header("X-Amz-Security-Token", "wrong")
                .POST(HttpRequest.BodyPublishers.ofString("{}"))
                .build(),
            HttpResponse.BodyHandlers.discarding());
      }
    }
    assertThat(Files.readAllLines(audit))
        .filteredOn(line -> line.contains("UNAUTHENTICATED"))
        .map(line -> JsonParser.parseString(line).getAsJsonObject().get("event").getAsString())
        .containsExactly("CreateQueue", "ConsoleLogin", "SqsRequest");
  }

  /** The second node is not the leader, and relays the calls. */
  @Test
  @Tag("ci")
  void shouldAnswerOnEveryNodeOfACluster() throws IOException, InterruptedException {
    Cluster cluster = BROKERS.cluster(2).each(Broker::withHttp).start();
    try (ApiClient second = new ApiClient(cluster.node(2))) {
      second.call(CREATE_QUEUE, "{'name': 'jobs'}");
      second.call(PUBLISH, "{'queue': 'jobs', 'messages': [{}]}");
      JsonObject message = receive(second, "{'queue': 'jobs', 'waitMs': 20000}");
      second.call(SETTLE, "{'queue': 'jobs', 'acks': [" + message.get("leaseId") + "]}");

      assertThat(second.call(GET_STATS, "{'queue': 'jobs'}").has("depth")).isFalse();
    }
  }
}
