package dev.vez.systemtests.harness;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.math.BigDecimal;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * Records the metrics of a running broker and evaluates the alert rules that Vez ships with them.
 * Requires promtool, which is part of the Debian package prometheus.
 */
public final class AlertRules {

  private static final String PROMTOOL = "promtool";
  private static final Path RULES =
      Path.of("../..", "dist", "src", "main", "monitoring", "alerts.yaml")
          .toAbsolutePath()
          .normalize();

  private static final Pattern METRIC = Pattern.compile("\\bvez_\\w+");
  private static final Pattern SAMPLE = Pattern.compile("(?m)^(\\w+)\\{(.*)} (\\S+)$");
  private static final Pattern ALERT = Pattern.compile("alertname=\"(\\w+)\"");

  private final URI page;
  private final Path file;
  private final Duration interval;
  private final BigDecimal speed;
  private final Set<String> metrics;
  private final Map<String, List<String>> series = new TreeMap<>();
  private int scrapes;

  /**
   * @param metricsPort value of {@code http.listen_addr} on this machine
   * @param folder for a temporary file
   * @param interval time between two calls of {@link #scrape}, as the rules see it
   * @param speed how much faster than real time the time of the rules passes, which scales all ages
   */
  public AlertRules(int metricsPort, Path folder, Duration interval, int speed) {
    this.speed = BigDecimal.valueOf(speed);
    this.page = URI.create("http://127.0.0.1:" + metricsPort + "/metrics");
    this.file = folder.resolve("recorded-metrics.yaml");
    this.interval = interval;
    this.metrics =
        METRIC
            .matcher(Folders.read(RULES))
            .results()
            .map(MatchResult::group)
            .collect(Collectors.toSet());
  }

  /** Whether promtool is installed. */
  public static boolean canBeEvaluated() {
    return Programs.isInstalled(PROMTOOL);
  }

  /** Reads the metrics of the broker. */
  public void scrape() {
    Map<String, String> values = new HashMap<>();
    values.put("up{job=\"vez\",instance=\"broker\"}", "1");
    for (MatchResult sample : SAMPLE.matcher(fetch(page)).results().toList()) {
      if (metrics.contains(sample.group(1))) {
        values.put(
            "%s{job=\"vez\",instance=\"broker\",%s}".formatted(sample.group(1), sample.group(2)),
            new BigDecimal(sample.group(3))
                .multiply(sample.group(1).endsWith("_age_seconds") ? speed : BigDecimal.ONE)
                .toPlainString());
      }
    }
    values.keySet().stream()
        .filter(name -> !series.containsKey(name))
        .forEach(name -> series.put(name, new ArrayList<>(Collections.nCopies(scrapes, "_"))));
    series.forEach((name, recorded) -> recorded.add(values.getOrDefault(name, "stale")));
    scrapes++;
  }

  /** Returns the latest value of a metric without labels of its own. */
  public double latest(String metric) {
    return series.entrySet().stream()
        .filter(each -> each.getKey().startsWith(metric + "{"))
        .mapToDouble(each -> Double.parseDouble(each.getValue().getLast()))
        .findAny()
        .orElseThrow();
  }

  /** Returns the names of the alerts that fire now. */
  public Set<String> firing() {
    return evaluate("ALERTS{alertstate=\"firing\"}");
  }

  /** Returns the names of all alerts that have fired since the first call of {@link #scrape}. */
  public Set<String> fired() {
    return evaluate("max_over_time(ALERTS{alertstate=\"firing\"}[1y])");
  }

  private Set<String> evaluate(String query) {
    StringBuilder test = new StringBuilder();
    test.append("rule_files: ['%s']%n".formatted(RULES))
        .append("evaluation_interval: %ds%n".formatted(interval.toSeconds()))
        .append("tests:%n- interval: %ds%n  input_series:%n".formatted(interval.toSeconds()));
    series.forEach(
        (name, values) ->
            test.append(
                "  - {series: '%s', values: '%s'}%n".formatted(name, String.join(" ", values))));
    // The test expects no alert, so promtool prints those that there are.
    test.append("  promql_expr_test:%n".formatted())
        .append("  - expr: count by (alertname) (%s)%n".formatted(query))
        .append("    eval_time: %ds%n".formatted((scrapes - 1) * interval.toSeconds()))
        .append("    exp_samples: []%n".formatted());
    try {
      Files.writeString(file, test);
      Process promtool =
          new ProcessBuilder(PROMTOOL, "test", "rules", file.toString())
              .redirectErrorStream(true)
              .start();
      String output = new String(promtool.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
      Set<String> alerts = new TreeSet<>();
      ALERT.matcher(output).results().forEach(alert -> alerts.add(alert.group(1)));
      assertThat(promtool.waitFor()).as(output).isEqualTo(alerts.isEmpty() ? 0 : 1);
      return alerts;
    } catch (IOException e) {
      throw new UncheckedIOException("Cannot evaluate the alert rules", e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IllegalStateException("Interrupted while evaluating the alert rules", e);
    }
  }

  private static String fetch(URI address) {
    try (var content = address.toURL().openStream()) {
      return new String(content.readAllBytes(), StandardCharsets.UTF_8);
    } catch (IOException e) {
      throw new UncheckedIOException("Cannot read the metrics", e);
    }
  }
}
