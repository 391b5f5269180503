package dev.vez.client.internal;

import dev.vez.client.internal.JsonTree.Literal;
import java.lang.annotation.Annotation;
import java.lang.reflect.Field;
import java.math.BigDecimal;
import java.math.MathContext;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The worker's check: finds what a codec has converted, such as 1.5 to 1 or a missing number to 0.
 * It compares the received JSON with the <em>echo</em>, the JSON of the decoded value, so it works
 * with any codec, mapper and naming strategy. It allows what only the application's code can have
 * done, such as a default or a trimmed string.
 */
public final class Coercions {

  private static final Pattern TIME =
      Pattern.compile(
          "\\d{4}-\\d\\d-\\d\\d(?:([T ])\\d\\d:\\d\\d(?::(\\d\\d))?(?:\\.(\\d*?)0*)?([Z+-].*)?)?",
          Pattern.CASE_INSENSITIVE);

  /** A field, and the other names that {@code JsonAlias} gives it. */
  private record Property(Field field, List<String> aliases) {}

  /** The properties of a class, by their normalized names. */
  private static final ClassValue<Map<String, Property>> PROPERTIES =
      new ClassValue<>() {
        @Override
        protected Map<String, Property> computeValue(Class<?> type) {
          return propertiesOf(type);
        }
      };

  private final boolean requiresPrimitives;

  private Coercions(boolean requiresPrimitives) {
    this.requiresPrimitives = requiresPrimitives;
  }

  /**
   * Throws {@link Inexact} for the first conversion.
   *
   * @param requiresPrimitives whether the primitive components of records must be present
   */
  public static void check(byte[] received, byte[] echo, Object value, boolean requiresPrimitives) {
    if (!Arrays.equals(received, echo)) {
      Object written = parseOrNull(echo);
      if (written != null) {
        new Coercions(requiresPrimitives).compare(JsonTree.parse(received), written, value);
      }
    }
  }

  /** Throws {@link Inexact} for a duplicate key, which Jackson may mistake for another problem. */
  public static void checkKeys(byte[] json) {
    var unused = parseOrNull(json);
  }

  private static @Nullable Object parseOrNull(byte[] json) {
    try {
      return JsonTree.parse(json);
    } catch (IllegalArgumentException malformed) {
      return null;
    }
  }

  private void compare(Object part, Object received, Object echo, @Nullable Object value) {
    try {
      compare(received, echo, Fields.unwrap(value));
    } catch (Inexact e) {
      throw e.within(part);
    }
  }

  /** The value is null if it is unknown. */
  private void compare(Object received, Object echo, @Nullable Object value) {
    if (received instanceof Map<?, ?> members && echo instanceof Map<?, ?> written) {
      compareMembers(members, written, value);
    } else if (received instanceof List<?> elements && echo instanceof List<?> written) {
      compareElements(elements, written, value);
    } else if (value instanceof Double number && !Double.isFinite(number)) {
      throw new Inexact("must be a finite number");
    } else if (received.equals(echo) || received.equals(JsonTree.NULL)) {
      return;
    } else if (received instanceof Literal literal
        && literal.isNumber()
        && value instanceof Number number) {
      if (!isExact(new BigDecimal(literal.text()), number)) {
        throw new Inexact("does not fit into " + value.getClass().getSimpleName());
      }
    } else if (received instanceof String text && echo instanceof String written) {
      List<Object> shape = value instanceof String ? List.of() : shapeOfTime(written);
      if (!shape.isEmpty() && !shape.equals(shapeOfTime(text))) {
        throw new Inexact("would lose or gain a time zone, a time of day or digits");
      }
    } else if (echo.equals(JsonTree.NULL)) {
      if (received instanceof String text && text.isBlank()) { // Jackson's null for most types.
        throw new Inexact("must not be an empty string");
      }
    } else if (isScalar(received) && isScalar(echo) && !kindOf(received).equals(kindOf(echo))) {
      if (!(value instanceof BigDecimal)) {
        throw new Inexact("must be a " + kindOf(echo) + ", not a " + kindOf(received));
      }
    }
  }

  private void compareMembers(Map<?, ?> received, Map<?, ?> echo, @Nullable Object value) {
    if (value instanceof Map<?, ?> map) {
      Map<String, Object> values = new HashMap<>();
      map.forEach((key, each) -> values.put(String.valueOf(key), each));
      echo.forEach(
          (key, written) -> {
            Object given = received.get(key);
            compare("*", given == null ? written : given, written, values.get(key.toString()));
          });
      return;
    }
    Map<String, Property> known = value == null ? Map.of() : PROPERTIES.get(value.getClass());
    for (Map.Entry<?, ?> each : echo.entrySet()) {
      String key = each.getKey().toString();
      Property property = known.get(normalize(key));
      Object given = received.get(key);
      Object part = null;
      if (property != null && value != null) {
        for (String alias : property.aliases()) {
          given = given == null ? received.get(alias) : given;
        }
        part = Fields.read(property.field(), value);
        boolean isAbsent =
            given == null
                ? requiresPrimitives && value instanceof Record
                : given.equals(JsonTree.NULL);
        if (isAbsent && property.field().getType().isPrimitive()) {
          throw new Inexact("is missing or null. If it is optional, use a @Nullable wrapper type")
              .within(key);
        }
      }
      if (given != null) {
        compare(key, given, each.getValue(), part);
      }
    }
  }

  private void compareElements(List<?> received, List<?> echo, @Nullable Object value) {
    List<?> values = Fields.elements(value);
    if (value instanceof Set<?> set) { // Its order may differ.
      if (echo.size() < received.size()) {
        throw new Inexact("has duplicates, which would be lost");
      } else if (set.stream().allMatch(Coercions::hasOneSpelling)
          && !Set.copyOf(received).equals(Set.copyOf(echo))) {
        throw new Inexact("has an element of another type");
      }
    } else if (values != null && values.size() == received.size() && echo.size() == values.size()) {
      boolean isPrimitive = !(value instanceof Collection || value instanceof Object[]);
      for (int i = 0; i < echo.size(); i++) {
        if (isPrimitive && received.get(i).equals(JsonTree.NULL)) {
          throw new Inexact("must not be null").within(i);
        }
        compare(i, received.get(i), echo.get(i), values.get(i));
      }
    }
  }

  private static boolean hasOneSpelling(@Nullable Object value) {
    return value instanceof String || value instanceof Integer || value instanceof Long;
  }

  private static boolean isExact(BigDecimal received, Number value) {
    if (value instanceof Double || value instanceof Float) {
      // It must have all digits of the number, as 0.1 has for 0.10000000000000001.
      MathContext digits = new MathContext(received.stripTrailingZeros().precision());
      return Double.isFinite(value.doubleValue())
          && (new BigDecimal(value.toString()).compareTo(received) == 0
              || new BigDecimal(value.doubleValue()).round(digits).compareTo(received) == 0);
    }
    // Jackson drops fractions, and takes 200 for the byte -56.
    return value instanceof BigDecimal
        || (received.scale() == 0 && !(value instanceof Byte))
        || new BigDecimal(value.toString()).compareTo(received) == 0;
  }

  /** Returns what does not depend on the offset in which a time is written. */
  private static List<Object> shapeOfTime(String text) {
    Matcher time = TIME.matcher(text);
    if (!time.matches()) {
      return List.of();
    }
    return List.of(
        time.group(1) == null,
        time.group(2) == null ? "00" : time.group(2),
        time.group(3) == null ? "" : time.group(3),
        time.group(4) == null);
  }

  private static boolean isScalar(Object json) {
    return json instanceof String || json instanceof Literal;
  }

  private static String kindOf(Object scalar) {
    return scalar instanceof Literal literal
        ? (literal.isNumber() ? "number" : "boolean")
        : "string";
  }

  private static Map<String, Property> propertiesOf(Class<?> type) {
    Map<String, Property> byName = new HashMap<>();
    for (Field field : Fields.of(type)) {
      List<String> names = new ArrayList<>(annotated(field, "JsonProperty"));
      names.add(field.getName());
      byName.put(normalize(names.get(0)), new Property(field, annotated(field, "JsonAlias")));
    }
    return byName;
  }

  /** Returns the names in one of Jackson's annotations. */
  private static List<String> annotated(Field field, String annotation) {
    for (Annotation each : field.getAnnotations()) {
      if (each.annotationType().getSimpleName().equals(annotation)) {
        try {
          Object value = each.annotationType().getMethod("value").invoke(each);
          String[] names = value instanceof String[] all ? all : new String[] {"" + value};
          return Arrays.stream(names).filter(name -> !name.isEmpty()).toList();
        } catch (ReflectiveOperationException notJacksons) {
          return List.of();
        }
      }
    }
    return List.of();
  }

  /** Undoes a naming strategy, such as snake case. */
  private static String normalize(String name) {
    return name.replace("_", "").replace("-", "").toLowerCase(Locale.ROOT);
  }
}
