package dev.vez.engine.cluster.routing;

import static org.assertj.core.api.Assertions.assertThat;

import dev.vez.ports.result.Rejection;
import dev.vez.ports.result.Result;
import dev.vez.ports.runtime.VirtualProcess;
import dev.vez.ports.runtime.VirtualScheduler;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;

class CallsAwaitingLeaderTest {

  private final VirtualScheduler scheduler = new VirtualScheduler();
  private final VirtualProcess process = scheduler.process();
  private final CallsAwaitingLeader callsAwaitingLeader =
      new CallsAwaitingLeader(process, process, process.serial("held"), 3_000);
  private boolean isLed;

  @Test
  void shouldTryAnotherCallWhileOneIsExecuting() {
    CompletableFuture<Result<String>> endless = new CompletableFuture<>();
    CompletionStage<Result<String>> first = call(() -> isLed ? endless : refused());
    CompletionStage<Result<String>> second = call("second");

    isLed = true; // This node is not notified.
    scheduler.advanceMillis(100);

    assertThat(second).isCompletedWithValue(Result.accepted("second"));
    assertThat(first).isNotDone();
  }

  /** A node of another version may reject a call every time, for example. */
  @Test
  void shouldNotLetACallThatIsAlwaysRefusedHoldUpTheOthers() {
    CompletionStage<Result<String>> odd = call(CallsAwaitingLeaderTest::refused);
    scheduler.advanceMillis(500);
    CompletionStage<Result<String>> good = call("good");
    isLed = true; // This node is not notified.

    assertThat(call("better")).isCompletedWithValue(Result.accepted("better"));
    scheduler.runReady();
    assertThat(good).isCompletedWithValue(Result.accepted("good"));
    scheduler.advanceMillis(2_600);
    assertThat(odd).isCompletedWithValue(refused().toCompletableFuture().join());
  }

  @Test
  void shouldPassOnWhatACallThrows() {
    isLed = true;
    assertThat(
            call(
                () -> {
                  throw new IllegalStateException("told to fail");
                }))
        .isCompletedExceptionally();
  }

  private CompletionStage<Result<String>> call(String name) {
    return call(() -> isLed ? take(name) : refused());
  }

  private CompletionStage<Result<String>> call(Supplier<CompletionStage<Result<String>>> attempt) {
    return callsAwaitingLeader.execute(
        result -> result instanceof Result.Rejected<String>, attempt);
  }

  private static CompletionStage<Result<String>> take(String name) {
    return CompletableFuture.completedFuture(Result.accepted(name));
  }

  private static CompletionStage<Result<String>> refused() {
    return CompletableFuture.completedFuture(Result.rejected(new Rejection.LeaderUnknown()));
  }
}
