package dev.vez.systemtests.architecture;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Checks pages that depend on other files of the repository. */
final class DocumentationTest {

  private static final Path ROOT = Path.of("../..");

  /**
   * {@code llms.txt} lists all pages for language models (llmstxt.org), with the first sentence of
   * each. {@code -Dvez.docs=write} makes it anew.
   */
  @Test
  void shouldListAllPages() throws IOException {
    StringBuilder index =
        new StringBuilder("# Vez\n\n> " + firstSentence("README.md") + "\n\n## Documentation\n\n");
    for (String page : pages()) {
      String title = Files.readAllLines(ROOT.resolve(page)).getFirst().substring("# ".length());
      Path link = Path.of("docs").relativize(Path.of(page));
      index.append("- [%s](%s): %s\n".formatted(title, link, firstSentence(page)));
    }
    Path file = ROOT.resolve("docs/llms.txt");
    if ("write".equals(System.getProperty("vez.docs"))) {
      Files.writeString(file, index);
    }
    assertThat(file)
        .as(
            "llms.txt, which `mvn -pl tests/system -am test -Dtest=DocumentationTest -Dvez.docs=write` makes")
        .hasContent(index.toString());
  }

  private static List<String> pages() throws IOException {
    try (Stream<Path> docs = Files.walk(ROOT.resolve("docs"));
        Stream<Path> clients = Files.walk(ROOT.resolve("clients"), 2)) {
      return Stream.concat(
              docs.filter(file -> file.toString().endsWith(".md"))
                  .filter(file -> !file.toString().contains("/adr/")),
              clients.filter(file -> file.endsWith("README.md")))
          .map(file -> ROOT.relativize(file).toString())
          .sorted()
          .toList();
    }
  }

  /** Returns the first sentence after the title, without links and emphasis. */
  private static String firstSentence(String page) throws IOException {
    String paragraph = Files.readString(ROOT.resolve(page)).split("\n\n", 3)[1];
    return paragraph
        .replace('\n', ' ')
        .replaceAll("\\[([^]]*)]\\([^)]*\\)", "$1")
        .replace("**", "")
        .replaceFirst("(?<=\\.) .*|:$", "");
  }
}
