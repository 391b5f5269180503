package dev.vez.systemtests.damage;

import static dev.vez.systemtests.server.Answers.join;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.tuple;

import dev.vez.app.server.StartFailure;
import dev.vez.cli.Invocation;
import dev.vez.client.CancelResult;
import dev.vez.client.Counts;
import dev.vez.client.Job;
import dev.vez.client.JobHandler;
import dev.vez.client.JobStatus;
import dev.vez.client.LaneLimits;
import dev.vez.client.Message;
import dev.vez.client.OnConflict;
import dev.vez.client.Published;
import dev.vez.client.Settings;
import dev.vez.client.VezClient;
import dev.vez.protos.vez.v1.Delivery;
import dev.vez.protos.vez.v1.ExplainRequest;
import dev.vez.protos.vez.v1.LaneStatus;
import dev.vez.protos.vez.v1.ListLanesRequest;
import dev.vez.protos.vez.v1.PauseRequest;
import dev.vez.protos.vez.v1.PurgeMessagesRequest;
import dev.vez.protos.vez.v1.ReceiveRequest;
import dev.vez.protos.vez.v1.TenantStatus;
import dev.vez.protos.vez.v1.VezAdminGrpc;
import dev.vez.protos.vez.v1.VezServiceGrpc;
import dev.vez.protos.vez.v1.WaitReason;
import dev.vez.systemtests.harness.Broker;
import dev.vez.systemtests.harness.Brokers;
import dev.vez.systemtests.harness.ExpectErrors;
import dev.vez.systemtests.harness.Folders;
import dev.vez.systemtests.harness.TestClient;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** {@code vez store}: checks a damaged data folder and saves what is left of it. */
@Timeout(180)
@Tag("ci")
@ExpectErrors("DamagedStoreException")
final class SalvageIT {

  @RegisterExtension static final Brokers brokers = new Brokers();

  private static Path filled;
  private static KnownMessages known;

  @TempDir private Path folder;
  private Path data;

  @BeforeAll
  static void fill() {
    try (Broker broker = brokers.start()) {
      known = KnownMessages.fill(broker.client());
      filled = broker.dataFolder();
    }
  }

  @BeforeEach
  void copy() {
    data = folder.resolve("data");
    DataFolders.copy(filled, data);
  }

  @Test
  void shouldSalvageEverythingFromAnIntactFolder() {
    assertThat(vez("check")).isEqualTo(new Invocation(0, "The store is intact\n", ""));

    assertThat(salvage()).contains("Salvaged everything");

    assertThat(missingIn(folder.resolve("new"))).isEmpty();
  }

  @Test
  void shouldKeepTheOrderOfLanes() {
    withBroker(
        data,
        client -> {
          client.vez().declareQueue("lanes");
          for (String event : List.of("a1", "a2", "a3", "b1")) {
            client.vez().publish(Message.of("lanes", event).lane(event.substring(0, 1)));
          }
        });

    salvage();

    withBroker(
        folder.resolve("new"),
        client ->
            assertThat(client.take("lanes", 4))
                .extracting(Job::text)
                .containsExactly("a1", "b1", "a2", "a3"));
  }

  @Test
  void shouldKeepIdempotencyKeysNextToRetryKeys() {
    Message keyed = Message.of("keys", "once").idempotencyKey("key");
    withBroker(
        data,
        client -> {
          client.vez().declareQueue("keys");
          client.vez().publishAll(List.of(Message.of("keys", "plain"), keyed));
        });

    assertThat(salvage()).contains("Salvaged everything");

    withBroker(
        folder.resolve("new"),
        client ->
            assertThat(client.vez().publish(keyed).status()).isEqualTo(Published.Status.DUPLICATE));
  }

  @Test
  void shouldNotReviveTheIdempotencyKeysOfAResetQueue() {
    Message keyed = Message.of("keys", "once").idempotencyKey("key");
    withBroker(
        data,
        client -> {
          client.vez().declareQueue("keys");
          client.vez().publish(keyed);
          join(
              client.call(
                  VezAdminGrpc.getPurgeMessagesMethod(),
                  PurgeMessagesRequest.newBuilder().setQueue("keys").setReset(true).build()));
        });

    assertThat(salvage()).contains("Salvaged everything");

    withBroker(
        folder.resolve("new"),
        client ->
            assertThat(client.vez().publish(keyed).status()).isEqualTo(Published.Status.CREATED));
  }

  @Test
  void shouldKeepThePausesAndTokensOfLanesAndTenants() {
    withBroker(
        data,
        client -> {
          VezClient vez = client.vez();
          vez.declareQueue("lanes", Settings.of().perLane(LaneLimits.of().rate(0.001)));
          vez.declareTenant("lanes", "limited", Settings.of().rate(0.001));
          vez.publishAll(List.of(inLane("used"), Message.of("lanes", 1).tenant("limited")));
          client.take("lanes", 2);
          for (String lane : List.of("paused", "empty")) {
            join(
                client.call(
                    VezAdminGrpc.getPauseMethod(),
                    PauseRequest.newBuilder()
                        .setQueue("lanes")
                        .setTenant("acme")
                        .setLane(lane)
                        .setDurationMs(3_600_000)
                        .build()));
          }
          vez.publishAll(List.of(inLane("paused")));
        });

    salvage();

    withBroker(
        folder.resolve("new"),
        client -> {
          client
              .vez()
              .publishAll(
                  List.of(
                      inLane("used"),
                      inLane("empty"),
                      Message.of("lanes", 1).tenant("limited"),
                      inLane("open")));
          assertThat(client.take("lanes", 1)).extracting(Job::lane).containsExactly("open");
          assertThat(
                  join(client.call(
                          VezAdminGrpc.getListLanesMethod(),
                          ListLanesRequest.newBuilder()
                              .setQueue("lanes")
                              .setTenant("acme")
                              .build()))
                      .getLanesList())
              .extracting(LaneStatus::getLane, LaneStatus::getReason)
              .contains(
                  tuple("empty", WaitReason.WAIT_REASON_LANE_PAUSED),
                  tuple("paused", WaitReason.WAIT_REASON_LANE_PAUSED),
                  tuple("used", WaitReason.WAIT_REASON_LANE_RATE));
          assertThat(explain(client, "lanes", "limited").getReason())
              .isEqualTo(WaitReason.WAIT_REASON_TENANT_RATE);
        });
  }

  private static Message inLane(String lane) {
    return Message.of("lanes", 1).tenant("acme").lane(lane);
  }

  @Test
  void shouldKeepTheWeightOfATenantThatHasOnlyLanes() {
    withBroker(
        data,
        client -> {
          client
              .vez()
              .declareQueue(
                  "lanes",
                  Settings.of().onEnqueue("function on_enqueue(msg) return { weight = 7 } end"));
          client.vez().publishAll(List.of(inLane("a")));
        });

    salvage();

    withBroker(
        folder.resolve("new"),
        client -> assertThat(explain(client, "lanes", "acme").getWeight()).isEqualTo(7));
  }

  @Test
  void shouldKeepSchedulesBatchesAndResults() {
    Duration day = Duration.ofDays(1);
    withBroker(
        data,
        client -> {
          VezClient vez = client.vez();
          vez.declareQueue("jobs");
          vez.publishAll(List.of(Message.of("jobs", 1).uniqueKey("done").keep(day)));
          try (var _ = vez.consume("jobs", 1, JobHandler.returning(_ -> 42))) {
            assertThat(vez.lookup("jobs", "", "done", Duration.ofMinutes(1)).result(Integer.class))
                .hasValue(42);
          }
          vez.publishAll(List.of(Message.of("jobs", 1).uniqueKey("daily").every(day)));
          vez.batch(
              Message.of("jobs", 1).uniqueKey("follow-up"),
              batch -> batch.publish(Message.of("jobs", 2)));
        });

    assertThat(salvage()).contains("Salvaged everything");

    withBroker(
        folder.resolve("new"),
        client -> {
          VezClient vez = client.vez();
          assertThat(vez.lookup("jobs", "", "done").result(Integer.class)).hasValue(42);
          assertThat(vez.lookup("jobs", "", "daily").every()).isEqualTo(day);
          assertThat(vez.lookup("jobs", "", "follow-up").counts())
              .hasValue(new Counts(1, 0, 0, 0, false));
          assertThat(client.take("jobs", 2))
              .extracting(Job::counts)
              .containsExactly(Optional.empty(), Optional.of(new Counts(0, 1, 0, 0, true)));
        });
  }

  @Test
  void shouldKeepHandlesAndCancelledBatches() {
    List<Published> handles = new ArrayList<>();
    withBroker(
        data,
        client -> {
          VezClient vez = client.vez();
          vez.declareQueue("jobs");
          Published batch =
              vez.batch(
                  Message.of("jobs", "follow-up"),
                  members -> members.publish(Message.of("jobs", "member")));
          assertThat(vez.cancel(batch)).isEqualTo(CancelResult.CANCELLED);
          handles.add(vez.publish(Message.of("jobs", "cancelled later").handle(true)));
          vez.publish(Message.of("jobs", "last").type("report"));
        });

    assertThat(salvage()).contains("Salvaged everything");

    withBroker(
        folder.resolve("new"),
        client -> {
          assertThat(client.vez().cancel(handles.getFirst())).isEqualTo(CancelResult.CANCELLED);
          assertThat(client.take("jobs", 1))
              .extracting(Job::text, Job::type)
              .containsExactly(tuple("last", "report"));
        });
  }

  @Test
  void shouldTellTheJobsOfOneKeyApart() {
    Duration hour = Duration.ofHours(1);
    List<Published> versions = new ArrayList<>();
    withBroker(
        data,
        client -> {
          VezClient vez = client.vez();
          vez.declareQueue("jobs", Settings.of().visibilityTimeout(hour));
          vez.publish(replacing("free", "replaced").keep(hour));
          vez.cancel(vez.publish(replacing("free", "cancelled")));
          versions.add(vez.publish(replacing("doc", "replaced").keep(hour)));
          versions.add(vez.publish(replacing("doc", "running").keep(hour)));
          assertThat(receive(client, 20_000)).hasSize(1);
          versions.add(vez.publish(replacing("doc", "blocked")));
          assertThat(receive(client, 0)).isEmpty();
        });

    assertThat(salvage()).contains("Salvaged everything");

    withBroker(
        folder.resolve("new"),
        client -> {
          VezClient vez = client.vez();
          assertThat(versions)
              .as("a salvage ends all leases")
              .map(job -> vez.lookup(job).state())
              .containsExactly(
                  JobStatus.State.REPLACED, JobStatus.State.REPLACED, JobStatus.State.PENDING);
          assertThat(vez.lookup("jobs", "", "doc").state()).isEqualTo(JobStatus.State.PENDING);
          assertThat(vez.lookup("jobs", "", "free").state()).isEqualTo(JobStatus.State.UNKNOWN);
          assertThat(client.take("jobs", 1)).extracting(Job::text).containsExactly("blocked");
        });
  }

  private static Message replacing(String key, String text) {
    return Message.of("jobs", text).uniqueKey(key).onConflict(OnConflict.REPLACE);
  }

  private static List<Delivery> receive(TestClient client, int waitMillis) {
    var request = ReceiveRequest.newBuilder().setQueue("jobs").setWaitMs(waitMillis).build();
    return join(client.call(VezServiceGrpc.getReceiveMethod(), request)).getDeliveriesList();
  }

  private static TenantStatus explain(TestClient client, String queue, String tenant) {
    return join(client.call(
            VezAdminGrpc.getExplainMethod(),
            ExplainRequest.newBuilder().setQueue(queue).setTenant(tenant).build()))
        .getTenants(0);
  }

  private static void withBroker(Path dataFolder, Consumer<TestClient> action) {
    try (Broker broker = brokers.at(dataFolder).start()) {
      action.accept(broker.client());
    }
  }

  @Test
  void shouldSalvageTheRestIfTheFileWithMostPayloadsIsMissing() {
    List<Path> tables = tables();
    Folders.delete(tables.getFirst());
    assertRefused(tables.getFirst());

    String output = salvage();

    List<String> missing = missingIn(folder.resolve("new"));
    assertThat(missing).isNotEmpty();
    assertThat(output)
        .contains(missing)
        .contains("Lost file " + tables.getFirst().getFileName(), "Salvaged the rest");
  }

  @Test
  void shouldSalvageTheRestIfAFileIsTruncated() throws IOException {
    Path table = tables().getFirst();
    try (RandomAccessFile file = new RandomAccessFile(table.toFile(), "rw")) {
      file.setLength(file.length() / 2);
    }
    assertRefused(table);

    assertThat(salvage()).contains("Lost message");

    assertThat(missingIn(folder.resolve("new"))).isNotEmpty();
  }

  /** Each bit is in a block with payloads, or in one with keys and IDs. */
  @ParameterizedTest
  @CsvSource({"0, 1000", "0, 300000", "0, 700000", "1, 500", "1, 9000"})
  void shouldSalvageTheRestIfABitHasFlipped(int table, int position) {
    DataFolders.flipBit(tables().get(table), position);
    assertRefused(tables().get(table));

    String output = salvage();

    List<String> missing = missingIn(folder.resolve("new"));
    assertThat(missing).isNotEmpty();
    assertThat(output.lines().filter(line -> line.startsWith("Lost"))).hasSameSizeAs(missing);
  }

  @Test
  void shouldReportEntriesThatAreLostWithTheEndOfTheLog() throws IOException {
    Path killed = folder.resolve("killed");
    try (Broker broker = brokers.at(data).start()) {
      join(broker.client().setConfig("only", "in the log"));
      DataFolders.copy(data, killed);
    }
    data = killed;
    for (Path file : DataFolders.files(data)) {
      if (file.toString().endsWith(".log")) {
        Files.write(data.resolve(file), new byte[0]);
      }
    }

    assertThat(salvage())
        .containsPattern("Lost the last \\d+ log entries")
        .contains("Salvaged the rest", "complete up to");
  }

  @Test
  void shouldLeaveNoEmptyBrokerIfNothingCanBeSalvaged() throws IOException {
    Path intact = folder.resolve("intact");
    DataFolders.copy(data, intact);
    DataFolders.files(data).stream()
        .filter(file -> file.getFileName().toString().startsWith("MANIFEST-"))
        .map(data::resolve)
        .forEach(Folders::delete);
    Path salvaged = folder.resolve("new");
    Files.createDirectories(salvaged.resolve("lost+found"));

    assertThat(vez("salvage", "--to", salvaged.toString()).err())
        .contains("nothing could be salvaged");

    assertThatThrownBy(() -> missingIn(salvaged)).hasMessageContaining("is incomplete");
    data = intact;
    salvage();
    assertThat(missingIn(salvaged)).isEmpty();
  }

  private void assertRefused(Path table) {
    String name = table.getFileName().toString();
    assertThat(vez("check").err()).contains(name);
    assertThatThrownBy(() -> brokers.at(data).start())
        .isInstanceOf(StartFailure.class)
        .hasMessageContaining(name)
        .hasMessageContaining("vez store salvage");
  }

  private String salvage() {
    Invocation salvaged = vez("salvage", "--to", folder.resolve("new").toString());
    assertThat(salvaged.err()).isEmpty();
    assertThat(salvaged.code()).isZero();
    return salvaged.out();
  }

  private List<String> missingIn(Path salvaged) {
    try (Broker broker = brokers.at(salvaged).start()) {
      return known.missing(broker.client());
    }
  }

  private List<Path> tables() {
    return DataFolders.tables(data);
  }

  private Invocation vez(String command, String... more) {
    return Invocation.of(
        Stream.concat(Stream.of("store", command, "--data-dir", data.toString()), Stream.of(more))
            .toArray(String[]::new));
  }
}
