package dev.vez.client;

import java.time.Duration;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Options of a {@link VezClient}.
 *
 * @param connectTimeout maximum time to establish a connection
 * @param callTimeout maximum time of a call; does not apply to streams
 * @param maxMessageBytes largest message that the client accepts from the broker
 * @param tls TLS settings; null for connections without TLS
 * @param apiKey token sent with every call, printable ASCII; empty for none
 */
public record ClientOptions(
    Duration connectTimeout,
    Duration callTimeout,
    int maxMessageBytes,
    @Nullable TlsOptions tls,
    String apiKey) {

  /** 5 seconds to connect, 30 seconds for a call, messages of up to 64 MiB, no TLS, no token. */
  public static final ClientOptions DEFAULT =
      new ClientOptions(Duration.ofSeconds(5), Duration.ofSeconds(30), 64 * 1024 * 1024);

  public ClientOptions {
    Arguments.positive("connectTimeout", connectTimeout);
    Arguments.positive("callTimeout", callTimeout);
    if (maxMessageBytes < 1) {
      throw new IllegalArgumentException(
          "maxMessageBytes: expected 1 or more, but got " + maxMessageBytes);
    }
    if (!Objects.requireNonNull(apiKey, "apiKey").chars().allMatch(c -> c > ' ' && c <= '~')) {
      throw new IllegalArgumentException(
          "Expected an API key of printable ASCII characters, but got another character");
    }
  }

  /** Options without TLS and without a token. */
  public ClientOptions(Duration connectTimeout, Duration callTimeout, int maxMessageBytes) {
    this(connectTimeout, callTimeout, maxMessageBytes, null, "");
  }

  /** Returns a copy with the given TLS settings. */
  public ClientOptions withTls(TlsOptions options) {
    return new ClientOptions(connectTimeout, callTimeout, maxMessageBytes, options, apiKey);
  }

  /** Returns a copy with the given token. */
  public ClientOptions withApiKey(String token) {
    return new ClientOptions(connectTimeout, callTimeout, maxMessageBytes, tls, token);
  }

  /** Does not contain the token. */
  @Override
  public String toString() {
    return "ClientOptions[connectTimeout=%s, callTimeout=%s, maxMessageBytes=%d, tls=%s, apiKey=%s]"
        .formatted(
            connectTimeout, callTimeout, maxMessageBytes, tls, apiKey.isEmpty() ? "" : "...");
  }
}
