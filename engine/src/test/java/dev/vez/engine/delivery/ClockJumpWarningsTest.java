package dev.vez.engine.delivery;

import static org.assertj.core.api.Assertions.assertThat;

import dev.vez.domain.config.GroupSettings;
import dev.vez.engine.TestNode;
import dev.vez.ports.api.PublishInput;
import dev.vez.ports.delivery.PublishOptions;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ClockJumpWarningsTest {

  private final PrintStream out = System.out;
  private final ByteArrayOutputStream log = new ByteArrayOutputStream();
  private final TestNode node = TestNode.withQueue("mail");

  /** logback-test.xml sends the log to standard output. */
  @BeforeEach
  void listen() {
    System.setOut(new PrintStream(log, true, StandardCharsets.UTF_8));
  }

  @AfterEach
  void stopListening() {
    System.setOut(out);
  }

  @Test
  void shouldWarnWithTheElapsedTimeAndAllExpiredMessages() {
    int messages = 3 * GroupSettings.DEFAULT.expiriesPerEntryMax();
    for (int i = 0; i < messages; i++) {
      node.accepted(node.publish("mail", expiringAfter(Duration.ofHours(1)), 1));
    }

    assertThat(restartWithClockAhead(Duration.ofMinutes(125)))
        .singleElement()
        .asString()
        .startsWith("WARN ClockJumpWarnings: The last log entry is 2 h 5 min old")
        .contains(" " + messages + " messages have expired");
  }

  @Test
  void shouldWarnIfAnExpiredMessageWaitsBehindAnother() {
    node.accepted(node.publish("mail", expiringAfter(Duration.ofDays(1)), 1));
    node.accepted(node.publish("mail", expiringAfter(Duration.ofHours(1)), 1));

    assertThat(restartWithClockAhead(Duration.ofHours(2)))
        .singleElement()
        .asString()
        .startsWith("WARN ClockJumpWarnings: The last log entry is 2 h 0 min old")
        .contains("more may expire");
  }

  @Test
  void shouldOnlyInformIfThereAreNoMessages() {
    assertThat(restartWithClockAhead(Duration.ofHours(2)))
        .singleElement()
        .asString()
        .startsWith("INFO ClockJumpWarnings: The last log entry is 2 h 0 min old");
  }

  @Test
  void shouldWarnOfAClockThatIsBehind() {
    assertThat(restartWithClockAhead(Duration.ofSeconds(-7_230)))
        .singleElement()
        .asString()
        .startsWith("WARN ClockJumpWarnings: This machine's clock is 2 h 0 min behind");
  }

  @Test
  void shouldLogNothingAfterAnOrdinaryRestart() {
    assertThat(restartWithClockAhead(Duration.ofSeconds(30))).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(ints = {-10, 10})
  void shouldNotReportAStepWhileRunningAsDowntime(int hours) {
    node.process().jumpWallClock(Duration.ofHours(hours).toMillis());
    node.scheduler.advanceMillis(2_000);

    assertThat(restartWithClockAhead(Duration.ofHours(hours))).isEmpty();
  }

  private List<String> restartWithClockAhead(Duration ahead) {
    node.stop();
    node.replaceProcess();
    node.process().jumpWallClock(ahead.toMillis());
    node.start();
    node.scheduler.advanceMillis(1_000);
    return log.toString(StandardCharsets.UTF_8).lines().toList();
  }

  private static PublishInput.Message expiringAfter(Duration ttl) {
    return new PublishInput.Message(
        TestNode.message(Map.of(), TestNode.bytes("a")).content(),
        "",
        new PublishOptions(0, ttl.toMillis(), "", 0));
  }
}
