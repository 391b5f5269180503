package dev.vez.systemtests.harness;

import dev.vez.client.VezException;
import java.util.concurrent.CompletionException;

/** Outcome of a call, as far as the caller can know. */
public enum Answer {
  /** The call took effect and is durable. */
  OK,

  /** The call certainly had no effect. */
  REFUSED,

  /** The call had no effect, because the queue or lease does not exist. */
  NOT_FOUND,

  /** Unknown: the broker reported this, or ended before it responded. */
  UNKNOWN,

  /** A status that the calls of these tests should never get. */
  UNEXPECTED;

  /** Converts the failure of a call. */
  public static Answer of(Throwable failure) {
    if (failure instanceof CompletionException wrapped && wrapped.getCause() != null) {
      return of(wrapped.getCause());
    }
    if (!(failure instanceof VezException told)) {
      return UNEXPECTED;
    }
    return switch (told.code()) {
      case NOT_FOUND -> NOT_FOUND;
      case RESOURCE_EXHAUSTED -> REFUSED;
      case UNAVAILABLE ->
          switch (told.reason()) {
            case "NOT_LEADER", "DRAINING" -> REFUSED;
            case "OUTCOME_UNKNOWN", "" -> UNKNOWN;
            default -> UNEXPECTED;
          };
      case CANCELLED, DEADLINE_EXCEEDED -> UNKNOWN;
      case UNKNOWN,
          INVALID_ARGUMENT,
          ALREADY_EXISTS,
          PERMISSION_DENIED,
          FAILED_PRECONDITION,
          ABORTED,
          OUT_OF_RANGE,
          UNIMPLEMENTED,
          INTERNAL,
          DATA_LOSS,
          UNAUTHENTICATED ->
          UNEXPECTED;
    };
  }

  /** Whether the call may have taken effect. */
  public boolean mayHaveHappened() {
    return this == OK || this == UNKNOWN;
  }
}
