package dev.vez.domain.queue;

import dev.vez.domain.hash.Digest;
import dev.vez.domain.id.LeaseId;
import dev.vez.domain.id.MessagePosition;
import dev.vez.domain.message.MessageMetadata;
import dev.vez.domain.message.Place;
import dev.vez.domain.queue.lifecycle.UniqueKeys;
import dev.vez.domain.queue.lifecycle.WaitingMessage;
import dev.vez.domain.queue.lifecycle.WaitingMessages;
import dev.vez.domain.queue.state.Flow;
import dev.vez.domain.queue.state.FlowState;
import dev.vez.domain.queue.state.GroupState;
import dev.vez.domain.queue.state.Lease;
import dev.vez.domain.queue.state.MessageQueue;
import dev.vez.domain.queue.state.WrongFlows;
import dev.vez.domain.queue.stats.TokenBucketLevel;
import dev.vez.domain.record.DelayedMessageRecord;
import dev.vez.domain.record.IdempotencyKeyCheckRecord;
import dev.vez.domain.record.RecordKey;
import dev.vez.domain.record.Sweep;
import dev.vez.domain.record.SweepTask;
import java.util.ArrayList;
import java.util.List;

/**
 * Deliberately wrong rules that patched methods call. This class is in the package of the state
 * machine to access its package-private members.
 */
public final class WrongRules {

  private WrongRules() {}

  /** Fills all token buckets. */
  static void fillBuckets(QueueStateMachineParts parts) {
    for (TokenBucketLevel bucket : parts.limitTable.levels(Integer.MAX_VALUE)) {
      parts.limitTable.remove(bucket.sharedLimit());
      parts.limitTable.set(bucket.sharedLimit(), bucket.rateMicros(), bucket.burstMicros());
    }
  }

  /** Resets the deficits, so that each key starts a new visit. */
  static void forgetDeficits(QueueStateMachineParts parts) {
    for (Flow flow : flows(parts, FlowState.ACTIVE, FlowState.IN_DEBT)) {
      WrongFlows.overwrite(flow, flow.turns, "deficit", 0L);
      WrongFlows.overwrite(flow, flow.turns, "isInTurn", false);
    }
  }

  /** Sorts the keys by name, which discards the order of their turns. */
  static void forgetTurns(QueueStateMachineParts parts) {
    flows(parts, FlowState.ACTIVE).forEach(WrongFlows::moveToEnd);
  }

  /** Ends all retry delays. */
  static void endDelays(QueueStateMachineParts parts) {
    for (Flow flow : flows(parts, FlowState.values())) {
      for (DelayedMessageRecord record :
          parts.group.reader.readDelayed(
              flow.queue.id,
              flow.tenant,
              0,
              MessagePosition.NONE,
              Long.MAX_VALUE,
              Integer.MAX_VALUE)) {
        WaitingMessage delayed =
            parts.waiting.find(flow, Place.of(record.dueMicros()), record.position());
        if (delayed != null) {
          parts.waiting.move(delayed, flow, delayed.message());
        }
      }
    }
  }

  /** Ends the pauses of tenants that wait for their end. */
  static void endPauses(QueueStateMachineParts parts) {
    flows(parts, FlowState.PARKED).forEach(WrongFlows::endPause);
  }

  private static List<Flow> flows(QueueStateMachineParts parts, FlowState... states) {
    return parts.group.queues().stream()
        .flatMap(queue -> WrongFlows.byTenant(queue).stream())
        .filter(flow -> List.of(states).contains(flow.state()))
        .toList();
  }

  /** Forgets all idempotency keys. */
  static void forgetKeys(QueueStateMachineParts parts) {
    GroupState group = parts.group;
    for (MessageQueue queue : group.queues()) {
      IdempotencyKeys.Stored stored = parts.idempotencyKeys.of(queue);
      if (!stored.written.equals(Digest.ZERO)) {
        for (IdempotencyKeyCheckRecord end :
            group.reader.readKeyChecks(queue.id, 0, Long.MAX_VALUE, Integer.MAX_VALUE)) {
          group.changes.remove(queue.sum, end);
          if (!end.isSuperseded()) {
            group.changes.remove(queue.sum, end.used());
          }
        }
        parts.idempotencyKeys.forget(queue);
        group.changes.removeReplaced(
            queue.sum, stored.written, new RecordKey.OfKeyDeadline(queue.id));
      }
    }
  }

  /** Whether the current log entry has enqueued, moved or replaced the message with this name. */
  public static boolean isFromThisEntry(UniqueKeys uniqueKeys, MessageQueue queue, String name) {
    UniqueKeys.Holder holder = uniqueKeys.find(queue, name);
    return holder != null && holder.message() != null;
  }

  /** Redrives a message but leaves a copy in the dead-letter queue. */
  public static void copyRedriven(
      WaitingMessages waiting, Flow from, MessageQueue to, MessageMetadata message) {
    if (to.deadLetterQueue() == from.queue) {
      waiting.put(from, Place.PENDING, WrongFlows.nextPosition(from), message);
    }
  }

  /** Moves a message to the dead-letter queue but leaves a copy in its queue. */
  public static void copyDeadLetter(
      WaitingMessages waiting, Flow from, MessageQueue to, MessageMetadata message) {
    if (from.queue.deadLetterQueue() == to) {
      waiting.put(from, Place.PENDING, WrongFlows.nextPosition(from), message);
    }
  }

  /** Redrives leased messages too. */
  static void redriveLeased(QueueStateMachineParts parts) {
    GroupState group = parts.group;
    for (MessageQueue queue : group.queues()) {
      Sweep sweep = queue.sweeps.next();
      MessageQueue parent =
          sweep != null && sweep.task() instanceof SweepTask.Redrive redrive
              ? group.queue(redrive.parent())
              : null;
      if (parent != null) {
        List<Lease> leases = new ArrayList<>();
        queue.leasesFrom(0, LeaseId.NONE).forEach(leases::add);
        for (Lease lease : leases) {
          parts.settlements.release(lease);
          parts.deadLetters.redrive(
              new WaitingMessage(lease.flow, Place.PENDING, lease.position, lease.message), parent);
        }
      }
    }
  }
}
