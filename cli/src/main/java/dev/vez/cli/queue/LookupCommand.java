package dev.vez.cli.queue;

import com.google.protobuf.ByteString;
import dev.vez.cli.support.BrokerCommand;
import dev.vez.cli.support.BrokerSession;
import dev.vez.cli.support.DurationConverter;
import dev.vez.cli.support.TerminalText;
import dev.vez.ports.api.Lookup;
import dev.vez.protos.vez.v1.JobState;
import dev.vez.protos.vez.v1.LookupRequest;
import dev.vez.protos.vez.v1.LookupResponse;
import dev.vez.protos.vez.v1.VezServiceGrpc;
import java.time.Duration;
import java.time.Instant;
import java.util.EnumSet;
import java.util.Locale;
import java.util.Set;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code vez lookup}. */
@Command(
    name = "lookup",
    description = {
      "Shows the state, progress and result of a message.",
      "Outcomes are available only for messages published with --keep."
    },
    footer = {
      "",
      "Examples:",
      "  vez lookup reports nightly --tenant acme",
      "  vez lookup llm doc-42 --tenant acme --wait 1m"
    })
public final class LookupCommand extends BrokerCommand {

  private static final Set<JobState> UNFINISHED =
      EnumSet.of(
          JobState.JOB_STATE_SCHEDULED,
          JobState.JOB_STATE_WAITING_FOR_BATCH,
          JobState.JOB_STATE_PENDING,
          JobState.JOB_STATE_RUNNING,
          JobState.JOB_STATE_RETRYING,
          JobState.JOB_STATE_RECURRING,
          JobState.JOB_STATE_CANCELLING);

  @Parameters(index = "0", paramLabel = "QUEUE", description = "Name of the queue.")
  private String queue = "";

  @Parameters(
      index = "1",
      paramLabel = "KEY",
      description = "Unique key of the message, or its ID if that is its key.")
  private String key = "";

  @Option(
      names = "--tenant",
      paramLabel = "TENANT",
      description = "Tenant the message was published for.")
  private String tenant = "";

  @Option(
      names = "--wait",
      paramLabel = "DURATION",
      converter = DurationConverter.class,
      description = "Wait up to this long for the message to finish, such as 1m.")
  private Duration wait = Duration.ZERO;

  @Override
  protected void run(BrokerSession session) {
    LookupRequest.Builder request =
        LookupRequest.newBuilder().setQueue(queue).setTenant(tenant).setUniqueKey(key);
    long leftMillis = wait.toMillis();
    LookupResponse job;
    do {
      request.setWaitMs((int) Math.min(leftMillis, Lookup.WAIT_MILLIS_MAX));
      job =
          leftMillis == 0
              ? session.call(VezServiceGrpc.getLookupMethod(), request.build())
              : session.callForLong(VezServiceGrpc.getLookupMethod(), request.build());
      leftMillis -= request.getWaitMs();
    } while (leftMillis > 0 && UNFINISHED.contains(job.getState()));
    print(job, this::printForPeople);
    if (job.getState() == JobState.JOB_STATE_UNKNOWN && JobTexts.looksLikeId(key)) {
      note(JobTexts.ID_ADVICE);
    }
  }

  private void printForPeople(LookupResponse job) {
    String due = ActivityTexts.duration(job.getDueInMs());
    String state = job.getState().name().replace("JOB_STATE_", "").toLowerCase(Locale.ROOT);
    line(
        "State",
        switch (job.getState()) {
          case JOB_STATE_UNKNOWN -> "unknown (never published, or ended and not kept)";
          case JOB_STATE_SCHEDULED, JOB_STATE_RETRYING -> state + ", due in " + due;
          case JOB_STATE_WAITING_FOR_BATCH ->
              "waiting for %s, times out in %s"
                  .formatted(JobTexts.batch(job.getCounts(), job.getClosed()), due);
          case JOB_STATE_CANCELLING -> JobTexts.cancelling(job.getCounts());
          case JOB_STATE_RECURRING -> state + " " + JobTexts.rule(job.getRepeat());
          default -> state;
        });
    line("ID", job.getMessageId());
    if (job.hasRepeat()) {
      line(
          "Next run",
          job.getPaused() ? "paused" : Instant.ofEpochMilli(job.getNextRunMs()) + ", in " + due);
      long last = job.getLastRunMs();
      line("Last run", last == 0 ? "none" : Instant.ofEpochMilli(last).toString());
      line("Skipped", Long.toString(job.getSkippedRuns()));
    }
    if (job.hasCounts()
        && job.getState() != JobState.JOB_STATE_WAITING_FOR_BATCH
        && job.getState() != JobState.JOB_STATE_CANCELLING) {
      line("Members", JobTexts.outcome(job.getCounts()));
    }
    line("Attempts", job.getAttempts() == 0 ? "" : job.getAttempts() + " failed");
    line("Error", TerminalText.of(job.getError()));
    line("Progress", text(job.getProgress()));
    line("Result", text(job.getResult()));
  }

  private void line(String label, String value) {
    if (!value.isEmpty()) {
      out().println("%-9s %s".formatted(label + ":", value));
    }
  }

  private static String text(ByteString bytes) {
    return MessagePrinter.isText(bytes)
        ? TerminalText.of(bytes.toStringUtf8())
        : "base64:" + MessagePrinter.base64(bytes);
  }
}
