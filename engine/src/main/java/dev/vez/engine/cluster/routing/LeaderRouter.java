package dev.vez.engine.cluster.routing;

import dev.vez.engine.admission.Admission;
import dev.vez.engine.cluster.leadership.LeaderDirectory;
import dev.vez.ports.api.CallRouter;
import dev.vez.ports.result.Rejection;
import dev.vez.ports.result.Result;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * Finds the leader for the calls of clients, and holds calls for a limited time if there is none.
 */
public final class LeaderRouter implements CallRouter {

  private final Admission admission;
  private final LeaderDirectory leaders;
  private final CallsAwaitingLeader callsAwaitingLeader;
  private final OutstandingCallTracker outstandingCalls;

  /**
   * @param outstandingCalls tracks the calls sent to other nodes
   */
  public LeaderRouter(
      Admission admission,
      LeaderDirectory leaders,
      CallsAwaitingLeader callsAwaitingLeader,
      OutstandingCallTracker outstandingCalls) {
    this.admission = admission;
    this.leaders = leaders;
    this.callsAwaitingLeader = callsAwaitingLeader;
    this.outstandingCalls = outstandingCalls;
  }

  @Override
  public <T> CompletionStage<Result<T>> call(
      Supplier<CompletionStage<Result<T>>> here,
      Function<Leader, CompletionStage<Result<T>>> there) {
    return callsAwaitingLeader.execute(this::isTooEarly, () -> callAtOnce(here, there));
  }

  @Override
  public CompletionStage<Result<Optional<Leader>>> find() {
    Supplier<CompletionStage<Result<Optional<Leader>>>> here =
        () -> CompletableFuture.completedFuture(Result.accepted(Optional.empty()));
    Function<Leader, CompletionStage<Result<Optional<Leader>>>> there =
        leader -> CompletableFuture.completedFuture(Result.accepted(Optional.of(leader)));
    // The known leader may be stale, so finding it must not release the held calls.
    return leaders.known() == LeaderDirectory.NOBODY ? call(here, there) : callAtOnce(here, there);
  }

  /** Whether a call was rejected only because there is no ready leader yet. */
  private boolean isTooEarly(Result<?> result) {
    return result instanceof Result.Rejected<?>(var reason)
        && (reason instanceof Rejection.NotLeader || reason instanceof Rejection.Draining)
        && admission.refusal() == null;
  }

  /** Executes a call, or rejects it if there is no leader. */
  private <T> CompletionStage<Result<T>> callAtOnce(
      Supplier<CompletionStage<Result<T>>> here,
      Function<Leader, CompletionStage<Result<T>>> there) {
    Rejection refusal = admission.refusal();
    if (refusal != null) {
      return rejected(refusal);
    }
    long known = leaders.known();
    if (known == leaders.nodeId()) {
      return leaders.hinted(here.get());
    }
    String address = leaders.addressOf(known);
    return address.isEmpty()
        ? rejected(new Rejection.LeaderUnknown())
        : outstandingCalls.follow(known, there.apply(new Leader(known, address)));
  }

  @Override
  public <T> CompletionStage<Result<T>> callHere(Supplier<CompletionStage<Result<T>>> call) {
    return leaders.ifHere(call);
  }

  @Override
  public Runnable whenReplaced(Leader leader, Runnable action) {
    return outstandingCalls.track(leader.nodeId(), action);
  }

  static <T> CompletionStage<Result<T>> rejected(Rejection reason) {
    return CompletableFuture.completedFuture(Result.rejected(reason));
  }
}
