package dev.vez.domain.queue;

import static org.assertj.core.api.Assertions.assertThat;

import dev.vez.domain.command.PublishMessages;
import dev.vez.domain.message.NewMessage;
import dev.vez.domain.message.Publication;
import dev.vez.domain.queue.state.MessageCache;
import dev.vez.domain.record.StateReader;
import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** How many messages are delivered from memory, and how many are read from the store at a time. */
class MessageCacheTest {

  private final GroupFixture group = GroupFixture.withQueue();

  /** The size of each page that was requested from the store. */
  private final List<Object> pages = new ArrayList<>();

  @Test
  void shouldCacheMoreMessagesOfAQueueWithOneFlow() {
    restart(Long.MAX_VALUE);
    group.apply(group.publishMany("a", 1, 1_000));

    group.attach(1_000);

    assertThat(group.takeDelivered()).hasSizeGreaterThan(128);
    assertThat(pages).isEmpty();
  }

  @Test
  void shouldReadLargePagesForAQueueWithOneFlow() {
    group.apply(group.publishMany("a", 1, 300));
    restart(Long.MAX_VALUE);

    group.attach(1);

    assertThat(pages).containsExactly(256);
  }

  /** Flows take turns, so many of them may need a page in the same entry. */
  @Test
  void shouldReadSmallPagesForAQueueWithManyFlows() {
    group.apply(group.publish("a", "b", "c", "d", "e"));
    restart(Long.MAX_VALUE);

    group.attach(2);

    assertThat(pages).containsExactly(64, 64);
  }

  @Test
  void shouldLeaveHalfOfTheMemoryToOtherFlows() {
    restart(20_000); // 128 messages need three quarters of it.
    group.apply(group.publishMany("a", 1, 128));
    group.apply(group.publish("a"));

    group.attach(129);

    assertThat(pages).hasSize(1);
  }

  /** Otherwise each replacement would search thousands of messages. */
  @Test
  void shouldCacheFewMessagesWithNames() {
    restart(Long.MAX_VALUE);
    group.apply(group.publishMany("a", 1, 128));
    NewMessage named = group.message("a", 1).with(new Publication.Message(0, 0, "name", 0));
    group.apply(new PublishMessages(GroupFixture.QUEUE, List.of(named)));

    group.attach(129);

    assertThat(pages).hasSize(1);
  }

  private void restart(long budgetBytes) {
    StateReader recording =
        (StateReader)
            Proxy.newProxyInstance(
                StateReader.class.getClassLoader(),
                new Class<?>[] {StateReader.class},
                (_, method, arguments) -> {
                  if (method.getName().equals("readMessages")) {
                    pages.add(arguments[3]);
                  }
                  return method.invoke(group.store, arguments);
                });
    group.machine = DirectChange.recover(recording, MessageCache.Limits.ofBudget(budgetBytes));
  }
}
