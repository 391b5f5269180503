package dev.vez.domain.queue;

import static dev.vez.domain.queue.GroupFixture.QUEUE;
import static dev.vez.domain.queue.GroupFixture.ack;
import static org.assertj.core.api.Assertions.assertThat;

import com.sun.management.ThreadMXBean;
import dev.vez.domain.catalogue.CatalogueChange;
import dev.vez.domain.command.AckMessages;
import dev.vez.domain.command.AttachConsumer;
import dev.vez.domain.command.BecomeLeader;
import dev.vez.domain.command.Command;
import dev.vez.domain.command.DetachConsumer;
import dev.vez.domain.command.PublishMessages;
import dev.vez.domain.command.Tick;
import dev.vez.domain.config.GroupSettings;
import dev.vez.domain.effect.Deliver;
import dev.vez.domain.id.ConsumerId;
import dev.vez.domain.id.LeaseId;
import dev.vez.domain.id.MessageId;
import dev.vez.domain.id.QueueId;
import dev.vez.domain.message.Bytes;
import dev.vez.domain.message.LeasedMessage;
import dev.vez.domain.message.NewMessage;
import dev.vez.domain.record.QueueRecord;
import dev.vez.domain.statemachine.ApplyResult;
import dev.vez.domain.statemachine.LogEntry;
import dev.vez.domain.statemachine.MachineVersion;
import dev.vez.domain.statemachine.Proposal;
import java.lang.management.ManagementFactory;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Many queues whose messages wait for one limit. */
class WaitingQueuesTest {

  private static final ThreadMXBean THREADS = (ThreadMXBean) ManagementFactory.getThreadMXBean();

  /**
   * The work for a delivery does not grow with the number of waiting queues. It is measured by the
   * allocated memory, which does not depend on the speed of the machine: each change of a sorted
   * collection allocates an entry.
   */
  @Test
  void shouldNotDoMoreWorkIfMoreQueuesWait() {
    assertThat(bytesPerDelivery(2_000)).isLessThan(2 * bytesPerDelivery(20));
  }

  /** Many pauses can end at the same time. */
  @Test
  @Tag("ci")
  void shouldNotDoMoreWorkIfMoreLimitsHaveCapacity() {
    assertThat(bytesPerDeliveryOf(8_000)).isLessThan(3 * bytesPerDeliveryOf(100) / 2);
  }

  /** Returns the memory for each delivery if ten queues wait for each of these limits. */
  private static long bytesPerDeliveryOf(int limits) {
    Broker broker = new Broker(10);
    broker.change(new CatalogueChange.SetConcurrency("endpoint:*", 0));
    for (int i = 0; i < limits; i++) {
      String key = "endpoint:" + i;
      for (int queue = 0; queue < 10; queue++) {
        broker.apply(broker.publish(new QueueId(1, queue), key, key));
      }
    }
    broker.delivered.clear();
    broker.allocated = 0;
    broker.change(new CatalogueChange.SetConcurrency("endpoint:*", 10));
    while (broker.delivered.size() < 10 * limits) {
      broker.apply(new Tick());
    }
    return broker.allocated / broker.delivered.size();
  }

  /**
   * Which queues the state machine knows to be runnable depends on when they could deliver last. A
   * replica that has restarted does not know that.
   */
  @Test
  void shouldDeliverTheSameMessagesAfterARestart() {
    List<String> delivered = deliveredAtOnce(false);
    assertThat(delivered).hasSize(1_024).isEqualTo(deliveredAtOnce(true));
  }

  /** Returns what an entry delivers in which many queues become able to deliver. */
  private static List<String> deliveredAtOnce(boolean isRestarted) {
    GroupFixture group = new GroupFixture(GroupSettings.DEFAULT, Long.MAX_VALUE, false);
    List<QueueId> waiting = IntStream.range(20, 40).mapToObj(i -> new QueueId(i, 0)).toList();
    group.createQueue(QUEUE);
    group.applyChange(new CatalogueChange.SetConcurrency("llm", 1));
    List<DetachConsumer> detaches = new ArrayList<>();
    for (QueueId queue : waiting) {
      group.createQueue(queue);
      ConsumerId consumer = group.attach(queue, 10);
      detaches.add(new DetachConsumer(queue, consumer, new LeaseId(Long.MAX_VALUE, 0)));
      group.apply(group.throttled(queue, "a", 1, 2, "llm"));
    }
    group.apply(group.publishMany("a", 1, 2_000));
    group.applyAll(detaches);
    group.apply(ack(group.takeDelivered().getFirst()));
    if (isRestarted) {
      group.reopen();
    }

    List<Command> attaches = new ArrayList<>();
    attaches.add(new AttachConsumer(QUEUE, new ConsumerId(1, 1_000), 10_000));
    waiting.forEach(
        queue -> attaches.add(new AttachConsumer(queue, new ConsumerId(1, queue.index()), 10)));
    group.applyAll(attaches);
    return group.takeDelivered().stream().map(each -> each.lease() + " " + each.queue()).toList();
  }

  /** Returns how much memory the state machine allocates for a delivery on average. */
  private static long bytesPerDelivery(int queues) {
    Broker broker = new Broker(queues);
    broker.deliver(1_000);
    broker.allocated = 0;
    broker.deliver(1_000);
    return broker.allocated / 1_000;
  }

  /** Queues with one consumer each, and a limit of one message in flight for all of them. */
  private static final class Broker {

    private final MapStore store = new MapStore();
    private final QueueStateMachine machine = DirectChange.recover(store, Long.MAX_VALUE);
    private final List<Deliver> delivered = new ArrayList<>();
    private long index;
    private long messages;
    private long allocated;

    Broker(int queues) {
      apply(new BecomeLeader(GroupSettings.DEFAULT, MachineVersion.NEWEST));
      List<QueueRecord> records = new ArrayList<>();
      for (int i = 0; i < queues; i++) {
        records.add(new QueueRecord(new QueueId(1, i), 60_000));
      }
      records.forEach(record -> change(new CatalogueChange.CreateQueue(record)));
      change(new CatalogueChange.SetConcurrency("llm", 1));
      for (QueueRecord queue : records) {
        apply(
            new AttachConsumer(queue.id(), new ConsumerId(1, queue.id().ordinal() + 1), 1_000_000),
            publish(queue.id()),
            publish(queue.id()));
      }
    }

    /** Settles the message in flight and replaces it, so that the next queue gets the slot. */
    void deliver(int times) {
      for (int i = 0; i < times; i++) {
        Deliver last = delivered.getLast();
        apply(
            new AckMessages(
                last.queue(), List.of(new LeasedMessage(last.message().id(), last.lease()))),
            publish(last.queue()));
        assertThat(delivered.getLast().queue()).isNotEqualTo(last.queue());
      }
    }

    private PublishMessages publish(QueueId queue) {
      return publish(queue, "a", "llm");
    }

    private PublishMessages publish(QueueId queue, String key, String sharedLimit) {
      MessageId id = new MessageId(1, ++messages);
      return new PublishMessages(
          queue, List.of(new NewMessage(id, key, 1, List.of(sharedLimit), 0, Bytes.EMPTY)));
    }

    private void change(CatalogueChange change) {
      apply(DirectChange.of(change));
    }

    private void apply(Command... commands) {
      index++;
      LogEntry entry = new LogEntry(index, 1, new Proposal(1, index, index, List.of(commands)));
      long before = THREADS.getCurrentThreadAllocatedBytes();
      ApplyResult applied = machine.apply(entry);
      allocated += THREADS.getCurrentThreadAllocatedBytes() - before;
      store.write(applied.mutations());
      applied.effects().stream()
          .filter(Deliver.class::isInstance)
          .forEach(effect -> delivered.add((Deliver) effect));
    }
  }
}
