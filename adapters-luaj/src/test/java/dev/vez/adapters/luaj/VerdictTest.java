package dev.vez.adapters.luaj;

import static dev.vez.adapters.luaj.TestScripts.compile;
import static dev.vez.adapters.luaj.TestScripts.decide;
import static dev.vez.adapters.luaj.TestScripts.decided;
import static dev.vez.adapters.luaj.TestScripts.failure;
import static dev.vez.adapters.luaj.TestScripts.input;
import static org.assertj.core.api.Assertions.assertThat;

import dev.vez.domain.id.MessageId;
import dev.vez.domain.message.Bytes;
import dev.vez.domain.message.NewMessage;
import dev.vez.ports.delivery.PublishOptions;
import dev.vez.ports.hooks.EnqueueHook;
import dev.vez.ports.hooks.EnqueueHookOutput;
import dev.vez.ports.hooks.HookCompiler.Compiled;
import dev.vez.ports.hooks.HookResult;
import dev.vez.ports.hooks.HookResult.Cause;
import dev.vez.ports.hooks.HookResult.Decided;
import dev.vez.ports.hooks.HookResult.Failed;
import dev.vez.ports.hooks.ScriptConfig;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The output for each result of an on_enqueue script. */
class VerdictTest {

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      value = {
        "'acme'      | acme",
        "42          | 42",
        "4.5         | 4.5",
        "2^53        | 9007199254740992",
        "123456789012345 | 123456789012345",
        "nil         | default",
        "true        | default",
        "{}          | default",
        "print       | default",
      })
  void shouldTakeStringsAndNumbersAsTenant(String value, String expected) {
    assertThat(outputOf("{ fairness_key = " + value + " }").tenant()).isEqualTo(expected);
  }

  @Test
  void shouldTakeAnEmptyTenant() {
    assertThat(outputOf("{ fairness_key = '' }").tenant()).isEmpty();
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      value = {
        "3        | 3",
        "'7'      | 7",
        "' 0x10 ' | 16",
        "2.9      | 2",
        "0        | 1",
        "0.5      | 1",
        "-3       | 1",
        "'-3'     | 1",
        "'many'   | 1",
        "''       | 1",
        "true     | 1",
        "{}       | 1",
        "nil      | 1",
        "0/0      | 1",
        "1/0      | 2147483647",
        "-1/0     | 1",
        "2^31     | 2147483647",
        "1e300    | 2147483647",
        "2147483646 | 2147483646",
      })
  void shouldReadTheWeight(String value, int expected) {
    assertThat(outputOf("{ weight = " + value + " }").weight()).isEqualTo(expected);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      value = {
        "{ 'a', 'b' }                 | a;b",
        "{ 'a', true, {}, print, 'b' }| a;b",
        "{ 1, 2.5, 'x' }              | 1;2.5;x",
        "{ nil, 'b' }                 | b",
        "{ [3] = 'c', [1] = 'a' }     | a;c",
        "{ name = 'x', 'a' }          | a;name",
        "{ 'a', 'a' }                 | a;a",
        "{}                           | ``",
        "'a'                          | ``",
        "7                            | ``",
        "nil                          | ``",
      })
  void shouldReadSharedLimits(String value, String expected) {
    assertThat(String.join(";", outputOf("{ throttle_keys = " + value + " }").sharedLimits()))
        .isEqualTo(expected);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      value = {
        "{ 'llm', ['llm:tokens'] = 950 } | llm;llm:tokens   | 1;950",
        "{ ['t'] = '12.9' }              | t                | 12",
        "{ ['t'] = 0, ['u'] = -5 }       | t;u              | ``",
        "{ ['t'] = 1e300 }               | t                | 1000000000",
        "{ ['t'] = 0/0, 't' }            | t                | ``",
        "{ 't', ['t'] = 7 }              | t                | 7",
        "{ ['t'] = 'many', ['u'] = 2 }   | t;u              | 1;2",
      })
  void shouldReadTheAmountsOfSharedLimits(String value, String keys, String amounts) {
    EnqueueHookOutput output = outputOf("{ throttle_keys = " + value + " }");
    assertThat(String.join(";", output.sharedLimits())).isEqualTo(keys);
    NewMessage message =
        new NewMessage(
            new MessageId(1, 1),
            "a",
            1,
            output.sharedLimits(),
            output.amounts(),
            0,
            Bytes.EMPTY,
            "");
    assertThat(
            message.metadata().amounts().stream()
                .map(String::valueOf)
                .collect(Collectors.joining(";")))
        .isEqualTo(amounts);
  }

  @Test
  void shouldKeepNothingFromOneCallToTheNext() {
    EnqueueHook hook =
        compile(
            """
            local captured = 0
            local list = {}
            function on_enqueue(msg)
              global = (global or 0) + 1
              captured = captured + 1
              list[#list + 1] = captured
              return { fairness_key = global .. captured .. #list }
            end
            """);

    for (int call = 0; call < 3; call++) {
      assertThat(decided(hook.run(input(Map.of()))).tenant()).isEqualTo("111");
    }
  }

  @Test
  void shouldReadFieldsThroughMetatables() {
    assertThat(outputOf("setmetatable({}, { __index = { fairness_key = 'k', weight = 2 } })"))
        .isEqualTo(new EnqueueHookOutput("k", 2, List.of()));
  }

  @ParameterizedTest
  @ValueSource(strings = {"nil", "'acme'", "true", "7", "print"})
  void shouldFailWhereTheResultIsNotATable(String value) {
    assertThat(failure("return " + value)).startsWith("on_enqueue must return a table");
  }

  @Test
  void shouldFailWhereNothingIsReturned() {
    assertThat(failure("local x = 1"))
        .isEqualTo("on_enqueue must return a table, but returned a nil value");
  }

  @Test
  void shouldReplaceNamesThatAreNotUtf8() {
    EnqueueHookOutput output =
        outputOf("{ fairness_key = 'acme\\255', throttle_keys = { '\\195', 'smtp', '\\194' } }");

    assertThat(output.tenant()).startsWith("acme?...#");
    assertThat(output.sharedLimits()).hasSize(3).doesNotHaveDuplicates().contains("smtp");
  }

  @Test
  void shouldReplaceNamesThatAreLongerThanTheLimit() {
    assertThat(outputOf("{ fairness_key = ('x'):rep(1024) }").tenant()).hasSize(1_024);
    EnqueueHookOutput output =
        outputOf("{ fairness_key = ('x'):rep(1025), throttle_keys = { ('x'):rep(1025) } }");

    assertThat(output.tenant()).startsWith("xxxx").hasSizeLessThan(101);
    assertThat(output.sharedLimits()).containsExactly(output.tenant());
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      value = {
        "{}                                          | -1           | -1   | ``  | 0",
        "{ delay_ms = 1500.7, ttl_ms = '20' }        | 1500         | 20   | ``  | 0",
        "{ delay_ms = 1e300, ttl_ms = -1 }           | 315360000000 | -1   | ``  | 0",
        "{ name = 'n', max_delay_ms = 3 }            | -1           | -1   | n   | 3",
        "{ delay_ms = 'soon', ttl_ms = {}, name = true } | -1       | -1   | ``  | 0",
        "{ delay_ms = 0, ttl_ms = 0 }                | 0            | 0    | ``  | 0",
      })
  void shouldReadTheSchedule(String value, long delay, long ttl, String name, long maxDelay) {
    assertThat(outputOf(value).options()).isEqualTo(new PublishOptions(delay, ttl, name, maxDelay));
  }

  /** The script must pay for hashing long keys. */
  @Test
  void shouldChargeForTheDigest() {
    String source =
        """
        function on_enqueue(msg)
          local long, keys = ("x"):rep(800000), {}
          for i = 1, 16 do keys[i] = long end
          return { throttle_keys = keys }
        end
        """;

    assertThat(compile(source).run(input(Map.of())))
        .isEqualTo(
            new Failed<>(
                Cause.LIMIT,
                "took more than the 1000000 steps that lua.default_timeout_ms allows"));
  }

  @Test
  void shouldTellWhatFailed() {
    assertThat(cause("while true do end")).isEqualTo(Cause.LIMIT);
    assertThat(cause("return ('x'):rep(2e6)")).isEqualTo(Cause.LIMIT);
    assertThat(cause("error('no')")).isEqualTo(Cause.MESSAGE);
    assertThat(cause("return 7")).isEqualTo(Cause.MESSAGE);
  }

  @Test
  void shouldLoadAScriptWithoutRunningItsTopLevel() {
    LuaHookCompiler compiler = TestScripts.compiler();
    String source = "while true do end";

    assertThat(compiler.compileOnEnqueue(source)).isInstanceOf(Compiled.Refused.class);
    assertThat(compiler.loadOnEnqueue(source)).isInstanceOf(Compiled.Hook.class);
    assertThat(compiler.loadOnFailure(source)).isInstanceOf(Compiled.Hook.class);
    assertThat(compiler.loadOnEnqueue("while true do")).isInstanceOf(Compiled.Refused.class);
  }

  @Test
  void shouldKeepTextOfOtherScriptsThanLatin() {
    String name = "d\u00e9p\u00f4t-\u5009\u5eab-\ud83d\ude9a";

    assertThat(
            decide(
                    "function on_enqueue(msg) return { fairness_key = msg.headers.depot } end",
                    Map.of("depot", name))
                .tenant())
        .isEqualTo(name);
  }

  @Test
  void shouldGiveHeadersQueueAndSize() {
    EnqueueHookOutput output =
        decide(
            """
            function on_enqueue(msg)
              local n = 0
              for name, value in pairs(msg.headers) do n = n + 1 end
              return { fairness_key = msg.queue .. ' ' .. msg.payload_size .. ' ' .. n }
            end
            """,
            Map.of("a", "1", "b", "2", "c", "3"));

    assertThat(output.tenant()).isEqualTo("orders 100 3");
  }

  @Test
  void shouldReadRuntimeConfiguration() {
    ScriptConfig config = key -> key.equals("tier") ? Optional.of("gold") : Optional.empty();
    LuaHookCompiler compiler = new LuaHookCompiler(LuaLimits.DEFAULT, config, () -> 42);
    String source =
        """
        local tier = vez.get("tier")
        function on_enqueue(msg)
          return { fairness_key = tier .. fila.get("tier") .. tostring(vez.get("other"))
              .. tostring(vez.get(("x"):rep(257))) }
        end
        """;

    assertThat(compile(compiler, source).run(input(Map.of())))
        .isEqualTo(new Decided<>(new EnqueueHookOutput("goldgoldnilnil", 1, List.of())));
  }

  @Test
  void shouldFailWhereTheScriptDoesNotDefineItsFunctionAnyMore() {
    Map<String, String> entries = new ConcurrentHashMap<>(Map.of("enabled", "yes"));
    ScriptConfig config = key -> Optional.ofNullable(entries.get(key));
    EnqueueHook hook =
        compile(
            new LuaHookCompiler(LuaLimits.DEFAULT, config, () -> 42),
            "if vez.get('enabled') then function on_enqueue(msg) return {} end end");
    assertThat(hook.run(input(Map.of()))).isEqualTo(new Decided<>(EnqueueHookOutput.DEFAULT));

    entries.clear();

    assertThat(hook.run(input(Map.of())))
        .isEqualTo(
            new Failed<>(Cause.SCRIPT, "the script does not define the function on_enqueue(msg)"));
  }

  @Test
  void shouldShowAnErrorTextOnlyIfItStandsInTheScript() {
    assertThat(failure("error('tenant is missing')")).isEqualTo("line 1: tenant is missing");
    assertThat(failure("\nlocal m = 'no tenant' error(m, 0)")).isEqualTo("line 2: no tenant");
    assertThat(failure("error('tenant ' .. msg.queue)"))
        .startsWith("line 1: ")
        .doesNotContain("orders");
    assertThat(failure("error({})")).isEqualTo("line 1: the script raised a table as an error");
    assertThat(failure("error()")).isEqualTo("line 1: the script raised a nil as an error");
    assertThat(failure("assert(false, msg.queue)")).doesNotContain("orders");
    assertThat(failure("assert(false, 'no queue')")).isEqualTo("line 1: no queue");
    assertThat(failure("local ok, e = pcall(error, msg.queue) error(e)")).doesNotContain("orders");
  }

  @Test
  void shouldKeepErrorTextsToOneShortLine() {
    assertThat(failure("error('a\\nb')")).isEqualTo("line 1: a b");
    assertThat(failure("error('" + "x".repeat(5_000) + "')")).hasSizeLessThan(300);
  }

  @Test
  void shouldNameWhatWasMisused() {
    assertThat(failure("return msg.header.tenant"))
        .isEqualTo("line 1: attempt to index field 'header' (a nil value)");
    assertThat(failure("return msg.headers.tenant:lower()"))
        .isEqualTo("line 1: attempt to index field 'tenant' (a nil value)");
    assertThat(failure("local a = msg.queue\nreturn a.b.c"))
        .isEqualTo("line 2: attempt to index field 'b' (a nil value)");
    assertThat(failure("return os.time()"))
        .isEqualTo("line 1: attempt to index global 'os' (a nil value)");
    assertThat(failure("return tointeger(3)"))
        .isEqualTo("line 1: attempt to call global 'tointeger' (a nil value)");
    assertThat(failure("return math.integer(3)"))
        .isEqualTo("line 1: attempt to call field 'integer' (a nil value)");
    assertThat(failure("return msg:size()"))
        .isEqualTo("line 1: attempt to call method 'size' (a nil value)");
    assertThat(failure("local n = msg.queue return n + 1"))
        .isEqualTo("line 1: attempt to perform arithmetic on local 'n' (a string value)");
    assertThat(failure("return 'x' .. msg.headers.a"))
        .isEqualTo("line 1: attempt to concatenate field 'a' (a nil value)");
    assertThat(failure("return #msg.payload_size"))
        .isEqualTo("line 1: attempt to get length of field 'payload_size' (a number value)");
    assertThat(failure("return msg.queue < 1"))
        .isEqualTo("line 1: attempt to compare string with number");
    assertThat(failure("string.rep()"))
        .isEqualTo("line 1: bad argument #1 to 'rep' (string expected, got no value)");
  }

  private static Cause cause(String body) {
    var result = compile("function on_enqueue(msg) " + body + " end").run(input(Map.of()));
    assertThat(result).isInstanceOf(Failed.class);
    return ((Failed<EnqueueHookOutput>) result).cause();
  }

  private static EnqueueHookOutput outputOf(String table) {
    return decided(
        compile("function on_enqueue(msg) return " + table + " end").run(input(Map.of())));
  }

  @ParameterizedTest
  @CsvSource({
    "'{}', sent",
    "'{ lane = 17 }', 17",
    "'{ lane = \"\" }', ''",
    "'{ lane = true }', sent",
    "'{ lane = msg.lane .. \"-2\" }', sent-2"
  })
  void shouldKeepTheLaneUnlessTheScriptChoosesOne(String value, String lane) {
    assertThat(laneOf(value)).isEqualTo(lane);
  }

  @Test
  void shouldReplaceALongLaneByItsDigest() {
    assertThat(laneOf("{ lane = string.rep('x', 128) }")).isEqualTo("x".repeat(128));
    assertThat(laneOf("{ lane = string.rep('x', 129) }"))
        .startsWith("xxx")
        .contains("...#")
        .hasSizeLessThan(128);
  }

  @Test
  void shouldShowTheTypeAndFallBackToTheInheritedTenant() {
    HookResult<EnqueueHookOutput> result =
        compile("function on_enqueue(msg) return { lane = msg.type } end")
            .run(
                new EnqueueHook.Input(
                    "orders", Map.of(), 0, "", Map.of(), "", "send-mail", "acme"));

    assertThat(result)
        .isEqualTo(new Decided<>(EnqueueHookOutput.withoutScript("acme").withLane("send-mail")));
  }

  private String laneOf(String value) {
    HookResult<EnqueueHookOutput> result =
        compile("function on_enqueue(msg) return " + value + " end")
            .run(new EnqueueHook.Input("orders", Map.of(), 0, "", Map.of(), "sent", "", ""));
    return ((Decided<EnqueueHookOutput>) result).verdict().laneOr("sent");
  }

  @ParameterizedTest
  @CsvSource({
    "'{}', acme, acme",
    "'{}', '', default",
    "'{ fairness_key = \"default\" }', acme, default",
    "'{ fairness_key = msg.tenant .. msg.limits.tokens }', acme, acme950",
    "'{ fairness_key = tostring(msg.tenant) }', '', nil",
  })
  void shouldUseTheTenantUnlessTheScriptChoosesAnother(String value, String tenant, String key) {
    EnqueueHook hook = compile("function on_enqueue(msg) return " + value + " end");

    assertThat(
            hook.run(new EnqueueHook.Input("orders", Map.of(), 0, tenant, Map.of("tokens", 950))))
        .isEqualTo(new Decided<>(new EnqueueHookOutput(key, 1, List.of())));
  }
}
