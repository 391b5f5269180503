package dev.vez.app.telemetry;

import dev.vez.engine.admission.Utf8;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * Assigns labels in metrics to the busiest tenants or shared limits. All others share one label,
 * which bounds cardinality whatever clients do. Thread-safe.
 *
 * <p>Candidates are counted with the Space-Saving algorithm (Metwally, Agrawal and El Abbadi,
 * "Efficient Computation of Frequent and Top-k Elements in Data Streams", 2005). A name keeps its
 * label until the process ends, because a counter must never decrease.
 */
final class BusiestTenants {

  /** Shared label of all other names. */
  static final String OTHER = "other";

  private static final int CANDIDATES_PER_LABEL = 4;
  private static final int LENGTH_MAX = 100;
  private static final int START_BYTES_MAX = 90;

  private final int labelsMax;
  private final Map<String, Long> candidates = new HashMap<>();
  private final Map<String, String> labels = new LinkedHashMap<>();
  private long total;

  /**
   * @param labelsMax maximum number of names with their own label; 0 for none
   */
  BusiestTenants(int labelsMax) {
    this.labelsMax = labelsMax;
  }

  /** Truncates a long name, and appends a hash because other names may share its prefix. */
  static String shortened(String tenant) {
    return tenant.length() <= LENGTH_MAX
        ? tenant
        : Utf8.cut(tenant, START_BYTES_MAX) + "~" + Integer.toHexString(tenant.hashCode());
  }

  /** Whether a name has its own label. */
  synchronized boolean hasLabel(String tenant) {
    return labels.containsKey(shortened(tenant));
  }

  /** Counts events for a name and returns its label. */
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
    // A name needs a share of at least 1/labelsMax, which at most labelsMax names can have at a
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
