package dev.vez.cli.queue;

import dev.vez.cli.support.BrokerCommand;
import dev.vez.cli.support.BrokerSession;
import dev.vez.cli.support.Confirmation;
import dev.vez.cli.support.TerminalText;
import dev.vez.protos.vez.v1.CancelAllRequest;
import dev.vez.protos.vez.v1.CancelAllResponse;
import dev.vez.protos.vez.v1.CancelRequest;
import dev.vez.protos.vez.v1.CancelResponse;
import dev.vez.protos.vez.v1.CancelResult;
import dev.vez.protos.vez.v1.VezServiceGrpc;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code vez cancel}. */
@Command(
    name = "cancel",
    description = {
      "Cancels messages by unique key, or all messages of a tenant.",
      "Cancelled messages are no longer delivered, and running jobs are told to stop."
    },
    footer = {
      "",
      "Examples:",
      "  vez cancel mail invoice-42 --tenant acme",
      "  vez cancel mail --tenant acme --all"
    })
public final class CancelCommand extends BrokerCommand {

  @Parameters(index = "0", paramLabel = "QUEUE", description = "Name of the queue.")
  private String queue = "";

  @Parameters(
      index = "1..*",
      arity = "0..*",
      paramLabel = "KEY",
      description = "Up to 1,000 unique keys, or IDs of messages that have their ID as key.")
  private List<String> keys = new ArrayList<>();

  @Option(
      names = "--tenant",
      paramLabel = "TENANT",
      description = "Tenant the messages were published for.")
  private String tenant = "";

  @Option(
      names = "--all",
      description = "Cancel all messages of --tenant. Messages without a tenant belong to default.")
  private boolean all;

  @Mixin private Confirmation confirmation = new Confirmation();

  @Override
  protected void check() {
    if (all != keys.isEmpty()) {
      throw usageError("specify either KEY or --all");
    }
    if (all && tenant.isEmpty()) {
      throw usageError("--all requires --tenant");
    }
    if (all) {
      confirmation.require("Cancel all messages of " + whose() + ", and stop its running jobs?");
    }
  }

  private String whose() {
    return "tenant \"%s\" in queue \"%s\"".formatted(TerminalText.of(tenant), queue);
  }

  @Override
  protected void run(BrokerSession session) {
    if (all) {
      cancelAll(session);
    } else {
      cancelByKey(session);
    }
  }

  private void cancelAll(BrokerSession session) {
    CancelAllResponse response =
        session.callForLong(
            VezServiceGrpc.getCancelAllMethod(),
            CancelAllRequest.newBuilder().setQueue(queue).setTenant(tenant).build());
    long count = response.getCancelled();
    print(
        response,
        "Cancelled %d %s of %s".formatted(count, count == 1 ? "message" : "messages", whose()));
  }

  private void cancelByKey(BrokerSession session) {
    CancelResponse response =
        session.call(
            VezServiceGrpc.getCancelMethod(),
            CancelRequest.newBuilder()
                .setQueue(queue)
                .setTenant(tenant)
                .addAllUniqueKeys(keys)
                .build());
    List<String> lines = new ArrayList<>();
    for (int i = 0; i < keys.size(); i++) {
      String key = "\"" + TerminalText.of(keys.get(i)) + "\"";
      lines.add(
          switch (response.getResults(i)) {
            case CANCEL_RESULT_CANCELLED -> "Cancelled: " + key;
            case CANCEL_RESULT_RUNNING -> "Running: " + key + " is told to stop";
            case CANCEL_RESULT_NOT_FOUND -> "Not found: " + key;
            case CANCEL_RESULT_UNSPECIFIED, UNRECOGNIZED -> "Unknown result: " + key;
          });
    }
    print(response, String.join("\n", lines));
    if (IntStream.range(0, keys.size())
        .anyMatch(
            i ->
                response.getResults(i) == CancelResult.CANCEL_RESULT_NOT_FOUND
                    && JobTexts.looksLikeId(keys.get(i)))) {
      note(JobTexts.ID_ADVICE);
    }
  }
}
