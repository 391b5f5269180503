package dev.vez.dist;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Checks the alerts, the dashboard and the metrics with the tool of Prometheus. Requires promtool,
 * which is part of the Debian package prometheus.
 */
@Tag("packages")
class AlertsIT {

  private static final String PROMTOOL = "promtool";
  private static final Path FILES = Path.of("src/main/monitoring");

  @TempDir private Path folder;

  @BeforeEach
  void requirePromtool() {
    assumeTrue(Host.isInstalled(PROMTOOL), "requires promtool");
  }

  /** No alert fires under normal load, and each one fires when it should. */
  @Test
  void shouldFireAlerts() {
    Host.run(
        new ProcessBuilder(
            PROMTOOL, "check", "rules", "--lint-fatal", FILES.resolve("alerts.yaml").toString()));
    var tests =
        new ProcessBuilder(PROMTOOL, "test", "rules", "src/test/monitoring/alerts-test.yaml");
    tests.environment().put("GOGC", "1000"); // Garbage collection would take a third of the time.
    Host.run(tests);
  }

  /** The query for KEDA has one value, also while the leader changes, and none without a broker. */
  @Test
  void shouldScaleWorkersWithTheDocumentedQuery() throws IOException {
    String query =
        Files.readAllLines(Path.of("../docs/operations/autoscaling.md")).stream()
            .map(String::strip)
            .filter(line -> line.startsWith("query: "))
            .findFirst()
            .orElseThrow()
            .substring("query: ".length());
    Path file = folder.resolve("keda.yaml");
    Files.writeString(
        file,
        """
        tests:
          - interval: 15s
            input_series:
              - series: vez_queue_workers_wanted{queue="reports", instance="old-leader"}
                values: 0 80 80 stale
              - series: vez_queue_workers_wanted{queue="reports", instance="new-leader"}
                values: _ _ _ _ 80 0 0 0 0 0 stale
              - series: vez_queue_workers_wanted{queue="other", instance="new-leader"}
                values: 500x20
            promql_expr_test:
              - {expr: '%1$s', eval_time: 0s, exp_samples: [{value: 0}]}
              - {expr: '%1$s', eval_time: 15s, exp_samples: [{value: 80}]}
              - {expr: '%1$s', eval_time: 50s, exp_samples: [{value: 80}]}
              - {expr: '%1$s', eval_time: 60s, exp_samples: [{value: 80}]}
              - {expr: '%1$s', eval_time: 135s, exp_samples: [{value: 0}]}
              - {expr: '%1$s', eval_time: 5m, exp_samples: []}
        """
            .formatted(query));

    Host.run(new ProcessBuilder(PROMTOOL, "test", "rules", file.toString()));
  }

  /** Prometheus parses a query when it reads it as a rule. */
  @Test
  void shouldHaveQueriesThatPrometheusUnderstands() throws IOException {
    JsonArray rules = new JsonArray();
    JsonObject dashboard =
        JsonParser.parseString(Files.readString(FILES.resolve("dashboard.json"))).getAsJsonObject();
    for (JsonElement panel : dashboard.getAsJsonArray("panels")) {
      JsonArray targets = panel.getAsJsonObject().getAsJsonArray("targets");
      for (JsonElement target : targets == null ? new JsonArray() : targets) {
        JsonObject rule = new JsonObject();
        rule.addProperty("record", "query_" + rules.size());
        rule.addProperty(
            "expr",
            target
                .getAsJsonObject()
                .get("expr")
                .getAsString()
                .replace("$__rate_interval", "1m")
                .replaceAll("[$]\\w+", ".*"));
        rules.add(rule);
      }
    }
    assertThat(rules).hasSizeGreaterThan(20);
    Path file = folder.resolve("dashboard.yaml");
    // JSON is valid YAML.
    Files.writeString(file, "groups: [{name: dashboard, rules: " + rules + "}]");

    Host.run(new ProcessBuilder(PROMTOOL, "check", "rules", file.toString()));
  }

  @Test
  void shouldExportMetricsThatFollowTheConventions() throws IOException, InterruptedException {
    int port;
    try (ServerSocket socket = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      port = socket.getLocalPort();
    }
    Path page = folder.resolve("metrics");
    FirstQueue.complete(
        new Host(Host.THIS_MACHINE, "root:root", Map.of()),
        List.of(Artifacts.file(Artifacts.NAME).resolve("bin/vez").toString()),
        folder.toString(),
        folder.resolve("broker.log"),
        () -> read(URI.create("http://127.0.0.1:" + port + "/metrics"), page),
        "--set=http.listen_addr=127.0.0.1:" + port);

    Process check =
        new ProcessBuilder(PROMTOOL, "check", "metrics")
            .redirectErrorStream(true)
            .redirectInput(page.toFile())
            .start();
    assertThat(check.inputReader().lines()).isEmpty();
  }

  private static void read(URI address, Path page) {
    try (InputStream metrics = address.toURL().openStream()) {
      Files.copy(metrics, page);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
