package dev.vez.domain.queue.limit;

import dev.vez.domain.catalogue.CatalogueChange.TenantValue;
import dev.vez.domain.config.Setting;
import dev.vez.domain.config.TenantSettings;
import dev.vez.domain.id.QueueId;
import dev.vez.domain.id.RingPosition;
import dev.vez.domain.queue.state.Flow;
import dev.vez.domain.queue.state.GroupState;
import dev.vez.domain.queue.state.MessageQueue;
import dev.vez.domain.record.TenantSettingsRecord;
import java.util.List;
import java.util.Objects;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Enforces the limits of tenants: concurrency limits (at most N messages in flight), rate limits,
 * and pauses.
 *
 * <p>A limit is checked when the turn of a flow comes. A flow at its limit is parked: it leaves the
 * ring of its queue, so that it costs nothing until one of its leases ends, the time comes at which
 * it may deliver again, or its limit is raised. It then joins the end of the ring and continues its
 * turn. A limit that blocks no flow does not change the order of deliveries.
 */
public final class ParkedFlows {

  private final GroupState group;

  /** Queues whose parked flows must be checked, because the per-tenant limit was raised. */
  private final TreeSet<QueueId> releasing = new TreeSet<>();

  public ParkedFlows(GroupState group) {
    this.group = group;
  }

  /**
   * Checks up to {@code max} flows that wait for a certain time.
   *
   * @return whether more flows are due
   */
  public boolean check(int max) {
    Flow flow = group.checks.firstDue(group.logTimeMicros());
    for (int left = max; flow != null; left--) {
      if (left == 0) {
        return true;
      }
      group.checks.set(flow, 0);

      flow.unpark();
      flow = group.checks.firstDue(group.logTimeMicros());
    }
    return false;
  }

  /** Changes settings of tenants, which apply to pending messages at once. */
  public void set(MessageQueue queue, List<TenantValue> values) {
    for (TenantValue each : values) {
      TenantSettings earlier = queue.tenantSettings.get(each.tenant());
      TenantSettings settings = earlier.with(each.setting(), each.value());
      Flow flow = queue.flow(each.tenant());
      boolean isOfEach = each.tenant().equals(TenantSettings.EACH_TENANT);
      if (flow != null && !isOfEach && each.setting() == Setting.PAUSED && !settings.isPaused()) {
        flow.limits.endPause();
      }
      if (settings.equals(earlier)) {
        continue;
      }
      queue.tenantSettings.set(each.tenant(), settings);
      if (isOfEach) {
        if (settings.concurrencyMax() > earlier.concurrencyMax()
            || !Objects.equals(settings.rate(), earlier.rate())) {
          releaseLater(queue);
        }
        queue.tenantSettings.write();
      } else {
        group.write(
            queue.id,
            record(queue, each.tenant(), earlier),
            record(queue, each.tenant(), settings));
        if (flow != null) {
          if (each.setting() == Setting.WEIGHT) {
            flow.turns.capDeficit();
          }
          flow.unpark();
        }
      }
    }
  }

  private void releaseLater(MessageQueue queue) {
    Flow last = queue.parked.peekLast();
    if (last != null) {
      queue.tenantSettings.setReleaseUpTo(last.ringPosition());
      releasing.add(queue.id);
    }
  }

  /**
   * Checks flows that were parked when the per-tenant limit changed, up to the entry's limit.
   * Queues share it equally.
   *
   * @return whether flows are left to check
   */
  public boolean releaseNext() {
    if (releasing.isEmpty()) {
      return false;
    }
    int max = group.settings().movesPerEntryMax();
    List<QueueId> next = releasing.stream().limit(max).toList();
    for (QueueId id : next) {
      MessageQueue queue = group.queue(id);
      if (queue == null || releaseNext(queue, max / next.size())) {
        releasing.remove(id);
      }
    }
    return !releasing.isEmpty();
  }

  /** Returns whether no flows are left to check. */
  private boolean releaseNext(MessageQueue queue, int max) {
    RingPosition last = queue.tenantSettings.releaseUpTo();
    for (int left = max; left >= 0; left--) {
      Flow flow = queue.parked.peekFirst();
      if (flow == null || flow.ringPosition().compareTo(last) > 0) {
        queue.tenantSettings.setReleaseUpTo(RingPosition.NONE);
        queue.tenantSettings.write();
        return true;
      }
      if (left == 0) {
        break;
      }
      if (flow.limits.isBlocked()) {
        flow.park();
      } else {
        flow.unpark();
      }
    }
    return false;
  }

  public void restore(MessageQueue queue, TenantSettingsRecord record) {
    queue.tenantSettings.restore(record);
    if (!record.releaseUpTo().equals(RingPosition.NONE)) {
      releasing.add(queue.id);
    }
  }

  /** Removes a deleted queue. */
  public void forget(MessageQueue queue) {
    releasing.remove(queue.id);
  }

  /** Returns null for a tenant without settings, which has no record. */
  private static @Nullable TenantSettingsRecord record(
      MessageQueue queue, String tenant, TenantSettings settings) {
    return settings.equals(TenantSettings.NONE)
        ? null
        : new TenantSettingsRecord(queue.id, tenant, settings, RingPosition.NONE);
  }
}
