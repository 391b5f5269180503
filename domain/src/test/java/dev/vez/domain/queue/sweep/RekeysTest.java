package dev.vez.domain.queue.sweep;

import static dev.vez.domain.queue.GroupFixture.QUEUE;
import static dev.vez.domain.queue.GroupFixture.SECOND;
import static dev.vez.domain.queue.GroupFixture.nack;
import static org.assertj.core.api.Assertions.assertThat;

import dev.vez.domain.command.AckReturnedMessage;
import dev.vez.domain.command.CommandOutcome;
import dev.vez.domain.command.NackVerdict;
import dev.vez.domain.command.PublishMessages;
import dev.vez.domain.command.RekeyMessages;
import dev.vez.domain.command.ReleaseLeases;
import dev.vez.domain.command.StartSweep;
import dev.vez.domain.command.Tick;
import dev.vez.domain.config.GroupSettings;
import dev.vez.domain.effect.Deliver;
import dev.vez.domain.effect.RekeyNeeded;
import dev.vez.domain.id.MessageId;
import dev.vez.domain.id.MessagePosition;
import dev.vez.domain.id.QueueId;
import dev.vez.domain.message.LeasedMessage;
import dev.vez.domain.message.MessageState;
import dev.vez.domain.message.Place;
import dev.vez.domain.queue.GroupFixture;
import dev.vez.domain.queue.stats.MessageView;
import dev.vez.domain.queue.stats.RekeyPage;
import dev.vez.domain.record.FlowRecord;
import dev.vez.domain.record.Sweep;
import dev.vez.domain.record.SweepTask;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Test;

/**
 * New keys for messages that are already in a queue. The new key of a message is {@code even} or
 * {@code odd}, by its number. The state machine is recovered after every entry.
 */
class RekeysTest {

  private static final StartSweep START = new StartSweep(QUEUE, new SweepTask.Rekey());

  private final GroupFixture group =
      GroupFixture.withDeadLetters(new GroupSettings(1, 1_000, 1_000, 1_000, 100, 10, 0));

  @Test
  void shouldSortMessagesOfAllKeysByTheirNewKeyAndAge() {
    group.apply(group.publish("b", "a", "b", "c", "a", "b", "a"));
    assertThat(group.apply(START).effects()).contains(new RekeyNeeded(QUEUE));

    Sweep done = runToTheEnd(3);

    assertThat(keys()).containsExactly("even2", "even4", "even6", "odd1", "odd3", "odd5", "odd7");
    assertThat(done.changed()).isEqualTo(7);
    assertThat(group.machine.queries().queuesToRekey()).isEmpty();
  }

  @Test
  void shouldKeepTheTenantIfThereIsNoMemoryForAnother() {
    group.apply(group.publish("a", "a"));
    group.apply(START);

    group.apply(verdicts(group.machine.queries().nextToRekey(QUEUE, 10).orElseThrow(), 1));

    assertThat(keys()).containsExactly("a1", "a2");
    assertThat(group.machine.queries().queuesToRekey()).isEmpty();
  }

  @Test
  void shouldKeepAttemptsAndSetWeightAndSharedLimits() {
    group.apply(group.publish("a"));
    group.attach(1);
    group.apply(nack(group.takeDelivered().getFirst()));
    group.apply(START);

    runToTheEnd(1);

    // The consumer had no more credit.
    assertThat(group.waiting(QUEUE))
        .singleElement()
        .satisfies(
            each -> {
              assertThat(each.message().attempts()).isEqualTo(1);
              assertThat(each.message().weight()).isEqualTo(7);
              assertThat(each.message().sharedLimits()).containsExactly("api");
              assertThat(each.message().amounts()).containsExactly(3);
            });
  }

  @Test
  void shouldLeaveNewMessagesAlone() {
    group.apply(group.publish("a", "a"));
    group.apply(START);
    group.apply(group.publish("new", "new"));

    assertThat(runToTheEnd(1).changed()).isEqualTo(2);

    assertThat(keys()).containsExactly("even2", "new3", "new4", "odd1");
  }

  @Test
  void shouldRekeyLeasedMessagesWhenTheyReturn() {
    group.apply(group.publish("a", "a", "a", "a"));
    group.attach(3);
    List<Deliver> leased = group.takeDelivered();
    group.apply(START);
    runToTheEnd(2);
    assertThat(keys()).containsExactly("even4");

    // One by one: released, failed, and failed with a delay.
    group.apply(
        new ReleaseLeases(
            QUEUE,
            List.of(
                new LeasedMessage(leased.getFirst().message().id(), leased.getFirst().lease()))));
    assertThat(keys()).as("not before the script has run").containsExactly("even4");
    runToTheEnd(1);
    assertThat(keys()).containsExactly("even4", "odd1");
    group.apply(nack(leased.get(1)));
    runToTheEnd(1);
    group.apply(nack(leased.get(2), new NackVerdict.Retry(1_000)));
    assertThat(group.machine.queries().queuesToRekey()).isEmpty();
    group.advance(2 * SECOND);
    assertThat(group.apply(new Tick()).effects()).contains(new RekeyNeeded(QUEUE));
    runToTheEnd(1);

    assertThat(keys()).containsExactlyInAnyOrder("even4", "odd1", "even2", "odd3");
    assertThat(group.counts().delayed()).isZero();
  }

  /** A message that replaces a pending one gets its position, so a position is not enough. */
  @Test
  void shouldNotMistakeAnotherMessageAtTheSamePosition() {
    group.apply(group.publish("a"));
    group.attach(1);
    Deliver leased = group.takeDelivered().getFirst();
    group.apply(START);
    group.apply(nack(leased));
    MessagePosition position =
        group
            .machine
            .queries()
            .nextToRekey(QUEUE, 9)
            .orElseThrow()
            .messages()
            .getFirst()
            .position();
    MessageId replaced = new MessageId(9, 9);

    CommandOutcome lateAck =
        group.outcome(new AckReturnedMessage(QUEUE, replaced, "a", position, Place.UNKEYED));
    RekeyPage page = group.machine.queries().nextToRekey(QUEUE, 9).orElseThrow();
    var proposed =
        new RekeyMessages.Rekeyed(
            MessageState.DELAYED, "a", position, replaced, "b", 1, List.of(), List.of());
    group.apply(
        new RekeyMessages(
            QUEUE,
            page.sweep(),
            List.of(proposed),
            page.next(),
            true,
            0,
            PublishMessages.UNLIMITED));

    assertThat(lateAck).isEqualTo(new CommandOutcome.LeaseNotFound());
    assertThat(group.counts().delayed()).as("still waits for its own verdict").isEqualTo(1);
  }

  @Test
  void shouldNotTouchAMessageThatWasLeasedInTheMeantime() {
    group.apply(group.publish("a", "a"));
    group.apply(START);
    RekeyMessages verdicts = verdicts(group.machine.queries().nextToRekey(QUEUE, 9).orElseThrow());
    group.attach(1);

    group.apply(verdicts);

    assertThat(group.takeDeliveredKeys()).containsExactly("a");
    assertThat(group.counts().leased()).isEqualTo(1);
    assertThat(keys()).containsExactly("even2");
  }

  @Test
  void shouldIgnoreVerdictsOfAReplacedRekey() {
    group.apply(group.publish("a", "a"));
    group.apply(START);
    RekeyMessages late = verdicts(group.machine.queries().nextToRekey(QUEUE, 9).orElseThrow());
    group.apply(START);

    group.apply(late);

    assertThat(keys()).containsExactly("a1", "a2");
    runToTheEnd(9);
    assertThat(keys()).containsExactly("even2", "odd1");
    assertThat(group.outcome(new StartSweep(new QueueId(9, 9), new SweepTask.Rekey())))
        .isEqualTo(new CommandOutcome.QueueNotFound());
  }

  /** Otherwise, the work of each step would grow with the number of rows deleted before. */
  @Test
  void shouldReadNoMovedMessageAgain() {
    String[] keys = new String[30];
    Arrays.fill(keys, "a");
    group.apply(group.publish(keys));
    group.apply(START);

    while (!group.machine.queries().queuesToRekey().isEmpty()) {
      RekeyPage page = group.machine.queries().nextToRekey(QUEUE, 5).orElseThrow();
      group.apply(verdicts(page));
      assertThat(group.store.all(FlowRecord.class))
          .filteredOn(flow -> flow.tenant().equals("a"))
          .allSatisfy(
              flow -> assertThat(flow.first()).isGreaterThan(page.messages().getLast().position()));
    }
    assertThat(keys()).hasSize(30);
  }

  /** It would get a key that the purge does not concern. */
  @Test
  void shouldNotReleaseAMessageThatIsBeingPurged() {
    group.apply(group.publish("a"));
    group.attach(1);
    Deliver leased = group.takeDelivered().getFirst();
    group.apply(START);
    runToTheEnd(1);
    group.apply(nack(leased));
    RekeyMessages late = verdicts(group.machine.queries().nextToRekey(QUEUE, 1).orElseThrow());

    group.apply(new StartSweep(QUEUE, new SweepTask.Purge("a", Long.MAX_VALUE)), late);
    group.apply(new Tick());
    group.apply(new Tick());

    assertThat(group.counts().pending() + group.counts().delayed()).isZero();
  }

  @Test
  void shouldMoveNoMessagePastAPurge() {
    String[] keys = new String[40];
    Arrays.fill(keys, "z");
    group.apply(group.publish(keys));
    group.apply(START);
    RekeyMessages late = verdicts(group.machine.queries().nextToRekey(QUEUE, 5).orElseThrow());
    group.apply(new StartSweep(QUEUE, new SweepTask.Purge(null, Long.MAX_VALUE)));

    group.apply(late);
    assertThat(keys()).allMatch(key -> key.startsWith("z"));
    assertThat(group.machine.queries().queuesToRekey()).isEmpty();
    boolean isAskedAgain = false;
    while (group.counts().pending() > 0) {
      isAskedAgain |= group.apply(new Tick()).effects().contains(new RekeyNeeded(QUEUE));
    }

    isAskedAgain |= group.apply(new Tick()).effects().contains(new RekeyNeeded(QUEUE));
    assertThat(isAskedAgain).isTrue();
    assertThat(runToTheEnd(5).isRunning()).isFalse();
  }

  private List<String> keys() {
    return group.waiting(QUEUE).stream()
        .map(each -> each.tenant() + each.message().id().low())
        .toList();
  }

  /** Does what the leader does. */
  private Sweep runToTheEnd(int max) {
    for (int i = 0; !group.machine.queries().queuesToRekey().isEmpty(); i++) {
      assertThat(i).as("entries").isLessThan(1_000);
      group.apply(verdicts(group.machine.queries().nextToRekey(QUEUE, max).orElseThrow()));
    }
    return group.machine.queries().rekey(QUEUE).orElseThrow();
  }

  private static RekeyMessages verdicts(RekeyPage page) {
    return verdicts(page, PublishMessages.UNLIMITED);
  }

  private static RekeyMessages verdicts(RekeyPage page, long keyBytesMax) {
    return new RekeyMessages(
        QUEUE,
        page.sweep(),
        page.messages().stream().map(RekeysTest::rekeyed).toList(),
        page.next(),
        page.isLast(),
        0,
        keyBytesMax);
  }

  private static RekeyMessages.Rekeyed rekeyed(MessageView view) {
    return new RekeyMessages.Rekeyed(
        view.state(),
        view.tenant(),
        view.position(),
        view.message().id(),
        view.message().id().low() % 2 == 0 ? "even" : "odd",
        7,
        List.of("api"),
        List.of(3));
  }
}
