package dev.vez.adapters.grpc.connection;

/** Validates settings. Error messages name the setting, the allowed range and the actual value. */
public final class SettingChecks {

  private SettingChecks() {}

  public static void inRange(String setting, long value, long min, long max) {
    if (value < min || value > max) {
      throw new IllegalArgumentException(
          setting + " must be from " + min + " to " + max + ", but is " + value);
    }
  }
}
