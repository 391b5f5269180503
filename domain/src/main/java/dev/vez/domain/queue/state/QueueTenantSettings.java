package dev.vez.domain.queue.state;

import dev.vez.domain.config.RateLimit;
import dev.vez.domain.config.Setting;
import dev.vez.domain.config.TenantSettings;
import dev.vez.domain.hash.Digest;
import dev.vez.domain.id.RingPosition;
import dev.vez.domain.record.TenantSettingsRecord;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The settings of a queue's tenants: per-tenant defaults, and overrides for individual tenants. */
public final class QueueTenantSettings {

  private final MessageQueue queue;

  /** By tenant. Never iterated, because the order is undefined. */
  private final Map<String, TenantSettings> ofTenant = new HashMap<>();

  private TenantSettings ofEach = TenantSettings.NONE;

  /** Number of sets that contain a backlog limit. */
  private int backlogs;

  // These two are read for every delivery.

  /** Concurrency limit of tenants without an override. */
  long concurrency = Long.MAX_VALUE;

  /** Whether deliveries of the whole queue are stopped. */
  private boolean isPaused;

  /**
   * Parked flows up to this position have yet to be checked, because {@link #concurrency} was
   * raised. {@link RingPosition#NONE} if there are none.
   */
  private RingPosition releaseUpTo = RingPosition.NONE;

  /** Hash of the last written record of the per-tenant defaults. */
  private Digest written = Digest.ZERO;

  QueueTenantSettings(MessageQueue queue) {
    this.queue = queue;
  }

  /** Whether deliveries of the whole queue are stopped. */
  public boolean isPaused() {
    return isPaused;
  }

  /** Whether turns are charged by worker time, and not by messages. */
  public boolean isFairByTime() {
    return ofEach.isFairByTime();
  }

  /** Whether any backlog is limited. */
  public boolean limitsBacklogs() {
    return backlogs > 0;
  }

  /**
   * Returns a tenant's rate limit, or null if it has none.
   *
   * @param own the tenant's overrides, or null
   */
  @Nullable RateLimit rate(@Nullable TenantSettings own) {
    return own == null || own.rate() == null ? ofEach.rate() : own.rate();
  }

  /** Returns a tenant's backlog limit. */
  public long backlogMax(String tenant) {
    TenantSettings own = ofTenant.get(tenant);
    long backlog = own == null || own.backlog() == Setting.UNSET ? ofEach.backlog() : own.backlog();
    return backlog == Setting.UNSET ? Long.MAX_VALUE : backlog;
  }

  /** Returns the settings of a tenant or {@link TenantSettings#EACH_TENANT}. */
  public TenantSettings get(String tenant) {
    return tenant.equals(TenantSettings.EACH_TENANT)
        ? ofEach
        : ofTenant.getOrDefault(tenant, TenantSettings.NONE);
  }

  /** Replaces the settings of a tenant or {@link TenantSettings#EACH_TENANT}. */
  public void set(String tenant, TenantSettings settings) {
    TenantSettings earlier = get(tenant);
    backlogs += countBacklog(settings) - countBacklog(earlier);

    if (tenant.equals(TenantSettings.EACH_TENANT)) {
      ofEach = settings;
      isPaused = settings.isPaused();
      concurrency = settings.concurrencyMax();
    } else if (settings.equals(TenantSettings.NONE)) {
      ofTenant.remove(tenant);
    } else {
      ofTenant.put(tenant, settings);
    }
    Flow flow = queue.flow(tenant);
    if (flow != null) {
      flow.limits.setSettings(own(tenant));
    }
    queue.refreshDeliverable();
  }

  public RingPosition releaseUpTo() {
    return releaseUpTo;
  }

  public void setReleaseUpTo(RingPosition last) {
    releaseUpTo = last;
  }

  public void restore(TenantSettingsRecord record) {
    set(record.tenant(), record.settings());
    if (record.tenant().equals(TenantSettings.EACH_TENANT)) {
      written = queue.group.changes.hashOf(record);
      releaseUpTo = record.releaseUpTo();
    }
  }

  /** Writes the record of the per-tenant defaults. */
  public void write() {
    TenantSettingsRecord record =
        new TenantSettingsRecord(
            queue.id, TenantSettings.EACH_TENANT, ofEach, releaseUpTo, queue.ring.rounds());
    if (record.settings().equals(TenantSettings.NONE)
        && releaseUpTo.equals(RingPosition.NONE)
        && record.rounds().equals(TenantSettingsRecord.Rounds.NONE)) {
      queue.group.changes.removeReplaced(queue.sum, written, record.key());
      written = Digest.ZERO;
    } else {
      written = queue.group.changes.replace(queue.sum, written, record);
    }
  }

  /** Returns a tenant's overrides, or null. */
  @Nullable TenantSettings own(String tenant) {
    return ofTenant.isEmpty() ? null : ofTenant.get(tenant);
  }

  private static int countBacklog(TenantSettings settings) {
    return settings.backlog() == Setting.UNSET ? 0 : 1;
  }
}
