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
  void shouldReadTheLimitsOfSharedLimits(String sharedLimit) {
    assertThat(ConfigParser.parse("concurrency." + sharedLimit, " 20 "))
        .isEqualTo(set(Target.ofLimit(sharedLimit), " 20 ", Settings.of(Setting.CONCURRENCY, 20)));
    assertThat(ConfigParser.parse("concurrency." + sharedLimit, ""))
        .isEqualTo(clear(Target.ofLimit(sharedLimit), Setting.CONCURRENCY));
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

  @ParameterizedTest
  @CsvSource({
    "queue.orders.max_attempts, orders",
    "queue.a.max_attempts.max_attempts, a.max_attempts"
  })
  void shouldReadTheLimitOnAttemptsOfAQueue(String key, String queue) {
    assertThat(ConfigParser.parse(key, " 5 "))
        .isEqualTo(set(Target.ofQueue(queue), " 5 ", Settings.of(Setting.MAX_ATTEMPTS, 5)));
    assertThat(ConfigParser.parse(key, "0"))
        .isEqualTo(set(Target.ofQueue(queue), "0", Settings.of(Setting.MAX_ATTEMPTS, 0)));
    assertThat(ConfigParser.parse(key, ""))
        .isEqualTo(clear(Target.ofQueue(queue), Setting.MAX_ATTEMPTS));
  }

  @ParameterizedTest
  @ValueSource(strings = {"-1", "1.5", "many", "1000000", " ", "\u0661"})
  void shouldExpectAWholeNumberOfAttempts(String value) {
    assertThat(ConfigParser.parse("queue.orders.max_attempts", value))
        .isInstanceOfSatisfying(
            ConfigParser.Invalid.class,
            it -> {
              assertThat(it.problem().field()).isEqualTo("value");
              assertThat(it.problem().problem()).startsWith("must be a whole number from 0");
            });
  }

  /** Fila's shared limits may contain anything. */
  @ParameterizedTest
  @ValueSource(strings = {"a b/c", "a/", "/a"})
  void shouldAcceptSharedLimitsWithASlashThatNameNoTenant(String name) {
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
        "queue..max_attempts",
        "queue.a b.max_attempts",
        "queue..max_per_consumer",
        "queue.a b.max_per_consumer"
      })
  void shouldExpectTheNameOfAQueueBetweenPrefixAndSuffix(String key) {
    assertThat(ConfigParser.parse(key, "5"))
        .isInstanceOfSatisfying(
            ConfigParser.Invalid.class, it -> assertThat(it.problem().field()).isEqualTo("key"));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "queue.max_attempts",
        "queue.a.other",
        "throttle",
        "Throttle.a",
        "a.throttle.b",
        "anything"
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
  @CsvSource({
    "concurrency.jobs/acme, 20, jobs, acme, concurrency=20",
    "concurrency.jobs/*, 0, jobs, '', per_tenant.concurrency=0",
    "concurrency.jobs/a/b:c, ' 1000000 ', jobs, a/b:c, concurrency=1000000",
    "concurrency.jobs.dlq/a, '', jobs.dlq, a, ''",
    "backlog.jobs/*, 1000000000000, jobs, '', per_tenant.backlog=1000000000000",
    "weight.jobs/acme, 2147483647, jobs, acme, weight=2147483647",
    "throttle.jobs/*, '1,2', jobs, '', 'per_tenant.rate=1000000, per_tenant.burst=2000000'",
    "throttle.jobs/acme, '1,2', jobs, acme, 'rate=1000000, burst=2000000'",
    "paused.jobs, true, jobs, '', paused=true",
    "paused.jobs/acme, true, jobs, acme, paused=true",
    "paused.jobs, '', jobs, '', ''",
    "queue.jobs.fair_by, ' messages ', jobs, '', fair_by=messages",
    "queue.jobs.max_per_consumer, ' 999999 ', jobs, '', max_per_consumer=999999",
    "queue.jobs.max_retry_delay_ms, 0, jobs, '', max_retry_delay_ms=0",
    "queue.a.b.fair_by, time, a.b, '', fair_by=time"
  })
  void shouldReadTheSettingsOfQueuesAndTenants(
      String key, String value, String queue, String tenant, String settings) {
    SettingsChange change = ((ConfigParser.OfSetting) ConfigParser.parse(key, value)).change();

    assertThat(change.target()).isEqualTo(new Target(queue, tenant));
    assertThat(change.settings()).hasToString("[" + settings + "]");
    assertThat(change.clear()).hasSize(value.isEmpty() ? 1 : 0);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "concurrency.jobs/a | -1 | value | must be a whole number from 0 to 1000000,",
        "concurrency.jobs/a | 1000001 | value | or empty to remove the entry",
        "concurrency.jobs/a | 1.5 | value | whole number",
        "concurrency.jobs/a | 99999999999999999999 | value | whole number",
        "concurrency.jobs/a | \u0661 | value | whole number",
        "concurrency.jobs/a | ' ' | value | whole number",
        "backlog.jobs/* | 1000000000001 | value | from 0 to 1000000000000",
        "weight.jobs/a | 0 | value | from 1 to 2147483647",
        "paused.jobs | yes | value | must be \"true\"",
        "paused.jobs/a | 1 | value | must be \"true\"",
        "concurrency.llm | many | value | must be a whole number from 0 to 1000000,",
        "concurrency. | 20 | key | the shared limit name is empty",
        "concurrency.jobs/ | 20 | key | must have QUEUE/TENANT",
        "concurrency./a | 20 | key | must have QUEUE/TENANT",
        "concurrency.a b/a | 20 | key | must have QUEUE/TENANT",
        "concurrency.jobs/acme* | 20 | key | the tenant must not contain",
        "concurrency.tenant:a* | 20 | key | \"*\" must stand alone",
        "concurrency.* | 20 | key | \"*\" must stand alone",
        "concurrency.a:b:* | 20 | key | \"*\" must stand alone",
        "throttle.tenant* | 1,1 | key | \"*\" must stand alone",
        "throttle.jobs/*/a | 1,1 | key | the tenant must not contain",
        "backlog.jobs | 20 | key | must have QUEUE/TENANT",
        "weight.jobs/* | 20 | key | must be one tenant",
        "paused.jobs/* | true | key | must be one tenant",
        "queue.jobs.fair_by | seconds | value | must be \"messages\" or \"time\"",
        "queue.jobs.fair_by | TIME | value | or empty to remove the entry",
        "queue.jobs.fair_by | ' ' | value | must be \"messages\"",
        "queue..fair_by | time | key | name",
      })
  void shouldExplainInvalidTenantSettings(String key, String value, String field, String expected) {
    assertThat(ConfigParser.parse(key, value))
        .isInstanceOfSatisfying(
            ConfigParser.Invalid.class,
            it -> {
              assertThat(it.problem().field()).isEqualTo(field);
              assertThat(it.problem().problem()).contains(expected);
            });
  }

  @Test
  void shouldLeaveWeightsWithoutAQueueToScripts() {
    assertThat(ConfigParser.parse("weight.acme", "5")).isEqualTo(new ConfigParser.Text());
  }

  private static ConfigParser.Entry set(Target target, String text, Settings settings) {
    return new ConfigParser.OfSetting(
        new SettingsChange(target, SettingsChange.Mode.SET_CONFIG, settings, List.of(), text, ""));
  }

  private static ConfigParser.Entry clear(Target target, Setting... settings) {
    return new ConfigParser.OfSetting(
        new SettingsChange(
            target, SettingsChange.Mode.SET_CONFIG, Settings.NONE, List.of(settings), "", ""));
  }

  private static Settings rate(long rateMicros, long burstMicros) {
    return Settings.of(Setting.RATE, rateMicros).with(Setting.BURST, burstMicros);
  }
}
