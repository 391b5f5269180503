package dev.vez.domain.queue.sweep;

import dev.vez.domain.id.LeaseId;
import dev.vez.domain.id.MessageId;
import dev.vez.domain.id.MessagePosition;
import dev.vez.domain.message.DelayedKind;
import dev.vez.domain.message.MessageCursor;
import dev.vez.domain.message.MessageState;
import dev.vez.domain.message.Place;
import dev.vez.domain.message.RowKind;
import dev.vez.domain.queue.state.Flow;
import dev.vez.domain.queue.state.GroupState;
import dev.vez.domain.queue.state.Lease;
import dev.vez.domain.queue.state.MessageQueue;
import dev.vez.domain.queue.stats.MessagePage;
import dev.vez.domain.queue.stats.MessageView;
import dev.vez.domain.record.DelayedMessageRecord;
import dev.vez.domain.record.FlowRecord;
import dev.vez.domain.record.JobRecord;
import dev.vez.domain.record.MessageRecord;
import dev.vez.domain.record.Sweep;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Reads the messages of a queue page by page from the store, without changing anything. Queries and
 * {@link Sweeps} use it while the store contains the whole state.
 */
public final class MessageBrowser {

  /** Position after all messages of a flow. */
  private static final MessagePosition END = new MessagePosition(Long.MAX_VALUE, Integer.MAX_VALUE);

  /** Time after the delays of all messages of a flow. */
  private static final long LAST_MICROS = Long.MAX_VALUE;

  private static final MessagePage NO_MESSAGES = new MessagePage(List.of(), null);

  private static final int FLOWS_PER_READ = 64;

  /** Maximum number of flows, and of rows, that a page of one {@link DelayedKind} inspects. */
  private static final int INSPECTED_MAX = 1_000;

  /** A page ends after a flow with more lanes than this, which bounds the work for one page. */
  private static final int FEW_LANES = 8;

  /** Leases are in memory, so inspecting one takes little time. */
  private static final int LEASES_PER_READ = 4_096;

  private final GroupState group;
  private final LaneBrowser lanes;

  private final boolean showsAllRows;

  public MessageBrowser(GroupState group) {
    this(group, /* showsAllRows= */ false);
  }

  /**
   * @param showsAllRows whether pages also contain the rows that are not {@link RowKind#isVisible}
   */
  public MessageBrowser(GroupState group, boolean showsAllRows) {
    this.showsAllRows = showsAllRows;
    this.group = group;
    lanes = new LaneBrowser(group.reader);
  }

  /** Returns the next messages of a sweep, possibly including newer ones. */
  MessagePage read(MessageQueue queue, Sweep sweep, int max) {
    String tenant = sweep.tenant();
    String lane = sweep.task().lane();
    if (tenant != null && !lane.isEmpty()) {
      return readLane(
          queue, sweep.state(), tenant, lane, sweep.next(), sweep.id().index() + 1, max);
    }
    return read(
        queue,
        sweep.state(),
        sweep.tenant(),
        sweep.next(),
        /* untilIndex= */ sweep.id().index() + 1,
        max);
  }

  /**
   * Returns messages of one state.
   *
   * @param onlyTenant only returns messages of this tenant; null for all
   * @param untilIndex only returns pending and leased messages with positions below this log index
   * @param max maximum number of messages to read, and of flows to inspect, 1 or greater
   */
  public MessagePage read(
      MessageQueue queue,
      MessageState state,
      @Nullable String onlyTenant,
      MessageCursor from,
      long untilIndex,
      int max) {
    return switch (state) {
      case PENDING, DELAYED -> byFlow(queue, state, onlyTenant, from, untilIndex, max);
      case LEASED -> leased(queue, onlyTenant, from, untilIndex, max);
    };
  }

  /** Like {@link #read}, but only returns messages that have this lane. */
  public MessagePage readLane(
      MessageQueue queue,
      MessageState state,
      String tenant,
      String lane,
      MessageCursor from,
      long untilIndex,
      int max) {
    Flow flow = queue.flow(tenant);
    // Dead letters keep the name of their lane, but wait in the flow. So in a dead-letter queue,
    // or in a flow without lanes, all messages are read and filtered.
    if (flow != null
        && state == MessageState.PENDING
        && flow.lanes().lanes() > 0
        && !group.deadLetterTargets.contains(queue.id)) {
      return lanes.readOne(flow, lane, from.position(), untilIndex, max);
    }
    MessagePage all = read(queue, state, tenant, from, untilIndex, max);
    return new MessagePage(
        all.messages().stream().filter(each -> each.message().lane().name().equals(lane)).toList(),
        all.next());
  }

  /**
   * Returns delayed rows of one kind. Skips the flows that have none, so that a few retrying
   * messages are found quickly among many scheduled ones.
   *
   * @param onlyTenant only returns rows of this tenant; null for all
   */
  public MessagePage readKind(
      MessageQueue queue,
      DelayedKind kind,
      @Nullable String onlyTenant,
      MessageCursor from,
      int max) {
    if (kind.count(queue.delayed(), queue.kinds()) == 0) {
      return NO_MESSAGES;
    }
    String first = onlyTenant == null ? from.tenant() : onlyTenant;
    List<String> tenants = new ArrayList<>(first == null ? List.of() : List.of(first));
    if (onlyTenant == null) {
      group
          .reader
          .readFlows(queue.id, first, INSPECTED_MAX)
          .forEach(flow -> tenants.add(flow.tenant()));
    }
    List<MessageView> found = new ArrayList<>();
    int rowsLeft = INSPECTED_MAX;
    for (String tenant : tenants) {
      Flow flow = queue.flow(tenant);
      long missing = flow == null ? 0 : kind.count(flow.delayed(), flow.kinds());
      MessageCursor next = tenant.equals(first) ? from : MessageCursor.START;
      while (flow != null && missing > 0 && next != null) {
        int count =
            found.size() == max ? 0 : Math.clamp(flow.delayed(), 0, Math.min(max, rowsLeft));
        List<MessageView> rows = new ArrayList<>();
        next = readDelayed(flow, next, count, rows);
        if (count == 0) {
          return new MessagePage(found, next);
        }
        rowsLeft -= count;
        for (MessageView row : rows) {
          if (kind.includes(row.kind(), row.message())) {
            if (found.size() == max) {
              return new MessagePage(found, row.cursor());
            }
            found.add(row);
            missing--;
          }
        }
      }
    }
    return new MessagePage(
        found,
        tenants.size() >= INSPECTED_MAX
            ? new MessageCursor(tenants.getLast(), LAST_MICROS, END)
            : null);
  }

  /** Returns the message with a unique key, or an empty page. */
  public MessagePage withKey(MessageQueue queue, String uniqueKey) {
    JobRecord at = group.reader.readNewestJob(queue.id, uniqueKey).orElse(null);
    if (at == null || at.place().kind().hasEnded()) {
      return NO_MESSAGES;
    }
    Lease lease = queue.leaseOf(at);
    if (lease != null) {
      return new MessagePage(List.of(viewOf(lease)), null);
    }
    if (at.place() instanceof Place.InLane(String lane)) {
      Flow flow = Objects.requireNonNull(queue.flow(at.tenant()));
      return new MessagePage(
          lanes.readOne(flow, lane, at.position(), Long.MAX_VALUE, 1).messages(), null);
    }
    MessageState state =
        at.place() instanceof Place.Pending ? MessageState.PENDING : MessageState.DELAYED;
    MessageCursor from = new MessageCursor(at.tenant(), at.place().micros(), at.position());
    return new MessagePage(
        read(queue, state, at.tenant(), from, Long.MAX_VALUE, 1).messages(), null);
  }

  /** Returns a message if it is running or still at a cursor; otherwise an empty page. */
  public MessagePage at(MessageQueue queue, MessageId id, MessageCursor at) {
    Lease lease = queue.lease(id);
    MessageState state = at.micros() == 0 ? MessageState.PENDING : MessageState.DELAYED;
    Flow flow = at.tenant() == null ? null : queue.flow(at.tenant());
    List<MessageView> found;
    if (lease != null) {
      found = List.of(viewOf(lease));
    } else if (flow != null && !at.lane().isEmpty()) {
      found = lanes.readOne(flow, at.lane(), at.position(), Long.MAX_VALUE, 1).messages();
    } else {
      found = read(queue, state, at.tenant(), at, Long.MAX_VALUE, 1).messages();
    }
    return new MessagePage(
        found.stream().filter(each -> each.message().id().equals(id)).toList(), null);
  }

  /** Returns pending or delayed messages, one flow after the other. */
  private MessagePage byFlow(
      MessageQueue queue,
      MessageState state,
      @Nullable String onlyTenant,
      MessageCursor from,
      long untilIndex,
      int max) {
    if ((state == MessageState.PENDING ? queue.allPending() : queue.delayed()) == 0) {
      // Reading the flows could take long: the store may still contain many deleted rows.
      return NO_MESSAGES;
    }
    List<MessageView> found = new ArrayList<>();
    String tenant = onlyTenant == null ? from.tenant() : onlyTenant;
    if (tenant != null) {
      MessageCursor next = readFlow(queue, state, tenant, from, untilIndex, max, found);
      if (next != null || onlyTenant != null) {
        return new MessagePage(found, next);
      }
    }
    int inspected = 0;
    while (inspected < max) {
      List<FlowRecord> flows =
          group.reader.readFlows(queue.id, tenant, Math.min(max - inspected, FLOWS_PER_READ));
      if (flows.isEmpty()) {
        return new MessagePage(found, null);
      }
      for (FlowRecord flow : flows) {
        tenant = flow.tenant();
        MessageCursor next =
            readFlow(
                queue, state, tenant, MessageCursor.START, untilIndex, max - found.size(), found);
        if (next != null) {
          return new MessagePage(found, next);
        }
        inspected++;
      }
    }
    return new MessagePage(found, new MessageCursor(tenant, LAST_MICROS, END));
  }

  /** Returns the cursor at which to continue, or null if the flow has no more messages. */
  private @Nullable MessageCursor readFlow(
      MessageQueue queue,
      MessageState state,
      String tenant,
      MessageCursor from,
      long untilIndex,
      int max,
      List<MessageView> found) {
    Flow flow = queue.flow(tenant);
    if (flow == null || (state == MessageState.PENDING ? flow.allPending() : flow.delayed()) == 0) {
      return null;
    }
    return state == MessageState.PENDING
        ? readPending(flow, from, untilIndex, max, found)
        : readDelayed(flow, from, max, found);
  }

  /**
   * Reads the flow, and then its lanes. A query finds the fronts in the flow, in the order of their
   * delivery. A sweep finds them in their lanes, so that it misses no message that advances
   * meanwhile.
   */
  private @Nullable MessageCursor readPending(
      Flow flow, MessageCursor from, long untilIndex, int max, List<MessageView> found) {
    if (from.micros() == LAST_MICROS) {
      return null;
    }
    boolean isSweep = untilIndex != Long.MAX_VALUE;
    int sizeMax = found.size() + max;
    MessageCursor next =
        from.lane().isEmpty() && flow.pending() > 0
            ? readInFlow(flow, from.position(), untilIndex, /* hasFronts= */ !isSweep, max, found)
            : null;
    if (next != null || (isSweep ? flow.lanes().lanes() : flow.lanes().waiting()) == 0) {
      return next;
    }
    next =
        lanes.readAll(
            flow, from, untilIndex, /* hasFronts= */ isSweep, sizeMax - found.size(), found);
    return next == null && flow.lanes().lanes() > FEW_LANES
        ? new MessageCursor(flow.tenant, LAST_MICROS, END)
        : next;
  }

  private @Nullable MessageCursor readInFlow(
      Flow flow,
      MessagePosition from,
      long untilIndex,
      boolean hasFronts,
      int max,
      List<MessageView> found) {
    // Does not read the deleted rows before the first message.
    MessagePosition start = from.compareTo(flow.first()) < 0 ? flow.first() : from;
    if (max == 0) {
      return new MessageCursor(flow.tenant, 0, start);
    }
    List<MessageRecord> page = group.reader.readMessages(flow.queue.id, flow.tenant, start, max);
    for (MessageRecord record : page) {
      if (record.position().index() >= untilIndex) {
        return null;
      }
      if (hasFronts || !record.message().lane().isActive()) {
        found.add(LaneBrowser.viewOf(record));
      }
    }
    return page.size() < max
        ? null
        : new MessageCursor(flow.tenant, 0, page.getLast().position().next());
  }

  private @Nullable MessageCursor readDelayed(
      Flow flow, MessageCursor from, int max, List<MessageView> found) {
    MessageCursor start =
        from.micros() < flow.delayedFromMicros()
            ? new MessageCursor(flow.tenant, flow.delayedFromMicros(), MessagePosition.NONE)
            : new MessageCursor(flow.tenant, from.micros(), from.position());
    if (max == 0) {
      return start;
    }
    List<DelayedMessageRecord> page =
        group.reader.readDelayed(
            flow.queue.id, flow.tenant, start.micros(), start.position(), Long.MAX_VALUE, max);
    for (DelayedMessageRecord record : page) {
      // A dead letter only waits for its turn to move. It belongs to the other queue.
      // An outcome is no longer a message.
      if (showsAllRows || record.kind().isVisible()) {
        found.add(MessageView.of(flow.tenant, record.place(), record.position(), record.message()));
      }
    }
    return page.size() < max
        ? null
        : new MessageCursor(
            flow.tenant, page.getLast().dueMicros(), page.getLast().position().next());
  }

  /**
   * Leases are in order of their deadlines. One whose deadline changes between two pages may be
   * returned again or left out.
   */
  private static MessagePage leased(
      MessageQueue queue,
      @Nullable String onlyTenant,
      MessageCursor from,
      long untilIndex,
      int max) {
    LeaseId first = new LeaseId(from.position().index(), from.position().ordinal());
    List<MessageView> found = new ArrayList<>();
    int inspected = 0;
    for (Lease lease : queue.leasesFrom(from.micros(), first)) {
      if (found.size() == max || inspected == LEASES_PER_READ) {
        return new MessagePage(found, viewOf(lease).cursor());
      }
      inspected++;
      if (lease.position.index() < untilIndex
          && (onlyTenant == null || onlyTenant.equals(lease.flow.tenant))) {
        found.add(viewOf(lease));
      }
    }
    return new MessagePage(found, null);
  }

  private static MessageView viewOf(Lease lease) {
    return new MessageView(
        MessageState.LEASED,
        new MessageCursor(
            null,
            lease.deadlineMicros(),
            new MessagePosition(lease.id.index(), lease.id.ordinal())),
        lease.flow.tenant,
        lease.position,
        lease.message(),
        lease.deadlineMicros(),
        RowKind.MESSAGE);
  }
}
