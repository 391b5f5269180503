package dev.vez.engine.cluster.routing;

import dev.vez.engine.cluster.leadership.LeaderDirectory;
import dev.vez.engine.cluster.peer.PeerClient;
import dev.vez.engine.cluster.peer.proto.CatalogueIndexRequest;
import dev.vez.engine.delivery.QueueRuntime;
import dev.vez.ports.result.Done;
import dev.vez.ports.result.Rejection;
import dev.vez.ports.result.Result;
import dev.vez.ports.runtime.Timers;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * Updates this node's view of the catalogue, for API keys and for names of unknown queues. As with
 * a read index in Raft, it asks the leader for its log index and waits until this node has applied
 * the log up to there. Only one request is in progress at a time. Calls that arrive meanwhile share
 * the next one.
 */
public final class CatalogueReadIndex {

  /** Maximum time for the leader's answer, and then for applying the log. */
  private static final long LIMIT_MILLIS = 1_000;

  private final QueueRuntime runtime;
  private final Supplier<CompletionStage<Result<Long>>> index;
  private final Timers timers;

  private List<CompletableFuture<Result<Done>>> waiting = new ArrayList<>();
  private boolean asking;

  private CatalogueReadIndex(
      QueueRuntime runtime, Timers timers, Supplier<CompletionStage<Result<Long>>> index) {
    this.runtime = runtime;
    this.timers = timers;
    this.index = index;
  }

  /** Creates the read index of {@code default}, which works on any node. */
  public static CatalogueReadIndex ofDefault(
      QueueRuntime group, LeaderDirectory leaders, PeerClient peerClient, Timers timers) {
    return new CatalogueReadIndex(
        group,
        timers,
        () -> leaders.isHere() ? indexHere(group, timers) : indexAtLeader(leaders, peerClient));
  }

  /** Creates a read index that is rejected unless this node leads the group. */
  public static CatalogueReadIndex ofLeader(QueueRuntime group, Timers timers) {
    return new CatalogueReadIndex(group, timers, () -> indexHere(group, timers));
  }

  /**
   * Completes when the view includes every change made before this call, or is rejected if that
   * fails.
   */
  public CompletionStage<Result<Done>> refresh() {
    CompletableFuture<Result<Done>> done = new CompletableFuture<>();
    synchronized (this) {
      waiting.add(done);
      if (asking) {
        return done;
      }
      asking = true;
    }
    askForAll();
    return done;
  }

  private void askForAll() {
    List<CompletableFuture<Result<Done>>> asked;
    synchronized (this) {
      if (waiting.isEmpty()) {
        asking = false;
        return;
      }
      asked = waiting;
      waiting = new ArrayList<>();
    }
    index
        .get()
        .thenAccept(
            result -> {
              switch (result) {
                case Result.Accepted<Long>(var wanted) ->
                    whenVisible(wanted, shown -> asked.forEach(each -> each.complete(shown)));
                case Result.Rejected<Long>(var reason) ->
                    asked.forEach(each -> each.complete(Result.rejected(certain(reason))));
              }
              askForAll();
            });
  }

  private static CompletionStage<Result<Long>> indexHere(QueueRuntime group, Timers timers) {
    return timers.within(
        LIMIT_MILLIS, group.catalogueIndex(), Result.rejected(new Rejection.LeaderUnknown()));
  }

  private static CompletionStage<Result<Long>> indexAtLeader(
      LeaderDirectory leaders, PeerClient peerClient) {
    long leader = leaders.known();
    return leader == LeaderDirectory.NOBODY || leader == leaders.nodeId()
        ? Result.completed(new Rejection.LeaderUnknown())
        : peerClient.ask(
            leader,
            peerClient.question().setCatalogueIndex(CatalogueIndexRequest.getDefaultInstance()),
            LIMIT_MILLIS,
            answer -> answer.hasCatalogueIndex() ? answer.getCatalogueIndex() : null);
  }

  private void whenVisible(long index, Consumer<Result<Done>> then) {
    CompletableFuture<Result<Done>> shown = new CompletableFuture<>();
    runtime.catalogue().whenVisible(index, () -> shown.complete(Result.accepted(Done.INSTANCE)));
    CompletionStage<Void> _ =
        timers
            .within(LIMIT_MILLIS, shown, Result.rejected(new Rejection.LeaderUnknown()))
            .thenAccept(then);
  }

  /**
   * A read changes nothing, so its outcome is never unknown. The call that needed it was not
   * executed.
   */
  private static Rejection certain(Rejection reason) {
    return reason instanceof Rejection.OutcomeUnknown ? new Rejection.LeaderUnknown() : reason;
  }
}
