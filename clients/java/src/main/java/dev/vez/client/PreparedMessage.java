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
    if (encoded.getIdAsKey()) { // The handle cannot wait for the ID.
      encoded.clearIdAsKey().setUniqueKey(UUID.randomUUID().toString());
    }
    Message ready = Message.encoded(queue, encoded.build());
    return new PreparedMessage(
        deliverAt == null ? ready : ready.at(deliverAt),
        new Published(
            "", Published.Status.PENDING, queue, encoded.getTenant(), encoded.getUniqueKey()));
  }
}
