package dev.vez.systemtests.outbox;

import static org.assertj.core.api.Assertions.assertThat;

import dev.vez.cli.Invocation;
import dev.vez.client.Job;
import dev.vez.client.JobStatus;
import dev.vez.client.Limits;
import dev.vez.client.Message;
import dev.vez.client.Settings;
import dev.vez.ports.runtime.Conditions;
import dev.vez.protos.vez.v1.CreateGroupRequest;
import dev.vez.protos.vez.v1.NewMessage;
import dev.vez.protos.vez.v1.VezAdminGrpc;
import dev.vez.systemtests.harness.Broker;
import dev.vez.systemtests.harness.Brokers;
import dev.vez.systemtests.harness.TestClient;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** Tests the rules of docs/guides/outbox.md. The tests share a database, a broker and a relay. */
@Tag("ci")
@Timeout(180)
final class RelayIT {

  private static final String REJECTED = "error IS NOT NULL AND retry_at IS NULL";

  @RegisterExtension static final Brokers brokers = new Brokers();

  @TempDir private static Path folder;
  @AutoClose private static Postgres postgres;
  private static Broker broker;
  private static TestClient client;

  @SuppressWarnings("NullAway.Init") // startRelay sets it.
  @AutoClose
  private static RelayProcess relay;

  @BeforeAll
  static void start() throws IOException, InterruptedException {
    postgres = new Postgres(folder);
    postgres.createOutbox();
    broker = brokers.start("groups.max=1");
    client = broker.client();
    startRelay();
  }

  private static void startRelay() throws IOException {
    relay = new RelayProcess(postgres, broker.url());
    relay.awaitHealth(200);
  }

  @BeforeEach
  void emptyTable() {
    postgres.sql("TRUNCATE vez_outbox");
  }

  @Test
  void shouldKeepOptionsAndCountDelaysFromTheInsert() {
    client.vez().declareQueue("options");
    postgres.sql("BEGIN");
    postgres.insert(Message.of("options", "later").delay(Duration.ofHours(3)).uniqueKey("later"));
    postgres.insert(Message.of("options", "daily").every(Duration.ofDays(1)).uniqueKey("daily"));
    postgres.insert(
        Message.of("options", "due")
            .delay(Duration.ofHours(1))
            .type("mail")
            .header("a", "b")
            .keep(Duration.ofHours(1)));
    postgres.insert(Message.of("options", "first").idempotencyKey("request"));
    postgres.insert(Message.of("options", "again").idempotencyKey("request"));
    postgres.insert(Message.of("options", "last"));
    postgres.sql("UPDATE vez_outbox SET created_at = created_at - interval '1 hour'; COMMIT");

    List<Job> jobs = take("options", 3);
    assertThat(jobs).extracting(Job::text).containsExactly("due", "first", "last");
    assertThat(jobs.getFirst().type()).isEqualTo("mail");
    assertThat(jobs.getFirst().headers()).containsEntry("a", "b");
    assertThat(lookup("later").dueIn()).isBetween(Duration.ofMinutes(110), Duration.ofHours(2));
    assertThat(lookup("daily").every()).hasDays(1);
  }

  @Test
  void shouldKeepRejectedRowsUntilTheyAreRepaired() throws IOException {
    client
        .vez()
        .declareQueue(
            "bad",
            Settings.of()
                .onEnqueue("function on_enqueue(msg) assert(msg.type ~= 'poison') return {} end"));
    NewMessage.Builder headers = NewMessage.newBuilder();
    IntStream.range(0, 20_000).forEach(i -> headers.putHeaders("" + i, ""));
    List<String> damages =
        List.of(
            "queue = ''",
            "queue = repeat('q', 5000)",
            "tenant = repeat('t', 200)",
            "type = 'poison'",
            "idempotency_key = ''",
            "payload = repeat('x', 5000000)::bytea",
            "options = '\\xff'",
            "options = '\\xa306a406'", // a protobuf group, which the broker cannot parse
            options(headers),
            options(NewMessage.newBuilder().setUniqueKey("batch").setBatchTimeoutMs(1)),
            options(NewMessage.newBuilder().setUniqueKey("held")));
    postgres.sql("BEGIN");
    postgres.insert(Message.of("bad", "before").uniqueKey("held"));
    for (String damage : damages) {
      postgres.insert(Message.of("bad", "repaired"));
      postgres.sql("UPDATE vez_outbox SET " + damage + " WHERE id = lastval()");
    }
    postgres.insert(Message.of("bad", "after"));
    postgres.sql("COMMIT");

    postgres.awaitRows(damages.size(), REJECTED);
    assertThat(take("bad", 2)).extracting(Job::text).containsExactly("before", "after");
    postgres.awaitRows(damages.size(), "true");
    assertThat(relay.metrics())
        .containsEntry("vez_outbox_rejected_rows", (double) damages.size())
        .containsEntry("vez_outbox_oldest_row_age_seconds", 0.0);

    postgres.sql("UPDATE vez_outbox SET error = NULL WHERE error LIKE 'UNIQUE_KEY_CONFLICT:%'");
    assertThat(take("bad", 1)).extracting(Job::text).containsExactly("repaired");
  }

  @Test
  void shouldPublishToSeveralRaftGroups() {
    client
        .call(
            VezAdminGrpc.getCreateGroupMethod(),
            CreateGroupRequest.newBuilder().setName("billing").addQueues("invoices").build())
        .toCompletableFuture()
        .join();
    List<String> queues = List.of("invoices", "letters");
    queues.forEach(queue -> client.vez().declareQueue(queue));

    postgres.sql("BEGIN");
    queues.forEach(queue -> fill(queue, "'acme'", 2));
    postgres.sql("COMMIT");

    for (String queue : queues) {
      assertThat(take(queue, 2)).extracting(Job::text).containsExactly("1", "2");
    }
  }

  @Test
  void shouldHoldBackOnlyTheTenantWhoseBacklogIsFull() {
    client.vez().declareQueue("full", Settings.of().perTenant(Limits.of().backlog(3)));
    fill("full", "'acme'", 7);
    postgres.awaitRows(1, "error LIKE 'TENANT_BACKLOG_FULL:%' AND retry_at IS NOT NULL");
    fill("full", "'other'", 1);
    postgres.awaitRows(0, "tenant = 'other'");

    assertThat(take("full", 8))
        .filteredOn(job -> job.tenant().equals("acme"))
        .extracting(Job::text)
        .containsExactly("1", "2", "3", "4", "5", "6", "7");
  }

  @Test
  void shouldWaitForAMissingQueueAndExportTheDocumentedMetrics() throws IOException {
    client.vez().declareQueue("present");
    fill("missing", "n::text", 2_500);
    postgres.awaitRows(2_500, "error LIKE 'QUEUE_NOT_FOUND:%' AND retry_at IS NOT NULL");
    fill("present", "''", 1);
    postgres.awaitRows(0, "queue = 'present'");

    postgres.sql("UPDATE vez_outbox SET created_at = now() - interval '1 hour'");
    Map<String, Double> metrics = relay.metrics();
    assertThat(metrics.get("vez_outbox_oldest_row_age_seconds")).isBetween(3_600.0, 3_800.0);
    assertThat(metrics.get("vez_outbox_published_total")).isPositive();
    assertThat(
            Pattern.compile("\\| `(vez_outbox_\\w+)` \\|")
                .matcher(Files.readString(Path.of("../../docs/guides/outbox.md")))
                .results()
                .map(row -> row.group(1)))
        .containsExactlyInAnyOrderElementsOf(metrics.keySet());

    client.vez().declareQueue("missing");
    postgres.sql("UPDATE vez_outbox SET retry_at = now()");
    postgres.awaitRows(0, "true");
  }

  @Test
  void shouldNotLetABacklogDelayAnotherTenant() {
    client.vez().declareQueue("fair");
    fill("fair", "CASE n WHEN 5000 THEN 'quiet' ELSE 'noisy' END", 5_000);

    // Message IDs ascend in the order of publishing.
    assertThat(
            take("fair", 5_000).stream()
                .sorted(Comparator.comparing(Job::id))
                .limit(1_000)
                .map(Job::tenant))
        .contains("quiet");
  }

  @Test
  void shouldDivideLargeRowsAmongRequests() {
    client.vez().declareQueue("large");
    postgres.sql(
        """
        INSERT INTO vez_outbox (queue, tenant, type, payload)
        SELECT 'large', n % 3, n, repeat('x', (10 - n) * 400000)::bytea FROM generate_series(1, 9) n
        """);

    assertThat(take("large", 9).stream().sorted(Comparator.comparing(Job::tenant)).map(Job::type))
        .containsExactly("3", "6", "9", "1", "4", "7", "2", "5", "8");
  }

  @Test
  void shouldHoldBackOnlyTheTenantWhoseRowIsLocked() throws SQLException {
    fill("locked", "'acme'", 3);
    postgres.awaitRows(1, "retry_at IS NOT NULL");
    try (Connection operator = postgres.connect()) {
      Postgres.sql(operator, "BEGIN; DELETE FROM vez_outbox WHERE payload = '2'");
      client.vez().declareQueue("locked");
      postgres.sql("UPDATE vez_outbox SET retry_at = now() WHERE payload = '1'");
      postgres.awaitRows(0, "payload = '1'");
      fill("locked", "'other'", 1);
      postgres.awaitRows(0, "tenant = 'other'");
      assertThat(postgres.sql("SELECT id FROM vez_outbox")).hasSize(2);
    }
    postgres.awaitRows(0, "true");
  }

  @Test
  void shouldKeepRowsAndBeUnhealthyWhileTheBrokerIsDown() throws IOException {
    relay.close();
    Broker late = brokers.create();
    try (RelayProcess waiting = new RelayProcess(postgres, late.url())) {
      fill("late", "n % 2", 4);
      waiting.awaitHealth(503);
      assertThat(postgres.sql("SELECT id FROM vez_outbox")).hasSize(4);

      late.start().client().vez().declareQueue("late");
      postgres.awaitRows(0, "true");
      assertThat(late.client().queueStats("late").toCompletableFuture().join().getDepth())
          .isEqualTo(4);
      waiting.awaitHealth(200);
    } finally {
      startRelay();
    }
  }

  @Test
  void shouldFinishTheRoundAfterSigterm() throws IOException {
    client.vez().declareQueue("stop");
    postgres.sql(
        """
        CREATE FUNCTION slow() RETURNS trigger LANGUAGE plpgsql AS 'BEGIN PERFORM pg_sleep(1); RETURN OLD; END';
        CREATE TRIGGER slow BEFORE DELETE ON vez_outbox FOR EACH ROW WHEN (OLD.queue = 'stop') EXECUTE FUNCTION slow()
        """);
    fill("stop", "''", 1);
    take("stop", 1);
    try {
      relay.terminate().join();
      assertThat(postgres.sql("SELECT id FROM vez_outbox")).isEmpty();
    } finally {
      startRelay();
    }
  }

  /** PgBouncer in transaction mode would pass such state on to other clients. */
  @Test
  void shouldLeaveNoStateInItsSession() {
    client.vez().declareQueue("pooled");
    // A deferred trigger runs in the relay's session, after all other statements of the round.
    postgres.sql(
        """
        CREATE TABLE session_state (name text);
        CREATE FUNCTION record_state() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN
          PERFORM pg_advisory_unlock_all();
          INSERT INTO session_state
            SELECT statement FROM pg_prepared_statements
            UNION ALL SELECT pg_listening_channels()
            UNION ALL SELECT 'transaction lock' FROM pg_locks
              WHERE locktype = 'advisory' AND pid = pg_backend_pid();
          RETURN NULL;
        END $$;
        CREATE CONSTRAINT TRIGGER record_state AFTER DELETE ON vez_outbox INITIALLY DEFERRED
          FOR EACH ROW WHEN (OLD.queue = 'pooled') EXECUTE FUNCTION record_state()
        """);
    fill("pooled", "''", 1);
    postgres.awaitRows(0, "true");

    assertThat(postgres.sql("SELECT name FROM session_state")).containsExactly("transaction lock");
  }

  @Test
  void shouldExplainAWrongConfiguration() {
    postgres.sql(
        "CREATE USER reader PASSWORD 'secret'; GRANT SELECT, UPDATE ON vez_outbox TO reader");

    assertThat(errorOf(postgres.url("reader"))).contains("needs SELECT, UPDATE and DELETE");
    assertThat(errorOf(postgres.url("postgres"))).contains("password authentication failed");
    assertThat(errorOf(postgres.jdbcUrl() + "&currentSchema=other")).contains("--print-schema");
    assertThat(errorOf("postgres://me:secret/@host/shop"))
        .contains("Invalid PostgreSQL URL")
        .doesNotContain("secret");
  }

  private static String errorOf(String url) {
    Invocation run =
        Invocation.in(Map.of("VEZ_POSTGRES_URL", url, "PGPASSWORD", "secret"), "relay");
    assertThat(run.code()).isPositive();
    return run.err();
  }

  private static String options(NewMessage.Builder message) {
    return "options = '\\x" + HexFormat.of().formatHex(message.build().toByteArray()) + "'";
  }

  /** Inserts the payloads n = 1 to {@code rows}. The tenant is an SQL expression. */
  private static void fill(String queue, String tenant, int rows) {
    postgres.sql(
        "INSERT INTO vez_outbox (queue, tenant, payload) SELECT ?, "
            + tenant
            + ", n::text::bytea FROM generate_series(1, ?) n",
        queue,
        rows);
  }

  private static JobStatus lookup(String key) {
    return client.vez().lookup("options", "", key);
  }

  private static List<Job> take(String queue, int count) {
    List<Job> jobs = Collections.synchronizedList(new ArrayList<>());
    try (var _ = client.vez().consume(queue, 1, jobs::add)) {
      Conditions.await(count + " jobs", () -> jobs.size() >= count);
    }
    return jobs;
  }
}
