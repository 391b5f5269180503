package dev.vez.systemtests.harness;

import dev.vez.client.Counts;
import dev.vez.domain.id.LeaseId;
import org.jspecify.annotations.Nullable;

/**
 * An event of the {@link JobWorkload}: in its producers and handlers, or on the streams of its
 * clients. Requests are recorded before they are sent, and responses before the client sees them.
 */
public sealed interface JobEvent {

  /**
   * A task must run: the broker has accepted it, or a job that publishes it has succeeded.
   *
   * @param id message ID; empty if the client does not report it
   */
  record Published(Task task, String id) implements JobEvent {}

  /** The client has reported an error to the application. */
  record Failed(String error) implements JobEvent {}

  /**
   * A delivery has arrived.
   *
   * @param creditAt when the client granted the credit for it, so the lease began after this time
   * @param parentRun the run whose ack has published the message; 0 for none
   * @param counts only for a follow-up
   */
  record Delivered(
      Task task, String id, LeaseId lease, long creditAt, long parentRun, @Nullable Counts counts)
      implements JobEvent {}

  /** A request about a lease. */
  enum Action {
    ACK,
    /** A nack or a release. */
    RETURN,
    EXTEND
  }

  /**
   * The client settles or extends a lease.
   *
   * @param request unique number
   * @param millis duration of an extension
   */
  record Requested(long request, Action action, LeaseId lease, long millis) implements JobEvent {}

  /** The broker has applied a request. */
  record Confirmed(long request) implements JobEvent {}

  /**
   * A handler has started.
   *
   * @param run unique number, from 1
   */
  record Started(long run, String id) implements JobEvent {}

  /** A handler has looked up the time for which the last run of its schedule was planned. */
  record Planned(String id, long epochMillis) implements JobEvent {}

  /** How a handler ends. */
  enum Result {
    SUCCEEDED,
    /** The message becomes a dead letter. */
    DEAD,
    /** The message is delivered again. */
    RETRY
  }

  /** A handler is about to return or throw. */
  record Ended(long run, String id, Result result) implements JobEvent {}
}
