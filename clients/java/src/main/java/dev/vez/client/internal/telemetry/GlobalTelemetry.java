package dev.vez.client.internal.telemetry;

/** Finds the global OpenTelemetry instance, without loading its API if the program lacks it. */
public final class GlobalTelemetry {

  /** Records nothing if the program has no OpenTelemetry, or one that is too old. */
  public static final Telemetry INSTANCE = load();

  private GlobalTelemetry() {}

  private static Telemetry load() {
    try {
      Class.forName("io.opentelemetry.api.OpenTelemetry", false, Telemetry.class.getClassLoader());
      return OpenTelemetryAdapter.ofGlobal();
    } catch (ClassNotFoundException | LinkageError absentOrTooOld) {
      return new Telemetry() {};
    }
  }
}
