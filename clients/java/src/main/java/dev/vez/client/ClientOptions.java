package dev.vez.client;

import dev.vez.client.internal.Arguments;
import java.time.Duration;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Options of a {@link VezClient}. A value that is out of range causes an {@link
 * IllegalArgumentException}.
 *
 * <p>Immutable. Start with {@link #DEFAULT}.
 */
public final class ClientOptions {

  /**
   * 5 seconds to connect, 30 seconds for a call, messages of up to 64 MiB, no TLS settings, no API
   * key, safe retries, and {@link JsonCodec#DEFAULT}.
   */
  public static final ClientOptions DEFAULT =
      new ClientOptions(
          Duration.ofSeconds(5),
          Duration.ofSeconds(30),
          64 * 1024 * 1024,
          null,
          "",
          true,
          JsonCodec.DEFAULT,
          "",
          Instrumentation.DEFAULT);

  private final Duration connectTimeout;
  private final Duration timeout;
  private final int maxMessageBytes;
  private final @Nullable TlsOptions tls;
  private final String apiKey;
  private final boolean isIdempotent;
  private final JsonCodec json;
  private final String workerName;
  private final Instrumentation instrumentation;

  private ClientOptions(
      Duration connectTimeout,
      Duration timeout,
      int maxMessageBytes,
      @Nullable TlsOptions tls,
      String apiKey,
      boolean isIdempotent,
      JsonCodec json,
      String workerName,
      Instrumentation instrumentation) {
    Arguments.positive("connectTimeout", connectTimeout);
    Arguments.positive("timeout", timeout);
    Objects.requireNonNull(json, "json");
    Objects.requireNonNull(instrumentation, "instrumentation");
    Arguments.limitName("workerName", workerName);
    Arguments.range("maxMessageBytes", maxMessageBytes, 1, Integer.MAX_VALUE);
    if (!Objects.requireNonNull(apiKey, "apiKey").chars().allMatch(c -> c > ' ' && c <= '~')) {
      throw new IllegalArgumentException(
          "The API key must contain only printable ASCII characters");
    }
    this.connectTimeout = connectTimeout;
    this.timeout = timeout;
    this.maxMessageBytes = maxMessageBytes;
    this.tls = tls;
    this.apiKey = apiKey;
    this.isIdempotent = isIdempotent;
    this.json = json;
    this.workerName = workerName;
    this.instrumentation = instrumentation;
  }

  /** Maximum time for {@link VezClient#connect}. */
  public Duration connectTimeout() {
    return connectTimeout;
  }

  /** How long publishing a message or another call may take, including retries. */
  public Duration timeout() {
    return timeout;
  }

  /** Largest message that the client accepts from the broker. */
  public int maxMessageBytes() {
    return maxMessageBytes;
  }

  /** TLS settings; null if the addresses decide. */
  public @Nullable TlsOptions tls() {
    return tls;
  }

  /** Token sent with every call, printable ASCII; empty for none. */
  public String apiKey() {
    return apiKey;
  }

  /**
   * Whether the client uses safe retries: it sends a message again if the outcome is unknown, for
   * at most an hour, and the broker accepts the message only once.
   */
  public boolean isIdempotent() {
    return isIdempotent;
  }

  /** Codec for payloads that are objects. */
  public JsonCodec json() {
    return json;
  }

  /**
   * How operators see this worker, of which the broker keeps 128 bytes; empty for {@code host:pid}.
   */
  public String workerName() {
    return workerName;
  }

  /** Middleware, outcome hooks, context headers and OpenTelemetry. */
  public Instrumentation instrumentation() {
    return instrumentation;
  }

  /** Returns a copy with the given connect timeout. */
  public ClientOptions withConnectTimeout(Duration duration) {
    return new ClientOptions(
        duration,
        timeout,
        maxMessageBytes,
        tls,
        apiKey,
        isIdempotent,
        json,
        workerName,
        instrumentation);
  }

  /** Returns a copy that accepts messages up to the given size. */
  public ClientOptions withMaxMessageBytes(int bytes) {
    return new ClientOptions(
        connectTimeout,
        timeout,
        bytes,
        tls,
        apiKey,
        isIdempotent,
        json,
        workerName,
        instrumentation);
  }

  /** Returns a copy with the given timeout. */
  public ClientOptions withTimeout(Duration duration) {
    return new ClientOptions(
        connectTimeout,
        duration,
        maxMessageBytes,
        tls,
        apiKey,
        isIdempotent,
        json,
        workerName,
        instrumentation);
  }

  /** Returns a copy with the given TLS settings. */
  public ClientOptions withTls(TlsOptions options) {
    return new ClientOptions(
        connectTimeout,
        timeout,
        maxMessageBytes,
        options,
        apiKey,
        isIdempotent,
        json,
        workerName,
        instrumentation);
  }

  /** Returns a copy with the given API key. */
  public ClientOptions withApiKey(String token) {
    return new ClientOptions(
        connectTimeout,
        timeout,
        maxMessageBytes,
        tls,
        token,
        isIdempotent,
        json,
        workerName,
        instrumentation);
  }

  /** Returns a copy with or without safe retries. */
  public ClientOptions withIdempotency(boolean isOn) {
    return new ClientOptions(
        connectTimeout,
        timeout,
        maxMessageBytes,
        tls,
        apiKey,
        isOn,
        json,
        workerName,
        instrumentation);
  }

  /** Returns a copy with the given codec. */
  public ClientOptions withJson(JsonCodec codec) {
    return new ClientOptions(
        connectTimeout,
        timeout,
        maxMessageBytes,
        tls,
        apiKey,
        isIdempotent,
        codec,
        workerName,
        instrumentation);
  }

  /** Returns a copy with the given name of the worker. */
  public ClientOptions withWorkerName(String name) {
    return new ClientOptions(
        connectTimeout,
        timeout,
        maxMessageBytes,
        tls,
        apiKey,
        isIdempotent,
        json,
        name,
        instrumentation);
  }

  /** Returns a copy with the given instrumentation. */
  public ClientOptions withInstrumentation(Instrumentation value) {
    return new ClientOptions(
        connectTimeout,
        timeout,
        maxMessageBytes,
        tls,
        apiKey,
        isIdempotent,
        json,
        workerName,
        value);
  }

  /** Does not contain the API key. */
  @Override
  public String toString() {
    return "ClientOptions[connectTimeout=%s, timeout=%s, maxMessageBytes=%d, tls=%s, isIdempotent=%s]"
        .formatted(connectTimeout, timeout, maxMessageBytes, tls, isIdempotent);
  }
}
