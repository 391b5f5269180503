package dev.vez.domain.queue.query;

import dev.vez.domain.message.MessageMetadata;
import dev.vez.domain.queue.limit.LimitTable;
import dev.vez.domain.queue.state.CachedMessage;
import dev.vez.domain.queue.state.Flow;
import dev.vez.domain.queue.state.GroupState;
import dev.vez.domain.queue.state.Lease;
import dev.vez.domain.queue.state.MessageQueue;
import dev.vez.domain.queue.state.SharedLimit;
import dev.vez.domain.queue.state.WaitListsAtLimit;
import dev.vez.domain.queue.stats.QueueLoad;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SequencedMap;
import org.jspecify.annotations.Nullable;

/**
 * Estimates the workers wanted, for autoscaling: the running jobs, plus what each tenant could
 * start within its own limits and the shared limits of its next message. Flows are parked only when
 * a worker asks for a message, so it checks the limits itself. It examines a bounded sample of the
 * flows, and extrapolates to the rest of the ring.
 *
 * <p>An instance serves one reading between two entries, and changes no state.
 */
public final class LoadEstimator {

  /** Flows per reading, divided between the queues. */
  private static final int FLOWS_MAX = 2_000;

  private static final int FLOWS_PER_QUEUE_MIN = 8;

  /** Flows per reading whose next message is read from the store because it is not cached. */
  private static final int READS_MAX = 64;

  private final GroupState group;
  private final LimitTable limits;
  private final long nowMicros;
  private final int flowsMax;
  private int readsLeft = READS_MAX;

  /**
   * @param nowMicros the current log time. An idle queue has no entries that would advance it.
   * @param queues number of queues with pending messages that the reading covers
   */
  public LoadEstimator(GroupState group, LimitTable limits, long nowMicros, int queues) {
    this.group = group;
    this.limits = limits;
    this.nowMicros = Math.max(nowMicros, group.logTimeMicros());
    this.flowsMax = Math.max(FLOWS_PER_QUEUE_MIN, FLOWS_MAX / Math.max(1, queues));
  }

  public QueueLoad of(MessageQueue queue) {
    long running = queue.leased();
    long wanted = running;
    if (queue.pending() > 0 && !queue.tenantSettings.isPaused()) {
      Sample sample = new Sample(queue);
      long room = Math.max(0, group.settings().leasesPerQueueMax() - queue.leaseUnits());
      wanted += Math.min(sample.startable(), Math.min(queue.allPending(), room));
      if (wanted == 0 && !sample.isComplete) {
        // A flow outside the sample may be able to start. A worker finds it, or parks all flows.
        wanted = 1;
      }
    }
    Lease oldest = queue.oldestLease();
    long oldestMicros = oldest == null ? nowMicros : oldest.startMicros();
    return new QueueLoad(wanted, (nowMicros - oldestMicros) / 1_000);
  }

  /**
   * What a flow could start within its own limits.
   *
   * @param amounts what its next message takes, by shared limit
   */
  private record Demand(long jobs, SequencedMap<String, Long> amounts, boolean isInRing) {}

  /** Some flows of one queue. It omits parked flows, which can start nothing. */
  private final class Sample {

    private final MessageQueue queue;
    private final List<Demand> demands = new ArrayList<>();

    /** Number of demands by shared limit. Never iterated. */
    private final Map<String, Integer> users = new HashMap<>();

    private int sampledOfRing;
    private boolean isComplete;

    Sample(MessageQueue queue) {
      this.queue = queue;
      for (Flow flow : queue.ring.first(flowsMax)) {
        sampledOfRing += add(flow) ? 1 : 0;
      }
      isComplete = addWaitLists() && sampledOfRing == queue.ring.size();
    }

    /** Returns whether it has added all flows that wait at a limit with capacity. */
    private boolean addWaitLists() {
      int left = flowsMax;
      for (WaitListsAtLimit at = queue.waiting.peekFirst();
          at != null;
          at = queue.waiting.after(at)) {
        if (left-- <= 0) {
          return false;
        }
        if (limits.capacity(at.limit.name, nowMicros).jobs(1) == 0) {
          continue;
        }
        for (Flow flow = at.first();
            flow != null && flow.blockingLimit() == at.limit;
            flow = queue.flowAfter(flow)) {
          if (left-- <= 0 || !add(flow)) {
            return false;
          }
        }
      }
      return true;
    }

    /** Returns false if the next message of the flow is unknown, because no read is left. */
    private boolean add(Flow flow) {
      long jobs = Math.min(FlowReader.startable(flow, nowMicros), Integer.MAX_VALUE);
      SequencedMap<String, Long> amounts = new LinkedHashMap<>();
      if (jobs > 0 && group.hasLimits()) {
        MessageMetadata message = nextMessage(flow);
        if (message == null) {
          return false;
        }
        for (int i = 0; i < message.sharedLimits().size(); i++) {
          if (amounts.putIfAbsent(message.sharedLimits().get(i), (long) message.amount(i))
              == null) {
            users.merge(message.sharedLimits().get(i), 1, Integer::sum);
          }
        }
      }
      demands.add(new Demand(jobs, amounts, flow.takesTurns()));
      return true;
    }

    private @Nullable MessageMetadata nextMessage(Flow flow) {
      CachedMessage cached = flow.firstCached();
      if (cached != null) {
        return cached.toRecord(flow).message();
      }
      return readsLeft-- > 0 ? FlowReader.readNext(flow) : null;
    }

    /**
     * Returns the number of jobs that could start. Each sampled flow of the ring stands for
     * several. A limit that only one of them needs, such as {@code customer:acme}, stands for as
     * many.
     */
    long startable() {
      Map<String, SharedLimit.Capacity> left = new HashMap<>();
      long total = 0;
      long represented = 0;
      for (Demand demand : demands) {
        long flows = 1;
        if (demand.isInRing) {
          // The remainder is spread, so that the numbers add up to the size of the ring.
          flows = (queue.ring.size() + represented++) / sampledOfRing;
        }
        long jobs = demand.jobs * flows;
        for (Map.Entry<String, Long> each : demand.amounts.entrySet()) {
          long allowed =
              left.computeIfAbsent(each.getKey(), name -> limits.capacity(name, nowMicros))
                  .jobs(each.getValue());
          boolean isShared = users.getOrDefault(each.getKey(), 0) > 1;
          jobs = Math.min(jobs, isShared ? allowed : allowed * flows);
        }
        long taken = jobs;
        demand.amounts.forEach(
            (name, amount) ->
                left.computeIfPresent(name, (_, before) -> before.after(taken, amount)));
        total += jobs;
      }
      return total;
    }
  }
}
