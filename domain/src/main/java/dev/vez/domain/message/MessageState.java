package dev.vez.domain.message;

/** What a message in a queue waits for. */
public enum MessageState {
  /** It waits to be delivered. */
  PENDING,
  /** It is in flight: it waits to be settled. */
  LEASED,
  /** It waits for the end of a delay. */
  DELAYED
}
