package dev.vez.app.telemetry;

import io.opentelemetry.api.common.Attributes;
import java.util.Collection;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;

/** The queues with events. Thread-safe. */
final class MeteredQueues {

  /**
   * Maximum number of queues with their own metrics; all later ones share the label {@code other}.
   */
  static final int QUEUES_MAX = 10_000;

  private static final String OTHER_QUEUES = "other";

  final Attributes common;
  final boolean showsTenants;
  private final Map<String, MeteredQueue> queues = new ConcurrentHashMap<>();

  /**
   * @param common attributes of every metric
   * @param showsTenants whether attributes may contain tenants and shared limits
   */
  MeteredQueues(Attributes common, boolean showsTenants) {
    this.common = common;
    this.showsTenants = showsTenants;
  }

  /** Forgets deleted queues, so that others can take their places. */
  void retainIf(Predicate<String> exists) {
    queues.keySet().removeIf(name -> !name.equals(OTHER_QUEUES) && !exists.test(name));
  }

  MeteredQueue get(String name) {
    MeteredQueue known = queues.get(name);
    if (known != null) {
      return known;
    }
    String label = queues.size() < QUEUES_MAX ? name : OTHER_QUEUES;
    return queues.computeIfAbsent(label, each -> new MeteredQueue(common, each, showsTenants));
  }

  Collection<MeteredQueue> all() {
    return queues.values();
  }
}
