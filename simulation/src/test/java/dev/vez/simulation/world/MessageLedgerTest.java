package dev.vez.simulation.world;

import static org.assertj.core.api.Assertions.assertThat;

import dev.vez.domain.command.AckReturnedMessage;
import dev.vez.domain.command.NackMessage;
import dev.vez.domain.command.NackVerdict;
import dev.vez.domain.config.Setting;
import dev.vez.domain.config.Settings;
import dev.vez.domain.id.ConsumerId;
import dev.vez.domain.id.LeaseId;
import dev.vez.domain.id.MessageId;
import dev.vez.domain.id.MessagePosition;
import dev.vez.domain.id.QueueId;
import dev.vez.domain.message.MessageMetadata;
import dev.vez.domain.message.Place;
import dev.vez.domain.record.LeaseRecord;
import dev.vez.domain.record.MessageRecord;
import dev.vez.domain.record.Mutation;
import dev.vez.domain.record.QueueRecord;
import dev.vez.ports.storage.RecordImage;
import dev.vez.simulation.audit.Event.Misstep;
import dev.vez.simulation.audit.Invariant;
import dev.vez.simulation.world.CatalogueReading.Executed;
import java.util.List;
import org.junit.jupiter.api.Test;

/** A message in a queue that allows one attempt fails when the deadline of its lease has passed. */
class MessageLedgerTest {

  private static final QueueId QUEUE = new QueueId(1, 0);
  private static final QueueId DEAD_LETTERS = new QueueId(1, 1);
  private static final LeaseId LEASE = new LeaseId(3, 0);
  private static final MessagePosition POSITION = new MessagePosition(2, 0);
  private static final MessagePosition TAIL = new MessagePosition(4, 0);
  private static final MessageMetadata MESSAGE =
      new MessageMetadata(new MessageId(1, 1), POSITION, 1, List.of(), 0, 0, 0, 0);
  private static final long DEADLINE_MICROS = 1_000_000;
  private static final LeaseRecord LEASED =
      new LeaseRecord(
          QUEUE,
          LEASE,
          "key",
          POSITION,
          MESSAGE,
          new ConsumerId(1, 1),
          DEADLINE_MICROS,
          LeaseRecord.State.ACTIVE,
          0,
          0,
          LeaseRecord.Fate.KEPT,
          LeaseRecord.NOT_STOPPED,
          /* isClaimed= */ false);

  private final MessageLedger ledger = new MessageLedger(new RecordImage());

  /** Only some of the due leases expire in each entry, so a late nack can still count. */
  @Test
  void shouldAcceptPauseAfterDeadline() {
    assertThat(failAfterDeadline(new NackVerdict.Pause(2_000, null), POSITION)).isEmpty();
  }

  @Test
  void shouldReportRetryOfDeadLetterAfterDeadline() {
    assertThat(failAfterDeadline(NackVerdict.Retry.AT_ONCE, TAIL))
        .extracting(Misstep::invariant)
        .containsExactly(Invariant.DEAD_LETTERS_MOVE);
  }

  /** The lease has expired before the nack, which therefore has no effect. */
  @Test
  void shouldReportRetryOfDeadLetterDespiteLatePause() {
    assertThat(failAfterDeadline(new NackVerdict.Pause(2_000, null), TAIL))
        .extracting(Misstep::invariant)
        .containsExactly(Invariant.DEAD_LETTERS_MOVE);
  }

  @Test
  void shouldReportLateAckThatRemovesMessageOfAnotherConsumer() {
    AckReturnedMessage ack =
        new AckReturnedMessage(QUEUE, MESSAGE.id(), "key", POSITION, Place.PENDING);
    MessageRecord pending = new MessageRecord(QUEUE, "key", POSITION, MESSAGE);
    assertThat(follow(2, new Mutation.Put(pending))).isEmpty();
    assertThat(follow(3, new Mutation.Remove(pending.key()), new Mutation.Put(LEASED))).isEmpty();

    assertThat(
            follow(
                4,
                List.of(new Mutation.Remove(LEASED.key())),
                List.of(new Executed(ack, List.of())),
                0))
        .extracting(Misstep::invariant)
        .containsExactly(Invariant.NO_ACCEPTED_MESSAGE_LOST);
  }

  @Test
  void shouldAcceptLateAckOfPendingMessage() {
    AckReturnedMessage ack =
        new AckReturnedMessage(QUEUE, MESSAGE.id(), "key", POSITION, Place.PENDING);
    MessageRecord pending = new MessageRecord(QUEUE, "key", POSITION, MESSAGE);
    assertThat(follow(2, new Mutation.Put(pending))).isEmpty();

    assertThat(
            follow(
                3,
                List.of(new Mutation.Remove(pending.key())),
                List.of(new Executed(ack, List.of())),
                0))
        .isEmpty();
  }

  /** Returns what is wrong if a nacked message is pending at a position after its failure. */
  private List<Misstep> failAfterDeadline(NackVerdict verdict, MessagePosition position) {
    MessageRecord published = new MessageRecord(QUEUE, "key", POSITION, MESSAGE);
    assertThat(
            follow(
                2,
                new Mutation.Put(new QueueRecord(DEAD_LETTERS, 1_000)),
                new Mutation.Put(
                    new QueueRecord(QUEUE, Settings.of(Setting.MAX_ATTEMPTS, 1), DEAD_LETTERS)),
                new Mutation.Put(published)))
        .isEmpty();
    assertThat(follow(3, new Mutation.Remove(published.key()), new Mutation.Put(LEASED))).isEmpty();
    return follow(
        4,
        List.of(
            new Mutation.Remove(LEASED.key()),
            new Mutation.Put(
                new MessageRecord(QUEUE, "key", position, MESSAGE.withOneMoreAttempt(1)))),
        List.of(
            new Executed(new NackMessage(QUEUE, MESSAGE.id(), LEASE, verdict, "", 0), List.of())),
        DEADLINE_MICROS + 1);
  }

  private List<Misstep> follow(long index, Mutation... mutations) {
    return follow(index, List.of(mutations), List.of(), 0);
  }

  private List<Misstep> follow(
      long index, List<Mutation> mutations, List<Executed> commands, long logTimeMicros) {
    return ledger.follow(
        index, mutations, commands, new PublishReading(index, commands, mutations), logTimeMicros);
  }
}
