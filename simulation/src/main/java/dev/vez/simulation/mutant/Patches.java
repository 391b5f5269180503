package dev.vez.simulation.mutant;

import dev.vez.domain.command.Command;
import dev.vez.domain.record.Mutation;
import dev.vez.domain.record.RecordKey;
import dev.vez.domain.record.StateRecord;
import dev.vez.domain.statemachine.Proposal;
import dev.vez.engine.EnginePorts;
import dev.vez.engine.codec.LogEntryCodec;
import dev.vez.ports.api.Messaging;
import dev.vez.ports.consensus.ConsensusGroup;
import dev.vez.ports.consensus.ConsensusGroupFactory;
import dev.vez.ports.hooks.HookCompiler;
import dev.vez.ports.runtime.Clock;
import dev.vez.ports.runtime.Timers;
import dev.vez.ports.storage.AppliedPosition;
import dev.vez.ports.storage.StateStore;
import dev.vez.ports.storage.StateStoreFactory;
import dev.vez.ports.storage.StoreWrite;
import dev.vez.simulation.world.NodeFactory;
import dev.vez.simulation.world.SeededRandom;
import java.nio.file.Path;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;

/** Node assemblies with a single patched part. */
final class Patches {

  private Patches() {}

  /** Replaces each node's stores, with access to randomness. */
  static NodeFactory stores(BiFunction<StateStore, SeededRandom, StateStore> patch) {
    return ports(
        (ports, chance) ->
            with(ports, new PatchedStores(ports.stores(), store -> patch.apply(store, chance))));
  }

  /** Replaces each store. */
  static NodeFactory store(UnaryOperator<StateStore> patch) {
    return stores((store, _) -> patch.apply(store));
  }

  /** Changes the records that a node reads when it recovers its state. */
  static NodeFactory recovering(UnaryOperator<StateRecord> patch) {
    return store(
        store ->
            new ForwardingStore(store) {
              @Override
              public void scan(RecordKey.Type type, Consumer<? super StateRecord> visitor) {
                store.scan(type, record -> visitor.accept(patch.apply(record)));
              }
            });
  }

  /** Makes stores ignore some mutations. */
  static NodeFactory dropping(Predicate<Mutation> dropped) {
    return store(
        store ->
            new ForwardingStore(store) {
              @Override
              public void write(StoreWrite write) {
                store.write(
                    new StoreWrite(
                        write.position(),
                        write.mutations().stream().filter(dropped.negate()).toList()));
              }
            });
  }

  /** Replaces the consensus library. */
  static NodeFactory consensus(BiFunction<ConsensusGroup, SeededRandom, ConsensusGroup> patch) {
    return ports(
        (ports, chance) ->
            with(
                ports,
                (ConsensusGroupFactory)
                    (group, applied, members) ->
                        patch.apply(ports.consensus().open(group, applied, members), chance)));
  }

  /** Replaces the consensus library, given the number of each Raft group. */
  static NodeFactory consensusByGroup(BiFunction<ConsensusGroup, Integer, ConsensusGroup> patch) {
    return ports(
        (ports, _) ->
            with(
                ports,
                (ConsensusGroupFactory)
                    (group, applied, members) ->
                        patch.apply(ports.consensus().open(group, applied, members), group)));
  }

  /** Replaces committed entries, identically on all nodes. */
  static NodeFactory entries(BiFunction<Proposal, Long, Proposal> patch) {
    return consensus((group, _) -> new PatchedLog(group, patch));
  }

  /** Replaces commands in committed entries, identically on all nodes. */
  static NodeFactory commands(UnaryOperator<Command> patch) {
    return entries(
        (proposal, _) ->
            new Proposal(
                proposal.expectedTerm(),
                proposal.sequence(),
                proposal.logTimeMicros(),
                proposal.commands().stream().map(patch).toList()));
  }

  /** Replaces the message API for clients. */
  static NodeFactory messaging(UnaryOperator<Messaging> patch) {
    return new NodeFactory() {
      @Override
      public Messaging fit(Messaging messaging, SeededRandom chance) {
        return patch.apply(messaging);
      }
    };
  }

  static NodeFactory clock(UnaryOperator<Clock> patch) {
    return ports(
        (ports, _) ->
            with(
                ports,
                patch.apply(ports.clock()),
                ports.timers(),
                ports.stores(),
                ports.consensus()));
  }

  static NodeFactory timers(BiFunction<Timers, SeededRandom, Timers> patch) {
    return ports(
        (ports, chance) ->
            with(
                ports,
                ports.clock(),
                patch.apply(ports.timers(), chance),
                ports.stores(),
                ports.consensus()));
  }

  /** Replaces the script compiler. */
  static NodeFactory hooks(UnaryOperator<HookCompiler> patch) {
    return ports(
        (ports, _) ->
            new EnginePorts(
                ports.clock(),
                ports.files(),
                ports.timers(),
                ports.executors(),
                ports.random(),
                ports.stores(),
                ports.freeSpace(),
                ports.consensus(),
                ports.hooks().andThen(patch),
                ports.cron(),
                ports.health(),
                ports.telemetry()));
  }

  private static NodeFactory ports(BiFunction<EnginePorts, SeededRandom, EnginePorts> patch) {
    return new NodeFactory() {
      @Override
      public EnginePorts fit(EnginePorts ports, SeededRandom chance) {
        return patch.apply(ports, chance);
      }
    };
  }

  private static EnginePorts with(EnginePorts ports, StateStoreFactory stores) {
    return with(ports, ports.clock(), ports.timers(), stores, ports.consensus());
  }

  private static EnginePorts with(EnginePorts ports, ConsensusGroupFactory consensus) {
    return with(ports, ports.clock(), ports.timers(), ports.stores(), consensus);
  }

  private static EnginePorts with(
      EnginePorts ports,
      Clock clock,
      Timers timers,
      StateStoreFactory stores,
      ConsensusGroupFactory consensus) {
    return new EnginePorts(
        clock,
        ports.files(),
        timers,
        ports.executors(),
        ports.random(),
        stores,
        ports.freeSpace(),
        consensus,
        ports.hooks(),
        ports.cron(),
        ports.health(),
        ports.telemetry());
  }

  /** Opens patched stores. */
  private record PatchedStores(StateStoreFactory stores, UnaryOperator<StateStore> patch)
      implements StateStoreFactory {

    @Override
    public StateStore open(int group) {
      return patch.apply(stores.open(group));
    }

    @Override
    public boolean exists(int group) {
      return stores.exists(group);
    }

    @Override
    public void delete(int group) {
      stores.delete(group);
    }

    @Override
    public void setAside(int group) {
      stores.setAside(group);
    }

    @Override
    public AppliedPosition restore(int group, Path checkpoint) {
      return stores.restore(group, checkpoint);
    }

    @Override
    public void close() {
      stores.close();
    }
  }

  /** Delivers patched entries. */
  private static final class PatchedLog extends ForwardingGroup {

    private final BiFunction<Proposal, Long, Proposal> patch;

    PatchedLog(ConsensusGroup group, BiFunction<Proposal, Long, Proposal> patch) {
      super(group);
      this.patch = patch;
    }

    @Override
    void onCommitted(long index, long term, byte[] entry) {
      Proposal patched = patch.apply(LogEntryCodec.decode(entry), term);
      listener().onCommitted(index, term, LogEntryCodec.encode(patched));
    }
  }
}
