package dev.vez.engine;

/** Identifies how this version stores records and log entries. */
public final class DataFormat {

  /**
   * Changes with every change of the format. A node does not start with a data folder of another
   * format: it would take the data for damaged.
   */
  public static final String ID = "7f9e7f77";

  private DataFormat() {}
}
