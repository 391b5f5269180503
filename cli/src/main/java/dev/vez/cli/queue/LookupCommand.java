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
import java.util.List;
import java.util.Locale;
import java.util.Set;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code vez lookup}. */
@Command(
    name = "lookup",
    description = {
      "Shows the state, progress and result of a job, by unique key or ID.",
      "Outcomes are available only for jobs published with --keep."
    },
    footer = {
      "",
      "Examples:",
      "  vez lookup reports nightly --tenant acme",
      "  vez lookup mail --id 01a20b7e-8250-7000-85c8-923e69af1108",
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
          JobState.JOB_STATE_RECURRING);

  @Parameters(index = "0", paramLabel = "QUEUE", description = "Name of the queue.")
  private String queue = "";

  @Parameters(
      index = "1",
      paramLabel = "JOB",
      description = "Unique key or ID of the job. A key means the newest job that has it.")
  private String name = "";

  @Mixin private JobNames names = new JobNames();

  @Option(
      names = "--wait",
      paramLabel = "DURATION",
      converter = DurationConverter.class,
      description = "Wait up to this long for the message to finish, such as 1m.")
  private Duration wait = Duration.ZERO;

  @Override
  protected void run(BrokerSession session) {
    long leftMillis = wait.toMillis();
    LookupResponse job;
    do {
      int waitMillis = (int) Math.min(leftMillis, Lookup.WAIT_MILLIS_MAX);
      job = names.call(List.of(name), () -> lookup(session, waitMillis));
      leftMillis -= waitMillis;
    } while (leftMillis > 0 && UNFINISHED.contains(job.getState()));
    print(job, this::printForPeople);
    if (job.getState() == JobState.JOB_STATE_UNKNOWN) {
      JobNames.noteIfIds(this, List.of(name));
    }
  }

  private LookupResponse lookup(BrokerSession session, int waitMillis) {
    LookupRequest.Builder builder =
        LookupRequest.newBuilder().setQueue(queue).setTenant(names.tenant).setWaitMs(waitMillis);
    LookupRequest request =
        (names.areIds ? builder.setMessageId(name) : builder.setUniqueKey(name)).build();
    return waitMillis == 0
        ? session.call(VezServiceGrpc.getLookupMethod(), request)
        : session.callForLong(VezServiceGrpc.getLookupMethod(), request);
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
              "waiting for "
                  + JobTexts.batch(job.getCounts(), job.getClosed())
                  + (job.getClosed() ? "" : ", times out in " + due + " without a new member");
          case JOB_STATE_REPLACED -> "replaced by a newer job with the same key";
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
      long skipped = job.getSkippedRuns();
      line("Skipped", skipped == 0 ? "0" : skipped + " (unfinished runs, outages or pauses)");
    }
    if (job.hasCounts() && job.getState() != JobState.JOB_STATE_WAITING_FOR_BATCH) {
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
