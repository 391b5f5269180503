package dev.vez.systemtests.clients;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * One tab of an example in {@code docs/guides}. An example is a run of code blocks in Python,
 * JavaScript, Go and Java. A block of text after them is what each of them prints. Without that
 * block, they are unit tests.
 *
 * @param name the name of the Java class, which also identifies the other tabs
 * @param output empty for a unit test
 */
record GuideExample(String page, String name, Language language, String source, String output) {

  private static final Path GUIDES = Path.of("../..", "docs", "guides");
  private static final List<Language> TABS =
      List.of(Language.PYTHON, Language.NODE, Language.GO, Language.JAVA);
  private static final String CODE = "\n([^`]*+(?:(?!```)`[^`]*+)*+)```\n*";
  private static final Pattern EXAMPLE =
      Pattern.compile("```python%1$s```js%1$s```go%1$s```java%1$s(?:```text%1$s)?".formatted(CODE));
  private static final Pattern CLASS = Pattern.compile("class (\\w+)");

  static List<GuideExample> readAll() throws IOException {
    List<GuideExample> examples = new ArrayList<>();
    try (Stream<Path> pages = Files.list(GUIDES)) {
      for (Path page : pages.filter(file -> file.toString().endsWith(".md")).sorted().toList()) {
        String text = Files.readString(page);
        for (MatchResult example : EXAMPLE.matcher(text).results().toList()) {
          Matcher name = CLASS.matcher(example.group(4));
          assertThat(name.find()).as("the Java example of %s has a class", page).isTrue();
          String output = example.group(5) == null ? "" : example.group(5);
          for (Language language : TABS) {
            String source = example.group(TABS.indexOf(language) + 1);
            examples.add(
                new GuideExample(
                    page.getFileName().toString(), name.group(1), language, source, output));
          }
        }
        assertThat(EXAMPLE.matcher(text).replaceAll(""))
            .as("%s without its examples, whose tabs must be python, js, go and java", page)
            .doesNotContain("```go", "```text");
      }
    }
    return examples;
  }

  boolean isUnitTest() {
    return output.isEmpty();
  }

  /** Whether the program only ends with a signal, which a comment tells the reader. */
  boolean isWorker() {
    return source.contains("until Ctrl-C");
  }

  /** Returns the file's path in a project with all examples. */
  String file() {
    return switch (language) {
      case PYTHON -> name + ".py";
      case NODE -> name + ".mjs";
      case GO -> name + (isUnitTest() ? "/main_test.go" : "/main.go");
      case JAVA -> name + ".java";
    };
  }

  @Override
  public String toString() {
    return page + ": " + name + " in " + language;
  }
}
