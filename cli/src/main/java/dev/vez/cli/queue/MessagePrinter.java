package dev.vez.cli.queue;

import com.google.protobuf.ByteString;
import com.google.protobuf.Timestamp;
import dev.vez.cli.support.Json;
import dev.vez.cli.support.OutputFormat;
import dev.vez.cli.support.TerminalText;
import dev.vez.protos.vez.v1.BatchCounts;
import dev.vez.protos.vez.v1.Delivery;
import dev.vez.protos.vez.v1.Message;
import java.io.PrintWriter;
import java.time.Instant;
import java.util.Base64;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.TreeMap;

/** Prints messages. Payloads that are not printable text are printed in Base64. */
final class MessagePrinter {

  private final OutputFormat format;
  private final PrintWriter out;

  MessagePrinter(OutputFormat format, PrintWriter out) {
    this.format = format;
    this.out = out;
  }

  void print(Delivery delivery) {
    Message message = delivery.getMessage();
    String details =
        JobTexts.key(delivery.getUniqueKey())
            + (delivery.hasCounts()
                ? "  batch=(" + JobTexts.outcome(delivery.getCounts()) + ")"
                : "");
    switch (format) {
      case TABLE -> print(message, details, /* hasPayload= */ true);
      case JSON -> out.println(Json.of(members(delivery)));
    }
  }

  /**
   * Prints a message in human-readable form.
   *
   * @param details printed after its ID, tenant and attempts
   */
  void print(Message message, String details, boolean hasPayload) {
    String lane = message.getMetadata().getLane();
    out.println(
        message.getId()
            + (message.getType().isEmpty() ? "" : "  type=" + TerminalText.of(message.getType()))
            + "  tenant="
            + TerminalText.of(message.getMetadata().getTenant())
            + (lane.isEmpty() ? "" : "  lane=" + TerminalText.of(lane))
            + "  attempts="
            + message.getMetadata().getAttempts()
            + details);
    new TreeMap<>(message.getHeadersMap())
        .forEach(
            (name, value) ->
                out.println("  " + TerminalText.of(name) + ": " + TerminalText.of(value)));
    if (!hasPayload) {
      return;
    }
    if (message.getPayload().isEmpty()) {
      out.println("  (no payload)");
    } else if (isText(message.getPayload())) {
      message
          .getPayload()
          .toStringUtf8()
          .lines()
          .forEach(line -> out.println("  " + TerminalText.ofLine(line)));
    } else {
      out.println("  base64:" + base64(message.getPayload()));
    }
  }

  private static Map<String, Object> members(Delivery delivery) {
    Message message = delivery.getMessage();
    Map<String, Object> members = new LinkedHashMap<>();
    members.put("id", message.getId());
    members.put("queue", message.getMetadata().getQueue());
    members.put("tenant", message.getMetadata().getTenant());
    if (!message.getMetadata().getLane().isEmpty()) {
      members.put("lane", message.getMetadata().getLane());
    }
    if (!message.getType().isEmpty()) {
      members.put("type", message.getType());
    }
    if (!delivery.getUniqueKey().isEmpty()) {
      members.put("unique_key", delivery.getUniqueKey());
    }
    if (delivery.hasCounts()) {
      members.put("counts", members(delivery.getCounts()));
    }
    members.put("weight", message.getMetadata().getWeight());
    members.put("shared_limits", message.getMetadata().getSharedLimitsList());
    members.put("attempts", message.getMetadata().getAttempts());
    members.put("published_at", instant(message.getTimestamps().getPublishedAt()));
    members.put("leased_at", instant(message.getTimestamps().getLeasedAt()));
    members.put("headers", new TreeMap<>(message.getHeadersMap()));
    if (isText(message.getPayload())) {
      members.put("payload", message.getPayload().toStringUtf8());
    } else {
      members.put("payload_base64", base64(message.getPayload()));
    }
    return members;
  }

  private static Map<String, Object> members(BatchCounts counts) {
    Map<String, Object> members = new LinkedHashMap<>();
    members.put("unfinished", counts.getUnfinished());
    members.put("succeeded", counts.getSucceeded());
    members.put("failed", counts.getFailed());
    members.put("dropped", counts.getDropped());
    members.put("all_succeeded", counts.getAllSucceeded());
    return members;
  }

  static Instant instant(Timestamp time) {
    return Instant.ofEpochSecond(time.getSeconds(), time.getNanos());
  }

  /** Whether the payload is UTF-8 without control characters other than tabs and line breaks. */
  static boolean isText(ByteString payload) {
    return payload.isValidUtf8()
        && payload
            .toStringUtf8()
            .chars()
            .allMatch(c -> c == '\n' || c == '\r' || c == '\t' || !Character.isISOControl(c));
  }

  static String base64(ByteString payload) {
    return Base64.getEncoder().encodeToString(payload.toByteArray());
  }
}
