package dev.vez.cli.relay;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.UnknownFieldSet;
import dev.vez.ports.delivery.MessageContent;
import dev.vez.protos.vez.v1.NewMessage;

/**
 * A row of the outbox.
 *
 * @param ageMillis time since the insert, on the database's clock
 * @param bytes size of the columns. If the broker cannot accept it, payload and options are not
 *     read
 * @param options an encoded {@code NewMessage}
 */
record Row(
    long id,
    Flow flow,
    String idempotencyKey,
    long ageMillis,
    long bytes,
    String type,
    ByteString payload,
    ByteString options) {

  private static final int KEY_BYTES_MAX = 128;

  /** Maximum length of a queue name, and number of headers and limits. The broker accepts fewer. */
  private static final int ELEMENTS_MAX = 1_024;

  /**
   * Returns the message to publish. The broker validates it, except for what would fail the whole
   * request, and with it the rows of other tenants.
   *
   * @param bytesMax the broker's size limit
   * @throws IllegalArgumentException if the row can never be published
   */
  NewMessage toMessage(int bytesMax) {
    NewMessage.Builder builder =
        parseOptions().toBuilder().setTenant(flow.tenant()).setType(type).setPayload(payload);
    if (builder.getIdempotencyKey().isEmpty()) {
      builder.setIdempotencyKey(idempotencyKey);
    }
    if (builder.getHandle() && builder.getUniqueKey().isEmpty()) {
      builder.setUniqueKey(builder.getIdempotencyKey());
    }
    if (builder.getDelayMs() > 0) {
      builder.setDelayMs(Math.max(0, builder.getDelayMs() - ageMillis));
    }
    NewMessage message = builder.build();

    int keyBytes = message.getIdempotencyKeyBytes().size();
    require(keyBytes > 0 && keyBytes <= KEY_BYTES_MAX, "idempotency_key: must have 1 to 128 bytes");
    require(flow.queue().length() <= ELEMENTS_MAX, "queue: the name is too long");
    require(
        Math.max(bytes, message.getSerializedSize()) <= bytesMax,
        "payload: the message is too large. Shorten it, or raise server.max_message_bytes");
    return message;
  }

  private NewMessage parseOptions() {
    NewMessage parsed;
    try {
      parsed = NewMessage.parseFrom(options);
    } catch (InvalidProtocolBufferException e) {
      throw new IllegalArgumentException(
          "options: must be NULL or an encoded vez.v1.NewMessage", e);
    }
    require(
        canPassOn(parsed.getUnknownFields()) && canPassOn(parsed.getRepeat().getUnknownFields()),
        "options: unknown field. Upgrade the relay");
    require(
        parsed.getHeadersCount() + parsed.getLimitsCount() <= ELEMENTS_MAX,
        "options: too many headers or limits");
    require(
        !parsed.hasBatch() && parsed.getBatchTimeoutMs() == 0,
        "options: a batch cannot use the outbox. Publish a job that opens the batch");
    return parsed;
  }

  /**
   * Whether the fields concern only clients. Protobuf groups, or too many fields, would fail the
   * whole request.
   */
  private static boolean canPassOn(UnknownFieldSet fields) {
    return fields.getSerializedSize() <= ELEMENTS_MAX
        && fields.asMap().entrySet().stream()
            .allMatch(
                each ->
                    each.getKey() >= MessageContent.FIRST_IGNORABLE_FIELD
                        && each.getValue().getGroupList().isEmpty());
  }

  private static void require(boolean isValid, String problem) {
    if (!isValid) {
      throw new IllegalArgumentException(problem);
    }
  }
}
