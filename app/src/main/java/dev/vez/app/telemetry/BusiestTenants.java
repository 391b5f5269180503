package dev.vez.app.telemetry;

import dev.vez.engine.admission.Utf8;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * Assigns labels in metrics to the busiest keys. All other keys share one label, which limits the
 * number of time series for any client behaviour. Thread-safe.
 *
 * <p>Candidates are counted with the Space-Saving algorithm (Metwally, Agrawal and El Abbadi,
 * "Efficient Computation of Frequent and Top-k Elements in Data Streams", 2005). A key keeps its
 * label until the process ends, because a counter must never decrease.
 */
final class BusiestTenants {

  /** Shared label of all other keys. */
  static final String OTHER = "other";

  private static final int CANDIDATES_PER_LABEL = 4;
  private static final int LENGTH_MAX = 100;
  private static final int START_BYTES_MAX = 90;

  private final int labelsMax;
  private final Map<String, Long> candidates = new HashMap<>();
  private final Map<String, String> labels = new LinkedHashMap<>();
  private long total;

  /**
   * @param labelsMax maximum number of keys with their own label; 0 to give none to any key
   */
  BusiestTenants(int labelsMax) {
    this.labelsMax = labelsMax;
  }

  /** Cuts a long key, and adds a hash because others may begin in the same way. */
  static String shortened(String tenant) {
    return tenant.length() <= LENGTH_MAX
        ? tenant
        : Utf8.cut(tenant, START_BYTES_MAX) + "~" + Integer.toHexString(tenant.hashCode());
  }

  /** Whether a key has its own label. */
  synchronized boolean hasLabel(String tenant) {
    return labels.containsKey(shortened(tenant));
  }

  /** Counts events of a key and returns its label. */
  synchronized String labelOf(String fullTenant, long amount) {
    String tenant = shortened(fullTenant);
    String label = labels.get(tenant);
    if (label != null) {
      return label;
    }
    if (labels.size() >= labelsMax) {
      return OTHER;
    }
    total += amount;
    long count = count(tenant, amount);
    // A key needs a share of at least 1/labelsMax. At most labelsMax keys can have this at any
    // time.
    if (count * labelsMax < total) {
      return OTHER;
    }
    candidates.remove(tenant);
    String own = tenant.equals(OTHER) ? "\"" + OTHER + "\"" : tenant;
    labels.put(tenant, own);
    return own;
  }

  private long count(String tenant, long amount) {
    Long known = candidates.get(tenant);
    if (known != null || candidates.size() < labelsMax * CANDIDATES_PER_LABEL) {
      return candidates.merge(tenant, amount, Long::sum);
    }
    Map.Entry<String, Long> least = null;
    for (Map.Entry<String, Long> candidate : candidates.entrySet()) {
      if (least == null || candidate.getValue() < least.getValue()) {
        least = candidate;
      }
    }
    long inherited = 0;
    if (least != null) {
      inherited = least.getValue();
      candidates.remove(least.getKey());
    }
    candidates.put(tenant, inherited + amount);
    return inherited + amount;
  }
}
