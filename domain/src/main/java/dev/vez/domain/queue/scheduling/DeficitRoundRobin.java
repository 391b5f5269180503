package dev.vez.domain.queue.scheduling;

import dev.vez.domain.config.GroupSettings;
import dev.vez.domain.id.QueueId;
import dev.vez.domain.queue.backlog.Backlog;
import dev.vez.domain.queue.backlog.Lanes;
import dev.vez.domain.queue.lease.LeaseRegistry;
import dev.vez.domain.queue.lease.WorkerTime;
import dev.vez.domain.queue.lifecycle.KeyLocks;
import dev.vez.domain.queue.lifecycle.RunContents;
import dev.vez.domain.queue.lifecycle.WaitingMessages;
import dev.vez.domain.queue.limit.Throttler;
import dev.vez.domain.queue.state.CachedMessage;
import dev.vez.domain.queue.state.Flow;
import dev.vez.domain.queue.state.FlowState;
import dev.vez.domain.queue.state.GroupState;
import dev.vez.domain.queue.state.MessageQueue;
import java.util.ArrayList;
import java.util.List;

/**
 * Fair scheduling: decides which flow of a queue delivers the next message, and to which consumer.
 *
 * <p>Deficit round robin (Shreedhar and Varghese, "Efficient Fair Queuing using Deficit Round
 * Robin", 1996) with a cost of 1 for each message, or of its {@link WorkerTime}. A delivery takes
 * O(1), regardless of the number of flows and consumers. If a visit is interrupted because
 * consumers have no credit or the limit of leases is reached, it continues later at the same point.
 */
public final class DeficitRoundRobin {

  /**
   * A queue can deliver this many messages before it is the turn of the next one. The queues of a
   * client divide that number.
   */
  private static final int DELIVERIES_PER_TURN_MIN = 16;

  /**
   * A flow pauses for this time, multiplied by the number of parked flows, if there is no room for
   * a new limit that it needs. So the work does not grow with their number.
   */
  private static final long PAUSE_PER_FLOW_MICROS = 1_000;

  private static final int PAUSE_FLOWS_MIN = 1_000;
  private static final int PAUSE_FLOWS_MAX = 20_000;

  private final GroupState group;
  private final WaitingMessages waiting;
  private final KeyLocks keyLocks;
  private final RunContents runContents;
  private final LeaseRegistry leases;
  private final Backlog backlog;
  private final Lanes lanes;
  private final Throttler throttler;
  private final WorkerTime workerTime;

  /** Queues in which the current entry has visited flows. */
  private final List<MessageQueue> visited = new ArrayList<>();

  /** Number of deliveries that this entry may still cause. */
  private int left;

  /** Value of {@link #left} at which the turn of the current queue ends. */
  private int leftToOthers;

  /** Number of flows and wait lists that may still move in this entry. */
  private int moves;

  public DeficitRoundRobin(
      GroupState group,
      Backlog backlog,
      Lanes lanes,
      WaitingMessages waiting,
      KeyLocks keyLocks,
      RunContents runContents,
      LeaseRegistry leases,
      Throttler throttler,
      WorkerTime workerTime) {
    this.group = group;
    this.backlog = backlog;
    this.lanes = lanes;
    this.waiting = waiting;
    this.keyLocks = keyLocks;
    this.runContents = runContents;
    this.leases = leases;
    this.throttler = throttler;
    this.workerTime = workerTime;
  }

  /**
   * Delivers pending messages, up to the entry's limits.
   *
   * @return whether a limit was reached
   */
  public boolean dispatch() {
    GroupSettings settings = group.settings();
    left = settings.deliveriesPerEntryMax();
    moves = settings.movesPerEntryMax();
    runContents.resetLimit();
    MessageQueue queue = group.nextRunnable(group.turn());
    while (queue != null) {
      // One call of serve can exceed a limit by a flow that only moves.
      if (left <= 0 || moves <= 0) {
        return true;
      }
      group.setTurn(queue.id);
      leftToOthers = Math.max(0, left - deliveriesPerTurn(queue, settings));
      serve(queue);
      queue = group.nextRunnable(queue.id);
    }
    group.setTurn(QueueId.NONE);
    return false;
  }

  /**
   * Queues share the deliveries of an entry, so that few have to wait for several entries. Divides
   * by all queues, because replicas can differ in which ones they know to be runnable. A client
   * with many queues would otherwise delay others by as many turns.
   */
  private int deliveriesPerTurn(MessageQueue queue, GroupSettings settings) {
    int equal =
        Math.max(DELIVERIES_PER_TURN_MIN, settings.deliveriesPerEntryMax() / group.queues().size());
    return Math.max(1, equal / group.quotas.queuesOfClient(queue));
  }

  private void serve(MessageQueue queue) {
    while (canGoOn()) {
      Flow flow = queue.nextToVisit();
      if (flow == null) {
        return;
      }
      visit(flow);
      MessageQueue other = flow.queue;
      if (other != queue && other.ring.peekFirst() == flow && other.isDeliverable()) {
        // The flow is now first in the ring of its own queue. Continue with it, so that its queue
        // does not miss its turn at the limit.
        visit(flow);
      }
      group.limitMonitor.announceTo(queue);
    }
  }

  /** Reports the visits and rotations of this entry. */
  public void report() {
    for (MessageQueue queue : visited) {
      group.entry.effect(queue.ring.report(queue.id));
    }
    visited.clear();
  }

  /** Starts or continues the visit of a flow. */
  private void visit(Flow flow) {
    MessageQueue queue = flow.queue;
    if (flow.state() != FlowState.THROTTLED) {
      workerTime.startNextRound(queue);
    }
    if (flow.state() == FlowState.IN_DEBT) {
      left--;
      flow.restIfEmpty(); // Its round has come, so its debt is paid.
      return;
    }
    if (flow.turns.begin()) {
      if (queue.ring.countTurn()) {
        visited.add(queue);
      }
      if (!flow.turns.hasBalance()) {
        left--; // Its weight was lowered while it was in debt. This visit only moves it.
      }
    }
    while (flow.turns.hasBalance() && flow.pending() > 0 && queue.isDeliverable() && canGoOn()) {
      if (flow.limits.isBlocked()) {
        park(flow);
        return;
      }
      // A dropped message counts. Otherwise, other flows would wait until all of them are removed.
      if (waiting.dropFirst(flow, /* isInTurn= */ true)
          || lanes.holdBackFirst(flow)
          || keyLocks.holdBackFirst(flow)) {
        moves--;
      } else if (!throttler.hasLimits() || takeCapacity(flow)) {
        leases.deliverFirst(flow, runContents::update);
        left = runContents.hasRoom() ? left - 1 : 0;
      } else {
        return;
      }
      if (backlog.isInWrongWaitList(flow)) {
        break;
      }
    }
    if (flow.pending() == 0) {
      queue.ring.countEndOfTurn(flow);
    } else if (flow.turns.hasBalance()) {
      backlog.leaveWrongWaitList(flow);
    } else {
      queue.ring.countEndOfTurn(flow);
      flow.turns.end();
    }
  }

  /**
   * Takes the tokens and slots that the first message of a flow needs. If a limit has no capacity,
   * the flow waits for it.
   */
  private boolean takeCapacity(Flow flow) {
    CachedMessage head = backlog.peekFirst(flow);
    if (head.sharedLimits().isEmpty()) {
      return true;
    }
    if (throttler.lacksRoomFor(flow, head)) {
      int parked = Math.clamp(flow.queue.parked.size(), PAUSE_FLOWS_MIN, PAUSE_FLOWS_MAX);
      flow.limits.pauseUntil(group.logTimeMicros() + parked * PAUSE_PER_FLOW_MICROS);
      park(flow);
      return false;
    }
    Throttler.Answer answer = throttler.request(flow, head);
    if (answer == Throttler.Answer.MOVED) {
      moves--;
    }
    return answer == Throttler.Answer.GIVEN;
  }

  /** Interrupts the visit of a flow until its own limits allow another delivery. */
  private void park(Flow flow) {
    flow.park();
    moves--;
  }

  private boolean canGoOn() {
    return left > leftToOthers && moves > 0;
  }
}
