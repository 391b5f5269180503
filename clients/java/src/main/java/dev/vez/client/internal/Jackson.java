package dev.vez.client.internal;

import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.math.BigDecimal;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** The default codec. Uses reflection, because Jackson 2 and 3 have different packages. */
public final class Jackson {

  /** With this feature, an OffsetDateTime would lose its offset. */
  private static final String ADJUST_TO_UTC = "ADJUST_DATES_TO_CONTEXT_TIME_ZONE";

  private record Mapper(Object instance, Method write, Method read) {}

  /** Created on first use, because Jackson takes long to start. */
  private volatile @Nullable Mapper mapper;

  public byte[] encode(Object value) throws Exception {
    return (byte[]) invoke(mapper().write(), value);
  }

  public <T> T decode(byte[] json, Class<T> type) throws Exception {
    @SuppressWarnings("unchecked") // Class.cast would reject primitive types.
    T value = (T) invoke(mapper().read(), json, type);
    return value;
  }

  private Object invoke(Method method, Object... arguments) throws Exception {
    try {
      return method.invoke(mapper().instance(), arguments);
    } catch (InvocationTargetException e) {
      if (e.getCause() instanceof Error error) {
        throw error; // Such as an OutOfMemoryError, which says nothing about the payload.
      }
      throw e.getCause() instanceof Exception cause ? cause : e;
    }
  }

  private Mapper mapper() {
    Mapper known = mapper;
    if (known == null) {
      try {
        Object instance = newMapper();
        known =
            new Mapper(
                instance,
                instance.getClass().getMethod("writeValueAsBytes", Object.class),
                instance.getClass().getMethod("readValue", byte[].class, Class.class));
      } catch (ReflectiveOperationException absent) {
        throw new UnsupportedOperationException(
            "JSON payloads require a JSON library. Add jackson-databind to the classpath, or set a"
                + " JsonCodec with ClientOptions.withJson",
            absent);
      }
      mapper = known;
    }
    return known;
  }

  private static Object newMapper() throws ReflectiveOperationException {
    try {
      Object builder =
          Class.forName("tools.jackson.databind.json.JsonMapper").getMethod("builder").invoke(null);
      Consumer<Object> override = Jackson::writeAsString;
      builder
          .getClass()
          .getMethod("withConfigOverride", Class.class, Consumer.class)
          .invoke(builder, BigDecimal.class, override);
      Class<?> times = Class.forName("tools.jackson.databind.cfg.DateTimeFeature");
      builder
          .getClass()
          .getMethod(
              "configure",
              Class.forName("tools.jackson.databind.cfg.DatatypeFeature"),
              boolean.class)
          .invoke(builder, times.getField(ADJUST_TO_UTC).get(null), false);
      return builder.getClass().getMethod("build").invoke(builder);
    } catch (ClassNotFoundException noJackson3) {
      Class<?> type = Class.forName("com.fasterxml.jackson.databind.ObjectMapper");
      Class<?> feature = Class.forName("com.fasterxml.jackson.databind.DeserializationFeature");
      Object instance = type.getConstructor().newInstance();
      type.getMethod("findAndRegisterModules").invoke(instance);
      // As in Jackson 3. Otherwise, a producer that adds a field would cause dead letters.
      type.getMethod("disable", feature)
          .invoke(instance, feature.getField("FAIL_ON_UNKNOWN_PROPERTIES").get(null));
      type.getMethod("disable", feature)
          .invoke(instance, feature.getField(ADJUST_TO_UTC).get(null));
      Class<?> writing = Class.forName("com.fasterxml.jackson.databind.SerializationFeature");
      type.getMethod("disable", writing)
          .invoke(instance, writing.getField("WRITE_DATES_AS_TIMESTAMPS").get(null));
      writeAsString(
          type.getMethod("configOverride", Class.class).invoke(instance, BigDecimal.class));
      return instance;
    }
  }

  /** Other languages would round a decimal that is written as a JSON number. */
  private static void writeAsString(Object override) {
    try {
      Class<?> format = Class.forName("com.fasterxml.jackson.annotation.JsonFormat$Value");
      Class<?> shape = Class.forName("com.fasterxml.jackson.annotation.JsonFormat$Shape");
      Object string =
          format.getMethod("forShape", shape).invoke(null, shape.getField("STRING").get(null));
      override.getClass().getMethod("setFormat", format).invoke(override, string);
    } catch (ReflectiveOperationException e) {
      throw new LinkageError("Unsupported version of Jackson", e);
    }
  }
}
