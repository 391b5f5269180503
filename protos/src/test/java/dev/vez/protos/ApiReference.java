package dev.vez.protos;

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
import java.util.regex.Pattern;

/**
 * Generates the API reference: every service and method of the public protocol, and every message,
 * field and enum of {@code vez.v1}, with its comment.
 */
final class ApiReference {

  private static final String VEZ = "vez.v1";
  private static final List<String> PUBLIC_PACKAGES = List.of(VEZ, "fila.v1");

  private final StringBuilder page = new StringBuilder();

  private ApiReference() {}

  static String of(FileDescriptorSet files) {
    ApiReference reference = new ApiReference();
    reference.page.append(
        """
        # API reference

        The calls and non-empty messages of the gRPC API `vez.v1`, followed by the calls of `fila.v1`. For the messages of `fila.v1`, see its [protocol files](../../protos/src/main/protobuf/fila/v1).
        `mvn -pl protos test -Dvez.docs=write` generates this page from the comments of the [protocol](../../protos/src/main/protobuf).
        One port serves all services, together with gRPC health checking and server reflection.

        Each error contains a reason that programs can read. [vez.v1.ErrorReason](#vezv1errorreason) lists the reasons and says when to retry.
        """);
    for (String name : PUBLIC_PACKAGES) {
      List<FileDescriptorProto> ofPackage =
          files.getFileList().stream()
              .filter(file -> file.getPackage().equals(name))
              // The compiler's order depends on the file system. This one puts service.proto before
              // admin.proto.
              .sorted(Comparator.comparing(FileDescriptorProto::getName).reversed())
              .toList();
      ofPackage.forEach(file -> new FilePage(file).appendTo(reference.page, true));
      if (name.equals(VEZ)) {
        ofPackage.forEach(file -> new FilePage(file).appendTo(reference.page, false));
      }
    }
    return reference.page.toString();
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
    private final Map<List<Integer>, String> comments = new HashMap<>();

    FilePage(FileDescriptorProto file) {
      this.file = file;
      for (Location location : file.getSourceCodeInfo().getLocationList()) {
        comments.put(
            location.getPathList(),
            (location.getLeadingComments() + location.getTrailingComments()).strip());
      }
    }

    void appendTo(StringBuilder page, boolean services) {
      if (services) {
        for (int i = 0; i < file.getServiceCount(); i++) {
          service(page, i);
        }
      } else {
        for (int i = 0; i < file.getMessageTypeCount(); i++) {
          message(page, i);
        }
        for (int i = 0; i < file.getEnumTypeCount(); i++) {
          enumeration(page, i);
        }
      }
    }

    private void service(StringBuilder page, int index) {
      ServiceDescriptorProto service = file.getService(index);
      page.append("\n## ").append(file.getPackage()).append('.').append(service.getName());
      page.append("\n\n").append(text(List.of(SERVICES, index))).append('\n');
      for (int i = 0; i < service.getMethodCount(); i++) {
        MethodDescriptorProto method = service.getMethod(i);
        page.append("\n### ").append(method.getName()).append("\n\n`");
        page.append(method.getClientStreaming() ? "stream " : "")
            .append(simple(method.getInputType()));
        page.append("` to `");
        page.append(method.getServerStreaming() ? "stream " : "");
        page.append(simple(method.getOutputType())).append("`\n\n");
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
      page.append("\n## ").append(file.getPackage()).append('.').append(name).append('\n');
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

    private static String typeOf(DescriptorProto message, FieldDescriptorProto field) {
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

    private static String scalar(FieldDescriptorProto field) {
      String type = field.getTypeName();
      if (type.isEmpty()) {
        return field.getType().name().replace("TYPE_", "").toLowerCase(Locale.ROOT);
      }
      String name = simple(type);
      // Types of other packages keep their full name, and have no section here.
      return name.contains(".")
          ? name
          : "[%s](#%s)".formatted(name, type.replace(".", "").toLowerCase(Locale.ROOT));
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
