package dev.vez.engine.messaging;

import dev.vez.domain.config.Setting;
import dev.vez.domain.config.Settings;
import dev.vez.domain.config.SharedLimitsSetting;
import dev.vez.domain.message.JobRef;
import dev.vez.domain.message.OnConflict;
import dev.vez.domain.message.Publication;
import dev.vez.domain.message.Recurrence;
import dev.vez.engine.admission.ScopedKey;
import dev.vez.engine.catalogue.QueueDescriptor;
import dev.vez.ports.delivery.PublishOptions;
import dev.vez.ports.hooks.EnqueueHookOutput;
import dev.vez.ports.result.Rejection;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Applies the queue's settings and the producer's API key to a new message. The message states its
 * tenant and its needs; the queue decides what is allowed, and supplies the defaults.
 *
 * @param boundTenant the tenant to which the producer's API key is bound; empty for none
 */
record PublishRules(Settings settings, String boundTenant) {

  private static final long SCHEDULE_BYTES_PER_SECOND = 1_024;

  /** Returns why the producer's API key may not publish a message, or null if it may. */
  @Nullable Rejection forbidden(String requestedTenant, Map<String, Integer> limits) {
    if (boundTenant.isEmpty()) {
      return null;
    }
    if (!requestedTenant.equals(boundTenant)) {
      return Rejection.PermissionDenied.boundTo(boundTenant);
    }
    return limits.isEmpty()
        ? null
        : new Rejection.PermissionDenied(
            "an API key that is bound to a tenant cannot send limits: omit them");
  }

  /**
   * Returns why the producer's API key may not publish a schedule, or null if it may. Each run
   * copies the message, also after the key is revoked, so the bytes per second are limited.
   */
  @Nullable Rejection tooFrequent(Recurrence rule, int bytes) {
    long max = SCHEDULE_BYTES_PER_SECOND * (rule.isInterval() ? rule.everyMillis() / 1_000 : 60);
    return boundTenant.isEmpty() || bytes <= max
        ? null
        : new Rejection.InvalidArgument(
            "repeat",
            "with an API key that is bound to a tenant, this schedule's message may have at most %d bytes (%d per second of the interval; cron counts as a minute), but has %d"
                .formatted(max, SCHEDULE_BYTES_PER_SECOND, bytes));
  }

  /**
   * Returns why the queue does not accept a message, or null if it does.
   *
   * @param tenant the tenant after the script, if any, has run
   */
  @Nullable Rejection invalid(String requestedTenant, Map<String, Integer> limits, String tenant) {
    if (requestedTenant.isEmpty()
        && settings.flag(Setting.REQUIRE_TENANT)
        && tenant.equals(EnqueueHookOutput.DEFAULT_TENANT)) {
      return new Rejection.InvalidArgument(
          "tenant",
          "is required, because the queue has require_tenant set, which declaring per_tenant limits does by default. For work that belongs to no customer, use a tenant such as \"system\"");
    }
    for (String name : limits.keySet()) {
      if (!sharedLimits().allows(tenant, name)) {
        return new Rejection.InvalidArgument(
            "limits",
            "\"%s\" is not allowed by the queue's shared_limits setting (%s)"
                .formatted(
                    name,
                    settings.has(Setting.SHARED_LIMITS)
                        ? String.join(", ", sharedLimits().entries())
                        : "not set"));
      }
    }
    return null;
  }

  /**
   * Returns the rejection of a call by unique key that has found nothing because it lacks a tenant,
   * or null. With a script, producers need not name the tenant that the queue requires.
   */
  static @Nullable Rejection missingTenant(QueueDescriptor queue, JobRef job) {
    return !job.uniqueKey().isEmpty()
            && job.owner().isEmpty()
            && queue.settings().flag(Setting.REQUIRE_TENANT)
            && queue.onEnqueue() == null
        ? new Rejection.InvalidArgument(
            "tenant",
            "is required, because the queue has require_tenant set, and each tenant has its own unique keys")
        : null;
  }

  SharedLimitsSetting sharedLimits() {
    return SharedLimitsSetting.of(settings);
  }

  /**
   * Completes what the message and the script ask for with the queue's defaults. The maximum delay
   * is at least the delay, and only exists with a unique key.
   */
  Publication publication(String requestedTenant, PublishOptions requested) {
    String key = ScopedKey.of(requestedTenant, requested.uniqueKey());
    OnConflict onConflict = Objects.requireNonNull(requested.onConflict());
    if (requested.batchTimeoutMillis() > 0) {
      // Only its batch decides when a follow-up runs.
      return new Publication.FollowUp(
          key,
          requested.batchTimeoutMillis(),
          requested.keepMillis(),
          null,
          onConflict == OnConflict.SKIP);
    }
    long delay = orDefault(requested.delayMillis(), Setting.DELAY);
    long ttl = orDefault(requested.ttlMillis(), Setting.TTL);
    if (key.isEmpty()) {
      return delay == 0 && ttl == 0 && requested.keepMillis() == 0
          ? Publication.Message.PLAIN
          : new Publication.Message(
              delay, ttl, "", 0, requested.keepMillis(), null, OnConflict.FAIL);
    }
    long maxDelay =
        requested.maxDelayMillis() == 0 ? 0 : Math.max(delay, requested.maxDelayMillis());
    return new Publication.Message(
        delay, ttl, key, maxDelay, requested.keepMillis(), null, onConflict);
  }

  private long orDefault(long millis, Setting setting) {
    return millis == PublishOptions.UNSET ? settings.number(setting) : millis;
  }

  /**
   * Returns the string under which an idempotency key is stored. A bound API key never uses the
   * scope of the queue, where it could suppress the messages of other tenants and learn their IDs.
   */
  String idempotencyKey(String requestedTenant, String key) {
    boolean isOfQueue =
        boundTenant.isEmpty() && settings.text(Setting.IDEMPOTENCY_SCOPE).equals("queue");
    return ScopedKey.of(isOfQueue ? "" : requestedTenant, key);
  }
}
