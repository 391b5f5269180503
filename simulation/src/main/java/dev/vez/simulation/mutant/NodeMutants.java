package dev.vez.simulation.mutant;

import dev.vez.domain.id.GroupId;
import dev.vez.domain.statemachine.Proposal;
import dev.vez.ports.consensus.ChangeResult;
import dev.vez.ports.consensus.ForwardingLog;
import dev.vez.ports.consensus.MembershipChange;
import dev.vez.ports.consensus.ProposalResult;
import dev.vez.ports.consensus.ReplicatedLog;
import dev.vez.ports.hooks.EnqueueHook;
import dev.vez.ports.hooks.EnqueueHookOutput;
import dev.vez.ports.hooks.FailureHook;
import dev.vez.ports.hooks.HookCompiler;
import dev.vez.ports.hooks.HookResult;
import dev.vez.ports.runtime.Clock;
import dev.vez.simulation.audit.Invariant;
import dev.vez.simulation.workload.GroupPlan;
import dev.vez.simulation.world.NodeFactory;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** Nodes with a defective consensus adapter, clock or script runtime. */
final class NodeMutants {

  private NodeMutants() {}

  static List<Mutant> all() {
    return List.of(
        new Mutant(
                Invariant.REPLICAS_AGREE,
                "replica-clock-in-apply",
                "A replica uses its own clock instead of the entry's time.",
                withOwnClocks())
            .when(it -> it.nodes() > 1),
        new Mutant(
                Invariant.SNAPSHOT_EQUALS_REPLAY,
                "snapshot-of-diverged-replica",
                "A node installs the snapshot of a replica that has used its own clock.",
                withOwnClocks())
            .when(it -> it.nodes() > 2 && it.cluster().consensus().snapshotEntries() > 0),
        new Mutant(
                Invariant.NO_VOTE_AFTER_DATA_LOSS,
                "log-deleted-by-restart",
                "A node deletes its Raft log when it starts.",
                Wrappers.library(
                    (library, _) ->
                        (group, logged, incarnation) -> {
                          library.delete(group);
                          return library.open(group, logged, incarnation);
                        }))
            .when(it -> it.nodes() > 1 && it.faults().crashOneInEvents() > 0),
        new Mutant(
                Invariant.MOVE_KEEPS_VOTERS,
                "voter-removed-before-its-replacement",
                "A group that moves removes a voter before it adds one.",
                Wrappers.consensus(
                    (group, number) ->
                        number == GroupId.DEFAULT.number() ? group : removingFirst(group)))
            .whenGroups(it -> it.moveEveryMillis() > 0),
        new Mutant(
                Invariant.GROUPS_INDEPENDENT,
                "only-default-commits",
                "No Raft group other than default commits entries.",
                Wrappers.consensus(
                    (group, number) ->
                        number == GroupId.DEFAULT.number() ? group : neverCommitting(group)))
            .whenGroups(GroupPlan::endsWithOutage),
        new Mutant(
                Invariant.LOG_TIME_KEEPS_PACE,
                "wall-clock-as-log-time",
                "Log time follows the wall clock, including its jumps.",
                Wrappers.clock(WallClock::new))
            .when(it -> it.faults().clockJumpOneInEvents() > 0),
        new Mutant(
                Invariant.SCRIPT_FAILURE_REFUSED,
                "broken-script-lifts-limits",
                "If a script fails, defaults apply even if the configuration demands a rejection.",
                Wrappers.hooks(WithDefaults::new))
            .when(it -> it.facts().refusesFailures() && it.faults().hookFailurePercent() > 0));
  }

  private static NodeFactory withOwnClocks() {
    return Wrappers.library(
        (library, chance) -> {
          long behindMicros = chance.between(0, 1_000);
          return (group, logged, incarnation) ->
              Wrappers.applying(
                  library.open(group, logged, incarnation),
                  (it, _) ->
                      new Proposal(
                          it.expectedTerm(),
                          it.sequence(),
                          it.logTimeMicros() - behindMicros,
                          it.commands()));
        });
  }

  private static ReplicatedLog removingFirst(ReplicatedLog group) {
    return new ForwardingLog(group) {
      @Override
      public CompletionStage<ChangeResult> changeMembers(MembershipChange change) {
        List<Long> voters = view().voters();
        return super.changeMembers(
            voters.size() == 3 ? new MembershipChange.Remove(voters.getLast()) : change);
      }
    };
  }

  private static ReplicatedLog neverCommitting(ReplicatedLog group) {
    return new ForwardingLog(group) {
      @Override
      public CompletionStage<ProposalResult> propose(long term, byte[] entry) {
        return new CompletableFuture<>();
      }
    };
  }

  /** A clock whose monotonic time is its wall time. */
  private record WallClock(Clock clock) implements Clock {

    @Override
    public long wallMillis() {
      return clock.wallMillis();
    }

    @Override
    public long monotonicNanos() {
      return clock.wallMillis() * 1_000_000;
    }
  }

  /** Scripts that return defaults if they fail. */
  private record WithDefaults(HookCompiler compiler) implements HookCompiler {

    @Override
    public Compiled<EnqueueHook> compileOnEnqueue(String source) {
      return switch (compiler.compileOnEnqueue(source)) {
        case Compiled.Hook<EnqueueHook>(var hook) ->
            new Compiled.Hook<>(
                input -> {
                  try {
                    return hook.run(input) instanceof HookResult.Decided<EnqueueHookOutput> decided
                        ? decided
                        : new HookResult.Decided<>(EnqueueHookOutput.DEFAULT);
                  } catch (IllegalArgumentException _) {
                    return new HookResult.Decided<>(EnqueueHookOutput.DEFAULT);
                  }
                });
        case Compiled.Refused<EnqueueHook> refused -> refused;
      };
    }

    @Override
    public Compiled<FailureHook> compileOnFailure(String source) {
      return compiler.compileOnFailure(source);
    }
  }
}
