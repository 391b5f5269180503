package dev.vez.domain.queue.query;

import dev.vez.domain.id.MessagePosition;
import dev.vez.domain.id.QueueId;
import dev.vez.domain.message.MessageMetadata;
import dev.vez.domain.queue.state.CachedMessage;
import dev.vez.domain.queue.state.Flow;
import dev.vez.domain.queue.state.FlowState;
import dev.vez.domain.queue.state.GroupState;
import dev.vez.domain.queue.state.MessageQueue;
import dev.vez.domain.queue.stats.FlowWait;
import dev.vez.domain.queue.stats.LongestWaits;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Objects;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Finds the tenants with the longest wait, for metrics. An index of tenants sorted by wait, would
 * cost time for every message. Instead, each sample examines only some tenants, and the next sample
 * examines the following ones. A long-waiting tenant is thus found within a few samples. It is then
 * checked in each later sample.
 *
 * <p>Samples never affect a result of the state machine.
 */
public final class WaitSampler {

  /** Maximum number of flows in {@link LongestWaits#overall}. */
  static final int OVERALL_MAX = 20;

  /** Flows per sample, distributed over the queues. */
  static final int FLOWS_MAX = 2_000;

  /** Every queue gets at least this many. */
  private static final int FLOWS_PER_QUEUE_MIN = 4;

  /** Flows per sample whose first message must be read from the store. */
  static final int READS_MAX = 64;

  /** Flows whose first message is remembered after it was read from the store. */
  private static final int READ_FLOWS_MAX = 10_000;

  private static final Comparator<Found> LONGEST_FIRST =
      Comparator.comparingLong(Found::sinceMillis);

  private final GroupState group;

  /** The flow with the longest wait of each queue, and where to continue. */
  private TreeMap<QueueId, Sampled> queues = new TreeMap<>();

  private List<Found> overall = new ArrayList<>();

  /**
   * What was read from the store, the oldest first. Without it, each sample would spend its reads
   * on the same flows if no consumer takes their messages.
   */
  private final LinkedHashMap<Flow, Found> read = new LinkedHashMap<>();

  private int readsLeft;

  /** Queues that needed more reads than the last sample had for them. */
  private int shortOfReads = Integer.MAX_VALUE;

  /** The queue that reads first in the next sample, so that every queue gets reads in turn. */
  private @Nullable QueueId firstReader;

  public WaitSampler(GroupState group) {
    this.group = group;
  }

  /** Looks at further flows and returns the longest waits found so far. */
  public LongestWaits sample() {
    readsLeft = READS_MAX;
    read.keySet().removeIf(flow -> !isWaiting(flow));
    List<Found> known = overall;
    overall = new ArrayList<>();
    for (Found each : known) {
      offer(refresh(each));
    }
    sampleQueues();
    return new LongestWaits(
        queues.values().stream()
            .map(Sampled::longest)
            .filter(Objects::nonNull)
            .map(Found::toWait)
            .toList(),
        overall.stream().map(Found::toWait).toList());
  }

  private void sampleQueues() {
    List<MessageQueue> waiting = new ArrayList<>();
    for (MessageQueue queue : group.queues()) {
      if (queue.allPending() > 0) {
        waiting.add(queue);
      }
    }
    QueueId first = firstReader;
    if (first != null) {
      int before = (int) waiting.stream().filter(queue -> queue.id.compareTo(first) < 0).count();
      Collections.rotate(waiting, -before);
    }
    int flowsMax = Math.max(FLOWS_PER_QUEUE_MIN, FLOWS_MAX / Math.max(1, group.queues().size()));
    int readers = Math.max(1, Math.min(shortOfReads, waiting.size()));
    int readsMax = Math.max(1, READS_MAX / readers);
    firstReader = null;
    shortOfReads = 0;
    TreeMap<QueueId, Sampled> sampled = new TreeMap<>();
    for (MessageQueue queue : waiting) {
      int readsOfOthers = Math.max(0, readsLeft - readsMax);
      readsLeft -= readsOfOthers;
      if (readsLeft == 0 && firstReader == null) {
        firstReader = queue.id;
      }
      sampled.put(queue.id, sample(queue, queues.get(queue.id), flowsMax));
      readsLeft += readsOfOthers;
    }
    queues = sampled;
  }

  private Sampled sample(MessageQueue queue, @Nullable Sampled before, int flowsMax) {
    Found longest = before == null ? null : longer(null, refresh(before.longest));
    Flow start = before == null || !isScheduled(before.next) ? null : before.next;
    if (start == null) {
      start = queue.firstFlow();
    }
    Flow flow = start;
    for (int i = 0; i < flowsMax && flow != null; i++) {
      Found found = find(flow);
      if (found == null) {
        shortOfReads++;
        break; // Continues here next time, with new reads.
      }
      longest = longer(longest, found);
      offer(found);
      Flow next = queue.flowAfter(flow);
      flow = next == null ? queue.firstFlow() : next;
      if (flow == start) {
        break; // All flows were seen.
      }
    }
    return sampleBlockedByLanes(
        queue, new Sampled(longest, flow, before == null ? "" : before.nextBlocked), flowsMax);
  }

  /** Flows blocked by their lanes are in no ring or wait list, so they need their own cursor. */
  private Sampled sampleBlockedByLanes(MessageQueue queue, Sampled before, int flowsMax) {
    Found longest = before.longest;
    int left = flowsMax;
    for (Flow flow : queue.blockedByLanes().tailMap(before.nextBlocked, true).values()) {
      Found found = left-- == 0 ? null : find(flow);
      if (found == null) {
        return new Sampled(longest, before.next, flow.tenant);
      }
      longest = longer(longest, found);
      offer(found);
    }
    return new Sampled(longest, before.next, "");
  }

  /**
   * A paused tenant counts as not waiting, so that it neither raises an alert nor hides another
   * tenant.
   */
  private static @Nullable Found longer(@Nullable Found longest, @Nullable Found found) {
    if (found != null && FlowReader.isPaused(found.flow)) {
      return longest == null ? new Found(found.flow, found.first, Long.MAX_VALUE) : longest;
    }
    return longest == null || (found != null && found.sinceMillis < longest.sinceMillis)
        ? found
        : longest;
  }

  /** Adds a flow to the longest waits of all queues, if it is one of them. */
  private void offer(@Nullable Found found) {
    if (found == null || group.deadLetterTargets.contains(found.flow.queue.id)) {
      return; // Dead letters wait until an operator handles them.
    }
    boolean isFull = overall.size() == OVERALL_MAX;
    if ((isFull && found.sinceMillis >= overall.getLast().sinceMillis)
        || overall.stream().anyMatch(each -> each.flow == found.flow)) {
      return;
    }
    if (isFull) {
      overall.removeLast();
    }
    overall.add(found);
    overall.sort(LONGEST_FIRST);
  }

  /** Returns the current wait of a flow, null if it no longer waits. */
  private @Nullable Found refresh(@Nullable Found found) {
    if (found == null || !isWaiting(found.flow)) {
      return null;
    }
    return FlowReader.nextPosition(found.flow).equals(found.first) ? found : find(found.flow);
  }

  private boolean isWaiting(Flow flow) {
    return isScheduled(flow)
        || (flow.isBlockedByLanes() && group.queue(flow.queue.id) == flow.queue);
  }

  private boolean isScheduled(@Nullable Flow flow) {
    return flow != null
        && flow.state() != FlowState.INACTIVE
        && group.queue(flow.queue.id) == flow.queue;
  }

  /** Returns the wait of a flow, null if this sample may not read any more from the store. */
  private @Nullable Found find(Flow flow) {
    MessagePosition first = FlowReader.nextPosition(flow);
    CachedMessage cached = flow.firstCached();
    if (cached != null) {
      return new Found(flow, first, cached.publishedAtMillis);
    }
    Found known = read.get(flow);
    if (known != null && known.first.equals(first)) {
      return known;
    }
    if (readsLeft == 0) {
      return null;
    }
    readsLeft--;
    MessageMetadata next = FlowReader.readNext(flow);
    long sinceMillis = next == null ? Long.MAX_VALUE : next.publishedAtMillis();
    Found found = new Found(flow, FlowReader.nextPosition(flow), sinceMillis);
    read.putLast(flow, found);
    if (read.size() > READ_FLOWS_MAX) {
      read.pollFirstEntry();
    }
    return found;
  }

  /**
   * Wait of a flow.
   *
   * @param first {@link FlowReader#nextPosition} when its first message was found
   */
  private record Found(Flow flow, MessagePosition first, long sinceMillis) {
    FlowWait toWait() {
      return new FlowWait(flow.queue.id, flow.tenant, sinceMillis);
    }
  }

  /**
   * State of a queue after a sample.
   *
   * @param longest the flow with the longest wait found so far
   * @param next where the next sample continues
   * @param nextBlocked the tenant at which the scan of lane-blocked flows resumes
   */
  private record Sampled(@Nullable Found longest, @Nullable Flow next, String nextBlocked) {}
}
