package dev.vez.engine.admin;

import static org.assertj.core.api.Assertions.assertThat;

import dev.vez.domain.config.DynamicGroupSetting;
import dev.vez.domain.config.KeySetting;
import dev.vez.domain.config.ParsedConfigEntry;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class ConfigParserTest {

  @ParameterizedTest
  @ValueSource(strings = {"llm", "llm:tokens", "tenant:*"})
  void shouldReadTheLimitsOfThrottleKeys(String throttleKey) {
    assertThat(ConfigParser.parse("concurrency." + throttleKey, " 20 "))
        .isEqualTo(new ConfigParseResult.Valid(new ParsedConfigEntry.Concurrency(throttleKey, 20)));
    assertThat(ConfigParser.parse("concurrency." + throttleKey, ""))
        .isEqualTo(
            new ConfigParseResult.Valid(
                new ParsedConfigEntry.Concurrency(throttleKey, KeySetting.UNSET)));
    assertThat(ConfigParser.parse("throttle." + throttleKey, "8,20"))
        .isEqualTo(
            new ConfigParseResult.Valid(
                new ParsedConfigEntry.Bucket(throttleKey, 8_000_000, 20_000_000)));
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
        .isEqualTo(
            new ConfigParseResult.Valid(
                new ParsedConfigEntry.Bucket("a.b", rateMicros, burstMicros)));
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
  void shouldSayWhatItExpectsWhereAValueIsNone(String value) {
    assertThat(ConfigParser.parse("throttle.a", value))
        .isInstanceOfSatisfying(
            ConfigParseResult.Invalid.class,
            it -> {
              assertThat(it.problem().field()).isEqualTo("value");
              assertThat(it.problem().problem())
                  .startsWith("Expected <rate>,<burst>")
                  .contains("from 0 to 1000000000");
            });
  }

  @Test
  void shouldTakeNothingForNoBucket() {
    assertThat(ConfigParser.parse("throttle.a", ""))
        .isEqualTo(new ConfigParseResult.Valid(new ParsedConfigEntry.NoBucket("a")));
  }

  @ParameterizedTest
  @ValueSource(strings = {"1,1", ""})
  void shouldExpectAKeyAfterThePrefix(String value) {
    assertThat(ConfigParser.parse("throttle.", value))
        .isInstanceOfSatisfying(
            ConfigParseResult.Invalid.class,
            it -> assertThat(it.problem().field()).isEqualTo("key"));
  }

  @ParameterizedTest
  @CsvSource({
    "queue.orders.max_attempts, orders",
    "queue.a.max_attempts.max_attempts, a.max_attempts"
  })
  void shouldReadTheLimitOnAttemptsOfAQueue(String key, String queue) {
    assertThat(ConfigParser.parse(key, " 5 "))
        .isEqualTo(new ConfigParseResult.Valid(new ParsedConfigEntry.MaxAttempts(queue, 5)));
    assertThat(ConfigParser.parse(key, "0"))
        .isEqualTo(new ConfigParseResult.Valid(new ParsedConfigEntry.MaxAttempts(queue, 0)));
    assertThat(ConfigParser.parse(key, ""))
        .isEqualTo(new ConfigParseResult.Valid(new ParsedConfigEntry.MaxAttempts(queue, -1)));
  }

  @ParameterizedTest
  @ValueSource(strings = {"-1", "1.5", "many", "1000000", " ", "\u0661"})
  void shouldExpectAWholeNumberOfAttempts(String value) {
    assertThat(ConfigParser.parse("queue.orders.max_attempts", value))
        .isInstanceOfSatisfying(
            ConfigParseResult.Invalid.class,
            it -> {
              assertThat(it.problem().field()).isEqualTo("value");
              assertThat(it.problem().problem()).startsWith("Expected a whole number from 0");
            });
  }

  @Test
  void shouldLeaveTheLimitOfConsumersToTheLeaderOfTheQueue() {
    for (String value : new String[] {"1", " 999999 ", ""}) {
      assertThat(ConfigParser.parse("queue.orders.max_per_consumer", value))
          .isEqualTo(new ConfigParseResult.Valid(new ParsedConfigEntry.Text()));
    }
  }

  @Test
  void shouldExpectANameForTheBrokerOfBackups() {
    assertThat(ConfigParser.parse("backup.broker", "prod-eu.1"))
        .isInstanceOf(ConfigParseResult.Valid.class);
    assertThat(ConfigParser.parse("backup.broker", "two\nlines"))
        .isInstanceOf(ConfigParseResult.Invalid.class);
  }

  @Test
  void shouldExpectATimeForTheLatestBackup() {
    assertThat(ConfigParser.parse("backup.latest", "1798000000"))
        .isEqualTo(new ConfigParseResult.Valid(new ParsedConfigEntry.Text()));
    assertThat(ConfigParser.parse("backup.latest", "yesterday"))
        .isInstanceOfSatisfying(
            ConfigParseResult.Invalid.class,
            it -> assertThat(it.problem().problem()).startsWith("Expected seconds since 1970"));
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
            ConfigParseResult.Invalid.class,
            it -> assertThat(it.problem().field()).isEqualTo("key"));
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
    assertThat(ConfigParser.parse(key, "x,y"))
        .isEqualTo(new ConfigParseResult.Valid(new ParsedConfigEntry.Text()));
  }

  @Test
  void shouldReadTheSettingsOfIdempotencyKeys() {
    assertThat(ConfigParser.parse("idempotency.window_ms", " 1000 "))
        .isEqualTo(meaning(DynamicGroupSetting.IDEMPOTENCY_WINDOW_MILLIS, 1_000));
    assertThat(ConfigParser.parse("idempotency.window_ms", "86400000"))
        .isEqualTo(meaning(DynamicGroupSetting.IDEMPOTENCY_WINDOW_MILLIS, 86_400_000));
    assertThat(ConfigParser.parse("idempotency.window_ms", ""))
        .isEqualTo(meaning(DynamicGroupSetting.IDEMPOTENCY_WINDOW_MILLIS, 600_000));
    assertThat(ConfigParser.parse("idempotency.max_keys", "0"))
        .isEqualTo(meaning(DynamicGroupSetting.IDEMPOTENCY_KEYS_MAX, 0));
    assertThat(ConfigParser.parse("idempotency.max_keys", ""))
        .isEqualTo(meaning(DynamicGroupSetting.IDEMPOTENCY_KEYS_MAX, 1_000_000));
  }

  @ParameterizedTest
  @CsvSource({
    "idempotency.window_ms, 999, value, from 1000 to 86400000",
    "idempotency.window_ms, 86400001, value, from 1000 to 86400000",
    "idempotency.window_ms, 10m, value, from 1000 to 86400000",
    "idempotency.max_keys, 10000001, value, from 0 to 10000000",
    "idempotency.max_keys, -1, value, from 0 to 10000000",
    "idempotency.windowms, 1000, key, idempotency.window_ms or idempotency.max_keys"
  })
  void shouldSayWhatItExpectsOfTheSettingsOfIdempotencyKeys(
      String key, String value, String field, String expected) {
    assertThat(ConfigParser.parse(key, value))
        .isInstanceOfSatisfying(
            ConfigParseResult.Invalid.class,
            it -> {
              assertThat(it.problem().field()).isEqualTo(field);
              assertThat(it.problem().problem()).contains(expected);
            });
  }

  @ParameterizedTest
  @CsvSource({
    "concurrency.jobs/acme, 20, jobs, acme, CONCURRENCY, 20",
    "concurrency.jobs/*, 0, jobs, *, CONCURRENCY, 0",
    "concurrency.jobs/a/b:c, ' 1000000 ', jobs, a/b:c, CONCURRENCY, 1000000",
    "concurrency.jobs.dlq/a, '', jobs.dlq, a, CONCURRENCY, -1",
    "backlog.jobs/*, 1000000000000, jobs, *, BACKLOG, 1000000000000",
    "weight.jobs/acme, 2147483647, jobs, acme, WEIGHT, 2147483647",
    "paused.jobs, true, jobs, *, PAUSED, 1",
    "paused.jobs/acme, true, jobs, acme, PAUSED, 1",
    "paused.jobs, '', jobs, *, PAUSED, -1",
    "queue.jobs.fair_by, time, jobs, *, FAIR_BY, 1",
    "queue.jobs.fair_by, ' messages ', jobs, *, FAIR_BY, 0",
    "queue.jobs.fair_by, '', jobs, *, FAIR_BY, -1",
    "queue.a.b.fair_by, time, a.b, *, FAIR_BY, 1"
  })
  void shouldReadTheSettingsOfFairnessKeys(
      String key, String value, String queue, String fairnessKey, KeySetting setting, long number) {
    assertThat(ConfigParser.parse(key, value))
        .isEqualTo(
            new ConfigParseResult.Valid(
                new ParsedConfigEntry.OfKey(queue, fairnessKey, setting, number)));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "concurrency.jobs/a | -1 | value | Expected a whole number from 0 to 1000000,",
        "concurrency.jobs/a | 1000001 | value | or an empty value to remove the entry",
        "concurrency.jobs/a | 1.5 | value | whole number",
        "concurrency.jobs/a | 99999999999999999999 | value | whole number",
        "concurrency.jobs/a | \u0661 | value | whole number",
        "concurrency.jobs/a | ' ' | value | whole number",
        "backlog.jobs/* | 1000000000001 | value | from 0 to 1000000000000",
        "weight.jobs/a | 0 | value | from 1 to 2147483647",
        "paused.jobs | yes | value | Expected \"true\"",
        "paused.jobs/a | 1 | value | Expected \"true\"",
        "concurrency.llm | many | value | Expected a whole number from 0 to 1000000,",
        "concurrency. | 20 | key | Expected a throttle key, QUEUE/KEY or QUEUE/*",
        "concurrency.jobs/ | 20 | key | Expected QUEUE/KEY",
        "concurrency./a | 20 | key | xpected",
        "concurrency.a b/a | 20 | key | xpected",
        "concurrency.jobs/acme* | 20 | key | Expected \"*\" alone after the first \"/\" or \":\"",
        "concurrency.tenant:a* | 20 | key | Expected \"*\" alone",
        "concurrency.* | 20 | key | Expected \"*\" alone",
        "concurrency.a:b:* | 20 | key | Expected \"*\" alone",
        "throttle.tenant* | 1,1 | key | Expected \"*\" alone",
        "throttle.jobs/*/a | 1,1 | key | Expected \"*\" alone",
        "backlog.jobs | 20 | key | Expected QUEUE/KEY",
        "weight.jobs/* | 20 | key | Expected QUEUE/KEY after \"weight.\"",
        "paused.jobs/* | true | key | Expected QUEUE for the whole queue",
        "queue.jobs.fair_by | seconds | value | Expected \"messages\" or \"time\"",
        "queue.jobs.fair_by | TIME | value | or an empty value to remove the entry",
        "queue.jobs.fair_by | ' ' | value | Expected \"messages\"",
        "queue..fair_by | time | key | name",
      })
  void shouldSayWhatItExpectsOfTheSettingsOfFairnessKeys(
      String key, String value, String field, String expected) {
    assertThat(ConfigParser.parse(key, value))
        .isInstanceOfSatisfying(
            ConfigParseResult.Invalid.class,
            it -> {
              assertThat(it.problem().field()).isEqualTo(field);
              assertThat(it.problem().problem()).contains(expected);
            });
  }

  @Test
  void shouldLeaveWeightsWithoutAQueueToScripts() {
    assertThat(ConfigParser.parse("weight.acme", "5"))
        .isEqualTo(new ConfigParseResult.Valid(new ParsedConfigEntry.Text()));
  }

  private static ConfigParseResult meaning(DynamicGroupSetting setting, long value) {
    return new ConfigParseResult.Valid(new ParsedConfigEntry.OfGroup(setting, value));
  }
}
