package dev.vez.cli.queue;

import dev.vez.cli.support.BrokerCommand;
import dev.vez.cli.support.BrokerOptions;
import dev.vez.cli.support.BrokerSession;
import dev.vez.cli.support.Columns;
import dev.vez.cli.support.OutputFormat;
import dev.vez.cli.support.TerminalText;
import dev.vez.protos.vez.v1.ChangeScheduleRequest;
import dev.vez.protos.vez.v1.MessageState;
import dev.vez.protos.vez.v1.PeekMessagesRequest;
import dev.vez.protos.vez.v1.PeekedMessage;
import dev.vez.protos.vez.v1.ScheduleAction;
import dev.vez.protos.vez.v1.VezAdminGrpc;
import java.time.Instant;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code vez schedule}. */
@Command(
    name = "schedule",
    description = "Lists, runs, pauses or resumes recurring schedules.",
    synopsisSubcommandLabel = "COMMAND",
    subcommands = {
      ScheduleCommand.ListAll.class,
      ScheduleCommand.Run.class,
      ScheduleCommand.Pause.class,
      ScheduleCommand.Resume.class
    })
public final class ScheduleCommand {

  /** Options before the name of the subcommand. */
  @Mixin @Nullable BrokerOptions broker;

  @Command(
      name = "list",
      description = {
        "Lists the schedules of a queue.",
        "SKIPPED counts the planned times that got no run, because of an unfinished run, an outage"
            + " or a pause. A declared schedule can be paused, but only its declaration ends it."
      },
      footer = {"", "Example: vez schedule list reports"})
  static final class ListAll extends BrokerCommand {

    @Parameters(index = "0", paramLabel = "QUEUE", description = "Name of the queue.")
    private String queue = "";

    @Option(
        names = "--tenant",
        paramLabel = "TENANT",
        description = "Only this tenant's schedules.")
    private @Nullable String tenant;

    @Override
    protected void run(BrokerSession session) {
      PeekMessagesRequest.Builder request =
          PeekMessagesRequest.newBuilder()
              .setQueue(queue)
              .setState(MessageState.MESSAGE_STATE_RECURRING);
      Optional.ofNullable(tenant).ifPresent(request::setTenant);
      Columns table =
          Columns.ofTexts(
              "KEY", "TENANT", "RULE", "DECLARED", "NEXT RUN", "SKIPPED", "UNFINISHED RUN");
      session.peek(request).forEach(each -> print(each, _ -> addRow(table, each)));
      if (format() == OutputFormat.TABLE) {
        table.print(out(), "No schedules found.");
      }
    }

    private static void addRow(Columns table, PeekedMessage schedule) {
      table.row(
          TerminalText.of(schedule.getUniqueKey()),
          schedule.getKeyTenant().isEmpty() ? "-" : TerminalText.of(schedule.getKeyTenant()),
          JobTexts.rule(schedule.getRepeat()),
          schedule.getDeclared() ? "yes" : "no",
          schedule.getPaused() ? "paused" : Instant.ofEpochSecond(schedule.getNextRunMs() / 1_000),
          schedule.getSkippedRuns()
              + (schedule.getSkippedInRow() > 1
                  ? " (" + schedule.getSkippedInRow() + " in a row)"
                  : ""),
          schedule.getRunPlace().isEmpty() ? "-" : JobTexts.idOf(schedule.getRunPlace()));
    }
  }

  abstract static class OfSchedule extends BrokerCommand {

    @Parameters(index = "0", paramLabel = "QUEUE", description = "Name of the queue.")
    private String queue = "";

    @Parameters(index = "1", paramLabel = "KEY", description = "Unique key of the schedule.")
    private String key = "";

    @Option(
        names = "--tenant",
        paramLabel = "TENANT",
        description = "Tenant the schedule was published for.")
    private String tenant = "";

    final void apply(BrokerSession session, ScheduleAction action, String done) {
      ChangeScheduleRequest request =
          ChangeScheduleRequest.newBuilder()
              .setQueue(queue)
              .setTenant(tenant)
              .setUniqueKey(key)
              .setAction(action)
              .build();
      print(
          session.call(VezAdminGrpc.getChangeScheduleMethod(), request),
          done + " schedule " + TerminalText.of(key));
    }
  }

  @Command(
      name = "run",
      description =
          "Starts an extra run now. If a run is retrying or snoozed, continues that instead.",
      footer = {"", "Example: vez schedule run reports nightly --tenant acme"})
  static final class Run extends OfSchedule {
    @Override
    protected void run(BrokerSession session) {
      apply(session, ScheduleAction.SCHEDULE_ACTION_RUN_NOW, "Requested a run of");
    }
  }

  @Command(
      name = "pause",
      description = "Skips all runs until the schedule is resumed, even after a deployment.",
      footer = {"", "Example: vez schedule pause reports nightly --tenant acme"})
  static final class Pause extends OfSchedule {
    @Override
    protected void run(BrokerSession session) {
      apply(session, ScheduleAction.SCHEDULE_ACTION_PAUSE, "Paused");
    }
  }

  @Command(
      name = "resume",
      description = "Continues with the next planned run. Skipped runs are not made up.",
      footer = {"", "Example: vez schedule resume reports nightly --tenant acme"})
  static final class Resume extends OfSchedule {
    @Override
    protected void run(BrokerSession session) {
      apply(session, ScheduleAction.SCHEDULE_ACTION_RESUME, "Resumed");
    }
  }
}
