package dev.vez.engine.messaging;

import dev.vez.domain.command.NackVerdict;
import dev.vez.engine.admission.RequestLimits;
import dev.vez.engine.admission.Utf8;
import dev.vez.engine.catalogue.QueueDescriptor;
import dev.vez.ports.delivery.Verdict;
import dev.vez.ports.result.Rejection.InvalidArgument;
import org.jspecify.annotations.Nullable;

/** Checks the verdicts of workers, and bounds the durations that workers and scripts choose. */
final class Verdicts {

  /** Shortest snooze or pause. They use no attempts, so shorter waits could cause a busy loop. */
  private static final long WAIT_MILLIS_MIN = 1_000;

  /** How long a worker can pause a shared limit, which other tenants and queues use too. */
  private static final long LIMIT_PAUSE_MILLIS_MAX = 600_000;

  /** The same for workers and scripts if an admin of only some queues has chosen the limits. */
  private static final long RESTRICTED_LIMIT_PAUSE_MILLIS_MAX = 60_000;

  private Verdicts() {}

  /** Returns why a verdict is invalid for any message, or null. */
  static @Nullable InvalidArgument check(Verdict verdict, RequestLimits limits) {
    return switch (verdict) {
      case Verdict.RetryAfter(var millis, _) -> duration("retry_after.delay_ms", millis);
      case Verdict.Snooze(var millis) -> duration("snooze.delay_ms", millis);
      case Verdict.Permanent _, Verdict.Decline _ -> null;
      case Verdict.Pause(var millis, var limit, _) ->
          Utf8.sizeOf(limit) > limits.nameBytesMax()
              ? unknownLimit(Utf8.cut(limit, limits.nameBytesMax()) + "...")
              : duration("pause.duration_ms", millis);
    };
  }

  /** Returns why a duration is out of range, or null. */
  static @Nullable InvalidArgument duration(String field, long millis) {
    return millis >= 0 && millis <= NackVerdict.Retry.DELAY_MILLIS_MAX
        ? null
        : new InvalidArgument(
            field,
            "must be 0 to "
                + NackVerdict.Retry.DELAY_MILLIS_MAX
                + " milliseconds (7 days), but is "
                + millis);
  }

  /** Returns the rejection of a pause of a shared limit that the message does not have. */
  static InvalidArgument unknownLimit(String limit) {
    return new InvalidArgument(
        "pause.limit",
        "\"%s\" is not one of the message's shared limits; omit the limit to pause the tenant"
            .formatted(limit));
  }

  /** Converts the valid verdict of a worker for the log. */
  static NackVerdict ofWorker(Verdict verdict, QueueDescriptor queue) {
    return switch (verdict) {
      case Verdict.RetryAfter(var millis, var isMinimum) ->
          new NackVerdict.Retry(millis, isMinimum);
      case Verdict.Snooze(var millis) -> new NackVerdict.Snooze(Math.max(WAIT_MILLIS_MIN, millis));
      case Verdict.Decline(var isUnknownType) -> new NackVerdict.Decline(isUnknownType);
      case Verdict.Permanent() -> new NackVerdict.DeadLetter();
      case Verdict.Pause(var millis, var limit, var isMinimum) when limit.isEmpty() ->
          new NackVerdict.Pause(
              Math.max(WAIT_MILLIS_MIN, millis), null, /* isFromWorker= */ true, isMinimum);
      case Verdict.Pause(var millis, var limit, _) ->
          restricted(
              new NackVerdict.Pause(
                  Math.clamp(millis, WAIT_MILLIS_MIN, LIMIT_PAUSE_MILLIS_MAX),
                  limit,
                  /* isFromWorker= */ true),
              queue);
    };
  }

  /** Shortens the pause of a shared limit if an admin of only some queues has set up the queue. */
  static NackVerdict restricted(NackVerdict verdict, QueueDescriptor queue) {
    return verdict instanceof NackVerdict.Pause(var millis, var limit, var isFromWorker, _)
            && limit != null
            && queue.isRestricted()
        ? new NackVerdict.Pause(
            Math.min(millis, RESTRICTED_LIMIT_PAUSE_MILLIS_MAX), limit, isFromWorker)
        : verdict;
  }
}
