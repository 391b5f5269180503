package dev.vez.simulation.mutant;

import static java.lang.constant.ConstantDescs.CD_int;

import dev.vez.domain.statemachine.Proposal;
import dev.vez.engine.codec.LogEntryCodec;
import dev.vez.ports.consensus.ConsensusGroup;
import dev.vez.ports.consensus.ProposalResult;
import dev.vez.simulation.world.NodeFactory;
import java.lang.classfile.CodeBuilder;
import java.lang.constant.ClassDesc;
import java.lang.constant.MethodTypeDesc;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.function.UnaryOperator;

/** Consensus adapters that report wrong results to the engine, and replicas that diverge. */
final class ReplicationMutants {

  private static final String RECONCILER = "dev.vez.engine.cluster.membership.MembershipReconciler";
  private static final String CONTROL = "dev.vez.engine.cluster.leadership.ConsensusGroupClient";

  private ReplicationMutants() {}

  static List<Mutant> all() {
    return List.of(
        new Mutant(
            "answer-before-sync",
            "A standalone node answers before the entry is on disk.",
            "nats-server#7564, etcd#14370",
            Patches.consensus(
                (group, _) ->
                    new ForwardingGroup(group) {
                      @Override
                      public boolean isDurableOnCommit() {
                        return true;
                      }
                    })),
        new Mutant(
            "unknown-as-refused",
            "A proposal with an unknown outcome is reported as rejected.",
            "",
            Patches.consensus(
                (group, _) ->
                    new ForwardingGroup(group) {
                      @Override
                      public CompletionStage<ProposalResult> propose(long term, byte[] entry) {
                        return super.propose(term, entry)
                            .thenApply(
                                result ->
                                    result instanceof ProposalResult.Unknown
                                        ? new ProposalResult.NotLeader()
                                        : result);
                      }
                    })),
        new Mutant(
            "replica-clock-in-apply",
            "A replica uses its own clock instead of the entry's time.",
            "rabbitmq-server#14136",
            onSomeReplicas(
                proposal ->
                    new Proposal(
                        proposal.expectedTerm(),
                        proposal.sequence(),
                        proposal.logTimeMicros() - 1,
                        proposal.commands()))),
        new Mutant(
            "replica-skips-entries",
            "A replica logs an error and skips the entry.",
            "",
            onSomeReplicas(
                proposal ->
                    proposal.sequence() % 7 == 3
                        ? new Proposal(
                            Long.MAX_VALUE,
                            proposal.sequence(),
                            proposal.logTimeMicros(),
                            proposal.commands())
                        : proposal)),
        new Mutant(
            "entries-twice",
            "The library delivers an entry again with the next index.",
            "",
            Patches.consensus(
                (group, _) -> group.isDurableOnCommit() ? new Repeating(group) : group)),
        new Mutant(
            "machine-version-raised-too-early",
            "A leader raises the machine version before all nodes support it.",
            "",
            new PatchedBroker(
                ClassPatch.bodyOf(
                    RECONCILER, "newestVersionOfAll", ReplicationMutants::ownVersion))));
  }

  /** Returns the version that this node supports, whatever the others support. */
  private static void ownVersion(CodeBuilder code) {
    code.aload(0)
        .getfield(ClassDesc.of(RECONCILER), "control", ClassDesc.of(CONTROL))
        .invokevirtual(ClassDesc.of(CONTROL), "newestMachineVersionHere", MethodTypeDesc.of(CD_int))
        .ireturn();
  }

  private static NodeFactory onSomeReplicas(UnaryOperator<Proposal> patch) {
    return Patches.consensus(
        (group, chance) ->
            group.isDurableOnCommit() && chance.percent(50) ? new Differing(group, patch) : group);
  }

  /** Applies different entries than the other replicas. */
  private static final class Differing extends ForwardingGroup {

    private final UnaryOperator<Proposal> patch;

    Differing(ConsensusGroup group, UnaryOperator<Proposal> patch) {
      super(group);
      this.patch = patch;
    }

    @Override
    void onCommitted(long index, long term, byte[] entry) {
      listener()
          .onCommitted(index, term, LogEntryCodec.encode(patch.apply(LogEntryCodec.decode(entry))));
    }
  }

  /** Delivers some entries twice, under two indices. All later indices are shifted accordingly. */
  private static final class Repeating extends ForwardingGroup {

    private long added;

    Repeating(ConsensusGroup group) {
      super(group);
    }

    @Override
    void onCommitted(long index, long term, byte[] entry) {
      listener().onCommitted(index + added, term, entry);
      if (index % 20 == 0) {
        added++;
        listener().onCommitted(index + added, term, entry);
      }
    }
  }
}
