package dev.vez.app.cli.settings;

import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import dev.vez.domain.config.Setting;
import dev.vez.domain.config.SettingType;
import dev.vez.domain.record.TokenBucketRecord;
import dev.vez.protos.vez.v1.Settings;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Converts between the protobuf message {@link Settings} and values by {@link Setting}. A value is
 * a Long, Double, Boolean, String or List of strings; durations are in milliseconds.
 */
public final class SettingValues {

  private SettingValues() {}

  /** Returns the values that are set, in the order of the table. */
  public static Map<Setting, Object> of(Settings settings) {
    Map<Setting, Object> values = new EnumMap<>(Setting.class);
    for (Setting setting : Setting.all()) {
      Object value = get(settings, setting.path());
      if (value != null) {
        values.put(setting, value);
      }
    }
    return values;
  }

  /** Returns the message for values without a {@link #problem}. */
  public static Settings toMessage(Map<Setting, Object> values) {
    Settings.Builder settings = Settings.newBuilder();
    values.forEach((setting, value) -> set(settings, setting.path(), value));
    return settings.build();
  }

  /** Returns why a value is out of range, or null. */
  public static @Nullable String problem(Setting setting, Object value) {
    SettingType type = setting.type();
    if (value instanceof Double decimal) {
      double micros = decimal * TokenBucketRecord.MICROS;
      return micros == 0 || micros >= 1
          ? type.problem(Math.round(micros))
          : "Expected " + type.expected();
    }
    return type.problem(value);
  }

  private static @Nullable Object get(Message message, String path) {
    String[] names = path.split("\\.", 2);
    FieldDescriptor field = message.getDescriptorForType().findFieldByName(names[0]);
    if (field.isRepeated() ? message.getRepeatedFieldCount(field) == 0 : !message.hasField(field)) {
      return null;
    }
    return switch (message.getField(field)) {
      case Message inner -> get(inner, names[1]);
      case Integer number -> Integer.toUnsignedLong(number);
      case List<?> list -> List.copyOf(list);
      case Object value -> value;
    };
  }

  private static void set(Message.Builder message, String path, Object value) {
    String[] names = path.split("\\.", 2);
    FieldDescriptor field = message.getDescriptorForType().findFieldByName(names[0]);
    switch (field.getJavaType()) {
      case MESSAGE -> set(message.getFieldBuilder(field), names[1], value);
      case INT -> message.setField(field, ((Long) value).intValue());
      default -> message.setField(field, value);
    }
  }
}
