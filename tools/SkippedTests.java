import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;
import javax.xml.parsers.DocumentBuilderFactory;
import org.w3c.dom.Element;
import org.w3c.dom.NodeList;

/**
 * Lists the tests that a build has not run: {@code SkippedTests ROOT START [TAGS]}. {@code START}
 * is the time at which the build began, so that reports of earlier builds are ignored. {@code TAGS}
 * are the tags that it has excluded, separated by commas.
 *
 * <p>With {@code -Dstrict=true}, it fails if the reason for skipping a test contains "requires",
 * which by convention means that a program is not installed. It runs on Java 17.
 */
final class SkippedTests {

  public static void main(String[] args) throws Exception {
    Path root = Path.of(args[0]).toRealPath();
    Map<String, Set<String>> skipped = skippedByReason(root, Instant.parse(args[1]));
    if (skipped.isEmpty()) {
      System.out.println("No test has skipped itself.");
    }
    skipped.forEach((reason, classes) -> print("Skipped (" + reason + ")", classes));
    for (String tag : args.length > 2 && !args[2].isBlank() ? args[2].split(",") : new String[0]) {
      print("Not run without -P" + tag + ", in whole or in part", tagged(root, tag));
    }
    if (Boolean.getBoolean("strict")
        && skipped.keySet().stream().anyMatch(reason -> reason.contains("requires"))) {
      System.out.println("Error: tests were skipped because a program is missing.");
      System.exit(1);
    }
  }

  private static Map<String, Set<String>> skippedByReason(Path root, Instant start)
      throws Exception {
    Map<String, Set<String>> skipped = new TreeMap<>();
    List<Path> reports = new ArrayList<>();
    for (String folder :
        List.of("surefire-reports", "failsafe-reports", "quick/failsafe-reports")) {
      reports.addAll(find(root, "target/" + folder, "TEST-.*\\.xml"));
    }
    for (Path report : reports) {
      if (Files.getLastModifiedTime(report).toInstant().isBefore(start)) {
        continue;
      }
      Element suite =
          DocumentBuilderFactory.newInstance()
              .newDocumentBuilder()
              .parse(report.toFile())
              .getDocumentElement();
      NodeList skips = suite.getElementsByTagName("skipped");
      for (int i = 0; i < skips.getLength(); i++) {
        skipped
            .computeIfAbsent(reason((Element) skips.item(i)), reason -> new TreeSet<>())
            .add(suite.getAttribute("name").replaceFirst(".*\\.", ""));
      }
    }
    return skipped;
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

  private static Set<String> tagged(Path root, String tag) throws IOException {
    Set<String> classes = new TreeSet<>();
    for (Path source : find(root, "src/test/java", ".*\\.java")) {
      if (Files.readString(source).contains("@Tag(\"" + tag + "\")")) {
        classes.add(source.getFileName().toString().replace(".java", ""));
      }
    }
    return classes;
  }

  /** Returns the matching files below a folder of each module. */
  private static List<Path> find(Path root, String folder, String pattern) throws IOException {
    List<Path> found = new ArrayList<>();
    try (Stream<Path> modules =
        Stream.concat(Files.list(root), Files.list(root.resolve("clients")))) {
      for (Path start : modules.map(each -> each.resolve(folder)).filter(Files::exists).toList()) {
        try (Stream<Path> files = Files.walk(start)) {
          files.filter(file -> file.getFileName().toString().matches(pattern)).forEach(found::add);
        }
      }
    }
    return found;
  }

  private static void print(String heading, Set<String> classes) {
    System.out.println(heading + ":");
    System.out.print(String.join(", ", classes).replaceAll("(.{1,110})( |$)", "  $1\n"));
  }
}
