package dev.vez.app.config;

/** Format of log messages. */
public enum LogFormat {
  /** One human-readable line per message. */
  TEXT,
  /** One JSON object per line, for log collectors. */
  JSON
}
