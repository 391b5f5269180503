package dev.vez.systemtests.examples;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.vez.app.server.TestConfig;
import dev.vez.app.server.VezServer;
import dev.vez.client.BrokerAddress;
import dev.vez.client.ConsumeOptions;
import dev.vez.client.Consumer;
import dev.vez.ports.runtime.Conditions;
import dev.vez.systemtests.harness.NewQueue;
import dev.vez.systemtests.harness.Programs;
import dev.vez.systemtests.harness.TestClient;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Runs the transactional outbox of {@code examples/outbox} with a PostgreSQL server, and kills its
 * relays. Needs the Debian packages that CONTRIBUTING.md lists.
 */
@Tag("long")
@Timeout(300)
final class OutboxIT {

  private static final Path EXAMPLE = Path.of("..", "examples", "outbox").toAbsolutePath();
  private static final Path CLIENT = Path.of("..", "clients", "python").toAbsolutePath();
  private static final int TRANSACTIONS = 3_000;

  /** A relay is killed after so many messages on average. */
  private static final int MESSAGES_PER_KILL = 50;

  private final Random random = new Random();
  private final List<Process> processes = new CopyOnWriteArrayList<>();

  @TempDir private Path folder;

  @SuppressWarnings("NullAway.Init") // before each test
  private Path postgres;

  @BeforeEach
  void startDatabase() throws IOException {
    Programs.assumePythonModules("grpc", "psycopg");
    Path versions = Path.of("/usr/lib/postgresql");
    assumeTrue(Files.exists(versions), "requires postgresql");
    try (Stream<Path> found = Files.list(versions)) {
      postgres = found.findAny().orElseThrow().resolve("bin");
    }
    Files.setPosixFilePermissions(folder, PosixFilePermissions.fromString("rwxrwxrwx"));
    run(server("initdb", "--auth=trust", "--username=postgres", "--no-sync", "-D", data()));
    start(server("postgres", "-D", data(), "-k", folder.toString(), "-h", ""));
    Conditions.await(() -> Files.exists(folder.resolve(".s.PGSQL.5432")));
    run(psql("--file", EXAMPLE.resolve("outbox.sql").toString()));
  }

  @AfterEach
  void stopProcesses() throws InterruptedException {
    for (Process process : processes) {
      process.destroy();
      process.waitFor();
    }
  }

  @Test
  void shouldPublishExactlyWhatWasCommitted() throws IOException {
    List<String> committed = new ArrayList<>();
    StringBuilder transactions = new StringBuilder();
    for (int i = 0; i < TRANSACTIONS; i++) {
      boolean isCommitted = random.nextInt(3) > 0;
      transactions.append(
          """
          BEGIN;
          INSERT INTO outbox (queue, tenant, payload) VALUES ('orders', 'acme', '%d');
          SELECT pg_sleep(0.003);
          %s;
          """
              .formatted(i, isCommitted ? "COMMIT" : "ROLLBACK"));
      if (isCommitted) {
        committed.add("acme " + i);
      }
    }
    run(
        psql(
            "--command",
            "INSERT INTO outbox (queue, tenant, payload) VALUES ('missing', 'acme', '?')"));
    Path script = Files.writeString(folder.resolve("transactions.sql"), transactions);

    List<String> received = new CopyOnWriteArrayList<>();
    try (VezServer broker = VezServer.start(TestConfig.with(folder.resolve("broker")));
        TestClient client = TestClient.of(new BrokerAddress("localhost", broker.port()))) {
      client.createQueue(NewQueue.named("orders")).toCompletableFuture().join();
      List<Process> relays = new CopyOnWriteArrayList<>();
      for (int i = 0; i < 2; i++) {
        relays.add(startRelay(broker));
      }
      Consumer consumer =
          client.subscribe(
              "orders",
              ConsumeOptions.DEFAULT,
              job -> {
                received.add(job.tenant() + " " + job.text());
                // The relay has not deleted this message yet, or has just done so.
                if (random.nextInt(MESSAGES_PER_KILL) == 0) {
                  relays.get(random.nextInt(2)).destroyForcibly();
                }
              });
      start(psql("--quiet", "--file", script.toString()));
      Conditions.await(
          "all messages",
          Duration.ofMinutes(4),
          () -> {
            for (int i = 0; i < 2; i++) {
              if (!relays.get(i).isAlive()) {
                relays.set(i, startRelay(broker));
              }
            }
            return received.size() >= committed.size()
                && count("retry_at IS NULL").equals("0")
                && client.queueStats("orders").toCompletableFuture().join().getDepth() == 0;
          });
      consumer.close();
    }
    assertThat(received).containsExactlyElementsOf(committed);
    // What the broker never accepts must not delay the others, and remain in the table.
    assertThat(count("queue = 'missing' AND error LIKE '%missing%'")).isEqualTo("1");
  }

  private String count(String condition) {
    return run(psql("-At", "--command", "SELECT count(*) FROM outbox WHERE " + condition));
  }

  private Process startRelay(VezServer broker) {
    ProcessBuilder relay = new ProcessBuilder("python3", EXAMPLE.resolve("relay.py").toString());
    relay
        .environment()
        .putAll(
            Map.of(
                "PYTHONPATH",
                CLIENT.toString(),
                "PYTHONDONTWRITEBYTECODE",
                "1",
                "PGHOST",
                folder.toString(),
                "PGUSER",
                "postgres",
                "VEZ_ADDR",
                "http://localhost:" + broker.port()));
    return start(relay);
  }

  private Process start(ProcessBuilder program) {
    try {
      Process process =
          program
              .redirectErrorStream(true)
              .redirectOutput(ProcessBuilder.Redirect.appendTo(folder.resolve("log").toFile()))
              .start();
      processes.addFirst(process);
      return process;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static String run(ProcessBuilder program) {
    try {
      Process process = program.redirectErrorStream(true).start();
      String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
      assertThat(process.waitFor()).as("%s: %s", program.command(), output).isZero();
      return output.strip();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    } catch (InterruptedException e) {
      throw new IllegalStateException(e);
    }
  }

  private ProcessBuilder psql(String... options) {
    List<String> command =
        new ArrayList<>(List.of("psql", "--host=" + folder, "--username=postgres"));
    command.addAll(List.of(options));
    return new ProcessBuilder(command);
  }

  /** Returns a program of the server, which refuses to run as root. */
  private ProcessBuilder server(String program, String... options) {
    List<String> command = new ArrayList<>();
    if ("root".equals(System.getProperty("user.name"))) {
      command.addAll(List.of("setpriv", "--reuid=postgres", "--regid=postgres", "--clear-groups"));
    }
    command.add(postgres.resolve(program).toString());
    command.addAll(List.of(options));
    return new ProcessBuilder(command).directory(folder.toFile());
  }

  private String data() {
    return folder.resolve("postgres").toString();
  }
}
