package dev.vez.domain.config;

import java.util.Comparator;

/**
 * The owner of settings: a queue, one tenant of a queue, or a shared limit. Targets are ordered by
 * queue and then by key, so shared limits come first, and each queue precedes its tenants.
 *
 * @param queue name of the queue; empty for a shared limit
 * @param key the tenant, or the name or prefix of the shared limit; empty for a queue
 */
public record Target(String queue, String key) implements Comparable<Target> {

  /** The kinds of targets. */
  public enum Kind {
    QUEUE,
    TENANT,
    LIMIT
  }

  private static final Comparator<Target> ORDER =
      Comparator.comparing(Target::queue).thenComparing(Target::key);

  public static Target ofQueue(String queue) {
    return new Target(queue, "");
  }

  public static Target ofTenant(String queue, String tenant) {
    return new Target(queue, tenant);
  }

  public static Target ofLimit(String limit) {
    return new Target("", limit);
  }

  public Kind kind() {
    return queue.isEmpty() ? Kind.LIMIT : key.isEmpty() ? Kind.QUEUE : Kind.TENANT;
  }

  /**
   * Returns the target from which this one inherits limits: the queue of a tenant, or the prefix of
   * a shared limit. Other targets get a parent that never has settings.
   */
  public Target parent() {
    if (kind() == Kind.TENANT) {
      return ofQueue(queue);
    }
    int end = key.indexOf(LimitName.PREFIX_END);
    return ofLimit(end < 0 || LimitName.isPattern(key) ? "" : key.substring(0, end + 1) + "*");
  }

  /** Returns {@code QUEUE}, {@code QUEUE/TENANT} or the name of the shared limit. */
  public String name() {
    return kind() == Kind.TENANT ? queue + "/" + key : queue + key;
  }

  @Override
  public int compareTo(Target other) {
    return ORDER.compare(this, other);
  }
}
