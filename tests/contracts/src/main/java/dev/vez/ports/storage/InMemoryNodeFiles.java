package dev.vez.ports.storage;

import dev.vez.ports.runtime.ClockOffsetStore;
import dev.vez.ports.runtime.InMemoryClockOffsetStore;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;

/** Files that survive the simulated processes of one machine. */
public final class InMemoryNodeFiles implements NodeFiles {

  private final Map<Integer, ClockOffsetStore> clockOffsets = new ConcurrentHashMap<>();
  private final AtomicInteger machineVersion = new AtomicInteger();
  private volatile ReplicaList replicas = ReplicaList.EMPTY;

  @Override
  public ClockOffsetStore clockOffset(int group) {
    return clockOffsets.computeIfAbsent(group, _ -> new InMemoryClockOffsetStore());
  }

  @Override
  public void deleteClockOffset(int group) {
    clockOffsets.remove(group);
  }

  @Override
  public ReplicaList loadReplicas() {
    return replicas;
  }

  @Override
  public void saveReplicas(ReplicaList list) {
    replicas = list;
  }

  @Override
  public void recordMachineVersion(int version) {
    machineVersion.accumulateAndGet(version, Math::max);
  }

  /** The highest recorded machine version, or 0. */
  public int machineVersion() {
    return machineVersion.get();
  }
}
