package dev.vez.simulation.workload;

import dev.vez.domain.id.LeaseId;
import dev.vez.domain.id.MessageId;
import dev.vez.domain.message.LimitAmount;
import dev.vez.domain.message.WorkReport;
import dev.vez.ports.delivery.Verdict;
import java.util.List;

/**
 * A message that a consumer holds, or believes it holds.
 *
 * @param queue name of its queue
 * @param number of the message in the run
 * @param id of the message in the broker
 * @param tenant its tenant
 * @param lease of the delivery
 * @param leaseMillis remaining time of the lease at delivery
 * @param amounts what it has taken from its limits
 */
record ConsumerMessage(
    String queue,
    long number,
    MessageId id,
    String tenant,
    LeaseId lease,
    long leaseMillis,
    List<LimitAmount> amounts) {

  /** Whether only workers of a new release can run the job. */
  boolean needsNewRelease() {
    return number % 5 == 2;
  }

  /** Returns the nack of a worker of an old release. */
  NackKind decline() {
    return NackKind.of(new Verdict.Decline(/* isUnknownType= */ number % 2 == 0));
  }

  /** Whether the job kills each worker that runs it. */
  boolean isPoison() {
    return number % 11 == 3;
  }

  /**
   * Returns what the consumer reports with its ack: nothing, or a time that may be wrong and up to
   * twice the amounts. Amounts of 1 are exact.
   */
  WorkReport report() {
    return number % 3 == 0
        ? WorkReport.NONE
        : new WorkReport(
            number % 1_000,
            amounts.stream()
                .filter(each -> each.amount() > 1)
                .map(
                    each ->
                        new LimitAmount(each.sharedLimit(), number * 31 % (2 * each.amount() + 1)))
                .toList());
  }
}
