package dev.vez.domain.queue.query;

import dev.vez.domain.config.Setting;
import dev.vez.domain.id.MessagePosition;
import dev.vez.domain.id.QueueId;
import dev.vez.domain.message.DelayedCounts;
import dev.vez.domain.message.MessageCursor;
import dev.vez.domain.queue.backlog.Lanes;
import dev.vez.domain.queue.state.Flow;
import dev.vez.domain.queue.state.GroupState;
import dev.vez.domain.queue.state.MessageQueue;
import dev.vez.domain.queue.stats.LanePage;
import dev.vez.domain.queue.stats.Stall;
import dev.vez.domain.record.DelayedMessageRecord;
import dev.vez.domain.record.FlowRecord;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.SequencedSet;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Finds stalled batches, stuck schedules and blocked lanes. They exist only in the store, and an
 * index would cost time for every message. Instead, queries scan the store in bounded steps, in
 * which queues take turns. Each queue remembers its oldest stall of each kind, and every read
 * verifies it.
 *
 * <p>Scans never affect a result of the state machine.
 */
public final class StallScanner {

  /** Flows, delayed rows and lanes that a step examines before its last turn. */
  private static final int ROWS_PER_STEP = 400;

  private static final int ROWS_PER_TURN = 100;

  private final GroupState group;
  private final StallRules rules;
  private final TreeMap<QueueId, Scan> scans = new TreeMap<>();

  /** The scans that have not reached the end of their queue, in the order of their turns. */
  private final SequencedSet<Scan> unfinished = new LinkedHashSet<>();

  public StallScanner(GroupState group) {
    this.group = group;
    this.rules = new StallRules(group);
  }

  /** Starts a scan of each queue that has none in progress, and takes a step. */
  public void scanAll(long nowMicros) {
    group.queues().stream()
        .filter(StallScanner::canStall)
        .forEach(queue -> unfinished.add(scanOf(queue)));
    step(nowMicros);
  }

  /** Continues the scans that are in progress. */
  public void step(long nowMicros) {
    scans.values().removeIf(Scan::isObsolete);
    int rows = 0;
    while (rows < ROWS_PER_STEP && isScanning()) {
      rows += takeTurn(unfinished.removeFirst(), nowMicros);
    }
  }

  /** Whether {@link #step} has work left. */
  public boolean isScanning() {
    return !unfinished.isEmpty();
  }

  /** Returns the known stalls of a queue that still exist. */
  public List<Stall> known(MessageQueue queue, long nowMicros) {
    Scan scan = scans.get(queue.id);
    return scan == null ? List.of() : scan.recheck(nowMicros);
  }

  /** Scans a queue for one turn, and returns its known stalls. */
  public List<Stall> ofQueue(MessageQueue queue, long nowMicros) {
    scans.values().removeIf(Scan::isObsolete);
    if (canStall(queue)) {
      takeTurn(scanOf(queue), nowMicros);
    }
    return known(queue, nowMicros);
  }

  /** Returns the stalls of a tenant that are known, or are among its first rows. */
  public List<Stall> ofTenant(MessageQueue queue, String tenant, long nowMicros) {
    Scan own = new Scan(queue);
    known(queue, nowMicros).stream()
        .filter(each -> each.tenant().equals(tenant))
        .forEach(own::offer);
    own.enter(tenant, nowMicros);
    own.continueFlow(nowMicros);
    return own.recheck(nowMicros);
  }

  private Scan scanOf(MessageQueue queue) {
    return scans.computeIfAbsent(queue.id, _ -> new Scan(queue));
  }

  /** Returns the number of rows examined. */
  private int takeTurn(Scan scan, long nowMicros) {
    scan.rows = 1;
    if (!scan.isObsolete() && scan.advance(nowMicros)) {
      unfinished.add(scan);
    } else {
      unfinished.remove(scan);
    }
    return scan.rows;
  }

  private static boolean canStall(MessageQueue queue) {
    return hasBatchesOrSchedules(queue.kinds())
        || queue.allPending() > queue.pending()
        || !queue.parked.isEmpty()
        || (queue.pending() > 0 && queue.settings().flag(Setting.KEEP_ORDER));
  }

  private static boolean hasBatchesOrSchedules(DelayedCounts kinds) {
    return kinds.followUps() + kinds.schedules() > 0;
  }

  /** The cursor and the findings of one queue. */
  private final class Scan {
    private final MessageQueue queue;
    private final TreeMap<Stall.Kind, Stall> oldest = new TreeMap<>();

    /** The current flow; null before the first one. */
    private @Nullable String tenant;

    // Where to continue in the current flow; null once that part is finished.
    private @Nullable MessageCursor nextRow;
    private @Nullable String nextLane;

    /** Rows examined in the current turn. */
    private int rows;

    Scan(MessageQueue queue) {
      this.queue = queue;
    }

    boolean isObsolete() {
      return group.queue(queue.id) != queue;
    }

    /** Returns whether rows remain. If not, the next turn starts over. */
    boolean advance(long nowMicros) {
      var _ = recheck(nowMicros); // A repaired stall must not displace the next one.

      continueFlow(nowMicros);
      while (rows < ROWS_PER_TURN) {
        List<FlowRecord> next = group.reader.readFlows(queue.id, tenant, 1);
        if (next.isEmpty()) {
          tenant = null;
          return false;
        }
        enter(next.getFirst().tenant(), nowMicros);
        continueFlow(nowMicros);
      }
      return true;
    }

    void enter(String next, long nowMicros) {
      tenant = next;
      rows++;
      Flow flow = queue.flow(next);
      if (flow != null) {
        offer(rules.ofFlow(flow, nowMicros));
        nextLane = flow.lanes().waiting() > 0 ? "" : null;
        nextRow =
            hasBatchesOrSchedules(flow.kinds())
                ? new MessageCursor(next, flow.delayedFromMicros(), MessagePosition.NONE)
                : null;
      }
    }

    /** Reads a page of lanes and one of delayed rows. A full page ends the turn. */
    void continueFlow(long nowMicros) {
      Flow flow = tenant == null ? null : queue.flow(tenant);
      if (flow != null && nextLane != null) {
        LanePage page =
            Lanes.list(flow, nextLane, ROWS_PER_TURN, nowMicros, group.wallMillisAt(nowMicros));
        page.lanes().forEach(lane -> offer(rules.ofLane(flow, lane)));
        rows += page.lanes().size();
        nextLane = page.next().isEmpty() ? null : page.next();
      }
      if (flow != null && nextRow != null) {
        List<DelayedMessageRecord> page =
            group.reader.readDelayed(
                queue.id,
                flow.tenant,
                nextRow.micros(),
                nextRow.position(),
                Long.MAX_VALUE,
                ROWS_PER_TURN);
        page.forEach(row -> offer(rules.ofRow(flow, row, nowMicros)));
        rows += page.size();
        nextRow =
            page.size() < ROWS_PER_TURN
                ? null
                : new MessageCursor(
                    tenant, page.getLast().dueMicros(), page.getLast().position().next());
      }
    }

    List<Stall> recheck(long nowMicros) {
      List<Stall> earlier = List.copyOf(oldest.values());
      oldest.clear();
      earlier.forEach(stall -> offer(rules.recheck(queue, stall, nowMicros)));
      return List.copyOf(oldest.values());
    }

    void offer(@Nullable Stall stall) {
      if (stall != null) {
        oldest.merge(
            stall.kind(), stall, (known, found) -> found.millis() > known.millis() ? found : known);
      }
    }
  }
}
