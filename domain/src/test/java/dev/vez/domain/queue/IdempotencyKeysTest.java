package dev.vez.domain.queue;

import static dev.vez.domain.queue.GroupFixture.DEAD_LETTERS;
import static dev.vez.domain.queue.GroupFixture.QUEUE;
import static dev.vez.domain.queue.GroupFixture.SECOND;
import static dev.vez.domain.queue.GroupFixture.ack;
import static org.assertj.core.api.Assertions.assertThat;

import dev.vez.domain.catalogue.CatalogueChange;
import dev.vez.domain.command.BecomeLeader;
import dev.vez.domain.command.CommandOutcome;
import dev.vez.domain.command.PublishMessages;
import dev.vez.domain.command.PublishMessages.MessageOutcome.DuplicateKey;
import dev.vez.domain.command.PublishMessages.MessageOutcome.RetriedRequest;
import dev.vez.domain.command.Tick;
import dev.vez.domain.config.DynamicGroupSetting;
import dev.vez.domain.config.GroupSettings;
import dev.vez.domain.effect.ScheduleTick;
import dev.vez.domain.id.QueueId;
import dev.vez.domain.message.NewMessage;
import dev.vez.domain.message.RetryKey;
import dev.vez.domain.record.IdempotencyKeyCheckRecord;
import dev.vez.domain.record.IdempotencyKeyRecord;
import dev.vez.domain.record.Mutation;
import dev.vez.domain.statemachine.ApplyResult;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/**
 * Duplicates of messages with an idempotency key or a retry key. The state machine is recovered
 * after every entry.
 */
class IdempotencyKeysTest {

  private static final PublishMessages.MessageOutcome ACCEPTED =
      new PublishMessages.MessageOutcome.Accepted();
  private static final long WINDOW = 600 * SECOND;
  private static final long RETRY_WINDOW = 60 * SECOND;

  private final GroupFixture group = GroupFixture.withDeadLetters();

  @Test
  void shouldAnswerARepeatWithTheFirstMessageAndDoNothingElse() {
    NewMessage first = group.keyed("k");
    assertThat(publish(first)).isEqualTo(new PublishMessages.Published());

    CommandOutcome repeat = publish(group.keyed("k"));

    assertThat(repeat).isEqualTo(judged(new DuplicateKey(first.id(), false)));
    assertThat(group.counts().pending()).isEqualTo(1);
    group.attach(10);
    assertThat(group.takeDelivered())
        .singleElement()
        .satisfies(delivered -> assertThat(delivered.message().id()).isEqualTo(first.id()));
  }

  @Test
  void shouldAnswerARepeatWhateverHasBecomeOfTheFirstMessage() {
    group.attach(10);
    NewMessage first = group.keyed("k");
    publish(first);
    group.apply(ack(group.takeDelivered().getFirst()));
    group.term++;
    group.apply(new BecomeLeader(GroupSettings.DEFAULT, 1));

    assertThat(publish(group.keyed("k"))).isEqualTo(judged(new DuplicateKey(first.id(), false)));
    assertThat(group.counts().pending()).isZero();
  }

  @Test
  void shouldKnowARepeatWithinACommandAndWithinAnEntry() {
    NewMessage plain = group.message("a", 1);
    NewMessage first = group.keyed("k");
    NewMessage other = group.keyed("other");

    ApplyResult applied =
        group.apply(
            new PublishMessages(QUEUE, List.of(plain, first, group.keyed("k"), other)),
            new PublishMessages(QUEUE, List.of(group.keyed("other"))));

    assertThat(applied.outcomes())
        .containsExactly(
            judged(ACCEPTED, ACCEPTED, new DuplicateKey(first.id(), false), ACCEPTED),
            judged(new DuplicateKey(other.id(), false)));
    assertThat(group.counts().pending()).isEqualTo(3);
  }

  @Test
  void shouldTellTheKeysOfQueuesApart() {
    publish(group.keyed("k"));

    assertThat(group.outcome(new PublishMessages(DEAD_LETTERS, List.of(group.keyed("k")))))
        .isEqualTo(new PublishMessages.Published());
  }

  @Test
  void shouldForgetAKeyWhenItsWindowEndsAndNotAMicrosecondEarlier() {
    NewMessage first = group.keyed("k");
    publish(first);
    ackAll(group);
    group.advance(WINDOW - 1);
    assertThat(publish(group.keyed("k"))).isEqualTo(judged(new DuplicateKey(first.id(), false)));

    group.advance(1);
    NewMessage second = group.keyed("k");
    assertThat(publish(second)).isEqualTo(new PublishMessages.Published());

    assertThat(publish(group.keyed("k"))).isEqualTo(judged(new DuplicateKey(second.id(), false)));
    assertThat(group.store.all(IdempotencyKeyCheckRecord.class)).hasSize(1);
  }

  @Test
  void shouldKnowARepeatAfterTheWindowForAsLongAsTheFirstMessageIsInTheQueue() {
    NewMessage first = group.keyed("k");
    publish(first);
    for (int i = 0; i < 5; i++) {
      group.advance(WINDOW);
      assertThat(publish(group.keyed("k"))).isEqualTo(judged(new DuplicateKey(first.id(), false)));
    }

    group.attach(1);
    assertThat(publish(group.keyed("k")))
        .as("while a consumer has it")
        .isEqualTo(judged(new DuplicateKey(first.id(), false)));

    group.apply(ack(group.takeDelivered().getFirst()));
    assertThat(publish(group.keyed("k"))).isEqualTo(new PublishMessages.Published());
  }

  @Test
  void shouldCheckKeysOfWaitingMessagesLessAndLessOften() {
    publish(group.keyed("k"));
    List<Long> checks = new ArrayList<>();
    for (int i = 1; i <= 30; i++) {
      group.advance(WINDOW);
      if (group.apply(new Tick()).mutations().stream()
          .anyMatch(each -> each instanceof Mutation.Put(IdempotencyKeyRecord _, _))) {
        checks.add((long) i);
      }
    }

    assertThat(checks).containsExactly(1L, 3L, 7L, 15L);
  }

  @Test
  void shouldAskToBeWokenForWhatIsToBeForgottenButNotMoreThanOnceASecond() {
    group.advance(1);
    ApplyResult applied = group.apply(new PublishMessages(QUEUE, List.of(group.keyed("k"))));

    assertThat(applied.effects()).contains(new ScheduleTick(group.nowMicros - 1 + WINDOW + SECOND));
    ackAll(group);
    group.advance(WINDOW + SECOND);
    ApplyResult last = group.apply(new Tick());
    assertThat(group.store.all(IdempotencyKeyRecord.class)).isEmpty();
    assertThat(group.store.all(IdempotencyKeyCheckRecord.class)).isEmpty();
    assertThat(last.effects()).doesNotHaveAnyElementsOfTypes(ScheduleTick.class);
  }

  @Test
  void shouldReadNoMoreKeysThanHaveEnded() {
    for (int i = 0; i < 50; i++) {
      publish(group.keyed("k" + i));
      group.advance(SECOND);
    }
    ackAll(group);
    group.advance(WINDOW - 50 * SECOND);
    group.store.timedRecordsRead = 0;

    group.apply(new Tick());

    assertThat(group.store.all(IdempotencyKeyCheckRecord.class)).hasSize(49);
    // The expired key, the next one, and one that the fixture reads.
    assertThat(group.store.timedRecordsRead).isLessThanOrEqualTo(3);
  }

  @Test
  void shouldForgetABoundedNumberInOneEntryAndKnowAllTheSameWhichHaveEnded() {
    GroupFixture slow =
        GroupFixture.withDeadLetters(new GroupSettings(1, 100, 100, 100, 3, 100, 0));
    slow.apply(
        new PublishMessages(
            QUEUE, IntStream.range(0, 7).mapToObj(i -> slow.keyed("k" + i)).toList()));
    ackAll(slow);
    slow.advance(WINDOW);

    // The windows of all have ended, and the first three are removed.
    NewMessage second = slow.keyed("k6");
    ApplyResult one = slow.apply(new PublishMessages(QUEUE, List.of(second)));

    assertThat(one.outcomes()).containsExactly(new PublishMessages.Published());
    assertThat(one.effects()).contains(new ScheduleTick(slow.nowMicros));
    assertThat(slow.store.all(IdempotencyKeyRecord.class)).hasSize(4);
    slow.apply(new Tick());
    ApplyResult last = slow.apply(new Tick());
    assertThat(last.effects()).contains(new ScheduleTick(slow.nowMicros + WINDOW));
    assertThat(slow.store.all(IdempotencyKeyRecord.class))
        .singleElement()
        .satisfies(used -> assertThat(used.message()).isEqualTo(second.id()));
    assertThat(slow.outcome(new PublishMessages(QUEUE, List.of(slow.keyed("k6")))))
        .isEqualTo(judged(new DuplicateKey(second.id(), false)));
  }

  @Test
  void shouldKeepAKeyForTheWindowWithWhichItWasAccepted() {
    NewMessage first = group.keyed("long");
    publish(first);
    set(DynamicGroupSetting.IDEMPOTENCY_WINDOW_MILLIS, 1_000);
    publish(group.keyed("short"));
    ackAll(group);

    group.advance(SECOND);

    assertThat(publish(group.keyed("short"), group.keyed("long")))
        .isEqualTo(judged(ACCEPTED, new DuplicateKey(first.id(), false)));
  }

  @Test
  void shouldForgetTheKeysOfAQueueWithTheQueue() {
    publish(group.keyed("k"));

    group.applyChange(new CatalogueChange.DeleteQueue(QUEUE));

    assertThat(group.store.all(IdempotencyKeyRecord.class)).isEmpty();
    assertThat(group.store.all(IdempotencyKeyCheckRecord.class)).isEmpty();
    QueueId other = new QueueId(9, 0);
    group.createQueue(other);
    assertThat(group.outcome(new PublishMessages(other, List.of(group.keyed("k")))))
        .isEqualTo(new PublishMessages.Published());
    group.attach(other, 1);
    group.apply(ack(group.takeDelivered().getFirst()));
    group.tickAfter(2 * WINDOW);
    assertThat(group.store.all(IdempotencyKeyRecord.class)).isEmpty();
  }

  @Test
  void shouldAnswerARetryWithTheIdsOfTheFirstAttempt() {
    List<NewMessage> first = group.publishMany("a", 1, 200).messages();
    group.apply(attempt(first));

    CommandOutcome again = group.outcome(attempt(plain(4), 0, 63, 64, 199));

    assertThat(again)
        .isEqualTo(
            judged(
                new RetriedRequest(first.get(0).id()),
                new RetriedRequest(first.get(63).id()),
                new RetriedRequest(first.get(64).id()),
                new RetriedRequest(first.get(199).id())));
    assertThat(group.counts().pending()).isEqualTo(200);
    assertThat(group.store.all(IdempotencyKeyRecord.class)).as("pages").hasSize(4);
  }

  /** The first attempt may have been delayed on a connection that the client has given up. */
  @Test
  void shouldAcceptEachPositionOnceIfARetryOvertakesTheFirstAttempt() {
    List<NewMessage> retry = plain(1);
    List<NewMessage> first = plain(3);

    ApplyResult applied = group.apply(attempt(retry, 1), attempt(first), attempt(plain(2), 0, 1));

    assertThat(applied.outcomes())
        .containsExactly(
            new PublishMessages.Published(),
            judged(ACCEPTED, new RetriedRequest(retry.getFirst().id()), ACCEPTED),
            judged(
                new RetriedRequest(first.getFirst().id()),
                new RetriedRequest(retry.getFirst().id())));
    assertThat(group.counts().pending()).isEqualTo(3);
  }

  @Test
  void shouldForgetARetryKeyAfterItsOwnWindowAlthoughItsMessagesWait() {
    set(DynamicGroupSetting.IDEMPOTENCY_WINDOW_MILLIS, 1_000);
    List<NewMessage> first = plain(1);
    group.apply(attempt(first));
    group.advance(RETRY_WINDOW - 1);
    assertThat(group.outcome(attempt(plain(1))))
        .isEqualTo(judged(new RetriedRequest(first.getFirst().id())));

    group.tickAfter(SECOND);

    assertThat(group.store.all(IdempotencyKeyRecord.class)).isEmpty();
    assertThat(group.store.all(IdempotencyKeyCheckRecord.class)).isEmpty();
  }

  @Test
  void shouldTellARetryFromADuplicateOfAnotherMessage() {
    NewMessage other = group.keyed("used");
    publish(other);
    NewMessage own = group.keyed("new");
    group.apply(attempt(List.of(group.keyed("used"), own)));

    assertThat(group.outcome(attempt(List.of(group.keyed("used"), group.keyed("new")))))
        .isEqualTo(judged(new DuplicateKey(other.id(), false), new RetriedRequest(own.id())));
  }

  private List<NewMessage> plain(int count) {
    return group.publishMany("a", 1, count).messages();
  }

  private static PublishMessages attempt(List<NewMessage> messages, Integer... positions) {
    return new PublishMessages(
        QUEUE,
        messages,
        PublishMessages.UNLIMITED,
        new RetryKey("retry", RETRY_WINDOW / 1_000, List.of(positions)));
  }

  private static void ackAll(GroupFixture group) {
    group.attach(group.counts().pending());
    group.applyAll(group.takeDelivered().stream().map(GroupFixture::ack).toList());
  }

  private CommandOutcome publish(NewMessage... messages) {
    return group.outcome(new PublishMessages(QUEUE, List.of(messages)));
  }

  private void set(DynamicGroupSetting setting, long value) {
    group.applyChange(new CatalogueChange.SetGroupSetting(setting, value));
  }

  private static PublishMessages.PerMessage judged(PublishMessages.MessageOutcome... judgements) {
    return new PublishMessages.PerMessage(List.of(judgements));
  }
}
