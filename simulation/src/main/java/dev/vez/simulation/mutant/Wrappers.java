package dev.vez.simulation.mutant;

import dev.vez.domain.command.Command;
import dev.vez.domain.record.Mutation;
import dev.vez.domain.statemachine.Proposal;
import dev.vez.engine.EnginePorts;
import dev.vez.engine.codec.LogEntryCodec;
import dev.vez.ports.api.Messaging;
import dev.vez.ports.consensus.ConsensusListener;
import dev.vez.ports.consensus.ForwardingListener;
import dev.vez.ports.consensus.ForwardingLog;
import dev.vez.ports.consensus.Incarnation;
import dev.vez.ports.consensus.ProposalResult;
import dev.vez.ports.consensus.ReplicatedLog;
import dev.vez.ports.consensus.ReplicatedLogFactory;
import dev.vez.ports.hooks.HookCompiler;
import dev.vez.ports.hooks.ScriptConfig;
import dev.vez.ports.runtime.Clock;
import dev.vez.ports.storage.AppliedPosition;
import dev.vez.ports.storage.ForwardingStore;
import dev.vez.ports.storage.ForwardingStores;
import dev.vez.ports.storage.StateStore;
import dev.vez.ports.storage.StateStoreFactory;
import dev.vez.ports.storage.StoreWrite;
import dev.vez.simulation.world.NodeFactory;
import dev.vez.simulation.world.SeededRandom;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.UnaryOperator;

/** Assembles nodes in which one port, or the message API, is wrapped. */
final class Wrappers {

  private Wrappers() {}

  /** Wraps each store. */
  static NodeFactory store(UnaryOperator<StateStore> wrap) {
    return ports(
        (it, _) -> with(it, it.clock(), wrapping(it.stores(), wrap), it.consensus(), it.hooks()));
  }

  /** Changes what each entry writes to the store. */
  static NodeFactory writing(UnaryOperator<List<Mutation>> change) {
    return store(
        store ->
            new ForwardingStore(store) {
              @Override
              public void write(StoreWrite write) {
                store.write(new StoreWrite(write.position(), change.apply(write.mutations())));
              }
            });
  }

  /** Replaces how a node opens its replicas, each time the node starts. */
  static NodeFactory library(
      BiFunction<ReplicatedLogFactory, SeededRandom, ReplicatedLogFactory> wrap) {
    return ports(
        (it, chance) -> {
          Library library = new Library(it.consensus(), wrap.apply(it.consensus(), chance));
          return with(it, it.clock(), it.stores(), library, it.hooks());
        });
  }

  /** Wraps each replica, given the number of its Raft group. */
  static NodeFactory consensus(BiFunction<ReplicatedLog, Integer, ReplicatedLog> wrap) {
    return library(
        (library, _) ->
            (group, logged, incarnation) ->
                wrap.apply(library.open(group, logged, incarnation), group));
  }

  /** Changes each committed entry, given its term. The checks still see the original. */
  static NodeFactory entries(BiFunction<Proposal, Long, Proposal> change) {
    return consensus((group, _) -> applying(group, change));
  }

  /** Changes committed commands of one type. The checks still see the originals. */
  static <C extends Command> NodeFactory commands(Class<C> type, Function<C, Command> change) {
    return entries((proposal, _) -> changed(proposal, type, change));
  }

  /** Changes commands of one type before they enter the log, where the checks see them. */
  static <C extends Command> NodeFactory proposing(Class<C> type, Function<C, Command> change) {
    return consensus(
        (group, _) ->
            new ForwardingLog(group) {
              @Override
              public CompletionStage<ProposalResult> propose(long term, byte[] entry) {
                return super.propose(
                    term, LogEntryCodec.encode(changed(LogEntryCodec.decode(entry), type, change)));
              }
            });
  }

  /** Returns a replica that changes each committed entry, given its term. */
  static ReplicatedLog applying(ReplicatedLog log, BiFunction<Proposal, Long, Proposal> change) {
    return listening(
        log,
        listener ->
            new ForwardingListener(listener) {
              @Override
              public void onCommitted(long index, long term, byte[] entry) {
                super.onCommitted(
                    index,
                    term,
                    LogEntryCodec.encode(change.apply(LogEntryCodec.decode(entry), term)));
              }
            });
  }

  /** Returns a replica whose listener is wrapped. */
  static ReplicatedLog listening(ReplicatedLog log, UnaryOperator<ConsensusListener> wrap) {
    return new ForwardingLog(log) {
      @Override
      public void start(long appliedIndex, ConsensusListener listener) {
        super.start(appliedIndex, wrap.apply(listener));
      }
    };
  }

  /** Wraps the message API for clients. */
  static NodeFactory messaging(UnaryOperator<Messaging> wrap) {
    return new NodeFactory() {
      @Override
      public Messaging fit(Messaging messaging, SeededRandom chance) {
        return wrap.apply(messaging);
      }
    };
  }

  /** Wraps the clock. */
  static NodeFactory clock(UnaryOperator<Clock> wrap) {
    return ports(
        (it, _) -> with(it, wrap.apply(it.clock()), it.stores(), it.consensus(), it.hooks()));
  }

  /** Wraps the script compiler. */
  static NodeFactory hooks(UnaryOperator<HookCompiler> wrap) {
    return ports(
        (it, _) -> with(it, it.clock(), it.stores(), it.consensus(), it.hooks().andThen(wrap)));
  }

  private static StateStoreFactory wrapping(
      StateStoreFactory stores, UnaryOperator<StateStore> wrap) {
    return new ForwardingStores(stores) {
      @Override
      public StateStore open(int group) {
        return wrap.apply(stores.open(group));
      }
    };
  }

  private static <C extends Command> Proposal changed(
      Proposal proposal, Class<C> type, Function<C, Command> change) {
    return new Proposal(
        proposal.expectedTerm(),
        proposal.sequence(),
        proposal.logTimeMicros(),
        proposal.commands().stream()
            .map(it -> type.isInstance(it) ? change.apply(type.cast(it)) : it)
            .toList());
  }

  private static NodeFactory ports(BiFunction<EnginePorts, SeededRandom, EnginePorts> change) {
    return new NodeFactory() {
      @Override
      public EnginePorts fit(EnginePorts ports, SeededRandom chance) {
        return change.apply(ports, chance);
      }
    };
  }

  private static EnginePorts with(
      EnginePorts ports,
      Clock clock,
      StateStoreFactory stores,
      ReplicatedLogFactory consensus,
      Function<ScriptConfig, HookCompiler> hooks) {
    return new EnginePorts(
        clock,
        ports.files(),
        ports.timers(),
        ports.executors(),
        ports.random(),
        stores,
        ports.freeSpace(),
        consensus,
        hooks,
        ports.cron(),
        ports.health(),
        ports.telemetry());
  }

  /** Opens replicas with one factory, and deletes them with another. */
  private record Library(ReplicatedLogFactory deleting, ReplicatedLogFactory opening)
      implements ReplicatedLogFactory {

    @Override
    public ReplicatedLog open(int group, AppliedPosition logged, Incarnation incarnation) {
      return opening.open(group, logged, incarnation);
    }

    @Override
    public void delete(int group) {
      deleting.delete(group);
    }
  }
}
