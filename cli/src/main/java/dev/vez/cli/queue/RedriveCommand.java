package dev.vez.cli.queue;

import dev.vez.cli.support.BrokerCommand;
import dev.vez.cli.support.BrokerSession;
import dev.vez.protos.vez.v1.RedriveRequest;
import dev.vez.protos.vez.v1.RedriveResponse;
import dev.vez.protos.vez.v1.VezAdminGrpc;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code vez redrive}. */
@Command(
    name = "redrive",
    description = {
      "Redrives dead letters: returns them to their original queues.",
      "A dead letter stays while an unfinished job holds its unique key.",
      "The broker finishes the redrive even if this command is interrupted."
    },
    footer = {"", "Example: vez redrive orders.dlq --tenant acme --dry-run"})
public final class RedriveCommand extends BrokerCommand {

  private static final int RATE_MAX = 1_000_000;

  @Parameters(paramLabel = "DLQ", description = "Name of the dead-letter queue.")
  private String queue = "";

  @Option(
      names = "--count",
      paramLabel = "N",
      description = "Move at most N messages (default: 0, all current messages).")
  private long count;

  @Mixin private MessageFilter filter = new MessageFilter();

  @Option(
      names = "--rate",
      paramLabel = "N",
      description = "Move at most N messages per second (default: 0, no limit).")
  private int rate;

  @Option(
      names = "--to",
      paramLabel = "QUEUE",
      description = "Move the messages to this queue instead of their original queues.")
  private String destination = "";

  @Option(names = "--dry-run", description = "Only count the messages that would be moved.")
  private boolean dryRun;

  @Override
  protected void check() {
    if (count < 0) {
      throw usageError("--count must not be negative");
    }
    if (rate < 0 || rate > RATE_MAX) {
      throw usageError("--rate must be between 0 and " + RATE_MAX);
    }
    filter.check(this);
    for (String option : List.of("--error", "--lane")) {
      if (dryRun && spec().commandLine().getParseResult().hasMatchedOption(option)) {
        throw usageError(option + " cannot be combined with --dry-run");
      }
    }
  }

  @Override
  protected void run(BrokerSession session) {
    RedriveRequest.Builder request =
        RedriveRequest.newBuilder()
            .setDeadLetterQueue(queue)
            .setDestination(destination)
            .setCount(count)
            .setRatePerSecond(rate)
            .setDryRun(dryRun);
    filter.apply(request::setTenant, request::setLane, request::setError);
    RedriveResponse response =
        session.callForLong(VezAdminGrpc.getRedriveMethod(), request.build());
    String messages =
        response.getRedriven() + (response.getRedriven() == 1 ? " message" : " messages");
    print(
        response,
        dryRun
            ? "Would redrive " + messages + " from \"" + queue + "\""
            : "Redrive complete: " + messages + " from \"" + queue + "\"");
    if (response.getLeft() > 0) {
      note(
          "Left %d %s, because unfinished jobs hold the same unique keys. Redrive again later, or delete what is outdated."
              .formatted(
                  response.getLeft(), response.getLeft() == 1 ? "dead letter" : "dead letters"));
    }
  }
}
