package dev.vez.client;

import java.lang.reflect.RecordComponent;
import java.util.Arrays;
import java.util.Collection;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Decodes and validates JSON payloads. Errors name fields, but never contain their values. */
final class Payloads {

  private Payloads() {}

  /** See {@link Job#json}. */
  static <T> T decode(byte[] json, Class<T> type, JsonCodec codec) {
    try {
      T value = codec.decode(json, type);
      if (value == null) {
        throw invalid(type, "it is null");
      }
      if (type.isAnnotationPresent(JobType.class)) {
        checkRequired(value);
      }
      return value;
    } catch (UnsupportedOperationException | Permanent known) {
      throw known;
    } catch (Exception e) {
      String kind = e.getClass().getSimpleName();
      if (kind.equals("InvalidDefinitionException")) { // Jackson cannot decode this class at all.
        throw new UnsupportedOperationException(e.getMessage(), e);
      }
      // The exception quotes the payload, so only the field from Jackson's reference chain is kept.
      Matcher field =
          Pattern.compile(Pattern.quote(type.getName()) + "\\[\"(\\w+)\"]")
              .matcher(String.valueOf(e.getMessage()));
      throw invalid(type, field.find() ? kind + " in field " + field.group(1) : kind);
    }
  }

  private static void checkRequired(@Nullable Object value) throws ReflectiveOperationException {
    if (value instanceof Map<?, ?> map) {
      checkRequired(map.values());
    } else if (value instanceof Optional<?> optional) {
      checkRequired(optional.orElse(null));
    } else if (value instanceof Object[] array) {
      checkRequired(Arrays.asList(array));
    } else if (value instanceof Collection<?> elements) {
      for (Object each : elements) {
        checkRequired(each);
      }
    } else if (value instanceof Record) {
      for (RecordComponent each : value.getClass().getRecordComponents()) {
        if (each.getAccessor().trySetAccessible()) {
          Object part = each.getAccessor().invoke(value);
          if (part == null && !isOptional(each)) {
            throw invalid(
                value.getClass(),
                "field "
                    + each.getName()
                    + " is missing or null. If it is optional, annotate it with JSpecify's @Nullable");
          }
          checkRequired(part);
        }
      }
    }
  }

  private static boolean isOptional(RecordComponent component) {
    return component.getType() == Optional.class
        || Stream.of(component.getAnnotatedType(), component.getAccessor())
            .flatMap(each -> Arrays.stream(each.getAnnotations()))
            .anyMatch(each -> each.annotationType().getSimpleName().equals("Nullable"));
  }

  private static Permanent invalid(Class<?> type, String problem) {
    return new Permanent("cannot decode the payload as " + type.getName() + ": " + problem);
  }
}
