package dev.vez.engine.codec;

/** Writes JSON strings. */
public final class JsonText {

  private JsonText() {}

  /** Appends an object member with a string value. */
  public static void append(StringBuilder json, String name, String value) {
    append(json, name);
    json.append(':');
    append(json, value);
  }

  /** Appends a quoted string, escaped for both JSON and terminals. */
  public static void append(StringBuilder json, String text) {
    json.append('"');
    text.codePoints().forEach(c -> appendCharacter(json, c));
    json.append('"');
  }

  private static void appendCharacter(StringBuilder json, int c) {
    switch (c) {
      case '"' -> json.append("\\\"");
      case '\\' -> json.append("\\\\");
      case '\n' -> json.append("\\n");
      case '\r' -> json.append("\\r");
      case '\t' -> json.append("\\t");
      default -> {
        if (needsEscaping(c)) {
          for (char unit : Character.toChars(c)) {
            json.append("\\u%04x".formatted((int) unit));
          }
        } else {
          json.appendCodePoint(c);
        }
      }
    }
  }

  /**
   * Whether a terminal would interpret a character instead of displaying it: control characters,
   * and invisible ones such as bidi overrides, which can make one name look like another.
   */
  public static boolean needsEscaping(int codePoint) {
    return switch (Character.getType(codePoint)) {
      case Character.CONTROL,
          Character.FORMAT,
          Character.LINE_SEPARATOR,
          Character.PARAGRAPH_SEPARATOR,
          Character.SURROGATE ->
          true;
      default -> false;
    };
  }
}
