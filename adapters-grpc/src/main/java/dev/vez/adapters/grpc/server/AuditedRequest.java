package dev.vez.adapters.grpc.server;

import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import dev.vez.adapters.grpc.codec.SettingsCodec;
import dev.vez.adapters.grpc.codec.StatusText;
import dev.vez.domain.config.Setting;
import dev.vez.domain.hash.Sha256;
import dev.vez.domain.id.MessageId;
import dev.vez.protos.fila.v1.AclPermission;
import dev.vez.protos.vez.v1.CreateApiKeyResponse;
import dev.vez.protos.vez.v1.Permission;
import dev.vez.protos.vez.v1.Settings;
import dev.vez.protos.vez.v1.Target;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

/**
 * The audit log's description of a request.
 *
 * @param target the request's first field, such as the name of a queue
 * @param detail its other fields, without secrets and scripts
 */
record AuditedRequest(String target, List<String> detail) {

  /** Detail of a call that shows payloads. */
  static final String WITH_PAYLOADS = "payloads: true";

  /** Before the request has arrived. */
  static final AuditedRequest NONE = new AuditedRequest("", List.of());

  static AuditedRequest of(Message request) {
    if (request instanceof Target target) {
      return new AuditedRequest(nameOf(target), List.of());
    }
    FieldDescriptor first = request.getDescriptorForType().findFieldByNumber(1);
    return new AuditedRequest(
        first == null ? "" : nameOf(request.getField(first)),
        request.getAllFields().entrySet().stream()
            .filter(field -> field.getKey() != first)
            .flatMap(AuditedRequest::describe)
            .toList());
  }

  private static String nameOf(Object target) {
    if (!(target instanceof Target it)) {
      return target.toString();
    }
    String limit = it.getLimit().isEmpty() ? "" : "limit " + it.getLimit();
    return it.getQueue() + (it.hasTenant() ? "/" + it.getTenant() : "") + limit;
  }

  private static Stream<String> describe(Map.Entry<FieldDescriptor, Object> field) {
    String name = field.getKey().getName();
    return switch (field.getValue()) {
      case Permission permission -> Stream.of(permission.getKind() + ":" + permission.getPattern());
      case AclPermission permission ->
          Stream.of(permission.getKind() + ":" + permission.getPattern());
      case Settings settings -> describe(SettingsCodec.settings(settings));
      case Message part ->
          part.getAllFields().entrySet().stream().flatMap(AuditedRequest::describe);
      case List<?> schedules when name.equals("schedules") ->
          Stream.of("schedules: " + schedules.size());
      case List<?> several ->
          several.stream().flatMap(each -> describe(Map.entry(field.getKey(), each)));
      case String script when name.endsWith("_script") -> Stream.of(name + ": " + hash(script));
      case String _ when name.equals("tenant") -> Stream.of("one tenant");
      case String _ when name.equals("lane") -> Stream.of("one lane");
      case String _ when name.equals("error") -> Stream.of("one error");
      case String id when name.equals("message_id") ->
          MessageId.parse(id).map(valid -> name + ": " + valid).stream();
      case String place when name.equals("place") ->
          MessageId.parse(place.split("\\.", 2)[0]).map(valid -> "message_id: " + valid).stream();
      case String path when name.equals("clear") && Setting.find(path) != null ->
          Stream.of("clear: " + path);
      case String names when Set.of("queues", "limits", "group").contains(name) ->
          Stream.of(name + ": " + StatusText.of(names));
      // It may be a secret.
      case String _ -> Stream.empty();
      case Object value -> Stream.of(name + ": " + value);
    };
  }

  private static Stream<String> describe(dev.vez.domain.config.Settings settings) {
    return settings.present().stream()
        .map(setting -> setting.path() + ": " + text(setting, settings.value(setting)));
  }

  private static String text(Setting setting, Object value) {
    if (setting.isScript()) {
      return hash((String) value);
    }
    return setting.type().problem(value) == null ? setting.type().format(value) : "invalid";
  }

  /** Identifies a script without showing it. */
  private static String hash(String script) {
    byte[] bytes = script.getBytes(StandardCharsets.UTF_8);
    return script.isEmpty()
        ? "removed"
        : bytes.length + " bytes, SHA-256 " + HexFormat.of().formatHex(Sha256.of(bytes));
  }

  /** Adds what is only known from the response: the ID of a new API key. */
  AuditedRequest with(Object response) {
    return switch (response) {
      case CreateApiKeyResponse created -> withDetail("key ID: " + created.getKeyId());
      case dev.vez.protos.fila.v1.CreateApiKeyResponse created ->
          withDetail("key ID: " + created.getKeyId());
      default -> this;
    };
  }

  /** Adds a detail. */
  AuditedRequest withDetail(String more) {
    return new AuditedRequest(target, Stream.concat(detail.stream(), Stream.of(more)).toList());
  }
}
