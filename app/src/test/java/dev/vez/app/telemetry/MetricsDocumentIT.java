package dev.vez.app.telemetry;

import static org.assertj.core.api.Assertions.assertThat;

import dev.vez.app.runtime.DiskSpace;
import dev.vez.app.server.TestConfig;
import dev.vez.domain.effect.MessagesDropped;
import dev.vez.domain.id.GroupId;
import dev.vez.domain.message.DelayedCounts;
import dev.vez.domain.queue.stats.QueueLoad;
import dev.vez.ports.api.Problem;
import dev.vez.ports.api.QueueStats.SharedLimitStats;
import dev.vez.ports.api.QueueStats.TenantStats;
import dev.vez.ports.hooks.HookKind;
import dev.vez.ports.monitoring.QueueReading;
import dev.vez.ports.monitoring.QueueReadings;
import dev.vez.ports.monitoring.TenantWait;
import dev.vez.ports.telemetry.QueueEvent;
import dev.vez.ports.telemetry.Telemetry;
import io.opentelemetry.api.common.Attributes;
import io.prometheus.metrics.expositionformats.ExpositionFormats;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Checks that docs/reference/metrics.md describes exactly the metrics that Prometheus gets, and
 * that the dashboard and the alerts use them.
 */
@Timeout(60)
final class MetricsDocumentIT {

  private static final Path DOCUMENT = Path.of("..", "docs", "reference", "metrics.md");

  private static final Path MONITORING = Path.of("..", "dist", "src", "main", "monitoring");
  private static final Path TESTS =
      Path.of("..", "dist", "src", "test", "monitoring", "alerts-test.yaml");

  private static final Pattern METRIC = Pattern.compile("\\bvez_\\w+");
  private static final Pattern ALERT = Pattern.compile("- alert: (\\w+)");

  /** A row of the table: name, name in Prometheus, type, attributes. */
  private static final Pattern ROW =
      Pattern.compile("(?m)^\\| `(vez[\\w.]+)` \\| `(vez\\w+)` \\| (\\w+) \\| (.*?) ?\\| ");

  private static final Pattern TYPE = Pattern.compile("(?m)^# TYPE (\\w+) (\\w+)$");
  private static final Pattern LABEL = Pattern.compile("[{,](\\w+)=\"");

  /** Labels that the exporter adds. */
  private static final List<String> TECHNICAL = List.of("otel_scope_name", "le");

  @TempDir private static Path folder;

  /** All metrics, each with a value. */
  private static String page = "";

  @BeforeAll
  static void reportEverything() throws IOException {
    FixedReadings node = new FixedReadings();
    node.named.put(new GroupId(1, "g"), new QueueReadings(List.of(), List.of(), List.of()));
    node.has(
        new QueueReadings(
            List.of(
                new QueueReading(
                    "q",
                    1,
                    1,
                    1,
                    1,
                    1,
                    OptionalLong.of(1),
                    List.of(new TenantStats("k", 1, 1, 1)),
                    QueueLoad.NONE,
                    DelayedCounts.NONE,
                    true,
                    List.of(new Problem(Problem.Kind.BLOCKED, true, "", 1)))),
            List.of(new TenantWait("q", "k", 1)),
            List.of(new SharedLimitStats("t", 1, 1, 1))));
    try (BrokerTelemetry telemetry =
        BrokerTelemetry.open(
            TestConfig.with(folder, "http.listen_addr=127.0.0.1:0"), Attributes.empty())) {
      telemetry.watch(node, new DiskReadings(new DiskSpace(folder, 0), 1), () -> 1, 1);
      telemetry.certificateExpiry("clients", () -> Instant.EPOCH);
      Telemetry events = telemetry.telemetry();
      for (QueueEvent event : QueueEvent.values()) {
        events.happened(event, "q", 1);
      }
      events.dropped("q", MessagesDropped.Reason.EXPIRED, 1);
      events.delivered("q", "k", 1, 1);
      events.scheduled("q", 1, 1);
      events.throttled("t", true, 1);
      events.committed(1);
      events.hookRan(HookKind.ON_ENQUEUE, "q", 1);
      events.hookFailed(HookKind.ON_ENQUEUE, "q");
      ByteArrayOutputStream text = new ByteArrayOutputStream();
      ExpositionFormats.init()
          .getPrometheusTextFormatWriter()
          .write(text, telemetry.prometheus().scrape());
      page = text.toString(StandardCharsets.UTF_8);
    }
  }

  @Test
  void shouldDescribeEveryMetric() throws IOException {
    Map<String, String> exported = new TreeMap<>();
    for (MatchResult type : TYPE.matcher(page).results().toList()) {
      exported.put(type.group(1), type.group(2) + " " + labelsOf(type.group(1)));
    }
    Map<String, String> documented = new TreeMap<>();
    for (MatchResult row : ROW.matcher(Files.readString(DOCUMENT)).results().toList()) {
      Collection<String> labels =
          new TreeSet<>(List.of(row.group(4).replace("`", "").split(", ", -1)));
      labels.remove("");
      documented.put(row.group(2), row.group(3) + " " + labels);
      assertThat(row.group(2)).startsWith(row.group(1).replace(".info", "").replace('.', '_'));
    }

    assertThat(documented).isEqualTo(exported);
  }

  /** A query for a metric that does not exist is valid, but an alert with it never fires. */
  @ParameterizedTest
  @ValueSource(strings = {"dashboard.json", "alerts.yaml"})
  void shouldQueryOnlyMetricsThatExist(String file) throws IOException {
    Set<String> exported =
        page.lines()
            .map(line -> line.split("[{ ]", 2)[0])
            .collect(Collectors.toCollection(TreeSet::new));
    // RelayIT checks that the relay exports the metrics of this table.
    Pattern.compile("\\| `(vez_outbox_\\w+)` \\|")
        .matcher(Files.readString(Path.of("..", "docs", "guides", "outbox.md")))
        .results()
        .forEach(row -> exported.add(row.group(1)));

    assertThat(METRIC.matcher(Files.readString(MONITORING.resolve(file))).results())
        .extracting(MatchResult::group)
        .hasSizeGreaterThan(15)
        .allSatisfy(metric -> assertThat(exported).contains(metric));
  }

  @Test
  void shouldAlertOnlyOnProblemsThatExist() throws IOException {
    assertThat(
            Pattern.compile("\\{kind=\"(\\w+)")
                .matcher(Files.readString(MONITORING.resolve("alerts.yaml")))
                .results())
        .extracting(kind -> kind.group(1).toUpperCase(Locale.ROOT))
        .isNotEmpty()
        .isSubsetOf(Stream.of(Problem.Kind.values()).map(Enum::name).toList());
    assertThat(page).containsPattern("vez_queue_problem_age_seconds\\{.*kind=\"blocked\"");
  }

  @Test
  void shouldExplainEveryAlert() throws IOException {
    String alerts = Files.readString(MONITORING.resolve("alerts.yaml"));
    String runbooks = Files.readString(Path.of("..", "docs", "operations", "alerts.md"));
    List<String> names = ALERT.matcher(alerts).results().map(alert -> alert.group(1)).toList();

    assertThat(names)
        .hasSizeGreaterThan(10)
        .allSatisfy(
            name -> {
              assertThat(runbooks).contains("\n## " + name + "\n");
              assertThat(alerts)
                  .contains(
                      "runbook_url: docs/operations/alerts.md#"
                          + name.toLowerCase(Locale.ROOT)
                          + "\n");
              assertThat(Files.readString(TESTS))
                  .contains("- name: " + name + "\n", "- name: " + name + " stays silent");
            });
  }

  private static Collection<String> labelsOf(String metric) {
    Collection<String> labels = new TreeSet<>();
    page.lines()
        .filter(line -> line.matches(metric + "(_bucket|_count|_sum)?\\{.*"))
        .flatMap(line -> LABEL.matcher(line).results())
        .map(label -> label.group(1))
        .filter(label -> !TECHNICAL.contains(label))
        .forEach(labels::add);
    return labels;
  }
}
