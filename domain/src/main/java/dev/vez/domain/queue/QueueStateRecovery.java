package dev.vez.domain.queue;

import dev.vez.domain.hash.Digest;
import dev.vez.domain.id.QueueId;
import dev.vez.domain.id.RingPosition;
import dev.vez.domain.queue.state.Flow;
import dev.vez.domain.queue.state.FlowState;
import dev.vez.domain.queue.state.GroupState;
import dev.vez.domain.queue.state.MessageQueue;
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
import dev.vez.domain.statemachine.MachineVersion;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** Crash recovery: restores the queues, flows, leases and limits from their records. */
final class QueueStateRecovery {

  private final GroupState group;
  private final QueueStateMachineParts parts;
  private final List<Placement> placements = new ArrayList<>();

  QueueStateRecovery(QueueStateMachineParts parts) {
    this.parts = parts;
    this.group = parts.group;
  }

  /**
   * Restores them into empty parts. Each kind of record refers only to kinds that are restored
   * before it.
   */
  void recover(int newestVersion) {
    StateReader reader = group.reader;
    reader.scan(RecordKey.Type.GROUP, record -> restore((GroupRecord) record, newestVersion));
    if (!group.isInitialized()) {
      return;
    }
    TreeMap<QueueId, Digest> sums = new TreeMap<>();
    for (DigestRecord digest : read(RecordKey.Type.DIGEST, DigestRecord.class)) {
      sums.put(digest.queue(), digest.sum());
    }
    group.restoreRest(sums.getOrDefault(QueueId.NONE, Digest.ZERO));
    for (QueueRecord queue : read(RecordKey.Type.QUEUE, QueueRecord.class)) {
      group.add(queue, sums.getOrDefault(queue.id(), Digest.ZERO));
    }
    reader.scan(
        RecordKey.Type.SHARED_LIMIT,
        record -> parts.limitTable.restore((SharedLimitRecord) record));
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
              : parts.throttler.restoreWaitList(each.flow.queue, each.throttled));
    }
    parts.limitTable.refreshAll();
    group.endRecovery();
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
    MessageQueue queue = group.existingQueue(record.queue());
    parts.parkedFlows.restore(queue, record);
    parts.workerTime.restore(queue, record);
  }

  private void restore(FlowRecord record) {
    MessageQueue queue = group.existingQueue(record.queue());
    Flow flow = queue.restore(record);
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
    group.existingQueue(record.queue()).restore(record);
  }

  private void restore(LeaseRecord record) {
    Flow flow = group.existingQueue(record.queue()).flow(record.tenant());
    if (flow == null) {
      throw new IllegalStateException(
          "Lease " + record.id() + " of queue " + record.queue() + " has no flow");
    }
    parts.leases.restore(flow, record);
  }

  /** A flow that belongs in a ring. Only a throttled one keeps its record, to save memory. */
  private record Placement(Flow flow, FlowState state, @Nullable FlowRecord throttled) {}
}
