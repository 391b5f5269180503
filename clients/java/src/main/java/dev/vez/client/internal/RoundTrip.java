package dev.vez.client.internal;

import java.lang.reflect.Field;
import java.math.BigDecimal;
import java.time.OffsetDateTime;
import java.time.ZonedDateTime;
import java.util.Calendar;
import java.util.Collections;
import java.util.Date;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** The producer's check: compares a payload with what a handler would get. */
public final class RoundTrip {

  /** The objects that are being compared, to which their parts may refer back. */
  private final Set<Object> open = Collections.newSetFromMap(new IdentityHashMap<>(4));

  private RoundTrip() {}

  /** Throws {@link Inexact} for the first difference. */
  public static void check(Object given, Object decoded) {
    new RoundTrip().compare(Fields.unwrap(given), Fields.unwrap(decoded));
  }

  private void compare(Object part, @Nullable Object given, @Nullable Object decoded) {
    try {
      compare(Fields.unwrap(given), Fields.unwrap(decoded));
    } catch (Inexact e) {
      throw e.within(part);
    }
  }

  private void compare(@Nullable Object given, @Nullable Object decoded) {
    if (given == null || decoded == null) {
      require(given == null && decoded == null);
      return;
    }
    checkPortable(given);
    List<?> elements = Fields.elements(given);
    List<?> others = Fields.elements(decoded);
    if (given instanceof Map<?, ?> map && decoded instanceof Map<?, ?> other) {
      if (!map.keySet().equals(other.keySet()) && !isSameSet(map.keySet(), other.keySet())) {
        throw new Inexact("would arrive with other keys. Declare their type");
      }
      map.forEach(
          (key, value) -> {
            checkPortable(key);
            compare("*", value, other.containsKey(key) ? other.get(key) : value);
          });
    } else if (given instanceof Set<?> set && decoded instanceof Set<?> other) {
      set.forEach(each -> compare("*", each, each)); // Finds what JSON cannot represent.
      require(set.equals(other) || isSameSet(set, other));
    } else if (elements != null && others != null && !(given instanceof Set)) {
      require(elements.size() == others.size());
      for (int i = 0; i < elements.size(); i++) {
        compare(i, elements.get(i), others.get(i));
      }
    } else if (given.getClass() != decoded.getClass() && !isSameValue(given, decoded)) {
      throw new Inexact(
          "is a %s, but would arrive as a %s. Declare its type, or use @JsonTypeInfo"
              .formatted(given.getClass().getName(), decoded.getClass().getName()));
    } else if (Fields.of(given.getClass()).isEmpty() || given.getClass() != decoded.getClass()) {
      require(isSameValue(given, decoded));
    } else if (open.add(given)) {
      try {
        for (Field each : Fields.of(given.getClass())) {
          compare(each.getName(), Fields.read(each, given), Fields.read(each, decoded));
        }
      } finally {
        open.remove(given);
      }
    }
  }

  /** For elements without a suitable {@code equals}. */
  private boolean isSameSet(Set<?> given, Set<?> decoded) {
    return given.size() == decoded.size()
        && given.stream().allMatch(each -> decoded.stream().anyMatch(other -> isSame(each, other)));
  }

  private boolean isSame(@Nullable Object given, @Nullable Object decoded) {
    try {
      compare(given, decoded);
      return true;
    } catch (Inexact different) {
      return false;
    }
  }

  private static boolean isSameValue(Object given, Object decoded) {
    if (Objects.deepEquals(given, decoded)) {
      return true;
    } else if (given instanceof Number && decoded instanceof Number) {
      return new BigDecimal(given.toString()).compareTo(new BigDecimal(decoded.toString())) == 0;
    } else if (given instanceof OffsetDateTime time && decoded instanceof OffsetDateTime other) {
      return time.isEqual(other);
    } else if (given instanceof ZonedDateTime time && decoded instanceof ZonedDateTime other) {
      return time.isEqual(other);
    } else if (given instanceof Calendar time && decoded instanceof Calendar other) {
      return time.compareTo(other) == 0;
    } else if (given.getClass() != decoded.getClass() || !Fields.of(given.getClass()).isEmpty()) {
      return false;
    }
    // A class without fields, or one without equals, such as AtomicLong. Dates print no fractions.
    String text = given.toString();
    return !(given instanceof byte[] || given instanceof Date)
        && (text.equals(decoded.toString()) || text.startsWith(given.getClass().getName() + "@"));
  }

  private static void checkPortable(@Nullable Object value) {
    if ((value instanceof Double || value instanceof Float)
        && !Double.isFinite(((Number) value).doubleValue())) {
      throw new Inexact("must be a finite number");
    } else if (value instanceof String text
        && text.codePoints().anyMatch(each -> 0xd800 <= each && each <= 0xdfff)) {
      throw new Inexact("must be valid Unicode without unpaired surrogates");
    }
  }

  private static void require(boolean isSame) {
    if (!isSame) {
      throw new Inexact(
          "would arrive with another value. Check its annotations, accessors and constructor");
    }
  }
}
