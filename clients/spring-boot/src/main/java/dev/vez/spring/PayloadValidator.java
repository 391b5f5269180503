package dev.vez.spring;

import dev.vez.client.Decline;
import jakarta.validation.ConstraintViolation;
import jakarta.validation.Validator;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.StringJoiner;
import org.springframework.beans.factory.BeanFactory;

/** Checks a payload that has {@code @Valid}. Only loaded if the application has Bean Validation. */
final class PayloadValidator {

  static final String MISSING = "@Valid requires a validator. Add spring-boot-starter-validation";

  private final Validator validator;
  private final Class<?>[] groups;

  PayloadValidator(BeanFactory beans, Object[] hints) {
    Validator found = beans.getBeanProvider(Validator.class).getIfAvailable();
    if (found == null) {
      throw new IllegalStateException(MISSING);
    }
    this.validator = found;
    this.groups = Arrays.stream(hints).filter(Class.class::isInstance).toArray(Class<?>[]::new);
  }

  void check(Object payload) {
    List<String> problems =
        validator.validate(payload, groups).stream()
            .map(PayloadValidator::describe)
            .distinct()
            .sorted()
            .toList();
    if (!problems.isEmpty()) {
      throw new Decline("invalid payload: " + String.join(", ", problems));
    }
  }

  /** Omits the constraint's message and the keys of maps, which can quote the payload. */
  private static String describe(ConstraintViolation<?> violation) {
    StringJoiner path = new StringJoiner(".");
    violation
        .getPropertyPath()
        .forEach(node -> path.add(Objects.toString(node.getName(), "<object>")));
    Class<?> constraint = violation.getConstraintDescriptor().getAnnotation().annotationType();
    return path + " violates @" + constraint.getSimpleName();
  }
}
