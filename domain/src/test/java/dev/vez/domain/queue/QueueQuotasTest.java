package dev.vez.domain.queue;

import static dev.vez.domain.queue.GroupFixture.DEAD_LETTERS;
import static dev.vez.domain.queue.GroupFixture.QUEUE;
import static dev.vez.domain.queue.GroupFixture.ack;
import static dev.vez.domain.queue.GroupFixture.nack;
import static org.assertj.core.api.Assertions.assertThat;

import dev.vez.domain.catalogue.CatalogueChange;
import dev.vez.domain.command.Command;
import dev.vez.domain.command.CommandOutcome;
import dev.vez.domain.command.NackVerdict;
import dev.vez.domain.command.PublishMessages;
import dev.vez.domain.command.PublishMessages.MessageOutcome;
import dev.vez.domain.command.PublishMessages.MessageOutcome.Accepted;
import dev.vez.domain.command.PublishMessages.MessageOutcome.TooManyTenants;
import dev.vez.domain.config.GroupSettings;
import dev.vez.domain.config.Setting;
import dev.vez.domain.config.Settings;
import dev.vez.domain.effect.Deliver;
import dev.vez.domain.id.QueueId;
import dev.vez.domain.message.NewMessage;
import dev.vez.domain.record.QueueRecord;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** No queue can use up what others need. The state machine is recovered after every entry. */
class QueueQuotasTest {

  private static final QueueId OTHER = new QueueId(9, 0);

  /** Memory that a tenant with one character counts as. */
  private static final long KEY_BYTES = 385;

  private final GroupFixture group = groupWith(GroupSettings.DEFAULT);

  @Test
  void shouldDeliverFromEachQueueWhateverLeasesOthersHave() {
    GroupFixture small = groupWith(new GroupSettings(1, 100, 100, 1_000, 100, 100, 0));
    List<QueueId> greedy = IntStream.range(20, 23).mapToObj(i -> new QueueId(i, 0)).toList();
    greedy.forEach(small::createQueue);
    for (QueueId queue : greedy) {
      small.attach(queue, 1_000);
      small.apply(publish(small, queue, 200));
    }
    int taken = small.takeDelivered().size();
    assertThat(taken).isBetween(100, 200);

    small.attach(1_000);
    small.apply(publish(small, QUEUE, 200));

    assertThat(small.takeDelivered()).as("an equal share of 100").hasSize(25);
    assertThat(small.machine.queries().isFull(QUEUE)).isTrue();
    assertThat(small.machine.queries().isDrained(QUEUE)).isFalse();

    small.applyChange(new CatalogueChange.DeleteQueue(greedy.getFirst()));

    assertThat(small.counts().leased()).as("an equal share of 100").isEqualTo(34);
  }

  @Test
  void shouldLimitTheLeasesOfAnEntry() {
    GroupFixture small = groupWith(new GroupSettings(1, 100, 100, 1_000, 100, 100, 0));
    List<Command> publishes = new ArrayList<>();
    for (int i = 20; i < 30; i++) {
      QueueId queue = new QueueId(i, 0);
      small.createQueue(queue);
      small.attach(queue, 1_000);
      publishes.add(publish(small, queue, 60));
    }
    small.applyAll(publishes);
    assertThat(small.takeDelivered()).hasSizeBetween(100, 200);
  }

  @Test
  void shouldCountAQueueAndItsDeadLetterQueueOnce() {
    GroupFixture single =
        GroupFixture.withDeadLetters(new GroupSettings(1, 100, 10, 1_000, 100, 100, 0));
    single.attach(1_000);

    single.apply(publish(single, QUEUE, 20));

    assertThat(single.takeDelivered()).hasSize(10);
  }

  /** Otherwise, a client could get nearly everything by creating queues. */
  @Test
  void shouldLetTheQueuesOfAClientDivideItsShare() {
    GroupFixture small = groupWith(new GroupSettings(1, 100, 100, 1_000, 100, 100, 0));
    List<QueueId> greedy = queuesOfOneClient(small);
    small.applyAll(greedy.stream().map(queue -> publish(small, queue, 100)).toList());
    assertThat(small.takeDelivered()).hasSizeBetween(90, 150);

    small.attach(1_000);
    small.apply(publish(small, QUEUE, 100));

    assertThat(small.takeDelivered()).as("half of 100").hasSize(50);
  }

  @Test
  void shouldLetTheQueuesOfAClientDivideItsTurns() {
    GroupFixture small = groupWith(new GroupSettings(1, 1_000, 1_000, 200, 100, 100, 0));
    List<QueueId> greedy = queuesOfOneClient(small);
    small.attach(1_000);
    List<Command> publishes = new ArrayList<>(List.of(publish(small, QUEUE, 100)));
    greedy.forEach(queue -> publishes.add(publish(small, queue, 100)));

    small.applyAll(publishes);

    assertThat(small.takeDelivered().subList(0, 100))
        .filteredOn(each -> each.queue().equals(QUEUE))
        .hasSizeGreaterThan(40);
  }

  /** Creates ten queues with a consumer each. */
  private static List<QueueId> queuesOfOneClient(GroupFixture fixture) {
    List<QueueId> queues = IntStream.range(20, 30).mapToObj(i -> new QueueId(i, 0)).toList();
    fixture.applyChange(
        queues.stream()
            .map(
                id ->
                    new QueueRecord(
                        id,
                        Settings.of(Setting.MAX_ATTEMPTS, 0),
                        QueueId.NONE,
                        "client",
                        List.of()))
            .map(CatalogueChange.CreateQueue::new)
            .toArray(CatalogueChange[]::new));
    queues.forEach(queue -> fixture.attach(queue, 1_000));
    return queues;
  }

  @Test
  void shouldLetASingleQueueHaveAllLeases() {
    GroupFixture small = groupWith(new GroupSettings(1, 100, 50, 1_000, 100, 100, 0));
    small.attach(1_000);
    small.apply(publish(small, QUEUE, 200));
    assertThat(small.takeDelivered()).hasSize(50);
  }

  @Test
  void shouldShareTheDeliveriesOfAnEntry() {
    GroupFixture small = groupWith(new GroupSettings(1, 1_000, 1_000, 100, 100, 100, 0));
    small.createQueue(OTHER);
    small.attach(1_000);
    small.attach(OTHER, 1_000);

    small.apply(publish(small, QUEUE, 200), publish(small, OTHER, 200));

    assertThat(small.counts(QUEUE).leased()).isEqualTo(50);
    assertThat(small.counts(OTHER).leased()).isEqualTo(50);
  }

  @Test
  void shouldCountALeaseWithLongSharedLimitsAsSeveral() {
    GroupFixture small = groupWith(new GroupSettings(1, 10, 1_000, 1_000, 100, 100, 0));
    small.attach(1_000);
    small.apply(small.throttled(QUEUE, "a", 1, 20, "x".repeat(512)));
    List<Deliver> delivered = small.takeDelivered();
    assertThat(delivered).as("each counts as three").hasSize(4);

    small.apply(ack(delivered.getFirst()));

    assertThat(small.takeDelivered()).hasSize(1);
  }

  @Test
  void shouldRejectMessagesThatNeedMemoryForAnotherTenant() {
    long max = 3 * KEY_BYTES;
    assertThat(publish(max, "a", "b", "a", "c")).isEqualTo(new PublishMessages.Published());

    assertThat(publish(max, "d", "a")).isEqualTo(judged(new TooManyTenants(), Accepted.INSTANCE));

    group.attach(1);
    group.apply(ack(group.takeDelivered().getFirst()));
    group.attach(2);
    group.takeDelivered().forEach(each -> group.apply(ack(each)));
    assertThat(publish(max, "d")).isEqualTo(new PublishMessages.Published());
  }

  @Test
  void shouldLeaveMemoryForTheTenantsOfOtherQueues() {
    group.createQueue(OTHER);
    long max = 4 * KEY_BYTES;
    assertThat(publish(max, "a", "b", "c"))
        .isEqualTo(judged(Accepted.INSTANCE, Accepted.INSTANCE, new TooManyTenants()));
    assertThat(group.outcome(new PublishMessages(OTHER, messages("a", "b", "c"), max)))
        .isEqualTo(judged(Accepted.INSTANCE, Accepted.INSTANCE, new TooManyTenants()));
  }

  @Test
  void shouldCountTenantsOfDeadLetters() {
    GroupFixture failing = GroupFixture.withDeadLetters();
    long max = 2 * KEY_BYTES;
    failing.attach(10);
    failing.apply(new PublishMessages(QUEUE, messages("a", "b"), max));
    failing
        .takeDelivered()
        .forEach(each -> failing.apply(nack(each, new NackVerdict.DeadLetter())));
    assertThat(failing.counts(DEAD_LETTERS).pending()).isEqualTo(2);

    assertThat(failing.outcome(new PublishMessages(QUEUE, messages("c"), max)))
        .isEqualTo(judged(new TooManyTenants()));
  }

  private static GroupFixture groupWith(GroupSettings settings) {
    GroupFixture fixture = new GroupFixture(settings, 4_000, true);
    fixture.createQueue(QUEUE);
    return fixture;
  }

  private static PublishMessages publish(GroupFixture fixture, QueueId queue, int count) {
    return new PublishMessages(queue, fixture.publishMany("a", 1, count).messages());
  }

  private CommandOutcome publish(long keyBytesMax, String... keys) {
    return group.outcome(new PublishMessages(QUEUE, messages(keys), keyBytesMax));
  }

  private List<NewMessage> messages(String... keys) {
    return group.publish(keys).messages();
  }

  private static PublishMessages.PerMessage judged(MessageOutcome... outcomes) {
    return new PublishMessages.PerMessage(List.of(outcomes));
  }
}
