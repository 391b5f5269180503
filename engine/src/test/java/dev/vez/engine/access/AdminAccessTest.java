package dev.vez.engine.access;

import static org.assertj.core.api.Assertions.assertThat;

import dev.vez.domain.access.Permissions;
import dev.vez.engine.TestNode;
import dev.vez.engine.catalogue.ApiKeyViews;
import dev.vez.ports.api.Caller;
import dev.vez.ports.api.NewQueue;
import dev.vez.ports.hooks.EnqueueHookOutput;
import dev.vez.ports.result.Done;
import dev.vez.ports.result.Rejection;
import dev.vez.ports.result.Result;
import dev.vez.ports.runtime.VirtualProcess;
import dev.vez.ports.runtime.VirtualScheduler;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class AdminAccessTest {

  private static final Caller GREEDY = new Key("greedy");
  private static final Caller MODEST = new Key("modest");

  private final VirtualScheduler scheduler = new VirtualScheduler();
  private final VirtualProcess process = scheduler.process();
  private final AdminAccess access =
      new AdminAccess(
          new AccessControl(
              ApiKeyViews.of(),
              new AccessOptions(null, () -> 1, 10),
              process,
              process,
              CompletableFuture::new),
          CompletableFuture::new,
          process);

  /** Calls that have started and not ended. */
  private final Queue<CompletableFuture<Result<Done>>> running = new ArrayDeque<>();

  @Test
  void shouldRunFewCallsOfAClientAtOnce() {
    List<CompletableFuture<Result<Done>>> results = new ArrayList<>();
    for (int i = 0; i < 50; i++) {
      results.add(start(GREEDY));
    }
    assertThat(running).hasSize(4);

    var _ = start(MODEST);
    assertThat(running).as("another client need not wait").hasSize(5);

    while (!running.isEmpty()) {
      running.remove().complete(Result.accepted(Done.INSTANCE));
    }
    assertThat(results).allMatch(result -> result.join() instanceof Result.Accepted<Done>);
  }

  /** The caller may have given up, and may have sent another call that must be the last one. */
  @Test
  void shouldNotStartACallThatHasWaitedForLong() {
    for (int i = 0; i < 4; i++) {
      var _ = start(GREEDY);
    }
    CompletableFuture<Result<Done>> waiting = start(GREEDY);
    scheduler.advanceMillis(10_001);

    running.remove().complete(Result.accepted(Done.INSTANCE));

    assertThat(running).hasSize(3);
    assertThat(waiting)
        .isCompletedWithValueMatching(
            result ->
                result instanceof Result.Rejected<Done>(var reason)
                    && reason instanceof Rejection.ResourceExhausted);
  }

  /** One thread compiles the scripts of all clients. */
  @Test
  void shouldCompileFewScriptsOfAClientAtOnce() {
    TestNode node = TestNode.started();
    node.hooks.deciding("script", _ -> EnqueueHookOutput.DEFAULT);
    ClientAccess clients =
        node.broker().access(new AccessOptions(TokenHash.of("key"), () -> 1, 10));
    Caller caller =
        node.accepted(clients.authentication().ask(clients.authentication().credential("key")));

    List<CompletableFuture<Result<String>>> created =
        IntStream.range(0, 5)
            .mapToObj(i -> new NewQueue("q" + i, "script", "", 0))
            .map(queue -> clients.useCases().queues(caller).createQueue(queue))
            .map(CompletionStage::toCompletableFuture)
            .toList();
    node.scheduler.runUntil(() -> created.getFirst().isDone());

    assertThat(node.hooks.compilations()).isEqualTo(4);
    created.forEach(node::accepted);
  }

  /** Nobody can tell them apart. */
  @Test
  void shouldNotDelayCallersWithoutAKey() {
    for (int i = 0; i < 200; i++) {
      var _ = start(new Key(""));
    }

    assertThat(running).hasSize(200);
  }

  /** The key may have been revoked while the call was waiting. */
  @Test
  void shouldCheckPermissionsWhenACallStarts() {
    for (int i = 0; i < 4; i++) {
      var _ = start(GREEDY);
    }
    boolean[] isPermitted = {true};
    CompletableFuture<Result<Done>> waiting =
        access
            .run(
                GREEDY,
                _ -> isPermitted[0] ? null : new Rejection.PermissionDenied("revoked"),
                this::start)
            .toCompletableFuture();

    isPermitted[0] = false;
    running.remove().complete(Result.accepted(Done.INSTANCE));

    assertThat(waiting).isCompletedWithValueMatching(Result.Rejected.class::isInstance);
  }

  private CompletableFuture<Result<Done>> start(Caller caller) {
    return access.run(caller, _ -> null, this::start).toCompletableFuture();
  }

  private CompletionStage<Result<Done>> start() {
    CompletableFuture<Result<Done>> call = new CompletableFuture<>();
    running.add(call);
    return call;
  }

  private record Key(String keyId) implements Caller {

    @Override
    public Permissions permissions() {
      return Permissions.SUPERADMIN;
    }

    @Override
    public @Nullable Rejection refusal() {
      return null;
    }
  }
}
