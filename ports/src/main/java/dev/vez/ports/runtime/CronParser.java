package dev.vez.ports.runtime;

import java.time.LocalDateTime;
import java.util.Optional;

/**
 * Parses cron expressions. Handles only the calendar: the engine applies time zones. Thread-safe.
 */
public interface CronParser {

  /**
   * Parses five fields that are separated by single spaces: minute, hour, day of month, month and
   * day of week.
   *
   * @throws IllegalArgumentException if the expression is invalid; the message says why
   */
  Times parse(String expression);

  /** The local times that an expression matches. */
  interface Times {

    /** Returns the first matching minute after a time, or empty if there is none. */
    Optional<LocalDateTime> after(LocalDateTime time);
  }
}
