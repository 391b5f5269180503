package dev.vez.simulation.consensus;

import dev.vez.ports.consensus.ReplicatedLogFactory;
import dev.vez.ports.runtime.VirtualScheduler;
import dev.vez.simulation.audit.Event;
import dev.vez.simulation.world.FaultRates;
import dev.vez.simulation.world.Faults;
import dev.vez.simulation.world.SeededRandom;
import dev.vez.simulation.world.World;
import java.nio.file.Path;
import java.util.function.BooleanSupplier;

/** A network of members in virtual time. Only the faults that a test triggers occur. */
final class ConsensusWorld {

  private final VirtualScheduler scheduler;
  private final RaftNetwork network;

  /**
   * @param snapshots directory for snapshots
   */
  ConsensusWorld(long seed, ConsensusRates rates, Path snapshots) {
    SeededRandom chance = new SeededRandom(seed);
    scheduler = new VirtualScheduler(chance);
    Faults faults = new Faults(FaultRates.draw(chance), chance);
    faults.end();
    World world = new World(chance, scheduler, faults, ConsensusWorld::happened);
    network = new RaftNetwork(world, rates, snapshots);
  }

  private static void happened(int group, Event event) {
    // The contract test itself checks what happens to an entry of a stale term.
    if (!(event instanceof Event.StaleAppended)) {
      throw new AssertionError("Unexpected event: " + event);
    }
  }

  ReplicatedLogFactory node(long nodeId) {
    return network.node(nodeId, _ -> true);
  }

  void await(BooleanSupplier condition) {
    scheduler.runUntil(condition);
  }
}
