package dev.vez.app.config;

import static dev.vez.app.config.ValueType.address;
import static dev.vez.app.config.ValueType.flag;
import static dev.vez.app.config.ValueType.maybe;
import static dev.vez.app.config.ValueType.secret;

import java.util.Optional;

/** Configuration keys of the HTTP server. */
public final class HttpKeys {

  public static final ConfigKey<Optional<HostAndPort>> LISTEN_ADDR =
      new ConfigKey<>(
          "http.listen_addr",
          maybe(address()),
          Optional.of(new HostAndPort("127.0.0.1", 5580)),
          "Listen address of the [HTTP server](http.md): [web console](../operations/console.md), JSON"
              + " API, `/metrics` and `/health`. If `[tls]` is configured, the server uses HTTPS"
              + " with the same certificate.");

  public static final ConfigKey<String> METRICS_TOKEN =
      new ConfigKey<>(
          "http.metrics_token",
          secret(16),
          "",
          "Token that `/metrics` requires in the `Authorization: Bearer TOKEN` header."
              + " Grants access to metrics only. If unset, `/metrics` is available only if"
              + " `http.listen_addr` is a loopback address, or with `server.insecure`.");

  public static final ConfigKey<Boolean> CONSOLE_ACTIONS =
      new ConfigKey<>(
          "console.actions",
          flag(),
          false,
          "Whether the [web console](../operations/console.md) offers actions that make changes. The"
              + " user's API key still determines what is permitted.");

  private HttpKeys() {}
}
