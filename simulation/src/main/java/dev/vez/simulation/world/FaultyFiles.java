package dev.vez.simulation.world;

import dev.vez.ports.runtime.ClockOffsetStore;
import dev.vez.ports.storage.NodeFiles;
import dev.vez.ports.storage.ReplicaList;

/** A node's files. The power may fail just before its list of replicas is saved. */
record FaultyFiles(SimulatedNode node, NodeFiles files) implements NodeFiles {

  @Override
  public ClockOffsetStore clockOffset(int group) {
    return files.clockOffset(group);
  }

  @Override
  public void deleteClockOffset(int group) {
    files.deleteClockOffset(group);
  }

  @Override
  public ReplicaList loadReplicas() {
    return files.loadReplicas();
  }

  @Override
  public void saveReplicas(ReplicaList list) {
    node.mayLosePower();
    files.saveReplicas(list);
  }

  @Override
  public void recordMachineVersion(int version) {
    files.recordMachineVersion(version);
  }
}
