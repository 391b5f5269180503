package dev.vez.client;

/** Processes the jobs of a queue; see {@link VezClient#consume}. */
@FunctionalInterface
public interface JobHandler {

  /**
   * Processes one job, on a thread of the client. May block. The work must be finished when this
   * method returns, because the message is then acked.
   *
   * @throws Exception to fail the attempt. A {@link Verdict} says what happens next. Otherwise, the
   *     message is retried after a backoff, unless the queue's {@code on_failure} script decides
   */
  void handle(Job job) throws Exception;
}
