package dev.vez.engine.delivery;

import dev.vez.domain.effect.Deliver;
import dev.vez.domain.effect.Effect;
import dev.vez.domain.effect.StoppedAttemptFailed;
import dev.vez.domain.id.LeaseId;
import dev.vez.domain.id.QueueId;
import dev.vez.domain.message.FailedAttempt;
import dev.vez.domain.record.Mutation;
import dev.vez.domain.record.RecordKey;
import dev.vez.domain.statemachine.ApplyResult;
import dev.vez.ports.api.PeekedMessages;
import dev.vez.ports.api.WorkerUse;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The consumer of each leased message. A lease may end through a call to any node or at its
 * deadline, so the mapping is derived from the mutations of log entries. Consumers remain here
 * until all their leases have ended. Only used on the group thread.
 */
final class LeaseHolders {

  /** Maximum number of queues for which the worker time is measured. */
  private static final int METERS_MAX = 1_000;

  private final ConsumerSessionRegistry consumers;

  /** Bounded by the limits on leased messages. */
  private final Map<LeaseId, Holder> messages = new HashMap<>();

  /** The queues with deliveries, in LRU order. */
  private final Map<QueueId, WorkerUseMeter> meters =
      new LinkedHashMap<>(16, 0.75f, /* accessOrder= */ true) {
        @Override
        protected boolean removeEldestEntry(Map.Entry<QueueId, WorkerUseMeter> eldest) {
          return size() > METERS_MAX;
        }
      };

  private final long sinceMicros;

  /**
   * @param sinceMicros log time at which this node became the leader
   */
  LeaseHolders(ConsumerSessionRegistry consumers, long sinceMicros) {
    this.consumers = consumers;
    this.sinceMicros = sinceMicros;
  }

  /** Whether this node has been the leader for at least this long. */
  boolean hasServedFor(long micros, long logTimeMicros) {
    return logTimeMicros - micros >= sinceMicros;
  }

  /** Returns the consumer that holds a lease, or null if the lease predates this term. */
  @Nullable ConsumerSession holder(LeaseId lease) {
    Holder message = messages.get(lease);
    return message == null ? null : message.session;
  }

  /** Describes the holder of a lease for display; empty if {@link #holder} returns null. */
  Optional<PeekedMessages.Holder> describeHolder(LeaseId lease, long nowMicros) {
    return Optional.ofNullable(messages.get(lease))
        .map(
            message ->
                new PeekedMessages.Holder(
                    message.session.consumer(),
                    TimeUnit.MICROSECONDS.toMillis(Math.max(0, nowMicros - message.sinceMicros))));
  }

  /**
   * Returns which tenants have occupied the consumers of a queue, up to now. With many leased
   * messages, the calculation takes some milliseconds, so it is left to the caller's thread.
   */
  Supplier<WorkerUse> workerUse(QueueId queue, long nowMicros) {
    WorkerUseMeter meter = meters.get(queue);
    if (meter == null) {
      return () -> WorkerUse.NONE;
    }
    WorkerUseMeter upToNow = meter.copy();
    List<Holder> unsettled =
        messages.values().stream().filter(each -> each.session.queue().equals(queue)).toList();
    return () -> {
      unsettled.forEach(each -> upToNow.used(each.tenant, each.sinceMicros, nowMicros));
      return upToNow.read(nowMicros);
    };
  }

  /** Removes a tenant's name from the measurements. */
  void forget(String tenant) {
    meters.values().forEach(meter -> meter.forget(tenant));
  }

  void apply(ApplyResult applied, long logTimeMicros) {
    for (Effect effect : applied.effects()) {
      if (effect instanceof Deliver deliver) {
        ConsumerSession session = consumers.find(deliver.consumer());
        if (session != null) {
          session.leaseBegun(deliver, logTimeMicros);
          WorkerUseMeter meter =
              meters.computeIfAbsent(deliver.queue(), _ -> new WorkerUseMeter(logTimeMicros));
          meter.delivered(deliver.tenant());
          messages.put(
              deliver.lease(), new Holder(session, meter, deliver.tenant(), logTimeMicros));
        }
      } else if (effect instanceof StoppedAttemptFailed(_, var lease, var kind, _)
          && kind == FailedAttempt.Kind.EXPIRED) {
        ConsumerSession session = holder(lease);
        if (session != null) {
          // The consumer has not settled the message, so it has not moved on to the next one.
          var _ = session.progress().hasStartedExpired(lease);
        }
      }
    }
    if (messages.isEmpty()) {
      return;
    }
    for (Mutation mutation : applied.mutations()) {
      switch (mutation) {
        case Mutation.Remove(RecordKey.OfLease(_, var lease)) -> {
          Holder message = messages.remove(lease);
          if (message != null) {
            message.session.leaseEnded(lease, logTimeMicros);
            message.meter.used(message.tenant, message.sinceMicros, logTimeMicros);
          }
        }
        case Mutation.RemoveQueue(var queue) -> removeQueue(queue, logTimeMicros);
        case Mutation.Put _, Mutation.Remove _ -> {}
      }
    }
  }

  private void removeQueue(QueueId queue, long logTimeMicros) {
    meters.remove(queue);
    messages
        .entrySet()
        .removeIf(
            each -> {
              ConsumerSession session = each.getValue().session;
              boolean isRemoved = session.queue().equals(queue);
              if (isRemoved) {
                session.leaseEnded(each.getKey(), logTimeMicros);
              }
              return isRemoved;
            });
  }

  /**
   * A leased message.
   *
   * @param meter measures its queue
   * @param sinceMicros log time of its delivery
   */
  private record Holder(
      ConsumerSession session, WorkerUseMeter meter, String tenant, long sinceMicros) {}
}
