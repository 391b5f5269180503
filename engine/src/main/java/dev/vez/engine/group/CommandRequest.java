package dev.vez.engine.group;

import dev.vez.domain.command.Command;
import dev.vez.domain.command.CommandOutcome;
import dev.vez.ports.limit.Client;
import dev.vez.ports.result.Rejection;

/**
 * A request to the group. Exactly one of {@link #answered} and {@link #refused} is called, once, on
 * a thread of the group or on the caller's thread. The called method must be short.
 */
public interface CommandRequest {

  /** The command to propose. */
  Command command();

  /**
   * Identifies the client whose turn the request uses. The requests of a client keep their order,
   * so every request for a queue belongs to the client of the queue: an operation on its messages
   * must not overtake those that wait.
   */
  Client client();

  /**
   * The tenant whose turn the request uses within the share of its client; empty for none. Requests
   * of different tenants may overtake each other, so publishes only have one if their key is bound.
   */
  default String tenant() {
    return "";
  }

  /** Approximate size in a log entry in bytes, counted against the limit of an entry. */
  int bytes();

  /** Number of messages in the request, 1 or greater; counted against the limit of an entry. */
  default int messages() {
    return 1;
  }

  /** Approximate cost in bytes. A small message costs as much as 1 KiB. */
  default long work() {
    return work(bytes(), messages());
  }

  /** Returns the approximate cost of messages with this total size. */
  static long work(int bytes, int messages) {
    return bytes + 1_024L * messages;
  }

  /**
   * Whether the request may linger to share an entry with a later command, because nobody waits for
   * it.
   */
  default boolean canWait() {
    return false;
  }

  /** Called when the entry with the command is applied and durable. */
  void answered(CommandOutcome outcome);

  /** Called if the command was not applied, or its outcome is unknown; the reason says which. */
  void refused(Rejection reason);
}
