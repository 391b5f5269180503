package dev.vez.systemtests.upgrade;

import static dev.vez.systemtests.harness.Release.BASELINE;
import static dev.vez.systemtests.harness.Release.CURRENT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.vez.client.ClientOptions;
import dev.vez.client.Message;
import dev.vez.client.Published;
import dev.vez.client.VezClient;
import dev.vez.domain.statemachine.MachineVersion;
import dev.vez.systemtests.harness.Attempts;
import dev.vez.systemtests.harness.Broker;
import dev.vez.systemtests.harness.Drain;
import dev.vez.systemtests.harness.Release;
import dev.vez.systemtests.harness.TestClient;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Passes the data folders and backups of a standalone broker between the baseline and this build.
 */
@Tag("baseline")
final class BaselineDataIT {

  private static final Duration LIMIT = Duration.ofMinutes(2);

  /** One is in the group {@code default}, and one in a named group. */
  private static final List<String> QUEUES = List.of("mail", "billing");

  @TempDir private Path folder;

  @Test
  void shouldReadTheDataAndBackupsOfTheBaselineAndRefuseALateDowngrade() {
    try (Broker broker = start(BASELINE, "data")) {
      fill(broker);
      backUp(BASELINE, broker, "old-backup");
    }
    try (Broker broker = start(CURRENT, "data");
        TestClient client = connect(broker)) {
      assertComplete(broker);
      QUEUES.forEach(queue -> UpgradeAssertions.assertNewFeaturesWork(client.vez(), queue));
      backUp(BASELINE, broker, "new-backup");
    }

    UpgradeAssertions.assertStartRefused(prepare(BASELINE, "data"));
    assertThatThrownBy(() -> restore(BASELINE, "new-backup", "refused"))
        .hasMessageContaining("with machine version " + MachineVersion.NEWEST);

    restore(CURRENT, "old-backup", "restored");
    try (Broker broker = start(CURRENT, "restored")) {
      assertComplete(broker);
    }
  }

  @Test
  void shouldWriteDataAndBackupsForTheBaselineWhileTheUpgradeIsHeld() {
    try (Broker broker = start(BASELINE, "data")) {
      CURRENT.run("config set upgrade.hold true --addr " + broker.address());
    }
    try (Broker broker = start(CURRENT, "data");
        TestClient client = connect(broker)) {
      fill(broker);
      QUEUES.forEach(queue -> UpgradeAssertions.assertNewFeaturesRejected(client.vez(), queue));
      assertThat(broker.process().output()).contains("is held: a rollback is possible");
      backUp(CURRENT, broker, "backup");
    }

    restore(BASELINE, "backup", "restored");
    for (String data : List.of("data", "restored")) {
      try (Broker broker = start(BASELINE, data)) {
        assertComplete(broker);
      }
    }
  }

  private static void fill(Broker broker) {
    CURRENT.run("group create billing --queues billing --addr " + broker.address());
    try (TestClient connection = connect(broker)) {
      VezClient client = connection.vez();
      for (String queue : QUEUES) {
        client.declareQueue(queue);
        client.publish(once(queue));
        client.publish(Message.of(queue, "first").lane("order"));
        client.publish(Message.of(queue, "second").lane("order"));
        client.publish(Message.of(queue, "").uniqueKey("later").delay(Duration.ofDays(1)));
        client.publish(Message.of(queue, "").uniqueKey("daily").every(Duration.ofDays(1)));
        client.batch(
            Message.of(queue, "follow-up"), batch -> batch.publish(Message.of(queue, "member")));
      }
    }
  }

  /** Consumes what {@link #fill} has published. */
  private static void assertComplete(Broker broker) {
    try (TestClient connection = connect(broker)) {
      VezClient client = connection.vez();
      for (String queue : QUEUES) {
        assertThat(client.publish(once(queue)).status()).isEqualTo(Published.Status.DUPLICATE);
        assertThat(client.lookup(queue, "", "daily").nextRun()).isPresent();
        assertThat(client.cancel(queue, "", "later")).hasToString("CANCELLED");
        List<String> jobs = new CopyOnWriteArrayList<>();
        client.consume(queue, 1, job -> jobs.add(job.text()));
        Attempts.until(
            "the jobs of " + queue,
            LIMIT,
            () -> jobs.contains("follow-up") && Drain.depth(connection, queue) == 0);
        assertThat(jobs)
            .containsExactlyInAnyOrder("once", "first", "second", "member", "follow-up")
            .containsSubsequence("first", "second");
      }
    }
  }

  private static Message once(String queue) {
    return Message.of(queue, "once").idempotencyKey("once");
  }

  private void backUp(Release commandLine, Broker broker, String backup) {
    commandLine.run("backup create " + folder.resolve(backup) + " --addr " + broker.address());
  }

  private void restore(Release release, String backup, String data) {
    release.run("backup restore " + folder.resolve(backup) + " --data-dir " + folder.resolve(data));
  }

  private static TestClient connect(Broker broker) {
    return TestClient.of(broker.address(), ClientOptions.DEFAULT.withTimeout(LIMIT));
  }

  private Broker start(Release release, String data) {
    return prepare(release, data).start();
  }

  private Broker prepare(Release release, String data) {
    return Broker.at(folder.resolve(data))
        .asProcess("-Xmx512m")
        .with("groups.max=1")
        .withRelease(release);
  }
}
