package dev.vez.domain.queue.sweep;

import static dev.vez.domain.queue.GroupFixture.QUEUE;
import static dev.vez.domain.queue.GroupFixture.nack;
import static org.assertj.core.api.Assertions.assertThat;

import dev.vez.domain.command.NackVerdict;
import dev.vez.domain.effect.Deliver;
import dev.vez.domain.id.QueueId;
import dev.vez.domain.message.MessageCursor;
import dev.vez.domain.message.MessageState;
import dev.vez.domain.queue.GroupFixture;
import dev.vez.domain.queue.stats.MessagePage;
import dev.vez.domain.queue.stats.MessageView;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class MessageBrowserTest {

  private final GroupFixture group = GroupFixture.withQueue();

  @Test
  void shouldReadReadyMessagesByTenantAndPosition() {
    group.apply(group.publish("b", "a", "b", "c", "a", "b"));

    for (int max = 1; max < 9; max++) {
      assertThat(read(MessageState.PENDING, null, max))
          .as("in pages of %d", max)
          .containsExactly("a2", "a5", "b1", "b3", "b6", "c4");
      assertThat(read(MessageState.PENDING, "b", max)).containsExactly("b1", "b3", "b6");
      assertThat(read(MessageState.PENDING, "missing", max)).isEmpty();
    }
  }

  @Test
  void shouldReadLeasedMessagesByLease() {
    group.apply(group.publish("a", "b", "a", "b", "a"));
    group.attach(4);
    List<String> leased =
        group.takeDelivered().stream()
            .map(each -> each.tenant() + each.message().id().low())
            .toList();

    for (int max = 1; max < 6; max++) {
      assertThat(read(MessageState.LEASED, null, max)).containsExactlyElementsOf(leased);
      assertThat(read(MessageState.LEASED, "b", max)).hasSize(2);
    }
    assertThat(read(MessageState.PENDING, null, 9)).hasSize(1);
  }

  @Test
  void shouldReadDelayedMessagesOfTheSameTime() {
    group.apply(group.publish("a", "b", "a", "b", "a"));
    group.attach(5);
    List<Deliver> delivered = group.takeDelivered();
    group.applyAll(
        delivered.stream().map(each -> nack(each, new NackVerdict.Retry(5_000))).toList());

    for (int max = 1; max < 7; max++) {
      assertThat(read(MessageState.DELAYED, null, max)).hasSize(5).doesNotHaveDuplicates();
      assertThat(read(MessageState.DELAYED, "b", max)).hasSize(2);
    }
  }

  @Test
  void shouldReadABoundedNumberOfFlows() {
    for (int i = 0; i < 100; i++) {
      group.apply(group.publish("key" + i));
    }
    group.attach(100);
    group.apply(group.publish("last"));

    MessagePage page = page(MessageState.PENDING, null, MessageCursor.START, 10);

    assertThat(page.messages()).isEmpty();
    assertThat(page.next()).isNotNull();
    assertThat(read(MessageState.PENDING, null, 10)).containsExactly("last101");
  }

  @Test
  void shouldStartAtAnyMessage() {
    group.apply(group.publish("a", "a", "b", "b"));
    group.attach(1);

    for (MessageState state : MessageState.values()) {
      for (MessageView each : page(state, null, MessageCursor.START, 9).messages()) {
        assertThat(page(state, null, each.cursor(), 1).messages()).containsExactly(each);
      }
    }
  }

  @Test
  void shouldKnowNoOtherQueue() {
    assertThat(
            group
                .machine
                .queries()
                .messages(new QueueId(9, 9), MessageState.PENDING, null, MessageCursor.START, 1))
        .isEmpty();
  }

  private List<String> read(MessageState state, @Nullable String key, int max) {
    List<String> read = new ArrayList<>();
    MessageCursor next = MessageCursor.START;
    while (next != null) {
      MessagePage page = page(state, key, next, max);
      assertThat(page.messages().size()).isLessThanOrEqualTo(max);
      page.messages().forEach(each -> read.add(each.tenant() + each.message().id().low()));
      next = page.next();
    }
    return read;
  }

  private MessagePage page(MessageState state, @Nullable String key, MessageCursor from, int max) {
    return group.machine.queries().messages(QUEUE, state, key, from, max).orElseThrow();
  }
}
