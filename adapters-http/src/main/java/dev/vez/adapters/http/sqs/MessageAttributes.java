package dev.vez.adapters.http.sqs;

import com.google.gson.JsonObject;
import com.google.gson.JsonPrimitive;
import dev.vez.ports.delivery.BrokerHeaders;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Base64;
import java.util.HexFormat;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * SQS message attributes. Each is stored as a header of the same name, so that scripts and other
 * consumers can read it. Another header lists the types of all attributes that are not plain
 * strings. SDKs check the digests of attributes and bodies.
 */
final class MessageAttributes {

  /** Prefix of the headers in which this endpoint stores everything except attributes. */
  static final String OWN_PREFIX = "sqs.";

  private static final String TYPES = OWN_PREFIX + "types";
  private static final String TEXT = "String";
  private static final String BINARY = "Binary";
  private static final Pattern TYPE = Pattern.compile("(String|Number|Binary)(\\..+)?");

  private static final Pattern NAME =
      Pattern.compile("(?i)(?!aws\\.|amazon\\.|\\.|.*\\.\\.)[\\w.-]{1,256}(?<!\\.)");
  private static final Pattern NUMBER =
      Pattern.compile("[+-]?(\\d++\\.?\\d*+|\\.\\d++)([eE][+-]?\\d++)?");

  private MessageAttributes() {}

  private static boolean isReserved(String name) {
    return name.startsWith(OWN_PREFIX) || BrokerHeaders.contains(name);
  }

  /**
   * Adds attributes to the headers of a message.
   *
   * @throws SqsError if one has no value, an unknown type, an invalid character, or a reserved name
   */
  static void addTo(Map<String, String> headers, JsonObject attributes) {
    JsonObject types = new JsonObject();
    for (String name : attributes.keySet()) {
      if (isReserved(name)) {
        throw SqsError.invalid("The name of the message attribute " + name + " is reserved.");
      }
      if (!NAME.matcher(name).matches()) {
        throw SqsError.invalid(
            "Invalid message attribute name. Use up to 256 letters, digits, hyphens, underscores and"
                + " single dots between them, without the prefix AWS. or Amazon.");
      }
      SqsRequest value = new SqsRequest(new SqsRequest(attributes).map(name));
      String type = value.required("DataType");
      String text = value.text(isBinary(type) ? "BinaryValue" : "StringValue");
      if (text.isEmpty() || !TYPE.matcher(type).matches()) {
        throw SqsError.invalid(
            "A non-empty String, Number or Binary value is required for the message attribute "
                + name);
      }
      if (QueryProtocol.NOT_IN_XML.matcher(name + " " + type + " " + text).find()) {
        throw SqsError.invalid("MessageAttributes must use only XML 1.0 characters.");
      }
      if (type.startsWith("Number") && !NUMBER.matcher(text).matches()) {
        throw SqsError.invalid("The value of the message attribute " + name + " is not a number.");
      }
      if (!value.text(isBinary(type) ? "StringValue" : "BinaryValue").isEmpty()
          || !value.texts("StringListValues").isEmpty()
          || !value.texts("BinaryListValues").isEmpty()) {
        throw SqsError.invalid("The message attribute " + name + " must have exactly one value.");
      }
      headers.put(name, text);
      if (!type.equals(TEXT)) {
        types.addProperty(name, type);
      }
    }
    if (!types.isEmpty()) {
      headers.put(TYPES, types.toString());
    }
  }

  /** Returns the attributes of a message. Another producer may have sent any headers. */
  static JsonObject of(Map<String, String> headers) {
    JsonObject types = SqsRequest.parse(headers.getOrDefault(TYPES, "")).parameters();
    JsonObject attributes = new JsonObject();
    new TreeMap<>(headers)
        .forEach(
            (name, value) -> {
              if (!isReserved(name)) {
                String type = types.get(name) instanceof JsonPrimitive it ? it.getAsString() : "";
                if (!TYPE.matcher(type).matches() || (isBinary(type) && decode(value) == null)) {
                  type = TEXT;
                }
                JsonObject attribute = new JsonObject();
                attribute.addProperty(isBinary(type) ? "BinaryValue" : "StringValue", value);
                attribute.addProperty("DataType", type);
                attributes.add(name, attribute);
              }
            });
    return attributes;
  }

  private static boolean isBinary(String type) {
    return type.startsWith(BINARY);
  }

  /** Returns the value of a binary attribute, or null if it is not in Base64. */
  private static byte @Nullable [] decode(String value) {
    try {
      return Base64.getDecoder().decode(value);
    } catch (IllegalArgumentException other) {
      return null;
    }
  }

  /**
   * Returns the bytes of the names, types and values of attributes. An invalid value counts as
   * empty, so that it fails only its own entry of a batch.
   */
  static long size(JsonObject attributes) {
    long bytes = 0;
    for (String name : attributes.keySet()) {
      SqsRequest attribute = new SqsRequest(new SqsRequest(attributes).map(name));
      byte[] value = value(attribute);
      bytes += size(name) + size(attribute.text("DataType")) + (value == null ? 0 : value.length);
    }
    return bytes;
  }

  static long size(String text) {
    return text.getBytes(StandardCharsets.UTF_8).length;
  }

  /** Returns the value of an attribute, or null if it is binary and not in Base64. */
  private static byte @Nullable [] value(SqsRequest attribute) {
    return isBinary(attribute.text("DataType"))
        ? decode(attribute.text("BinaryValue"))
        : attribute.text("StringValue").getBytes(StandardCharsets.UTF_8);
  }

  /** Returns the digest of a message body. */
  static String md5(String body) {
    return HexFormat.of().formatHex(digest("MD5").digest(body.getBytes(StandardCharsets.UTF_8)));
  }

  /** Returns the deduplication ID of a message body. */
  static String sha256(String body) {
    return HexFormat.of()
        .formatHex(digest("SHA-256").digest(body.getBytes(StandardCharsets.UTF_8)));
  }

  /** Adds the digest of attributes to a response, unless there are none. */
  static void addMd5(JsonObject response, String name, JsonObject attributes) {
    if (!attributes.isEmpty()) {
      response.addProperty(name, md5(attributes));
    }
  }

  /**
   * Returns the digest of attributes: of names, types and values in the order of the names, each
   * after its length.
   */
  private static String md5(JsonObject attributes) {
    MessageDigest digest = digest("MD5");
    for (String name : new TreeSet<>(attributes.keySet())) {
      SqsRequest attribute = new SqsRequest(new SqsRequest(attributes).map(name));
      String type = attribute.text("DataType");
      update(digest, name.getBytes(StandardCharsets.UTF_8));
      update(digest, type.getBytes(StandardCharsets.UTF_8));
      digest.update((byte) (isBinary(type) ? 2 : 1));
      byte[] value = value(attribute);
      if (value == null) {
        throw SqsError.invalid("Invalid Base64 in the value of the message attribute " + name);
      }
      update(digest, value);
    }
    return HexFormat.of().formatHex(digest.digest());
  }

  private static void update(MessageDigest digest, byte[] value) {
    digest.update(ByteBuffer.allocate(Integer.BYTES).putInt(value.length).flip());
    digest.update(value);
  }

  private static MessageDigest digest(String algorithm) {
    try {
      return MessageDigest.getInstance(algorithm);
    } catch (NoSuchAlgorithmException impossible) {
      throw new IllegalStateException("This JDK does not support " + algorithm, impossible);
    }
  }
}
