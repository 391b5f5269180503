package dev.vez.protos;

import static java.util.Objects.requireNonNull;

import com.google.protobuf.DescriptorProtos.DescriptorProto;
import com.google.protobuf.DescriptorProtos.EnumDescriptorProto;
import com.google.protobuf.DescriptorProtos.EnumValueDescriptorProto;
import com.google.protobuf.DescriptorProtos.FieldDescriptorProto;
import com.google.protobuf.DescriptorProtos.FileDescriptorProto;
import com.google.protobuf.DescriptorProtos.FileDescriptorSet;
import com.google.protobuf.DescriptorProtos.MethodDescriptorProto;
import com.google.protobuf.DescriptorProtos.ServiceDescriptorProto;
import com.google.protobuf.DescriptorProtos.SourceCodeInfo.Location;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Generates the API reference, with a page for each service: every method of the public protocol,
 * and every message, field and enum of {@code vez.v1}, with its comment.
 */
final class ApiReference {

  private static final String VEZ = "vez.v1";
  private static final List<String> PUBLIC_PACKAGES = List.of(VEZ, "fila.v1");

  private ApiReference() {}

  /** Returns the text of each page, by its file name. */
  static Map<String, String> of(FileDescriptorSet set) {
    List<FileDescriptorProto> files =
        set.getFileList().stream()
            .filter(file -> PUBLIC_PACKAGES.contains(file.getPackage()))
            // The compiler's order depends on the file system.
            .sorted(Comparator.comparing(FileDescriptorProto::getName).reversed())
            .toList();
    List<FileDescriptorProto> withTypes =
        files.stream().filter(file -> file.getPackage().equals(VEZ)).toList();
    Map<String, String> typePages = new HashMap<>();
    for (FileDescriptorProto file : withTypes) {
      Stream.concat(
              file.getMessageTypeList().stream()
                  .filter(message -> message.getFieldCount() > 0)
                  .map(DescriptorProto::getName),
              file.getEnumTypeList().stream().map(EnumDescriptorProto::getName))
          .forEach(name -> typePages.put("." + VEZ + "." + name, pageOf(file)));
    }

    Map<String, StringBuilder> pages = new TreeMap<>();
    for (FileDescriptorProto file : files) {
      for (int i = 0; i < file.getServiceCount(); i++) {
        new FilePage(file, typePages)
            .service(pages.computeIfAbsent(pageOf(file), name -> new StringBuilder()), i);
      }
    }
    for (FileDescriptorProto file : withTypes) {
      new FilePage(file, typePages).types(requireNonNull(pages.get(pageOf(file))));
    }
    Map<String, String> texts = new TreeMap<>();
    pages.forEach((name, page) -> texts.put(name, page.toString()));
    return texts;
  }

  /**
   * The types of a file without a service appear on the page of the service that uses them most.
   */
  private static String pageOf(FileDescriptorProto file) {
    return switch (file.getName()) {
      case "vez/v1/admin.proto", "vez/v1/settings.proto" -> "vez-admin.md";
      case "vez/v1/cluster.proto" -> "cluster-admin.md";
      case "fila/v1/service.proto" -> "fila-service.md";
      case "fila/v1/admin.proto" -> "fila-admin.md";
      default -> "vez-service.md";
    };
  }

  /** The part of the page for one proto file. */
  private static final class FilePage {

    /** A line that begins with status codes or reasons becomes a list item. */
    private static final Pattern CODES =
        Pattern.compile("^([A-Z][A-Z_]+(?:, [A-Z][A-Z_]+)*)(?:: | {2,})");

    private static final int MESSAGES = FileDescriptorProto.MESSAGE_TYPE_FIELD_NUMBER;
    private static final int SERVICES = FileDescriptorProto.SERVICE_FIELD_NUMBER;
    private static final int METHODS = ServiceDescriptorProto.METHOD_FIELD_NUMBER;
    private static final int FIELDS = DescriptorProto.FIELD_FIELD_NUMBER;
    private static final int ENUMS = FileDescriptorProto.ENUM_TYPE_FIELD_NUMBER;
    private static final int VALUES = EnumDescriptorProto.VALUE_FIELD_NUMBER;

    private final FileDescriptorProto file;
    private final Map<String, String> typePages;
    private final Map<List<Integer>, String> comments = new HashMap<>();

    FilePage(FileDescriptorProto file, Map<String, String> typePages) {
      this.file = file;
      this.typePages = typePages;
      for (Location location : file.getSourceCodeInfo().getLocationList()) {
        comments.put(
            location.getPathList(),
            (location.getLeadingComments() + location.getTrailingComments()).strip());
      }
    }

    void types(StringBuilder page) {
      page.append("\n## Types in ").append(file.getName()).append('\n');
      for (int i = 0; i < file.getMessageTypeCount(); i++) {
        message(page, i);
      }
      for (int i = 0; i < file.getEnumTypeCount(); i++) {
        enumeration(page, i);
      }
    }

    void service(StringBuilder page, int index) {
      ServiceDescriptorProto service = file.getService(index);
      page.append("# ").append(file.getPackage()).append('.').append(service.getName());
      page.append("\n\n").append(text(List.of(SERVICES, index))).append("\n\n");
      page.append("<!-- Generated by `mvn -pl protos test -Dvez.docs=write`. -->\n\n## Calls\n");
      for (int i = 0; i < service.getMethodCount(); i++) {
        MethodDescriptorProto method = service.getMethod(i);
        page.append("\n### ").append(method.getName()).append("\n\n");
        page.append(method.getClientStreaming() ? "stream of " : "");
        page.append(link(method.getInputType())).append(" → ");
        page.append(method.getServerStreaming() ? "stream of " : "");
        page.append(link(method.getOutputType())).append("\n\n");
        page.append(text(List.of(SERVICES, index, METHODS, i))).append('\n');
      }
    }

    private void message(StringBuilder page, int index) {
      DescriptorProto message = file.getMessageType(index);
      if (message.getFieldCount() == 0 && text(List.of(MESSAGES, index)).isEmpty()) {
        return;
      }
      heading(page, message.getName(), List.of(MESSAGES, index));
      if (message.getFieldCount() == 0) {
        page.append("\nNo fields.\n");
        return;
      }
      page.append("\n| field | number | type | meaning |\n|---|---|---|---|\n");
      for (int i = 0; i < message.getFieldCount(); i++) {
        FieldDescriptorProto field = message.getField(i);
        page.append("| `").append(field.getName()).append("` | ").append(field.getNumber());
        page.append(" | ").append(typeOf(message, field)).append(" | ");
        page.append(cell(List.of(MESSAGES, index, FIELDS, i))).append(" |\n");
      }
    }

    private void enumeration(StringBuilder page, int index) {
      EnumDescriptorProto type = file.getEnumType(index);
      heading(page, type.getName(), List.of(ENUMS, index));
      page.append("\n| value | number | meaning |\n|---|---|---|\n");
      for (int i = 0; i < type.getValueCount(); i++) {
        EnumValueDescriptorProto value = type.getValue(i);
        page.append("| `").append(value.getName()).append("` | ").append(value.getNumber());
        page.append(" | ").append(cell(List.of(ENUMS, index, VALUES, i))).append(" |\n");
      }
    }

    private void heading(StringBuilder page, String name, List<Integer> path) {
      page.append("\n### ").append(file.getPackage()).append('.').append(name).append('\n');
      String about = text(path);
      if (!about.isEmpty()) {
        page.append('\n').append(about).append('\n');
      }
    }

    /** Returns a comment as a table cell, which cannot contain lists. */
    private String cell(List<Integer> path) {
      return text(path).replaceFirst("^\\* ", "").replace("\n\n", "<br>").replace("\n", " ");
    }

    private String text(List<Integer> path) {
      return comments
          .getOrDefault(path, "")
          .lines()
          .map(String::strip)
          .reduce("", FilePage::joined)
          .strip();
    }

    /** Joins the lines of a paragraph. Keeps paragraphs and lists separate. */
    private static String joined(String before, String line) {
      if (line.isEmpty()) {
        return before + "\n\n";
      }
      String item = CODES.matcher(line).replaceFirst("* `$1`: ");
      return before.isEmpty() || before.endsWith("\n") ? before + item : before + "\n" + item;
    }

    private String typeOf(DescriptorProto message, FieldDescriptorProto field) {
      for (DescriptorProto nested : message.getNestedTypeList()) {
        if (nested.getOptions().getMapEntry()
            && field.getTypeName().endsWith("." + nested.getName())) {
          return "map of %s to %s"
              .formatted(scalar(nested.getField(0)), scalar(nested.getField(1)));
        }
      }
      boolean repeated = field.getLabel() == FieldDescriptorProto.Label.LABEL_REPEATED;
      return (repeated ? "repeated " : "") + scalar(field);
    }

    private String scalar(FieldDescriptorProto field) {
      String type = field.getTypeName();
      if (type.isEmpty()) {
        return field.getType().name().replace("TYPE_", "").toLowerCase(Locale.ROOT);
      }
      return link(type);
    }

    /** Empty messages and the types of other packages have no link. */
    private String link(String type) {
      String page = typePages.get(type);
      if (page == null) {
        return simple(type);
      }
      String anchor = type.replace(".", "").toLowerCase(Locale.ROOT);
      return "[%s](%s#%s)".formatted(simple(type), page.equals(pageOf(file)) ? "" : page, anchor);
    }

    /** Returns the type's name, without its package if that is a public one. */
    private static String simple(String type) {
      String name = type.startsWith(".") ? type.substring(1) : type;
      for (String known : PUBLIC_PACKAGES) {
        if (name.startsWith(known + ".")) {
          return name.substring(known.length() + 1);
        }
      }
      return name;
    }
  }
}
