package dev.vez.engine;

import static org.assertj.core.api.Assertions.assertThat;

import dev.vez.domain.id.GroupId;
import dev.vez.domain.message.Recurrence;
import dev.vez.domain.queue.QueueStateMachine;
import dev.vez.domain.record.JobDetails;
import dev.vez.engine.standalone.RestoredState;
import dev.vez.ports.api.Lookup;
import dev.vez.ports.api.PublishInput;
import dev.vez.ports.delivery.PublishOptions;
import dev.vez.ports.storage.StateStore;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.ValueSource;

/** Only real downtime counts, not wall-clock steps while the broker was running. */
@ParameterizedClass
@ValueSource(ints = {-10, 10})
class ClockStepTest {

  private static final String QUEUE = "mail";
  private static final long HOUR = 3_600_000;

  private final TestNode node = TestNode.withQueue(QUEUE);
  private final long stepMillis;

  ClockStepTest(int stepHours) {
    stepMillis = stepHours * HOUR;
  }

  @Test
  void shouldNotApplyAStepToMessagesThatWerePublishedAfterIt() {
    node.process().jumpWallClock(stepMillis);
    publishTimedMessages();

    node.crash(_ -> 0);
    restartAfterAnHour(stepMillis);

    assertBothAreDueInAnHour();
  }

  @Test
  void shouldNotApplyAStepOfAnIdleBrokerAfterACrash() {
    publishTimedMessages();
    node.process().jumpWallClock(stepMillis);
    node.scheduler.advanceMillis(1_000);

    node.crash(_ -> 0);
    restartAfterAnHour(stepMillis);

    assertBothAreDueInAnHour();
  }

  @Test
  void shouldNotApplyAStepJustBeforeAShutdown() {
    publishTimedMessages();
    node.process().jumpWallClock(stepMillis);

    node.stop();
    restartAfterAnHour(stepMillis);

    assertBothAreDueInAnHour();
  }

  @Test
  void shouldNotApplyAStepAfterARestore() {
    publishTimedMessages();
    node.process().jumpWallClock(stepMillis);
    node.scheduler.advanceMillis(1_000);
    node.stop();

    // The offset of the new machine says nothing about the old broker.
    node.clockOffset.save(0);
    try (StateStore store = node.disk.open(GroupId.DEFAULT.number())) {
      QueueStateMachine machine = QueueStateMachine.recover(store, Long.MAX_VALUE);
      RestoredState.apply(
          RestoredState.firstEntry(store, machine, TestNode.OPTIONS.initialSettings()),
          machine,
          store,
          node.clockOffset);
    }
    restartAfterAnHour(stepMillis);

    assertBothAreDueInAnHour();
  }

  @Test
  void shouldCountAStepWhileTheBrokerIsDownAsDowntime() {
    node.process().jumpWallClock(stepMillis);
    publishTimedMessages();

    node.stop();
    node.replaceProcess();
    node.process().jumpWallClock(stepMillis + HOUR);
    node.start();

    assertBothAreDueInAnHour();
  }

  @Test
  void shouldNotCountTheCorrectionOfAClockThatWasBehindAtTheStart() {
    node.process().jumpWallClock(stepMillis);
    publishTimedMessages();
    node.stop();
    node.replaceProcess();
    node.process().jumpWallClock(stepMillis - 24 * HOUR);
    node.start();
    node.scheduler.advanceMillis(2_000);

    node.stop();
    restartAfterAnHour(stepMillis);

    assertBothAreDueInAnHour();
  }

  @Test
  void shouldShowTheNextRunOfAnIntervalByTheWallClock() {
    long unset = PublishOptions.UNSET;
    publish(new PublishOptions(unset, unset, "hourly", 0).with(0, Recurrence.every(HOUR)));
    node.process().jumpWallClock(stepMillis);
    long startMillis = node.process().wallMillis();

    node.scheduler.advanceMillis(HOUR + 1_000);

    assertThat(
            node.accepted(node.services().messaging().lookup(new Lookup(QUEUE, "", "hourly", 0)))
                .details())
        .isInstanceOfSatisfying(
            JobDetails.Schedule.class,
            schedule -> assertThat(schedule.plannedMillis()).isEqualTo(startMillis + 2 * HOUR));
  }

  private void publishTimedMessages() {
    publish(new PublishOptions(2 * HOUR, 0, "", 0));
    node.createQueue("codes");
    node.accepted(node.publish("codes", message(new PublishOptions(0, 2 * HOUR, "", 0)), 1));
  }

  private void publish(PublishOptions options) {
    node.accepted(node.publish(QUEUE, message(options), 1));
  }

  private static PublishInput.Message message(PublishOptions options) {
    return new PublishInput.Message(
        TestNode.message(Map.of(), TestNode.bytes("a")).content(), "", options);
  }

  private void restartAfterAnHour(long clockAheadMillis) {
    node.scheduler.advanceMillis(HOUR);
    node.replaceProcess();
    node.process().jumpWallClock(clockAheadMillis);
    node.start();
  }

  private void assertBothAreDueInAnHour() {
    RecordingSink delayed = node.consume(QUEUE, 1);

    node.scheduler.advanceMillis(HOUR - 5_000);
    assertThat(delayed.deliveries()).as("before the end of the delay").isEmpty();
    assertThat(node.summary("codes").depth()).as("before the expiry").isOne();

    node.scheduler.advanceMillis(10_000);
    assertThat(delayed.deliveries()).as("after the delay").hasSize(1);
    assertThat(node.summary("codes").depth()).as("after the expiry").isZero();
  }
}
