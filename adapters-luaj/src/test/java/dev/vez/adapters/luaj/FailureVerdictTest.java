package dev.vez.adapters.luaj;

import static dev.vez.adapters.luaj.TestScripts.compileOnFailure;
import static dev.vez.adapters.luaj.TestScripts.failed;
import static org.assertj.core.api.Assertions.assertThat;

import dev.vez.domain.command.NackVerdict;
import dev.vez.domain.command.NackVerdict.Backoff;
import dev.vez.domain.command.NackVerdict.DeadLetter;
import dev.vez.domain.command.NackVerdict.Retry;
import dev.vez.domain.id.MessageId;
import dev.vez.domain.message.FailedAttempt;
import dev.vez.ports.hooks.FailureHook;
import dev.vez.ports.hooks.HookResult;
import dev.vez.ports.hooks.HookResult.Decided;
import dev.vez.ports.hooks.HookResult.Failed;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The input of an on_failure script, and the verdict for each result. */
class FailureVerdictTest {

  @Test
  void shouldSeeTheMessageAndItsFailure() {
    FailureHook hook =
        compileOnFailure(
            TestScripts.compiler(),
            """
            function on_failure(msg)
              assert(msg.headers.tenant == 'acme')
              assert(msg.id == '00000000-0000-0001-0000-000000000002')
              assert(msg.attempts == 7 and type(msg.attempts) == 'number')
              assert(msg.queue == 'orders')
              assert(msg.error == 'HTTP 503')
              assert(msg.payload_size == nil)
              return { action = 'dlq' }
            end
            """);

    assertThat(
            hook.run(
                new FailureHook.Input(
                    "orders", new MessageId(1, 2), Map.of("tenant", "acme"), 7, "HTTP 503")))
        .isEqualTo(new Decided<>(new DeadLetter()));
  }

  @ParameterizedTest
  @CsvSource({"NACKED, nacked", "EXPIRED, expired", "DISCONNECTED, disconnected"})
  void shouldSayHowTheAttemptFailed(FailedAttempt.Kind kind, String reason) {
    FailureHook hook =
        compileOnFailure(
            TestScripts.compiler(),
            """
            function on_failure(msg)
              assert(type(msg.error) == 'string')
              return { action = msg.reason == msg.headers.expected and 'dlq' or 'retry' }
            end
            """);

    assertThat(
            hook.run(
                new FailureHook.Input(
                    "orders",
                    new MessageId(1, 2),
                    Map.of("expected", reason),
                    1,
                    "",
                    kind,
                    "",
                    Map.of(),
                    "")))
        .isEqualTo(new Decided<>(new DeadLetter()));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "{ action = 'retry', delay_ms = 0 }          | 0",
        "{ delay_ms = 1500 }                         | 1500",
        "{ action = 'retry', delay_ms = '250' }      | 250",
        "{ delay_ms = 1.9 }                          | 1",
        "{ delay_ms = 0.5 }                          | 0",
        "{ delay_ms = -1 }                           | 0",
        "{ delay_ms = 604800000 }                    | 604800000",
        "{ delay_ms = 604800001 }                    | 604800000",
        "{ delay_ms = 1/0 }                          | 604800000",
        "{ delay_ms = -1/0 }                         | 0",
      })
  void shouldRetryAfterTheDelay(String result, long delayMillis) {
    assertThat(run(result)).isEqualTo(new Decided<>(new Retry(delayMillis)));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "{}",
        "{ action = 'retry' }",
        "{ action = 'retry', delay_ms = nil }",
        "{ delay_ms = '30s' }",
        "{ delay_ms = 0/0 }",
        "{ delay_ms = {} }"
      })
  void shouldBackOffWithoutADelay(String result) {
    assertThat(run(result)).isEqualTo(new Decided<>(new Backoff()));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "{ action = 'dlq' }",
        "{ action = 'd' .. 'lq', delay_ms = 5 }",
        "setmetatable({}, { __index = { action = 'dlq' } })"
      })
  void shouldDeadLetter(String result) {
    assertThat(run(result)).isEqualTo(new Decided<>(new DeadLetter()));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "{ action = 'DLQ' }        | action must be \"retry\", \"pause\" or \"dlq\", but is another string",
        "{ action = 'acme secret' }| action must be \"retry\", \"pause\" or \"dlq\", but is another string",
        "{ action = true }         | action must be \"retry\", \"pause\" or \"dlq\", but is a boolean value",
        "{ action = 'pause', key = '' } | key must be the name of a shared limit, but is empty",
        "{ action = 'pause', key = {} } | key must be the name of a shared limit, but is a table value",
        "nil                       | on_failure must return a table, but returned a nil value",
        "(\"dlq\")                   | on_failure must return a table, but returned a string value",
        "msg.headers.a.b           | line 1: attempt to index field 'a' (a nil value)",
      })
  void shouldFailForWhatMakesNoSense(String result, String reason) {
    assertThat(run(result)).isEqualTo(new Failed<>(reason));
  }

  @Test
  void shouldNotChargeAScriptForTheErrorOfItsConsumer() {
    FailureHook hook =
        compileOnFailure(
            TestScripts.compiler(),
            "function on_failure(msg) return { delay_ms = #msg.error } end");

    assertThat(
            hook.run(
                new FailureHook.Input(
                    "orders", new MessageId(1, 2), Map.of(), 1, "x".repeat(2_000_000))))
        .isEqualTo(new Decided<>(new Retry(2_000_000)));
  }

  private static HookResult<NackVerdict> run(String result) {
    return compileOnFailure(
            TestScripts.compiler(), "function on_failure(msg) return " + result + " end")
        .run(failed(Map.of()));
  }

  @Test
  void shouldSeeTenantAndLimits() {
    FailureHook hook =
        TestScripts.compileOnFailure(
            TestScripts.compiler(),
            "function on_failure(msg) return { action = 'retry', delay_ms = #msg.tenant + msg.limits.tokens } end");

    assertThat(
            hook.run(
                new FailureHook.Input(
                    "orders",
                    new MessageId(1, 2),
                    Map.of(),
                    1,
                    "",
                    FailedAttempt.Kind.NACKED,
                    "acme",
                    Map.of("tokens", 950),
                    "")))
        .isEqualTo(new Decided<>(new NackVerdict.Retry(954)));
  }
}
