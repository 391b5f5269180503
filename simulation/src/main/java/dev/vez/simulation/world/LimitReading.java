package dev.vez.simulation.world;

import dev.vez.domain.catalogue.CatalogueChange;
import dev.vez.domain.command.AckMessages;
import dev.vez.domain.command.Command;
import dev.vez.domain.command.DetachConsumer;
import dev.vez.domain.command.FailLeases;
import dev.vez.domain.command.NackMessage;
import dev.vez.domain.command.NackVerdict;
import dev.vez.domain.command.PauseDeliveries;
import dev.vez.domain.command.ReleaseLeases;
import dev.vez.domain.id.LeaseId;
import dev.vez.domain.id.MessageId;
import dev.vez.domain.id.QueueId;
import dev.vez.domain.message.LaneRef;
import dev.vez.domain.message.LimitAmount;
import dev.vez.domain.message.MessageMetadata;
import dev.vez.simulation.audit.Event.LimitStep;
import dev.vez.simulation.audit.Event.Paused;
import dev.vez.simulation.audit.RateLimit;
import dev.vez.simulation.world.CatalogueReading.Executed;
import dev.vez.simulation.world.MessageLedger.Standing;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Extracts from an entry the changes that shared limits depend on. If an earlier command of the
 * entry may already have ended a lease, it is unknown whether a later ack or nack of that lease has
 * an effect. Then only returned tokens are reported, and no charges or pauses, so that the audits
 * never expect a limit that the broker does not have.
 */
final class LimitReading {

  final List<LimitStep> steps = new ArrayList<>();
  final List<Paused> pauses = new ArrayList<>();

  private final MessageLedger ledger;
  private final long logTimeMicros;
  private final Set<LeaseId> ended = new HashSet<>();

  /** Whether leases may have ended that {@link #ended} does not contain. */
  private boolean isUncertain;

  /**
   * @param ledger the state before the entry
   * @param logTimeMicros log time of the entry
   */
  LimitReading(List<Executed> commands, MessageLedger ledger, long logTimeMicros) {
    this.ledger = ledger;
    this.logTimeMicros = logTimeMicros;
    for (Executed each : commands) {
      each.changes().forEach(this::read);
      Command command = each.command();
      if (command instanceof AckMessages ack) {
        for (int i = 0; i < ack.messages().size(); i++) {
          Standing held = end(ack.messages().get(i).id(), ack.messages().get(i).lease());
          if (held != null) {
            correct(held, ack.report(i).used());
          }
        }
      } else if (command instanceof NackMessage nack) {
        Standing leased = ledger.leased(nack.message());
        Standing held =
            leased == null || leased.rejects(nack) ? null : end(nack.message(), nack.lease());
        if (held != null && nack.verdict() instanceof NackVerdict.Pause pause) {
          pause(held, pause);
        }
      } else if (command
          instanceof PauseDeliveries(var queue, var name, var lane, long millis, _)) {
        pauses.add(new Paused(queue, name, lane, after(millis), /* isReplacing= */ true));
      } else {
        isUncertain |=
            command instanceof DetachConsumer
                || command instanceof FailLeases
                || command instanceof ReleaseLeases;
      }
    }
  }

  private void read(CatalogueChange change) {
    switch (change) {
      case CatalogueChange.SetRate(var name, var limit) ->
          steps.add(
              new LimitStep.Set(name, new RateLimit(limit.rateMicros(), limit.burstMicros())));
      case CatalogueChange.RemoveRate(var name) -> steps.add(new LimitStep.Set(name, null));
      case CatalogueChange.DeleteQueue _ -> isUncertain = true;
      case CatalogueChange.CreateQueue _,
          CatalogueChange.LinkDeadLetters _,
          CatalogueChange.SetQueueSettings _,
          CatalogueChange.EndPause _,
          CatalogueChange.SetGroupSetting _,
          CatalogueChange.SetTenantSettings _,
          CatalogueChange.SetConcurrency _ -> {}
    }
  }

  /** Ends a lease. Returns its message, or null if it has no such lease. */
  private @Nullable Standing end(MessageId message, LeaseId lease) {
    Standing held = ledger.leased(message);
    isUncertain |= held != null && ledger.mayBeForcedToEnd(held, logTimeMicros);
    return held != null
            && (lease.equals(LeaseId.NONE) || lease.equals(held.lease()))
            && ended.add(held.lease())
        ? held
        : null;
  }

  private void correct(Standing held, List<LimitAmount> used) {
    MessageMetadata message = held.message();
    for (LimitAmount each : used) {
      int taken = message.sharedLimits().indexOf(each.sharedLimit());
      if (taken >= 0) {
        long returned = message.amount(taken) - each.amount();
        if (returned > 0 || !isUncertain) {
          steps.add(new LimitStep.Used(held.lease(), each.sharedLimit(), returned));
        }
      }
    }
  }

  private void pause(Standing held, NackVerdict.Pause verdict) {
    if (isUncertain) {
      return;
    }
    long untilMicros = after(verdict.delayMillis());
    String sharedLimit = verdict.sharedLimit();
    LaneRef lane = held.message().lane();
    String laneName = sharedLimit == null && lane.isActive() ? lane.name() : "";
    pauses.add(
        sharedLimit != null && held.message().sharedLimits().contains(sharedLimit)
            ? new Paused(QueueId.NONE, sharedLimit, "", untilMicros, false)
            : new Paused(held.queue(), held.tenant(), laneName, untilMicros, false));
  }

  private long after(long millis) {
    return logTimeMicros + TimeUnit.MILLISECONDS.toMicros(millis);
  }
}
