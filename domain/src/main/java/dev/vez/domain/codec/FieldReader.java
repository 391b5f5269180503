package dev.vez.domain.codec;

import dev.vez.domain.message.Bytes;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.Function;
import java.util.function.ToIntFunction;
import org.jspecify.annotations.Nullable;

/**
 * Reads the output of {@link FieldWriter}, in ascending order of field numbers. Missing fields have
 * their default values. Unknown fields are skipped if their number is odd, and rejected if even.
 *
 * <p>Each value has one canonical encoding. Any other causes a {@link RecordFormatException}.
 */
final class FieldReader {

  /** Creates a position of any type. */
  interface PositionFactory<T> {
    T create(long index, int ordinal);
  }

  private static final VarHandle LONGS =
      MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.LITTLE_ENDIAN);

  /** Greater than every field number. */
  private static final int NONE = 1 << 29;

  private final byte[] array;
  private final int end;
  private int at;

  /** Number and wire type of the current field; {@link #NONE} at the end. */
  private int field;

  private int wireType;

  /** Number of the last field that a caller read. */
  private int asked;

  FieldReader(Bytes bytes) {
    this(bytes.array(), bytes.offset(), bytes.offset() + bytes.size());
  }

  private FieldReader(byte[] array, int from, int end) {
    this.array = array;
    this.at = from;
    this.end = end;
    advance();
  }

  long number(int number) {
    return number(number, 0);
  }

  long number(int number, long defaultValue) {
    if (!isAt(number, FieldWriter.VARINT)) {
      return defaultValue;
    }
    long value = varint();
    require(value != defaultValue, "a default value is encoded explicitly");
    advance();
    return value;
  }

  int integer(int number) {
    return integer(number, 0);
  }

  int integer(int number, int defaultValue) {
    long value = number(number, defaultValue);
    require((int) value == value, "a number is out of range");
    return (int) value;
  }

  boolean flag(int number) {
    long value = number(number);
    require(value == 0 || value == 1, "a number is out of range");
    return value == 1;
  }

  <T> T position(int number, PositionFactory<T> factory) {
    long index = number(number);
    return factory.create(index, integer(number + 1));
  }

  /** Reads an enum constant by its number. An absent field has the number 0. */
  <T> T constant(int number, T[] constants, ToIntFunction<T> numberOf) {
    long value = number(number);
    for (T constant : constants) {
      if (numberOf.applyAsInt(constant) == value) {
        return constant;
      }
    }
    throw new RecordFormatException("a number is out of range");
  }

  long fixed(int number) {
    if (!isAt(number, FieldWriter.FIXED)) {
      return 0;
    }
    require(end - at >= Long.BYTES, "the data is truncated");
    long value = (long) LONGS.get(array, at);
    require(value != 0, "a default value is encoded explicitly");
    at += Long.BYTES;
    advance();
    return value;
  }

  String text(int number) {
    String text = optional(number);
    require(text == null || !text.isEmpty(), "a default value is encoded explicitly");
    return text == null ? "" : text;
  }

  @Nullable String optional(int number) {
    return isAt(number, FieldWriter.LENGTH_PREFIXED) ? text() : null;
  }

  /** Reads the texts of a repeated field. */
  List<String> texts(int number) {
    if (!isAt(number, FieldWriter.LENGTH_PREFIXED)) {
      return List.of();
    }
    List<String> texts = new ArrayList<>();
    do {
      texts.add(text());
    } while (isAt(number, FieldWriter.LENGTH_PREFIXED));
    return texts;
  }

  /** Reads a field that contains other fields. If it is missing, all of them are. */
  <T> T message(int number, Function<FieldReader, T> content) {
    if (!isAt(number, FieldWriter.LENGTH_PREFIXED)) {
      return content.apply(new FieldReader(array, at, at));
    }
    require(at < end && array[at] != 0, "a default value is encoded explicitly");
    return message(content);
  }

  /** Reads a field that contains other fields, and may be empty. Returns null if it is missing. */
  <T> @Nullable T optionalMessage(int number, Function<FieldReader, T> content) {
    return isAt(number, FieldWriter.LENGTH_PREFIXED) ? message(content) : null;
  }

  /** Reads a repeated field that contains other fields. */
  <T> List<T> messages(int number, Function<FieldReader, T> content) {
    List<T> messages = new ArrayList<>();
    while (isAt(number, FieldWriter.LENGTH_PREFIXED)) {
      messages.add(message(content));
    }
    return messages;
  }

  /** Whether there are no more fields. */
  boolean isEmpty() {
    return field == NONE;
  }

  /** Skips the remaining fields, which a newer version has written. */
  void end() {
    while (field != NONE) {
      skip();
    }
  }

  private <T> T message(Function<FieldReader, T> content) {
    int length = length();
    FieldReader reader = new FieldReader(array, at, at + length);
    T message = content.apply(reader);
    reader.end();
    at += length;
    advance();
    return message;
  }

  private String text() {
    int length = length();
    String text = new String(array, at, length, StandardCharsets.UTF_8);
    // Invalid UTF-8 was replaced by this character, but valid text may contain it too.
    if (text.indexOf('\uFFFD') >= 0) {
      byte[] utf8 = text.getBytes(StandardCharsets.UTF_8);
      require(
          Arrays.equals(utf8, 0, utf8.length, array, at, at + length),
          "a string is not valid UTF-8");
    }
    at += length;
    advance();
    return text;
  }

  /** Skips earlier fields and returns whether the requested field is next. */
  private boolean isAt(int number, int expectedType) {
    while (field < number) {
      skip();
    }
    asked = number;
    if (field != number) {
      return false;
    }
    require(wireType == expectedType, "a field has the wrong wire type");
    return true;
  }

  private void skip() {
    require(field > asked, "a field occurs twice");
    if (field % 2 == 0) {
      throw new RecordFormatException(
          "unknown field " + field + ", probably written by a newer version");
    }
    switch (wireType) {
      case FieldWriter.VARINT -> varint();
      case FieldWriter.FIXED -> {
        require(end - at >= Long.BYTES, "the data is truncated");
        at += Long.BYTES;
      }
      case FieldWriter.LENGTH_PREFIXED -> {
        int length = length();
        at += length;
      }
      default -> throw new RecordFormatException("a field has an unknown wire type");
    }
    advance();
  }

  private void advance() {
    if (at == end) {
      field = NONE;
      return;
    }
    long tag = varint();
    long number = tag >>> 3;
    require(number > 0 && number < NONE, "a field number is invalid");
    require(number >= field, "fields are out of order");
    field = (int) number;
    wireType = (int) tag & 7;
  }

  private int length() {
    long length = varint();
    require(length >= 0 && length <= end - at, "the data is truncated");
    return (int) length;
  }

  private long varint() {
    long value = 0;
    for (int shift = 0; shift < Long.SIZE; shift += 7) {
      require(at < end, "the data is truncated");
      byte next = array[at++];
      value |= (next & 0x7FL) << shift;
      if (next >= 0) {
        require(next != 0 || shift == 0, "a varint has redundant bytes");
        require(next == 1 || shift != 63, "a number is out of range");
        return value;
      }
    }
    throw new RecordFormatException("a number is out of range");
  }

  private static void require(boolean condition, String problem) {
    if (!condition) {
      throw new RecordFormatException(problem);
    }
  }

  /** Reads bytes into a new array; null if the field is absent. */
  @Nullable Bytes bytes(int number) {
    if (!isAt(number, FieldWriter.LENGTH_PREFIXED)) {
      return null;
    }
    int length = length();
    Bytes bytes = Bytes.wrap(Arrays.copyOfRange(array, at, at + length));
    at += length;
    advance();
    return bytes;
  }
}
