package dev.vez.systemtests.harness;

import java.io.File;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Collectors;

/** A build of Vez that tests can run. */
public enum Release {
  /** The build under test. */
  CURRENT,

  /** The oldest build that must stay compatible. Its first use runs {@code dist/tools/baseline}. */
  BASELINE;

  private static final Path ROOT = Path.of("../..").toAbsolutePath().normalize();

  private static final List<String> BASELINE_JARS =
      List.of(
          "cli/target/quick/vez/lib/vez-cli.jar",
          "simulation/target/quick/vez-simulation.jar",
          "ports-testing/target/quick/vez-ports-testing.jar");

  /** The root of the source tree. */
  public Path sources() {
    return switch (this) {
      case CURRENT -> ROOT;
      case BASELINE ->
          Path.of(
              Programs.run(List.of(ROOT.resolve("dist/tools/baseline").toString()))
                  .lines()
                  .toList()
                  .getLast());
    };
  }

  /** The class path of the program {@code vez}, which includes the Java client. */
  public String classPath() {
    return switch (this) {
      case CURRENT -> Programs.application();
      case BASELINE ->
          BASELINE_JARS.stream()
              .map(sources()::resolve)
              .map(Path::toString)
              .collect(Collectors.joining(File.pathSeparator));
    };
  }

  /**
   * Runs a command of {@code vez} in a new process, and returns its output.
   *
   * @param arguments separated by spaces
   * @throws IllegalStateException with the output, if the command fails
   */
  public String run(String arguments) {
    return runMain("dev.vez.cli.Vez", arguments);
  }

  /** Runs a main class like {@link #run}. The baseline's class path includes the simulation. */
  public String runMain(String mainClass, String arguments) {

    List<String> command = Programs.java(this);
    command.addAll(List.of("-cp", classPath(), mainClass));
    command.addAll(List.of(arguments.split(" ", -1)));
    return Programs.run(command);
  }
}
