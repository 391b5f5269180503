package dev.vez.client;

import dev.vez.client.internal.Arguments;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;

/**
 * The settings that an application declares for a queue, a tenant or a shared limit. Immutable:
 * each method returns a copy.
 *
 * <pre>{@code
 * client.declareQueue(
 *     "reports",
 *     Settings.of().perTenant(Limits.of().concurrency(3)).timeout(Duration.ofMinutes(5)));
 * }</pre>
 *
 * <p>A negative count or duration causes an {@link IllegalArgumentException}. The broker checks the
 * ranges, which docs/reference/settings.md lists, and rejects settings that do not apply to the
 * target.
 */
public final class Settings {

  /** What the tenants of a queue share equally. */
  public enum FairBy {
    /** The number of deliveries. */
    MESSAGES,
    /** The time that workers spend on their jobs. */
    TIME
  }

  /** Where idempotency keys are unique. */
  public enum IdempotencyScope {
    /** Within each tenant. */
    TENANT,
    /** Within the whole queue. */
    QUEUE
  }

  private static final Settings NONE = new Settings(dev.vez.protos.vez.v1.Settings.newBuilder());

  private final dev.vez.protos.vez.v1.Settings fields;

  private Settings(dev.vez.protos.vez.v1.Settings.Builder fields) {
    this.fields = fields.build();
  }

  /** Returns settings in which nothing is set. */
  public static Settings of() {
    return NONE;
  }

  /** Whether nothing was set, not even an empty list. */
  boolean isNone() {
    return this == NONE;
  }

  /** Queue: the limits of each tenant that has none of its own. Implies {@link #requireTenant}. */
  public Settings perTenant(Limits limits) {
    return new Settings(copy().setPerTenant(Objects.requireNonNull(limits, "perTenant").fields));
  }

  /** Queue: the limits of each lane. */
  public Settings perLane(LaneLimits limits) {
    return new Settings(copy().setPerLane(Objects.requireNonNull(limits, "perLane").fields));
  }

  /**
   * Queue: whether messages without a tenant are rejected. By default, they are rejected if {@link
   * #perTenant} has a limit, because a forgotten tenant would turn its limits into limits of the
   * queue.
   */
  public Settings requireTenant(boolean isRequired) {
    return new Settings(copy().setRequireTenant(isRequired));
  }

  /**
   * Queue: its shared limits; none by default. {@code llm:tokens} applies to every message, {@code
   * customer:{tenant}} does so with the tenant inserted, and {@code endpoint:*} lets messages name
   * limits with this prefix.
   */
  public Settings sharedLimits(String... names) {
    var changed = copy().clearSharedLimits();
    for (String name : names) {
      changed.addSharedLimits(Arguments.text("sharedLimits", name));
    }
    return new Settings(changed);
  }

  /** Queue: how long a job may run before it gets the stop signal; zero (default) for no limit. */
  public Settings timeout(Duration timeout) {
    return new Settings(copy().setTimeoutMs(millis("timeout", timeout)));
  }

  /** Queue: how long a lease lasts; 30 seconds by default. The client extends it during a job. */
  public Settings visibilityTimeout(Duration timeout) {
    return new Settings(copy().setVisibilityTimeoutMs(millis("visibilityTimeout", timeout)));
  }

  /** Queue: failed attempts until a message is a dead letter; 20 by default, 0 for no limit. */
  public Settings maxAttempts(int attempts) {
    return new Settings(copy().setMaxAttempts(Arguments.count("maxAttempts", attempts)));
  }

  /**
   * Queue: the delays before the first retry, the second, and so on; the last one repeats. 1 to 16
   * delays of up to 7 days, by default 1 s, 10 s, 1 min, 5 min and 10 min. The broker adds jitter.
   */
  public Settings retryDelays(Duration... delays) {
    List<Long> millis = Arguments.retryDelays("retryDelays", Arrays.asList(delays));
    return new Settings(copy().clearRetryDelaysMs().addAllRetryDelaysMs(millis));
  }

  /** Queue: the delay of messages that set none; zero by default. */
  public Settings delay(Duration delay) {
    return new Settings(copy().setDelayMs(millis("delay", delay)));
  }

  /** Queue: the time to live of messages that set none; zero (default) for no expiry. */
  public Settings ttl(Duration ttl) {
    return new Settings(copy().setTtlMs(millis("ttl", ttl)));
  }

  /** Queue: what tenants share equally; {@link FairBy#MESSAGES} by default. */
  public Settings fairBy(FairBy what) {
    return new Settings(copy().setFairBy(what.name().toLowerCase(Locale.ROOT)));
  }

  /**
   * Queue: whether a failed or snoozed message keeps its position, and pauses its lane or else its
   * tenant until its retry; false by default.
   */
  public Settings keepOrder(boolean keeps) {
    return new Settings(copy().setKeepOrder(keeps));
  }

  /** Queue: where idempotency keys are unique; {@link IdempotencyScope#TENANT} by default. */
  public Settings idempotencyScope(IdempotencyScope scope) {
    return new Settings(copy().setIdempotencyScope(scope.name().toLowerCase(Locale.ROOT)));
  }

  /** Queue: a fixed time for which idempotency keys are remembered. */
  public Settings idempotencyWindow(Duration window) {
    return new Settings(copy().setIdempotencyWindowMs(millis("idempotencyWindow", window)));
  }

  /** Queue: the queue that gets its dead letters; {@code QUEUE.dlq} by default. */
  public Settings deadLetterQueue(String queue) {
    return new Settings(copy().setDeadLetterQueue(Arguments.text("deadLetterQueue", queue)));
  }

  /** Queue: texts for people and tools, which the broker only stores. */
  public Settings tags(Map<String, String> tags) {
    return new Settings(copy().clearTags().putAllTags(tags));
  }

  /** Queue: texts that the broker only stores, and that any permission for the queue can read. */
  public Settings attributes(Map<String, String> attributes) {
    return new Settings(copy().clearAttributes().putAllAttributes(attributes));
  }

  /** Queue: the maximum number of unsettled messages of a worker that uses {@code fila.v1}. */
  public Settings maxPerConsumer(int messages) {
    return new Settings(copy().setMaxPerConsumer(Arguments.count("maxPerConsumer", messages)));
  }

  /**
   * Queue: Lua source that defines {@code on_enqueue(msg)}. An empty string removes the script. By
   * default, the queue keeps its script.
   */
  public Settings onEnqueue(String script) {
    return new Settings(copy().setOnEnqueue(Arguments.text("onEnqueue", script)));
  }

  /** Queue: Lua source that defines {@code on_failure(msg)}; otherwise like {@link #onEnqueue}. */
  public Settings onFailure(String script) {
    return new Settings(copy().setOnFailure(Arguments.text("onFailure", script)));
  }

  /** Queue, tenant or shared limit: whether deliveries are stopped; false by default. */
  public Settings paused(boolean isPaused) {
    return new Settings(copy().setPaused(isPaused));
  }

  /** Tenant or shared limit: the maximum number of running jobs; by default no limit. */
  public Settings concurrency(int jobs) {
    return new Settings(copy().setConcurrency(Arguments.count("concurrency", jobs)));
  }

  /**
   * Tenant or shared limit: deliveries per second, or units per second if messages have amounts; by
   * default no limit.
   */
  public Settings rate(double perSecond) {
    return new Settings(copy().setRate(perSecond));
  }

  /** Tenant or shared limit: how much of the rate can be saved up and used at once. */
  public Settings burst(double amount) {
    return new Settings(copy().setBurst(amount));
  }

  /** Tenant: the maximum number of pending messages; by default no limit. */
  public Settings backlog(long messages) {
    Arguments.range("backlog", messages, 0, Long.MAX_VALUE);
    return new Settings(copy().setBacklog(messages));
  }

  /** Tenant: its share of the queue is proportional to its weight; 1 by default. */
  public Settings weight(int weight) {
    return new Settings(copy().setWeight(Arguments.count("weight", weight)));
  }

  private dev.vez.protos.vez.v1.Settings.Builder copy() {
    return fields.toBuilder();
  }

  private static long millis(String name, Duration duration) {
    Arguments.upTo(name, duration, Duration.ofDays(3_650), "ten years");
    return Arguments.millis(duration);
  }

  /** Returns the settings as they are declared. */
  dev.vez.protos.vez.v1.Settings encode() {
    return fields.getPerTenant().getSerializedSize() > 0 && !fields.hasRequireTenant()
        ? copy().setRequireTenant(true).build()
        : fields;
  }
}
