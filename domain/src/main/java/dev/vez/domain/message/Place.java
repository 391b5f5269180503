package dev.vez.domain.message;

/** Where a message waits while no consumer has it. Each place has its own kind of record. */
public sealed interface Place {

  Place PENDING = new Pending();

  /** Returns the number by which records, commands and cursors encode this place. */
  long micros();

  /** Returns the kind of a delayed row; {@link RowKind#MESSAGE} for the other places. */
  RowKind kind();

  /** Decodes {@link #micros} of an ordinary message. */
  static Place of(long micros) {
    return of(micros, RowKind.MESSAGE);
  }

  /** Decodes {@link #micros} and {@link #kind}. */
  static Place of(long micros, RowKind kind) {
    return micros == PENDING.micros() ? PENDING : new Delayed(micros, kind);
  }

  /** Whether a message is pending there, in its flow or in a lane. */
  static boolean isPending(Place place) {
    return place instanceof Pending || place instanceof InLane;
  }

  /** Returns the name of the lane; empty for the other places. */
  static String laneOf(Place place) {
    return place instanceof InLane(String lane) ? lane : "";
  }

  /** Decodes {@link #micros}, {@link #kind} and {@link #laneOf}. */
  static Place of(long micros, RowKind kind, String lane) {
    return lane.isEmpty() ? of(micros, kind) : new InLane(lane);
  }

  /** Returns where a message waits while it is pending. */
  static Place pendingOf(MessageMetadata message) {
    return message.lane().isActive() ? new InLane(message.lane().name()) : PENDING;
  }

  /**
   * Pending in a lane, whether or not it is the front. Its position is its position in the lane.
   */
  record InLane(String lane) implements Place {
    @Override
    public RowKind kind() {
      return RowKind.MESSAGE;
    }

    @Override
    public long micros() {
      return 0;
    }
  }

  /** In its flow, until it is delivered. */
  record Pending() implements Place {
    @Override
    public RowKind kind() {
      return RowKind.MESSAGE;
    }

    @Override
    public long micros() {
      return 0;
    }
  }

  /**
   * Outside its flow, until a delay ends.
   *
   * @param micros log time at which the delay ends, in microseconds
   * @param kind what the row is
   */
  record Delayed(long micros, RowKind kind) implements Place {}
}
