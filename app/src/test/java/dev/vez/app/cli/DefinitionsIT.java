package dev.vez.app.cli;

import static org.assertj.core.api.Assertions.assertThat;

import dev.vez.app.server.TestConfig;
import dev.vez.app.server.VezServer;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** {@code vez export} and {@code vez import}, with real brokers. */
final class DefinitionsIT {

  private static final String ROOT = "vez_a-bootstrap-key-of-more-than-32-characters";

  private static final String SCRIPT =
      """
      function on_enqueue(msg)
      \tlocal key = msg.headers["tenant"] or '' -- \\n \""" é
        return { fairness_key = key }
      end
      """;

  @TempDir private Path folder;

  @Test
  void shouldSetUpASecondBrokerFromTheFileOfTheFirst() throws IOException {
    Path script = Files.writeString(folder.resolve("key.lua"), SCRIPT);
    String billing = "auth create --name billing --perm produce:orders.* --perm consume:invoices";
    try (VezServer first = start("first");
        VezServer second = start("second")) {
      done(first, "queue", "create", "orders", "--on-enqueue", "@" + script);
      done(first, "queue", "create", "orders.eu:1", "--visibility-timeout", "5000");
      done(first, "queue", "update", "orders.dlq", "--visibility-timeout", "60000");
      for (String comment : List.of("'''", "\r", "'")) {
        String source = SCRIPT.replace("on_enqueue", "on_failure") + "-- \\ " + comment;
        done(first, "queue", "create", "q" + comment.hashCode(), "--on-failure", source);
      }
      done(first, "config", "set", "concurrency.orders/*", "8");
      done(first, "config", "set", "queue.orders.max_attempts", "3");
      done(first, "config", "set", "greeting", "a \"b\" = \\");
      done(first, billing.split(" "));
      done(first, "auth", "create", "--name", "boss", "--superadmin");

      String exported = done(first, "export");
      String file = Files.writeString(folder.resolve("vez.toml"), exported).toString();
      assertThat(exported)
          .contains("\non_enqueue = '''\n" + SCRIPT + "'''\n")
          .doesNotContain("vez_", "boss", "eu:1.dlq");
      assertThat(done(first, "export", "--output", "json"))
          .startsWith("{\n  \"format_version\" : 1,\n  \"queues\" : {\n    \"orders\" : {\n")
          .endsWith("}\n");
      assertThat(done(first, "import", file)).startsWith("The broker has the definitions");

      String empty = done(second, "export");
      Invocation dryRun = vez(second, "import", file, "--dry-run");
      assertThat(dryRun.code()).isZero();
      assertThat(dryRun.out())
          .contains("config.concurrency.orders/*\n  + 8\n")
          .contains("queues.orders.on_enqueue\n  + function on_enqueue(msg)\n");
      assertThat(dryRun.err())
          .isEqualTo(
              "Note: there is no such API key yet; create it: vez auth create --name \"billing\""
                  + " --perm \"produce:orders.*\" --perm \"consume:invoices\"\n");
      assertThat(done(second, "import", file, "--dry-run", "--output", "json").lines())
          .hasSize(13)
          .contains(
              "{\"setting\":\"config.concurrency.orders/*\",\"before\":\"\",\"after\":\"8\"}");
      assertThat(vez(second, "import", file).err()).contains("add --yes");
      assertThat(done(second, "export")).isEqualTo(empty);

      done(second, "auth", "create", "--name", "billing");
      done(second, "import", file, "--yes");
      assertThat(done(second, "export")).isEqualTo(exported);
      assertThat(done(second, "import", file)).startsWith("The broker has the definitions");
    }
  }

  @Test
  void shouldShowAndApplyOnlyWhatDiffers() throws IOException {
    Path file = folder.resolve("vez.toml");
    try (VezServer server = start("data")) {
      done(server, "queue", "create", "orders", "--on-enqueue", SCRIPT);
      done(server, "config", "set", "throttle.llm", "1,2");
      done(server, "config", "set", "throttle.old", "1,2");
      Files.writeString(
          file,
          done(server, "export")
              .replace("or ''", "or 'none'")
              .replace("\"1,2\"", "\"3,4\"")
              .replace("\"throttle.old\" = \"3,4\"", "\"throttle.old\" = \"\""));
      done(server, "queue", "create", "other");
      done(server, "config", "set", "weight.other/acme", "5");

      Invocation imported = vez(server, "import", file.toString(), "--yes");

      assertThat(imported.out())
          .isEqualTo(
              """
              config.throttle.llm
                - 1,2
                + 3,4
              config.throttle.old
                - 1,2
              queues.orders.on_enqueue
                - \tlocal key = msg.headers["tenant"] or '' -- \\n \""" é
                + \tlocal key = msg.headers["tenant"] or 'none' -- \\n \""" é
              Applied the definitions of %s
              """
                  .formatted(file));
      assertThat(imported.err())
          .isEqualTo(
              "Note: the file does not contain queues.other, config.weight.other/acme;"
                  + " the broker keeps them\n");
      assertThat(done(server, "config", "list"))
          .contains("throttle.llm", "3,4", "weight.other/acme")
          .doesNotContain("throttle.old");
      assertThat(done(server, "queue", "inspect", "other"))
          .contains("\n  weight.other/acme      5\n")
          .doesNotContain("3,4");
      assertThat(done(server, "queue", "inspect", "orders"))
          .endsWith("or 'none' -- \\n \"\"\" é\n      return { fairness_key = key }\n    end\n")
          .doesNotContain("weight.other");
    }
  }

  @Test
  void shouldNameTheSettingThatTheBrokerRejects() throws IOException {
    Path file =
        Files.writeString(
            folder.resolve("vez.toml"),
"""
 format_version = 1
[queues]
[config]
"concurrency.a/*" = "x"
[api_keys]
""");
    try (VezServer server = start("data")) {
      assertThat(vez(server, "import", file.toString(), "--yes").err())
          .startsWith("Error: config.concurrency.a/*: ")
          .contains("whole number from 0 to 1000000");
    }
  }

  @Test
  void shouldRejectInADryRunWhatTheBrokerWouldReject() throws IOException {
    Path file =
        Files.writeString(
            folder.resolve("vez.toml"),
            """
            format_version = 1
            [queues]
            good = { visibility_timeout_ms = 1000, on_enqueue = "", on_failure = "" }
            "bad name" = { visibility_timeout_ms = 1000, on_enqueue = "", on_failure = "" }
            brief = { visibility_timeout_ms = 5, on_enqueue = "", on_failure = "" }
            syntax = { visibility_timeout_ms = 1000, on_enqueue = "function (", on_failure = "" }
            old = { visibility_timeout_ms = 1000, on_enqueue = "", on_failure = "x = 1" }
            [config]
            "concurrency.a/*" = "x"
            [api_keys]
            billing = ["produce:orders*"]
            """);
    try (VezServer server = start("data")) {
      done(server, "queue", "create", "old");
      done(server, "auth", "create", "--name", "billing");
      String before = done(server, "export");

      Invocation run = vez(server, "import", file.toString(), "--dry-run");

      assertThat(run.code()).isEqualTo(1);
      assertThat(run.err().lines().map(line -> line.split(": ", 2)[0]))
          .containsExactly(
              "Error",
              "config.concurrency.a/*",
              "queues.syntax",
              "queues.old",
              "queues.brief",
              "queues.bad name",
              "api_keys.billing");
      assertThat(
              vez(
                      server,
                      "queue",
                      "update",
                      "old",
                      "--dry-run",
                      "--on-enqueue",
                      SCRIPT,
                      "--on-failure",
                      "(")
                  .err())
          .contains("on_failure");
      assertThat(done(server, "export")).isEqualTo(before);
    }
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "queues = {}                                   | expected format_version = 1",
        "format_version = 2; x = 3                     | expected format_version = 1, but got 2",
        "format_version = 1; queue = {}                | queue: unknown key (line 2",
        "format_version = 1; config = { a = 3 }        | config.a: expected a string, found an integer (line 2",
        "format_version = 1; api_keys = { a = ['b'] }  | Expected produce:PATTERN, consume:PATTERN, admin:PATTERN or view:PATTERN, but got b (line 2",
        "format_version = 1; queues =                  | expected a value (line 2"
      })
  void shouldSayWhatIsWrongWithAFile(String lines, String problem) throws IOException {
    Path file = Files.writeString(folder.resolve("vez.toml"), lines.replace("; ", "\n") + "\n");

    Invocation run = Invocation.of("import", file.toString());

    assertThat(run.code()).isEqualTo(1);
    assertThat(run.err())
        .startsWith("Error: the definitions in " + file + " are invalid:\n")
        .contains(problem);
  }

  private VezServer start(String data) {
    return VezServer.start(TestConfig.with(folder.resolve(data), "auth.bootstrap_apikey=" + ROOT));
  }

  private static String done(VezServer server, String... args) {
    Invocation run = vez(server, args);
    assertThat(run.code()).as(run.err()).isZero();
    return run.out();
  }

  private static Invocation vez(VezServer server, String... args) {
    return Invocation.in(
        Map.of("VEZ_ADDR", "http://127.0.0.1:" + server.port(), "VEZ_API_KEY", ROOT), args);
  }
}
