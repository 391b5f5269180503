package dev.vez.client;

/** Learns how each attempt has ended; see {@link Instrumentation#withOutcomeHook}. */
@FunctionalInterface
public interface OutcomeHook {

  /**
   * Called once for each call of a handler, after the broker has answered, with the job's MDC and
   * span. Up to ten calls for a consumer run at once, on threads that hold no slot. While 1,000
   * calls are waiting, the consumer starts no jobs. When it ends, it waits for them for at most
   * {@link ClientOptions#timeout}.
   *
   * @throws Exception which is logged, and changes nothing
   */
  void onOutcome(Job job, Outcome outcome) throws Exception;
}
