package dev.vez.client.internal.worker;

/** How an attempt has ended. Users see the {@code Outcome.Kind} of the same name. */
public enum OutcomeKind {
  SUCCEEDED,
  RETRYING,
  POSTPONED,
  DEAD,
  CANCELLED,
  RELEASED,
  LOST,
  UNKNOWN
}
