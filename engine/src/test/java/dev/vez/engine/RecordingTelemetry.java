package dev.vez.engine;

import dev.vez.domain.effect.MessagesDropped;
import dev.vez.ports.hooks.HookKind;
import dev.vez.ports.telemetry.QueueEvent;
import dev.vez.ports.telemetry.Telemetry;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** Adds up the reported metrics. */
public final class RecordingTelemetry implements Telemetry {

  private final Map<String, Long> sums = new TreeMap<>();
  private int commits;
  private final List<Long> commitNanos = new ArrayList<>();
  private final List<String> deliveries = new ArrayList<>();

  /** Number of commits. */
  public int commits() {
    return commits;
  }

  /** Duration of each commit in nanoseconds. */
  public List<Long> commitNanos() {
    return commitNanos;
  }

  /** Sums of counts, by names such as {@code orders PUBLISHED}. */
  public Map<String, Long> sums() {
    return sums;
  }

  /** Number of failed runs of all scripts. */
  public long scriptFailures() {
    return sumOf(" failed");
  }

  private long sumOf(String suffix) {
    return sums.entrySet().stream()
        .filter(each -> each.getKey().endsWith(suffix))
        .mapToLong(Map.Entry::getValue)
        .sum();
  }

  /** Deliveries in order, such as {@code orders tenant x3 after 20 ms}. */
  public List<String> deliveries() {
    return deliveries;
  }

  @Override
  public void happened(QueueEvent event, String queue, long messages) {
    add(queue + " " + event, messages);
  }

  @Override
  public void dropped(String queue, MessagesDropped.Reason reason, long messages) {
    add(queue + " " + reason + " dropped", messages);
  }

  @Override
  public void delivered(String queue, String tenant, int weight, long latencyMillis) {
    deliveries.add(queue + " " + tenant + " x" + weight + " after " + latencyMillis + " ms");
  }

  @Override
  public void scheduled(String queue, long rounds, long visits) {
    add(queue + " rounds", rounds);
    add(queue + " visits", visits);
  }

  @Override
  public void throttled(String sharedLimit, boolean passed, long decisions) {
    add(sharedLimit + (passed ? " pass" : " hit"), decisions);
  }

  @Override
  public void committed(long durationNanos) {
    commits++;
    commitNanos.add(durationNanos);
  }

  @Override
  public void hookRan(HookKind hook, String queue, long durationNanos) {
    add(queue + " " + hook + " ran", 1);
  }

  @Override
  public void hookFailed(HookKind hook, String queue) {
    add(queue + " " + hook + " failed", 1);
  }

  private void add(String name, long count) {
    if (count > 0) {
      sums.merge(name, count, Long::sum);
    }
  }
}
