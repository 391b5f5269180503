package dev.vez.spring;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * Makes a method of a bean the handler of a queue, with the rules of {@link
 * dev.vez.client.JobHandler#returning}: returning acks the message, and an exception fails the
 * attempt. The method is called through the bean's proxy, so {@code @Transactional} commits before
 * the ack.
 *
 * <p>The method may take a {@link dev.vez.client.Job} and a payload, in any order. A payload of a
 * type other than {@code byte[]} or {@code String} is decoded from JSON. The application fails to
 * start if the method could not run a job, or could return before its work is done.
 */
@Documented
@Retention(RetentionPolicy.RUNTIME)
@Target(ElementType.METHOD)
public @interface VezListener {

  /** The queue, which is created if it is missing. May contain {@code ${placeholders}}. */
  String value();

  /** The number of jobs that run in parallel, 1 to 100,000. May be a {@code ${placeholder}}. */
  String concurrency() default "10";
}
