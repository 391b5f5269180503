package dev.vez.systemtests.harness;

/**
 * A unit of work of the {@link JobWorkload}. The payload names the task, so a task that was
 * published twice is recognizable although its messages have different IDs.
 *
 * @param group number of the chain, batch, lane or schedule; for a single job, its own number
 * @param index position in the chain, batch or lane, from 0; otherwise 0
 */
record Task(Kind kind, int group, int index) {

  enum Kind {
    /** An independent job. */
    SINGLE,
    /** A step of a chain. The ack of each step publishes the next one. */
    STEP,
    /** A member of a batch. */
    MEMBER,
    /** The follow-up of a batch. */
    FOLLOW_UP,
    /** A job in an ordered lane. */
    ORDERED,
    /** A run of a schedule. All runs of a schedule have the same task. */
    SCHEDULED
  }

  static Task parse(String payload) {
    String[] parts = payload.split("/", -1);
    return new Task(Kind.valueOf(parts[0]), Integer.parseInt(parts[1]), Integer.parseInt(parts[2]));
  }

  Task at(int otherIndex) {
    return new Task(kind, group, otherIndex);
  }

  /** Returns the payload. */
  @Override
  public String toString() {
    return kind + "/" + group + "/" + index;
  }
}
