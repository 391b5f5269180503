package dev.vez.adapters.luaj;

import static dev.vez.adapters.luaj.TestScripts.compile;
import static dev.vez.adapters.luaj.TestScripts.decide;
import static dev.vez.adapters.luaj.TestScripts.refusal;
import static org.assertj.core.api.Assertions.assertThat;

import dev.vez.ports.hooks.EnqueueHookOutput;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The error messages for scripts that do not compile. */
class RefusalTest {

  private static final String FUNCTION = "function on_enqueue(msg) return {} end ";

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      value = {
        "return 7 // 2                | the operator // (integer division)",
        "return 7 & 2                 | the operator &",
        "return 7 BAR 2               | the operator BAR",
        "return 7 ~ 2                 | the operator ~",
        "return ~7                    | the operator ~",
        "return 7 << 2                | the operator <<",
        "return 7 >> 2                | the operator >>",
        "local x <const> = 1          | the attribute <const> of a local variable",
        "local f <close> = nil        | the attribute <close> of a local variable",
        "return '\\u{48}'             | \\u{...} in a string",
      })
  void shouldNameConstructsOfLaterVersions(String code, String construct) {
    // CsvSource uses | as the separator, so the operator is written as BAR.
    assertThat(refusal("-- a comment\n" + code.replace("BAR", "|")))
        .startsWith("line 2: " + construct.replace("BAR", "|"))
        .contains("Vez runs Lua 5.2");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "string.pack(1) | pack",
        "string.unpack(x, y) | unpack",
        "string . packsize | packsize"
      })
  void shouldNameFunctionsThatItDoesNotHave(String code, String function) {
    assertThat(refusal("\nlocal x = " + code))
        .startsWith("line 2: the function string." + function + " requires Lua 5.3 or later")
        .endsWith(
            "use string.format, string.byte and string.char, or string.match to take text apart");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "if string.pack then x = 1 end",
        "local packs = string.pack and 1 or 2",
        "local t = { string = {} } t.string.pack = 1",
        "local string = { pack = type } string.pack(1)",
        "local x = 'string.pack(1)' -- string.pack(1)",
      })
  void shouldAcceptScriptsThatDoWithoutThem(String code) {
    compile(code + "\n" + FUNCTION);
  }

  @ParameterizedTest
  @CsvSource({
    "x = a, ' or a', ''",
    "if a then, ' elseif a then', ' end'",
    "while a do, ' do break end', ' end'",
    "do, ' do ::a:: end', ' end'",
  })
  void shouldRefuseJumpsThatTakeLongToCompile(String start, String jump, String end) {
    compile(start + jump.repeat(100) + end + "\n" + FUNCTION);

    assertThat(refusal(start + jump.repeat(4_001) + end))
        .isEqualTo(
            "line 1: the script has more than 4000 'and', 'or', 'elseif', 'break', 'goto' and"
                + " labels: use a table instead");
  }

  @Test
  void shouldNameTheLimitOfLocalVariables() {
    assertThat(refusal("local a" + ", a".repeat(200)))
        .contains("a function can have 200 local variables");
    assertThat(refusal("x = " + "y".repeat(60_000) + " = 1")).hasSizeLessThan(500);
  }

  /** Otherwise they would be rounded silently. */
  @ParameterizedTest
  @ValueSource(strings = {"9007199254740993", "9223372036854775807", "0x7fffffffffffffff"})
  void shouldRefuseWholeNumbersThatNeedIntegersOfLaterVersions(String number) {
    assertThat(refusal("\nlocal id = " + number))
        .startsWith("line 2: this number requires the integers of Lua 5.3")
        .contains("Vez runs Lua 5.2");
  }

  @Test
  void shouldRefuseWholeNumbersBeyondTheLargestDouble() {
    assertThat(refusal("local id = 0x1" + "0".repeat(256))).contains("Vez runs Lua 5.2");
    assertThat(refusal("local id = 1" + "0".repeat(60_000))).contains("Vez runs Lua 5.2");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "local s = 'a // b & c | d ~ e << f'",
        "local s = \"\\\"//\\\"\"",
        "-- a // b & c",
        "--[[ a // b\n& c ]] local x = 1",
        "--[==[ ]] // ]==] local x = 1",
        "local s = [[ // ]]",
        "local s = [=[ ]] & ]=]",
        "local x = 1 ~= 2",
        "local x = 1 <= 2, 1 >= 2, 1 == 2",
        "local x = 10 / 2",
        "local t = { [1] = 2, ['x'] = 3 }",
        "local x = 'a'..1 ..'b'",
        "local t = {} local x = t[t[1]]",
        "goto done ::done::",
        "local s = 'a\\z   \n  b'",
        "local s = 'a\\\nb'",
        "local x = 0x.8p1 + .5e-3 + 3. + 0xAp-2",
        "local x = 9007199254740992 + 9007199254740994 + 18446744073709551616 + 0xFFFFFFFFFFFFF800",
        "local x = 9007199254740993.0 + 1e300 + 00000000000000000000001 + 0x00000000000000000",
        "local f = function(...) return ... end",
      })
  void shouldAcceptWhatLooksLikeThem(String code) {
    compile(code + "\n" + FUNCTION);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      value = {
        "x = = 1                | line 1: unexpected '='",
        "x = 1 1                | line 1: unexpected number",
        "x = }                  | line 1: unexpected '}'",
        "if x then              | line 1: 'end' expected",
        "if x the end           | line 1: 'then' expected",
        "return end             | line 1: the end of the script expected",
        "for 1 = 2 do end       | line 1: a name expected",
        "local function f( end  | line 1: <name> or '...' expected",
        "f(                     | line 1: unexpected end of the script",
        "x = 'abc               | line 1: this string has no closing '",
        "x = \"abc\\\"          | line 1: this string has no closing \"",
        "x = [[abc              | line 1: this long string has no closing ]]",
        "x = [==[abc]]          | line 1: this long string has no closing ]==]",
        "--[[ abc               | line 1: this long comment has no closing ]]",
        "x = '\\q'              | line 1: Lua 5.2 has no escape \\q in strings",
        "x = '\\300'            | line 1: \\300 in a string is above \\255",
        "x = '\\xZZ'            | line 1: \\x in a string needs two hexadecimal digits",
        "x = 3x                 | line 1: malformed number '3x'",
        "x = 1..2               | line 1: malformed number '1..2'",
        "x = 0x                 | line 1: malformed number '0x'",
        "x = 1e                 | line 1: malformed number '1e'",
        "x = 1e+                | line 1: malformed number '1e+'",
        "x = $                  | line 1: unexpected '$'",
        "break                  | line 1: break outside a loop",
        "goto nowhere           | line 1: no visible label 'nowhere' for <goto> at line 1",
        "f = function() return ... end | line 1: cannot use '...' outside a vararg function",
      })
  void shouldSayWhatIsWrongAndWhere(String code, String reason) {
    assertThat(refusal(code)).startsWith(reason);
  }

  @Test
  void shouldCountLines() {
    assertThat(refusal("\n\n--[[\n]]\n'\\\n\\z\n\n' = 1")).startsWith("line 8:");
    assertThat(refusal("local a\nlocal b = [[\n\n]]\nlocal c = +")).startsWith("line 5:");
  }

  /** LuaJ's own scanner hangs on this string. */
  @Test
  void shouldNotHangOnAStringThatSkipsBlanksAtTheEnd() {
    assertThat(refusal("x = '\\z")).isEqualTo("line 1: this string has no closing '");
    assertThat(refusal("x = '\\z   \n  ")).startsWith("line 1: this string has no closing '");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "on_enqueue = nil",
        "on_enqueue = {}",
        "local function on_enqueue(msg) return {} end",
        "function on_failure(msg) return {} end",
        "",
        "return function(msg) return {} end",
      })
  void shouldRefuseAScriptWithoutTheFunction(String source) {
    assertThat(refusal(source))
        .isEqualTo("the script does not define the function on_enqueue(msg)");
  }

  @Test
  void shouldRefuseAScriptWhoseTopLevelFails() {
    assertThat(refusal("\nlocal x = nil\nx.y = 1\n" + FUNCTION))
        .isEqualTo("line 3: attempt to index local 'x' (a nil value)");
    assertThat(refusal(FUNCTION + "\nwhile true do end"))
        .isEqualTo("line 2: took more than the 1000000 steps that lua.default_timeout_ms allows");
  }

  @Test
  void shouldRefuseAScriptThatIsTooLong() {
    String longest = FUNCTION + "-".repeat(65_536 - FUNCTION.length());

    compile(longest);
    assertThat(refusal(longest + "-"))
        .isEqualTo(
            "the script is 65537 bytes long; the limit is 65536 bytes (limits.script_bytes_max)");
  }

  @Test
  void shouldRefuseCompiledCode() {
    assertThat(refusal("\33LuaR\0\1\4\4\4\10\0"))
        .isEqualTo("line 1: compiled Lua is not accepted, only source text");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "x = (((((((((( 250 times",
        "x = {{{{{{{{{{ 250 times",
        "x = not not not 250 times",
      })
  void shouldRefuseWhatIsNestedTooDeeply(String kind) {
    String part = kind.contains("not") ? "not " : kind.substring(4, 5);
    assertThat(refusal("x = " + part.repeat(250) + "1"))
        .isEqualTo("line 1: chunk has too many syntax levels");
  }

  /** The parser calls itself for each variable of an assignment, without a limit. */
  @Test
  void shouldRefuseAnAssignmentThatOverflowsTheStackAndGoOn() {
    String assignment = "a" + ",a".repeat(32_000) + " = 1";

    assertThat(refusal(assignment)).startsWith("line 1: ");
    assertThat(decide(FUNCTION, Map.of())).isEqualTo(EnqueueHookOutput.DEFAULT);
  }

  @Test
  void shouldSkipAShebangAndAByteOrderMark() {
    compile("#!/usr/bin/lua // & |\n" + FUNCTION);
    compile("\uFEFF" + FUNCTION);
  }

  @Test
  void shouldKeepReasonsToOneLine() {
    assertThat(refusal("goto \n a\n")).doesNotContain("\n");
    assertThat(refusal("x = '\n'")).doesNotContain("\n");
  }
}
