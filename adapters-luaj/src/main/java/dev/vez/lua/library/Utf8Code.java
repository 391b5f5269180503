package dev.vez.lua.library;

/**
 * Encodes and decodes UTF-8 characters like Lua 5.4. In lax mode, surrogates and codes up to 2^31
 * are valid as well, as in the original definition of UTF-8. {@link String} would replace those.
 */
final class Utf8Code {

  /** Largest code that can be encoded. */
  static final int MAX = Integer.MAX_VALUE;

  /** Returned for an invalid character. */
  static final long INVALID = -1;

  private static final int LENGTH_BITS = 3;

  /**
   * Smallest valid code by number of continuation bytes. A smaller code is an overlong encoding.
   */
  private static final int[] SMALLEST = {MAX, 0x80, 0x800, 0x10000, 0x200000, 0x4000000};

  private Utf8Code() {}

  /**
   * Decodes the character that starts at {@code start}. Pass the result to {@link #value} and
   * {@link #length}.
   */
  static long at(byte[] text, int start, boolean lax) {
    int lead = text[start] & 0xff;
    if (lead < 0x80) {
      return (long) lead << LENGTH_BITS | 1;
    }
    int following = Integer.numberOfLeadingZeros(~(lead << 24)) - 1;
    if (following == 0 || following >= SMALLEST.length) {
      return INVALID;
    }
    long code = lead & (0x3f >> following);
    for (int index = 1; index <= following; index++) {
      int next = start + index < text.length ? text[start + index] : 0;
      if ((next & 0xc0) != 0x80) {
        return INVALID;
      }
      code = (code << 6) | (next & 0x3f);
    }
    boolean isCharacter =
        code <= Character.MAX_CODE_POINT
            && (code < Character.MIN_SURROGATE || code > Character.MAX_SURROGATE);
    return code < SMALLEST[following] || !(lax || isCharacter)
        ? INVALID
        : code << LENGTH_BITS | (following + 1);
  }

  static int value(long character) {
    return (int) (character >> LENGTH_BITS);
  }

  /** Length of the encoded character in bytes, 1 to 6. */
  static int length(long character) {
    return (int) character & ((1 << LENGTH_BITS) - 1);
  }

  static void append(ByteBuilder target, int code) {
    if (code < 0x80) {
      target.append((byte) code);
      return;
    }
    int following = 1;
    while (following + 1 < SMALLEST.length && code >= SMALLEST[following + 1]) {
      following++;
    }
    int mark = -1 << (7 - following); // as many leading ones as the character has bytes
    target.append((byte) (mark | (code >> (6 * following))));
    for (int index = following - 1; index >= 0; index--) {
      target.append((byte) (0x80 | ((code >> (6 * index)) & 0x3f)));
    }
  }
}
