package dev.vez.cli.support;

/** Value of an on/off option. */
public enum Switch {
  ON,
  OFF
}
