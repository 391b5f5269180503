package dev.vez.systemtests.outbox;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.vez.cli.Invocation;
import dev.vez.cli.demo.LoopbackPorts;
import dev.vez.client.Message;
import dev.vez.client.OutboxRow;
import dev.vez.ports.runtime.Conditions;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/** A PostgreSQL server on a free loopback port, which requires a password. Not thread-safe. */
public final class Postgres implements AutoCloseable {

  /** Needs percent-encoding in a URL. */
  static final String PASSWORD = "p@ss+word";

  private static final Path VERSIONS = Path.of("/usr/lib/postgresql");

  private final Path folder;
  private final Path programs;
  private final int port = LoopbackPorts.free();
  private Process server;
  private Connection session;

  public Postgres(Path folder) throws IOException, InterruptedException {
    assumeTrue(Files.exists(VERSIONS), "requires postgresql");
    this.folder = folder;
    try (Stream<Path> found = Files.list(VERSIONS)) {
      programs = found.findAny().orElseThrow().resolve("bin");
    }
    Files.setPosixFilePermissions(folder, PosixFilePermissions.fromString("rwxrwxrwx"));
    Files.writeString(folder.resolve("password"), PASSWORD);
    assertThat(
            run(
                    "initdb",
                    "--auth=scram-sha-256",
                    "--pwfile=password",
                    "--username=postgres",
                    "--encoding=UTF8",
                    "--no-locale",
                    "--no-sync")
                .waitFor())
        .isZero();
    start();
  }

  private void start() {
    server = launch();
    Conditions.await(
        "PostgreSQL to start",
        () -> {
          // After a crash, it refuses to start until all of its old processes are gone.
          server = server.isAlive() ? server : launch();
          return run("pg_isready", "-h", "127.0.0.1", "-p", "" + port).onExit().join().exitValue()
              == 0;
        });
    session = connect();
  }

  private Process launch() {
    return run("postgres", "-h", "127.0.0.1", "-p", "" + port, "-k", "");
  }

  public String url() {
    return url("postgres:p%40ss+word");
  }

  String url(String credentials) {
    return "postgres://%s@127.0.0.1:%d/postgres".formatted(credentials, port);
  }

  public String jdbcUrl() {
    return "jdbc:postgresql://127.0.0.1:%d/postgres?user=postgres&password=p%%40ss%%2Bword"
        .formatted(port);
  }

  Connection connect() {
    try {
      return DriverManager.getConnection(jdbcUrl());
    } catch (SQLException e) {
      throw new IllegalStateException(e);
    }
  }

  public void createOutbox() {
    sql(Invocation.of("relay", "--print-schema").out());
  }

  /** Runs statements, and returns the first column of their result. */
  public List<String> sql(String text, Object... values) {
    return sql(session, text, values);
  }

  static List<String> sql(Connection connection, String text, Object... values) {
    try (PreparedStatement statement = connection.prepareStatement(text)) {
      for (int i = 0; i < values.length; i++) {
        statement.setObject(i + 1, values[i]);
      }
      List<String> column = new ArrayList<>();
      if (statement.execute()) {
        ResultSet result = statement.getResultSet();
        while (result.next()) {
          column.add(result.getString(1));
        }
      }
      return column;
    } catch (SQLException e) {
      throw new IllegalStateException(e);
    }
  }

  void insert(Message message) {
    insert(session, message);
  }

  static void insert(Connection connection, Message message) {
    OutboxRow row = message.outboxRow();
    sql(
        connection,
        "INSERT INTO vez_outbox (queue, tenant, type, payload, options) VALUES (?, ?, ?, ?, ?)",
        row.queue(),
        row.tenant(),
        row.type(),
        row.payload(),
        row.options());
  }

  /** Waits until exactly so many rows of the outbox match a condition. */
  public void awaitRows(int count, String condition) {
    await("count(*) = %d FROM vez_outbox WHERE %s".formatted(count, condition));
  }

  /** Waits until a query, given without SELECT, returns true. */
  void await(String query) {
    Conditions.await(
        query,
        () -> {
          sql("SELECT pg_sleep(0.02)");
          return sql("SELECT " + query).equals(List.of("t"));
        });
  }

  /** Kills all processes of the server with SIGKILL, and waits until it has recovered. */
  void crash() throws SQLException {
    List<ProcessHandle> backends = server.descendants().toList();
    server.destroyForcibly();
    backends.forEach(ProcessHandle::destroyForcibly);
    server.onExit().join();
    session.close();
    start();
  }

  @Override
  public void close() throws SQLException {
    session.close();
    run("pg_ctl", "stop", "--mode=immediate").onExit().join();
  }

  /** Starts a program of the server, which refuses to run as root. */
  private Process run(String program, String... options) {
    List<String> command = new ArrayList<>();
    if ("root".equals(System.getProperty("user.name"))) {
      command.addAll(List.of("setpriv", "--reuid=postgres", "--regid=postgres", "--clear-groups"));
    }
    command.add(programs.resolve(program).toString());
    command.addAll(List.of(options));
    ProcessBuilder builder =
        new ProcessBuilder(command)
            .directory(folder.toFile())
            .redirectErrorStream(true)
            .redirectOutput(
                ProcessBuilder.Redirect.appendTo(folder.resolve("postgres.log").toFile()));
    builder.environment().put("PGDATA", "postgres");
    try {
      return builder.start();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
