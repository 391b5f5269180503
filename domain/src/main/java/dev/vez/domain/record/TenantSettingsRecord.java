package dev.vez.domain.record;

import dev.vez.domain.config.TenantSettings;
import dev.vez.domain.id.QueueId;
import dev.vez.domain.id.RingPosition;

/**
 * The settings of one tenant, or of each tenant of a queue.
 *
 * @param queue the queue
 * @param tenant the tenant, or {@link TenantSettings#EACH_TENANT}
 * @param settings at least one is set, unless {@code releaseUpTo} is
 * @param releaseUpTo for {@link TenantSettings#EACH_TENANT}: the settings have changed, and parked
 *     flows up to this position have yet to be checked; otherwise {@link RingPosition#NONE}
 * @param rounds for {@link TenantSettings#EACH_TENANT}: the rounds of a queue that is fair by time;
 *     otherwise {@link Rounds#NONE}
 */
public record TenantSettingsRecord(
    QueueId queue, String tenant, TenantSettings settings, RingPosition releaseUpTo, Rounds rounds)
    implements StateRecord {

  /**
   * Numbered rounds of turns.
   *
   * @param current number of the current round, 0 if the queue has never been fair by time
   * @param sinceIndex log index of the entry that made the queue fair by time. The worker time of
   *     earlier leases is not charged
   */
  public record Rounds(long current, long sinceIndex) {
    /** All flows are in one ring. */
    public static final Rounds NONE = new Rounds(0, 0);
  }

  /** Creates the record of settings without rounds. */
  public TenantSettingsRecord(
      QueueId queue, String tenant, TenantSettings settings, RingPosition releaseUpTo) {
    this(queue, tenant, settings, releaseUpTo, Rounds.NONE);
  }

  @Override
  public RecordKey key() {
    return new RecordKey.OfTenantSettings(queue, tenant);
  }
}
