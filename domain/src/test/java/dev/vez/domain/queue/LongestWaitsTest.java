package dev.vez.domain.queue;

import static dev.vez.domain.queue.GroupFixture.DEAD_LETTERS;
import static dev.vez.domain.queue.GroupFixture.QUEUE;
import static dev.vez.domain.queue.GroupFixture.ack;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import dev.vez.domain.catalogue.CatalogueChange;
import dev.vez.domain.command.PublishMessages;
import dev.vez.domain.effect.Deliver;
import dev.vez.domain.id.QueueId;
import dev.vez.domain.message.NewMessage;
import dev.vez.domain.queue.stats.DeliveryStatus;
import dev.vez.domain.queue.stats.DeliveryStatus.TenantStatus;
import dev.vez.domain.queue.stats.FlowWait;
import dev.vez.domain.queue.stats.LongestWaits;
import dev.vez.domain.record.StateReader;
import java.lang.reflect.Proxy;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The flows that wait longest, as metrics show them. */
class LongestWaitsTest {

  private static final int MANY = 10_000;

  private final GroupFixture group = GroupFixture.withQueue();
  private final AtomicInteger reads = new AtomicInteger();

  @Test
  void shouldOrderFlowsByTheirFirstMessage() {
    publish("a", 30);
    publish("b", 10);
    publish("b", 5);
    publish("c", 20);

    LongestWaits waits = group.machine.queries().longestWaits();

    assertThat(waits.perQueue()).containsExactly(wait("b", 10));
    assertThat(waits.overall()).containsExactly(wait("b", 10), wait("c", 20), wait("a", 30));
  }

  @Test
  void shouldForgetFlowsThatNoLongerWait() {
    publish("a", 10);
    publish("a", 40);
    publish("b", 20);
    publish("c", 30);
    assertThat(group.machine.queries().longestWaits().overall()).hasSize(3);

    group.attach(2);
    List<Deliver> delivered = group.takeDelivered();

    assertThat(group.machine.queries().longestWaits().overall())
        .as("a has another message")
        .containsExactly(wait("c", 30), wait("a", 40));
    delivered.forEach(each -> group.apply(ack(each)));
    group.attach(10);
    assertThat(group.machine.queries().longestWaits())
        .isEqualTo(new LongestWaits(List.of(), List.of()));
  }

  @Test
  void shouldIncludeFlowsThatWaitForTokens() {
    group.setBucket("api", 0, 1_000_000);
    group.apply(group.throttled(QUEUE, "slow", 1, 3, "api"));
    publish("other", 5_000);
    group.attach(1);
    group.attach(1);

    assertThat(group.machine.queries().longestWaits().overall())
        .containsExactly(wait("slow", 1_000));
  }

  @Test
  void shouldShowDeadLettersOnlyForTheirQueue() {
    GroupFixture withDeadLetters = GroupFixture.withDeadLetters();
    withDeadLetters.apply(message(withDeadLetters, DEAD_LETTERS, "old", 1));
    withDeadLetters.apply(message(withDeadLetters, QUEUE, "a", 50));

    LongestWaits waits = withDeadLetters.machine.queries().longestWaits();

    assertThat(waits.perQueue())
        .containsExactly(wait("a", 50), new FlowWait(DEAD_LETTERS, "old", 1));
    assertThat(waits.overall()).containsExactly(wait("a", 50));
  }

  @Test
  void shouldForgetDeletedQueues() {
    publish("a", 10);
    assertThat(group.machine.queries().longestWaits().perQueue()).hasSize(1);

    group.applyChange(new CatalogueChange.DeleteQueue(QUEUE));

    assertThat(group.machine.queries().longestWaits())
        .isEqualTo(new LongestWaits(List.of(), List.of()));
  }

  /** A sample looks at a part of the flows, so the next ones must look at the others. */
  @Test
  void shouldFindTheLongestWaitsOfManyFlows() {
    group.apply(
        new PublishMessages(
            QUEUE,
            IntStream.range(0, MANY)
                .mapToObj(i -> message(group, "key-" + i, i % 400 == 7 ? i : 100_000 + i))
                .toList()));
    List<FlowWait> expected =
        IntStream.range(0, 20).map(i -> i * 400 + 7).mapToObj(i -> wait("key-" + i, i)).toList();

    assertThat(group.machine.queries().longestWaits().overall()).isNotEqualTo(expected);
    for (int i = 0; i < 4; i++) {
      group.machine.queries().longestWaits();
    }

    assertThat(group.machine.queries().longestWaits().overall()).isEqualTo(expected);
    assertThat(group.machine.queries().longestWaits().perQueue()).containsExactly(wait("key-7", 7));
  }

  /** After a restart, no message is cached. */
  @Test
  void shouldReadFewMessagesFromTheStore() {
    group.apply(
        new PublishMessages(
            QUEUE,
            IntStream.range(0, 200).mapToObj(i -> message(group, "key-" + i, 1_000 - i)).toList()));
    QueueStateMachine recovered = restart();

    for (int i = 1; i <= 4; i++) {
      assertThat(recovered.queries().longestWaits().perQueue()).hasSize(1);
      assertThat(reads.get()).isBetween(1, 64 * i);
    }

    assertThat(recovered.queries().longestWaits().perQueue()).containsExactly(wait("key-199", 801));
    assertThat(reads.get()).as("each key once").isEqualTo(200);
    recovered.queries().longestWaits();
    assertThat(reads.get()).as("nothing has changed").isEqualTo(200);
  }

  @Test
  void shouldExplainWhatTheTenantsWithTheLongestWaitsWaitFor() {
    publish("a", 30);
    publish("b", 10);
    publish("c", 20);
    group.setBucket("api", 0, 0);
    group.apply(group.throttled(QUEUE, "limited", 1, 1, "api"));
    group.attach(1);

    DeliveryStatus status = group.machine.queries().longestWaiting(QUEUE, 2).orElseThrow();

    assertThat(status.pending()).isEqualTo(3);
    assertThat(status.leased()).isEqualTo(1);
    assertThat(status.tenants())
        .extracting(TenantStatus::tenant, TenantStatus::sinceMillis, TenantStatus::weight)
        .as("a was delivered first")
        .containsExactly(tuple("b", 10L, 1), tuple("c", 20L, 1));
    assertThat(group.machine.queries().deliveryStatus(QUEUE, "limited", 1).orElseThrow().tenants())
        .extracting(TenantStatus::sinceMillis)
        .containsExactly(1_000L);
  }

  @Test
  void shouldReadOnlyTheOldestMessagesToExplainLongWaits() {
    for (int i = 0; i < 50; i++) {
      publish("key-" + i, 100 + i);
    }
    QueueStateMachine recovered = restart();

    assertThat(recovered.queries().longestWaiting(QUEUE, 3).orElseThrow().tenants())
        .extracting(TenantStatus::tenant)
        .containsExactly("key-0", "key-1", "key-2");
    assertThat(reads.get()).isBetween(3, 6);
  }

  /** Whatever the number of keys and queues, none of them may use up the reads of the others. */
  @ParameterizedTest
  @CsvSource({"2, 65", "2, 5000", "3, 1000", "100, 70"})
  @Tag("ci")
  void shouldFindTheWaitOfEachQueueAfterARestart(int queues, int keys) {
    List<QueueId> ids = IntStream.range(0, queues).mapToObj(i -> new QueueId(100, i)).toList();
    for (QueueId id : ids) {
      group.createQueue(id);
      group.apply(
          new PublishMessages(
              id,
              IntStream.range(0, keys).mapToObj(i -> message(group, "key-" + i, 500)).toList()));
    }
    QueueStateMachine recovered = restart();

    recovered.queries().longestWaits();

    assertThat(recovered.queries().longestWaits().perQueue())
        .extracting(FlowWait::queue)
        .containsExactlyElementsOf(ids);
    assertThat(reads.get()).isLessThanOrEqualTo(2 * 64);
  }

  /** Returns the state machine after a restart. It counts its reads of messages. */
  private QueueStateMachine restart() {
    StateReader counted =
        (StateReader)
            Proxy.newProxyInstance(
                StateReader.class.getClassLoader(),
                new Class<?>[] {StateReader.class},
                (_, method, arguments) -> {
                  reads.addAndGet(method.getName().equals("readMessages") ? 1 : 0);
                  return method.invoke(group.store, arguments);
                });
    return DirectChange.recover(counted, Long.MAX_VALUE);
  }

  private void publish(String key, long atMillis) {
    group.apply(message(group, QUEUE, key, atMillis));
  }

  private static PublishMessages message(
      GroupFixture group, QueueId queue, String key, long atMillis) {
    return new PublishMessages(queue, List.of(message(group, key, atMillis)));
  }

  private static NewMessage message(GroupFixture group, String key, long atMillis) {
    NewMessage plain = group.message(key, 1);
    return new NewMessage(plain.id(), key, 1, List.of(), atMillis, plain.payload());
  }

  private static FlowWait wait(String key, long sinceMillis) {
    return new FlowWait(QUEUE, key, sinceMillis);
  }
}
