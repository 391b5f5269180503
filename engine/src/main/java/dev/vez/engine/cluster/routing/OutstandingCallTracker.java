package dev.vez.engine.cluster.routing;

import dev.vez.engine.cluster.leadership.LeaderDirectory;
import dev.vez.ports.result.Rejection;
import dev.vez.ports.result.Result;
import dev.vez.ports.runtime.Timers;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Tracks the calls and streams that are open at the leader. After a leader change, the old leader
 * may be partitioned or hung, and its connection would take half a minute to fail. So its calls are
 * abandoned after a short grace period. The old leader never commits an entry after that.
 */
public final class OutstandingCallTracker {

  private static final long GRACE_MILLIS = 1_000;

  private final LeaderDirectory leaders;
  private final Timers timers;
  private final AtomicLong begun = new AtomicLong();

  /** In start order, which is also the order in which they are abandoned. */
  private final Map<Long, Sent> calls = new ConcurrentSkipListMap<>();

  private record Sent(long node, Runnable giveUp) {}

  public OutstandingCallTracker(LeaderDirectory leaders, Timers timers) {
    this.leaders = leaders;
    this.timers = timers;
  }

  /**
   * Tracks a call that was sent to a node.
   *
   * @return the answer, or an unknown outcome if the call is abandoned
   */
  <T> CompletionStage<Result<T>> follow(long node, CompletionStage<Result<T>> sent) {
    CompletableFuture<Result<T>> answer = new CompletableFuture<>();
    Runnable end =
        track(
            node,
            () ->
                answer.complete(
                    Result.rejected(
                        new Rejection.OutcomeUnknown(
                            "node " + node + " did not answer before the leader changed"))));
    CompletionStage<Result<T>> _ =
        sent.whenComplete(
            (result, failure) -> {
              end.run();
              boolean _ =
                  failure == null ? answer.complete(result) : answer.completeExceptionally(failure);
            });
    return answer;
  }

  /**
   * Tracks something that is open at a node.
   *
   * @param giveUp called if the leader changes and the call or stream does not end in time
   * @return a callback to run when it ends
   */
  Runnable track(long node, Runnable giveUp) {
    long number = begun.incrementAndGet();
    calls.put(number, new Sent(node, giveUp));
    return () -> calls.remove(number);
  }

  /** Called when the leader is known. It may have changed. */
  public void leaderKnown() {
    if (!calls.isEmpty()) {
      timers.schedule(
          TimeUnit.MILLISECONDS.toNanos(GRACE_MILLIS),
          () -> {
            long leader = leaders.known();
            if (leader != LeaderDirectory.NOBODY) {
              calls.values().stream()
                  .filter(each -> each.node() != leader)
                  .forEach(each -> each.giveUp().run());
            }
          });
    }
  }
}
