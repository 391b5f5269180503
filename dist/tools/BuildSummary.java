import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import javax.xml.parsers.DocumentBuilderFactory;
import org.w3c.dom.Element;
import org.w3c.dom.NodeList;

/**
 * Prints where a build has spent its time, and which tests it has skipped: {@code BuildSummary ROOT
 * START}. Files older than {@code START}, an ISO 8601 instant, are from earlier builds and ignored.
 *
 * <p>With {@code -Dstrict=true}, it fails if no test has run, or if the reason for skipping a test
 * contains "requires", which by convention means that a program is not installed. It runs on Java
 * 17.
 */
final class BuildSummary {

  private static final int SLOWEST = 20;
  private static final String ROW = "%-22s%9s%15s%12s%19s%n";
  private static final Pattern MODULE = Pattern.compile("<module>(.+)</module>");

  private record TestClass(String name, double seconds) {}

  private final Instant start;
  private final List<TestClass> classes = new ArrayList<>();
  private final Map<String, Set<String>> skippedByReason = new TreeMap<>();
  private int passed;
  private int failed;
  private int skipped;

  private BuildSummary(Instant start) {
    this.start = start;
  }

  public static void main(String[] args) throws Exception {
    BuildSummary summary = new BuildSummary(Instant.parse(args[1]));
    summary.printModules(Path.of(args[0]));
    summary.printTests();
    if (Boolean.getBoolean("strict")) {
      summary.checkThatTestsRan();
    }
  }

  private void printModules(Path root) throws Exception {
    System.out.printf(
        "%n" + ROW,
        "Seconds by module",
        "compile",
        "compile tests",
        "unit tests",
        "integration tests");
    String pom = Files.readString(root.resolve("pom.xml"));
    double[] total = new double[4];
    for (String module : MODULE.matcher(pom).results().map(match -> match.group(1)).toList()) {
      double[] phases = new double[total.length];
      for (String folder : List.of("target", "target/quick")) {
        Path target = root.resolve(module).resolve(folder);
        phases[0] += compilation(target, "compile");
        phases[1] += compilation(target, "testCompile");
        phases[2] += readReports(target.resolve("surefire-reports"));
        phases[3] += readReports(target.resolve("failsafe-reports"));
      }
      printRow(module, phases);
      for (int i = 0; i < total.length; i++) {
        total[i] += phases[i];
      }
    }
    printRow("all (partly parallel)", total);
  }

  private static void printRow(String name, double[] phases) {
    List<String> cells = new ArrayList<>();
    for (double seconds : phases) {
      cells.add(seconds == 0 ? "-" : Long.toString(Math.round(seconds)));
    }
    if (cells.stream().anyMatch(cell -> !cell.equals("-"))) {
      cells.add(0, name);
      System.out.printf(ROW, cells.toArray());
    }
  }

  /** The compiler plugin lists its input before it runs javac, and its output afterwards. */
  private double compilation(Path target, String goal) throws IOException {
    Path status = target.resolve("maven-status/maven-compiler-plugin/" + goal + "/default-" + goal);
    Path output = status.resolve("createdFiles.lst");
    if (!isNew(output)) {
      return 0;
    }
    Duration time = Duration.between(modified(status.resolve("inputFiles.lst")), modified(output));
    return Math.max(0, time.toMillis() / 1e3);
  }

  /** Records the test classes in a folder of reports, and returns the sum of their times. */
  private double readReports(Path folder) throws Exception {
    if (!Files.isDirectory(folder)) {
      return 0;
    }
    double sum = 0;
    try (Stream<Path> files = Files.list(folder)) {
      for (Path file : files.toList()) {
        if (file.getFileName().toString().matches("TEST-.*\\.xml") && isNew(file)) {
          var parser = DocumentBuilderFactory.newInstance().newDocumentBuilder();
          sum += readReport(parser.parse(file.toFile()).getDocumentElement());
        }
      }
    }
    return sum;
  }

  private double readReport(Element suite) {
    String name = suite.getAttribute("name").replaceFirst(".*\\.", "");
    double seconds = Double.parseDouble(suite.getAttribute("time"));
    classes.add(new TestClass(name, seconds));
    NodeList skips = suite.getElementsByTagName("skipped");
    for (int i = 0; i < skips.getLength(); i++) {
      skippedByReason
          .computeIfAbsent(reason((Element) skips.item(i)), it -> new TreeSet<>())
          .add(name);
    }
    int failures = count(suite, "failure") + count(suite, "error");
    failed += failures;
    skipped += skips.getLength();
    passed += count(suite, "testcase") - failures - skips.getLength();
    return seconds;
  }

  private static int count(Element suite, String element) {
    return suite.getElementsByTagName(element).getLength();
  }

  /** The reason is an attribute, or the first line of a stack trace. */
  private static String reason(Element skip) {
    return (skip.getAttribute("message") + "\n" + skip.getTextContent())
        .strip()
        .lines()
        .findFirst()
        .orElse("no reason given")
        .replaceFirst("^(\\S+Exception: )?(Assumption failed: )?", "");
  }

  private void printTests() {
    System.out.printf("%nSlowest test classes%n");
    classes.sort(Comparator.comparingDouble(TestClass::seconds).reversed());
    int shown = Math.min(SLOWEST, classes.size());
    int rows = (shown + 1) / 2;
    for (int row = 0; row < rows; row++) {
      StringBuilder line = new StringBuilder();
      for (int i = row; i < shown; i += rows) {
        line.append("%5.0f s  %-34s".formatted(classes.get(i).seconds(), classes.get(i).name()));
      }
      System.out.println(line.toString().stripTrailing());
    }
    System.out.println();
    skippedByReason.forEach(
        (reason, names) ->
            System.out.printf("Skipped (%s): %s%n", reason, String.join(", ", names)));
    System.out.printf("Tests: %d passed, %d failed, %d skipped%n", passed, failed, skipped);
  }

  private void checkThatTestsRan() {
    if (skippedByReason.keySet().stream().anyMatch(reason -> reason.contains("requires"))) {
      System.out.println("Error: tests were skipped because a program is missing.");
      System.exit(1);
    }
    if (passed + failed == 0) {
      System.out.println("Error: no test has run.");
      System.exit(1);
    }
  }

  private boolean isNew(Path file) throws IOException {
    return Files.exists(file) && !modified(file).isBefore(start);
  }

  private static Instant modified(Path file) throws IOException {
    return Files.getLastModifiedTime(file).toInstant();
  }
}
