package dev.vez.domain.codec;

import dev.vez.domain.hash.Digest;
import dev.vez.domain.hash.Murmur3;
import dev.vez.domain.message.Bytes;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Writes fields in protobuf's wire format, in ascending order of their numbers. Default values are
 * omitted, so equal values always have the same encoding.
 */
final class FieldWriter {

  /** Wire types, as in protobuf. */
  static final int VARINT = 0;

  static final int FIXED = 1;
  static final int LENGTH_PREFIXED = 2;

  private static final VarHandle LONGS =
      MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.LITTLE_ENDIAN);

  private static final int VARINT_BYTES_MAX = 10;

  private byte[] buffer = new byte[1_024];
  private int size;

  /** Discards everything written so far. */
  FieldWriter clear() {
    size = 0;
    return this;
  }

  /** Returns the hash of everything written so far. */
  Digest hash() {
    reserve(2 * Long.BYTES);
    LONGS.set(buffer, size, 0L);
    LONGS.set(buffer, size + Long.BYTES, 0L);
    return Murmur3.of(buffer, size);
  }

  /** Returns a copy of everything written so far. */
  Bytes toBytes() {
    return Bytes.wrap(Arrays.copyOf(buffer, size));
  }

  /** Returns everything written so far, without copying it. */
  ByteBuffer asByteBuffer() {
    return ByteBuffer.wrap(buffer, 0, size);
  }

  /** Writes a number whose default is 0. */
  FieldWriter number(int field, long value) {
    return number(field, value, 0);
  }

  /** Writes a number with another default. The default is then part of the format. */
  FieldWriter number(int field, long value, long defaultValue) {
    if (value != defaultValue) {
      reserve(2 * VARINT_BYTES_MAX);
      putVarint((long) field << 3 | VARINT);
      putVarint(value);
    }
    return this;
  }

  /** Writes a boolean whose default is false. */
  FieldWriter flag(int field, boolean value) {
    return number(field, value ? 1 : 0);
  }

  /** Writes a position in a log as two fields: {@code field} and the one after it. */
  FieldWriter position(int field, long index, int ordinal) {
    return number(field, index).number(field + 1, ordinal);
  }

  /** Writes a number that uses all 64 bits, such as a hash. Its default is 0. */
  FieldWriter fixed(int field, long value) {
    if (value != 0) {
      reserve(VARINT_BYTES_MAX + Long.BYTES);
      putVarint((long) field << 3 | FIXED);
      putLong(value);
    }
    return this;
  }

  /**
   * Writes text whose default is empty. An unpaired surrogate, which UTF-8 cannot represent,
   * becomes '?'.
   */
  FieldWriter text(int field, String value) {
    return value.isEmpty() ? this : element(field, value);
  }

  /** Writes text that may be null. Null and empty are different values. */
  FieldWriter optional(int field, @Nullable String value) {
    return value == null ? this : element(field, value);
  }

  /** Writes bytes that may be null. Null and empty are different values. */
  FieldWriter bytes(int field, @Nullable Bytes value) {
    return value == null ? this : lengthPrefixed(field, value.toByteArray());
  }

  /** Writes a nested message, or nothing if it is empty. */
  <T> FieldWriter message(int field, T value, BiConsumer<T, FieldWriter> content) {
    int start = begin(field);
    content.accept(value, this);
    end(start);
    return this;
  }

  /** Writes a repeated field of nested messages. */
  <T> FieldWriter messages(int field, Iterable<T> values, BiConsumer<T, FieldWriter> content) {
    for (T value : values) {
      int start = begin(field);
      content.accept(value, this);
      endElement(start);
    }
    return this;
  }

  /** Writes one text of a repeated field. It may be empty. */
  FieldWriter element(int field, String value) {
    int length = value.length();
    reserve(2 * VARINT_BYTES_MAX + length);
    int start = size;
    putVarint((long) field << 3 | LENGTH_PREFIXED);
    putVarint(length);
    for (int i = 0; i < length; i++) {
      char next = value.charAt(i);
      if (next >= 0x80) {
        size = start;
        return lengthPrefixed(field, value.getBytes(StandardCharsets.UTF_8));
      }
      buffer[size++] = (byte) next;
    }
    return this;
  }

  private FieldWriter lengthPrefixed(int field, byte[] content) {
    reserve(2 * VARINT_BYTES_MAX);
    putVarint((long) field << 3 | LENGTH_PREFIXED);
    putVarint(content.length);
    return raw(content, 0, content.length);
  }

  /**
   * Starts a field that contains other fields.
   *
   * @return start of the field, for {@link #end} or {@link #endElement}
   */
  int begin(int field) {
    reserve(VARINT_BYTES_MAX + 1);
    int start = size;
    putVarint((long) field << 3 | LENGTH_PREFIXED);
    size++;
    return start;
  }

  /** Ends a field that occurs at most once. It is omitted if it is empty. */
  void end(int start) {
    if (size == contentOf(start)) {
      size = start;
    } else {
      endElement(start);
    }
  }

  /** Ends one element of a repeated field. It is written even if it is empty. */
  void endElement(int start) {
    int content = contentOf(start);
    int length = size - content;
    // One byte was reserved for the length. If the length needs more bytes, the content moves.
    int lengthBytes = (Integer.SIZE - Integer.numberOfLeadingZeros(length | 1) + 6) / 7;
    reserve(lengthBytes);
    size = content - 1;
    if (lengthBytes > 1) {
      System.arraycopy(buffer, content, buffer, size + lengthBytes, length);
    }
    putVarint(length);
    size += length;
  }

  /** Returns where the content of a field starts: after its tag and one byte for the length. */
  private int contentOf(int start) {
    int at = start;
    while (buffer[at] < 0) {
      at++;
    }
    return at + 2;
  }

  /** Writes bytes without a field tag. */
  FieldWriter raw(byte[] array, int offset, int length) {
    reserve(length);
    System.arraycopy(array, offset, buffer, size, length);
    size += length;
    return this;
  }

  /** Writes one byte without a field tag. */
  FieldWriter raw(int value) {
    reserve(1);
    buffer[size++] = (byte) value;
    return this;
  }

  /** Writes eight bytes without a field tag. */
  FieldWriter raw(long value) {
    reserve(Long.BYTES);
    putLong(value);
    return this;
  }

  private void putLong(long value) {
    LONGS.set(buffer, size, value);
    size += Long.BYTES;
  }

  private void putVarint(long value) {
    long rest = value;
    while ((rest & ~0x7FL) != 0) {
      buffer[size++] = (byte) (rest | 0x80);
      rest >>>= 7;
    }
    buffer[size++] = (byte) rest;
  }

  private void reserve(int bytes) {
    if (buffer.length - size < bytes) {
      buffer = Arrays.copyOf(buffer, Math.max(2 * buffer.length, Math.addExact(size, bytes)));
    }
  }
}
