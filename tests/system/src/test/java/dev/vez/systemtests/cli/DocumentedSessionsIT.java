package dev.vez.systemtests.cli;

import static org.assertj.core.api.Assertions.assertThat;

import dev.vez.cli.Invocation;
import dev.vez.systemtests.harness.Broker;
import dev.vez.systemtests.harness.Brokers;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.assertj.core.api.SoftAssertions;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Runs the console examples of the documentation in the order in which a reader does, with a real
 * broker. Lines after {@code $} are commands, followed by their output. In a block without {@code
 * $}, each line is a command that must succeed. A Lua block that begins with {@code -- NAME.lua} is
 * saved under this name.
 *
 * <p>Every block with a {@code vez} command runs, unless {@code NOT_RUN} gives a reason why not.
 * The tutorial needs Python, so {@code clients/python/tests/test_documentation.py} runs it.
 */
@Timeout(300)
final class DocumentedSessionsIT {

  private static final Path ROOT = Path.of("../..");

  /** Creates the queue that the other pages use. */
  private static final String FIRST_QUEUE = "docs/getting-started/first-queue.md";

  private static final String STARTED = "the broker of this test is already running";
  private static final String CERTIFICATES =
      "writes into the working directory, see CertCommandsTest";
  private static final String OTHER_HOST = "needs a host with this name, see TlsIT";

  private static final String BACKUP = "writes to folders of the machine, see BackupIT";
  private static final String POSTGRES = "needs PostgreSQL, see RelayIT";

  /** First commands of the blocks that do not run here, by page, with the reason. */
  private static final Map<String, Map<String, String>> NOT_RUN =
      Map.ofEntries(
          Map.entry("README.md", Map.of("./vez demo", "DemoIT runs it")),
          Map.entry(FIRST_QUEUE, Map.of("./vez server", STARTED)),
          Map.entry(
              "docs/reference/cli.md",
              Map.of(
                  "vez context add staging --addr https://staging.example.com:5555 --ca ca.pem"
                      + " --api-key-file staging.key",
                  "needs other brokers, see ContextCommandsTest",
                  "vez consume orders --timeout 5s || [ $? -eq 3 ]",
                  "needs a shell, and waits")),
          Map.entry(
              "docs/operations/security.md",
              Map.of(
                  "export VEZ_API_KEY=$(vez auth token)",
                  CERTIFICATES,
                  "export VEZ_ADDR=https://broker.example:5555 VEZ_TLS_CA_CERT=certs/ca.pem",
                  OTHER_HOST)),
          Map.entry(
              "docs/operations/tls.md",
              Map.of(
                  "vez cert node 1 2 3 --dir node-certs",
                  CERTIFICATES,
                  "vez cert client billing",
                  CERTIFICATES,
                  "vez --addr https://broker.example:5555 --tls-ca-cert certs/ca.pem"
                      + " --tls-cert certs/billing.pem --tls-key certs/billing.key queue list",
                  OTHER_HOST)),
          Map.entry(
              "docs/operations/definitions.md",
              Map.of("vez export > vez.toml", "needs a shell, see DefinitionsIT")),
          Map.entry(
              "docs/operations/backup.md",
              Map.of(
                  "vez backup create /backups/vez",
                  BACKUP,
                  "vez backup create s3://my-bucket/vez",
                  BACKUP,
                  "vez backup restore /backups/vez --data-dir /var/lib/vez/data",
                  BACKUP)),
          Map.entry(
              "docs/operations/groups.md",
              Map.of("vez group move billing --nodes 4,5,6", "needs six nodes, see RaftGroupsIT")),
          Map.entry(
              "docs/guides/outbox.md", Map.of("vez relay --print-schema | psql shop", POSTGRES)),
          Map.entry(
              "docs/operations/recovery.md",
              Map.of(
                  "vez store salvage --data-dir data --to data.billing --group 3",
                  "needs a stopped broker, see GroupOperationsIT")),
          Map.entry(
              "docs/internals/simulation.md",
              Map.of("./vez simulate --seeds 1000", "takes minutes, see SimulateCommandTest")));

  /** A fenced block with its language and content, or an indented one. */
  private static final Pattern BLOCK =
      Pattern.compile("(?m)^ *```(\\w*)\\n((?s:.*?))^ *```$|((?:^ {4}.+\\n)+)");

  private static final Pattern SCRIPT_NAME = Pattern.compile("-- (\\S+\\.lua)\\n");
  private static final Pattern VEZ = Pattern.compile("(?m)^(\\$ |time |for .* do )?(\\./)?vez ");
  private static final Pattern PROMPT = Pattern.compile("(?m)^\\$ ");
  private static final Pattern LOOP = Pattern.compile("for i in ([\\d ]+); do (.*); done");
  private static final Pattern WORD = Pattern.compile("(?:[^\\s'\"]|'[^']*'|\"[^\"]*\")+");
  private static final Pattern QUOTED = Pattern.compile("'([^']*)'|\"([^\"]*)\"");
  private static final Pattern ID = Pattern.compile("[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}");
  private static final Pattern TIME = Pattern.compile("(?<=_at_ms\":)\\d+");

  @RegisterExtension final Brokers brokers = new Brokers();

  @TempDir private Path folder;

  @Test
  void shouldRunTheReadmeAndThenTheGuides() throws IOException {
    Broker broker = brokers.start();
    run(broker, "README.md");
    run(broker, FIRST_QUEUE);
    broker.invoke("queue", "create", "jobs");
    try (Stream<Path> files = Files.walk(ROOT.resolve("docs"))) {
      List<Path> pages =
          files
              .filter(file -> file.toString().endsWith(".md"))
              .filter(file -> !file.toString().contains("/adr/"))
              .filter(file -> !file.endsWith(FIRST_QUEUE))
              .sorted(Comparator.comparing(Path::getFileName))
              .toList();
      for (Path page : pages) {
        if (Stream.of("tutorial.md", "groups.md", "scaling.md").noneMatch(page::endsWith)) {
          run(broker, ROOT.relativize(page).toString());
        }
      }
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"groups.md", "scaling.md"})
  void shouldRunTheGuidesToGroupsOnABrokerThatAllowsThem(String page) throws IOException {
    run(brokers.start("groups.max=8"), "docs/operations/" + page);
  }

  private void run(Broker broker, String page) throws IOException {
    Map<String, String> unseen = new HashMap<>(NOT_RUN.getOrDefault(page, Map.of()));
    Session session = new Session(broker, page);
    String text = Files.readString(ROOT.resolve(page));
    for (MatchResult block : BLOCK.matcher(text).results().toList()) {
      String content =
          (block.group(2) == null ? block.group() : block.group(2)).stripTrailing().stripIndent();
      Matcher name = SCRIPT_NAME.matcher(content);
      if (name.lookingAt()) {
        Files.writeString(folder.resolve(name.group(1)), content);
      } else if (VEZ.matcher(content).find()
          && unseen.remove(content.split(" +#|\n", 2)[0]) == null) {
        session.run(content);
      }
    }
    session.differences.assertAll();
    assertThat(unseen).as("blocks that %s no longer contains", page).isEmpty();
  }

  /** The commands of a page. */
  private final class Session {

    private final SoftAssertions differences = new SoftAssertions();
    private final List<String> documentedIds = new ArrayList<>();
    private final List<String> ids = new ArrayList<>();
    private final Broker broker;
    private final String page;

    Session(Broker broker, String page) {
      this.broker = broker;
      this.page = page;
    }

    void run(String block) {
      if (!block.startsWith("$ ")) {
        block.lines().forEach(line -> output(line, /* isShown= */ false));
        return;
      }
      for (String step : PROMPT.split(block.substring(2), -1)) {
        String[] parts = step.split("\n", 2);
        String expected = parts.length == 1 ? "" : parts[1];
        differences
            .assertThat(normalized(output(parts[0], /* isShown= */ true), ids))
            .as("%s: %s", page, parts[0])
            .isEqualTo(normalized(expected, documentedIds));
      }
    }

    /** A command may only print on standard error if the page shows its output. */
    private String output(String line, boolean isShown) {
      Matcher loop = LOOP.matcher(line);
      if (loop.matches()) {
        StringBuilder all = new StringBuilder();
        for (String i : loop.group(1).split(" ", -1)) {
          all.append(output(loop.group(2).replace("$i", i), isShown));
        }
        return all.toString();
      }
      List<String> words =
          WORD.matcher(line)
              .results()
              .map(MatchResult::group)
              .takeWhile(word -> !word.startsWith("#"))
              .dropWhile("time"::equals)
              .map(word -> QUOTED.matcher(word).replaceAll("$1$2"))
              .map(word -> word.replaceFirst("^(@?)(?=[\\w-]+\\.lua$)", "$1" + folder + "/"))
              .toList();
      assertThat(words.getFirst()).as("%s: %s", page, line).isIn("./vez", "vez");
      // Readers are asked at their terminal.
      Stream<String> confirmation =
          line.contains("queue purge") || line.contains("tenant erase")
              ? Stream.of("--yes")
              : Stream.empty();
      Invocation run = broker.invoke(Stream.concat(words.stream().skip(1), confirmation).toArray());
      if (!isShown) {
        differences.assertThat(run.err()).as("%s: %s", page, line).isEmpty();
      }
      differences.assertThat(run.code()).as("%s: %s", page, line).isZero();
      return run.out() + run.err();
    }

    /** Numbers the IDs in the order in which they appear, and removes times. */
    private static String normalized(String output, List<String> known) {
      return ID.matcher(TIME.matcher(output.stripTrailing()).replaceAll("<time>"))
          .replaceAll(
              id -> {
                if (!known.contains(id.group())) {
                  known.add(id.group());
                }
                return "<ID " + known.indexOf(id.group()) + ">";
              });
    }
  }
}
