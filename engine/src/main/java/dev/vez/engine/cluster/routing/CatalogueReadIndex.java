package dev.vez.engine.cluster.routing;

import dev.vez.engine.cluster.leadership.LeaderDirectory;
import dev.vez.engine.cluster.peer.PeerClient;
import dev.vez.engine.cluster.peer.proto.CatalogueIndexRequest;
import dev.vez.engine.delivery.QueueGroup;
import dev.vez.ports.result.Done;
import dev.vez.ports.result.Rejection;
import dev.vez.ports.result.Result;
import dev.vez.ports.runtime.Timers;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;

/**
 * Updates this node's view of the catalogue, for API keys and for names of unknown queues. As with
 * a read index in Raft, it asks the leader for its log index and waits until this node has applied
 * the log up to there. Only one request is in progress at a time. Calls that arrive meanwhile share
 * the next one.
 */
public final class CatalogueReadIndex {

  private final QueueGroup queueGroup;
  private final LeaderDirectory leaders;
  private final PeerClient peerClient;
  private final Timers timers;
  private final long limitMillis;
  private List<CompletableFuture<Result<Done>>> waiting = new ArrayList<>();
  private boolean asking;

  /**
   * Creates a read index with its own time limit.
   *
   * @param limitMillis maximum time for the leader's answer, and then for applying the log
   */
  public CatalogueReadIndex(
      QueueGroup queueGroup,
      LeaderDirectory leaders,
      PeerClient peerClient,
      Timers timers,
      long limitMillis) {
    this.queueGroup = queueGroup;
    this.leaders = leaders;
    this.peerClient = peerClient;
    this.timers = timers;
    this.limitMillis = limitMillis;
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
    index()
        .thenAccept(
            result -> {
              switch (result) {
                case Result.Accepted<Long>(var index) ->
                    whenShown(index, shown -> asked.forEach(each -> each.complete(shown)));
                case Result.Rejected<Long>(var reason) ->
                    asked.forEach(each -> each.complete(Result.rejected(certain(reason))));
              }
              askForAll();
            });
  }

  private CompletionStage<Result<Long>> index() {
    if (leaders.isHere()) {
      return timers.within(
          limitMillis, queueGroup.catalogueIndex(), Result.rejected(new Rejection.LeaderUnknown()));
    }
    long leader = leaders.known();
    return leader == LeaderDirectory.NOBODY || leader == leaders.nodeId()
        ? CompletableFuture.completedFuture(Result.rejected(new Rejection.LeaderUnknown()))
        : peerClient.ask(
            leader,
            peerClient.question().setCatalogueIndex(CatalogueIndexRequest.getDefaultInstance()),
            limitMillis,
            answer -> answer.hasCatalogueIndex() ? answer.getCatalogueIndex() : null);
  }

  private void whenShown(long index, Consumer<Result<Done>> then) {
    CompletableFuture<Result<Done>> shown = new CompletableFuture<>();
    queueGroup.catalogue().whenShown(index, () -> shown.complete(Result.accepted(Done.INSTANCE)));
    CompletionStage<Void> _ =
        timers
            .within(limitMillis, shown, Result.rejected(new Rejection.LeaderUnknown()))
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
