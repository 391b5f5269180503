package dev.vez.engine.messaging;

import static org.assertj.core.api.Assertions.assertThat;

import dev.vez.domain.command.PublishMessages;
import dev.vez.domain.config.Settings;
import dev.vez.domain.config.Target;
import dev.vez.domain.id.MessageId;
import dev.vez.domain.id.QueueId;
import dev.vez.domain.message.Bytes;
import dev.vez.domain.message.Publication;
import dev.vez.domain.record.SettingsRecord;
import dev.vez.engine.TestNode;
import dev.vez.engine.admission.RequestLimits;
import dev.vez.engine.catalogue.QueueDescriptor;
import dev.vez.engine.group.CommandRequest;
import dev.vez.ports.api.PublishInput;
import dev.vez.ports.api.PublishSequence;
import dev.vez.ports.api.PublishedMessage;
import dev.vez.ports.hooks.EnqueueHookOutput;
import dev.vez.ports.limit.FairQuota;
import dev.vez.ports.result.Rejection;
import dev.vez.ports.result.Result;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class PendingPublishTest {

  private static final Rejection NOT_LEADER = new Rejection.LeaderUnknown();

  private final List<CommandRequest> commands = new ArrayList<>();
  private final PublishSequence stream = new PublishSequence();
  private final PendingPublish call = call();

  @Test
  void shouldGiveEachMessageItsResult() {
    resolveAll(call);
    call.submit(commands::add);
    assertThat(commands).extracting(CommandRequest::messages).containsExactly(599);
    assertThat(call).isNotDone();

    commands.getFirst().answered(new PublishMessages.Published());

    List<Result<PublishedMessage>> results =
        ((Result.Accepted<List<Result<PublishedMessage>>>) call.join()).value();
    assertThat(results).hasSize(600);
    assertThat(results.get(5)).isInstanceOf(Result.Rejected.class);
    assertThat(results).filteredOn(Result.Accepted.class::isInstance).hasSize(599);
  }

  /** Otherwise, later messages of the stream could overtake those that were rejected. */
  @Test
  void shouldSubmitNothingOfAStreamAfterARejectedRequest() {
    resolveAll(call);
    call.submit(commands::add);
    commands.getFirst().refused(NOT_LEADER);
    assertThat(call.join()).isEqualTo(Result.rejected(NOT_LEADER));

    PendingPublish next = call();
    resolveAll(next);
    next.submit(commands::add);

    assertThat(commands).hasSize(1);
    assertThat(next.join()).isEqualTo(Result.rejected(NOT_LEADER));
  }

  private static void resolveAll(PendingPublish batch) {
    for (int i = 0; batch.hasNext(); i++) {
      if (i == 5) {
        batch.rejectNext(new Rejection.InvalidArgument("headers", "too many"));
      } else {
        batch.resolveNext(
            new MessageId(1, i),
            EnqueueHookOutput.DEFAULT,
            Publication.Message.PLAIN,
            new PublishRules(Settings.NONE, ""),
            0);
      }
    }
  }

  private PendingPublish call() {
    PublishInput.Message message = TestNode.message(Map.of(), Bytes.wrap(new byte[10]));
    return new PendingPublish(
        new QueueDescriptor(
            0,
            "orders",
            new QueueId(1, 1),
            "",
            SettingsRecord.empty(Target.ofQueue("orders")),
            Settings.NONE,
            null,
            null),
        new PublishInput("orders", Collections.nCopies(600, message), 1, stream),
        RequestLimits.DEFAULT,
        new FairQuota<>("script_key_bytes", "bytes", 0, 1),
        (_, _) -> Result.rejected(new Rejection.BatchClosed()));
  }
}
