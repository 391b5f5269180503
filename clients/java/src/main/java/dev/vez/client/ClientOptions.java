package dev.vez.client;

import java.time.Duration;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Options of a {@link VezClient}. A value that is out of range causes an {@link
 * IllegalArgumentException}.
 *
 * @param connectTimeout maximum time for {@link VezClient#connect}
 * @param timeout how long publishing a message or another call may take, including retries
 * @param maxMessageBytes largest message that the client accepts from the broker
 * @param tls TLS settings; null if the addresses decide
 * @param apiKey token sent with every call, printable ASCII; empty for none
 * @param isIdempotent whether the client uses safe retries: it sends a message again if the outcome
 *     is unknown, for at most an hour, and the broker accepts the message only once
 * @param json converts payloads that are objects
 * @param workerName how operators see this worker, of which the broker keeps 128 bytes; empty for
 *     {@code host:pid}
 * @param instrumentation middleware, context headers and OpenTelemetry
 */
public record ClientOptions(
    Duration connectTimeout,
    Duration timeout,
    int maxMessageBytes,
    @Nullable TlsOptions tls,
    String apiKey,
    boolean isIdempotent,
    JsonCodec json,
    String workerName,
    Instrumentation instrumentation) {

  /**
   * 5 seconds to connect, 30 seconds for a call, messages of up to 64 MiB, no TLS settings, no API
   * key, safe retries, and {@link JsonCodec#DEFAULT}.
   */
  public static final ClientOptions DEFAULT =
      new ClientOptions(Duration.ofSeconds(5), Duration.ofSeconds(30), 64 * 1024 * 1024);

  public ClientOptions {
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
  }

  /** Options with the given limits, and otherwise like {@link #DEFAULT}. */
  public ClientOptions(Duration connectTimeout, Duration timeout, int maxMessageBytes) {
    this(
        connectTimeout,
        timeout,
        maxMessageBytes,
        null,
        "",
        true,
        JsonCodec.DEFAULT,
        "",
        Instrumentation.DEFAULT);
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
