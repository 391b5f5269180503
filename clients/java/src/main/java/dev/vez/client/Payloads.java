package dev.vez.client;

import com.google.protobuf.ByteString;
import dev.vez.client.internal.Arguments;
import dev.vez.client.internal.Coercions;
import dev.vez.client.internal.Inexact;
import dev.vez.client.internal.RoundTrip;
import java.lang.reflect.AnnotatedArrayType;
import java.lang.reflect.AnnotatedElement;
import java.lang.reflect.AnnotatedParameterizedType;
import java.lang.reflect.AnnotatedType;
import java.lang.reflect.RecordComponent;
import java.time.Duration;
import java.util.Arrays;
import java.util.Collection;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** Encodes, decodes and validates payloads and other JSON values. */
final class Payloads {

  private Payloads() {}

  /** Returns the job type of a class if it has a valid one. */
  static JobType jobType(Class<?> payload) {
    JobType type = payload.getAnnotation(JobType.class);
    if (type == null) {
      throw new IllegalArgumentException(
          payload.getName()
              + " has no @JobType. Annotate the class, or use Message.of(queue, payload) and an untyped handler");
    }
    Arguments.typeName(type.name());
    Arguments.count("maxAttempts", type.maxAttempts());
    Arguments.count("timeoutSeconds", type.timeoutSeconds());
    if (type.retryDelaysSeconds().length > 0) {
      Arguments.retryDelays(
          "retryDelaysSeconds",
          IntStream.of(type.retryDelaysSeconds()).mapToObj(Duration::ofSeconds).toList());
    }
    return type;
  }

  /** Returns a value as JSON. */
  static ByteString encode(String name, Object value, JsonCodec codec) {
    String type = Objects.requireNonNull(value, name).getClass().getName();
    try {
      return ByteString.copyFrom(codec.encode(value));
    } catch (Exception e) {
      throw new IllegalArgumentException(
          name + ": cannot encode a " + type + " as JSON: " + e.getMessage(), e);
    }
  }

  /** Returns a value as JSON of limited size. */
  static ByteString encode(String name, Object value, JsonCodec codec, int bytesMax) {
    ByteString json = encode(name, value, codec);
    if (json.size() > bytesMax) {
      throw new IllegalArgumentException(
          "%s must be at most %d bytes of JSON, but is %d".formatted(name, bytesMax, json.size()));
    }
    return json;
  }

  /** Decodes a progress or a result, which may be absent. */
  static <T> Optional<T> decodeOptional(
      String name, ByteString json, Class<T> type, JsonCodec codec) {
    try {
      return Optional.ofNullable(json.isEmpty() ? null : exactly(json.toByteArray(), type, codec));
    } catch (Exception e) {
      throw new IllegalArgumentException(
          "cannot decode the " + name + " as " + type.getName() + ": " + e.getMessage(), e);
    }
  }

  /** Rejects a typed payload unless a handler would get the same values from its JSON. */
  static void checkRoundTrip(Object payload, ByteString json, JsonCodec codec) {
    try {
      RoundTrip.check(payload, decode(json.toByteArray(), payload.getClass(), codec));
    } catch (Decline | Inexact e) {
      throw new IllegalArgumentException("Invalid payload: " + e.getMessage(), e);
    }
  }

  /** Decodes a value, and throws {@link Inexact} if the codec has converted a part of it. */
  private static <T> @Nullable T exactly(byte[] json, Class<T> type, JsonCodec codec)
      throws Exception {
    T value;
    try {
      value = codec.decode(json, type);
    } catch (Exception e) {
      Coercions.checkKeys(json);
      throw e;
    }
    if (value != null) {
      byte[] echo;
      try {
        echo = codec.encode(value);
      } catch (Exception onlyDecodable) {
        return value;
      }
      Coercions.check(json, echo, value, type.isAnnotationPresent(JobType.class));
    }
    return value;
  }

  /** See {@link Job#json}. Errors name fields, but never contain their values. */
  static <T> T decode(byte[] json, Class<T> type, JsonCodec codec) {
    try {
      T value = exactly(json, type, codec);
      if (value == null) {
        throw invalid(type, "it is null");
      }
      if (type.isAnnotationPresent(JobType.class)) {
        checkRequired(value);
      }
      return value;
    } catch (Decline known) {
      throw known;
    } catch (Inexact e) {
      throw invalid(type, String.valueOf(e.getMessage()));
    } catch (Exception e) {
      String kind = e.getClass().getSimpleName();
      // The program has no codec, or Jackson cannot decode this class at all.
      if (e instanceof UnsupportedOperationException || kind.equals("InvalidDefinitionException")) {
        throw invalid(type, String.valueOf(e.getMessage()));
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
          if (hasNullElement(part, each.getAnnotatedType())) {
            throw invalid(
                value.getClass(),
                "field "
                    + each.getName()
                    + " contains null. To allow that, annotate its element type with @Nullable");
          }
          checkRequired(part);
        }
      }
    }
  }

  private static boolean hasNullElement(@Nullable Object value, AnnotatedType type) {
    if (value instanceof Object[] array && type instanceof AnnotatedArrayType arrayType) {
      return hasNull(Arrays.asList(array), arrayType.getAnnotatedGenericComponentType());
    } else if (type instanceof AnnotatedParameterizedType generic) {
      AnnotatedType[] arguments = generic.getAnnotatedActualTypeArguments();
      Object elements = value instanceof Map<?, ?> map ? map.values() : value;
      return elements instanceof Collection<?> all
          && arguments.length > 0
          && hasNull(all, arguments[arguments.length - 1]);
    }
    return false;
  }

  private static boolean hasNull(Collection<?> elements, AnnotatedType type) {
    return elements.stream()
        .anyMatch(
            each ->
                each == null
                    ? !type.getType().equals(Object.class) && !isNullable(type)
                    : hasNullElement(each, type));
  }

  private static boolean isOptional(RecordComponent component) {
    return component.getType() == Optional.class
        || isNullable(component.getAnnotatedType())
        || isNullable(component.getAccessor());
  }

  private static boolean isNullable(AnnotatedElement element) {
    return Arrays.stream(element.getAnnotations())
        .anyMatch(each -> each.annotationType().getSimpleName().equals("Nullable"));
  }

  private static Decline invalid(Class<?> type, String problem) {
    return new Decline("cannot decode the payload as " + type.getName() + ": " + problem);
  }
}
