package dev.vez.domain.queue.lifecycle;

import dev.vez.domain.effect.MessagesDropped;
import org.jspecify.annotations.Nullable;

/** Why a message leaves its queue. */
public enum Ending {
  ACKED(null),
  DEAD_LETTERED(null),
  REDRIVEN(null),
  PURGED(null),

  /** Its tenant was erased. No outcome is kept. */
  ERASED(null),

  /** A kept outcome was removed. Its message had ended earlier. */
  FORGOTTEN(null),

  CANCELLED(MessagesDropped.Reason.CANCELLED),
  REPLACED(MessagesDropped.Reason.REPLACED),
  EXPIRED(MessagesDropped.Reason.EXPIRED);

  /** How it is reported; null if the outcome of a command or sweep already counts it. */
  final MessagesDropped.@Nullable Reason reported;

  Ending(MessagesDropped.@Nullable Reason reported) {
    this.reported = reported;
  }
}
