package dev.vez.cli.support;

/** Output format of results. */
public enum OutputFormat {
  /** Human-readable text. */
  TABLE,
  /** JSON for programs, one value per line. */
  JSON
}
