package dev.vez.simulation.world;

import dev.vez.engine.standalone.StandaloneLog;
import dev.vez.ports.consensus.ReplicatedLogFactory;
import dev.vez.ports.peers.PeerService;
import dev.vez.ports.peers.PeerTransport;
import java.util.function.IntPredicate;
import org.jspecify.annotations.Nullable;

/** Provides nodes with their consensus library. */
public interface Replication {

  /** For standalone nodes. */
  Replication NONE =
      new Replication() {
        @Override
        public ReplicatedLogFactory node(int nodeId, IntPredicate hasRoom) {
          return (group, applied, members) -> new StandaloneLog(applied);
        }

        @Override
        public void crash(int nodeId) {}
      };

  /**
   * Returns the library for one incarnation of a node.
   *
   * @param hasRoom whether the given group on this node can accept another entry without blocking
   */
  ReplicatedLogFactory node(int nodeId, IntPredicate hasRoom);

  /** An incarnation of a node has ended. */
  void crash(int nodeId);

  /**
   * Returns the outgoing calls of an incarnation of a node; null if nodes do not call each other.
   */
  default @Nullable PeerTransport peers(SimulatedNode node) {
    return null;
  }

  /** Makes an incarnation of a node answer calls of other nodes. */
  default void serve(SimulatedNode node, PeerService service) {}
}
