package dev.vez.cli.demo;

import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** Statistics of one queue. Times are in nanoseconds since the workers started. */
final class QueueStatistics {

  static final String NOISY = "noisy";

  /** Beginning of the names of the quiet tenants, which have numbers from 1. */
  static final String QUIET = "quiet-";

  static final int QUIET_TENANTS = 9;

  /** Messages of each quiet tenant. */
  static final int QUIET_MESSAGES = 20;

  /**
   * Number of first deliveries whose distribution is shown. With fair scheduling, each tenant gets
   * the same number of them.
   */
  static final int FIRST_DELIVERIES = (1 + QUIET_TENANTS) * QUIET_MESSAGES;

  private final String queue;
  private final int messages;
  private final Map<String, Figures> tenants = new LinkedHashMap<>();

  // IDs of messages, because a message can be delivered again after a leader change.
  private final Set<String> delivered = new HashSet<>();
  private final Set<String> done = new HashSet<>();

  QueueStatistics(String queue, int noisyMessages) {
    this.queue = queue;
    this.messages = noisyMessages + QUIET_TENANTS * QUIET_MESSAGES;
    add(NOISY, noisyMessages);
    for (int i = 1; i <= QUIET_TENANTS; i++) {
      add(QUIET + i, QUIET_MESSAGES);
    }
  }

  private void add(String tenant, int sent) {
    tenants.put(tenant, new Figures(tenant, sent, 0, 0, 0, 0, 0));
  }

  String queue() {
    return queue;
  }

  /** Records the delivery of a message to a worker. */
  synchronized void delivered(String tenant, String id, long nanos) {
    if (delivered.add(id)) {
      boolean early = delivered.size() <= FIRST_DELIVERIES;
      tenants.computeIfPresent(tenant, (name, figures) -> figures.taken(nanos, early));
    }
  }

  /** Records that a message was processed. */
  synchronized void done(String tenant, String id, long nanos) {
    if (done.add(id)) {
      tenants.computeIfPresent(tenant, (name, figures) -> figures.finished(nanos));
    }
  }

  /** Statistics of all tenants, the noisy one first. */
  synchronized List<Figures> figures() {
    return List.copyOf(tenants.values());
  }

  synchronized int left() {
    return messages - done.size();
  }

  /**
   * Statistics of one tenant.
   *
   * @param tenant name of the tenant
   * @param sent messages published
   * @param early deliveries among the first ones of the queue
   * @param waitNanos sum of the waiting times of all delivered messages
   * @param taken messages delivered to workers
   * @param done messages processed
   * @param lastNanos when the last one was processed
   */
  record Figures(
      String tenant, int sent, int early, long waitNanos, int taken, int done, long lastNanos) {

    private Figures taken(long nanos, boolean isEarly) {
      int nowEarly = early + (isEarly ? 1 : 0);
      return new Figures(tenant, sent, nowEarly, waitNanos + nanos, taken + 1, done, lastNanos);
    }

    private Figures finished(long nanos) {
      return new Figures(
          tenant, sent, early, waitNanos, taken, done + 1, Math.max(lastNanos, nanos));
    }
  }
}
