package dev.vez.client;

import dev.vez.protos.vez.v1.NewMessage;
import java.time.Instant;
import java.util.UUID;

/**
 * A validated message that is published later; see {@link VezClient#prepare}.
 *
 * @param message has an encoded copy of the payload, and its final unique key
 * @param handle has the status {@link Published.Status#PENDING}, and finds the message once it is
 *     published
 */
public record PreparedMessage(Message message, Published handle) {

  static PreparedMessage of(Message message, JsonCodec codec) {
    String queue = message.queue();
    Instant deliverAt = message.deliveryTime();
    NewMessage.Builder encoded = message.checked(codec);
    boolean hasHandle = Published.getsHandle(encoded);
    if (hasHandle && encoded.getUniqueKey().isEmpty()) { // The handle cannot wait for the ID.
      byte[] request = encoded.getIdempotencyKeyBytes().toByteArray();
      // A duplicate gets the same key, so that its handle finds the original.
      UUID key = request.length == 0 ? UUID.randomUUID() : UUID.nameUUIDFromBytes(request);
      encoded.setUniqueKey(key.toString());
    }
    Message ready = Message.encoded(queue, encoded.build());
    return new PreparedMessage(
        deliverAt == null ? ready : ready.at(deliverAt),
        new Published(
            "",
            Published.Status.PENDING,
            queue,
            encoded.getTenant(),
            encoded.getUniqueKey(),
            hasHandle));
  }
}
