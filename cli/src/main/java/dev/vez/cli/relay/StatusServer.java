package dev.vez.cli.relay;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import dev.vez.app.config.HostAndPort;
import dev.vez.cli.support.CommandFailure;
import java.io.IOException;
import java.sql.SQLException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Serves the relay's {@code /health} and {@code /metrics}. They name no queue or tenant. */
final class StatusServer implements AutoCloseable {

  private static final Logger LOG = LoggerFactory.getLogger(StatusServer.class);

  private final DatabaseAddress database;
  private final Relay relay;
  private final HttpServer server;

  /** Starts listening. */
  StatusServer(HostAndPort address, DatabaseAddress database, Relay relay) {
    this.database = database;
    this.relay = relay;
    System.setProperty("jdk.httpserver.maxConnections", "100");
    System.setProperty("sun.net.httpserver.maxReqTime", "10");
    try {
      server = HttpServer.create(address.toSocketAddress(), 0);
    } catch (IOException e) {
      throw new CommandFailure(
          "cannot listen on %s: %s. Change --http".formatted(address, e.getMessage()), e);
    }
    server.setExecutor(Thread::startVirtualThread);
    server.createContext("/health", this::health);
    server.createContext(
        "/metrics", exchange -> respond(exchange, 200, "text/plain; version=0.0.4", metrics()));
    server.start();
  }

  private void health(HttpExchange exchange) throws IOException {
    if (relay.isHealthy()) {
      respond(exchange, 200, "application/json", "{\"status\":\"SERVING\"}\n");
    } else {
      respond(exchange, 503, "application/json", "{\"status\":\"NOT_SERVING\"}\n");
    }
  }

  /** Synchronized, so that scrapes use at most one database connection. */
  private synchronized String metrics() {
    String page =
        metric(
                "healthy",
                "gauge",
                "Whether PostgreSQL and the broker respond",
                relay.isHealthy() ? 1 : 0)
            + metric(
                "published_total", "counter", "Rows published by this relay", relay.published());
    try (OutboxSql table = new OutboxSql(database)) {
      OutboxSql.Backlog backlog = table.backlog();
      return page
          + metric(
              "oldest_row_age_seconds",
              "gauge",
              "Age of the oldest pending row",
              backlog.oldestSeconds())
          + metric("rejected_rows", "gauge", "Rows that need repair", backlog.rejected());
    } catch (SQLException failure) {
      LOG.warn("The table's metrics are omitted. {}", DatabaseAddress.describe(failure));
      return page;
    }
  }

  private static String metric(String name, String type, String help, Number value) {
    return "# HELP %1$s %2$s\n# TYPE %1$s %3$s\n%1$s %4$s\n"
        .formatted("vez_outbox_" + name, help, type, value);
  }

  private static void respond(HttpExchange exchange, int status, String type, String text)
      throws IOException {
    try (exchange) {
      byte[] body = text.getBytes(UTF_8);
      exchange.getResponseHeaders().set("Content-Type", type);
      exchange.sendResponseHeaders(status, body.length);
      exchange.getResponseBody().write(body);
    }
  }

  @Override
  public void close() {
    server.stop(0);
  }
}
