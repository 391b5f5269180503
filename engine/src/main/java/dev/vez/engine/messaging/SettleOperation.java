package dev.vez.engine.messaging;

import dev.vez.engine.admission.RequestValidator;
import dev.vez.ports.delivery.Settled;
import dev.vez.ports.delivery.Settlement;
import dev.vez.ports.result.Rejection;
import dev.vez.ports.result.Result;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;

/**
 * Settles the messages of one request. All acks go into one command. Nacks and extensions are
 * separate commands, because a nack may have to run a script. Completes when all of them are
 * answered.
 */
final class SettleOperation {

  private SettleOperation() {}

  /**
   * Settles the messages of one request.
   *
   * @param acks settles all acks
   * @param one settles any other item
   */
  static CompletionStage<Result<List<Result<Settled>>>> settle(
      List<Settlement> settlements,
      Function<List<Settlement.Ack>, CompletionStage<Result<List<Result<Settled>>>>> acks,
      Function<Settlement, CompletionStage<Result<Settled>>> one) {
    List<Settlement.Ack> acked =
        settlements.stream()
            .filter(SettleOperation::isValidAck)
            .map(Settlement.Ack.class::cast)
            .toList();
    CompletableFuture<Result<List<Result<Settled>>>> ofAcks =
        acked.isEmpty()
            ? CompletableFuture.completedFuture(Result.accepted(List.of()))
            : acks.apply(acked).toCompletableFuture();
    if (acked.size() == settlements.size()) {
      return ofAcks;
    }
    List<CompletableFuture<Result<Settled>>> each = new ArrayList<>(settlements.size());
    int ackCount = 0;
    for (Settlement settlement : settlements) {
      int ack = ackCount;
      if (isValidAck(settlement)) {
        ackCount++;
        each.add(
            ofAcks.thenApply(
                all ->
                    switch (all) {
                      case Result.Accepted<List<Result<Settled>>>(var results) -> results.get(ack);
                      case Result.Rejected<List<Result<Settled>>>(var reason) ->
                          Result.rejected(reason);
                    }));
      } else {
        each.add(one.apply(settlement).toCompletableFuture());
      }
    }
    return CompletableFuture.allOf(each.toArray(CompletableFuture<?>[]::new))
        .thenApply(_ -> together(each.stream().map(CompletableFuture::join).toList()));
  }

  private static boolean isValidAck(Settlement settlement) {
    return settlement instanceof Settlement.Ack ack
        && RequestValidator.result(ack.report()) == null;
  }

  /** Rejects the whole request if the client can resend it to the next leader. */
  private static Result<List<Result<Settled>>> together(List<Result<Settled>> results) {
    return results.getLast() instanceof Result.Rejected<Settled>(var reason)
            && results.stream().allMatch(SettleOperation::lacksLeader)
        ? Result.rejected(reason)
        : Result.accepted(results);
  }

  private static boolean lacksLeader(Result<Settled> result) {
    return result instanceof Result.Rejected<Settled>(var reason)
        && (reason instanceof Rejection.NotLeader || reason instanceof Rejection.Draining);
  }
}
