package dev.vez.adapters.http.api;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParseException;
import com.google.gson.JsonParser;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import com.google.protobuf.util.JsonFormat;
import java.util.List;
import java.util.Map;

/** Finds the field that protobuf's JSON parser rejected, since its errors omit the name. */
final class InvalidField {

  private InvalidField() {}

  /** Returns a path such as {@code settings.max_attempts}; empty if no single field is at fault. */
  static String in(String json, Message type) {
    try {
      return in(JsonParser.parseString(json), type);
    } catch (JsonParseException _) {
      return "";
    }
  }

  private static String in(JsonElement json, Message type) {
    if (!(json instanceof JsonObject object)) {
      return "";
    }
    for (Map.Entry<String, JsonElement> member : object.entrySet()) {
      for (FieldDescriptor field : type.getDescriptorForType().getFields()) {
        if (List.of(field.getName(), field.getJsonName()).contains(member.getKey())
            && !isValid(member.getValue(), field, type)) {
          return field.getName() + within(member.getValue(), field, type);
        }
      }
    }
    return "";
  }

  private static String within(JsonElement value, FieldDescriptor field, Message type) {
    if (field.getJavaType() != FieldDescriptor.JavaType.MESSAGE || field.isMapField()) {
      return "";
    }
    Message inner = type.newBuilderForType().newBuilderForField(field).getDefaultInstanceForType();
    return (value.isJsonArray() ? value.getAsJsonArray().asList() : List.of(value))
        .stream()
            .map(each -> in(each, inner))
            .filter(path -> !path.isEmpty())
            .findFirst()
            .map(path -> "." + path)
            .orElse("");
  }

  private static boolean isValid(JsonElement value, FieldDescriptor field, Message type) {
    JsonObject alone = new JsonObject();
    alone.add(field.getName(), value);
    try {
      JsonFormat.parser().merge(alone.toString(), type.newBuilderForType());
      return true;
    } catch (InvalidProtocolBufferException _) {
      return false;
    }
  }
}
