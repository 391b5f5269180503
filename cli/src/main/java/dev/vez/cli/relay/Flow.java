package dev.vez.cli.relay;

/** Identifies a tenant's rows for one queue, which are published in order. */
record Flow(String queue, String tenant) {

  /** No flow sorts before this one. */
  static final Flow FIRST = new Flow("", "");
}
