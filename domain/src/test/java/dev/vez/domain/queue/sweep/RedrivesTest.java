package dev.vez.domain.queue.sweep;

import static dev.vez.domain.queue.GroupFixture.DEAD_LETTERS;
import static dev.vez.domain.queue.GroupFixture.QUEUE;
import static dev.vez.domain.queue.GroupFixture.SECOND;
import static dev.vez.domain.queue.GroupFixture.nack;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import dev.vez.domain.catalogue.CatalogueChange;
import dev.vez.domain.command.CommandOutcome;
import dev.vez.domain.command.NackVerdict;
import dev.vez.domain.command.PauseRedrive;
import dev.vez.domain.command.PublishMessages;
import dev.vez.domain.command.StartSweep;
import dev.vez.domain.command.Tick;
import dev.vez.domain.config.GroupSettings;
import dev.vez.domain.effect.Deliver;
import dev.vez.domain.effect.Effect;
import dev.vez.domain.effect.ScheduleTick;
import dev.vez.domain.effect.SweepFinished;
import dev.vez.domain.id.LeaseId;
import dev.vez.domain.id.MessageId;
import dev.vez.domain.id.QueueId;
import dev.vez.domain.message.Bytes;
import dev.vez.domain.message.MessageMetadata;
import dev.vez.domain.message.NewMessage;
import dev.vez.domain.queue.GroupFixture;
import dev.vez.domain.queue.stats.FlowCounts;
import dev.vez.domain.record.FailureHistoryRecord;
import dev.vez.domain.record.PayloadRecord;
import dev.vez.domain.record.Sweep;
import dev.vez.domain.record.SweepTask;
import dev.vez.domain.statemachine.ApplyResult;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** Redrives of dead letters. The state machine is recovered after every entry. */
class RedrivesTest {

  private static final StartSweep ALL = redrive(0, null, 0);

  private final GroupFixture group =
      GroupFixture.withDeadLetters(new GroupSettings(1, 1_000, 1_000, 1_000, 100, 10, 0));

  private long redriven;

  @Test
  void shouldMoveWhatWaitsBackAsIfItHadNeverBeenTried() {
    die("a", "b", "a");
    List<PayloadRecord> payloads = group.store.all(PayloadRecord.class);

    StartSweep.Started started = (StartSweep.Started) group.outcome(ALL);
    ApplyResult step = group.apply(new Tick());

    assertThat(finishedBy(step.effects()))
        .extracting(Sweep::id, Sweep::changed)
        .containsExactly(tuple(started.id(), 3L));
    assertThat(group.counts(DEAD_LETTERS).pending()).isZero();
    assertThat(group.waiting(QUEUE))
        .extracting(message -> message.tenant() + message.message().id().low())
        .containsExactly("a1", "a3", "b2");
    assertThat(group.waiting(QUEUE)).allMatch(message -> message.message().attempts() == 0);
    assertThat(group.store.all(FailureHistoryRecord.class)).isEmpty();
    assertThat(group.store.all(PayloadRecord.class))
        .extracting(PayloadRecord::payload)
        .containsExactlyElementsOf(payloads.stream().map(PayloadRecord::payload).toList());
  }

  @Test
  void shouldKeepWeightAndSharedLimitsOfWhatItMoves() {
    group.attach(1);
    group.apply(group.throttled(QUEUE, "a", 3, 1, "x", "y"));
    group.apply(nack(group.takeDelivered().getFirst(), new NackVerdict.DeadLetter()));
    group.apply(ALL);

    runToTheEnd();

    MessageMetadata message = group.waiting(QUEUE).getFirst().message();
    assertThat(message.weight()).isEqualTo(3);
    assertThat(message.sharedLimits()).containsExactly("x", "y");
    assertThat(group.machine.queries().flows(QUEUE, 1))
        .containsExactly(new FlowCounts("a", 1, 0, 3));
  }

  @Test
  void shouldMoveABoundedNumberAnEntryAndAskToGoOn() {
    die(times(25, "a"));
    ApplyResult start = group.apply(ALL);
    assertThat(group.waiting(QUEUE)).as("no moves in the entry that starts the redrive").isEmpty();
    assertThat(start.effects()).contains(new ScheduleTick(group.nowMicros));

    ApplyResult one = group.apply(group.publish("other"));

    assertThat(group.waiting(QUEUE)).hasSize(11);
    assertThat(one.effects()).contains(new ScheduleTick(group.nowMicros));
    runToTheEnd();
    assertThat(redriven).isEqualTo(25);
    assertThat(group.waiting(QUEUE)).hasSize(26);
    assertThat(group.apply(new Tick()).effects()).as("no work left").isEmpty();
  }

  @Test
  void shouldMoveABoundedNumberWhereAKeyEndsAtTheLimit() {
    die(times(10, "a"));
    die(times(100, "b"));
    group.apply(ALL);

    group.apply(new Tick());

    assertThat(group.waiting(QUEUE)).as("the limit of an entry").hasSize(10);
    runToTheEnd();
    assertThat(redriven).isEqualTo(110);
  }

  @Test
  void shouldMoveOnlyWhatWasThereAtItsStart() {
    die(times(15, "a"));
    group.attach(10);
    group.apply(ALL, group.publish("a"));
    group.apply(nack(group.takeDelivered().getFirst(), new NackVerdict.DeadLetter()));

    runToTheEnd();

    assertThat(redriven).isEqualTo(15);
    assertThat(group.waiting(DEAD_LETTERS))
        .extracting(message -> message.message().id().low())
        .containsExactly(16L);
  }

  @Test
  void shouldPassOverWhatIsLeasedAndWhatIsDelayed() {
    die("a", "a", "a");
    group.attach(DEAD_LETTERS, 2);
    var delivered = group.takeDelivered();
    group.apply(nack(delivered.getFirst(), new NackVerdict.Retry(60_000)));
    group.apply(ALL);

    runToTheEnd();

    assertThat(redriven).isEqualTo(1);
    assertThat(group.counts(DEAD_LETTERS).delayed()).isEqualTo(1);
    assertThat(group.counts(DEAD_LETTERS).leased()).isEqualTo(1);
  }

  @Test
  void shouldMoveSoManyTheOldestFirst() {
    die("a", "a", "a");
    group.apply(redrive(2, null, 0));

    runToTheEnd();

    assertThat(group.waiting(QUEUE))
        .extracting(message -> message.message().id().low())
        .containsExactly(1L, 2L);
  }

  @Test
  void shouldMoveOneTenantOnly() {
    die("a", "b", "b", "c");
    assertThat(group.machine.queries().redrivable(DEAD_LETTERS, "b")).isEqualTo(2);
    assertThat(group.machine.queries().redrivable(DEAD_LETTERS, null)).isEqualTo(4);
    assertThat(group.machine.queries().redrivable(DEAD_LETTERS, "none")).isZero();
    group.apply(redrive(0, "b", 0));

    runToTheEnd();

    assertThat(redriven).isEqualTo(2);
    assertThat(group.waiting(DEAD_LETTERS)).hasSize(2);
  }

  @Test
  void shouldKeepToItsRateAndNotMakeUpForALongPause() {
    die(times(30, "a"));
    group.apply(redrive(0, null, 2));
    group.apply(new Tick());
    assertThat(group.waiting(QUEUE)).hasSize(1);
    ApplyResult idle = group.apply(new Tick());
    assertThat(group.waiting(QUEUE)).hasSize(1);
    assertThat(idle.effects()).contains(new ScheduleTick(group.nowMicros + SECOND / 2));
    group.tickAfter(SECOND / 2);
    assertThat(group.waiting(QUEUE)).hasSize(2);

    group.tickAfter(60 * SECOND);

    assertThat(group.waiting(QUEUE)).as("three more: two of the last second, and one").hasSize(5);
  }

  @Test
  void shouldRestForAsLongAsItIsToldAndThenGoOn() {
    die(times(25, "a"));
    group.apply(ALL);
    group.apply(new Tick());
    assertThat(group.machine.queries().redrivesInProgress()).containsExactly(DEAD_LETTERS);

    group.apply(new PauseRedrive(DEAD_LETTERS, 3_000));
    group.apply(new PauseRedrive(DEAD_LETTERS, 1_000));
    group.advance(3 * SECOND - 1);
    ApplyResult resting = group.apply(new Tick());

    assertThat(group.waiting(QUEUE)).hasSize(20);
    assertThat(resting.effects()).containsExactly(new ScheduleTick(group.nowMicros + 1));
    group.advance(1);
    runToTheEnd();
    assertThat(redriven).isEqualTo(25);
    assertThat(group.waiting(QUEUE)).hasSize(25);
    assertThat(group.machine.queries().redrivesInProgress()).isEmpty();
  }

  @Test
  void shouldNotMindAPauseWhereNoneIsUnderWay() {
    group.apply(new PauseRedrive(DEAD_LETTERS, 1_000), new PauseRedrive(new QueueId(99, 0), 1));
    die("a");
    group.apply(ALL);
    runToTheEnd();

    assertThat(group.apply(new PauseRedrive(DEAD_LETTERS, 1_000)).effects()).isEmpty();
    assertThat(redriven).isEqualTo(1);
  }

  @Test
  void shouldRefuseASecondOneUntilTheFirstHasEnded() {
    die(times(15, "a"));
    group.apply(ALL);

    assertThat(group.outcome(ALL)).isEqualTo(new StartSweep.AlreadyRunning());

    runToTheEnd();
    assertThat(group.outcome(ALL)).isInstanceOf(StartSweep.Started.class);
  }

  @Test
  void shouldMoveNothingIfItsQueueOrItsParentIsMissing() {
    QueueId unknown = new QueueId(99, 0);
    assertThat(
            group.outcome(new StartSweep(unknown, new SweepTask.Redrive(QUEUE, 0, null, null, 0))))
        .isEqualTo(new CommandOutcome.QueueNotFound());
    die("a");
    group.apply(new StartSweep(DEAD_LETTERS, new SweepTask.Redrive(unknown, 0, null, null, 0)));

    runToTheEnd();

    assertThat(redriven).isZero();
    assertThat(group.counts(DEAD_LETTERS).pending()).isEqualTo(1);
  }

  /** They keep their enqueue positions, which are older than the purge. */
  @Test
  void shouldLoseNothingInAPurge() {
    die(times(5, "dead"));
    group.apply(group.publish(times(30, "a")));
    group.attach(30);
    group.applyAll(
        group.takeDelivered().stream()
            .map(each -> nack(each, new NackVerdict.Retry(600_000)))
            .toList());
    group.apply(new StartSweep(QUEUE, new SweepTask.Purge(null, Long.MAX_VALUE)), ALL);

    runToTheEnd();
    for (int i = 0; i < 20; i++) {
      group.apply(new Tick()); // Ends the purge.
    }

    assertThat(redriven).isEqualTo(5);
    assertThat(group.counts().delayed()).isZero();
    assertThat(group.counts().pending()).isEqualTo(5);
  }

  @Test
  void shouldWaitForTheEndOfAPurge() {
    die(times(25, "a"));
    group.apply(new StartSweep(DEAD_LETTERS, new SweepTask.Purge("other", Long.MAX_VALUE)), ALL);

    group.apply(new Tick());

    assertThat(group.waiting(QUEUE)).as("the purge is in progress").isEmpty();
    runToTheEnd();
    assertThat(redriven).isEqualTo(25);
  }

  /** An entry moves 8 MiB of either. */
  @Test
  void shouldNotDelayMessagesThatBecomeDeadLetters() {
    group.apply(largeMessages(DEAD_LETTERS, 30));
    group.apply(largeMessages(QUEUE, 8));
    group.attach(8);
    List<Deliver> failed = group.takeDelivered();
    group.apply(ALL);

    group.applyAll(failed.stream().map(each -> nack(each, new NackVerdict.DeadLetter())).toList());

    assertThat(group.counts(QUEUE).pending()).as("redriven messages").isEqualTo(8);
    assertThat(group.counts(QUEUE).delayed()).isZero();
  }

  private static PublishMessages largeMessages(QueueId queue, int count) {
    Bytes payload = Bytes.wrap(new byte[1 << 20]);
    return new PublishMessages(
        queue,
        IntStream.range(0, count)
            .mapToObj(
                i ->
                    new NewMessage(
                        new MessageId(queue.ordinal(), i), "a", 1, List.of(), 1, payload))
            .toList());
  }

  @Test
  void shouldEndWhenItsQueueOrItsParentIsDeleted() {
    die(times(15, "a"));
    StartSweep.Started started = (StartSweep.Started) group.outcome(ALL);
    group.apply(new Tick());

    ApplyResult deleted = group.applyChange(new CatalogueChange.DeleteQueue(QUEUE));
    ApplyResult next = group.apply(new Tick());

    List<Effect> effects = new ArrayList<>(deleted.effects());
    effects.addAll(next.effects());
    assertThat(finishedBy(effects))
        .extracting(Sweep::id, Sweep::changed)
        .containsExactly(tuple(started.id(), 15L));
    assertThat(group.counts(DEAD_LETTERS).pending()).isZero();

    group.createQueue(QUEUE);
    die("a");
    group.apply(ALL);
    ApplyResult gone = group.applyChange(new CatalogueChange.DeleteQueue(DEAD_LETTERS));
    assertThat(finishedBy(gone.effects())).hasSize(1);
  }

  @Test
  void shouldShareTheLimitOfAnEntryAmongRedrives() {
    QueueId otherDeadLetters = new QueueId(60, 1);
    group.createQueue(otherDeadLetters);
    die(times(20, "a"));
    group.applyChange(new CatalogueChange.LinkDeadLetters(QUEUE, otherDeadLetters));
    die(times(20, "a"));
    group.apply(
        ALL, new StartSweep(otherDeadLetters, new SweepTask.Redrive(QUEUE, 0, null, null, 0)));

    group.apply(new Tick());

    assertThat(group.counts(DEAD_LETTERS).pending()).isEqualTo(15);
    assertThat(group.counts(otherDeadLetters).pending()).isEqualTo(15);
  }

  @Test
  void shouldGoThroughMoreFlowsThanOneEntryMayLookAt() {
    String[] keys = new String[40];
    for (int i = 0; i < keys.length; i++) {
      keys[i] = "key" + i;
    }
    die(keys);
    group.apply(ALL);

    runToTheEnd();

    assertThat(redriven).isEqualTo(40);
    assertThat(group.counts(DEAD_LETTERS).pending()).isZero();
  }

  @Test
  void shouldMoveABoundedNumberAnEntryHoweverManyRedrivesAreUnderWay() {
    List<QueueId> sources = new ArrayList<>();
    for (int i = 0; i < 15; i++) {
      QueueId source = new QueueId(500, i);
      group.createQueue(source);
      group.apply(new PublishMessages(source, group.publishMany("a", 1, 40).messages()));
      sources.add(source);
    }
    List<StartSweep> starts =
        sources.stream()
            .map(source -> new StartSweep(source, new SweepTask.Redrive(QUEUE, 0, null, null, 0)))
            .toList();
    group.applyAll(starts);
    long moved = 0;

    for (int entry = 1; moved < 600; entry++) {
      group.tickAfter(1);
      long now = group.counts(QUEUE).pending();
      assertThat(now - moved).isBetween(1L, 10L);
      moved = now;
      if (entry == 2) {
        assertThat(sources)
            .as("each redrive was continued")
            .allMatch(source -> group.counts(source).pending() < 40);
      }
    }
  }

  /** Enqueues messages that immediately become dead letters. */
  private void die(String... keys) {
    var consumer = group.attach(1_000);
    group.takeDelivered();
    group.apply(group.publish(keys));
    group.applyAll(
        group.takeDelivered().stream()
            .map(deliver -> nack(deliver, new NackVerdict.DeadLetter()))
            .toList());
    group.apply(group.detach(consumer, LeaseId.NONE));
  }

  private void runToTheEnd() {
    for (int i = 0; i < 100; i++) {
      for (Sweep finished : finishedBy(group.apply(new Tick()).effects())) {
        if (finished.task() instanceof SweepTask.Redrive) {
          redriven = finished.changed();
          return;
        }
      }
    }
    throw new AssertionError("Expected the redrive to end");
  }

  private static List<Sweep> finishedBy(List<Effect> effects) {
    return effects.stream()
        .filter(SweepFinished.class::isInstance)
        .map(effect -> ((SweepFinished) effect).sweep())
        .toList();
  }

  private static StartSweep redrive(long count, @Nullable String key, int ratePerSecond) {
    return new StartSweep(
        DEAD_LETTERS, new SweepTask.Redrive(QUEUE, count, key, null, ratePerSecond));
  }

  private static String[] times(int count, String key) {
    String[] keys = new String[count];
    Arrays.fill(keys, key);
    return keys;
  }
}
