package dev.vez.ports.api;

import dev.vez.domain.message.DelayedCounts;
import dev.vez.ports.delivery.ConsumerIdentity;
import java.util.List;
import java.util.Map;

/**
 * The health of a queue: its problems, throughput, recent errors and workers. Rates and errors
 * cover only the time since the current leader took over.
 *
 * @param kinds numbers of retrying messages, batches and schedules
 * @param problems worst first
 * @param causes the jobs that cause worker problems
 * @param tenantRates by tenant, for the described tenants that are measured
 * @param lastStarts by tenant, the estimated start of its last pending message, if known
 * @param errors latest first
 * @param workers connected workers, at most {@link #WORKERS_MAX}
 */
public record Diagnosis(
    long scheduled,
    DelayedCounts kinds,
    List<Problem> problems,
    List<ProblemCause> causes,
    Rates rates,
    Map<String, Rates> tenantRates,
    Map<String, Rates.Estimate> lastStarts,
    List<ErrorGroup> errors,
    List<ConsumerIdentity> workers) {

  /** Maximum number of workers. */
  public static final int WORKERS_MAX = 100;

  /**
   * Failed attempts whose errors have the same {@link dev.vez.domain.message.ErrorPattern}.
   *
   * @param example the beginning of the latest error
   * @param firstAgoMillis time since the first of these attempts
   * @param lastAgoMillis time since the latest one
   * @param tenants the tenants of the latest attempts
   */
  public record ErrorGroup(
      String pattern,
      String example,
      long count,
      long firstAgoMillis,
      long lastAgoMillis,
      List<String> tenants) {}

  /** Returns a copy for callers that may only view the queue. */
  public Diagnosis withoutErrors() {
    return new Diagnosis(
        scheduled,
        kinds,
        problems,
        causes.stream().map(ProblemCause::withoutError).toList(),
        rates,
        tenantRates,
        lastStarts,
        List.of(),
        workers);
  }
}
