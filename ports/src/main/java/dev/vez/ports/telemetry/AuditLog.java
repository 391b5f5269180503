package dev.vez.ports.telemetry;

/** Records administrative calls and their callers. Thread-safe. */
@FunctionalInterface
public interface AuditLog {

  /** Records nothing. */
  AuditLog NONE = _ -> {};

  /** Records a call before its response is sent. Must not throw. */
  void record(AuditEntry entry);
}
