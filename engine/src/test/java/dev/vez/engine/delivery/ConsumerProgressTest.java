package dev.vez.engine.delivery;

import static org.assertj.core.api.Assertions.assertThat;

import dev.vez.domain.effect.Deliver;
import dev.vez.domain.id.ConsumerId;
import dev.vez.domain.id.LeaseId;
import dev.vez.domain.id.MessagePosition;
import dev.vez.domain.id.QueueId;
import dev.vez.domain.message.MessageMetadata;
import dev.vez.ports.storage.SampleRecords;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class ConsumerProgressTest {

  private static final QueueId QUEUE = new QueueId(1, 0);
  private static final MessageMetadata MESSAGE =
      SampleRecords.message(QUEUE, "key", new MessagePosition(1, 0)).message();
  private static final int IN_FLIGHT = 100;
  private static final int LEASES = 100_000;

  private final ConsumerProgress progress = new ConsumerProgress();

  /** The sync thread reads them after a detach, while the group thread applies the next entries. */
  @Test
  void shouldReturnTheStartedMessagesWhileLeasesEnd() {
    for (int i = 1; i <= IN_FLIGHT; i++) {
      lease(i);
    }

    CompletableFuture<Void> groupThread =
        CompletableFuture.runAsync(
            () -> {
              for (int i = 1; i <= LEASES; i++) {
                lease(IN_FLIGHT + i);
                progress.leaseEnded(new LeaseId(i, 0), 0);
              }
            });
    while (!groupThread.isDone()) {
      assertThat(progress.startedMessages()).hasSizeBetween(IN_FLIGHT - 1, IN_FLIGHT + 1);
    }
    groupThread.join();
  }

  private void lease(int index) {
    LeaseId lease = new LeaseId(index, 0);
    progress.leaseBegun(
        new Deliver(QUEUE, new ConsumerId(1, 1), index, lease, "key", MESSAGE, 1_000, false), 0);
    progress.started(lease);
  }
}
