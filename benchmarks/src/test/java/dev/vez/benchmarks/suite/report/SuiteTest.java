package dev.vez.benchmarks.suite.report;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import dev.vez.benchmarks.suite.DiskFloor;
import dev.vez.benchmarks.suite.Suite;
import dev.vez.benchmarks.suite.Workload;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SuiteTest {

  @TempDir private Path folder;

  @Test
  void shouldListEveryNameOnce() throws Exception {
    String listed = run("--list");

    assertThat(listed.lines()).doesNotHaveDuplicates();
    assertThat(listed.lines().filter(line -> !line.startsWith(" ")))
        .contains("floor", "calls", "streams", "failover", "cluster", "rejoin");
    assertThat(listed)
        .as("names under which such figures are published")
        .contains(
            "  enqueue_throughput_1kb\n",
            "  e2e_latency_p99_light\n",
            "  fairness_overhead_pct\n",
            "  fairness_accuracy_max_deviation\n",
            "  lua_on_enqueue_overhead_us\n",
            "  memory_per_message_overhead\n",
            "  compaction_p99_delta\n",
            "  key_cardinality_10k_throughput\n",
            "  consumer_concurrency_100_throughput\n");
  }

  @Test
  void shouldListOnlyWhatWouldRun() throws Exception {
    assertThat(run("--list", "--only", "fdatasync_p99", "--only", "tls").lines())
        .containsExactly("floor", "  fdatasync_p99", "tls", "  enqueue_with_tls_and_key");
  }

  @Test
  void shouldPrintWhatItMeasuresAndKeepIt() throws Exception {
    Path file = folder.resolve("results.json");

    String printed = run("--only", "floor", "--json", file.toString());

    assertThat(printed.lines().map(line -> line.split(" ", 2)[0]))
        .containsExactlyElementsOf(new DiskFloor().names());
    JsonObject results = JsonParser.parseString(Files.readString(file)).getAsJsonObject();
    assertThat(results.keySet())
        .containsExactlyInAnyOrder("version", "timestamp", "commit", "machine", "benchmarks");
    assertThat(ResultFile.read(file).values())
        .hasSize(2)
        .allSatisfy(
            measurement -> {
              assertThat(measurement.value()).isPositive();
              assertThat(measurement.unit()).isEqualTo("us");
            });
  }

  @Test
  void shouldPrintOnlyTheFiguresThatWereAskedForAndCompareThem() throws Exception {
    Path file = folder.resolve("earlier.json");
    ResultFile.write(file, "1", "abc", List.of(new Measurement("fdatasync_p99", 1e-3, "us")));

    String printed = run("--only", "fdatasync_p99", "--compare", file.toString());

    assertThat(printed)
        .startsWith("fdatasync_p99")
        .containsPattern("us +0\\.00 +x[0-9]+\\.[0-9]+\n$");
    assertThat(printed.lines()).hasSize(1);
  }

  @Test
  void shouldNotCompareWhatHasAnotherUnit() throws Exception {
    Path file = folder.resolve("earlier.json");
    ResultFile.write(file, "1", "abc", List.of(new Measurement("fdatasync_p50", 1, "ms")));

    String printed = run("--only", "fdatasync_p50", "--compare", file.toString());

    assertThat(printed).containsPattern("us +- +-\n$");
  }

  @Test
  void shouldTakeTheNameOfAGroupForThatGroupAlone() {
    assertThat(Suite.chosen(List.of("cluster")))
        .extracting(Workload::group)
        .containsExactly("cluster");
    assertThat(Suite.chosen(List.of("cluster_ratis")))
        .extracting(Workload::group)
        .containsExactly("cluster", "rejoin");
  }

  @Test
  void shouldRefuseANameThatItDoesNotKnow() {
    assertThat(refusal("--only", "no-such")).contains("\"no-such\"");
  }

  @Test
  void shouldSayBeforeItRunsThatResultsCannotBeWritten() {
    Path nowhere = folder.resolve("missing").resolve("results.json");

    assertThat(refusal("--only", "floor", "--json", nowhere.toString()))
        .contains(nowhere.toString());
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {"'{}' | has no \"benchmarks\"", "'not json' | Invalid vez bench results in"})
  void shouldRefuseToCompareWithWhatIsNoResult(String content, String told) throws IOException {
    Path file = Files.writeString(folder.resolve("other.json"), content);

    assertThat(refusal("--only", "floor", "--compare", file.toString())).contains(told);
  }

  @Test
  void shouldRefuseToCompareWithAFileThatIsMissing() {
    Path file = folder.resolve("missing.json");

    assertThat(refusal("--only", "floor", "--compare", file.toString())).contains("no such file");
  }

  @ParameterizedTest
  @CsvSource({
    "--depth, 99999, 'must be from 100000 to 2147483647, but is 99999'",
    "--rounds, 0, 'must be from 1 to 1000, but is 0'",
    "--rounds, 1001, 'must be from 1 to 1000, but is 1001'",
    "--minutes, 0, 'must be from 1 to 1000, but is 0'",
    "--minutes, 1001, 'must be from 1 to 1000, but is 1001'"
  })
  void shouldRefuseWhatIsOutOfRange(String option, String value, String told) {
    assertThat(refusal(option, value)).startsWith("Error: " + option + " " + told);
  }

  @Test
  void shouldHaveEveryOptionThatTheDocumentationNames() throws IOException {
    String page = Files.readString(Path.of("..", "docs", "internals", "benchmarks.md"));
    StringWriter help = new StringWriter();
    Suite.run(new PrintWriter(help), new PrintWriter(help), "--help");

    assertThat(Pattern.compile("`(--[a-z]+)").matcher(page).results())
        .isNotEmpty()
        .allSatisfy(option -> assertThat(help.toString()).contains(option.group(1)));
  }

  private static String run(String... args) {
    StringWriter out = new StringWriter();
    StringWriter err = new StringWriter();
    assertThat(Suite.run(new PrintWriter(out), new PrintWriter(err), args))
        .as(err::toString)
        .isZero();
    return out.toString();
  }

  /** Returns the error message for an invalid command line. */
  private static String refusal(String... args) {
    StringWriter err = new StringWriter();
    assertThat(Suite.run(new PrintWriter(new StringWriter()), new PrintWriter(err), args))
        .isEqualTo(2);
    return err.toString();
  }
}
