package dev.vez.cli;

import static dev.vez.cli.Invocation.printed;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the commands that check and run scripts without a broker. */
final class ScriptCommandsTest {

  private static final String BOTH =
      """
      function on_enqueue(msg)
        print(msg.queue, msg.payload_size)
        return {
          fairness_key = msg.headers.tenant,
          weight = vez.get('weight.' .. msg.headers.tier),
          throttle_keys = { 'a', 'b' },
        }
      end
      function on_failure(msg)
        if msg.error == 'fatal' then return { action = 'dlq' } end
        return { delay_ms = 1000 * msg.attempts }
      end
      """;

  @TempDir private Path folder;

  @Test
  void shouldSayWhichHooksAScriptDefines() throws IOException {
    Path script = script(BOTH);

    assertThat(Invocation.of("script", "check", script.toString()))
        .isEqualTo(printed(script + " defines on_enqueue and on_failure\n"));
  }

  @Test
  void shouldPassTheTypeToBothHooks() throws IOException {
    String script =
        script(
                """
                function on_enqueue(msg) return { lane = msg.type } end
                function on_failure(msg) print(msg.type) return {} end
                """)
            .toString();

    assertThat(Invocation.of("script", "run", script, "--hook=on_enqueue", "--type=mail").out())
        .contains("lane           mail\n");
    assertThat(Invocation.of("script", "run", script, "--hook=on_failure", "--type=mail").out())
        .startsWith("print: mail\n");
  }

  @Test
  void shouldFailOnUnknownKeys() throws IOException {
    String script =
        script("function on_enqueue(msg) return { tenat = 'a', ttl_ms = 5 } end").toString();

    Invocation check = Invocation.of("script", "check", script);
    Invocation run = Invocation.of("script", "run", script, "--hook", "on_enqueue");

    for (Invocation each : List.of(check, run)) {
      assertThat(each.code()).isEqualTo(1);
      assertThat(each.err())
          .startsWith("Warning: " + script + ": on_enqueue returns the unknown key \"tenat\"")
          .hasLineCount(1);
    }
    assertThat(run.out()).contains("tenant         default\n", "ttl_ms         5\n");
  }

  @Test
  void shouldSayWhyAScriptIsRefused() throws IOException {
    Path script = script("function on_enqueue(msg)\n  return { weight = }\nend");
    String reason = "line 2: unexpected '}'";

    assertThat(Invocation.of("script", "check", script.toString()))
        .isEqualTo(new Invocation(1, "", "Error: " + script + ": " + reason + "\n"));
  }

  @Test
  void shouldSayThatAScriptDefinesNoHook() throws IOException {
    Path script = script("function onEnqueue(msg) return {} end");

    assertThat(Invocation.of("script", "check", script.toString()).err())
        .isEqualTo(
            "Error: "
                + script
                + ": the script defines neither on_enqueue(msg) nor on_failure(msg)\n");
  }

  @Test
  void shouldShowWhatOnEnqueueDecides() throws IOException {
    Invocation run =
        Invocation.of(
            "script",
            "run",
            script(BOTH).toString(),
            "--hook",
            "on_enqueue",
            "--header",
            "tenant=acme",
            "--header",
            "tier=gold",
            "--queue",
            "mail",
            "--payload-size",
            "77",
            "--config",
            "weight.gold=5");

    assertThat(run.err()).isEmpty();
    assertThat(run.code()).isZero();
    assertThat(run.out())
        .startsWith(
            """
            print: mail\t77
            tenant         acme
            weight         5
            limits         a, b
            """)
        .containsPattern("\nsteps          [1-9][0-9]* of 1000000\n")
        .containsPattern("\nmemory         [1-9][0-9]* of 1048576 bytes\n$");
  }

  @Test
  void shouldShowWhatOnFailureDecides() throws IOException {
    String script = script(BOTH).toString();

    assertThat(Invocation.of("script", "run", script, "--hook", "on_failure").out())
        .startsWith("action         retry\ndelay_ms       1000\nsteps");
    assertThat(
            Invocation.of("script", "run", script, "--hook", "on_failure", "--attempts", "7").out())
        .startsWith("action         retry\ndelay_ms       7000\nsteps");
    assertThat(
            Invocation.of("script", "run", script, "--hook", "on_failure", "--error", "fatal")
                .out())
        .startsWith("action         dlq\nsteps");
  }

  /** The output may contain message content, unlike the log of a broker. */
  @Test
  void shouldShowErrorsInFull() throws IOException {
    Path script =
        script("function on_enqueue(msg)\n  error('no tenant ' .. msg.headers.tenant)\nend");

    Invocation run =
        Invocation.of(
            "script", "run", script.toString(), "--hook", "on_enqueue", "--header", "tenant=acme");

    assertThat(run.code()).isEqualTo(1);
    assertThat(run.err()).isEqualTo("Error: " + script + ": line 2: no tenant acme\n");
  }

  @Test
  void shouldEndAScriptAtTheLimitsOfTheServerThatIsMeant() throws IOException {
    Path script = script("function on_enqueue(msg) while true do end end");

    assertThat(
            Invocation.of(
                    "script",
                    "run",
                    script.toString(),
                    "--hook",
                    "on_enqueue",
                    "--set",
                    "lua.default_timeout_ms=2")
                .err())
        .isEqualTo(
            "Error: "
                + script
                + ": line 1: took more than the 200000 steps that lua.default_timeout_ms allows\n");
    assertThat(
            Invocation.of(
                "script", "check", script.toString(), "--set", "lua.default_timeout_ms=x"))
        .satisfies(run -> assertThat(run.code()).isEqualTo(2))
        .satisfies(run -> assertThat(run.err()).contains("lua.default_timeout_ms", "an integer"));
  }

  @Test
  void shouldSayThatThereIsNoSuchFile() {
    Path missing = folder.resolve("missing.lua");

    Invocation run = Invocation.of("script", "check", missing.toString());

    assertThat(run.code()).isEqualTo(1);
    assertThat(run.err()).startsWith("Error: cannot read the script " + missing + ": ");
  }

  @Test
  void shouldRefuseAScriptThatIsNotText() throws IOException {
    Path script = folder.resolve("binary.lua");
    Files.write(script, new byte[] {(byte) 0xff, (byte) 0xfe, 0});

    assertThat(Invocation.of("script", "check", script.toString()).err())
        .isEqualTo("Error: cannot read the script " + script + ": not UTF-8 text\n");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "--hook on_arrival",
        "--hook on_enqueue --payload-size -1",
        "--hook on_failure --attempts 0",
        "--hook on_enqueue --attempts 2",
        "--hook on_failure --lane a",
        "--attempts 1"
      })
  void shouldExplainWrongUse(String options) throws IOException {
    Invocation run = Invocation.of(("script run " + script(BOTH) + " " + options).split(" "));

    assertThat(run.code()).isEqualTo(2);
    assertThat(run.err()).startsWith("Error: ").contains("--help");
  }

  private Path script(String source) throws IOException {
    return Files.writeString(folder.resolve("orders.lua"), source);
  }
}
