package dev.vez.simulation.consensus;

import dev.vez.ports.consensus.ReplicatedLogContract;
import dev.vez.ports.consensus.ReplicatedLogFactory;
import java.nio.file.Path;
import java.util.function.BooleanSupplier;

/** Runs the contract tests for a standalone node with the simulated library. */
class SimulatedReplicatedLogTest extends ReplicatedLogContract {

  private static final ConsensusRates RATES = new ConsensusRates(5_000, 0, 0, 0, 0, 100_000, 0);

  private final ConsensusWorld world = new ConsensusWorld(1, RATES, Path.of("unused"));

  @Override
  protected ReplicatedLogFactory groups() {
    return world.node(1);
  }

  @Override
  protected void await(BooleanSupplier condition) {
    world.await(condition);
  }
}
