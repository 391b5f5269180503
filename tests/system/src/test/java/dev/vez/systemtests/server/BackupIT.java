package dev.vez.systemtests.server;

import static dev.vez.systemtests.server.Answers.join;
import static dev.vez.systemtests.server.BackupSteps.backUp;
import static dev.vez.systemtests.server.BackupSteps.createBackup;
import static dev.vez.systemtests.server.BackupSteps.outputOf;
import static dev.vez.systemtests.server.BackupSteps.restore;
import static dev.vez.systemtests.server.BackupSteps.startWithJobs;
import static dev.vez.systemtests.server.BackupSteps.vez;
import static org.assertj.core.api.Assertions.assertThat;

import dev.vez.cli.Invocation;
import dev.vez.client.CancelResult;
import dev.vez.client.ConsumeOptions;
import dev.vez.client.Consumer;
import dev.vez.client.Message;
import dev.vez.client.Producer;
import dev.vez.ports.runtime.Conditions;
import dev.vez.protos.vez.v1.DeclareRequest;
import dev.vez.protos.vez.v1.SettingsView;
import dev.vez.protos.vez.v1.VezAdminGrpc;
import dev.vez.systemtests.harness.Broker;
import dev.vez.systemtests.harness.Brokers;
import dev.vez.systemtests.harness.Cluster;
import dev.vez.systemtests.harness.Folders;
import dev.vez.systemtests.harness.NewQueue;
import dev.vez.systemtests.harness.TestClient;
import java.io.File;
import java.io.IOException;
import java.math.BigDecimal;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A backup of a running broker contains everything, as of one moment. */
final class BackupIT {

  private static final int BACKLOG = 5_000;

  @RegisterExtension final Brokers brokers = new Brokers();

  @TempDir private Path folder;

  @Test
  @Tag("ci")
  void shouldRestoreEverythingWithRatis() throws IOException {
    shouldRestoreEverythingAsItWas("ratis");
  }

  @ParameterizedTest
  @ValueSource(strings = {"standalone", "jraft"})
  void shouldRestoreEverythingAsItWas(String mode) throws IOException {
    Path backups = folder.resolve("backups");
    CountDownLatch mayEnd = new CountDownLatch(1);
    List<String> leased = new CopyOnWriteArrayList<>();
    Broker old = brokers.start();
    TestClient client = old.client();
    join(client.createQueue(NewQueue.named("jobs")));
    join(client.createQueue(NewQueue.named("reminders")));
    old.vez("queue set jobs --tenant-concurrency 7");
    assertOverrideSurvivesADeployment(client);
    schedule(client, "tomorrow", Duration.ofDays(1));
    schedule(client, "soon", Duration.ofSeconds(2));
    Jobs.enqueue(client, 0, 100);
    assertThat(Jobs.consume(client, 30)).isEqualTo(Jobs.numbers(0, 30));
    try (Consumer _ =
        client.subscribe(
            "jobs",
            ConsumeOptions.DEFAULT.withConcurrency(1).withPrefetch(1),
            job -> {
              leased.add(job.text());
              mayEnd.await();
            })) {
      Conditions.await(() -> leased.size() == 1);
      assertThat(outputOf(createBackup(old, backups))).startsWith("Created backup ");
      mayEnd.countDown();
    }
    Jobs.enqueue(client, 100, 50);
    old.stop();

    Broker restored =
        mode.equals("standalone")
            ? brokers.create()
            : brokers.cluster(1).with("cluster.consensus=" + mode).node(1);
    outputOf(restore(backups, restored.dataFolder()));
    checkRestored(restored.start());
  }

  private void checkRestored(Broker broker) throws IOException {
    TestClient client = broker.client();
    assertThat(join(client.listQueues()).getQueuesList()).hasSize(4);
    assertThat(broker.vez("queue show jobs")).containsPattern("tenant-concurrency +7 ");
    assertOverrideSurvivesADeployment(client);
    // Also the message on which somebody was working, in its place.
    assertThat(Jobs.consume(client, 70)).isEqualTo(Jobs.numbers(30, 70));
    assertThat(join(client.queueStats("jobs")).getDepth()).isZero();
    checkSchedule(client);

    // No lease of the old broker can be equal to a new one, as both contain the log index.
    backUp(broker, folder.resolve("later"));
    assertThat(logIndexIn(folder.resolve("later"))).isGreaterThan(1L << 40);
  }

  private static void schedule(TestClient client, String name, Duration delay) {
    try (Producer producer = client.producer()) {
      join(producer.send(Message.of("reminders", name).uniqueKey(name).delay(delay)));
    }
  }

  private static void checkSchedule(TestClient client) {
    List<String> delivered = new CopyOnWriteArrayList<>();
    try (Consumer _ =
        client.subscribe(
            "reminders", ConsumeOptions.DEFAULT, reminder -> delivered.add(reminder.text()))) {
      Conditions.await(() -> !delivered.isEmpty());
    }
    assertThat(delivered).containsExactly("soon");
    assertThat(client.vez().cancel("reminders", "tomorrow")).isEqualTo(CancelResult.CANCELLED);
  }

  @Test
  @Tag("clusters")
  void shouldRestoreWhatWasAcceptedBeforeTheBackupOfALostCluster() {
    Path backups = folder.resolve("backups");
    Cluster cluster = brokers.cluster(3).asProcesses("-Xmx512m").start();
    Broker leader = cluster.awaitLeader();
    Broker other = cluster.others(leader.node()).getFirst();
    join(leader.client().createQueue(NewQueue.named("jobs")));

    JobLoad load = new JobLoad(cluster.connect(), BACKLOG);
    long beganNanos;
    long endedNanos;
    try (load) {
      Conditions.await(() -> load.accepted.size() >= BACKLOG);
      CompletableFuture<Invocation> interrupted = backUpSlowly(other, backups);
      Conditions.await(() -> bytesIn(backups) > 0);
      leader.kill();
      assertThat(join(interrupted).code()).as("continues with the new leader").isZero();
      assertThat(vez("backup", "verify", backups))
          .isEqualTo(new Invocation(0, "1 backup is intact\n", ""));
      Folders.delete(backups);
      cluster.awaitLeader();

      beganNanos = System.nanoTime();
      CompletableFuture<Invocation> created = backUpSlowly(other, backups);
      while (!created.isDone()) {
        // If the command were killed now, this is what it would leave.
        assertThat(vez("backup", "verify", backups).err())
            .matches("|Error: there is no backup in .*\n");
      }
      assertThat(join(created).err()).isEmpty();
      endedNanos = System.nanoTime();
      int acked = load.acked.size();
      Conditions.await(() -> load.acked.size() > acked + 100);
      cluster.others(leader.node()).forEach(Broker::kill);
    }

    Broker restored = brokers.create();
    outputOf(restore(backups, restored.dataFolder()));
    List<Integer> restoredJobs = JobLoad.drain(restored.start().client());
    assertThat(restoredJobs).doesNotHaveDuplicates();
    Set<Integer> jobs = new HashSet<>(restoredJobs);
    for (Map.Entry<Integer, Long> sent : load.sent.entrySet()) {
      int job = sent.getKey();
      if (sent.getValue() > endedNanos || isBefore(beganNanos, load.acked.get(job))) {
        assertThat(jobs).doesNotContain(job);
      } else if (isBefore(beganNanos, load.accepted.get(job))
          && !isBefore(endedNanos, load.ackSent.get(job))) {
        assertThat(jobs).contains(job);
      }
    }
  }

  @Test
  void shouldCopyOnlyWhatHasChanged() throws IOException {
    Path backups = folder.resolve("backups");
    Broker broker = startWithJobs(brokers.create(), 1_000);
    backUp(broker, backups);
    long first = bytesIn(backups);
    backUp(broker, backups);

    assertThat(bytesIn(backups) - first).isLessThan(first / 2);
    List<String> both = list(backups);
    assertThat(both).hasSize(2);

    assertThat(vez("backup", "delete", backups, both.getFirst()).code()).isZero();
    assertThat(vez("backup", "verify", backups))
        .isEqualTo(new Invocation(0, "1 backup is intact\n", ""));
  }

  @Test
  void shouldKeepTheLatestBackupsAndThoseOfALostBroker() {
    Path backups = folder.resolve("backups");
    backUp(brokers.start(), backups);
    List<String> created = new ArrayList<>(list(backups));
    Broker empty = brokers.start();
    for (int i = 0; i < 3; i++) {
      empty.invoke("backup", "create", backups, "--keep=2");
      created.add(list(backups).getLast());
    }

    assertThat(list(backups)).containsExactly(created.get(0), created.get(2), created.get(3));
    assertThat(vez("backup", "verify", backups).code()).isZero();
  }

  @Test
  void shouldContinueAnInterruptedBackup() throws IOException {
    Path backups = folder.resolve("backups");
    Broker broker = startWithJobs(brokers.create(), 10);
    backUp(broker, backups);
    // As if the command had ended before it wrote the manifest.
    Files.delete(filesIn(backups, ".manifest").getFirst());
    List<Path> tables = filesIn(backups, ".sst");
    Files.setLastModifiedTime(tables.getFirst(), FileTime.from(Instant.EPOCH));
    backUp(broker, backups);

    assertThat(Files.readString(filesIn(backups, ".manifest").getFirst()))
        .contains(tables.getFirst().getFileName().toString());
    assertThat(Files.getLastModifiedTime(tables.getFirst()).toInstant()).isEqualTo(Instant.EPOCH);
    assertThat(vez("backup", "verify", backups).out()).isEqualTo("1 backup is intact\n");
  }

  @Test
  void shouldDeleteWhatInterruptedBackupsHaveLeft() throws IOException {
    Path backups = folder.resolve("backups");
    backUp(brokers.start(), backups);
    List<Path> left = new ArrayList<>();
    for (String name :
        List.of(
            "1790000000000000001-000012.sst",
            "1790000000000000002-000013.sst.part",
            "1790000000000-MANIFEST-000005")) {
      left.add(Files.createFile(backups.resolve(name)));
      Files.setLastModifiedTime(left.getLast(), FileTime.from(Instant.EPOCH));
    }
    Path running = Files.createFile(backups.resolve("1790000000000000003-000014.sst"));
    List<Path> kept = new ArrayList<>(List.of(running));
    for (String foreign :
        List.of("2026-photo.jpg", "2026-12.log", "20261223-081500.log", "20261223081500-1.log")) {
      kept.add(Files.createFile(backups.resolve(foreign)));
      Files.setLastModifiedTime(kept.getLast(), FileTime.from(Instant.EPOCH));
    }
    Invocation deleted = vez("backup", "delete", backups, list(backups).getFirst());

    assertThat(deleted.err()).isEmpty();
    assertThat(filesIn(backups, "")).containsExactlyInAnyOrderElementsOf(kept);
  }

  @Test
  void shouldReportTheTimeOfTheLatestBackup() throws IOException, InterruptedException {
    long before = Instant.now().getEpochSecond();
    Broker broker = brokers.create().withHttp().start();
    assertThat(latestBackup(broker)).isEmpty();
    backUp(broker, folder.resolve("backups"));

    broker.start();

    assertThat(latestBackup(broker))
        .hasValueSatisfying(
            seconds -> assertThat(seconds).isBetween(before, Instant.now().getEpochSecond()));
  }

  private static Optional<Long> latestBackup(Broker broker)
      throws IOException, InterruptedException {
    try (HttpClient http = HttpClient.newHttpClient()) {
      URI page = URI.create(broker.httpUrl() + "/metrics");
      return Pattern.compile("(?m)^vez_backup_latest_timestamp_seconds\\{.*} (.+)$")
          .matcher(
              http.send(HttpRequest.newBuilder(page).build(), HttpResponse.BodyHandlers.ofString())
                  .body())
          .results()
          .map(sample -> new BigDecimal(sample.group(1)).longValueExact())
          .findAny();
    }
  }

  /** Fifty processes declare a higher limit than the operator has set. */
  private static void assertOverrideSurvivesADeployment(TestClient client) {
    DeclareRequest.Builder request = DeclareRequest.newBuilder();
    request.getTargetBuilder().setQueue("jobs");
    request.getSettingsBuilder().getPerTenantBuilder().setConcurrency(20);

    assertThat(
            Stream.generate(() -> client.call(VezAdminGrpc.getDeclareMethod(), request.build()))
                .limit(50)
                .toList())
        .allSatisfy(
            call -> {
              SettingsView view = join(call);
              assertThat(view.getEffective().getPerTenant().getConcurrency()).isEqualTo(7);
              assertThat(view.getHiddenList()).containsExactly("per_tenant.concurrency");
            });
  }

  private static boolean isBefore(long nanos, @Nullable Long event) {
    return event != null && event < nanos;
  }

  /** Starts a backup that takes some seconds. */
  private static CompletableFuture<Invocation> backUpSlowly(Broker node, Path backups) {
    return CompletableFuture.supplyAsync(
        () -> node.invoke("backup", "create", backups, "--rate=1"));
  }

  private static List<String> list(Path backups) {
    return vez("backup", "list", backups)
        .out()
        .lines()
        .skip(1)
        .map(line -> line.substring(0, line.indexOf(' ')))
        .toList();
  }

  private static long logIndexIn(Path backups) throws IOException {
    String manifest = Files.readString(filesIn(backups, ".manifest").getFirst());
    return Long.parseLong(manifest.replaceFirst("(?s).*\nlog-index (\\d+)\n.*", "$1"));
  }

  private static List<Path> filesIn(Path backups, String end) throws IOException {
    try (Stream<Path> files = Files.list(backups)) {
      return files.filter(file -> file.toString().endsWith(end)).toList();
    }
  }

  private static long bytesIn(Path backups) {
    File[] files = backups.toFile().listFiles();
    return files == null ? 0 : Arrays.stream(files).mapToLong(File::length).sum();
  }
}
