package dev.vez.cli.support;

/** Value of an on/off option. */
public enum OnOff {
  ON,
  OFF
}
