package dev.vez.domain.queue;

import dev.vez.domain.command.EraseTenant;
import dev.vez.domain.config.SharedLimitsSetting;
import dev.vez.domain.effect.TenantErased;
import dev.vez.domain.id.MessagePosition;
import dev.vez.domain.id.QueueId;
import dev.vez.domain.message.MessageCursor;
import dev.vez.domain.message.MessageState;
import dev.vez.domain.message.RequestedTenantParser;
import dev.vez.domain.message.RowKind;
import dev.vez.domain.queue.lifecycle.Ending;
import dev.vez.domain.queue.lifecycle.WaitingMessage;
import dev.vez.domain.queue.state.Flow;
import dev.vez.domain.queue.state.GroupState;
import dev.vez.domain.queue.state.MessageQueue;
import dev.vez.domain.queue.stats.MessagePage;
import dev.vez.domain.queue.stats.MessageView;
import dev.vez.domain.queue.sweep.MessageBrowser;
import dev.vez.domain.record.ErasureProgress;
import dev.vez.domain.record.ErasureProgress.Part;
import dev.vez.domain.record.LaneRecord;
import dev.vez.domain.statemachine.EntryContext;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Erases a tenant (right to be forgotten): a sweep over all queues, whose cursor is in the record
 * of the group. It reads every flow, because a script may have put the tenant's messages into any.
 *
 * <p>{@link GroupState#activeErasure} also stops deliveries, so within a queue, messages only move
 * towards the parts that a pass visits later. Dead letters, redrives and acks can still move them
 * to a queue that the pass has left, so passes repeat until a later one than the first finds
 * nothing.
 */
final class TenantEraser {

  /** Without a maximum, a producer that keeps publishing would keep the erasure running. */
  private static final int PASSES_MAX = 3;

  /**
   * A part of a queue costs as much of the entry's limit as this many rows, even if it is empty.
   */
  private static final int ROWS_PER_PART = 4;

  /** An entry stops reading payloads after this many bytes. */
  private static final long READ_BYTES_MAX = 8 << 20;

  private static final List<Part> PARTS = List.of(Part.values());

  private final GroupState group;
  private final QueueStateMachineParts parts;
  private final MessageBrowser browser;

  /** Number of rows that the current entry may still read. */
  private int rowsLeft;

  TenantEraser(QueueStateMachineParts parts) {
    this.parts = parts;
    group = parts.group;
    browser = new MessageBrowser(group, /* showsAllRows= */ true);
  }

  EraseTenant.Outcome start(EraseTenant command) {
    ErasureProgress erasure = group.activeErasure.current();
    if (erasure == null) {
      erasure =
          new ErasureProgress(
              command.tenant(), group.entry.nextSweepId(), 1, false, 0, startOf(QueueId.NONE));
      group.activeErasure.set(erasure);
    }
    return erasure.tenant().equals(command.tenant())
        ? new EraseTenant.Started(erasure.id())
        : new EraseTenant.AlreadyRunning();
  }

  /** Continues the erasure in progress, if any. Runs after the other sweeps of the entry. */
  void step(EntryContext.Start start) {
    rowsLeft = group.settings().movesPerEntryMax();
    group.activeErasure.resetReadBytes();
    while (group.activeErasure.current() != null && rowsLeft > 0) {
      ErasureProgress.At at = erasure().at();
      MessageQueue queue = group.queue(at.queue());
      MessageCursor next = queue == null ? null : erase(queue, at);
      rowsLeft -= ROWS_PER_PART;
      if (next != null) {
        moveTo(new ErasureProgress.At(at.queue(), at.part(), at.sinceIndex(), next));
        return;
      } else if (queue != null && at.part() != Part.KEYS) {
        Part part = PARTS.get(PARTS.indexOf(at.part()) + 1);
        moveTo(new ErasureProgress.At(queue.id, part, group.entry.index(), MessageCursor.START));
      } else {
        QueueId following = group.queueAfter(at.queue());
        if (following == null) {
          endPass();
          return; // The store still contains what this entry has removed.
        }
        moveTo(startOf(following));
      }
    }
  }

  private void endPass() {
    ErasureProgress done = erasure();
    boolean isClean =
        !done.hasFound()
            && group.queues().stream().allMatch(queue -> queue.flow(done.tenant()) == null);
    if (done.pass() == PASSES_MAX || (done.pass() > 1 && isClean)) {
      group.activeErasure.finish();
      group.entry.effect(new TenantErased(done.id(), done.tenant(), done.messages(), isClean));
    } else {
      ErasureProgress.At first = startOf(QueueId.NONE);
      group.activeErasure.set(
          new ErasureProgress(
              done.tenant(), done.id(), done.pass() + 1, false, done.messages(), first));
    }
  }

  /** Returns where the part continues, or null at its end. */
  private @Nullable MessageCursor erase(MessageQueue queue, ErasureProgress.At at) {
    return switch (at.part()) {
      case LEASED -> eraseMessages(queue, MessageState.LEASED, at);
      case DELAYED -> eraseMessages(queue, MessageState.DELAYED, at);
      case PENDING -> eraseMessages(queue, MessageState.PENDING, at);
      case LANES -> eraseLimits(queue, at.next().lane());
      case KEYS -> eraseKeys(queue, at.next().micros());
    };
  }

  private @Nullable MessageCursor eraseMessages(
      MessageQueue queue, MessageState state, ErasureProgress.At at) {
    MessagePage page = browser.read(queue, state, null, at.next(), at.sinceIndex() + 1, rowsLeft);
    rowsLeft -= page.messages().size();
    for (MessageView view : page.messages()) {
      if (group.activeErasure.readBytes() >= READ_BYTES_MAX) {
        return view.cursor();
      }
      if (group.activeErasure.owns(queue, view.tenant(), view.message(), view.kind())) {
        erase(queue, view);
      }
    }
    return page.next();
  }

  private void erase(MessageQueue queue, MessageView view) {
    if (view.state() == MessageState.LEASED) {
      parts.settlements.erase(Objects.requireNonNull(queue.lease(view.message().id())));
    } else {
      Flow flow = queue.flow(view.tenant());
      WaitingMessage row = parts.waiting.find(flow, view.place(), view.position());
      if (row == null) {
        return; // Another sweep has moved it in this entry.
      }
      parts.waiting.end(row, Ending.ERASED);
    }
    if (view.kind() == RowKind.SCHEDULE) {
      parts.scheduleRegistry.forget(queue.id, view.message().traits().uniqueKey()::equals);
    }
    group.activeErasure.found(1);
  }

  /** Removes what keeps idle lanes, flows and shared limits alive: pauses, used tokens and debt. */
  private @Nullable MessageCursor eraseLimits(MessageQueue queue, String fromLane) {
    String tenant = erasure().tenant();
    SharedLimitsSetting.of(queue.settings()).namedAfter(tenant).forEach(parts.limitTable::reset);
    Flow flow = queue.flow(tenant);
    if (flow == null) {
      return null;
    }
    group.activeErasure.found(0);
    int max = rowsLeft;
    List<LaneRecord> lanes = group.reader.readLanes(flow.queue.id, flow.tenant, fromLane, max + 1);
    rowsLeft -= lanes.size();
    lanes.stream().limit(max).forEach(lane -> parts.lanes.resetLimits(flow, lane.lane()));
    flow.resetIfIdle();
    return lanes.size() > max
        ? new MessageCursor(null, 0, MessagePosition.NONE, lanes.getLast().lane())
        : null;
  }

  private @Nullable MessageCursor eraseKeys(MessageQueue queue, long fromMicros) {
    String tenant = erasure().tenant();
    if (fromMicros == 0) {
      parts.scheduleRegistry.forget(queue.id, key -> RequestedTenantParser.ownsKey(tenant, key));
    }
    IdempotencyKeys.Erased erased =
        parts.idempotencyKeys.erase(queue, tenant, fromMicros, rowsLeft);
    rowsLeft -= erased.rowsRead();
    if (erased.hasFound()) {
      group.activeErasure.found(0);
    }
    return erased.nextMicros() == Long.MAX_VALUE
        ? null
        : new MessageCursor(null, erased.nextMicros(), MessagePosition.NONE);
  }

  private ErasureProgress.At startOf(QueueId queue) {
    return new ErasureProgress.At(queue, Part.LEASED, group.entry.index(), MessageCursor.START);
  }

  private void moveTo(ErasureProgress.At at) {
    group.activeErasure.set(erasure().movedTo(at));
  }

  private ErasureProgress erasure() {
    return Objects.requireNonNull(group.activeErasure.current());
  }
}
