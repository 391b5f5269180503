package dev.vez.lua.source;

import java.io.InputStream;

/**
 * Passes the text of a script to LuaJ. Counts lines, because LuaJ does not report the line of some
 * errors. Throws an exception if LuaJ keeps reading after the end.
 */
// LuaJ reads byte by byte.
@SuppressWarnings("InputStreamSlowMultibyteRead")
final class SourceStream extends InputStream {

  private static final int READS_AFTER_END_MAX = 1_000;

  private final byte[] bytes;
  private int at;
  private int line = 1;
  private int readsAfterEnd;

  SourceStream(byte[] bytes) {
    this.bytes = bytes;
  }

  @Override
  public int read() {
    if (at == bytes.length) {
      if (++readsAfterEnd > READS_AFTER_END_MAX) {
        throw SyntaxException.at(line, "unfinished token at the end of the script");
      }
      return -1;
    }
    int next = bytes[at++] & 0xff;
    if (next == '\n') {
      line++;
    }
    return next;
  }

  /** The current line, starting with 1. */
  int line() {
    return line;
  }
}
