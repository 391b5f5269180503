package dev.vez.systemtests.clients;

import com.google.protobuf.Message;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * One way in which a {@link FuzzedBroker} misbehaves.
 *
 * @param open replaces the sending of a stream's response headers; null for valid headers
 * @param respond replaces the sending of a valid response
 */
record Fault(
    String name, @Nullable Consumer<Exchange> open, BiConsumer<Exchange, Message> respond) {

  static final Fault NONE = ofResponse("none", Exchange::send);

  static Fault ofOpening(String name, Consumer<Exchange> open) {
    return new Fault(name, open, Exchange::send);
  }

  static Fault ofResponse(String name, BiConsumer<Exchange, Message> respond) {
    return new Fault(name, null, respond);
  }
}
