package dev.vez.simulation.audit;

import dev.vez.domain.config.GroupSettings;
import dev.vez.simulation.audit.Event.Delivered;
import dev.vez.simulation.audit.Event.JobEnded;
import dev.vez.simulation.audit.Event.JobLost;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;

/** Checks what happens to the jobs of honest workers. They use the default number of attempts. */
final class JobAudit {

  private static final int ATTEMPTS_MAX = GroupSettings.DEFAULT.maxAttempts();

  private static final int LOSSES_MAX = 10;

  private final Findings findings;
  private final Set<Long> done = new HashSet<>();
  private final Set<Long> hopeless = new HashSet<>();

  /** Number of failed attempts by message. */
  private final Map<Long, Integer> failures = new HashMap<>();

  /** How often a worker has crashed while it ran a job, by message. */
  private final Map<Long, Integer> crashes = new HashMap<>();

  /** How often a message was skipped. */
  private final Map<Long, Integer> skipped = new HashMap<>();

  /**
   * How often the broker had to guess whether a worker had started its next job when its connection
   * broke.
   */
  private int guesses;

  private int restarts;

  JobAudit(Findings findings) {
    this.findings = findings;
  }

  void ended(JobEnded job) {
    if (job.isHopeless()) {
      hopeless.add(job.message());
    }
    int failed = failures.merge(job.message(), job.hasFailed() ? 1 : 0, Integer::sum);
    if (job.hasFailed() && failed > ATTEMPTS_MAX + restarts) {
      findings.breach(
          Invariant.FAILING_JOB_GIVEN_UP,
          "Message " + job.message() + " has failed " + failed + " times");
    }
    if (!job.hasFailed() && !done.add(job.message())) {
      findings.breach(
          Invariant.JOB_DONE_ONCE, "The job of message " + job.message() + " was done twice");
    }
  }

  void lost(JobLost job) {
    int lost = crashes.merge(job.message(), 1, Integer::sum);
    if (job.isCulprit() && lost > LOSSES_MAX + restarts) {
      findings.breach(
          Invariant.FAILING_JOB_GIVEN_UP,
          "Message " + job.message() + " has killed " + lost + " workers");
    }
  }

  /**
   * A worker has skipped a message. If it starts a later one before the broker ends the lease, the
   * broker concludes that it has started this one too.
   */
  void skipped(long message) {
    skipped.merge(message, 1, Integer::sum);
  }

  /** The broker has failed. The new leader does not know which workers have crashed. */
  void restarted() {
    restarts++;
    guesses++;
  }

  /** The connection of a consumer has ended. */
  void disconnected() {
    guesses++;
  }

  /** A message was delivered to a worker that extends its leases. */
  void delivered(Delivered event) {
    int failed = failures.getOrDefault(event.message(), 0);
    if (event.attempts() > failed || event.losses() > lossesMax(event.message())) {
      findings.breach(
          Invariant.WORKING_JOB_KEPT,
          "Message "
              + event.message()
              + " has failed "
              + failed
              + " times, but the broker has counted "
              + event.attempts()
              + " attempts and "
              + event.losses()
              + " losses");
    }
  }

  private int lossesMax(long message) {
    return crashes.getOrDefault(message, 0) + guesses + skipped.getOrDefault(message, 0);
  }

  /** A message was delivered from a dead-letter queue. */
  void deadLetter(Delivered event) {
    if (!hopeless.contains(event.message())
        && (!crashes.containsKey(event.message()) || lossesMax(event.message()) < LOSSES_MAX)) {
      findings.breach(
          Invariant.WORKING_JOB_KEPT,
          "Message "
              + event.message()
              + " became a dead letter after "
              + failures.getOrDefault(event.message(), 0)
              + " failures");
    }
  }
}
