package dev.vez.systemtests.harness;

import java.util.UUID;

/**
 * An event at a client or in a broker process. Times are from the monotonic clock of the test
 * process. The start of a call is recorded before the call, its end after the response, so the call
 * takes effect between the two.
 *
 * <p>Messages are identified by a number in the payload, since a call without a response yields no
 * message ID. An incarnation is one run of a broker process.
 */
public sealed interface Event {

  /** Time in nanoseconds. */
  long at();

  /** A queue was created. */
  record QueueCreated(long at, String queue, long visibilityNanos) implements Event {}

  /** The process responds to calls. */
  record ServerServing(long at, int incarnation) implements Event {}

  /** The process has ended. */
  record ServerEnded(long at, int incarnation, String how) implements Event {}

  /**
   * A message is about to be sent.
   *
   * @param session connection of the producer
   * @param sequence position in the send order of the connection, from 1; 0 if unknown, because
   *     large messages that are sent concurrently can overtake each other
   */
  record Enqueue(
      long at, long message, String queue, String key, int incarnation, int session, int sequence)
      implements Event {}

  /**
   * Response to an enqueue.
   *
   * @param id message ID, or {@link History#NO_ID} unless the answer is {@link Answer#OK}
   * @param detail error text of the broker, or empty
   */
  record EnqueueAnswered(long at, long message, Answer answer, UUID id, String detail)
      implements Event {}

  /** A consumer is about to open a stream. */
  record StreamOpened(long at, int stream, String queue, int incarnation) implements Event {}

  /** A consumer noticed the end of its stream. */
  record StreamEnded(long at, int stream, String why) implements Event {}

  /**
   * A message was received.
   *
   * @param message number of the message, {@link Payloads#NONE} for a payload that no test has sent
   * @param leasedAtMillis time of the lease on the broker's wall clock
   * @param wallMillis wall clock of the test at {@code at}
   * @param damage differences from the sent message, or empty
   */
  record Delivered(
      long at,
      int stream,
      long message,
      UUID id,
      int attempts,
      long leasedAtMillis,
      long wallMillis,
      String damage)
      implements Event {}

  /** How a consumer settles a message. */
  enum Settling {
    ACK,
    NACK
  }

  /** A message is about to be settled. */
  record Settle(long at, long call, Settling how, long message, int incarnation) implements Event {}

  /** Response to a settlement. */
  record Settled(long at, long call, Answer answer, String detail) implements Event {}

  /**
   * A {@link Heartbeat} is about to send its first message, or has received one. One message was
   * sent and delivered between two of these events.
   */
  record Beat(long at, int incarnation) implements Event {}

  /** The broker is a cluster. Recorded before any process accepts calls. */
  record Replicated(long at) implements Event {}

  /** A fault was injected or repaired. */
  record Fault(long at, String what) implements Event {}

  /** An event of the {@link JobWorkload}. */
  record OfJob(long at, JobEvent event) implements Event {}

  /** All queues were drained, and all their messages acked. */
  record Drained(long at) implements Event {}
}
