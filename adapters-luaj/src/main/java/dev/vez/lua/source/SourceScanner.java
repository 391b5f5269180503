package dev.vez.lua.source;

import java.math.BigInteger;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Checks the tokens of a script before it is compiled, because LuaJ's scanner accepts some invalid
 * ones: unfinished strings and comments, malformed numbers, escapes that Lua 5.2 does not have, and
 * operators and integers of Lua 5.3 and later. The compiler checks the grammar.
 */
final class SourceScanner {

  private static final char END = '\0';

  /** Number of decimal digits of the largest double. */
  private static final int DOUBLE_DIGITS_MAX = 309;

  private static final String ESCAPES = "abfnrtv\\\"'";

  /**
   * Keywords for which the compiler traverses all earlier jumps of an expression or block, as it
   * does for labels. Its run time is therefore quadratic in their number.
   */
  private static final Set<String> JUMP_WORDS = Set.of("and", "or", "elseif", "break", "goto");

  private static final int JUMPS_MAX = 4_000;

  /**
   * Matches a call of a packing function after the word {@code string}, but not a check whether the
   * function exists.
   */
  private static final Pattern PACKING =
      Pattern.compile(
          "\\s{0,9}\\.\\s{0,9}(pack|packsize|unpack)\\b(?!\\s{0,9}(and\\b|or\\b|then\\b|\\)|==|~=))");

  private final String source;
  private int at;
  private int line = 1;
  private int jumps;
  private boolean isInLabel;
  private String previousName = "";

  /** Whether the script has declared a local variable named {@code string}. */
  private boolean hasOwnStrings;

  private SourceScanner(String source) {
    this.source = source;
  }

  /**
   * Checks a script.
   *
   * @throws SyntaxException at the first token that is not valid in Lua 5.2
   */
  static void check(String source) {
    new SourceScanner(source).run();
  }

  private void run() {
    if (peek(0) == '#') {
      skipLine();
    }
    while (at < source.length()) {
      char c = source.charAt(at);
      if (c == '\n') {
        line++;
        at++;
      } else if (c == '-' && peek(1) == '-') {
        skipComment();
      } else if (c == '"' || c == '\'') {
        skipString(c);
      } else if (c == '[' && longBracketLevel() >= 0) {
        skipLongBracket("string");
      } else if (isDigit(c) || (c == '.' && isDigit(peek(1)))) {
        skipNumber();
      } else if (isNameStart(c)) {
        skipName();
      } else {
        skipOperator(c);
      }
    }
  }

  private char peek(int ahead) {
    return at + ahead < source.length() ? source.charAt(at + ahead) : END;
  }

  private void skipLine() {
    while (at < source.length() && source.charAt(at) != '\n') {
      at++;
    }
  }

  private void skipName() {
    int start = at;
    while (isNameStart(peek(0)) || isDigit(peek(0))) {
      at++;
    }
    String name = source.substring(start, at);
    if (JUMP_WORDS.contains(name)) {
      countJump();
    }
    if (name.equals("string")) {
      hasOwnStrings |= previousName.equals("local");
      if (!hasOwnStrings && (start == 0 || ".:".indexOf(source.charAt(start - 1)) < 0)) {
        checkStringFunction();
      }
    }
    previousName = name;
  }

  private void countJump() {
    if (++jumps > JUMPS_MAX) {
      throw SyntaxException.at(
          line,
          "the script has more than "
              + JUMPS_MAX
              + " 'and', 'or', 'elseif', 'break', 'goto' and labels: use a table instead");
    }
  }

  /**
   * Rejects functions that pack binary data, because Lua 5.2 cannot represent their integers. A
   * script may still check whether they exist, as in {@code string.pack and string.pack(x)}.
   */
  private void checkStringFunction() {
    Matcher function = PACKING.matcher(source).region(at, source.length());
    if (function.lookingAt()) {
      throw later(
          "the function string." + function.group(1),
          "use string.format, string.byte and string.char, or string.match to take text apart");
    }
  }

  private void skipComment() {
    at += 2;
    if (peek(0) == '[' && longBracketLevel() >= 0) {
      skipLongBracket("comment");
    } else {
      skipLine();
    }
  }

  /** Number of equal signs in the long bracket that starts here; -1 if there is no long bracket. */
  private int longBracketLevel() {
    int level = 0;
    while (peek(1 + level) == '=') {
      level++;
    }
    return peek(1 + level) == '[' ? level : -1;
  }

  private void skipLongBracket(String what) {
    int start = line;
    String closing = "]" + "=".repeat(longBracketLevel()) + "]";
    int end = source.indexOf(closing, at);
    if (end < 0) {
      throw SyntaxException.at(start, "this long " + what + " has no closing " + closing);
    }
    for (; at < end; at++) {
      if (source.charAt(at) == '\n') {
        line++;
      }
    }
    at += closing.length();
  }

  private void skipString(char quote) {
    int start = line;
    at++;
    while (peek(0) != quote || at >= source.length()) {
      if (at >= source.length() || peek(0) == '\n') {
        throw SyntaxException.at(start, "this string has no closing " + quote);
      }
      if (peek(0) == '\\') {
        skipEscape();
      } else {
        at++;
      }
    }
    at++;
  }

  private void skipEscape() {
    char escape = peek(1);
    at += 2;
    if (escape == '\n') {
      line++;
    } else if (escape == '\r') {
      // CR LF is a single line break
      if (peek(0) == '\n') {
        at++;
      }
      line++;
    } else if (escape == 'z') {
      skipBlanks();
    } else if (escape == 'x') {
      skipHexEscape();
    } else if (isDigit(escape)) {
      skipDecimalEscape(escape);
    } else if (escape == 'u') {
      throw later("\\u{...} in a string", "write the bytes as \\ddd or the character itself");
    } else if (at > source.length()) {
      throw SyntaxException.at(line, "unfinished string at the end of the script");
    } else if (ESCAPES.indexOf(escape) < 0) {
      throw SyntaxException.at(line, "Lua 5.2 has no escape \\" + escape + " in strings");
    }
  }

  private void skipBlanks() {
    while (at < source.length() && Character.isWhitespace(peek(0))) {
      if (peek(0) == '\n') {
        line++;
      }
      at++;
    }
  }

  private void skipHexEscape() {
    if (Character.digit(peek(0), 16) < 0 || Character.digit(peek(1), 16) < 0) {
      throw SyntaxException.at(line, "\\x in a string needs two hexadecimal digits");
    }
    at += 2;
  }

  private void skipDecimalEscape(char first) {
    int value = first - '0';
    for (int digits = 1; digits < 3 && isDigit(peek(0)); digits++) {
      value = value * 10 + peek(0) - '0';
      at++;
    }
    if (value > 255) {
      throw SyntaxException.at(line, "\\" + value + " in a string is above \\255");
    }
  }

  private void skipNumber() {
    int start = at;
    boolean hex = peek(0) == '0' && (peek(1) | 0x20) == 'x';
    char exponent = hex ? 'p' : 'e';
    while (isNameStart(peek(0)) || isDigit(peek(0)) || peek(0) == '.') {
      boolean mayHaveSign = (peek(0) | 0x20) == exponent;
      at++;
      if (mayHaveSign && (peek(0) == '+' || peek(0) == '-')) {
        at++;
      }
    }
    String number = source.substring(start, at);
    if (!number.matches(
        hex
            ? "0[xX](\\p{XDigit}++\\.?\\p{XDigit}*+|\\.\\p{XDigit}++)([pP][+-]?\\d++)?"
            : "(\\d++\\.?\\d*+|\\.\\d++)([eE][+-]?\\d++)?")) {
      throw SyntaxException.at(line, "malformed number '" + number + "'");
    }
    if (number.matches(hex ? "0[xX]\\p{XDigit}++" : "\\d++") && !isExact(number, hex)) {
      throw SyntaxException.at(
          line,
          "this number requires the integers of Lua 5.3 or later, but Vez runs Lua 5.2,"
              + " which rounds whole numbers above 2^53: write it as a string");
    }
    if (hex && number.indexOf('+') >= 0) {
      // LuaJ reads 0x1p+4 as 1.
      throw SyntaxException.at(
          line, "the number '" + number + "' is not supported: write it without the +");
    }
  }

  /**
   * Whether a double can represent a whole number exactly. It has a precision of 53 bits and a
   * maximum value.
   */
  private static boolean isExact(String number, boolean hex) {
    String digits = (hex ? number.substring(2) : number).replaceFirst("^0++(?=.)", "");
    if (digits.length() > DOUBLE_DIGITS_MAX) {
      return false; // Parsing such a long number would take time quadratic in its length.
    }
    BigInteger value = new BigInteger(digits, hex ? 16 : 10);
    return value.signum() == 0
        || (value.bitLength() <= Double.MAX_EXPONENT + 1
            && value.bitLength() - value.getLowestSetBit() <= 53);
  }

  private void skipOperator(char c) {
    char next = peek(1);
    if (c == '/' && next == '/') {
      throw later("the operator // (integer division)", "use math.floor(a / b)");
    }
    if (c == '&') {
      throw later("the operator &", null);
    }
    if (c == '|') {
      throw later("the operator |", null);
    }
    if (c == '~' && next != '=') {
      throw later("the operator ~", "'not equal' is ~=");
    }
    if (next == c && (c == '<' || c == '>')) {
      throw later("the operator " + c + c, "use a * 2^n or math.floor(a / 2^n)");
    }
    if (c == '<') {
      for (String attribute : new String[] {"<const>", "<close>"}) {
        if (source.startsWith(attribute, at)) {
          throw later("the attribute " + attribute + " of a local variable", "remove it");
        }
      }
    }
    if (c == ':' && next == ':') {
      isInLabel = !isInLabel;
      if (isInLabel) {
        countJump();
      }
      at += 2;
      return;
    }
    if (c == '.') {
      while (peek(0) == '.') {
        at++;
      }
      return;
    }
    // Skips both characters of a comparison operator, so that the second one is not read as another
    // operator.
    at += next == '=' && "=~<>".indexOf(c) >= 0 ? 2 : 1;
  }

  private SyntaxException later(String construct, @Nullable String advice) {
    return SyntaxException.at(
        line,
        construct
            + " requires Lua 5.3 or later, but Vez runs Lua 5.2"
            + (advice == null ? "" : ": " + advice));
  }

  private static boolean isDigit(char c) {
    return c >= '0' && c <= '9';
  }

  private static boolean isNameStart(char c) {
    return (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') || c == '_';
  }
}
