package dev.vez.adapters.http.sqs;

import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import java.io.StringWriter;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Pattern;
import javax.xml.stream.XMLOutputFactory;
import javax.xml.stream.XMLStreamException;
import javax.xml.stream.XMLStreamWriter;
import org.eclipse.jetty.http.HttpFields;

/**
 * AWS Query, the older protocol: form-encoded parameters and XML responses. For example, {@code
 * MessageAttribute.1.Name=tenant} is the name of the first message attribute.
 *
 * @param operation what the client requests
 */
record QueryProtocol(String operation) implements SqsProtocol {

  private static final String NAMESPACE = "http://queue.amazonaws.com/doc/2012-11-05/";
  private static final String BATCH_ENTRY = "BatchRequestEntry";

  /** More than any valid request has. Any excess becomes part of the last field. */
  private static final int FIELDS_MAX = 1_000;

  private static final int LEVELS_MAX = 8;

  /** The only element of a list or map needs no number, as in {@code Attribute.Name}. */
  private static final Pattern UNNUMBERED =
      Pattern.compile("^(\\w*AttributeName|TagKey)$|^(Attribute|Tag)(?=\\.\\D)");

  /** Characters that XML cannot contain in any way, including halves of surrogate pairs. */
  static final Pattern NOT_IN_XML =
      Pattern.compile("[\\x00-\\x08\\x0B\\x0C\\x0E-\\x1F\\uFFFE\\uFFFF\\p{Cs}]");

  /**
   * Returns the fields of a form, sorted by their names.
   *
   * @throws SqsError if it cannot be decoded
   */
  static SortedMap<String, String> fields(String body) {
    SortedMap<String, String> fields = new TreeMap<>();
    for (String field : body.split("&", FIELDS_MAX)) {
      String[] parts = field.split("=", 2);
      fields.put(decode(parts[0]), parts.length == 1 ? "" : decode(parts[1]));
    }
    return fields;
  }

  private static String decode(String text) {
    try {
      return URLDecoder.decode(text, StandardCharsets.UTF_8);
    } catch (IllegalArgumentException invalid) {
      throw SqsError.of("MalformedQueryString", "The request is not a valid URL-encoded form.");
    }
  }

  @Override
  public String mediaType() {
    return "text/xml";
  }

  /**
   * Returns the parameters of a request.
   *
   * @param path path of the request, which may name the queue instead of a parameter
   * @throws SqsError if a list does not have the expected elements
   */
  static SqsRequest parameters(SortedMap<String, String> fields, String path) {
    JsonObject tree = new JsonObject();
    fields.forEach(
        (name, value) -> {
          String[] parts = UNNUMBERED.matcher(name).replaceFirst("$0.1").split("\\.", LEVELS_MAX);
          JsonObject parent = tree;
          for (int i = 0; i < parts.length - 1; i++) {
            if (!(parent.get(parts[i]) instanceof JsonObject)) {
              parent.add(parts[i], new JsonObject());
            }
            parent = parent.getAsJsonObject(parts[i]);
          }
          parent.addProperty(parts[parts.length - 1], value);
        });
    if (!tree.has("QueueUrl")) {
      tree.addProperty("QueueUrl", path);
    }
    try {
      return new SqsRequest(named(tree));
    } catch (IllegalStateException noObject) {
      throw SqsError.of("MalformedQueryString", "A list element is missing its fields.");
    }
  }

  /** Converts numbered elements to lists and maps, with the names of the JSON protocol. */
  private static JsonObject named(JsonObject tree) {
    JsonObject result = new JsonObject();
    for (Map.Entry<String, JsonElement> each : tree.entrySet()) {
      String name = each.getKey();
      if (!(each.getValue() instanceof JsonObject value)) {
        result.add(name, each.getValue());
      } else if (!value.keySet().stream().allMatch(key -> key.matches("[0-9]{1,4}"))) {
        result.add(name, named(value));
      } else if (name.endsWith(BATCH_ENTRY)) {
        JsonArray entries = new JsonArray();
        inOrder(value).forEach((_, entry) -> entries.add(named(entry.getAsJsonObject())));
        result.add("Entries", entries);
      } else if (value.asMap().values().stream().allMatch(JsonElement::isJsonPrimitive)) {
        JsonArray list = new JsonArray();
        inOrder(value).forEach((_, element) -> list.add(element));
        result.add(name + "s", list);
      } else {
        JsonObject map = new JsonObject();
        for (JsonElement element : value.asMap().values()) {
          SqsRequest pair = new SqsRequest(element.getAsJsonObject());
          map.add(
              pair.text("Name").isEmpty() ? pair.text("Key") : pair.text("Name"),
              pair.parameters().get("Value"));
        }
        result.add(name + "s", map);
      }
    }
    return result;
  }

  private static Map<Integer, JsonElement> inOrder(JsonObject numbered) {
    Map<Integer, JsonElement> elements = new TreeMap<>();
    numbered.asMap().forEach((number, element) -> elements.put(Integer.parseInt(number), element));
    return elements;
  }

  @Override
  public String write(JsonObject result) {
    return document(
        operation + "Response",
        xml -> {
          xml.writeStartElement(operation + "Result");
          writeFields(result, xml);
          xml.writeEndElement();
          xml.writeStartElement("ResponseMetadata");
          writeText("RequestId", "0", xml);
          xml.writeEndElement();
        });
  }

  @Override
  public String write(SqsError error, HttpFields.Mutable headers) {
    return document(
        "ErrorResponse",
        xml -> {
          xml.writeStartElement("Error");
          writeText("Type", error.isFaultOfClient() ? "Sender" : "Receiver", xml);
          writeText("Code", error.oldName(), xml);
          writeText("Message", error.text(), xml);
          xml.writeEndElement();
          writeText("RequestId", "0", xml);
        });
  }

  /** Writes the content of an element. */
  private interface Content {
    void write(XMLStreamWriter xml) throws XMLStreamException;
  }

  private static String document(String root, Content content) {
    StringWriter text = new StringWriter();
    try {
      XMLStreamWriter xml = XMLOutputFactory.newDefaultFactory().createXMLStreamWriter(text);
      xml.writeStartDocument();
      xml.writeStartElement(root);
      xml.writeDefaultNamespace(NAMESPACE);
      content.write(xml);
      xml.writeEndDocument();
    } catch (XMLStreamException impossible) {
      throw new IllegalStateException("Cannot write XML to a string", impossible);
    }
    return text.toString();
  }

  private void writeFields(JsonObject fields, XMLStreamWriter xml) throws XMLStreamException {
    for (Map.Entry<String, JsonElement> each : fields.entrySet()) {
      String name = elementName(each.getKey());
      switch (each.getValue()) {
        case JsonArray list -> {
          for (JsonElement element : list) {
            write(name, element, xml);
          }
        }
        case JsonObject map when !name.equals(each.getKey()) -> {
          for (Map.Entry<String, JsonElement> pair : map.entrySet()) {
            xml.writeStartElement(name);
            writeText(name.equals("Tag") ? "Key" : "Name", pair.getKey(), xml);
            write("Value", pair.getValue(), xml);
            xml.writeEndElement();
          }
        }
        case JsonElement value -> write(name, value, xml);
      }
    }
  }

  private void write(String name, JsonElement value, XMLStreamWriter xml)
      throws XMLStreamException {
    if (value instanceof JsonObject fields) {
      xml.writeStartElement(name);
      writeFields(fields, xml);
      xml.writeEndElement();
    } else {
      writeText(name, value.getAsString(), xml);
    }
  }

  private static void writeText(String name, String text, XMLStreamWriter xml)
      throws XMLStreamException {
    xml.writeStartElement(name);
    String[] parts = NOT_IN_XML.matcher(text).replaceAll("\uFFFD").split("\r", -1);
    xml.writeCharacters(parts[0]);
    for (int i = 1; i < parts.length; i++) {
      xml.writeEntityRef("#13"); // Parsers convert a plain carriage return to a line feed.
      xml.writeCharacters(parts[i]);
    }
    xml.writeEndElement();
  }

  /** Lists and maps have the name of a single element. */
  private String elementName(String jsonName) {
    return switch (jsonName) {
      case "Successful", "Results" -> operation + "ResultEntry";
      case "Failed" -> "BatchResultErrorEntry";
      case "queueUrls" -> "QueueUrl";
      case "Messages", "QueueUrls", "Attributes", "MessageAttributes", "Tags" ->
          jsonName.substring(0, jsonName.length() - 1);
      default -> jsonName;
    };
  }
}
