package dev.vez.adapters.luaj;

import static org.assertj.core.api.Assertions.assertThat;

import dev.vez.domain.command.NackVerdict;
import dev.vez.ports.hooks.EnqueueHook;
import dev.vez.ports.hooks.EnqueueHookOutput;
import dev.vez.ports.hooks.HookResult;
import dev.vez.ports.hooks.ScriptConfig;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Hooks accept Vez's names and Fila's, and report everything that they ignore. */
class WarningsTest {

  private final ScriptTrial trial = new ScriptTrial(LuaLimits.DEFAULT, ScriptConfig.EMPTY, () -> 1);
  private final List<String> warnings = new ArrayList<>();

  @ParameterizedTest
  @ValueSource(
      strings = {
        "tenant = 'acme', limits = { 'llm', tokens = 9 }",
        "fairness_key = 'acme', throttle_keys = { 'llm', tokens = 9 }",
        "tenant = 'acme', fairness_key = 'acme', throttle_keys = { 'llm', tokens = 9 }"
      })
  void shouldAcceptBothNames(String fields) {
    assertThat(run("return { " + fields + " }"))
        .isEqualTo(new EnqueueHookOutput("acme", 1, List.of("llm", "tokens"), List.of(1, 9)));
    assertThat(warnings).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(strings = {"limit", "key"})
  void shouldPauseASharedLimitUnderBothNames(String name) {
    var report =
        trial.onFailure(
            "function on_failure(msg) return { action = 'pause', " + name + " = 'llm' } end",
            TestScripts.failed(Map.of()));

    assertThat(report.result())
        .isEqualTo(new HookResult.Decided<>(new NackVerdict.Pause(0, "llm")));
    assertThat(report.warnings()).isEmpty();
  }

  @Test
  void shouldPreferFilasNamesIfAScriptReturnsItsMessage() {
    assertThat(run("msg.fairness_key = 'acme' msg.throttle_keys = { 'llm' } return msg"))
        .isEqualTo(new EnqueueHookOutput("acme", 1, List.of("llm")));
  }

  @Test
  void shouldNotRevealMessageDataInAWarning() {
    run("return { [msg.headers.customer] = 1, weight = msg.headers.customer }");

    assertThat(warnings).hasSize(2).noneMatch(each -> each.contains("secret"));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
          on_enqueue | if msg.headers.a then return { tenat = 'a' } end return {}    | unknown key "tenat"
          on_enqueue | local r = {} if msg.lane then r.wieght = 2 end return r       | unknown key "wieght"
          on_enqueue | return (function() return { delay = 5 } end)()                | unknown key "delay"
          on_enqueue | return { 'acme' }                                             | without a key
          on_enqueue | return { tenant = msg.header.customer }                       | reads msg.header,
          on_enqueue | return { tenant = msg.fairness_key }                          | reads msg.fairness_key
          on_enqueue | return { tenant = 'a', fairness_key = 'b' }                   | tenant is ignored
          on_enqueue | return { limits = { 'a' }, throttle_keys = { 'b' } }          | limits is ignored
          on_enqueue | return { tenant = {} }                                        | table as tenant
          on_enqueue | return { lane = true }                                        | boolean as lane
          on_enqueue | return { weight = 'high' }                                    | string as weight
          on_enqueue | return { ttl_ms = -1 }                                        | number as ttl_ms
          on_enqueue | return { limits = 'llm' }                                     | string as limits
          on_enqueue | return { limits = { { 'llm' } } }                             | table as the name
          on_enqueue | return { limits = { llm = 'many' } }                          | string as the amount
          on_enqueue | return {} end function on_failur(msg) return {}               | on_failur is never called
          on_failure | return {} end function on_publish(msg) return {}              | on_publish is never called
          on_failure | if msg.attempts > 3 then return { acton = 'dlq' } end return {} | unknown key "acton"
          on_failure | return { action = msg.attempt == 3 and 'dlq' or 'retry' }     | reads msg.attempt,
          on_failure | return { delay_ms = '5s' }                                    | string as delay_ms
          on_failure | return { limit = 'llm' }                                      | unless the action is "pause"
          """)
  void shouldReportAMistake(String hook, String body, String warning) {
    assertThat(check("function " + hook + "(msg) " + body + " end"))
        .singleElement()
        .asString()
        .contains(warning);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "local w = { gold = 3 } return { weight = w.gold, lane = false, limits = { false } }",
        "msg.tier = 'gold' return { tenant = msg.tier }",
        "msg = msg.headers return { tenant = msg.customer }",
        "return ({ gold = { weight = 2 } }).gold",
        "type({ a = 1 }) local x, y = pcall(function() return {} end) return y",
        "return on_gold({ tier = 1 }) end function on_gold(customer) return {}"
      })
  void shouldNotWarnAboutACorrectScript(String body) {
    assertThat(check("function on_enqueue(msg) " + body + " end")).isEmpty();
  }

  private List<String> check(String source) {
    return ((ScriptTrial.Check.Accepted) trial.check(source)).warnings();
  }

  private EnqueueHookOutput run(String body) {
    EnqueueHook hook = TestScripts.compile("function on_enqueue(msg) " + body + " end");
    return TestScripts.decided(
        hook.run(
            new EnqueueHook.Input("orders", Map.of("customer", "secret"), 0, "sent", Map.of()),
            warnings::add));
  }
}
