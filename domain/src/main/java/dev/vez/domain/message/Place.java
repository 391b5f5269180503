package dev.vez.domain.message;

/** Where a message waits while no consumer has it. Each place has its own kind of record. */
public sealed interface Place {

  Place PENDING = new Pending();
  Place UNKEYED = new Unkeyed();

  /** Returns the number by which records, commands and cursors encode this place. */
  long micros();

  /** Decodes {@link #micros}. A dead letter is never encoded like that. */
  static Place of(long micros) {
    if (micros == PENDING.micros()) {
      return PENDING;
    }
    return micros == UNKEYED.micros() ? UNKEYED : new Delayed(micros, /* isDeadLetter= */ false);
  }

  /** In its flow, until it is delivered. */
  record Pending() implements Place {
    @Override
    public long micros() {
      return 0;
    }
  }

  /**
   * Outside its flow, until a delay ends.
   *
   * @param micros log time at which the delay ends, in microseconds
   * @param isDeadLetter whether it then moves to the dead-letter queue
   */
  record Delayed(long micros, boolean isDeadLetter) implements Place {}

  /** Outside its flow, until the leader has run the new script of its queue. Counts as delayed. */
  record Unkeyed() implements Place {
    @Override
    public long micros() {
      return Long.MAX_VALUE;
    }
  }
}
