package dev.vez.systemtests.cli;

import static org.assertj.core.api.Assertions.assertThat;

import dev.vez.cli.Invocation;
import dev.vez.ports.api.ConfigAdmin;
import dev.vez.systemtests.harness.Broker;
import dev.vez.systemtests.harness.Brokers;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** {@code vez export} and {@code vez import}, with real brokers. */
final class DefinitionsIT {

  private static final String SCRIPT =
      """
      function on_enqueue(msg)
      \tlocal key = msg.headers["tenant"] or '' -- \\n \""" é
        return { fairness_key = key }
      end
      """;

  @RegisterExtension final Brokers brokers = new Brokers();

  @TempDir private Path folder;

  @Test
  @Tag("ci")
  void shouldSetUpASecondBrokerFromTheFileOfTheFirst() throws IOException {
    Path script = Files.writeString(folder.resolve("key.lua"), SCRIPT);
    String billing = "auth create --name billing --perm produce:orders.* --perm consume:invoices";
    Broker first = start();
    Broker second = start();
    done(first, "queue", "create", "orders", "--on-enqueue", "@" + script);
    first.vez("queue create orders.eu:1 --visibility-timeout 5s");
    first.vez("queue set orders.dlq --visibility-timeout 60s");
    for (String comment : List.of("'''", "\r", "'")) {
      String source = SCRIPT.replace("on_enqueue", "on_failure") + "-- \\ " + comment;
      done(first, "queue", "create", "q" + comment.hashCode(), "--on-failure", source);
    }
    String declared = "--tenant-concurrency 9 --shared-limits llm:tokens,a:* --keep-order";
    first.vez("queue create orders " + declared);
    first.vez("queue set orders --dead-letter-queue q39 --tags a.b=c=d,rate=");
    first.vez("queue set orders --tenant-concurrency 8 --retry-delays 0,10s,1m");
    first.vez("config set throttle.api/v1 2,4");
    first.vez("limit set orders/acme --rate 3/s");
    first.vez("config set plan gold");
    done(first, "queue", "set", "orders", "--on-failure", "");
    first.vez("tenant set orders acme/eu.1 --weight 5 --rate 500/m");
    first.vez("tenant pause orders.eu:1.dlq acme");
    first.vez("limit set llm:tokens --rate 1/d --burst 20000000");
    first.vez("auth create --name acme --tenant acme --perm produce:orders");
    first.vez("queue set orders --max-attempts 3");
    done(first, "config", "set", "greeting", "a \"b\" = \\");
    first.vez(billing);
    first.vez("auth create --name boss --superadmin");

    String exported = first.vez("export");
    String file = Files.writeString(folder.resolve("vez.toml"), exported).toString();
    assertThat(exported)
        .contains("\non_enqueue = '''\n" + SCRIPT + "'''\n")
        .contains("\n[queues.orders.override]\nmax_attempts = 3\n", "per_tenant.concurrency = 9\n")
        .contains("dead_letter_queue = \"q39\"\n", "tags.\"a.b\" = \"c=d\"\ntags.rate = \"\"\n")
        .doesNotContain("vez_", Broker.ROOT_KEY, "boss", "q39.dlq", "throttle.", "fair_by");
    assertThat(first.vez("export --output json"))
        .startsWith("{\n  \"format_version\" : 1,\n  \"limits\" : {\n")
        .endsWith("}\n");
    assertThat(done(first, "import", file)).startsWith("The broker already matches");

    String empty = second.vez("export");
    Invocation dryRun = second.invoke("import", file, "--dry-run");
    assertThat(dryRun.code()).isZero();
    assertThat(dryRun.out())
        .contains("queues.orders.override.per_tenant.concurrency\n  + 8\n")
        .contains("queues.orders.on_enqueue\n  + function on_enqueue(msg)\n");
    assertThat(dryRun.err())
        .isEqualTo(
            "Note: there is no such API key yet; create it: vez auth create --name \"acme\""
                + " --tenant \"acme\" --perm \"produce:orders\"\n"
                + "Note: there is no such API key yet; create it: vez auth create --name \"billing\""
                + " --perm \"produce:orders.*\" --perm \"consume:invoices\"\n");
    assertThat(done(second, "import", file, "--dry-run", "--output", "json").lines())
        .contains("{\"setting\":\"config.plan\",\"before\":\"\",\"after\":\"gold\"}");
    assertThat(second.invoke("import", file).err()).contains("add --yes");
    assertThat(second.vez("export")).isEqualTo(empty);

    second.vez("auth create --name billing");
    second.vez("auth create --name acme --tenant acme");
    done(second, "import", file, "--yes");
    assertThat(second.vez("export")).isEqualTo(exported);
    assertThat(second.vez("queue show orders")).containsPattern("retry-delays +0,10s,1m ");
    assertThat(second.vez("config list")).contains("throttle.api/v1", "throttle.orders/acme");
    assertThat(done(second, "import", file)).startsWith("The broker already matches");
  }

  @Test
  @Tag("extended")
  void shouldExportMoreEntriesThanOneListHolds() throws IOException {
    StringBuilder toml = new StringBuilder("format_version = 1\n[config]\nzone = 'eu'\n");
    for (int i = 0; i < ConfigAdmin.ENTRIES_MAX; i++) {
      toml.append("plan" + i + " = 'gold'\n");
    }
    Path file = Files.writeString(folder.resolve("vez.toml"), toml);
    Broker broker = start();
    done(broker, "import", file, "--yes");

    assertThat(broker.vez("export")).contains("plan9999 = ").endsWith("zone = \"eu\"\n");
  }

  @Test
  @Tag("ci")
  void shouldImportTheExportOfBurstsWhoseRatesAreElsewhereOrGone() throws IOException {
    Broker first = start();
    Broker second = start();
    for (String command :
        List.of(
            "queue create q --tenant-rate 1/s",
            "queue set q --tenant-rate 2/s",
            "queue create q --tenant-burst 3",
            "tenant set q a* --burst 4",
            "limit set llm --rate 1/s --burst 5 --concurrency 6",
            "limit reset llm --rate")) {
      first.vez(command);
    }

    Invocation export = first.invoke("export");
    String file = Files.writeString(folder.resolve("vez.toml"), export.out()).toString();
    done(second, "import", file, "--dry-run");
    done(second, "import", file, "--yes");

    assertThat(export.err())
        .isEqualTo("Note: the burst of limits.llm is not exported, because it has no rate\n");
    assertThat(second.vez("export"))
        .isEqualTo(export.out())
        .contains("per_tenant.burst = 3", "burst = 4", "concurrency = 6");
  }

  @Test
  @Tag("ci")
  void shouldShowAndApplyOnlyWhatDiffers() throws IOException {
    Path file = folder.resolve("vez.toml");
    Broker broker = start();
    done(broker, "queue", "create", "orders", "--on-enqueue", SCRIPT, "--max-attempts", "3");
    broker.vez("limit set llm --concurrency 12");
    broker.vez("config set plan gold");
    Files.writeString(
        file,
        broker
            .vez("export")
            .replace("or ''", "or 'none'")
            .replace("max_attempts = 3\n", "")
            .replace("12", "34")
            .replace("gold", ""));
    broker.vez("queue create other");
    broker.vez("queue pause orders");

    Invocation imported = broker.invoke("import", file, "--yes");

    assertThat(imported.out())
        .isEqualTo(
            """
              config.plan
                - gold
              limits.llm.override.concurrency
                - 12
                + 34
              queues.orders.max_attempts
                - 3
              queues.orders.on_enqueue
                - \tlocal key = msg.headers["tenant"] or '' -- \\n \""" é
                + \tlocal key = msg.headers["tenant"] or 'none' -- \\n \""" é
              Applied the definitions of %s
              """
                .formatted(file));
    assertThat(imported.err())
        .isEqualTo(
            "Note: the file does not contain queues.orders.override.paused, queues.other;"
                + " the broker keeps them\n");
    assertThat(broker.vez("export"))
        .contains("or 'none'", "concurrency = 34", "paused = true", "[queues.other]")
        .doesNotContain("plan", "max_attempts");
  }

  @Test
  @Tag("ci")
  void shouldImportTheDocumentedFileAndKeepDeclarationsThatAFileOmits() throws IOException {
    String page = Files.readString(Path.of("../..", "docs", "operations", "definitions.md"));
    int start = page.indexOf("format_version = 1");
    Path file = folder.resolve("vez.toml");
    Broker broker = start();
    Files.writeString(file, page.substring(start, page.indexOf("```", start)));
    done(broker, "import", file, "--dry-run");
    done(broker, "import", file, "--yes");
    Files.writeString(file, "format_version = 1\nqueues.orders.override.paused = true\n");
    done(broker, "import", file, "--yes");

    assertThat(broker.vez("export"))
        .contains("max_attempts = 5", "weight = 5", "rate = 1500", "paused = true");
  }

  @Test
  @Tag("ci")
  void shouldNameTheSettingThatTheBrokerRejects() throws IOException {
    Path file =
        Files.writeString(
            folder.resolve("vez.toml"), "format_version = 1\nconfig = { 'throttle.a' = 'x' }\n");
    Broker broker = start();
    assertThat(broker.invoke("import", file, "--yes").err())
        .startsWith("Error: config.throttle.a: ")
        .contains("two decimal numbers from 0 to 1000000000");
  }

  @Test
  @Tag("ci")
  void shouldRejectInADryRunWhatTheBrokerWouldReject() throws IOException {
    Path file =
        Files.writeString(
            folder.resolve("vez.toml"),
            """
            format_version = 1
            [queues]
            good = { per_tenant.rate = 5, override.per_tenant.burst = 9, tenants.acme.weight = 2 }
            "bad name" = {}
            burst = { per_tenant.burst = 5 }
            syntax = { on_enqueue = "function (" }
            old = { override.on_failure = "x = 1" }
            [config]
            "throttle.a" = "x"
            [api_keys]
            billing.permissions = ["produce:orders*"]
            unbound = { tenant = "acme", permissions = [] }
            """);
    Broker broker = start();
    broker.vez("queue create old");
    broker.vez("auth create --name billing");
    broker.vez("auth create --name unbound");
    String before = broker.vez("export");

    Invocation run = broker.invoke("import", file, "--dry-run");

    assertThat(run.code()).isEqualTo(1);
    assertThat(run.err().lines().map(line -> line.split(": ", 2)[0]))
        .containsExactly(
            "Error",
            "config.throttle.a",
            "queues.\"bad name\"",
            "queues.burst",
            "queues.old",
            "queues.syntax",
            "api_keys.billing",
            "api_keys.unbound");
    assertThat(
            broker
                .invoke(
                    "queue", "set", "old", "--dry-run", "--on-enqueue", SCRIPT, "--on-failure", "(")
                .err())
        .contains("on_failure");
    assertThat(broker.vez("export")).isEqualTo(before);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "queues = {}                                   | format_version must be 1",
        "format_version = 2; x = 3                     | format_version must be 1, but is 2",
        "format_version = 1; queue = {}                | queue: unknown key; did you mean queues? (line 2",
        "format_version = 1; config = { a = 3 }        | config.a: must be a string (line 2",
        "format_version = 1; api_keys.a.permissions = ['b'] | A permission must be produce:PATTERN, consume:PATTERN, admin:PATTERN or view:PATTERN, but is b (line 2",
        "format_version = 1; api_keys.a = 1            | api_keys.a: must be a table (line 2",
        "format_version = 1; queues.q = 1              | queues.q: must be a table (line 2",
        "format_version = 1; queues.q.max_atempts = 1  | did you mean max_attempts? (line 2",
        "format_version = 1; limits.l.weight = 1       | limits.l.weight: unknown key",
        "format_version = 1; queues.q.per_tenant.rate = -1 | per_tenant.rate: Expected 0, or a number",
        "format_version = 1; queues.q.override.timeout_ms = '5m' | timeout_ms: must be a number of milliseconds",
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

  private Broker start() {
    return brokers.create().withApiKey().start();
  }

  /** Like {@link Broker#vez}, for arguments that may contain spaces. */
  private static String done(Broker broker, Object... arguments) {
    Invocation run = broker.invoke(arguments);
    assertThat(run.code()).as(run.err()).isZero();
    return run.out();
  }
}
