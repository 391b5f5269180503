package dev.vez.domain.queue.sweep;

import static dev.vez.domain.queue.GroupFixture.DEAD_LETTERS;
import static dev.vez.domain.queue.GroupFixture.QUEUE;
import static dev.vez.domain.queue.GroupFixture.SECOND;
import static dev.vez.domain.queue.GroupFixture.nack;
import static org.assertj.core.api.Assertions.assertThat;

import dev.vez.domain.catalogue.CatalogueChange;
import dev.vez.domain.command.CommandOutcome;
import dev.vez.domain.command.NackMessage;
import dev.vez.domain.command.NackVerdict;
import dev.vez.domain.command.PublishMessages;
import dev.vez.domain.command.StartSweep;
import dev.vez.domain.command.Tick;
import dev.vez.domain.config.GroupSettings;
import dev.vez.domain.effect.Deliver;
import dev.vez.domain.effect.Effect;
import dev.vez.domain.effect.ScheduleTick;
import dev.vez.domain.effect.SweepFinished;
import dev.vez.domain.id.MessageId;
import dev.vez.domain.id.QueueId;
import dev.vez.domain.message.Bytes;
import dev.vez.domain.message.NewMessage;
import dev.vez.domain.queue.GroupFixture;
import dev.vez.domain.record.FailureHistoryRecord;
import dev.vez.domain.record.MessageRecord;
import dev.vez.domain.record.PayloadRecord;
import dev.vez.domain.record.Sweep;
import dev.vez.domain.record.SweepTask;
import dev.vez.domain.statemachine.ApplyResult;
import java.util.Arrays;
import java.util.List;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** Purges of queues. The state machine is recovered after every entry. */
class PurgesTest {

  private static final StartSweep ALL = purge(QUEUE, null, Long.MAX_VALUE);

  private final GroupFixture group =
      GroupFixture.withDeadLetters(new GroupSettings(1, 1_000, 1_000, 1_000, 100, 10, 0));

  private @Nullable Sweep finished;

  @Test
  void shouldRemoveAllReadyAndDelayedMessages() {
    group.apply(group.publish("a", "b", "a", "b", "c"));
    group.attach(2);
    Deliver failed = group.takeDelivered().getFirst();
    group.apply(nack(failed, new NackVerdict.Retry(60_000)));
    assertThat(group.store.all(FailureHistoryRecord.class)).hasSize(1);
    group.apply(ALL);

    assertThat(runToTheEnd().changed()).isEqualTo(4);

    assertThat(group.counts().pending()).isZero();
    assertThat(group.counts().delayed()).isZero();
    assertThat(group.counts().leased()).as("leased messages remain").isEqualTo(1);
    assertThat(group.store.all(PayloadRecord.class)).hasSize(1);
    assertThat(group.store.all(FailureHistoryRecord.class)).isEmpty();
    group.advance(100 * SECOND);
    assertThat(deliveriesOf(group.apply(new Tick()))).as("nothing comes back").isEmpty();
  }

  @Test
  void shouldEndLeasesAndDeliverNothingDuringAReset() {
    group.apply(group.publish(times(50, "a")));
    group.apply(group.publish("b", "b"));
    group.attach(3);
    Deliver running = group.takeDelivered().getFirst();

    group.apply(new StartSweep(QUEUE, SweepTask.Purge.resetting()));
    group.attach(10);

    assertThat(runToTheEnd().changed()).isEqualTo(52);
    assertThat(group.takeDelivered()).isEmpty();
    assertThat(group.counts().leased()).isZero();
    assertThat(group.store.all(PayloadRecord.class)).isEmpty();
    assertThat(group.outcome(nack(running, new NackVerdict.Retry(0))))
        .isEqualTo(new CommandOutcome.LeaseNotFound());
  }

  @Test
  void shouldInvalidateOnlyEarlierIdempotencyKeysInAReset() {
    group.apply(keyed(1));
    group.apply(new StartSweep(QUEUE, SweepTask.Purge.resetting()));
    runToTheEnd();
    finished = null;
    group.apply(ALL); // Replaces the record of the reset.
    runToTheEnd();

    assertThat(group.outcome(keyed(2))).isEqualTo(new PublishMessages.Published());
    group.apply(keyed(3));

    assertThat(left()).containsExactly(2L);
  }

  private static PublishMessages keyed(int id) {
    return new PublishMessages(
        QUEUE,
        List.of(
            new NewMessage(
                new MessageId(8, id), "a", 1, List.of(), List.of(), 1, Bytes.EMPTY, "order-1")));
  }

  /** The store may still contain the deleted rows of many flows. */
  @Test
  void shouldNotReadTheFlowsOfAnEmptyQueue() {
    group.apply(ALL);

    assertThat(runToTheEnd().changed()).isZero();

    assertThat(group.store.flowReads).isZero();
  }

  /** The record of the queue contains the last purge for ever. */
  @Test
  void shouldNotKeepTheTenantOfAFinishedPurge() {
    group.apply(purge(QUEUE, "b", Long.MAX_VALUE));

    assertThat(runToTheEnd().tenant()).isNull();
  }

  @Test
  void shouldRemoveOnlyMessagesOfATenant() {
    group.apply(group.publish("a", "b", "a", "c", "b"));
    group.apply(purge(QUEUE, "b", Long.MAX_VALUE));

    assertThat(runToTheEnd().changed()).isEqualTo(2);

    assertThat(left()).containsExactly(1L, 3L, 4L);
  }

  @Test
  void shouldRemoveOnlyDelayedMessagesOfATenant() {
    group.apply(group.publish("a", "b", "b"));
    group.attach(3);
    group.applyAll(
        group.takeDelivered().stream()
            .map(each -> nack(each, new NackVerdict.Retry(60_000)))
            .toList());
    group.apply(purge(QUEUE, "a", Long.MAX_VALUE));

    assertThat(runToTheEnd().changed()).isEqualTo(1);

    assertThat(group.counts().delayed()).isEqualTo(2);
  }

  /** An entry moves 8 MiB to the dead-letter queue. The rest belongs there, too. */
  @Test
  void shouldKeepDeadLettersThatHaveNotMovedYet() {
    Bytes payload = Bytes.wrap(new byte[1 << 20]);
    group.apply(
        new PublishMessages(
            QUEUE,
            IntStream.range(0, 30)
                .mapToObj(i -> new NewMessage(new MessageId(8, i), "a", 1, List.of(), 1, payload))
                .toList()));
    group.attach(30);
    group.applyAll(deadLetters(group.takeDelivered()));
    assertThat(group.counts(DEAD_LETTERS).pending()).isEqualTo(8);
    group.apply(ALL);
    assertThat(group.counts(DEAD_LETTERS).pending()).isEqualTo(16);

    assertThat(runToTheEnd().changed()).isZero();

    apply();
    apply();
    assertThat(group.counts(DEAD_LETTERS).pending()).isEqualTo(30);
  }

  /** One entry removes the message of "a" and returns the first message of "b". */
  @Test
  void shouldKeepTheRetriesOfOtherTenants() {
    GroupFixture running =
        GroupFixture.withQueue(); // Not recovered, which would hide a lost retry.
    running.apply(running.publish("b", "a", "b"));
    running.attach(3);
    List<Deliver> failed = running.takeDelivered();
    assertThat(failed).extracting(Deliver::tenant).containsExactly("b", "a", "b");
    for (int i = 0; i < 3; i++) {
      running.apply(nack(failed.get(i), new NackVerdict.Retry((i + 1) * 100_000L)));
    }
    running.apply(purge(QUEUE, "a", Long.MAX_VALUE));

    running.tickAfter(150 * SECOND);
    assertThat(running.counts().pending()).isEqualTo(1);

    running.tickAfter(200 * SECOND);
    assertThat(running.counts().pending()).isEqualTo(2);
  }

  @Test
  void shouldRemoveOldMessagesFromTheMiddleOfAFlow() {
    group.apply(publish("a", 100, 200, 100, 300, 100, 100, 300));
    group.apply(purge(QUEUE, null, 200));

    assertThat(runToTheEnd().changed()).isEqualTo(4);

    assertThat(left()).containsExactly(2L, 4L, 7L);
    group.attach(9);
    assertThat(group.takeDelivered())
        .extracting(each -> each.message().id().low())
        .containsExactly(2L, 4L, 7L);
  }

  @Test
  void shouldKeepMessagesThatArePublishedLater() {
    group.apply(group.publish(times(25, "a")));
    group.apply(ALL, group.publish("a", "b"));
    group.apply(group.publish("a"));

    assertThat(runToTheEnd().changed()).isEqualTo(25);

    assertThat(left()).containsExactly(26L, 28L, 27L);
  }

  @Test
  void shouldDoABoundedAmountOfWorkInEachEntry() {
    group.apply(group.publish(times(95, "a")));
    group.apply(group.publish(times(5, "b")));
    ApplyResult start = group.apply(ALL);
    assertThat(start.effects()).contains(new ScheduleTick(group.nowMicros));

    int before = left().size();
    while (finished == null) {
      apply();
      assertThat(before - left().size()).isLessThanOrEqualTo(10);
      before = left().size();
    }
    assertThat(before).isZero();
    assertThat(group.apply(new Tick()).effects()).as("no work left").isEmpty();
  }

  @Test
  void shouldDeliverOtherMessagesMeanwhile() {
    group.apply(group.publish(times(50, "a")));
    group.apply(group.publish(times(5, "b")));
    group.apply(purge(QUEUE, "a", Long.MAX_VALUE));

    group.attach(10);

    assertThat(group.takeDeliveredKeys()).hasSize(10).contains("b");
    assertThat(group.counts().pending()).as("the purge is in progress").isGreaterThan(10);
    assertThat(runToTheEnd().changed()).isEqualTo(45);
    assertThat(group.counts().pending()).isZero();
  }

  @Test
  void shouldFindAMessageWhoseDelayEndsMeanwhile() {
    group.apply(group.publish(times(30, "a")));
    group.attach(30);
    group.applyAll(
        group.takeDelivered().stream()
            .map(each -> nack(each, new NackVerdict.Retry(1_000)))
            .toList());
    group.apply(ALL);
    group.advance(2 * SECOND);

    assertThat(runToTheEnd().changed()).isEqualTo(30);

    assertThat(group.counts().pending() + group.counts().delayed()).isZero();
  }

  /** They keep their enqueue positions, which are older than the purge. */
  @Test
  void shouldKeepDeadLettersThatArriveLater() {
    group.apply(group.publish(times(80, "a")));
    group.attach(80);
    List<Deliver> failed = group.takeDelivered();
    group.applyAll(deadLetters(failed.subList(0, 75)));
    group.attach(DEAD_LETTERS, 75);
    group.applyAll(
        group.takeDelivered().stream()
            .map(each -> nack(each, new NackVerdict.Retry(60_000)))
            .toList());
    group.apply(
        purge(DEAD_LETTERS, null, Long.MAX_VALUE), deadLetters(failed.subList(75, 76)).getFirst());
    apply();
    assertThat(group.counts(DEAD_LETTERS).delayed()).as("purge in progress").isEqualTo(65);

    group.applyAll(deadLetters(failed.subList(76, 80)));
    group.attach(DEAD_LETTERS, 2);
    group.applyAll(
        group.takeDelivered().stream()
            .map(each -> nack(each, new NackVerdict.Retry(1_000)))
            .toList());
    group.advance(2 * SECOND);

    assertThat(runToTheEnd().changed()).isEqualTo(75);
    assertThat(group.counts(DEAD_LETTERS).pending()).isEqualTo(5);
    assertThat(group.counts(DEAD_LETTERS).delayed()).isZero();
  }

  @Test
  void shouldRunOnceAtATimeForEachQueue() {
    group.apply(group.publish(times(20, "a")));
    group.apply(ALL);

    assertThat(group.outcome(ALL)).isEqualTo(new StartSweep.AlreadyRunning());
    assertThat(group.outcome(purge(new QueueId(9, 9), null, 1)))
        .isEqualTo(new CommandOutcome.QueueNotFound());
    assertThat(group.outcome(purge(DEAD_LETTERS, null, 1))).isInstanceOf(StartSweep.Started.class);
  }

  @Test
  void shouldEndWithItsQueue() {
    group.apply(group.publish(times(20, "a")));
    StartSweep.Started started = (StartSweep.Started) group.outcome(ALL);
    apply();

    ApplyResult deleted = group.applyChange(new CatalogueChange.DeleteQueue(QUEUE));

    assertThat(deleted.effects())
        .filteredOn(SweepFinished.class::isInstance)
        .singleElement()
        .satisfies(each -> assertThat(((SweepFinished) each).sweep().id()).isEqualTo(started.id()));
  }

  @Test
  void shouldKeepLeasedMessagesEvenIfTheyReturnLater() {
    group.apply(group.publish("a", "a", "a"));
    group.attach(1);
    Deliver leased = group.takeDelivered().getFirst();
    group.apply(ALL);
    runToTheEnd();

    group.apply(nack(leased));

    assertThat(group.counts().pending() + group.counts().leased()).isEqualTo(1);
  }

  private static List<NackMessage> deadLetters(List<Deliver> failed) {
    return failed.stream().map(each -> nack(each, new NackVerdict.DeadLetter())).toList();
  }

  private static List<Effect> deliveriesOf(ApplyResult applied) {
    return applied.effects().stream().filter(Deliver.class::isInstance).toList();
  }

  /** Enqueues messages of one key with these wall-clock times. */
  private PublishMessages publish(String key, int... publishedAtMillis) {
    return new PublishMessages(
        QUEUE,
        Arrays.stream(publishedAtMillis)
            .mapToObj(
                millis -> {
                  NewMessage plain = group.message(key, 1);
                  return new NewMessage(plain.id(), key, 1, List.of(), millis, plain.payload());
                })
            .toList());
  }

  private List<Long> left() {
    return group.waiting(QUEUE).stream()
        .map(MessageRecord::message)
        .map(message -> message.id().low())
        .toList();
  }

  private Sweep runToTheEnd() {
    for (int i = 0; finished == null; i++) {
      assertThat(i).as("entries").isLessThan(1_000);
      apply();
    }
    return finished;
  }

  private void apply() {
    for (Effect effect : group.apply(new Tick()).effects()) {
      if (effect instanceof SweepFinished(_, var sweep)) {
        finished = sweep;
      }
    }
  }

  private static StartSweep purge(
      QueueId queue, @Nullable String tenant, long publishedBeforeMillis) {
    return new StartSweep(queue, new SweepTask.Purge(tenant, publishedBeforeMillis));
  }

  private static String[] times(int count, String key) {
    return IntStream.range(0, count).mapToObj(_ -> key).toArray(String[]::new);
  }
}
