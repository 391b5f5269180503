package dev.vez.systemtests.http;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import dev.vez.systemtests.harness.Broker;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;

/** Calls the JSON API of a broker on this machine. */
final class ApiClient implements AutoCloseable {

  static final String CREATE_QUEUE = "fila.v1.FilaAdmin/CreateQueue";
  static final String GET_STATS = "fila.v1.FilaAdmin/GetStats";
  static final String PUBLISH = "vez.v1.VezService/PublishMessages";
  static final String RECEIVE = "vez.v1.VezService/Receive";
  static final String SETTLE = "vez.v1.VezService/SettleMessages";

  private final HttpClient http = HttpClient.newHttpClient();
  private final Broker broker;
  private final String[] headers;

  /**
   * @param headers names and values for every request
   */
  ApiClient(Broker broker, String... headers) {
    this.broker = broker;
    this.headers = headers;
  }

  static ApiClient withKey(Broker broker, String apiKey) {
    return new ApiClient(broker, "Authorization", "Bearer " + apiKey);
  }

  /**
   * Returns the response of a call that succeeds.
   *
   * @param json may contain single quotes instead of double quotes
   */
  JsonObject call(String method, String json) throws IOException, InterruptedException {
    HttpResponse<String> response = post(method, json);
    assertThat(response.statusCode()).as(response.body()).isEqualTo(200);
    return JsonParser.parseString(response.body()).getAsJsonObject();
  }

  /** Returns the next delivery of a queue, which must have a pending message. */
  JsonObject receive(String queue) throws IOException, InterruptedException {
    return call(RECEIVE, "{'queue': '%s', 'maxMessages': 1, 'waitMs': 20000}".formatted(queue))
        .getAsJsonArray("deliveries")
        .get(0)
        .getAsJsonObject();
  }

  /**
   * Receives a message and nacks it.
   *
   * @param fields the fields of the {@code Nack} other than the lease, as JSON
   */
  void nackNext(String queue, String fields) throws IOException, InterruptedException {
    call(
        SETTLE,
        "{'queue': '%s', 'nacks': [{'leaseId': %s, %s}]}"
            .formatted(queue, receive(queue).get("leaseId"), fields));
  }

  HttpResponse<String> post(String method, String json, String... more)
      throws IOException, InterruptedException {
    return http.send(request(method, json, more), BodyHandlers.ofString());
  }

  CompletableFuture<HttpResponse<String>> start(String method, String json) {
    return http.sendAsync(request(method, json), BodyHandlers.ofString());
  }

  HttpResponse<String> get(String path) throws IOException, InterruptedException {
    return http.send(HttpRequest.newBuilder(uri(path)).build(), BodyHandlers.ofString());
  }

  private HttpRequest request(String method, String json, String... more) {
    HttpRequest.Builder request =
        HttpRequest.newBuilder(uri("/api/" + method))
            .setHeader("Content-Type", "application/json")
            .POST(HttpRequest.BodyPublishers.ofString(json.replace('\'', '"')));
    String[] all = Stream.of(headers, more).flatMap(Stream::of).toArray(String[]::new);
    for (int i = 0; i < all.length; i += 2) {
      request.setHeader(all[i], all[i + 1]);
    }
    return request.build();
  }

  private URI uri(String path) {
    return URI.create(broker.httpUrl() + path);
  }

  /** Creates an API key with one permission, and returns its token. */
  String createApiKey(String kind, String pattern) throws IOException, InterruptedException {
    JsonObject created = call("vez.v1.VezAdmin/CreateApiKey", "{'name': 'test'}");
    call(
        "vez.v1.VezAdmin/SetPermissions",
        "{'keyId': %s, 'permissions': [{'kind': '%s', 'pattern': '%s'}]}"
            .formatted(created.get("keyId"), kind, pattern));
    return created.get("key").getAsString();
  }

  @Override
  public void close() {
    http.shutdownNow();
  }
}
