package dev.vez.systemtests.harness;

import java.lang.annotation.ElementType;
import java.lang.annotation.Inherited;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * Names the errors that brokers may log during a test, or during all tests of a class. Any other
 * error fails the test; see {@link LoggedErrors}.
 */
@Retention(RetentionPolicy.RUNTIME)
@Target({ElementType.TYPE, ElementType.METHOD})
@Inherited
public @interface ExpectErrors {

  /** Regular expressions, each of which matches a part of a log line. */
  String[] value();
}
