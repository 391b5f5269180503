package dev.vez.client.internal;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Parses JSON into maps, lists, strings and literals. Unlike a codec, it keeps every digit of a
 * number, and rejects duplicate keys. It does not validate literals, which the codec has done.
 */
final class JsonTree {

  /** A number, {@code true}, {@code false} or {@code null}. */
  record Literal(String text) {

    boolean isNumber() {
      return text.charAt(0) <= '9';
    }
  }

  static final Literal NULL = new Literal("null");

  private static final int DEPTH_MAX = 1_000;

  private final String text;
  private int at;

  private JsonTree(String text) {
    this.text = text;
  }

  /** Throws {@link Inexact} for a duplicate key, and IllegalArgumentException for other flaws. */
  static Object parse(byte[] json) {
    JsonTree parser = new JsonTree(new String(json, StandardCharsets.UTF_8));
    parser.at = parser.text.startsWith("\ufeff") ? 1 : 0;
    Object value = parser.value(0);
    parser.skipSpace();
    parser.require(parser.at == parser.text.length());
    return value;
  }

  private Object value(int depth) {
    require(depth < DEPTH_MAX);
    if (accept('{')) {
      return object(depth);
    } else if (accept('[')) {
      List<Object> elements = new ArrayList<>();
      while (!accept(']')) {
        require(elements.isEmpty() || accept(','));
        elements.add(value(depth + 1));
      }
      return elements;
    } else if (accept('"')) {
      return string();
    }
    int start = at;
    while (at < text.length() && text.charAt(at) > ' ' && ",]}".indexOf(text.charAt(at)) < 0) {
      at++;
    }
    require(at > start);
    return new Literal(text.substring(start, at));
  }

  private Map<String, Object> object(int depth) {
    Map<String, Object> members = new LinkedHashMap<>();
    while (!accept('}')) {
      require((members.isEmpty() || accept(',')) && accept('"'));
      String key = string();
      require(accept(':'));
      try {
        if (members.put(key, value(depth + 1)) != null) {
          throw new Inexact(depth == 0 ? "occurs twice" : "has a key that occurs twice");
        }
      } catch (Inexact e) {
        // Report only top-level field names: a nested key may be a map key with user data.
        throw depth == 0 ? e.within(key) : e;
      }
    }
    return members;
  }

  private String string() {
    StringBuilder value = new StringBuilder();
    for (char each = next(); each != '"'; each = next()) {
      if (each != '\\') {
        value.append(each);
        continue;
      }
      char escape = next();
      int index = "bfnrt".indexOf(escape);
      if (escape == 'u') {
        value.append((char) Integer.parseInt("" + next() + next() + next() + next(), 16));
      } else {
        value.append(index < 0 ? escape : "\b\f\n\r\t".charAt(index));
      }
    }
    return value.toString();
  }

  private char next() {
    require(at < text.length());
    return text.charAt(at++);
  }

  private boolean accept(char expected) {
    skipSpace();
    boolean isNext = at < text.length() && text.charAt(at) == expected;
    at += isNext ? 1 : 0;
    return isNext;
  }

  private void skipSpace() {
    while (at < text.length() && text.charAt(at) <= ' ') {
      at++;
    }
  }

  private void require(boolean isValid) {
    if (!isValid) {
      throw new IllegalArgumentException("malformed JSON at character " + at);
    }
  }
}
