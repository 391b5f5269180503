package dev.vez.cli.support;

import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import com.google.protobuf.util.JsonFormat;
import dev.vez.engine.codec.JsonText;
import java.util.List;
import java.util.Map;

/** Writes responses of a broker, maps, lists, strings, numbers and booleans as JSON. */
public final class Json {

  private static final JsonFormat.Printer RESPONSES =
      JsonFormat.printer()
          .preservingProtoFieldNames()
          .alwaysPrintFieldsWithNoPresence()
          .omittingInsignificantWhitespace();

  private Json() {}

  /** Returns a response in the JSON format of protobuf, on one line. */
  public static String of(Message response) {
    try {
      // JsonFormat does not escape invisible characters, with which one name can look like another.
      StringBuilder json = new StringBuilder();
      RESPONSES
          .print(response)
          .chars()
          .forEach(c -> json.append(JsonText.needsEscaping(c) ? "\\u%04x".formatted(c) : (char) c));
      return json.toString();
    } catch (InvalidProtocolBufferException e) {
      throw new IllegalArgumentException(
          "Cannot print a response that contains Any: " + response, e);
    }
  }

  /** Returns JSON on one line, with the members of maps in iteration order. */
  public static String of(Object value) {
    StringBuilder json = new StringBuilder();
    append(json, value);
    return json.toString();
  }

  private static void append(StringBuilder json, Object value) {
    switch (value) {
      case Map<?, ?> map -> appendMap(json, map);
      case List<?> list -> appendList(json, list);
      case Number number -> json.append(number);
      case Boolean truth -> json.append(truth);
      default -> JsonText.append(json, value.toString());
    }
  }

  private static void appendMap(StringBuilder json, Map<?, ?> map) {
    json.append('{');
    String separator = "";
    for (Map.Entry<?, ?> entry : map.entrySet()) {
      json.append(separator);
      JsonText.append(json, entry.getKey().toString());
      json.append(':');
      append(json, entry.getValue());
      separator = ",";
    }
    json.append('}');
  }

  private static void appendList(StringBuilder json, List<?> list) {
    json.append('[');
    String separator = "";
    for (Object element : list) {
      json.append(separator);
      append(json, element);
      separator = ",";
    }
    json.append(']');
  }
}
