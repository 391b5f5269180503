package dev.vez.simulation.world;

import dev.vez.domain.catalogue.CatalogueChange;
import dev.vez.domain.command.ChangeSettings;
import dev.vez.domain.command.Command;
import dev.vez.domain.id.LeaseId;
import dev.vez.domain.id.QueueId;
import dev.vez.domain.message.LaneRef;
import dev.vez.domain.message.RowKind;
import dev.vez.domain.record.DelayedMessageRecord;
import dev.vez.domain.record.FlowRecord;
import dev.vez.domain.record.GroupRecord;
import dev.vez.domain.record.LaneCounts;
import dev.vez.domain.record.LeaseRecord;
import dev.vez.domain.record.Mutation;
import dev.vez.domain.record.QueueRecord;
import dev.vez.domain.record.RecordKey;
import dev.vez.domain.record.Sweep;
import dev.vez.ports.storage.RecordImage;
import dev.vez.ports.storage.StoreWrite;
import dev.vez.simulation.audit.Event.Backlog;
import dev.vez.simulation.audit.Event.KeyStep;
import dev.vez.simulation.audit.Event.LeaseBegun;
import dev.vez.simulation.audit.Event.Misstep;
import dev.vez.simulation.audit.Event.Scheduled;
import dev.vez.simulation.audit.Event.Waiting;
import dev.vez.simulation.world.CatalogueReading.Executed;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Derives the effects of each entry from the log and from the store writes. */
final class EntryReading {

  private final LogWatch watch;
  private long logTimeMicros;

  /** Starts from the contents of a store. */
  EntryReading(LogWatch watch, RecordImage image) {
    this.watch = watch;
    image.find(new RecordKey.OfGroup()).ifPresent(record -> follow((GroupRecord) record));
  }

  /** Returns the log time after the last entry, in microseconds. */
  long logTimeMicros() {
    return logTimeMicros;
  }

  /**
   * Returns the effects of the entry in a batch; null if they were reported before or there are
   * none.
   *
   * @param store returns the contents of the store after the entry
   */
  @Nullable Scheduled read(StoreWrite whole, Supplier<RecordImage> store) {
    for (Mutation mutation : whole.mutations()) {
      if (mutation instanceof Mutation.Put(GroupRecord record, _)) {
        follow(record);
      }
    }
    long index = whole.position().index();
    if (!watch.isFirst(index)) {
      return null;
    }
    ErasureRules erasures = watch.erasures();
    List<Command> visible = erasures.withoutLeaving(index, watch.commands(index));
    StoreWrite write = erasures.withoutLeaving(whole);
    List<Executed> commands =
        BatchRules.expand(watch.catalogue().read(visible, write.mutations()), write.mutations());
    List<CatalogueChange> changes =
        commands.stream().flatMap(each -> each.changes().stream()).toList();
    List<CatalogueChange.SetTenantSettings> tenantSettings = new ArrayList<>();
    List<CatalogueChange.SetConcurrency> slots = new ArrayList<>();
    for (CatalogueChange each : changes) {
      if (each instanceof CatalogueChange.SetTenantSettings change) {
        tenantSettings.add(change);
      } else if (each instanceof CatalogueChange.SetConcurrency change) {
        slots.add(change);
      }
    }
    LimitReading limits = new LimitReading(commands, watch.ledger(), logTimeMicros);
    PublishReading published = new PublishReading(index, commands, write.mutations());
    MessageLedger ledger = watch.ledger();
    List<Misstep> missteps =
        new ArrayList<>(
            watch.schedules().follow(index, write.mutations(), commands, published, logTimeMicros));
    missteps.addAll(ledger.follow(index, write.mutations(), commands, published, logTimeMicros));
    List<LeaseBegun> leases = new ArrayList<>();
    Set<RecordKey.OfFlow> purged = purged(write.mutations(), index, ledger.lanes());
    List<Backlog> backlogs = new ArrayList<>();
    List<Waiting> waiting = new ArrayList<>();
    Set<LeaseId> endedLeases = new HashSet<>();
    Set<QueueId> deletedQueues = new HashSet<>();
    for (Mutation mutation : write.mutations()) {
      switch (mutation) {
        case Mutation.Put(LeaseRecord lease, _) when lease.id().index() == index ->
            leases.add(begun(lease));
        case Mutation.Put(FlowRecord flow, _) -> {
          backlogs.add(
              new Backlog(
                  flow.queue(),
                  flow.tenant(),
                  flow.pending(),
                  flow.leased(),
                  purged.contains(new RecordKey.OfFlow(flow.queue(), flow.tenant())),
                  flow.lanes()));
          if (!flow.limits().needed().isEmpty()) {
            waiting.add(new Waiting(flow.queue(), flow.tenant(), flow.limits().needed()));
          }
        }
        case Mutation.Remove(RecordKey.OfFlow(var queue, var key)) ->
            backlogs.add(new Backlog(queue, key, 0, 0, true, LaneCounts.NONE));
        case Mutation.Remove(RecordKey.OfLease(_, var lease)) -> endedLeases.add(lease);
        case Mutation.RemoveQueue(var queue) -> deletedQueues.add(queue);
        case Mutation.Put _, Mutation.Remove _ -> {}
      }
    }

    missteps.addAll(watch.catalogue().check(index, write.mutations()));
    missteps.addAll(erasures.check(whole, store));
    List<KeyStep> keySteps = KeyReading.steps(commands, published.accepted.keySet());
    keySteps.addAll(ledger.left());
    List<String> configured = configuredQueues(commands);
    return limits.steps.isEmpty()
            && limits.pauses.isEmpty()
            && ledger.retries().unblocked().isEmpty()
            && tenantSettings.isEmpty()
            && slots.isEmpty()
            && deletedQueues.isEmpty()
            && backlogs.isEmpty()
            && missteps.isEmpty()
            && keySteps.isEmpty()
            && configured.isEmpty()
        ? null
        : new Scheduled(
            index,
            logTimeMicros,
            limits.steps,
            limits.pauses,
            ledger.retries().unblocked(),
            tenantSettings,
            slots,
            endedLeases,
            deletedQueues,
            leases,
            backlogs,
            waiting,
            missteps,
            keySteps,
            configured,
            ledger.sharedDeadLetters());
  }

  private LeaseBegun begun(LeaseRecord lease) {
    LaneRef lane = lease.message().lane();
    return new LeaseBegun(
        lease.id(),
        lease.message().published(),
        lease.queue(),
        lease.tenant(),
        lane.isActive() ? lane.name() : "",
        Amounts.of(lease.message()),
        watch.ledger().isLastAttempt(lease));
  }

  private List<String> configuredQueues(List<Executed> commands) {
    List<String> queues = new ArrayList<>();
    for (Executed each : commands) {
      if (each.command() instanceof ChangeSettings(var change, _)) {
        queues.add(change.target().queue());
      }
    }
    return queues;
  }

  /** Returns the tenants that lost pending messages other than through a lease. */
  private static Set<RecordKey.OfFlow> purged(
      List<Mutation> mutations, long index, LaneRules lanes) {
    Set<RecordKey.OfMessage> removed = new HashSet<>();
    for (Mutation mutation : mutations) {
      if (mutation instanceof Mutation.Remove(RecordKey.OfMessage message)
          && !lanes.wasFront(message)) {
        removed.add(message);
      }
    }
    for (Mutation mutation : mutations) {
      if (mutation instanceof Mutation.Put(LeaseRecord lease, _) && lease.id().index() == index) {
        removed.remove(new RecordKey.OfMessage(lease.queue(), lease.tenant(), lease.position()));
      }
    }
    Set<RecordKey.OfFlow> flows = new HashSet<>(lanes.interrupted());
    removed.forEach(each -> flows.add(new RecordKey.OfFlow(each.queue(), each.tenant())));
    // A cancellation also removes messages that become pending in the same entry.
    for (Mutation mutation : mutations) {
      if (mutation instanceof Mutation.Put(QueueRecord queue, _)) {
        Sweep cancellation = StopRules.cancellationIn(queue);
        if (cancellation != null) {
          flows.add(
              new RecordKey.OfFlow(queue.id(), Objects.requireNonNull(cancellation.tenant())));
        }
      } else if (mutation instanceof Mutation.Put(DelayedMessageRecord row, _)
          && row.kind() == RowKind.BLOCKED) {
        flows.add(new RecordKey.OfFlow(row.queue(), row.tenant()));
      }
    }
    return flows;
  }

  private void follow(GroupRecord record) {
    logTimeMicros = record.logTimeMicros();
  }
}
