package dev.vez.systemtests.architecture;

import static java.util.stream.Collectors.toSet;
import static org.assertj.core.api.Assertions.assertThat;

import dev.vez.systemtests.harness.Folders;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Every test runs in exactly one tier, which its tag names. See "Tests" in CONTRIBUTING.md. */
final class TiersTest {

  private static final Path ROOT = Path.of("../..");
  private static final String CLASS_TAG = "(?m)^@(?:net.jqwik.api.)?Tag\\(\"(.+)\"\\)";
  private static final String MEMBER_TAG = "(?m)^ +@(?:net.jqwik.api.)?Tag\\(\"(.+)\"\\)";
  private static final String TEST_METHOD =
      "(?m)^ +@(Test|ParameterizedTest|TestFactory|Property)\\b";

  private static final List<String> PARTS =
      List.of(
          find("(?m)^parts=\\((.+)\\)", Folders.read(ROOT.resolve(".ci/run")))
              .getFirst()
              .split(" "));

  private static final List<Source> SOURCES = sources();

  private record Source(String name, String text) {

    /** The tags of its tests, and "verify" if it has tests without a tag. */
    Set<String> tiers() {
      Set<String> tiers = new HashSet<>(find(CLASS_TAG, text));
      List<String> ofMembers = find(MEMBER_TAG, text);
      if (tiers.isEmpty()
          && (ofMembers.isEmpty() || find(TEST_METHOD, text).size() > ofMembers.size())) {
        tiers.add("verify");
      }
      tiers.addAll(ofMembers);
      return tiers;
    }

    @Override
    public String toString() {
      return name;
    }
  }

  /** A test with an unknown tag would never run. */
  @Test
  void shouldUseOnlyTagsThatSelectATier() {
    List<String> known = new ArrayList<>(PARTS);
    known.addAll(List.of("verify", "ci", "baseline"));
    known.remove("fuzz"); // This part runs Jazzer, not JUnit tests.

    assertThat(SOURCES).allSatisfy(source -> assertThat(source.tiers()).isSubsetOf(known));
    assertThat(SOURCES).noneMatch(source -> source.text().contains("Tag(\"verify\")"));
    assertThat(SOURCES)
        .filteredOn(source -> source.name().endsWith("IT"))
        .allSatisfy(
            source ->
                assertThat(source.tiers())
                    .as(
                        "the tiers of %s; only \"packages\" and \"ci\" build the module dist",
                        source)
                    .isSubsetOf(
                        source.text().startsWith("package dev.vez.dist;")
                            ? List.of("ci", "packages")
                            : known.stream().filter(tier -> !tier.equals("packages")).toList()));
  }

  /** Surefire and Failsafe would never run a class with another name. */
  @Test
  void shouldNameEveryTestClassSoThatItRuns() {
    assertThat(SOURCES)
        .filteredOn(source -> !find(TEST_METHOD, source.text()).isEmpty())
        .filteredOn(source -> !source.text().contains("abstract class " + source.name()))
        .isNotEmpty()
        .allMatch(source -> source.name().matches(".+(Test|Properties|IT)"));
  }

  /** A method inherits the tags of its class, so tagging both would run it in two tiers. */
  @Test
  void shouldTagEitherAClassOrItsMethods() {
    assertThat(SOURCES)
        .filteredOn(source -> !find(CLASS_TAG, source.text()).isEmpty())
        .isNotEmpty()
        .noneMatch(source -> source.tiers().size() > 1);
  }

  @Test
  void shouldScheduleAndDocumentEveryNightlyPart() {
    assertThat(Folders.read(ROOT.resolve(".github/workflows/nightly.yml")))
        .contains("part: " + PARTS);
    assertThat(Folders.read(ROOT.resolve("CONTRIBUTING.md")))
        .contains(PARTS.stream().map(part -> "`" + part + "`").toList());
  }

  /** The tables in how-we-know.md must list existing test classes, and tiers that run them. */
  @Test
  void shouldDocumentWhereEachPromiseIsTested() {
    List<String> rows =
        find(
            "(?m)^\\|.*?(\\| `\\w+(?:Test|IT)`.*)",
            Folders.read(ROOT.resolve("docs/internals/how-we-know.md")));

    assertThat(rows).isNotEmpty().allSatisfy(TiersTest::assertTiers);
  }

  private static void assertTiers(String row) {
    List<String> tests = find("`(\\w+(?:Test|IT|Contract))`", row);
    assertThat(tests).isSubsetOf(SOURCES.stream().map(Source::name).toList());
    assertThat(find("`([a-z-]+)`", row.replaceFirst("\\|.*?\\|", "")))
        .as("the tiers of %s", tests)
        .isNotEmpty()
        .isSubsetOf(
            SOURCES.stream()
                .filter(source -> tests.contains(source.name()))
                .flatMap(source -> source.tiers().stream())
                .collect(toSet()));
  }

  private static List<Source> sources() {
    List<Source> sources = new ArrayList<>();
    for (String module : find("<module>(.+)</module>", Folders.read(ROOT.resolve("pom.xml")))) {
      Path folder = ROOT.resolve(module).resolve("src");
      try (Stream<Path> files = Files.exists(folder) ? Files.walk(folder) : Stream.empty()) {
        files
            .filter(file -> file.toString().endsWith(".java"))
            .map(
                file ->
                    new Source(
                        file.getFileName().toString().replace(".java", ""), Folders.read(file)))
            .forEach(sources::add);
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    }
    return sources;
  }

  /** Returns the first group of each match. */
  private static List<String> find(String regex, String text) {
    return Pattern.compile(regex).matcher(text).results().map(match -> match.group(1)).toList();
  }
}
