package dev.vez.domain.queue;

import static dev.vez.domain.queue.GroupFixture.DEAD_LETTERS;
import static dev.vez.domain.queue.GroupFixture.QUEUE;
import static dev.vez.domain.queue.GroupFixture.SECOND;
import static dev.vez.domain.queue.GroupFixture.ack;
import static dev.vez.domain.queue.GroupFixture.each;
import static dev.vez.domain.queue.GroupFixture.nack;
import static org.assertj.core.api.Assertions.assertThat;

import dev.vez.domain.command.AckMessages;
import dev.vez.domain.command.CancelMessages;
import dev.vez.domain.command.Command;
import dev.vez.domain.command.CommandOutcome;
import dev.vez.domain.command.ExtendLease;
import dev.vez.domain.command.FailLeases;
import dev.vez.domain.command.KeepLeases;
import dev.vez.domain.command.NackVerdict;
import dev.vez.domain.command.PublishMessages;
import dev.vez.domain.command.ReleaseLeases;
import dev.vez.domain.command.StartSweep;
import dev.vez.domain.command.StopJob;
import dev.vez.domain.command.Tick;
import dev.vez.domain.config.GroupSettings;
import dev.vez.domain.effect.Deliver;
import dev.vez.domain.effect.Effect;
import dev.vez.domain.effect.MessagesDropped;
import dev.vez.domain.effect.StoppedAttemptFailed;
import dev.vez.domain.effect.SweepFinished;
import dev.vez.domain.id.QueueId;
import dev.vez.domain.message.FailedAttempt;
import dev.vez.domain.message.LeasedMessage;
import dev.vez.domain.message.Publication;
import dev.vez.domain.record.LeaseRecord;
import dev.vez.domain.record.PayloadRecord;
import dev.vez.domain.record.SweepTask;
import dev.vez.domain.record.UniqueKeyRecord;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Stopping and cancelling running jobs. The state machine is recovered after every entry. */
class StoppedJobsTest {

  private static final long HOUR_MILLIS = 3_600_000;
  private static final StartSweep CANCEL_ALL =
      new StartSweep(QUEUE, SweepTask.Purge.cancelling("a"));

  /** An entry continues a cancellation with 4 messages, and 2 attempts make a dead letter. */
  private final GroupFixture group =
      GroupFixture.withDeadLetters(new GroupSettings(1, 1_000, 1_000, 1_000, 100, 4, 2));

  /** The ways to stop a job. */
  enum Stop {
    CANCEL,
    CANCEL_ALL,
    STOP_AND_DROP,
    STOP
  }

  @ParameterizedTest
  @EnumSource
  void shouldTellTheWorkerAndStillAcceptItsAck(Stop stop) {
    Deliver job = start();
    assertThat(extend(job).isStopped()).isFalse();
    group.apply(command(stop, job));

    assertThat(extend(job).isStopped()).isTrue();
    assertThat(group.outcome(ack(job))).isEqualTo(each(new AckMessages.Acked()));
    assertNothingLeft();
  }

  @ParameterizedTest
  @EnumSource
  void shouldEndTheLeaseAfterThirtySecondsWhateverTheWorkerDoes(Stop stop) {
    Deliver job = start();
    extend(job);
    group.apply(command(stop, job));
    long endMicros = group.nowMicros + 30 * SECOND;
    finishCancellation();
    assertThat(group.store.all(LeaseRecord.class).getFirst().deadlineMicros()).isEqualTo(endMicros);

    group.advance(30 * SECOND - 1);
    assertThat(extend(job).deadlineMicros()).isEqualTo(endMicros);
    group.apply(new StopJob(QUEUE, job.message().id(), false));
    group.apply(new KeepLeases(QUEUE, leased(job), HOUR_MILLIS, false));
    group.apply(new KeepLeases(QUEUE, leased(job), HOUR_MILLIS, true));
    group.apply(new FailLeases(QUEUE, leased(job), FailedAttempt.Kind.DISCONNECTED, true));
    assertThat(group.counts().leased()).isEqualTo(1);
    group.advance(1);

    assertThat(group.apply(new Tick()).effects())
        .contains(new StoppedAttemptFailed(QUEUE, job.lease(), FailedAttempt.Kind.EXPIRED, false));
    assertEndedWithoutAck(stop);
  }

  @ParameterizedTest
  @EnumSource
  void shouldDropOrCountAReleasedJob(Stop stop) {
    Deliver job = start();
    group.apply(command(stop, job), new ReleaseLeases(QUEUE, leased(job)));
    assertEndedWithoutAck(stop);
  }

  @ParameterizedTest
  @EnumSource
  void shouldDropOrCountANackedJob(Stop stop) {
    Deliver job = start();
    group.apply(command(stop, job), nack(job));
    assertEndedWithoutAck(stop);
  }

  @ParameterizedTest
  @EnumSource
  void shouldDropOrCountASnoozedJob(Stop stop) {
    Deliver job = start();
    group.apply(command(stop, job), nack(job, new NackVerdict.Snooze(1_000)));
    assertEndedWithoutAck(stop);
  }

  @Test
  void shouldMakeADeadLetterOfAJobThatIsStoppedInItsLastAttempt() {
    group.apply(nack(start()));
    group.attach(1);
    Deliver job = group.takeDelivered().getFirst();
    group.apply(command(Stop.STOP, job));
    group.advance(30 * SECOND);

    assertThat(group.apply(new Tick()).effects())
        .contains(new StoppedAttemptFailed(QUEUE, job.lease(), FailedAttempt.Kind.EXPIRED, true));
    assertThat(group.counts(DEAD_LETTERS).pending()).isEqualTo(1);
  }

  @Test
  void shouldNotStopAReplacedJob() {
    Deliver job = start();
    group.apply(publish("a", new Publication.Message(0, 0, "name", 0)));

    assertThat(extend(job))
        .isEqualTo(
            new ExtendLease.Extended(job.lease(), group.nowMicros + HOUR_MILLIS * 1_000, false));
    assertThat(group.apply(nack(job)).effects())
        .contains(new MessagesDropped(QUEUE, MessagesDropped.Reason.REPLACED, 1));
  }

  @Test
  void shouldRejectStoppingAJobThatIsNotRunning() {
    Deliver job = start();
    group.apply(nack(job));

    assertThat(group.outcome(command(Stop.STOP_AND_DROP, job)))
        .isEqualTo(new CommandOutcome.LeaseNotFound());
    assertThat(group.outcome(new StopJob(new QueueId(9, 9), job.message().id(), true)))
        .isEqualTo(new CommandOutcome.QueueNotFound());
    assertThat(group.counts().pending()).isEqualTo(1);
  }

  @Test
  void shouldCancelMessagesInAllStatesButNoLaterOnesAndNoOtherTenant() {
    group.apply(group.publishMany("a", 1, 30));
    group.attach(11);
    List<Deliver> running = group.takeDelivered();
    group.apply(nack(running.getFirst(), new NackVerdict.Retry(1)));
    for (int i = 0; i < 9; i++) {
      group.apply(publish("a", new Publication.Message(i % 2 == 0 ? 1 : HOUR_MILLIS, 0, "", 0)));
    }
    group.apply(group.publish("b"));
    long last = group.message("a", 1).id().low() - 2;

    group.apply(CANCEL_ALL, group.publish("a"));
    group.advance(SECOND); // Delays end while the cancellation is still busy with the leases.
    assertThat(group.outcome(CANCEL_ALL)).isEqualTo(new StartSweep.AlreadyRunning());
    group.attach(100);

    assertThat(finishCancellation()).as("19 pending, 1 retrying, 9 scheduled").isEqualTo(29);
    List<Deliver> others = group.takeDelivered();
    assertThat(others)
        .extracting(each -> each.message().id().low())
        .containsExactlyInAnyOrder(last + 1, last + 3);
    assertThat(others).noneMatch(each -> extend(each).isStopped());
    assertThat(running.subList(1, 11)).allMatch(each -> extend(each).isStopped());
    assertThat(group.counts().pending() + group.counts().delayed()).isZero();
  }

  /** The cancellation visits leases in the order of their deadlines. */
  @Test
  void shouldCancelALeaseThatMovesBehindTheCursorInBoundedSteps() {
    group.apply(group.publishMany("a", 1, 20));
    group.attach(20);
    Deliver last = group.takeDelivered().getLast();
    group.apply(CANCEL_ALL);

    group.apply(new ExtendLease(QUEUE, last.message().id(), last.lease(), 1_000, true));
    assertThat(group.store.all(LeaseRecord.class)).filteredOn(LeaseRecord::isLast).hasSize(4 + 1);
    finishCancellation();
    assertThat(group.store.all(LeaseRecord.class)).hasSize(20).allMatch(LeaseRecord::isLast);
  }

  /** Starts a job of the tenant "a" with the name "name". Its worker takes no further message. */
  private Deliver start() {
    group.apply(publish("a", new Publication.Message(0, 0, "name", 0)));
    group.attach(1);
    return group.takeDelivered().getFirst();
  }

  private PublishMessages publish(String tenant, Publication publication) {
    return new PublishMessages(QUEUE, List.of(group.message(tenant, 1).with(publication)));
  }

  private static Command command(Stop stop, Deliver job) {
    return switch (stop) {
      case CANCEL -> CancelMessages.ofKeys(QUEUE, List.of("name"));
      case CANCEL_ALL -> CANCEL_ALL;
      case STOP_AND_DROP -> new StopJob(QUEUE, job.message().id(), true);
      case STOP -> new StopJob(QUEUE, job.message().id(), false);
    };
  }

  private ExtendLease.Extended extend(Deliver job) {
    return (ExtendLease.Extended)
        group.outcome(new ExtendLease(QUEUE, job.message().id(), job.lease(), HOUR_MILLIS));
  }

  private static List<LeasedMessage> leased(Deliver job) {
    return List.of(new LeasedMessage(job.message().id(), job.lease()));
  }

  /** Returns the number of removed messages, or -1 if no cancellation ends. */
  private long finishCancellation() {
    for (int i = 0; i < 30; i++) {
      for (Effect effect : group.apply(new Tick()).effects()) {
        if (effect instanceof SweepFinished(_, var sweep)) {
          return sweep.changed();
        }
      }
    }
    return -1;
  }

  private void assertEndedWithoutAck(Stop stop) {
    if (stop != Stop.STOP) {
      assertNothingLeft();
      return;
    }
    assertThat(group.counts().leased()).isZero();
    group.advance(10 * SECOND);
    group.attach(1);
    Deliver again = group.takeDelivered().getFirst();
    assertThat(again.message().attempts()).isEqualTo(1);
    assertThat(extend(again).isStopped()).isFalse();
  }

  private void assertNothingLeft() {
    assertThat(group.store.all(PayloadRecord.class)).isEmpty();
    assertThat(group.store.all(UniqueKeyRecord.class)).isEmpty();
  }
}
