package dev.vez.spring;

import java.time.Duration;
import java.util.List;
import org.springframework.boot.context.properties.bind.AbstractBindHandler;
import org.springframework.boot.context.properties.bind.BindContext;
import org.springframework.boot.context.properties.bind.BindHandler;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.source.ConfigurationProperty;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;
import org.springframework.core.env.PropertyResolver;

/**
 * Rejects numbers under {@code vez} that Spring would misread: a duration without a unit, which may
 * mean seconds or milliseconds, and a fraction for a count, which YAML binding truncates.
 */
final class StrictNumbers extends AbstractBindHandler {

  private static final ConfigurationPropertyName VEZ = ConfigurationPropertyName.of("vez");

  private final PropertyResolver placeholders;

  StrictNumbers(BindHandler parent, PropertyResolver placeholders) {
    super(parent);
    this.placeholders = placeholders;
  }

  @Override
  public Object onSuccess(
      ConfigurationPropertyName name, Bindable<?> target, BindContext context, Object result) {
    ConfigurationProperty property = context.getConfigurationProperty();
    if (property != null && VEZ.isAncestorOf(name)) {
      Object given =
          property.getValue() instanceof String text
              ? placeholders.resolvePlaceholders(text)
              : property.getValue();
      if (result instanceof Duration
          || (result instanceof List<?> all && all.stream().anyMatch(Duration.class::isInstance))) {
        for (String each : String.valueOf(given).strip().split("\\s*,\\s*", -1)) {
          if (each.matches("[+-]?[\\d.]+") && !each.matches("[+-]?[0.]+")) {
            throw new IllegalArgumentException(
                "%s needs a unit: write %ss for seconds, or %sms for milliseconds"
                    .formatted(name, each, each));
          }
        }
      }
      if ((result instanceof Integer || result instanceof Long)
          && given instanceof Number number
          && number.doubleValue() != ((Number) result).doubleValue()) {
        throw new IllegalArgumentException(name + " must be a whole number, not " + given);
      }
    }
    return super.onSuccess(name, target, context, result);
  }
}
