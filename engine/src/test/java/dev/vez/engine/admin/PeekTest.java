package dev.vez.engine.admin;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import dev.vez.domain.id.LeaseId;
import dev.vez.domain.id.MessageId;
import dev.vez.domain.message.Bytes;
import dev.vez.domain.message.MessageState;
import dev.vez.engine.RecordingSink;
import dev.vez.engine.TestNode;
import dev.vez.engine.admission.RequestLimits;
import dev.vez.ports.api.Peek;
import dev.vez.ports.api.PeekedMessages;
import dev.vez.ports.api.PeekedMessages.Holder;
import dev.vez.ports.api.PeekedMessages.PeekedMessage;
import dev.vez.ports.api.PublishInput;
import dev.vez.ports.delivery.Delivery;
import dev.vez.ports.hooks.EnqueueHookOutput;
import dev.vez.ports.result.Rejection;
import dev.vez.ports.result.Result;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** Shows messages of a queue, with the whole engine. */
class PeekTest {

  private static final String QUEUE = "orders";

  private final TestNode node = TestNode.withQueue(QUEUE);

  @Test
  void shouldShowMessagesOfAllStatesAndChangeNothing() {
    for (int i = 1; i <= 5; i++) {
      node.published(QUEUE, "m" + i);
    }
    RecordingSink sink = node.consume(QUEUE, 2);
    node.scheduler.runReady();
    Delivery first = sink.deliveries().getFirst();
    node.accepted(node.nack(QUEUE, first.message().id(), LeaseId.NONE, "no luck"));
    node.scheduler.runReady();
    int delivered = sink.deliveries().size();

    List<PeekedMessage> all = peekAll(null, 2, true);

    assertThat(all).hasSize(5);
    assertThat(all)
        .extracting(PeekedMessage::state)
        .containsExactly(
            MessageState.PENDING,
            MessageState.PENDING,
            MessageState.PENDING,
            MessageState.PENDING,
            MessageState.LEASED);
    assertThat(all)
        .allSatisfy(
            each -> {
              assertThat(each.content().headers()).containsKey("header");
              assertThat(each.content().payload())
                  .isEqualTo(TestNode.bytes(each.content().headers().getOrDefault("header", "")));
              assertThat(each.payloadBytes()).isEqualTo(2);
              assertThat(each.remainingMillis() > 0)
                  .isEqualTo(each.state() != MessageState.PENDING);
            });
    assertThat(all)
        .filteredOn(each -> each.message().attempts() == 1)
        .singleElement()
        .satisfies(
            each -> assertThat(each.content().headers()).containsEntry("vez-failure", "no luck"));
    assertThat(node.summary(QUEUE).leased()).isEqualTo(1);
    node.scheduler.runReady();
    assertThat(sink.deliveries()).hasSize(delivered);
  }

  @Test
  void shouldShowBodiesOnlyOnRequest() {
    node.published(QUEUE, "secret");

    assertThat(peekAll(MessageState.PENDING, 0, false))
        .singleElement()
        .satisfies(
            each -> {
              assertThat(each.content().payload()).isEqualTo(Bytes.EMPTY);
              assertThat(each.payloadBytes()).isEqualTo(6);
            });
  }

  @Test
  void shouldLimitTheSizeOfAPage() {
    PublishInput.Message large = TestNode.message(Map.of(), TestNode.bytes("x".repeat(400_000)));
    for (int i = 0; i < 5; i++) {
      MessageId _ = node.accepted(node.publish(QUEUE, large, 1));
    }

    PeekedMessages page = node.accepted(peek(null, "", 100, true));

    assertThat(page.messages()).as("at most 1 MiB").hasSize(2);
    assertThat(page.nextPageToken()).isNotEmpty();
    assertThat(peekAll(null, 100, true)).hasSize(5);
  }

  /** Otherwise, a page could be too large for a call between nodes. */
  @Test
  void shouldCountHeadersAndNamesInTheSize() {
    node.hooks.deciding(
        "many keys",
        input ->
            new EnqueueHookOutput(
                "a",
                1,
                IntStream.range(0, RequestLimits.DEFAULT.sharedLimitsMax())
                    .mapToObj(i -> i + "x".repeat(EnqueueHookOutput.NAME_BYTES_MAX - 2))
                    .toList()));
    node.createQueue("keys", "many keys");
    for (int i = 0; i < 80; i++) {
      node.published("keys", "m");
    }

    PeekedMessages page =
        node.accepted(
            node.services().maintenance().peek(new Peek("keys", null, null, "", "", 100, false)));

    assertThat(page.messages()).hasSizeBetween(60, 64);
    assertThat(page.nextPageToken()).isNotEmpty();
  }

  @Test
  void shouldLeaveOutNoLeaseEvenIfItIsExtendedMeanwhile() {
    for (int i = 1; i <= 6; i++) {
      node.published(QUEUE, "m" + i);
    }
    RecordingSink sink = node.consume(QUEUE, 6);
    node.scheduler.runReady();

    PeekedMessages first = node.accepted(peek(MessageState.LEASED, "", 2, false));
    Delivery last = sink.deliveries().getLast();
    node.accepted(node.extend(QUEUE, last.message().id(), last.lease(), 600_000));
    PeekedMessages others =
        node.accepted(peek(MessageState.LEASED, first.nextPageToken(), 100, false));

    assertThat(Stream.concat(first.messages().stream(), others.messages().stream()))
        .extracting(each -> each.message().id())
        .containsExactlyElementsOf(
            sink.deliveries().stream().map(each -> each.message().id()).toList());
    assertThat(others.nextPageToken()).isEmpty();
  }

  @Test
  void shouldNameTheConsumerOfALeasedMessage() {
    node.published(QUEUE, "first");
    node.published(QUEUE, "second");
    node.consume(QUEUE, 1);
    node.scheduler.advanceMillis(5_000);

    List<PeekedMessage> messages = peekAll(null, 100, false);

    assertThat(messages)
        .extracting(PeekedMessage::state, PeekedMessage::holder)
        .containsExactly(
            tuple(MessageState.PENDING, null),
            tuple(MessageState.LEASED, new Holder(RecordingSink.CONSUMER, 5_000)));
    node.crashAndRestart();
    assertThat(peekAll(MessageState.LEASED, 100, false))
        .as("the consumer has not connected again")
        .extracting(PeekedMessage::holder)
        .containsOnlyNulls();
  }

  @Test
  void shouldRejectInvalidRequests() {
    assertThat(node.rejected(peek(null, "", 101, false)))
        .isInstanceOfSatisfying(
            Rejection.InvalidArgument.class,
            problem -> assertThat(problem.field()).isEqualTo("limit"));
    for (String token :
        List.of("x", "PENDING.0.0", "LOST.0.0.0", "PENDING.0.-1.0", "PENDING.0.1.99999999999")) {
      assertThat(node.rejected(peek(null, token, 1, false)))
          .as(token)
          .isInstanceOfSatisfying(
              Rejection.InvalidArgument.class,
              problem -> assertThat(problem.field()).isEqualTo("page_token"));
    }
    assertThat(
            node.rejected(
                node.services()
                    .maintenance()
                    .peek(new Peek("missing", null, null, "", "", 1, false))))
        .isEqualTo(new Rejection.QueueNotFound("missing"));
  }

  private List<PeekedMessage> peekAll(@Nullable MessageState state, int limit, boolean hasBodies) {
    List<PeekedMessage> all = new ArrayList<>();
    String token = "";
    do {
      PeekedMessages page = node.accepted(peek(state, token, limit, hasBodies));
      all.addAll(page.messages());
      token = page.nextPageToken();
    } while (!token.isEmpty());
    return all;
  }

  private CompletionStage<Result<PeekedMessages>> peek(
      @Nullable MessageState state, String token, int limit, boolean hasBodies) {
    return node.services()
        .maintenance()
        .peek(new Peek(QUEUE, state, null, "", token, limit, hasBodies));
  }
}
