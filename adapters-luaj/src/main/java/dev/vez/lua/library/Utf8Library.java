package dev.vez.lua.library;

import static dev.vez.lua.vm.NilValue.NIL;

import dev.vez.lua.vm.Arguments;
import dev.vez.lua.vm.Builtin;
import dev.vez.lua.vm.Execution;
import dev.vez.lua.vm.NumberValue;
import dev.vez.lua.vm.ScriptException;
import dev.vez.lua.vm.StringValue;
import dev.vez.lua.vm.TableValue;
import dev.vez.lua.vm.Value;
import java.util.Arrays;

/** {@code utf8} as in Lua 5.4 (reference manual, section 6.5). */
final class Utf8Library {

  /** Maximum number of results of one call, as for {@code string.byte}. */
  private static final int RESULTS_MAX = 8_000;

  private static final Builtin STEP = new Builtin("codes", (run, args) -> step(run, args, false));
  private static final Builtin LAX_STEP =
      new Builtin("codes", (run, args) -> step(run, args, true));

  private Utf8Library() {}

  static TableValue table() {
    return new TableBuilder()
        .value(
            "charpattern",
            StringValue.disclosable(
                new byte[] {
                  '[',
                  0,
                  '-',
                  0x7f,
                  (byte) 0xc2,
                  '-',
                  (byte) 0xfd,
                  ']',
                  '[',
                  (byte) 0x80,
                  '-',
                  (byte) 0xbf,
                  ']',
                  '*'
                }))
        .function("char", Utf8Library::fromCodes)
        .function("codepoint", Utf8Library::codes)
        .function("codes", Utf8Library::iterate)
        .function("len", Utf8Library::length)
        .function("offset", Utf8Library::offset)
        .build();
  }

  private static Value[] fromCodes(Execution execution, Arguments arguments) {
    ByteBuilder result = new ByteBuilder(execution.meter());
    execution.meter().spend(arguments.count());
    for (int number = 1; number <= arguments.count(); number++) {
      long code = arguments.integer(number);
      if (code < 0 || code > Utf8Code.MAX) {
        throw arguments.bad(number, "value out of range");
      }
      Utf8Code.append(result, (int) code);
    }
    return Results.of(result.toStringValue());
  }

  private static Value[] codes(Execution execution, Arguments arguments) {
    byte[] text = arguments.string(1).bytes();
    long from = position(arguments.integer(2, 1), text.length);
    long to = position(arguments.integer(3, from), text.length);
    boolean lax = arguments.get(4).isTruthy();
    if (from < 1) {
      throw arguments.bad(2, "out of bounds");
    }
    if (to > text.length) {
      throw arguments.bad(3, "out of bounds");
    }
    if (from > to) {
      return Results.none();
    }
    if (to - from >= RESULTS_MAX) {
      throw ScriptException.of("string slice too long");
    }
    int bytes = (int) (to - from) + 1;
    execution.meter().allocate(8L * bytes);
    execution.meter().spend(bytes);
    Value[] results = new Value[bytes];
    int count = 0;
    for (int at = (int) from - 1; at < to; ) {
      long code = Utf8Code.at(text, at, lax);
      if (code == Utf8Code.INVALID) {
        throw ScriptException.of("invalid UTF-8 code");
      }
      results[count++] = NumberValue.of(Utf8Code.value(code));
      at += Utf8Code.length(code);
    }
    return Arrays.copyOf(results, count);
  }

  private static Value[] iterate(Execution execution, Arguments arguments) {
    StringValue text = arguments.string(1);
    if (isContinuation(text.bytes(), 0)) {
      throw arguments.bad(1, "invalid UTF-8 code");
    }
    return Results.of(arguments.get(2).isTruthy() ? LAX_STEP : STEP, text, NumberValue.of(0));
  }

  /** Returns position and code of the character after the given position. */
  private static Value[] step(Execution execution, Arguments arguments, boolean lax) {
    byte[] text = arguments.string(1).bytes();
    long before = arguments.integer(2);
    if (before < 0 || before >= text.length) {
      return Results.of(NIL);
    }
    int at = (int) before;
    while (isContinuation(text, at)) {
      execution.meter().spend(1);
      at++;
    }
    if (at == text.length) {
      return Results.of(NIL);
    }
    long code = Utf8Code.at(text, at, lax);
    if (code == Utf8Code.INVALID || isContinuation(text, at + Utf8Code.length(code))) {
      throw ScriptException.of("invalid UTF-8 code");
    }
    return Results.of(NumberValue.of(at + 1), NumberValue.of(Utf8Code.value(code)));
  }

  private static Value[] length(Execution execution, Arguments arguments) {
    byte[] text = arguments.string(1).bytes();
    long from = position(arguments.integer(2, 1), text.length);
    long to = position(arguments.integer(3, -1), text.length);
    boolean lax = arguments.get(4).isTruthy();
    if (from < 1 || from > text.length + 1L) {
      throw arguments.bad(2, "initial position out of bounds");
    }
    if (to > text.length) {
      throw arguments.bad(3, "final position out of bounds");
    }
    int count = 0;
    for (int at = (int) from - 1; at < to; count++) {
      execution.meter().spend(1);
      long code = Utf8Code.at(text, at, lax);
      if (code == Utf8Code.INVALID) {
        return Results.of(NIL, NumberValue.of(at + 1));
      }
      at += Utf8Code.length(code);
    }
    return Results.of(count);
  }

  private static Value[] offset(Execution execution, Arguments arguments) {
    byte[] text = arguments.string(1).bytes();
    long wanted = arguments.integer(2);
    long first = position(arguments.integer(3, wanted > 0 ? 1 : text.length + 1L), text.length);
    if (first < 1 || first > text.length + 1L) {
      throw arguments.bad(3, "position out of bounds");
    }
    int at = (int) first - 1;
    if (wanted == 0) {
      return Results.of(characterStart(execution, text, at) + 1);
    }
    if (isContinuation(text, at)) {
      throw ScriptException.of("initial position is a continuation byte");
    }
    long left = wanted > 0 ? wanted - 1 : wanted;
    for (; left < 0 && at > 0; left++) {
      at = characterStart(execution, text, at - 1);
    }
    for (; left > 0 && at < text.length; left--) {
      do {
        execution.meter().spend(1);
        at++;
      } while (isContinuation(text, at));
    }
    return left == 0 ? Results.of(at + 1) : Results.of(NIL);
  }

  private static int characterStart(Execution execution, byte[] text, int within) {
    int at = within;
    execution.meter().spend(1);
    while (at > 0 && isContinuation(text, at)) {
      execution.meter().spend(1);
      at--;
    }
    return at;
  }

  private static boolean isContinuation(byte[] text, int at) {
    return at < text.length && (text[at] & 0xc0) == 0x80;
  }

  /** Converts a position to one that counts from the start. Returns 0 if it is before the start. */
  private static long position(long position, int length) {
    if (position >= 0) {
      return position;
    }
    return position < -length ? 0 : length + position + 1;
  }
}
