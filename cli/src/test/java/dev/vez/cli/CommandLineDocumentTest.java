package dev.vez.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.fail;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import picocli.CommandLine;

/**
 * Checks that docs/reference/cli.md lists every command, that all pages use commands and options
 * that exist, and that the help of every command has an example.
 */
final class CommandLineDocumentTest {

  private static final Path DOCUMENT = Path.of("..", "docs", "reference", "cli.md");

  /** Matches the command name at the beginning of a table row, without its parameters. */
  private static final Pattern ROW = Pattern.compile("\\| `(vez(?: [a-z][a-z-]*)+)[ `].*");

  /**
   * A command in the text or in a block, without comments and what the shell does with it. The
   * benchmarks and the simulation are programs of their own.
   */
  private static final Pattern MENTION =
      Pattern.compile(
          "(?m)(?:`|^ *|\\$ |\\$\\(|do )(?:\\./)?vez (?!help|bench|simulate)([^`#|<>;)\\n]+)");

  private static final Pattern QUOTED = Pattern.compile("\"[^\"\\n]*\"");

  /** A word of a command; blanks between single quotes belong to it. */
  private static final Pattern WORD = Pattern.compile("(?:'[^']*'|\\S)+");

  /** Shared, because building it takes far longer than parsing a command. */
  private static final CommandLine VEZ = VezCommand.commandLine();

  @Test
  void shouldListEveryCommand() throws IOException {
    List<String> documented =
        Files.readAllLines(DOCUMENT).stream()
            .map(ROW::matcher)
            .filter(Matcher::matches)
            .map(row -> row.group(1))
            .toList();

    assertThat(documented)
        .containsExactlyInAnyOrderElementsOf(
            commands().map(each -> each.getCommandSpec().qualifiedName()).toList());
  }

  /** Examples that run are checked by {@link DocumentedSessionsIT}; this also covers the others. */
  @ParameterizedTest
  @MethodSource("pages")
  void shouldNameOnlyCommandsAndOptionsThatExist(Path page) throws IOException {
    String text = QUOTED.matcher(Files.readString(page)).replaceAll("TEXT");
    assertThat(MENTION.matcher(text).results().map(mention -> mention.group(1).strip()))
        .allSatisfy(
            command -> {
              try {
                VEZ.parseArgs(
                    WORD.matcher(command).results().map(MatchResult::group).toArray(String[]::new));
              } catch (CommandLine.UnmatchedArgumentException e) {
                fail(e.getMessage(), e);
              } catch (CommandLine.ParameterException _) {
                // Placeholders such as NODE are no valid values, and text may omit arguments.
              }
            });
  }

  private static Stream<Path> pages() throws IOException {
    try (Stream<Path> files = Files.walk(Path.of("..", "docs"))) {
      return Stream.concat(
          Stream.of(Path.of("..", "README.md")),
          files.filter(file -> file.toString().endsWith(".md")))
          .filter(file -> !file.toString().contains("/adr/"))
          .sorted()
          .toList()
          .stream();
    }
  }

  @Test
  void shouldShowAnExampleOfEveryCommandInItsHelp() {
    assertThat(commands())
        .allSatisfy(
            each ->
                assertThat(each.getUsageMessage())
                    .containsPattern("Examples?:\\s+.*" + each.getCommandSpec().qualifiedName()));
  }

  @Test
  void shouldShowEveryCommandInTheFullHelpAndTheSharedOptionsOnce() {
    String help = Invocation.of("help", "--all").out();

    assertThat(commands())
        .allSatisfy(
            each -> assertThat(help).contains("\nUsage: " + each.getCommandSpec().qualifiedName()));
    assertThat(help)
        .contains("--older-than=DURATION")
        .containsOnlyOnce("Show this help.")
        .containsOnlyOnce("File that contains the API key.");
  }

  @Test
  void shouldTellExitCodesAndTheDefaultAddressInTheHelp() {
    assertThat(Invocation.of("--help").out())
        .containsSubsequence("Exit codes:", "0 ", "1 ", "2 ")
        .contains("default: http://localhost:5555");
  }

  /** All commands without subcommands. */
  private static Stream<CommandLine> commands() {
    return leaves(VezCommand.commandLine());
  }

  private static Stream<CommandLine> leaves(CommandLine command) {
    return command.getSubcommands().isEmpty()
        ? Stream.of(command)
        : command.getSubcommands().values().stream().flatMap(CommandLineDocumentTest::leaves);
  }
}
