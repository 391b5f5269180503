package dev.vez.cli.relay;

import dev.vez.app.config.HostAndPort;
import dev.vez.app.config.LogFormat;
import dev.vez.app.logging.Logs;
import dev.vez.cli.support.BaseCommand;
import dev.vez.cli.support.BrokerOptions;
import dev.vez.cli.support.CommandFailure;
import dev.vez.cli.support.DurationConverter;
import dev.vez.client.VezClient;
import io.grpc.Channel;
import java.io.IOException;
import java.sql.SQLException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.slf4j.event.Level;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code vez relay}. */
@Command(
    name = "relay",
    description = "Publishes the rows of a PostgreSQL outbox until Ctrl-C or SIGTERM.",
    footer = {
      "",
      "Several relays may run at once. See docs/guides/outbox.md.",
      "",
      "Examples:",
      "  vez relay --print-schema | psql shop",
      "  vez relay --postgres postgres://relay@localhost/shop"
    })
public final class RelayCommand extends BaseCommand {

  /** Read by {@link BrokerOptions#of}. */
  @Mixin @Nullable BrokerOptions broker;

  @Option(
      names = "--postgres",
      paramLabel = "URL",
      description =
          "The database, as postgres://USER@HOST:PORT/DATABASE or a JDBC URL (default:"
              + " VEZ_POSTGRES_URL). PGPASSWORD supplies a missing password.")
  private @Nullable String url;

  @Option(names = "--print-schema", description = "Print the SQL that creates the table, and exit.")
  private boolean printSchema;

  @Option(
      names = "--http",
      paramLabel = "HOST:PORT",
      description = "Serve /health and /metrics at this address, without authentication.")
  private @Nullable String http;

  @Option(
      names = "--poll-interval",
      paramLabel = "DURATION",
      converter = DurationConverter.class,
      description = "Pause after finding no rows, from 1ms to 10s (default: 10ms).")
  private Duration pollInterval = Duration.ofMillis(10);

  @Option(
      names = "--log-format",
      paramLabel = "FORMAT",
      description = "text or json (default: text).")
  private LogFormat logFormat = LogFormat.TEXT;

  @Override
  public Integer call() throws IOException, InterruptedException {
    if (printSchema) {
      out().print(OutboxSql.schema());
      return 0;
    }
    if (pollInterval.isZero() || pollInterval.compareTo(Duration.ofSeconds(10)) > 0) {
      throw usageError("--poll-interval must be from 1ms to 10s");
    }
    HostAndPort address =
        http == null
            ? null
            : HostAndPort.parse(http).orElseThrow(() -> usageError("--http must be HOST:PORT"));
    DatabaseAddress database;
    VezClient client;
    try {
      database = database();
      client = BrokerOptions.of(spec()).lazyClient();
    } catch (IllegalArgumentException invalid) {
      throw usageError(String.valueOf(invalid.getMessage()));
    }
    try (client) {
      verify(database);
      Logs.start(Level.INFO, logFormat);
      Relay relay = new Relay(database, client.unwrap(Channel.class), pollInterval);
      try (StatusServer _ = address == null ? null : new StatusServer(address, database, relay)) {
        runUntilSignal(relay);
      }
    }
    return 0;
  }

  private DatabaseAddress database() {
    String given = url == null ? environment().get("VEZ_POSTGRES_URL") : url;
    if (given == null) {
      throw usageError("Name the database with --postgres URL or VEZ_POSTGRES_URL");
    }
    return new DatabaseAddress(given, environment().get("PGPASSWORD"));
  }

  /** Fails if the configuration is wrong, but not if the database is down. */
  private static void verify(DatabaseAddress database) {
    try (OutboxSql table = new OutboxSql(database)) {
      table.verify();
    } catch (SQLException failure) {
      if (DatabaseAddress.isMisconfigured(failure)) {
        throw new CommandFailure(DatabaseAddress.describe(failure), failure);
      }
    }
  }

  /** Runs until a signal. The current round finishes first, so that no row is in doubt. */
  private static void runUntilSignal(Relay relay) throws InterruptedException {
    CompletableFuture<Void> ended = new CompletableFuture<>();
    Runnable finish =
        () -> {
          relay.stop();
          ended.join();
        };
    Runtime.getRuntime().addShutdownHook(new Thread(finish, "stop"));
    try {
      relay.run();
    } finally {
      ended.complete(null);
    }
  }
}
