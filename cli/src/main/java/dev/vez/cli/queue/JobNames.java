package dev.vez.cli.queue;

import dev.vez.cli.support.BaseCommand;
import dev.vez.cli.support.CommandFailure;
import java.util.List;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import picocli.CommandLine.Option;

/** The options of the commands that name jobs by unique key or by ID. */
final class JobNames {

  /** Message IDs are UUIDs of version 7. */
  private static final Pattern ID =
      Pattern.compile(
          "\\p{XDigit}{8}-\\p{XDigit}{4}-7\\p{XDigit}{3}-\\p{XDigit}{4}-\\p{XDigit}{12}");

  @Option(
      names = "--tenant",
      paramLabel = "TENANT",
      description = "Tenant the job was published for. Not needed for an ID.")
  String tenant = "";

  @Option(names = "--id", description = "Treat JOB only as an ID, never as a unique key.")
  boolean areIds;

  /**
   * Makes a call whose request depends on {@link #areIds}. A queue that requires a tenant rejects
   * an unknown key without one. The ID of a job that has ended is no such mistake.
   */
  <R> R call(List<String> names, Supplier<R> call) {
    try {
      return call.get();
    } catch (CommandFailure failure) {
      if (!String.valueOf(failure.getMessage()).contains("require_tenant")
          || !names.stream().allMatch(ID.asMatchPredicate())) {
        throw failure;
      }
      areIds = true;
      return call.get();
    }
  }

  /** Explains why a call may have missed a job that exists. */
  static void noteIfIds(BaseCommand command, List<String> notFound) {
    if (notFound.stream().anyMatch(ID.asMatchPredicate())) {
      command.note(
          "Note: an ID finds only a job that was published with --handle, --unique-key or --keep."
              + " A unique key needs the job's --tenant.");
    }
  }
}
