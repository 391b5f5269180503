package dev.vez.adapters.http.sqs;

import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParseException;
import com.google.gson.JsonParser;
import com.google.gson.JsonPrimitive;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * A request in either protocol, or an entry of a batch.
 *
 * @param parameters named and nested as in the JSON protocol
 */
record SqsRequest(JsonObject parameters) {

  /** Returns the parameters in a JSON body; none if the body is not an object. */
  static SqsRequest parse(String json) {
    try {
      return new SqsRequest(JsonParser.parseString(json).getAsJsonObject());
    } catch (JsonParseException | IllegalStateException other) {
      return new SqsRequest(new JsonObject());
    }
  }

  /**
   * Returns a parameter, or null if it is absent. The query protocol sends an empty list or map as
   * an empty string.
   *
   * @throws SqsError if it has another type
   */
  private <T extends JsonElement> @Nullable T get(String name, Class<T> type, String expected) {
    JsonElement value = parameters.get(name);
    if (value == null || value.isJsonNull() || value.equals(new JsonPrimitive(""))) {
      return null;
    }
    return as(name, value, type, expected);
  }

  private static <T extends JsonElement> T as(
      String name, JsonElement value, Class<T> type, String expected) {
    if (!type.isInstance(value)) {
      throw SqsError.invalid(name + " must be " + expected + ".");
    }
    return type.cast(value);
  }

  /** Returns a string; empty if it is absent. */
  String text(String name) {
    JsonPrimitive value = get(name, JsonPrimitive.class, "a string or a number");
    return value == null ? "" : value.getAsString();
  }

  /**
   * Returns a string.
   *
   * @throws SqsError if it is absent or empty
   */
  String required(String name) {
    String value = text(name);
    if (value.isEmpty()) {
      throw SqsError.of("MissingParameter", "The request must contain the parameter " + name + ".");
    }
    return value;
  }

  /**
   * Returns a whole number, or the default if it is absent.
   *
   * @throws SqsError if it is not in the range
   */
  int number(String name, int min, int max, int otherwise) {
    String value = text(name);
    if (value.isEmpty()) {
      return otherwise;
    }
    if (!isNumber(value, min, max)) {
      throw SqsError.invalid(
          "Invalid %s: must be a whole number from %d to %d.".formatted(name, min, max));
    }
    return Integer.parseInt(value);
  }

  static boolean isNumber(String text, int min, int max) {
    return text.matches("[0-9]{1,9}")
        && Integer.parseInt(text) >= min
        && Integer.parseInt(text) <= max;
  }

  /** Returns a map of strings; empty if it is absent. */
  Map<String, String> textsByName(String name) {
    SqsRequest map = new SqsRequest(map(name));
    return map.parameters.keySet().stream().collect(Collectors.toMap(key -> key, map::text));
  }

  /** Returns a map; empty if it is absent. */
  JsonObject map(String name) {
    JsonObject map = get(name, JsonObject.class, "a map");
    return map == null ? new JsonObject() : map;
  }

  /** Returns a list of strings; empty if it is absent. */
  List<String> texts(String name) {
    return elements(name).stream()
        .map(each -> as(name, each, JsonPrimitive.class, "a list of strings").getAsString())
        .toList();
  }

  /**
   * Returns the entries of a batch.
   *
   * @throws SqsError if there is none, or more than 10, or an ID is invalid or repeated
   */
  List<SqsRequest> entries() {
    List<SqsRequest> entries =
        elements("Entries").stream()
            .map(each -> new SqsRequest(as("Entries", each, JsonObject.class, "a list of maps")))
            .toList();
    if (entries.isEmpty()) {
      throw SqsError.prefixed(
          "EmptyBatchRequest", "The batch request doesn't contain any entries.");
    }
    if (entries.size() > 10) {
      throw SqsError.prefixed(
          "TooManyEntriesInBatchRequest", "A batch request can contain at most 10 entries.");
    }
    if (!entries.stream().allMatch(each -> each.text("Id").matches("[\\w-]{1,80}"))) {
      throw SqsError.prefixed(
          "InvalidBatchEntryId",
          "The Id of an entry must consist of 1 to 80 letters, digits, - and _.");
    }
    if (entries.stream().map(each -> each.text("Id")).distinct().count() < entries.size()) {
      throw SqsError.prefixed("BatchEntryIdsNotDistinct", "Two entries have the same Id.");
    }
    return entries;
  }

  /**
   * Returns the name of the queue in the queue's URL.
   *
   * @throws SqsError if there is no URL, or it has no name
   */
  String queue() {
    String name = required("QueueUrl").replaceFirst(".*/", "");
    if (name.isEmpty()) {
      throw SqsError.noQueue();
    }
    return name;
  }

  private List<JsonElement> elements(String name) {
    JsonArray list = get(name, JsonArray.class, "a list");
    return list == null ? List.of() : list.asList();
  }
}
