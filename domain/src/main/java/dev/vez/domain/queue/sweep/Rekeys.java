package dev.vez.domain.queue.sweep;

import dev.vez.domain.command.CommandOutcome;
import dev.vez.domain.command.RekeyMessages;
import dev.vez.domain.message.MessageMetadata;
import dev.vez.domain.message.MessageState;
import dev.vez.domain.message.Place;
import dev.vez.domain.queue.lifecycle.WaitingMessage;
import dev.vez.domain.queue.lifecycle.WaitingMessages;
import dev.vez.domain.queue.state.Flow;
import dev.vez.domain.queue.state.GroupState;
import dev.vez.domain.queue.state.MessageQueue;
import dev.vez.domain.record.Sweep;

/**
 * Reassigns tenants and limits after a script change. The state machine cannot run scripts, so the
 * leader asks for more messages, runs the script, and proposes the output.
 *
 * <p>A message moves to its new tenant's flow at its old position, so a tenant's messages keep
 * their order. Messages that are leased or delayed are rekeyed when they return ({@link
 * Place#UNKEYED}), however much later that is.
 */
public final class Rekeys {

  private final GroupState group;
  private final WaitingMessages waiting;

  public Rekeys(GroupState group, WaitingMessages waiting) {
    this.group = group;
    this.waiting = waiting;
  }

  public CommandOutcome.Applied apply(RekeyMessages command) {
    MessageQueue queue = group.queue(command.queue());
    Sweep rekey = queue == null ? null : queue.sweeps.lastRekey();
    if (queue == null
        || rekey == null
        || !rekey.id().equals(command.sweep())
        // A purge could miss messages that move. The rekey resumes after the purge.
        || queue.sweeps.isPurging()) {
      return new CommandOutcome.Applied();
    }
    int changed = 0;
    for (RekeyMessages.Rekeyed proposed : command.messages()) {
      RekeyMessages.Rekeyed each =
          group.fairLimits.allowsTenant(queue, proposed.tenant(), command.tenantBytesMax())
              ? proposed
              : proposed.withEarlierTenant();
      if (move(queue, each)) {
        changed++;
      }
    }
    Sweep advanced = rekey.advanced(command.next(), changed, command.failed());
    Sweep after =
        command.isLast() && rekey.isRunning() ? advanced.finished(group.entry.index()) : advanced;
    queue.setSweep(after);
    return new CommandOutcome.Applied();
  }

  /** Makes a message pending in its new flow. Returns whether it was found and changed. */
  private boolean move(MessageQueue queue, RekeyMessages.Rekeyed rekeyed) {
    boolean isPending = rekeyed.state() != MessageState.DELAYED;
    Place place = isPending ? Place.PENDING : Place.UNKEYED;
    WaitingMessage found =
        waiting.find(queue.flow(rekeyed.earlierTenant()), place, rekeyed.position());
    if (found == null || !found.message().id().equals(rekeyed.message())) {
      return false;
    }
    MessageMetadata message =
        found
            .message()
            .withWeightAndLimits(rekeyed.weight(), rekeyed.sharedLimits(), rekeyed.amounts());
    boolean hasNewTenant = !rekeyed.tenant().equals(rekeyed.earlierTenant());
    if (isPending && !hasNewTenant && message.equals(found.message())) {
      return false;
    }
    Flow target = queue.flowFor(rekeyed.tenant());
    waiting.move(found, target, message);
    target.turns.setWeight(rekeyed.weight());
    return isPending || hasNewTenant;
  }
}
