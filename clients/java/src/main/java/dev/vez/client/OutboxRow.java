package dev.vez.client;

import dev.vez.protos.vez.v1.NewMessage;

/**
 * A message as a row of the table {@code vez_outbox}, which {@code vez relay} publishes. Immutable.
 */
public final class OutboxRow {

  /** Inserts a row. Run it in your own transaction. */
  public static final String INSERT =
      "INSERT INTO vez_outbox (queue, tenant, type, payload, options) VALUES (?, ?, ?, ?, ?)";

  private final String queue;
  private final NewMessage message;

  OutboxRow(String queue, NewMessage message) {
    this.queue = queue;
    this.message = message;
  }

  /** Returns the name of the queue. */
  public String queue() {
    return queue;
  }

  /** Returns the tenant; empty for none. */
  public String tenant() {
    return message.getTenant();
  }

  /** Returns the name of the job type; empty for none. */
  public String type() {
    return message.getType();
  }

  /** Returns a copy of the encoded payload. */
  public byte[] payload() {
    return message.getPayload().toByteArray();
  }

  /**
   * Returns all other fields as an encoded {@code vez.v1.NewMessage}. A delay counts from the
   * insert.
   */
  public byte[] options() {
    return message.toBuilder().clearTenant().clearType().clearPayload().build().toByteArray();
  }
}
