package dev.vez.cli.queue;

import dev.vez.cli.support.BrokerCommand;
import dev.vez.cli.support.BrokerSession;
import dev.vez.cli.support.CommandFailure;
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
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code vez cancel}. */
@Command(
    name = "cancel",
    description = {
      "Cancels jobs, batches or schedules by unique key or ID, or all messages of a tenant.",
      "Nothing that is cancelled starts again, and running jobs are told to stop. Fails if a job is a dead letter."
    },
    footer = {
      "",
      "Examples:",
      "  vez cancel mail invoice-42 --tenant acme",
      "  vez cancel mail --id 01a20b7e-8250-7000-85c8-923e69af1108",
      "  vez cancel mail --tenant acme --all"
    })
public final class CancelCommand extends BrokerCommand {

  @Parameters(index = "0", paramLabel = "QUEUE", description = "Name of the queue.")
  private String queue = "";

  @Parameters(
      index = "1..*",
      arity = "0..*",
      paramLabel = "JOB",
      description = "Up to 1,000 unique keys or IDs. A key covers all jobs that have it.")
  private List<String> jobs = new ArrayList<>();

  @Mixin private JobNames names = new JobNames();

  @Option(
      names = "--all",
      description =
          "Cancel all messages of --tenant, except declared schedules. Messages without a tenant"
              + " belong to default.")
  private boolean all;

  @Mixin private Confirmation confirmation = new Confirmation();

  @Override
  protected void check() {
    if (all != jobs.isEmpty() || (all && names.areIds)) {
      throw usageError("specify either JOB or --all");
    }
    if (all && names.tenant.isEmpty()) {
      throw usageError("--all requires --tenant");
    }
    if (all) {
      confirmation.require("Cancel all messages of " + whose() + ", and stop its running jobs?");
    }
  }

  private String whose() {
    return "tenant \"%s\" in queue \"%s\"".formatted(TerminalText.of(names.tenant), queue);
  }

  @Override
  protected void run(BrokerSession session) {
    if (all) {
      cancelAll(session);
    } else {
      cancelEach(session);
    }
  }

  private void cancelAll(BrokerSession session) {
    CancelAllResponse response =
        session.callForLong(
            VezServiceGrpc.getCancelAllMethod(),
            CancelAllRequest.newBuilder().setQueue(queue).setTenant(names.tenant).build());
    long count = response.getCancelled();
    print(
        response,
        "Cancelled %d %s of %s".formatted(count, count == 1 ? "message" : "messages", whose()));
  }

  private CancelRequest request() {
    CancelRequest.Builder request =
        CancelRequest.newBuilder().setQueue(queue).setTenant(names.tenant);
    return (names.areIds ? request.addAllMessageIds(jobs) : request.addAllUniqueKeys(jobs)).build();
  }

  private void cancelEach(BrokerSession session) {
    CancelResponse response =
        names.call(jobs, () -> session.call(VezServiceGrpc.getCancelMethod(), request()));
    List<String> notFound = new ArrayList<>();
    List<String> lines = new ArrayList<>();
    for (int i = 0; i < jobs.size(); i++) {
      String job = "\"" + TerminalText.of(jobs.get(i)) + "\"";
      lines.add(
          switch (response.getResults(i)) {
            case CANCEL_RESULT_CANCELLED -> "Cancelled: " + job;
            case CANCEL_RESULT_RUNNING -> "Running: " + job + " is told to stop";
            case CANCEL_RESULT_DEAD -> "Dead letter: " + job;
            case CANCEL_RESULT_NOT_FOUND -> {
              notFound.add(jobs.get(i));
              yield "Not found: " + job;
            }
            case CANCEL_RESULT_UNSPECIFIED, UNRECOGNIZED -> "Unknown result: " + job;
          });
    }
    print(response, String.join("\n", lines));
    JobNames.noteIfIds(this, notFound);
    if (response.getResultsList().contains(CancelResult.CANCEL_RESULT_DEAD)) {
      throw new CommandFailure(
          "a dead letter cannot be cancelled. Find it with `vez queue peek "
              + queue
              + " --state dead`, and then use `vez message delete` or `vez message redrive`");
    }
  }
}
