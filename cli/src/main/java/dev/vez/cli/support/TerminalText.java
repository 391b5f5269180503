package dev.vez.cli.support;

import dev.vez.engine.codec.JsonText;

/** Makes text from other users safe to print on a terminal. */
public final class TerminalText {

  private TerminalText() {}

  /** Replaces control characters and invisible ones by question marks. */
  public static String of(String text) {
    return ofLine(text.replace('\t', '?'));
  }

  /** Like {@link #of}, but keeps tabs. */
  public static String ofLine(String text) {
    StringBuilder visible = new StringBuilder();
    text.codePoints()
        .forEach(c -> visible.appendCodePoint(c != '\t' && JsonText.needsEscaping(c) ? '?' : c));
    return visible.toString();
  }
}
