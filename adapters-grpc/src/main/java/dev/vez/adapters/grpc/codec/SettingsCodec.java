package dev.vez.adapters.grpc.codec;

import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.MapEntry;
import com.google.protobuf.Message;
import dev.vez.domain.config.Setting;
import dev.vez.domain.config.SettingType;
import dev.vez.domain.config.Settings;
import dev.vez.domain.config.SettingsChange;
import dev.vez.domain.config.Suggestions;
import dev.vez.domain.config.Target;
import dev.vez.domain.config.TextMap;
import dev.vez.domain.queue.stats.QueueCounts;
import dev.vez.domain.record.SharedLimitRecord;
import dev.vez.ports.api.ScriptStatus;
import dev.vez.ports.api.SettingsAdmin;
import dev.vez.ports.result.Rejection.InvalidArgument;
import dev.vez.ports.result.Result;
import dev.vez.protos.vez.v1.DeclareRequest;
import dev.vez.protos.vez.v1.DescribeQueuesResponse;
import dev.vez.protos.vez.v1.DescribeSettingsResponse;
import dev.vez.protos.vez.v1.ListSettingsResponse;
import dev.vez.protos.vez.v1.OverrideRequest;
import dev.vez.protos.vez.v1.QueueDescription;
import dev.vez.protos.vez.v1.QueueScript;
import dev.vez.protos.vez.v1.ScriptState;
import dev.vez.protos.vez.v1.SettingDescription;
import dev.vez.protos.vez.v1.SettingsView;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Converts the requests and responses for settings. It finds each field by the path of its {@link
 * Setting}, so a new setting needs no code here unless it is a map.
 */
public final class SettingsCodec {

  private static final double MICROS = SharedLimitRecord.MICROS;

  private SettingsCodec() {}

  public static Result<SettingsChange> change(DeclareRequest request) {
    SettingsChange.Mode mode =
        switch (request.getMode()) {
          case DECLARE_MODE_UNSPECIFIED ->
              request.hasSettings() ? SettingsChange.Mode.DECLARE : SettingsChange.Mode.ENSURE;
          case DECLARE_MODE_CREATE ->
              request.getTarget().hasTenant() || request.getTarget().getQueue().isEmpty()
                  ? null
                  : SettingsChange.Mode.ENSURE;
          case DECLARE_MODE_MERGE -> SettingsChange.Mode.MERGE;
          case UNRECOGNIZED -> null;
        };
    if (mode == null) {
      return invalid("mode", "Must be DECLARE_MODE_MERGE, or DECLARE_MODE_CREATE for a queue");
    }
    if (request.getClearCount() > 0 && mode != SettingsChange.Mode.MERGE) {
      return invalid("clear", "Requires the mode DECLARE_MODE_MERGE");
    }
    return change(request.getTarget(), mode, request.getSettings(), request.getClearList());
  }

  public static Result<SettingsChange> change(OverrideRequest request) {
    return change(
        request.getTarget(),
        SettingsChange.Mode.OVERRIDE,
        request.getSettings(),
        request.getClearList());
  }

  private static Result<SettingsChange> change(
      dev.vez.protos.vez.v1.Target target,
      SettingsChange.Mode mode,
      dev.vez.protos.vez.v1.Settings settings,
      List<String> clear) {
    Set<Setting> cleared = EnumSet.noneOf(Setting.class);
    List<String> entries = new ArrayList<>();
    for (String path : clear) {
      Setting setting = Setting.find(path);
      if (setting != null) {
        cleared.add(setting);
      } else if (mode == SettingsChange.Mode.MERGE
          && Setting.all().stream()
              .anyMatch(it -> it.isMap() && path.startsWith(it.path() + "."))) {
        entries.add(path);
      } else {
        return invalid("clear", "Unknown setting" + suggestion(path));
      }
    }
    return target(target)
        .map(
            it ->
                new SettingsChange(
                    it, mode, settings(settings), List.copyOf(cleared), "", "", entries));
  }

  private static String suggestion(String path) {
    List<String> paths = Setting.all().stream().map(Setting::path).toList();
    Optional<String> nearest =
        path.length() > 64 ? Optional.empty() : Suggestions.nearest(path, paths);
    return nearest
        .map(meant -> "; did you mean \"" + meant + "\"?")
        .orElse("; use a name such as paused or per_tenant.concurrency");
  }

  public static Result<Target> target(dev.vez.protos.vez.v1.Target target) {
    if (target.getQueue().isEmpty() == target.getLimit().isEmpty()) {
      return invalid("target", "Specify either a queue or a shared limit");
    }
    if (target.hasTenant() && (target.getTenant().isEmpty() || target.getQueue().isEmpty())) {
      return invalid("target.tenant", "Must not be empty, and requires a queue");
    }
    return Result.accepted(new Target(target.getQueue(), target.getTenant() + target.getLimit()));
  }

  private static <T> Result<T> invalid(String field, String problem) {
    return Result.rejected(new InvalidArgument(field, problem));
  }

  /** Returns the values that are set. Out-of-range values stay out of range. */
  public static Settings settings(dev.vez.protos.vez.v1.Settings message) {
    Settings settings = Settings.NONE;
    for (Setting setting : Setting.all()) {
      Object value = message;
      for (FieldDescriptor field : fieldsOf(setting)) {
        value = value instanceof Message part ? part.getAllFields().get(field) : null;
      }
      settings = value == null ? settings : settings.with(setting, fromWire(value));
    }
    return settings;
  }

  private static Object fromWire(Object value) {
    return switch (value) {
      case Integer unsigned -> Long.valueOf(Integer.toUnsignedLong(unsigned));
      case Long unsigned -> Long.valueOf(WireTypes.count(unsigned));
      case Double number -> Long.valueOf(micros(number));
      case List<?> entries when entries.getFirst() instanceof MapEntry -> {
        Map<String, String> texts = new HashMap<>();
        for (Object each : entries) {
          MapEntry<?, ?> entry = (MapEntry<?, ?>) each;
          texts.put((String) entry.getKey(), (String) entry.getValue());
        }
        yield new TextMap(texts);
      }
      case List<?> values -> values.stream().map(SettingsCodec::fromWire).toList();
      default -> value;
    };
  }

  /** Converts a decimal. Returns -1 unless it is 0 or at least one millionth, so also for NaN. */
  public static long micros(double number) {
    return number == 0 || number >= 1 / MICROS ? Math.round(number * MICROS) : -1;
  }

  /** Converts a target. */
  public static dev.vez.protos.vez.v1.Target toWire(Target target) {
    var message = dev.vez.protos.vez.v1.Target.newBuilder().setQueue(target.queue());
    return switch (target.kind()) {
      case QUEUE -> message.build();
      case TENANT -> message.setTenant(target.key()).build();
      case LIMIT -> message.setLimit(target.key()).build();
    };
  }

  /** Converts values that are in range. */
  public static dev.vez.protos.vez.v1.Settings toWire(Settings settings) {
    dev.vez.protos.vez.v1.Settings.Builder message = dev.vez.protos.vez.v1.Settings.newBuilder();
    message
        .putAllTags(settings.map(Setting.TAGS))
        .putAllAttributes(settings.map(Setting.ATTRIBUTES));
    for (Setting setting : settings.only(each -> !each.isMap()).present()) {
      List<FieldDescriptor> fields = fieldsOf(setting);
      Message.Builder part =
          fields.size() == 1 ? message : message.getFieldBuilder(fields.getFirst());
      Object value =
          switch (fields.getLast().getJavaType()) {
            case INT -> Integer.valueOf((int) settings.number(setting));
            case DOUBLE -> Double.valueOf(settings.number(setting) / MICROS);
            default -> settings.value(setting);
          };
      part.setField(fields.getLast(), value);
    }
    return message.build();
  }

  /** Returns a setting's field, preceded by the field of its enclosing message, if any. */
  static List<FieldDescriptor> fieldsOf(Setting setting) {
    Descriptor all = dev.vez.protos.vez.v1.Settings.getDescriptor();
    String[] names = setting.path().split("\\.", 2);
    FieldDescriptor first = all.findFieldByName(names[0]);
    return names.length == 1
        ? List.of(first)
        : List.of(first, first.getMessageType().findFieldByName(names[1]));
  }

  public static SettingsView view(SettingsAdmin.View view) {
    return SettingsView.newBuilder()
        .setTarget(toWire(view.target()))
        .setDeclared(toWire(view.declared()))
        .setOverridden(toWire(view.overridden()))
        .setEffective(toWire(view.effective()))
        .addAllHidden(view.hidden().stream().map(Setting::path).toList())
        .addAllScripts(view.scripts().stream().map(SettingsCodec::script).toList())
        .build();
  }

  private static QueueScript script(ScriptStatus script) {
    return QueueScript.newBuilder()
        .setFunction(script.function())
        .setState(
            switch (script.state()) {
              case ACTIVE -> ScriptState.SCRIPT_STATE_ACTIVE;
              case BROKEN -> ScriptState.SCRIPT_STATE_BROKEN;
              case OFF -> ScriptState.SCRIPT_STATE_OFF;
            })
        .setReason(StatusText.of(script.reason()))
        .build();
  }

  public static ListSettingsResponse page(SettingsAdmin.Page page) {
    return ListSettingsResponse.newBuilder()
        .addAllTargets(page.targets().stream().map(SettingsCodec::view).toList())
        .setNextPageToken(page.nextPageToken())
        .build();
  }

  public static DescribeQueuesResponse descriptions(List<SettingsAdmin.Description> queues) {
    DescribeQueuesResponse.Builder response = DescribeQueuesResponse.newBuilder();
    for (SettingsAdmin.Description queue : queues) {
      QueueDescription.Builder description =
          response
              .addQueuesBuilder()
              .setName(queue.name())
              .setDeadLetterQueue(queue.deadLetterQueue());
      if (!queue.settings().isEmpty()) {
        description.setSettings(toWire(queue.settings()));
      }
      QueueCounts counts = queue.counts();
      if (counts != null) {
        description
            .setPending(counts.pending())
            .setRunning(counts.leased())
            .setScheduled(counts.delayed() - counts.kinds().retrying())
            .setRetrying(counts.kinds().retrying());
      }
    }
    return response.build();
  }

  /** Returns the table of settings. */
  public static DescribeSettingsResponse table() {
    DescribeSettingsResponse.Builder table = DescribeSettingsResponse.newBuilder();
    for (Setting setting : Setting.all()) {
      SettingType type = setting.type();
      Object defaultValue = setting.defaultValue();
      table.addSettings(
          SettingDescription.newBuilder()
              .setName(setting.path())
              .addAllTargets(setting.targets().stream().map(SettingsCodec::lowerCase).toList())
              .setType(lowerCase(type.kind()))
              .setExpected(type.expected())
              .addAllChoices(type.choices())
              .setDefaultValue(defaultValue == null ? "" : type.format(defaultValue))
              .setHelp(setting.help())
              .setRequiresGlobalAdmin(setting.requiresGlobalAdmin()));
    }
    return table.build();
  }

  private static String lowerCase(Enum<?> constant) {
    return constant.name().toLowerCase(Locale.ROOT);
  }
}
