package dev.vez.spring;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * Makes a method of a bean the handler of a job type or a queue, with the rules of {@link
 * dev.vez.client.JobHandler#returning}: returning acks the message, and an exception fails the
 * attempt. The method is called through the bean's proxy, so {@code @Transactional} commits before
 * the ack.
 *
 * <p>All listeners of a queue share one subscription, as a {@linkplain
 * dev.vez.client.JobHandler#route route}. A listener whose payload has no {@link
 * dev.vez.client.JobType} is its fallback. The property {@code vez.listeners.QUEUE.concurrency}
 * sets the number of parallel jobs.
 *
 * <p>The method may take a {@link dev.vez.client.Job} and a payload, in any order. A payload of a
 * type other than {@code byte[]} or {@code String} is decoded from JSON. With {@code @Valid} or
 * {@code @Validated}, a payload that violates a constraint is {@linkplain dev.vez.client.Decline
 * declined}, like one that cannot be decoded. The application fails to start if the method could
 * not run a job, or could return before its work is done.
 */
@Documented
@Retention(RetentionPolicy.RUNTIME)
@Target(ElementType.METHOD)
public @interface VezListener {

  /**
   * The queue to consume, created if it is missing. Defaults to the job type's queue. May contain
   * {@code ${placeholders}}.
   */
  String value() default "";
}
