package dev.vez.engine.messaging;

import dev.vez.domain.hash.XxHash64;
import dev.vez.domain.message.Bytes;
import dev.vez.domain.message.Publication;
import dev.vez.domain.message.Recurrence;
import dev.vez.domain.record.JobDetails;
import dev.vez.domain.statemachine.MachineVersion;
import dev.vez.engine.admission.ScopedKey;
import dev.vez.ports.delivery.PublishOptions;
import dev.vez.ports.result.Rejection;
import dev.vez.ports.result.Result;
import dev.vez.ports.runtime.CronParser;
import java.nio.charset.StandardCharsets;
import java.time.DateTimeException;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.time.temporal.ChronoUnit;
import java.time.zone.ZoneOffsetTransition;
import java.time.zone.ZoneRules;
import java.util.Locale;
import java.util.function.IntSupplier;
import java.util.regex.Pattern;

/**
 * Computes the next time of a schedule, with the rules for daylight saving time. A local time that
 * the clock skips runs once, at the end of the gap. A local time that the clock repeats runs once,
 * or both times if the hour field is {@code *}. Thread-safe.
 */
final class ScheduleTimes {

  private static final int FIELDS = 5;
  private static final int DAY_OF_MONTH = 2;
  private static final Pattern SPACES = Pattern.compile("\\s+");

  /** Covers the minutes of an hour, or the hours of a day, and bounds the cost of a request. */
  private static final int INTERVALS_MAX = 64;

  /** Bounds the cost of an answer. If a cron schedule has missed more times, it is asked again. */
  private static final int MISSED_MAX = 100;

  private final CronParser parser;
  private final IntSupplier machineVersion;

  /**
   * @param machineVersion the version that the group uses
   */
  ScheduleTimes(CronParser parser, IntSupplier machineVersion) {
    this.parser = parser;
    this.machineVersion = machineVersion;
  }

  /**
   * Returns a new schedule, or why its rule is invalid. The script and the queue's defaults apply
   * to its runs instead.
   */
  Result<Publication> publication(
      String queue, String tenant, PublishOptions requested, Recurrence asSent, long nowMillis) {
    String key = ScopedKey.of(tenant, requested.uniqueKey());
    Recurrence rule = normalized(asSent, offsetMillis(queue, key, asSent.jitterMillis()));
    Result<Long> first = next(rule, nowMillis);
    if (first instanceof Result.Rejected<Long>(var reason)) {
      return Result.rejected(reason);
    }
    if (rule.jitterMillis() > 0 && rule.jitterMillis() > periodMillis(rule)) {
      return invalid(
          "repeat.jitter_ms",
          "must be at most the interval between any two runs (%d milliseconds), but is %d"
              .formatted(periodMillis(rule), rule.jitterMillis()));
    }
    if (!isEnabled(rule)) {
      return invalid(
          "repeat",
          "jitter and L need machine version %d, but the broker still uses %d; upgrade all nodes, and unset upgrade.hold (see docs/operations/upgrade.md)"
              .formatted(MachineVersion.JITTER_AND_LAST_DAY, machineVersion.getAsInt()));
    }
    return first.map(
        millis -> new Publication.Schedule(key, rule, millis - nowMillis, requested.ttlMillis()));
  }

  /**
   * Returns the shortest interval of a valid rule. For cron, it looks at the first runs after a
   * fixed date, so that the result does not depend on the time of the call.
   */
  private long periodMillis(Recurrence rule) {
    if (rule.isInterval()) {
      return rule.everyMillis();
    }
    CronParser.Times times = parser.parse(rule.cron());
    LocalDateTime first = times.after(LocalDate.EPOCH.atStartOfDay().minusMinutes(1)).orElseThrow();
    LocalDateTime end = first.plusDays(1);
    LocalDateTime time = first;
    long shortest = Long.MAX_VALUE;
    for (int i = 0; i < INTERVALS_MAX && time.isBefore(end); i++) {
      LocalDateTime next = times.after(time).orElseThrow();
      shortest = Math.min(shortest, time.until(next, ChronoUnit.MILLIS));
      time = next;
    }
    return shortest;
  }

  /** Whether every node can store a valid rule, and compute its times if it becomes the leader. */
  private boolean isEnabled(Recurrence rule) {
    return machineVersion.getAsInt() >= MachineVersion.JITTER_AND_LAST_DAY
        || (rule.jitterMillis() == 0
            && (rule.isInterval() || !rule.cron().split(" ", -1)[DAY_OF_MONTH].contains("L")));
  }

  /**
   * Hashes the schedule's identity, like H in Jenkins, so that a deployment does not move its runs.
   */
  private static long offsetMillis(String queue, String key, long jitterMillis) {
    return jitterMillis == 0
        ? 0
        : Long.remainderUnsigned(
            XxHash64.of(Bytes.wrap((queue + "/" + key).getBytes(StandardCharsets.UTF_8))),
            jitterMillis);
  }

  /** Returns a rule in its canonical form, so that equivalent rules are equal. */
  private static Recurrence normalized(Recurrence rule, long offsetMillis) {
    return new Recurrence(
        rule.everyMillis(),
        SPACES.matcher(rule.cron().strip()).replaceAll(" ").toUpperCase(Locale.ROOT),
        rule.zone().equals("UTC") ? "" : rule.zone(),
        rule.jitterMillis(),
        offsetMillis,
        rule.catchUpMillis());
  }

  /**
   * Returns the first planned time of a normalized rule after another time, both in epoch
   * milliseconds, or why the rule is invalid.
   */
  Result<Long> next(Recurrence rule, long afterMillis) {
    if (rule.isInterval()) {
      return Result.accepted(afterMillis + rule.everyMillis());
    }
    ZoneRules zone;
    try {
      zone = (rule.zone().isEmpty() ? ZoneOffset.UTC : ZoneId.of(rule.zone())).getRules();
    } catch (DateTimeException unknown) {
      return invalid(
          "repeat.zone",
          "unknown time zone \"" + rule.zone() + "\"; use an IANA time zone such as Europe/Berlin");
    }
    String[] fields = rule.cron().split(" ", -1);
    try {
      if (fields.length != FIELDS) {
        throw new IllegalArgumentException("found " + fields.length + " fields");
      }
      Instant after = Instant.ofEpochMilli(afterMillis).truncatedTo(ChronoUnit.MINUTES);
      return Result.accepted(
          next(parser.parse(rule.cron()), fields[1].equals("*"), zone, after).toEpochMilli());
    } catch (IllegalArgumentException problem) {
      return invalid(
          "repeat.cron",
          "invalid expression \"%s\": %s; use five fields (minute, hour, day of month, month, day of week) such as \"0 2 * * *\""
              .formatted(rule.cron(), problem.getMessage()));
    }
  }

  /**
   * How a due schedule continues.
   *
   * @param hasRun whether its planned time gets a run
   * @param nextMillis its next planned time, in epoch milliseconds
   * @param missed how many other planned times before that get no run
   */
  record Advance(boolean hasRun, long nextMillis, long missed) {}

  /**
   * Returns how a cron schedule continues whose planned time has come, or why its rule is invalid.
   * The state machine decides that for intervals. If the schedule catches up, it passes the times
   * that are too old, except for the last one that has come.
   */
  Result<Advance> advance(JobDetails.Schedule schedule, long nowMillis) {
    Recurrence rule = schedule.rule();
    long now = nowMillis - rule.offsetMillis();
    return next(rule, now)
        .map(
            future -> {
              if (rule.isInterval() || schedule.requestedMicros() != 0) {
                return new Advance(true, future, 0);
              }
              long oldest = schedule.catchesUp() ? now - rule.catchUpMillis() : now;
              long time = schedule.plannedMillis();
              long following = following(rule, time);
              long missed = 0;
              for (; time < oldest && following <= now && missed < MISSED_MAX; missed++) {
                time = following;
                following = following(rule, time);
              }
              if (!schedule.catchesUp() && missed < MISSED_MAX) {
                return new Advance(true, future, missed);
              }
              return missed == 0
                  ? new Advance(true, following, 0)
                  : new Advance(false, time, missed);
            });
  }

  private long following(Recurrence validRule, long millis) {
    return next(validRule, millis) instanceof Result.Accepted<Long>(var next)
        ? next
        : Long.MAX_VALUE;
  }

  /** Finds the next match, searching each period between two changes of the UTC offset in turn. */
  private static Instant next(
      CronParser.Times times, boolean isEveryHour, ZoneRules zone, Instant start) {
    Instant after = start;
    ZoneOffset offset = zone.getOffset(after);
    ZoneOffsetTransition change = zone.nextTransition(after);
    while (true) {
      LocalDateTime local =
          times
              .after(LocalDateTime.ofInstant(after, offset))
              .orElseThrow(() -> new IllegalArgumentException("no date matches it"));
      Instant time = local.toInstant(offset);
      if (change == null || time.isBefore(change.getInstant())) {
        if (isEveryHour || zone.getValidOffsets(local).getFirst().equals(offset)) {
          return time;
        }
        after = time; // The clock shows this local time for the second time.
      } else if (change.isGap() && local.isBefore(change.getDateTimeAfter())) {
        return change.getInstant();
      } else {
        after = change.getInstant().minusSeconds(1);
        offset = change.getOffsetAfter();
        change = zone.nextTransition(change.getInstant());
      }
    }
  }

  private static <T> Result<T> invalid(String field, String problem) {
    return Result.rejected(new Rejection.InvalidArgument(field, problem));
  }
}
