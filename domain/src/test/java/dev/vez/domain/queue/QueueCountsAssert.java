package dev.vez.domain.queue;

import dev.vez.domain.id.QueueId;
import dev.vez.domain.message.DelayedCounts;
import dev.vez.domain.queue.stats.QueueCounts;
import org.assertj.core.api.AbstractAssert;

/** Assertions on the counts of a queue. Every count that an assertion does not name must be 0. */
public final class QueueCountsAssert extends AbstractAssert<QueueCountsAssert, QueueCounts> {

  private final QueueId queue;

  private QueueCountsAssert(QueueCounts actual, QueueId queue) {
    super(actual, QueueCountsAssert.class);
    this.queue = queue;
  }

  public static QueueCountsAssert assertThatQueue(GroupFixture group, QueueId queue) {
    return new QueueCountsAssert(group.counts(queue), queue);
  }

  public void hasOnlyConsumers(int consumers) {
    isEqualTo(new QueueCounts(queue, 0, 0, 0, consumers, 0, DelayedCounts.NONE));
  }

  public void hasOnlyFollowUps(long followUps) {
    isEqualTo(new QueueCounts(queue, 0, 0, 0, 0, 0, new DelayedCounts(0, followUps, 0, 0)));
  }

  public void hasOnlyPendingOfOneTenant(long pending) {
    isEqualTo(new QueueCounts(queue, pending, 0, 0, 0, 1, DelayedCounts.NONE));
  }

  public void hasOnlyRetryingAndOneConsumer(long retrying) {
    isEqualTo(new QueueCounts(queue, 0, retrying, 0, 1, 0, new DelayedCounts(retrying, 0, 0, 0)));
  }
}
