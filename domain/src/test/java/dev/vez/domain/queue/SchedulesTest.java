package dev.vez.domain.queue;

import static dev.vez.domain.queue.GroupFixture.QUEUE;
import static dev.vez.domain.queue.GroupFixture.SECOND;
import static dev.vez.domain.queue.GroupFixture.ack;
import static org.assertj.core.api.Assertions.assertThat;

import dev.vez.domain.command.CommandOutcome;
import dev.vez.domain.command.PublishMessages;
import dev.vez.domain.command.RunSchedules;
import dev.vez.domain.command.Tick;
import dev.vez.domain.effect.ScheduleDue;
import dev.vez.domain.message.Publication;
import dev.vez.domain.message.Recurrence;
import java.util.List;
import org.junit.jupiter.api.Test;

class SchedulesTest {

  private static final RunSchedules.Ran STARTED = new RunSchedules.Ran(1, 0);
  private static final RunSchedules.Ran SKIPPED = new RunSchedules.Ran(0, 1);

  private final GroupFixture group = GroupFixture.withQueue();

  @Test
  void shouldSkipEveryRunUntilThePreviousOneHasEnded() {
    Publication everySecond = new Publication.Schedule("sync", Recurrence.every(1_000), 1_000, -1);
    group.apply(new PublishMessages(QUEUE, List.of(group.message("a", 1).with(everySecond))));
    group.attach(10);
    assertThat(nextRun()).isEqualTo(STARTED);

    assertThat(List.of(nextRun(), nextRun(), nextRun())).containsOnly(SKIPPED);
    group.apply(ack(group.takeDelivered().getFirst()));

    assertThat(nextRun()).isEqualTo(STARTED);
  }

  private CommandOutcome nextRun() {
    group.advance(SECOND);
    ScheduleDue due =
        group.apply(new Tick()).effects().stream()
            .filter(ScheduleDue.class::isInstance)
            .map(ScheduleDue.class::cast)
            .findFirst()
            .orElseThrow();
    RunSchedules.Answer answer =
        new RunSchedules.Answer(
            "sync",
            due.message().published(),
            due.schedule().dueMicros(),
            group.message("a", 1),
            0,
            1,
            0);
    return group.outcome(new RunSchedules(QUEUE, List.of(answer), Long.MAX_VALUE));
  }
}
