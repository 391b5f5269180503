package dev.vez.engine.messaging;

import static org.assertj.core.api.Assertions.assertThat;

import dev.vez.domain.effect.ScheduleDue;
import dev.vez.domain.id.MessageId;
import dev.vez.domain.id.MessagePosition;
import dev.vez.domain.id.QueueId;
import dev.vez.domain.message.MessageMetadata;
import dev.vez.domain.message.MessageTraits;
import dev.vez.domain.message.Recurrence;
import dev.vez.domain.record.JobDetails.Schedule;
import java.util.List;
import org.junit.jupiter.api.Test;

class DueSchedulesTest {

  private static final QueueId FIRST = new QueueId(1, 0);
  private static final QueueId SECOND = new QueueId(2, 0);

  private final DueSchedules waiting = new DueSchedules();

  @Test
  void shouldLetSmallTenantOvertakeFlood() {
    for (int i = 0; i < 100_000; i++) {
      waiting.add(due(FIRST, "large", "n" + i));
    }
    waiting.add(due(FIRST, "small", "n"));

    assertThat(waiting.take(FIRST, 2))
        .extracting(ScheduleDue::tenant)
        .containsExactly("large", "small");
    assertThat(waiting.take(FIRST, 100_000)).hasSize(DueSchedules.MAX / 5 - 1);
  }

  @Test
  void shouldKeepRoomForOtherQueues() {
    for (int i = 0; i < 100_000; i++) {
      waiting.add(due(FIRST, "tenant-" + i, "n"));
    }
    waiting.add(due(SECOND, "small", "n"));

    assertThat(waiting.take(SECOND, 10)).hasSize(1);
    assertThat(waiting.take(FIRST, 100_000)).hasSize(DueSchedules.MAX / 2);
  }

  @Test
  void shouldMergeRepeatedQuestionsAndBeIdleOnlyAfterAnEmptyResult() {
    assertThat(waiting.add(due(FIRST, "acme", "n"))).isTrue();
    assertThat(waiting.add(due(FIRST, "acme", "n"))).isFalse();
    assertThat(waiting.take(FIRST, 10)).hasSize(1);
    assertThat(waiting.add(due(FIRST, "acme", "n"))).isFalse();
    assertThat(waiting.take(FIRST, 10)).hasSize(1);
    assertThat(waiting.take(FIRST, 10)).isEmpty();
    assertThat(waiting.add(due(FIRST, "acme", "n"))).isTrue();
  }

  private static ScheduleDue due(QueueId queue, String tenant, String name) {
    MessageMetadata message =
        new MessageMetadata(new MessageId(1, 1), MessagePosition.NONE, 1, List.of(), 0, 0, 0, 0)
            .with(new MessageTraits(name, 0, 0), 0);
    return new ScheduleDue(
        queue,
        tenant,
        message,
        new Schedule(Recurrence.every(1_000), 0, 0, 0, Schedule.Runs.NONE, false, 0));
  }
}
