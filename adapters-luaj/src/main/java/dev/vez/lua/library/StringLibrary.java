package dev.vez.lua.library;

import dev.vez.lua.vm.Arguments;
import dev.vez.lua.vm.Execution;
import dev.vez.lua.vm.NumberValue;
import dev.vez.lua.vm.ScriptException;
import dev.vez.lua.vm.StringValue;
import dev.vez.lua.vm.TableValue;
import dev.vez.lua.vm.Value;

/** {@code string} as in Lua 5.2, without {@code dump}. */
final class StringLibrary {

  /** Maximum number of results of one call. In Lua itself, the stack size is the limit. */
  private static final int RESULTS_MAX = 8_000;

  private StringLibrary() {}

  static TableValue table() {
    TableBuilder strings = new TableBuilder();
    PatternFunctions.addTo(strings);
    return strings
        .function("byte", StringLibrary::bytes)
        .function("char", StringLibrary::fromBytes)
        .function("format", StringFormat::format)
        .function("len", (execution, arguments) -> Results.of(arguments.string(1).length()))
        .function("lower", (execution, arguments) -> changed(execution, arguments, 'A', 32))
        .function("rep", StringLibrary::repeat)
        .function("reverse", StringLibrary::reverse)
        .function("sub", StringLibrary::part)
        .function("upper", (execution, arguments) -> changed(execution, arguments, 'a', -32))
        .build();
  }

  private static Value[] part(Execution execution, Arguments arguments) {
    StringValue string = arguments.string(1);
    long from = Positions.start(arguments.integer(2), string.length());
    long to = Positions.end(arguments.integer(3, -1), string.length());
    if (from > to) {
      return Results.of(StringValue.EMPTY);
    }
    execution.meter().pass(to - from);
    return Results.of(execution.newString(string.bytes(), (int) from - 1, (int) to));
  }

  private static Value[] bytes(Execution execution, Arguments arguments) {
    StringValue string = arguments.string(1);
    long first = arguments.integer(2, 1);
    long from = Positions.start(first, string.length());
    long to = Positions.end(arguments.integer(3, first), string.length());
    if (from > to) {
      return Results.none();
    }
    if (to - from >= RESULTS_MAX) {
      throw ScriptException.of("string slice too long");
    }
    int count = (int) (to - from) + 1;
    execution.meter().allocate(8L * count);
    Value[] results = new Value[count];
    for (int offset = 0; offset < count; offset++) {
      results[offset] = NumberValue.of(string.bytes()[(int) from - 1 + offset] & 0xff);
    }
    return results;
  }

  private static Value[] fromBytes(Execution execution, Arguments arguments) {
    execution.meter().spend(arguments.count());
    byte[] bytes = execution.newBytes(arguments.count());
    for (int number = 1; number <= bytes.length; number++) {
      long code = arguments.integer(number);
      if (code < 0 || code > 255) {
        throw arguments.bad(number, "value out of range");
      }
      bytes[number - 1] = (byte) code;
    }
    return Results.of(StringValue.of(bytes));
  }

  private static Value[] repeat(Execution execution, Arguments arguments) {
    StringValue string = arguments.string(1);
    long times = arguments.integer(2);
    StringValue separator = arguments.isAbsent(3) ? StringValue.EMPTY : arguments.string(3);
    long unit = (long) string.length() + separator.length();
    if (times <= 0 || unit == 0) {
      return Results.of(StringValue.EMPTY);
    }
    // Charged before any byte is copied. The product may exceed the range of long.
    long length = Math.multiplyHigh(unit, times) != 0 ? Long.MAX_VALUE : unit * times;
    execution.meter().allocate(length < 0 ? Long.MAX_VALUE : length);
    execution.meter().allocate(StringValue.OVERHEAD_BYTES);
    execution.meter().spend(Math.min(times, length) / 2);
    byte[] bytes = new byte[Math.toIntExact(length - separator.length())];
    int at = 0;
    for (long left = times; left > 0; left--) {
      System.arraycopy(string.bytes(), 0, bytes, at, string.length());
      at += string.length();
      if (left > 1) {
        System.arraycopy(separator.bytes(), 0, bytes, at, separator.length());
        at += separator.length();
      }
    }
    return Results.of(StringValue.of(bytes));
  }

  private static Value[] reverse(Execution execution, Arguments arguments) {
    byte[] from = arguments.string(1).bytes();
    execution.meter().spend(from.length / 4);
    byte[] reversed = execution.newBytes(from.length);
    for (int at = 0; at < from.length; at++) {
      reversed[from.length - 1 - at] = from[at];
    }
    return Results.of(StringValue.of(reversed));
  }

  /** Changes the case of ASCII letters only, as C's default locale does. */
  private static Value[] changed(
      Execution execution, Arguments arguments, char firstLetter, int distance) {
    byte[] from = arguments.string(1).bytes();
    execution.meter().spend(from.length / 4);
    byte[] to = execution.newBytes(from.length);
    for (int at = 0; at < to.length; at++) {
      boolean changes = from[at] >= firstLetter && from[at] < firstLetter + 26;
      to[at] = (byte) (changes ? from[at] + distance : from[at]);
    }
    return Results.of(StringValue.of(to));
  }
}
