package dev.vez.engine.delivery;

import dev.vez.domain.message.FailedAttempt;
import dev.vez.domain.message.FailureHistory;
import dev.vez.domain.message.MessageMetadata;
import dev.vez.engine.codec.JsonText;
import dev.vez.ports.delivery.BrokerHeaders;
import dev.vez.ports.delivery.MessageContent;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;

/** Adds the {@link BrokerHeaders}, which describe how a dead letter failed. */
final class DeadLetterHeaders {

  /**
   * Maximum size of {@link BrokerHeaders#ATTEMPTS}. The oldest attempts are omitted if it would be
   * larger.
   */
  static final int ATTEMPTS_BYTES_MAX = 8 * 1024;

  private DeadLetterHeaders() {}

  /** Adds the headers about the failures to the content of a message. */
  static MessageContent with(MessageContent content, FailureHistory history) {
    return history.attempts().isEmpty()
        ? content
        : content.withHeaders(
            Map.of(
                BrokerHeaders.FAILURE,
                history.attempts().getLast().error(),
                BrokerHeaders.ATTEMPTS,
                attempts(history.attempts())));
  }

  /** Adds the header with the source, if the message has one. */
  static MessageContent withSource(MessageContent content, MessageMetadata message) {
    String source = message.traits().source();
    return source.isEmpty() ? content : content.withHeaders(Map.of(BrokerHeaders.SOURCE, source));
  }

  private static String attempts(List<FailedAttempt> attempts) {
    String array = "";
    for (FailedAttempt attempt : attempts.reversed()) {
      String longer = json(attempt) + (array.isEmpty() ? "" : "," + array);
      if (longer.getBytes(StandardCharsets.UTF_8).length + 2 > ATTEMPTS_BYTES_MAX) {
        break;
      }
      array = longer;
    }
    return "[" + array + "]";
  }

  private static String json(FailedAttempt attempt) {
    StringBuilder json = new StringBuilder("{\"attempt\":").append(attempt.number()).append(',');
    JsonText.append(
        json,
        "kind",
        switch (attempt.kind()) {
          case NACKED -> "nacked";
          case EXPIRED -> "expired";
          case DISCONNECTED -> "disconnected";
        });
    json.append(",\"failed_at_ms\":").append(attempt.failedAtMillis()).append(',');
    JsonText.append(json, "error", attempt.error());
    return json.append('}').toString();
  }
}
