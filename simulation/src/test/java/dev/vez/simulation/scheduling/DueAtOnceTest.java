package dev.vez.simulation.scheduling;

import static org.assertj.core.api.Assertions.assertThat;

import dev.vez.domain.command.AckMessages;
import dev.vez.domain.command.Command;
import dev.vez.domain.command.PublishMessages;
import dev.vez.domain.effect.Deliver;
import dev.vez.domain.id.MessageId;
import dev.vez.domain.message.Bytes;
import dev.vez.domain.message.LeasedMessage;
import dev.vez.domain.message.NewMessage;
import dev.vez.domain.message.Publication;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Many messages of one tenant are due at the same time, such as a newsletter. Other tenants do not
 * notice it.
 */
class DueAtOnceTest {

  /** Can be set with {@code -Dvez.simulation.due}. A million messages need a large heap. */
  private static final int MESSAGES = Integer.getInteger("vez.simulation.due", 50_000);

  private static final String NEWSLETTER = "newsletter";
  private static final int TENANTS = 50;
  private static final int TENANT_SENDS_EVERY_MILLIS = 50;

  /** Delay of every other message that a tenant sends. */
  private static final int DELAY_MILLIS = 1_000;

  private static final int START_MILLIS = 10_000;
  private static final int DUE_MILLIS = START_MILLIS + 2_000;
  private static final int END_MILLIS = START_MILLIS + 5_000;

  private static final int WORKERS = 100;
  private static final int WORK_MILLIS = 5;

  private final ScheduledQueue queue = new ScheduledQueue(false);
  private long messages;

  @Test
  @Tag("ci")
  void shouldNotLetOtherTenantsWait() {
    long usual = new DueAtOnceTest().waitMillisP99(0);

    assertThat(waitMillisP99(MESSAGES)).isLessThanOrEqualTo(usual + 20);
  }

  /**
   * Returns the 99th percentile of the time that messages of the other tenants wait. There is one
   * log entry per millisecond, which is slow: so the state machine needs as many entries as it has
   * time for.
   */
  private long waitMillisP99(int newsletters) {
    queue.advanceTo(1);
    queue.apply(publish(NEWSLETTER, newsletters, 0, DUE_MILLIS));
    List<Long> waits = new ArrayList<>();
    ArrayDeque<List<Deliver>> working = new ArrayDeque<>();
    queue.grant(WORKERS);
    for (int now = START_MILLIS; now < END_MILLIS; now++) {
      queue.advanceTo(now * 1_000L);
      List<Command> commands = new ArrayList<>();
      for (int tenant = 0; tenant < TENANTS; tenant++) {
        int sends = now + tenant;
        if (sends % TENANT_SENDS_EVERY_MILLIS == 0) {
          boolean isDelayed = sends / TENANT_SENDS_EVERY_MILLIS % 2 == 0;
          commands.add(publish("tenant-" + tenant, 1, now, isDelayed ? DELAY_MILLIS : 0));
        }
      }
      List<Deliver> done = working.size() < WORK_MILLIS ? List.of() : working.remove();
      if (!done.isEmpty()) {
        commands.add(
            new AckMessages(
                ScheduledQueue.QUEUE,
                done.stream()
                    .map(each -> new LeasedMessage(each.message().id(), each.lease()))
                    .toList()));
        commands.add(queue.moreCredit(done.size()));
      }
      List<Deliver> deliveries = queue.apply(commands.toArray(Command[]::new));
      working.add(deliveries);
      for (Deliver each : deliveries) {
        if (!each.tenant().equals(NEWSLETTER)) {
          waits.add(now - each.message().publishedAtMillis());
        }
      }
    }
    assertThat(waits).hasSizeGreaterThan(4_000);
    Collections.sort(waits);
    return waits.get(waits.size() * 99 / 100);
  }

  private PublishMessages publish(String tenant, int count, long nowMillis, long delayMillis) {
    List<NewMessage> batch = new ArrayList<>(count);
    for (int i = 0; i < count; i++) {
      MessageId id = new MessageId(1, ++messages);
      batch.add(
          new NewMessage(id, tenant, 1, List.of(), nowMillis, Bytes.EMPTY)
              .with(new Publication.Message(delayMillis, 0, "", 0)));
    }
    return new PublishMessages(ScheduledQueue.QUEUE, batch);
  }
}
