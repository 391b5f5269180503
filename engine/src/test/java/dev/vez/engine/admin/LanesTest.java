package dev.vez.engine.admin;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import dev.vez.domain.command.ChangeMessage;
import dev.vez.domain.message.Recurrence;
import dev.vez.domain.queue.stats.DeliveryStatus.WaitReason;
import dev.vez.domain.queue.stats.LanePage;
import dev.vez.engine.RecordingSink;
import dev.vez.engine.TestNode;
import dev.vez.ports.api.Peek;
import dev.vez.ports.api.PeekedMessages;
import dev.vez.ports.api.PeekedMessages.PeekedMessage;
import dev.vez.ports.api.PublishInput;
import dev.vez.ports.api.PublishedMessage;
import dev.vez.ports.api.Purge;
import dev.vez.ports.api.QueueMaintenance;
import dev.vez.ports.delivery.Delivery;
import dev.vez.ports.delivery.MessageContent;
import dev.vez.ports.delivery.PublishOptions;
import dev.vez.ports.result.Rejection;
import dev.vez.ports.result.Result;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Publishes to lanes and administers them, with the whole engine. */
class LanesTest {
  private static final String QUEUE = "orders";
  private static final String TENANT = "default";

  private final TestNode node = TestNode.withQueue(QUEUE);
  private final QueueMaintenance maintenance = node.services().maintenance();

  @Test
  void shouldHoldBackAPausedLaneAcrossACrash() {
    node.accepted(maintenance.pause(QUEUE, TENANT, "a", 600_000));
    publish("a", "a1");
    publish("b", "b1");

    node.crashAndRestart();
    RecordingSink sink = node.consume(QUEUE, 10);
    node.scheduler.runReady();

    assertThat(sink.bodies()).containsExactly("b1");
    QueueMaintenance restarted = node.services().maintenance();
    assertThat(node.accepted(restarted.lanes(QUEUE, TENANT, "", "")).lanes())
        .extracting(LanePage.Status::name, LanePage.Status::reason)
        .containsExactly(tuple("a", WaitReason.LANE_PAUSED), tuple("b", WaitReason.NO_MESSAGES));
    node.accepted(restarted.pause(QUEUE, TENANT, "a", 0));
    node.scheduler.runReady();
    assertThat(sink.bodies()).containsExactly("b1", "a1");
  }

  @Test
  void shouldPeekAtALaneInPagesAndDeleteItsMessagesByPlace() {
    Stream.of("1", "2", "3").forEach(body -> publish("a.b:ü", body));
    publish("other", "4");

    List<PeekedMessage> found = new ArrayList<>();
    String token = "";
    do {
      PeekedMessages page =
          node.accepted(
              maintenance.peek(
                  new Peek(QUEUE, null, TENANT, "", token, 1, true, "", "a.b:ü", null)));
      found.addAll(page.messages());
      token = page.nextPageToken();
    } while (!token.isEmpty());

    assertThat(found)
        .extracting(each -> each.content().payload())
        .containsExactly(TestNode.bytes("1"), TestNode.bytes("2"), TestNode.bytes("3"));
    for (PeekedMessage each : found) { // Each one but the first advances to the front meanwhile.
      assertThat(
              node.accepted(
                      maintenance.peek(new Peek(QUEUE, null, null, "", "", 1, false, each.place())))
                  .messages())
          .hasSize(1);
      node.accepted(maintenance.changeMessage(QUEUE, each.place(), ChangeMessage.Action.DELETE));
    }
    assertThat(node.summary(QUEUE).depth()).isOne();
    assertThat(node.accepted(maintenance.purge(new Purge(QUEUE, TENANT, 0, "other")))).isOne();
  }

  @Test
  void shouldAcceptALateAckOfAMessageThatHasReturnedToItsLane() {
    publish("a", "a1");
    RecordingSink sink = node.consume(QUEUE, 1);
    node.scheduler.runReady();
    Delivery job = sink.deliveries().getFirst();
    node.accepted(maintenance.pause(QUEUE, TENANT, "a", 600_000));
    node.accepted(node.nack(QUEUE, job.message().id(), job.lease(), "failed"));

    node.accepted(node.ack(job));

    assertThat(node.summary(QUEUE).depth()).isZero();
  }

  @Test
  void shouldGiveTheRunsOfAScheduleItsLane() {
    PublishOptions options =
        new PublishOptions(PublishOptions.UNSET, PublishOptions.UNSET, "report", 0)
            .with(0, Recurrence.every(1_000));
    MessageContent content = MessageContent.of(Map.of(), TestNode.bytes("run")).withLane("reports");
    node.accepted(
        node.services()
            .messaging()
            .publish(PublishInput.of(QUEUE, new PublishInput.Message(content, "", options), 1)));
    RecordingSink sink = node.consume(QUEUE, 1);

    node.scheduler.advanceMillis(2_000);

    assertThat(sink.deliveries())
        .extracting(job -> job.message().lane().name())
        .containsExactly("reports");
  }

  @Test
  void shouldNameTheFieldOfAnInvalidRequest() {
    String tooLong = "x".repeat(129);

    assertThat(
            List.of(
                node.rejected(send(tooLong, "m")),
                node.rejected(maintenance.pause(QUEUE, TENANT, "x".repeat(129), 1)),
                node.rejected(maintenance.pause(QUEUE, "", "a", 1)),
                node.rejected(maintenance.pause(QUEUE, TENANT, "a", 604_800_001)),
                node.rejected(maintenance.lanes(QUEUE, TENANT, "", tooLong)),
                node.rejected(maintenance.purge(new Purge(QUEUE, null, 0, "a"))),
                node.rejected(
                    maintenance.peek(new Peek(QUEUE, null, null, "", "", 1, false, "", "a", null))),
                node.rejected(
                    maintenance.peek(
                        new Peek(QUEUE, null, TENANT, "name", "", 1, false, "", "a", null)))))
        .extracting(rejection -> ((Rejection.InvalidArgument) rejection).field())
        .containsExactly(
            "lane", "lane", "tenant", "duration_ms", "page_token", "tenant", "tenant", "lane");
    assertThat(node.rejected(maintenance.lanes("missing", TENANT, "", "")))
        .isEqualTo(new Rejection.QueueNotFound("missing"));
  }

  private void publish(String lane, String body) {
    node.accepted(send(lane, body));
  }

  private CompletionStage<Result<PublishedMessage>> send(String lane, String body) {
    MessageContent content = MessageContent.of(Map.of(), TestNode.bytes(body)).withLane(lane);
    return node.services()
        .messaging()
        .publish(PublishInput.of(QUEUE, new PublishInput.Message(content, ""), 1))
        .thenApply(Result::single);
  }
}
