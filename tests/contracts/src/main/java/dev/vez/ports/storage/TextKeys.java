package dev.vez.ports.storage;

import java.util.List;

/** Strings that a careless key encoding would confuse or sort incorrectly. */
public final class TextKeys {

  /** Maximum length of a tenant in bytes of UTF-8. */
  private static final int BYTES_MAX = 1_024;

  /**
   * Texts that are prefixes of each other, NUL, sequences that look like an escaped NUL, characters
   * that UTF-16 and UTF-8 sort differently (one beyond U+FFFF and U+FFFF), and the longest allowed
   * texts.
   */
  public static final List<String> HARD_TO_KEEP_APART =
      List.of(
          "",
          "\0",
          "\0\0",
          "\0\1",
          "\1",
          "\1\1",
          "\1\2",
          "\2",
          "a",
          "a\0",
          "a\0\0",
          "a\0b",
          "a\1",
          "ab",
          "b",
          "\u007f",
          "\u0080",
          "é",
          "\u00ff",
          "日本",
          "\uFFFF",
          "\uD83D\uDE00",
          "\uD83D\uDE00\uD83D\uDE00",
          "\uDBFF\uDFFF",
          "x".repeat(BYTES_MAX),
          "x".repeat(BYTES_MAX - 1),
          "x".repeat(BYTES_MAX - 1) + "\0",
          "\0".repeat(BYTES_MAX),
          "\uDBFF\uDFFF".repeat(BYTES_MAX / 4));

  private TextKeys() {}
}
