package dev.vez.engine;

/** Identifies how this version stores records and log entries. */
public final class DataFormat {

  /**
   * Changes whenever the format does. A node refuses to start on a data folder with a different
   * format, because it would mistake the data for corrupt.
   */
  public static final String ID = "1c3ecaee";

  private DataFormat() {}
}
