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
 * Tracks the calls and streams that are open at the leader. When there is another leader, the old
 * one may be partitioned or hang, and its connection would fail only after half a minute. The old
 * leader gets a short time to answer, and then its calls are given up. Entries that it has not
 * committed by then are never committed by it.
 */
public final class OutstandingCallTracker {

  private static final long PATIENCE_MILLIS = 1_000;

  private final LeaderDirectory leaders;
  private final Timers timers;
  private final AtomicLong begun = new AtomicLong();

  /** In order of their start, so that they are given up in that order. */
  private final Map<Long, Sent> calls = new ConcurrentSkipListMap<>();

  private record Sent(long node, Runnable giveUp) {}

  public OutstandingCallTracker(LeaderDirectory leaders, Timers timers) {
    this.leaders = leaders;
    this.timers = timers;
  }

  /**
   * Tracks a call that was sent to a node.
   *
   * @return the answer, or an unknown outcome if the call is given up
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
   * @param giveUp called if another node leads, and this has not ended in time
   * @return to be called at its end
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
          TimeUnit.MILLISECONDS.toNanos(PATIENCE_MILLIS),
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
