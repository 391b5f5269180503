package dev.vez.simulation.audit;

import static org.assertj.core.api.Assertions.assertThat;

import dev.vez.domain.id.LeaseId;
import dev.vez.domain.id.MessagePosition;
import dev.vez.domain.message.Publication;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class OrderAuditTest {

  private static final String QUEUE = "orders";

  private final Findings findings = new Findings(Set.of(Invariant.FIFO_WITHIN_TENANT));
  private final OrderAudit audit = new OrderAudit(false, findings);
  private final GroupLog log = new GroupLog(true, findings);

  @Test
  void shouldDetectAcceptedMessagesInAnotherOrderThanTheirCalls() {
    deliver(2, 10, AuditedAnswer.ACCEPTED);
    deliver(1, 11, AuditedAnswer.ACCEPTED);
    audit.end();

    assertThat(findings.first()).isPresent();
  }

  /** A request can wait in a broken connection while its client sends others to the next leader. */
  @Test
  void shouldExpectNoOrderOfMessagesWithAnUnknownOutcome() {
    deliver(2, 10, AuditedAnswer.ACCEPTED);
    deliver(1, 11, AuditedAnswer.UNKNOWN);
    deliver(3, 12, AuditedAnswer.ACCEPTED);
    audit.end();

    assertThat(findings.first()).isEmpty();
  }

  @ParameterizedTest
  @CsvSource({"20, false", "22, true", "23, true"})
  void shouldOrderAMessageByItsFirstLeaseEvenIfThatWasNeverSent(long leasedAt, boolean isBreach) {
    audit.leased(new MessagePosition(10, 0), new LeaseId(leasedAt, 1), log);
    deliver(2, 11, 21, AuditedAnswer.ACCEPTED);
    deliver(1, 10, 23, AuditedAnswer.ACCEPTED);

    assertThat(findings.first().isPresent()).isEqualTo(isBreach);
  }

  /** Delivers the message of a call, which lies in this log entry. */
  private void deliver(long call, long index, AuditedAnswer answer) {
    deliver(call, index, index, answer);
  }

  private void deliver(long call, long index, long leasedAt, AuditedAnswer answer) {
    MessageStory message =
        new MessageStory(
            new Event.PublishCalled(
                call, 1, QUEUE, 7, "key", 1, List.of(), null, false, "", Publication.Message.PLAIN),
            call,
            0);
    message.position = new MessagePosition(index, 0);
    message.tenant = "key";
    message.answer = answer;
    LeaseId lease = new LeaseId(leasedAt, 1);
    audit.leased(message.position, lease, log);
    LeaseStory story =
        new LeaseStory(
            lease,
            1,
            new Event.Delivered(
                1,
                QUEUE,
                call,
                lease,
                "key",
                message.position,
                0,
                0,
                1_000,
                List.of(),
                false,
                false),
            index,
            0,
            0);
    message.add(story);
    audit.delivered(message, story, false, log);
  }
}
