package dev.vez.cli.queue;

import dev.vez.cli.support.BrokerCommand;
import dev.vez.cli.support.BrokerSession;
import dev.vez.protos.vez.v1.RetryMessagesRequest;
import dev.vez.protos.vez.v1.VezAdminGrpc;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** {@code vez retry}. */
@Command(
    name = "retry",
    description = {
      "Retries the jobs that wait for their next attempt now, also in ordered lanes.",
      "The broker finishes even if this command is interrupted."
    },
    footer = {
      "",
      "Examples:",
      "  vez retry hooks",
      "  vez retry hooks --tenant acme --lane endpoint-7"
    })
public final class RetryCommand extends BrokerCommand {

  @Parameters(index = "0", paramLabel = "QUEUE", description = "Name of the queue.")
  private String queue = "";

  @Mixin private MessageFilter filter = new MessageFilter();

  @Override
  protected void check() {
    filter.check(this);
  }

  @Override
  protected void run(BrokerSession session) {
    RetryMessagesRequest.Builder request = RetryMessagesRequest.newBuilder().setQueue(queue);
    filter.apply(request::setTenant, request::setLane, request::setError);
    var response = session.callForLong(VezAdminGrpc.getRetryMessagesMethod(), request.build());
    long count = response.getRetried();
    print(
        response,
        "Retried %d %s of queue \"%s\"".formatted(count, count == 1 ? "job" : "jobs", queue));
  }
}
