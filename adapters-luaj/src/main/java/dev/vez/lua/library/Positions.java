package dev.vez.lua.library;

/** Converts Lua's string positions. They count from 1, and negative ones count from the end. */
final class Positions {

  private Positions() {}

  /** Start of a substring, at least 1. */
  static long start(long position, int length) {
    if (position > 0) {
      return position;
    }
    return position == 0 || position < -length ? 1 : length + position + 1;
  }

  /** End of a substring, at most {@code length}. */
  static long end(long position, int length) {
    if (position > length) {
      return length;
    }
    if (position >= 0) {
      return position;
    }
    return position < -length ? 0 : length + position + 1;
  }
}
