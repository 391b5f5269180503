package dev.vez.systemtests.demo;

import static org.assertj.core.api.Assertions.assertThat;

import dev.vez.cli.Invocation;
import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.logging.Level;
import java.util.logging.Logger;
import java.util.logging.SimpleFormatter;
import java.util.logging.StreamHandler;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(300)
final class DemoIT {

  @Test
  @Tag("ci")
  void shouldShowWhatTurnsDoAndCleanUp() {
    List<Path> before = DemoFolders.list();

    ByteArrayOutputStream warnings = new ByteArrayOutputStream();
    StreamHandler handler = new StreamHandler(warnings, new SimpleFormatter());
    Logger grpc = Logger.getLogger("io.grpc");
    grpc.setLevel(Level.WARNING); // LoggedErrors resets it for each class.
    grpc.addHandler(handler);

    Invocation run = Invocation.of("demo", "--messages", "400");

    grpc.removeHandler(handler);
    handler.flush();
    assertThat(warnings.toString(StandardCharsets.UTF_8)).isEmpty();
    assertThat(run.err()).isEmpty();
    assertThat(run.code()).isZero();
    assertThat(run.out())
        .containsPattern("Watch it in a browser: http://localhost:\\d+\n")
        .contains("Published 2 x 580 messages")
        .doesNotContain("\u001b");
    List<String> rows =
        run.out().lines().filter(line -> line.matches("(noisy|quiet-\\d) .*")).toList();
    assertThat(rows).hasSize(10);
    // Tenant, sent, then for each queue: share of the first 200 deliveries, delivered, mean wait
    // and its unit.
    assertThat(cells(rows.getFirst())).startsWith("noisy", "400");
    assertThat(share(rows.getFirst(), 2)).isLessThan(30);
    assertThat(share(rows.getFirst(), 6)).isEqualTo(200);
    assertThat(rows.subList(1, 10))
        .allSatisfy(
            quiet -> {
              assertThat(share(quiet, 2)).isGreaterThan(10);
              assertThat(share(quiet, 6)).isZero();
            });
    assertThat(run.out()).containsPattern("last noisy message +done after \\d");
    assertThat(fastShare(run, "fair by messages"))
        .isLessThan(fastShare(run, "fair by time"))
        .isLessThan(fastShare(run, "slow limited"));
    assertThat(DemoFolders.list()).isEqualTo(before);
  }

  /** The share of the short jobs depends on how fast the broker delivers them. */
  @Test
  @Tag("timing")
  void shouldShareWorkerTimeByEachRule() {
    Invocation run = Invocation.of("demo", "--messages", "400");

    assertThat(fastShare(run, "fair by messages")).isLessThan(10);
    assertThat(fastShare(run, "fair by time")).isBetween(25, 75);
    assertThat(fastShare(run, "slow limited")).isGreaterThan(60);
  }

  @Test
  void shouldRefuseOtherNumbersOfNodes() {
    Invocation run = Invocation.of("demo", "--nodes", "2");

    assertThat(run.code()).isEqualTo(2);
    assertThat(run.err()).contains("--nodes must be 1 or 3");
  }

  /** Returns the percentage of worker time for the tenant with short jobs. */
  private static int fastShare(Invocation run, String rule) {
    Matcher matcher = Pattern.compile(rule + ".*fast +(\\d+) %").matcher(run.out());
    assertThat(matcher.find()).as(run.out()).isTrue();
    return Integer.parseInt(matcher.group(1));
  }

  private static int share(String row, int column) {
    return Integer.parseInt(cells(row).get(column));
  }

  private static List<String> cells(String row) {
    return Pattern.compile(" +").splitAsStream(row).toList();
  }
}
