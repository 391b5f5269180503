package dev.vez.domain.queue.flow;

import dev.vez.domain.hash.Digest;
import dev.vez.domain.id.QueueId;
import dev.vez.domain.id.RingPosition;
import dev.vez.domain.record.ConsumerRecord;
import dev.vez.domain.record.DigestRecord;
import dev.vez.domain.record.FlowRecord;
import dev.vez.domain.record.GroupRecord;
import dev.vez.domain.record.LeaseRecord;
import dev.vez.domain.record.QueueRecord;
import dev.vez.domain.record.RecordKey;
import dev.vez.domain.record.SharedLimitRecord;
import dev.vez.domain.record.StateReader;
import dev.vez.domain.record.TenantSettingsRecord;
import dev.vez.domain.statemachine.DigestSum;
import dev.vez.domain.statemachine.MachineVersion;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** Crash recovery: restores the queues, flows, leases and limits from their records. */
public final class QueueStateRecovery {

  private final GroupState group;
  private final LimitTable limitTable;
  private final Throttler throttler;
  private final ParkedFlows parkedFlows;
  private final LeaseRegistry leases;
  private final List<Placement> placements = new ArrayList<>();

  public QueueStateRecovery(
      GroupState group,
      LimitTable limitTable,
      Throttler throttler,
      ParkedFlows parkedFlows,
      LeaseRegistry leases) {
    this.group = group;
    this.limitTable = limitTable;
    this.throttler = throttler;
    this.parkedFlows = parkedFlows;
    this.leases = leases;
  }

  /**
   * Restores them into empty parts. Each kind of record refers only to kinds that are restored
   * before it.
   */
  public void recover(int newestVersion) {
    StateReader reader = group.reader;
    reader.scan(RecordKey.Type.GROUP, record -> restore((GroupRecord) record, newestVersion));
    if (!group.isInitialized()) {
      return;
    }
    TreeMap<QueueId, Digest> sums = new TreeMap<>();
    for (DigestRecord digest : read(RecordKey.Type.DIGEST, DigestRecord.class)) {
      sums.put(digest.queue(), digest.sum());
    }
    group.rest =
        new DigestSum(QueueId.NONE, sums.getOrDefault(QueueId.NONE, Digest.ZERO), group.digest);
    for (QueueRecord queue : read(RecordKey.Type.QUEUE, QueueRecord.class)) {
      group.add(queue, sums.getOrDefault(queue.id(), Digest.ZERO));
    }
    reader.scan(
        RecordKey.Type.SHARED_LIMIT, record -> limitTable.restore((SharedLimitRecord) record));
    reader.scan(RecordKey.Type.TENANT_SETTINGS, record -> restore((TenantSettingsRecord) record));
    reader.scan(RecordKey.Type.FLOW, record -> restore((FlowRecord) record));
    read(RecordKey.Type.CONSUMER, ConsumerRecord.class).stream()
        .sorted(Comparator.comparing(ConsumerRecord::ringPosition))
        .forEachOrdered(this::restore);
    reader.scan(RecordKey.Type.LEASE, record -> restore((LeaseRecord) record));
    placements.sort(Comparator.comparing(placement -> placement.flow.ringPosition()));
    for (Placement each : placements) {
      each.flow.enter(
          each.state,
          each.throttled == null
              ? null
              : throttler.restoreWaitList(each.flow.queue, each.throttled));
    }
    limitTable.refreshAll();
    group.fairLimits.limitLeases(); // Also finds the queues that can deliver.
    group.dirtyFlows.forEach(Flow::markClean);
    group.dirtyFlows.clear();
  }

  private <T> List<T> read(RecordKey.Type type, Class<T> kind) {
    List<T> records = new ArrayList<>();
    group.reader.scan(type, record -> records.add(kind.cast(record)));
    return records;
  }

  private void restore(GroupRecord record, int newestVersion) {
    MachineVersion.requireSupported(record.machineVersion(), newestVersion);
    group.restore(record);
  }

  private void restore(TenantSettingsRecord record) {
    parkedFlows.restore(group.existingQueue(record.queue()), record);
  }

  private void restore(FlowRecord record) {
    MessageQueue queue = group.existingQueue(record.queue());
    Flow flow = queue.add(new Flow(queue, record, group.changes.hashOf(record)));
    if (record.isInWaitList()) {
      placements.add(new Placement(flow, FlowState.THROTTLED, record));
    } else if (record.isParked()) {
      placements.add(new Placement(flow, FlowState.PARKED, null));
    } else if (!record.ringPosition().equals(RingPosition.NONE)) {
      placements.add(
          new Placement(flow, record.pending() > 0 ? FlowState.ACTIVE : FlowState.IN_DEBT, null));
    }
  }

  private void restore(ConsumerRecord record) {
    MessageQueue queue = group.existingQueue(record.queue());
    queue.consumers.put(record.id(), new AttachedConsumer(queue, record));
  }

  private void restore(LeaseRecord record) {
    Flow flow = group.existingQueue(record.queue()).flow(record.tenant());
    if (flow == null) {
      throw new IllegalStateException(
          "Lease " + record.id() + " of queue " + record.queue() + " has no flow");
    }
    leases.restore(flow, record);
  }

  /** A flow that belongs into a ring. Only a throttled one keeps its record, to save memory. */
  private record Placement(Flow flow, FlowState state, @Nullable FlowRecord throttled) {}
}
