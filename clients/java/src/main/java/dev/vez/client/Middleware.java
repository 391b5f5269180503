package dev.vez.client;

/** Code that runs around every handler of a client; see {@link Instrumentation#withMiddleware}. */
@FunctionalInterface
public interface Middleware {

  /**
   * Processes a job by calling {@code next} once. Returning without this call fails the attempt.
   *
   * @throws Exception to fail the attempt, or to replace the handler's exception, for example by a
   *     {@link Verdict}. Catching the handler's exception does not make the attempt succeed
   */
  void handle(Job job, Next next) throws Exception;

  /** The remaining middleware, and then the handler. */
  @FunctionalInterface
  interface Next {

    /**
     * Runs the job, and throws its exception. If another thread has made this call, the client
     * waits for it to end.
     *
     * @throws IllegalStateException if it is called twice, or after the middleware has returned
     */
    void run() throws Exception;
  }
}
