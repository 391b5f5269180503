package dev.vez.systemtests.outbox;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.vez.client.Job;
import dev.vez.ports.runtime.Conditions;
import dev.vez.systemtests.harness.Broker;
import dev.vez.systemtests.harness.Brokers;
import dev.vez.systemtests.harness.Cluster;
import dev.vez.systemtests.harness.Programs;
import dev.vez.systemtests.harness.TestClient;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/**
 * Applications in four languages commit and roll back while relays, the broker's leader and
 * PostgreSQL are killed. The queue must then hold exactly the committed orders, in order for each
 * tenant.
 *
 * <p>An application reads lines "FROM TO", runs a transaction for each number in that range, and
 * prints "done". It rolls back multiples of 3. After an error, it reconnects and takes the next
 * number.
 *
 * <p>{@code -Dvez.outbox.transactions=100000} makes the campaign longer.
 */
@Tag("crashes")
@Timeout(1_800)
final class OutboxCampaignIT {

  private enum Fault {
    POSTGRES,
    RELAYS,
    LEADER
  }

  private static final Path SHOPS = Path.of("src/test/outbox").toAbsolutePath();
  private static final int PHASES = 12;
  private static final int TRANSACTIONS = Integer.getInteger("vez.outbox.transactions", 24_000);
  private static final Duration LIMIT = Duration.ofMinutes(3);

  /** While the test holds the lock, a relay stops between publishing rows and deleting them. */
  private static final String GATE =
      """
      CREATE FUNCTION gate() RETURNS trigger LANGUAGE plpgsql
        AS 'BEGIN PERFORM pg_advisory_xact_lock_shared(1); RETURN OLD; END';
      CREATE TRIGGER gate BEFORE DELETE ON vez_outbox FOR EACH ROW EXECUTE FUNCTION gate()
      """;

  private final List<Process> shops = new ArrayList<>();
  private final List<RelayProcess> relays = new ArrayList<>();

  @RegisterExtension final Brokers brokers = new Brokers();

  @TempDir private Path folder;
  private Postgres postgres;
  private Cluster cluster;
  private TestClient client;

  @BeforeEach
  void start() throws Exception {
    Programs.assumePythonModules("grpc", "psycopg");
    Programs.assumeInstalled("go");
    assumeTrue(Files.exists(SHOPS.resolve("node_modules")), "requires npm install in " + SHOPS);
    cluster = brokers.cluster(3).asProcesses("-Xmx384m").start();
    postgres = brokers.closeLater(new Postgres(folder));
    postgres.createOutbox();
    postgres.sql("CREATE TABLE orders (tenant text, number int);" + GATE);
    startShops();
    client = brokers.closeLater(cluster.connect());
    client.vez().declareQueue("orders");
    replaceRelays();
  }

  @AfterEach
  void stop() {
    shops.forEach(Process::destroyForcibly);
    relays.forEach(RelayProcess::close);
  }

  /** Each phase has one fault, and {@code size} transactions in each language. */
  @Test
  void shouldPublishExactlyWhatWasCommitted() throws Exception {
    int size = TRANSACTIONS / PHASES / shops.size();
    for (int phase = 0; phase < PHASES; phase += 3) {
      runPhase(phase, size, Fault.POSTGRES);
      try (Connection late = postgres.connect()) {
        JavaShop.beginOrder(late, "late", phase);
        runPhase(phase + 1, size, Fault.RELAYS);
        runPhase(phase + 2, size, Fault.LEADER);
        postgres.awaitRows(0, "true");
        Postgres.sql(late, "COMMIT");
      }
    }
    postgres.awaitRows(0, "true");

    List<String> committed =
        postgres.sql("SELECT tenant || ' web ' || number FROM orders ORDER BY tenant, number");
    // Only a crash of PostgreSQL may cost an application a transaction.
    assertThat(committed.size()).isGreaterThan(shops.size() * (PHASES * size * 2 / 3 - PHASES));
    assertThat(drain()).isEqualTo(committed);
  }

  private void runPhase(int phase, int size, Fault fault) throws Exception {
    postgres.sql("SELECT pg_advisory_lock(1)");
    for (Process shop : shops) {
      shop.outputWriter(UTF_8).append(phase * size + " " + (phase + 1) * size + "\n").flush();
    }
    postgres.await("count(*) > 0 FROM pg_locks WHERE locktype = 'advisory' AND NOT granted");
    switch (fault) {
      case POSTGRES -> postgres.crash();
      case RELAYS -> {
        replaceRelays();
        postgres.sql("SELECT pg_advisory_unlock(1)");
      }
      case LEADER -> killLeader();
    }
    for (Process shop : shops) {
      assertThat(shop.inputReader(UTF_8).readLine())
          .as(Files.readString(folder.resolve("shops.log")))
          .isEqualTo("done");
    }
  }

  /** Opens the gate, and kills the leader while a relay publishes the rows that have piled up. */
  private void killLeader() {
    Broker leader = cluster.start().awaitLeader();
    postgres.sql("SELECT pg_advisory_unlock(1), pg_sleep(random() * 0.05)");
    leader.kill();
  }

  private void replaceRelays() throws IOException {
    relays.forEach(RelayProcess::close);
    relays.clear();
    String address = cluster.nodes().stream().map(Broker::url).collect(Collectors.joining(","));
    for (int i = 0; i < 2; i++) {
      relays.add(new RelayProcess(postgres, address));
    }
  }

  /**
   * Returns the messages by tenant, in the order of their delivery. A redelivery has the same ID.
   */
  private List<String> drain() {
    long depth = client.queueStats("orders").toCompletableFuture().join().getDepth();
    Map<String, Job> jobs = Collections.synchronizedMap(new LinkedHashMap<>());
    try (var _ = client.vez().consume("orders", 1, job -> jobs.putIfAbsent(job.id(), job))) {
      Conditions.await("all messages", LIMIT, () -> jobs.size() >= depth);
    }
    return jobs.values().stream()
        .sorted(Comparator.comparing(Job::tenant))
        .map(job -> job.tenant() + " " + job.lane() + " " + job.text())
        .toList();
  }

  private void startShops() throws IOException, InterruptedException {
    String goShop = folder.resolve("shop").toString();
    assertThat(launch("go", "build", "-trimpath", "-buildvcs=false", "-o", goShop).waitFor())
        .as(Files.readString(folder.resolve("shops.log")))
        .isZero();
    shops.add(launch(goShop, postgres.url()));
    shops.add(launch("python3", "-B", "shop.py", postgres.url()));
    shops.add(launch("node", "shop.js", postgres.url()));
    shops.add(
        launch(
            System.getProperty("java.home") + "/bin/java",
            "-XX:TieredStopAtLevel=1",
            "-cp",
            System.getProperty("surefire.test.class.path", System.getProperty("java.class.path")),
            JavaShop.class.getName(),
            postgres.jdbcUrl()));
  }

  private Process launch(String... command) throws IOException {
    ProcessBuilder builder =
        new ProcessBuilder(command)
            .directory(SHOPS.toFile())
            .redirectError(ProcessBuilder.Redirect.appendTo(folder.resolve("shops.log").toFile()));
    builder.environment().put("PYTHONPATH", "../../../../../clients/python");
    return builder.start();
  }
}
