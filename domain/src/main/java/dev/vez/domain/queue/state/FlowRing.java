package dev.vez.domain.queue.state;

import dev.vez.domain.effect.SchedulingRounds;
import dev.vez.domain.id.QueueId;
import dev.vez.domain.record.TenantSettingsRecord;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The flows of a queue that take turns, in the order of their turns.
 *
 * <p>If the queue is fair by messages, this is one ring: a flow goes to its end after its turn. If
 * the queue is fair by time, the turns are in numbered rounds. A flow that has used more worker
 * time than one turn allows skips rounds, until the other flows have used as much. It keeps its
 * place even if it has no pending messages, so that it cannot avoid its debt. Such a flow is {@link
 * FlowState#IN_DEBT}.
 *
 * <p>When a queue is fair by messages again, its flows return from later rounds in small steps.
 */
public final class FlowRing {

  /** The current round. If the queue is fair by messages, it never ends. */
  private Ring<Flow> current = new Ring<>();

  /** Later rounds by number. Only rounds with flows exist. */
  private final TreeMap<Long, Ring<Flow>> later = new TreeMap<>();

  private long sinceIndex;
  private long round;
  private boolean isByTime;
  private int size;

  /** Number of its flows that are {@link FlowState#IN_DEBT}. */
  int inDebt;

  // Only for statistics: turns that the current entry has started, and rotations that it has
  // completed.
  private int turns;
  private int rotations;

  /** The current rotation is complete when the turn of this flow ends. */
  private @Nullable Flow lastOfRotation;

  /** Whether turns are charged by worker time, and not by messages. */
  public boolean isByTime() {
    return isByTime;
  }

  /**
   * Returns the number of the current round, 0 if the queue has never been fair by time. It never
   * decreases, because flows that wait elsewhere refer to it.
   */
  public long round() {
    return round;
  }

  /** Returns the current round, and since when the queue is fair by time. */
  TenantSettingsRecord.Rounds rounds() {
    return new TenantSettingsRecord.Rounds(round, sinceIndex);
  }

  /** Returns the log index of the entry that made the queue fair by time, 0 if it is not. */
  public long sinceIndex() {
    return sinceIndex;
  }

  /** Changes how turns are charged. Existing flows keep their places. */
  public void setRounds(boolean fairByTime, TenantSettingsRecord.Rounds rounds) {
    isByTime = fairByTime;
    round = rounds.current();
    sinceIndex = rounds.sinceIndex();
  }

  /** Whether no flow waits for a turn. */
  boolean isEmpty() {
    return size == 0;
  }

  /** Returns the number of flows with pending messages. */
  public int size() {
    return size - inDebt;
  }

  /** Returns the flow whose turn it is, or null if the ring is empty. */
  public @Nullable Flow peekFirst() {
    Flow first = current.peekFirst();
    return first == null && !later.isEmpty() ? firstOfLaterRounds() : first;
  }

  /** Returns the first flow of the next round that has any, or null if there is none. */
  public @Nullable Flow firstOfLaterRounds() {
    return later.isEmpty() ? null : later.firstEntry().getValue().peekFirst();
  }

  /** Returns the flow whose turn follows, or null at the end. */
  @Nullable Flow after(Flow flow) {
    Flow next = flow.next;
    if (next != null || later.isEmpty()) {
      return next;
    }
    Map.Entry<Long, Ring<Flow>> following =
        flow.memberOf == current ? later.firstEntry() : later.higherEntry(flow.roundOfRing());
    return following == null ? null : following.getValue().peekFirst();
  }

  /**
   * Returns the first {@code max} flows with pending messages. There may be fewer if many flows are
   * in debt, because the cost is limited.
   */
  public List<Flow> first(int max) {
    List<Flow> result = new ArrayList<>();
    long left = 2L * max + 100;
    for (Flow flow = peekFirst(); flow != null && result.size() < max && left > 0; left--) {
      if (flow.state() == FlowState.ACTIVE) {
        result.add(flow);
      }
      flow = after(flow);
    }
    return result;
  }

  /** Adds a flow to the end of its round. */
  void addLast(Flow flow) {
    Ring<Flow> ring =
        flow.roundOfRing() <= round
            ? current
            : later.computeIfAbsent(flow.roundOfRing(), _ -> new Ring<>());
    ring.addLast(flow);

    size++;
    if (flow.state() == FlowState.IN_DEBT) {
      inDebt++;
    }
  }

  /** Removes a flow. */
  void remove(Flow flow) {
    Ring<Flow> ring = flow.memberOf;
    if (ring == null) {
      throw new IllegalStateException("The flow does not wait for a turn");
    }
    ring.remove(flow);
    size--;
    if (flow.state() == FlowState.IN_DEBT) {
      inDebt--;
    }
    if (ring != current && ring.isEmpty()) {
      later.remove(flow.roundOfRing());
    }
  }

  /**
   * Starts the next round that has flows, if the current one has none.
   *
   * @return whether a round has started
   */
  public boolean startNextRound() {
    if (!current.isEmpty() || later.isEmpty()) {
      return false;
    }
    Map.Entry<Long, Ring<Flow>> next = later.pollFirstEntry();
    current = next.getValue();
    round = next.getKey();
    return true;
  }

  /** Counts a new turn. Returns whether it is the first one since the last {@link #report}. */
  public boolean countTurn() {
    if (lastOfRotation == null || !lastOfRotation.takesTurns()) {
      lastOfRotation = current.peekLast();
    }
    return turns++ == 0;
  }

  /** Counts a rotation if it is complete with the turn of this flow. */
  public void countEndOfTurn(Flow flow) {
    if (flow.equals(lastOfRotation)) {
      rotations++;
      lastOfRotation = null;
    }
  }

  /** Returns the counts, and resets them. */
  public SchedulingRounds report(QueueId queue) {
    SchedulingRounds counts = new SchedulingRounds(queue, turns, rotations);
    turns = 0;
    rotations = 0;
    return counts;
  }
}
