package dev.vez.cli;

import dev.vez.domain.config.Suggestions;
import java.util.List;
import java.util.Map;
import picocli.CommandLine;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.UnmatchedArgumentException;

/** Prints usage errors, with suggestions. */
public final class UsageErrors {

  private UsageErrors() {}

  /** For picocli. Prints two lines and returns the exit code. */
  public static int print(ParameterException failure, String[] args) {
    CommandLine line = failure.getCommandLine();
    line.getErr().println("Error: " + textOf(failure));
    line.getErr().println("Run '" + line.getCommandSpec().qualifiedName() + " --help' for usage.");
    return 2;
  }

  private static String textOf(ParameterException failure) {
    if (!(failure instanceof UnmatchedArgumentException unmatched)) {
      // Some picocli messages already begin with "Error: ".
      return String.valueOf(failure.getMessage()).replaceFirst("^Error: ", "");
    }
    String word = unmatched.getUnmatched().getFirst();
    CommandLine line = failure.getCommandLine();
    if (word.matches("--name(=.*)?") && line.getCommandSpec().findOption("--unique-key") != null) {
      return "Unknown option '--name'; use --unique-key to identify a single job"
          + (line.getCommandSpec().findOption("--type") == null
              ? ""
              : ", or --type for the kind of job");
    }
    if (unmatched.isUnknownOption()) {
      return "Unknown option '" + word + "'" + advice(word, line.getCommandSpec().optionsMap());
    }
    return line.getSubcommands().isEmpty()
        ? "Unexpected argument '" + word + "'; quote text that contains spaces"
        : "Unknown command '" + word + "'" + advice(word, line.getSubcommands());
  }

  private static String advice(String word, Map<String, ?> known) {
    return Suggestions.nearest(word, List.copyOf(known.keySet()))
        .map(near -> "; did you mean " + near + "?")
        .orElse("");
  }
}
