package dev.vez.client;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * Makes a class the payload of a job type, for {@link Message#of(Object)} and {@link
 * JobHandler#of}.
 *
 * <p>The payload is JSON, and arrives exactly or is rejected with the name of a field. Each
 * component of a record is required, unless it is an {@code Optional} or has a {@code Nullable}
 * annotation that is retained at run time, such as JSpecify's.
 */
@Documented
@Retention(RetentionPolicy.RUNTIME)
@Target(ElementType.TYPE)
public @interface JobType {

  /**
   * The name by which workers choose a handler: 1 to 128 bytes, without whitespace, control
   * characters or square brackets.
   */
  String name();

  /** The queue of its messages. */
  String queue();

  /** Lowers the queue's {@link Settings#maxAttempts}; 0 for the queue's value. */
  int maxAttempts() default 0;

  /** Lowers the queue's {@link Settings#timeout}; 0 for the queue's value. */
  int timeoutSeconds() default 0;

  /** Replaces the queue's {@link Settings#retryDelays}; empty for the queue's value. */
  int[] retryDelaysSeconds() default {};

  /** The default for {@link Message#handle}. */
  boolean handle() default false;

  /** The default for {@link Message#keep}, up to 7 days. Does not apply to schedules. */
  int keepSeconds() default 0;

  /**
   * The default for {@link Message#ttl}, up to ten years; 0 for the queue's value. Does not apply
   * to the follow-up of a batch.
   */
  int ttlSeconds() default 0;

  /** The default for {@link Message#lane}; empty for no default. */
  String lane() default "";
}
