package dev.vez.client;

import static dev.vez.client.StreamingBroker.failed;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.vez.client.internal.connection.Failures;
import dev.vez.protos.vez.v1.CloseBatchRequest;
import dev.vez.protos.vez.v1.Failure;
import dev.vez.protos.vez.v1.PublishRequest;
import dev.vez.protos.vez.v1.PublishResponse;
import dev.vez.protos.vez.v1.PublishResult;
import dev.vez.protos.vez.v1.PublishStatus;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** How a producer sends the members of a batch, and how it ends the batch. */
@Timeout(60)
final class OpenBatchTest {

  private static final Message FOLLOW_UP = Message.of("q", "done").uniqueKey("import");

  @AutoClose private final StreamingBroker broker = new StreamingBroker();
  private final VezClient client = broker.client();
  private final VezClient impatient =
      broker.client(ClientOptions.DEFAULT.withTimeout(Duration.ofSeconds(3)));
  private final List<String> accepted = new CopyOnWriteArrayList<>();

  /** The 70 retries take at least 3.5 seconds. */
  @Test
  @Tag("ci")
  void shouldKeepTheOrderOfMembersThatWaitLongerThanTheTimeout() {
    broker.onBatch = request -> withRoomFor(20, request);
    List<String> rows = IntStream.range(0, 1_500).mapToObj(Integer::toString).toList();

    impatient.batch(FOLLOW_UP, batch -> rows.forEach(row -> batch.publish(Message.of("q", row))));

    assertThat(accepted).isEqualTo(rows);
    assertThat(broker.closed).map(CloseBatchRequest::getCancel).containsExactly(false);
  }

  @Test
  @Tag("ci")
  void shouldPublishOtherMessagesWhileAMemberWaitsAndThenCancelTheBatch() {
    broker.onBatch = request -> withRoomFor(0, request);
    List<Published> others = new ArrayList<>();
    Batch.Members<RuntimeException> members =
        batch -> {
          batch.publish(Message.of("q", "row"));
          others.add(impatient.publish(Message.of("q", "other")));
        };

    assertThatThrownBy(() -> impatient.batch(FOLLOW_UP, members)).isInstanceOf(VezException.class);

    assertThat(others).hasSize(1);
    assertThat(broker.closed).map(CloseBatchRequest::getCancel).containsExactly(true);
  }

  @Test
  void shouldPublishOtherMessagesWhileManyBatchesAreStalled() {
    broker.onBatch = request -> withRoomFor(0, request);

    stallBatches(17);
    client.close();

    assertThat(accepted).hasSize(17_000);
  }

  /** Stalls nested batches until another message has been published. */
  private void stallBatches(int count) {
    if (count == 0) {
      client.publish(Message.of("q", "other"));
      broker.onBatch = request -> withRoomFor(1_000, request);
      return;
    }
    client.batch(
        FOLLOW_UP,
        batch -> {
          IntStream.range(0, 1_000).forEach(_ -> batch.publish(Message.of("q", "row")));
          stallBatches(count - 1);
        });
  }

  @Test
  void shouldLeaveTheExistingBatchAloneIfTheFollowUpIsSkipped() {
    var skipped =
        PublishResult.newBuilder()
            .setMessageId("old")
            .setStatus(PublishStatus.PUBLISH_STATUS_SKIPPED);
    broker.onBatch = _ -> PublishResponse.newBuilder().addResults(skipped).build();
    Message followUp = FOLLOW_UP.onConflict(OnConflict.SKIP);
    Message row = Message.of("q", "row");

    assertThat(client.batch(followUp, batch -> batch.publish(row)).status())
        .isEqualTo(Published.Status.SKIPPED);
    assertThatThrownBy(
            () -> client.batch(followUp, batch -> batch.publish(row.idempotencyKey("k"))))
        .hasMessageContaining("idempotencyKey is not allowed");

    assertThat(broker.batches).hasSize(2);
    assertThat(broker.closed).isEmpty();
  }

  @Test
  void shouldThrowAConflictAsItsOwnType() {
    broker.onBatch =
        request -> failed(request, Failure.newBuilder().setReason("UNIQUE_KEY_CONFLICT"));

    assertThatThrownBy(() -> client.batch(FOLLOW_UP, _ -> {}))
        .isInstanceOf(UniqueKeyConflictException.class);
  }

  private PublishResponse withRoomFor(int members, PublishRequest request) {
    PublishResponse.Builder response = StreamingBroker.accepted(request).toBuilder();
    for (int i = 0; i < request.getMessagesCount() && request.getMessages(0).hasBatch(); i++) {
      if (i < members) {
        accepted.add(request.getMessages(i).getPayload().toStringUtf8());
      } else {
        response
            .getResultsBuilder(i)
            .setFailure(
                Failure.newBuilder().setReason(Failures.BACKLOG_FULL).setRetryAfterMs(1_000));
      }
    }
    return response.build();
  }
}
