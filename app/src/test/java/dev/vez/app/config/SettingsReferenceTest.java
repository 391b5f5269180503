package dev.vez.app.config;

import static org.assertj.core.api.Assertions.assertThat;

import dev.vez.domain.config.Setting;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Locale;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

/**
 * Generates the tables of docs/reference/settings.md from {@link Setting}, with {@code
 * -Dvez.docs=write}.
 */
class SettingsReferenceTest {

  private static final Path PAGE = Path.of("..", "docs", "reference", "settings.md");

  @Test
  void shouldDescribeAllSettings() throws IOException {
    String page = withTable(Files.readString(PAGE));
    if ("write".equals(System.getProperty("vez.docs"))) {
      Files.writeString(PAGE, page);
    }

    assertThat(PAGE)
        .as(
            "docs/reference/settings.md, which `mvn -pl app -am test -Dtest=SettingsReferenceTest -Dvez.docs=write` regenerates")
        .hasContent(page);
  }

  private static String settings() {
    StringBuilder table =
        new StringBuilder(
            "| setting | applies to | values | default | meaning |\n|---|---|---|---|---|\n");
    for (Setting setting : Setting.all()) {
      Object value = setting.defaultValue();
      table.append(
          "| **`%s`** | %s | %s | %s | %s |\n"
              .formatted(
                  setting.path(),
                  setting.targets().stream()
                      .map(kind -> kind.name().toLowerCase(Locale.ROOT))
                      .collect(Collectors.joining(", ")),
                  setting.type().expected().replace('"', '`'),
                  value == null ? "" : setting.type().format(value),
                  setting.help()));
    }
    return table.toString();
  }

  private static String withTable(String page) {
    String start = "<!-- settings: written by SettingsReferenceTest -->\n";
    assertThat(page).contains(start);
    return page.substring(0, page.indexOf(start) + start.length())
        + settings()
        + page.substring(page.indexOf("<!-- end of settings"));
  }
}
