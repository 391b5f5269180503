package dev.vez.engine.admin;

import static org.assertj.core.api.Assertions.assertThat;

import dev.vez.domain.config.Setting;
import dev.vez.domain.config.Settings;
import dev.vez.domain.config.SettingsChange;
import dev.vez.domain.config.Target;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class ConfigParserTest {

  @ParameterizedTest
  @ValueSource(strings = {"llm", "llm:tokens", "tenant:*"})
  void shouldReadTheRatesOfSharedLimits(String sharedLimit) {
    assertThat(ConfigParser.parse("throttle." + sharedLimit, "8,20"))
        .isEqualTo(set(Target.ofLimit(sharedLimit), "8,20", rate(8_000_000, 20_000_000)));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "10,20 | 10000000 | 20000000",
        "' 1.5 , 2 ' | 1500000 | 2000000",
        "'0,0' | 0 | 0",
        "'-0,+1' | 0 | 1000000",
        ".5,5. | 500000 | 5000000",
        "1e3,1E-2 | 1000000000 | 10000",
        "0.0000019,0.9999999 | 1 | 999999",
        "1000000000,1e9 | 1000000000000000 | 1000000000000000",
      })
  void shouldReadRateAndBurstInMicroTokens(String value, long rateMicros, long burstMicros) {
    assertThat(ConfigParser.parse("throttle.a.b", value))
        .isEqualTo(set(Target.ofLimit("a.b"), value, rate(rateMicros, burstMicros)));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "10",
        "10,",
        ",10",
        ",",
        "1,2,3",
        "a,1",
        "1,a",
        "-1,1",
        "1,-0.1",
        "NaN,1",
        "1,Infinity",
        "inf,1",
        "1000000000.1,1",
        "1,1e10",
        "1e999,1",
        "1e-999999999,1",
        "0x10,1",
        "1f,1",
        "1 0,1",
        "1;2",
        " ",
        "\u0661,1",
      })
  void shouldExplainAnInvalidRate(String value) {
    assertThat(ConfigParser.parse("throttle.a", value))
        .isInstanceOfSatisfying(
            ConfigParser.Invalid.class,
            it -> {
              assertThat(it.problem().field()).isEqualTo("value");
              assertThat(it.problem().problem())
                  .startsWith("must be <rate>,<burst>")
                  .contains("from 0 to 1000000000");
            });
  }

  @Test
  void shouldTreatAnEmptyValueAsNoRate() {
    assertThat(ConfigParser.parse("throttle.a", ""))
        .isEqualTo(clear(Target.ofLimit("a"), Setting.RATE, Setting.BURST));
  }

  @ParameterizedTest
  @ValueSource(strings = {"1,1", ""})
  void shouldExpectAKeyAfterThePrefix(String value) {
    assertThat(ConfigParser.parse("throttle.", value))
        .isInstanceOfSatisfying(
            ConfigParser.Invalid.class, it -> assertThat(it.problem().field()).isEqualTo("key"));
  }

  /** Fila's shared limits may contain anything. */
  @ParameterizedTest
  @ValueSource(strings = {"jobs/acme", "a b/c", "a/", "/a"})
  void shouldAcceptSharedLimitsWithASlash(String name) {
    assertThat(ConfigParser.parse("throttle." + name, "1,2"))
        .isEqualTo(set(Target.ofLimit(name), "1,2", rate(1_000_000, 2_000_000)));
  }

  @Test
  void shouldExpectANameForTheBrokerOfBackups() {
    assertThat(ConfigParser.parse("backup.broker", "prod-eu.1"))
        .isInstanceOf(ConfigParser.Text.class);
    assertThat(ConfigParser.parse("backup.broker", "two\nlines"))
        .isInstanceOf(ConfigParser.Invalid.class);
  }

  @Test
  void shouldExpectATimeForTheLatestBackup() {
    assertThat(ConfigParser.parse("backup.latest", "1798000000"))
        .isEqualTo(new ConfigParser.Text());
    assertThat(ConfigParser.parse("backup.latest", "yesterday"))
        .isInstanceOfSatisfying(
            ConfigParser.Invalid.class,
            it -> assertThat(it.problem().problem()).startsWith("must be a Unix time in seconds"));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "queue.max_attempts",
        "queue.a.other",
        "throttle",
        "Throttle.a",
        "a.throttle.b",
        "anything",
        "weight.acme",
        "backlog.size",
        "concurrency.a b/c",
        "paused.a b",
        "queue.a b.max_attempts"
      })
  void shouldLeaveOtherKeysToScripts(String key) {
    assertThat(ConfigParser.parse(key, "x,y")).isEqualTo(new ConfigParser.Text());
  }

  @Test
  void shouldReadTheSettingsOfIdempotencyKeys() {
    assertThat(ConfigParser.parse("idempotency.window_ms", " 1000 "))
        .isEqualTo(new ConfigParser.Text());
    assertThat(ConfigParser.parse("idempotency.window_ms", "86400000"))
        .isEqualTo(new ConfigParser.Text());
    assertThat(ConfigParser.parse("idempotency.window_ms", "")).isEqualTo(new ConfigParser.Text());
  }

  @ParameterizedTest
  @CsvSource({
    "idempotency.window_ms, 999, value, from 1000 to 86400000",
    "idempotency.window_ms, 86400001, value, from 1000 to 86400000",
    "idempotency.window_ms, 10m, value, from 1000 to 86400000",
    "idempotency.windowms, 1000, key, must be idempotency.window_ms"
  })
  void shouldExplainInvalidIdempotencySettings(
      String key, String value, String field, String expected) {
    assertThat(ConfigParser.parse(key, value))
        .isInstanceOfSatisfying(
            ConfigParser.Invalid.class,
            it -> {
              assertThat(it.problem().field()).isEqualTo(field);
              assertThat(it.problem().problem()).contains(expected);
            });
  }

  @ParameterizedTest
  @ValueSource(strings = {"*", "tenant*", "tenant:a*", "a:b:*", "jobs/*/a", "a b/*"})
  void shouldExpectAnAsteriskOnlyAfterAPrefix(String name) {
    assertThat(ConfigParser.parse("throttle." + name, "1,1"))
        .isInstanceOfSatisfying(
            ConfigParser.Invalid.class,
            it -> assertThat(it.problem().problem()).startsWith("\"*\" must stand alone"));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '"',
      textBlock =
          """
          queue.a.b.max_attempts | " 3 " | queue set a.b --max-attempts 3
          queue.jobs.max_attempts | "" | queue reset jobs --max-attempts
          queue.jobs.max_retry_delay_ms | 500 | queue set jobs --retry-delays 500ms
          paused.jobs | true | queue pause jobs
          paused.jobs/* | true | queue pause jobs
          concurrency.jobs/a*b | 2 | tenant set jobs 'a*b' --concurrency 2
          paused.jobs | "" | queue resume jobs
          paused.jobs/a/b | false | tenant resume jobs a/b
          backlog.jobs/* | 9 | queue set jobs --tenant-backlog 9
          weight.jobs/o'neil; ls | 2 | tenant set jobs 'o'\\''neil; ls' --weight 2
          concurrency.customer:* | 2 | limit set 'customer:*' --concurrency 2
          throttle.jobs/* | .5, 1e1 | queue set jobs --tenant-rate 0.5/s --tenant-burst 10
          throttle.jobs/* | fast | queue set jobs --tenant-rate RATE/s --tenant-burst BURST
          """)
  void shouldNameTheCommandForASetting(String key, String value, String command) {
    assertThat(ConfigParser.parse(key, value))
        .isInstanceOfSatisfying(
            ConfigParser.Invalid.class,
            it -> assertThat(it.problem().problem()).endsWith("; use: vez " + command));
  }

  private static ConfigParser.Entry set(Target target, String text, Settings settings) {
    return new ConfigParser.Throttle(
        new SettingsChange(target, SettingsChange.Mode.OVERRIDE, settings, List.of(), text, ""));
  }

  private static ConfigParser.Entry clear(Target target, Setting... settings) {
    return new ConfigParser.Throttle(
        new SettingsChange(
            target, SettingsChange.Mode.OVERRIDE, Settings.NONE, List.of(settings), "", ""));
  }

  private static Settings rate(long rateMicros, long burstMicros) {
    return Settings.of(Setting.RATE, rateMicros).with(Setting.BURST, burstMicros);
  }
}
