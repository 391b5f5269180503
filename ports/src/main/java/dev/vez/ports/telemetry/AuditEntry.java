package dev.vez.ports.telemetry;

import java.util.List;

/**
 * One administrative call. Contains no API keys and no scripts.
 *
 * @param event name of the call
 * @param keyId ID of the caller's API key; empty if the call had none
 * @param from address of the client
 * @param isEncrypted whether the connection uses TLS
 * @param target the subject of the call, such as a queue or the ID of an API key; may be empty
 * @param detail what was to be changed; may be empty
 * @param result {@code OK}, or the status code with which the call was rejected
 */
public record AuditEntry(
    String event,
    String keyId,
    String from,
    boolean isEncrypted,
    String target,
    List<String> detail,
    String result) {

  public AuditEntry {
    detail = List.copyOf(detail);
  }
}
