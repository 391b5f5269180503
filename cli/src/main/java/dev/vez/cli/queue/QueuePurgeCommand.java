package dev.vez.cli.queue;

import dev.vez.cli.support.BrokerCommand;
import dev.vez.cli.support.BrokerSession;
import dev.vez.cli.support.Confirmation;
import dev.vez.cli.support.DurationConverter;
import dev.vez.protos.vez.v1.PurgeMessagesRequest;
import dev.vez.protos.vez.v1.PurgeMessagesResponse;
import dev.vez.protos.vez.v1.VezAdminGrpc;
import java.time.Duration;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code vez queue purge}. */
@Command(
    name = "purge",
    description = {
      "Permanently deletes messages of a queue, including scheduled ones.",
      "Running jobs and schedules are not affected. The broker finishes the purge even if this command is"
          + " interrupted."
    },
    footer = {
      "",
      "Examples:",
      "  vez queue purge orders --tenant acme",
      "  vez queue purge orders --older-than 7d --yes"
    })
final class QueuePurgeCommand extends BrokerCommand {

  @Parameters(paramLabel = "QUEUE", description = "Name of the queue.")
  private String queue = "";

  @Mixin private MessageFilter filter = new MessageFilter();

  @Option(
      names = "--older-than",
      paramLabel = "DURATION",
      converter = DurationConverter.class,
      description = "Delete only messages older than this, such as 90s, 15m, 2h or 7d.")
  private Duration olderThan = Duration.ZERO;

  @Mixin private Confirmation confirmation = new Confirmation();

  @Override
  protected void check() {
    filter.check(this);
    confirmation.require(
        "%sDelete %s of queue \"%s\"%s%s?"
            .formatted(
                JobTexts.deletionWarning(queue),
                olderThan.isZero()
                    ? "all messages"
                    : "messages older than " + DurationConverter.text(olderThan),
                queue,
                filter.describe(),
                olderThan.isZero() ? ", including those that are scheduled or retrying" : ""));
  }

  @Override
  protected void run(BrokerSession session) {
    PurgeMessagesRequest.Builder request =
        PurgeMessagesRequest.newBuilder().setQueue(queue).setOlderThanMs(olderThan.toMillis());
    filter.apply(request::setTenant, request::setLane, request::setError);
    PurgeMessagesResponse response =
        session.callForLong(VezAdminGrpc.getPurgeMessagesMethod(), request.build());
    print(
        response,
        "Deleted %d %s of queue \"%s\""
            .formatted(
                response.getPurged(), response.getPurged() == 1 ? "message" : "messages", queue));
  }
}
