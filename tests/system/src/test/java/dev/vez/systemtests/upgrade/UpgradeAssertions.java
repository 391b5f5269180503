package dev.vez.systemtests.upgrade;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.vez.client.Message;
import dev.vez.client.VezClient;
import dev.vez.client.VezException;
import dev.vez.domain.statemachine.MachineVersion;
import dev.vez.systemtests.harness.Broker;
import dev.vez.systemtests.harness.BrokerProcess;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalTime;
import java.time.ZoneOffset;
import java.util.List;
import java.util.stream.Stream;

/** What must hold before and after the machine version is raised. */
final class UpgradeAssertions {

  private UpgradeAssertions() {}

  /** Holds whether the leader is old or new. */
  static void assertNewFeaturesRejected(VezClient client, String queue) {
    assertThatThrownBy(() -> client.publish(withJitter(queue)))
        .isInstanceOf(VezException.class)
        .hasMessageContainingAll("upgrade", "all nodes");
    assertThatThrownBy(() -> client.declareSchedules(queue, List.of(withJitter(queue))))
        .hasMessageContainingAll("upgrade", "all nodes");
    assertThatThrownBy(() -> client.publish(onLastDay(queue)))
        .hasMessageFindingMatch("upgrade all nodes|\"L\" in the day of month");
    assertThat(client.lookup(queue, "", "spread").nextRun()).isEmpty();
  }

  static void assertNewFeaturesWork(VezClient client, String queue) {
    Instant lastDay = client.lookup(client.publish(onLastDay(queue))).nextRun().orElseThrow();
    assertThat(lastDay.atZone(ZoneOffset.UTC).plusDays(1).getDayOfMonth()).isOne();

    Instant spread = client.lookup(client.publish(withJitter(queue))).nextRun().orElseThrow();
    assertThat(spread.atZone(ZoneOffset.UTC).toLocalTime())
        .isStrictlyBetween(LocalTime.of(9, 0), LocalTime.of(10, 0));
  }

  /** Checks that a broker exits because of its version, without touching any file. */
  static void assertStartRefused(Broker broker) {
    List<String> before = filesIn(broker.dataFolder());
    BrokerProcess refused = broker.launch().process();
    assertThat(refused.awaitExit()).isOne();
    assertThat(refused.output())
        .contains("with machine version " + MachineVersion.NEWEST, "[machine version 1]");
    assertThat(filesIn(broker.dataFolder())).isEqualTo(before);
  }

  private static List<String> filesIn(Path folder) {
    try (Stream<Path> files = Files.walk(folder)) {
      return files
          .sorted()
          .map(Path::toFile)
          .map(file -> file + " " + file.length() + " " + file.lastModified())
          .toList();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static Message withJitter(String queue) {
    return Message.of(queue, "")
        .uniqueKey("spread")
        .cron("0 9 * * *", ZoneOffset.UTC)
        .jitter(Duration.ofHours(1));
  }

  private static Message onLastDay(String queue) {
    return Message.of(queue, "").uniqueKey("monthly").cron("0 9 L * *", ZoneOffset.UTC);
  }
}
