package dev.vez.engine.cluster.routing;

import dev.vez.domain.id.GroupId;
import dev.vez.engine.admission.Admission;
import dev.vez.engine.cluster.leadership.LeaderDirectory;
import dev.vez.ports.api.CallRouter.Leader;
import dev.vez.ports.result.Rejection;
import dev.vez.ports.result.Result;
import dev.vez.ports.runtime.Clock;
import dev.vez.ports.runtime.Timers;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.Supplier;

/** Finds the leader of one Raft group, and holds calls for a limited time if there is none. */
public final class LeaderRouter {

  /**
   * Maximum time that a call waits for a leader. With default settings, it is longer than the
   * detection of a failed leader and the election of a new one.
   */
  private static final long WAIT_MILLIS_MAX = 3_000;

  private final GroupId group;
  private final Admission admission;
  private final LeaderDirectory leaders;
  private final CallsAwaitingLeader callsAwaitingLeader;
  private final OutstandingCallTracker outstandingCalls;
  private volatile boolean isLost;

  /**
   * @param executor runs calls that have waited for a leader
   */
  public LeaderRouter(
      GroupId group,
      Admission admission,
      LeaderDirectory leaders,
      Clock clock,
      Timers timers,
      Executor executor) {
    this.group = group;
    this.admission = admission;
    this.leaders = leaders;
    this.callsAwaitingLeader = new CallsAwaitingLeader(clock, timers, executor, WAIT_MILLIS_MAX);
    this.outstandingCalls = new OutstandingCallTracker(leaders, timers);
  }

  public LeaderDirectory leaders() {
    return leaders;
  }

  /** Executes a call at the leader, as {@link dev.vez.ports.api.CallRouter#call} does. */
  public <T> CompletionStage<Result<T>> call(
      Supplier<CompletionStage<Result<T>>> here,
      Function<Leader, CompletionStage<Result<T>>> there) {
    return callWhile(() -> true, here, there);
  }

  /** Like {@link #call}, but gives up as soon as the call no longer belongs to this group. */
  public <T> CompletionStage<Result<T>> callWhile(
      BooleanSupplier belongsHere,
      Supplier<CompletionStage<Result<T>>> here,
      Function<Leader, CompletionStage<Result<T>>> there) {
    return callsAwaitingLeader.execute(
        result -> isTooEarly(result) && belongsHere.getAsBoolean(),
        () ->
            belongsHere.getAsBoolean()
                ? callAtOnce(here, there)
                : Result.completed(new Rejection.LeaderUnknown()));
  }

  /** Whether a call was rejected only because there is no ready leader yet. */
  public boolean isTooEarly(Result<?> result) {
    return result instanceof Result.Rejected<?>(var reason)
        && (reason instanceof Rejection.NotLeader || reason instanceof Rejection.Draining)
        && admission.refusal() == null;
  }

  /** Executes a call, or rejects it if there is no leader. */
  public <T> CompletionStage<Result<T>> callAtOnce(
      Supplier<CompletionStage<Result<T>>> here,
      Function<Leader, CompletionStage<Result<T>>> there) {
    Rejection refusal = admission.refusal();
    if (refusal != null) {
      return Result.completed(refusal);
    }
    long known = leaders.known();
    if (known == leaders.nodeId()) {
      return leaders.hinted(here.get());
    }
    String address = leaders.addressOf(known);
    return address.isEmpty()
        ? Result.completed(new Rejection.LeaderUnknown())
        : outstandingCalls.follow(known, there.apply(new Leader(group, known, address)));
  }

  /** See {@link dev.vez.ports.api.CallRouter#whenReplaced}. */
  public Runnable whenReplaced(Leader leader, Runnable action) {
    return outstandingCalls.track(leader.nodeId(), action);
  }

  /** Notes that a call has waited for a leader in vain. */
  public void recordWaitTimeout() {
    isLost = leaders.known() == LeaderDirectory.NOBODY;
  }

  /** Whether there has been no leader for longer than an election takes. */
  public boolean isLost() {
    return isLost && leaders.known() == LeaderDirectory.NOBODY;
  }

  /** Retries the held calls, and soon abandons those that are open at an earlier leader. */
  public void leaderKnown() {
    isLost = false;
    callsAwaitingLeader.release();
    outstandingCalls.leaderKnown();
  }

  /** Rejects the held calls, and holds no more. */
  public void close() {
    callsAwaitingLeader.close();
  }
}
