package dev.vez.adapters.grpc.call;

import dev.vez.domain.id.GroupId;
import dev.vez.ports.api.Route;
import dev.vez.ports.result.Rejection;
import dev.vez.ports.result.Result;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.function.BiFunction;
import java.util.function.BinaryOperator;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * One call of a list method, which this node answers by asking the leader of each Raft group.
 *
 * @param <Q> type of the request
 * @param <A> type of the response
 */
public final class GroupQuery<Q, A> {

  /** Decides what the groups are asked, and combines their responses. */
  @FunctionalInterface
  public interface Plan<Q, A> {

    /** Answers the client's request. Must not block. */
    CompletionStage<Reply<A>> run(Q request, GroupQuery<Q, A> query);

    /** Returns the route of a request that concerns only one group; otherwise null. */
    default @Nullable Route route(Q request) {
      return null;
    }
  }

  private final List<GroupId> knownGroups;
  private final Supplier<CompletionStage<Result<List<GroupId>>>> currentGroups;
  private final BiFunction<Route, Q, CompletionStage<Result<Reply<A>>>> atLeader;

  GroupQuery(
      List<GroupId> knownGroups,
      Supplier<CompletionStage<Result<List<GroupId>>>> currentGroups,
      BiFunction<Route, Q, CompletionStage<Result<Reply<A>>>> atLeader) {
    this.knownGroups = knownGroups;
    this.currentGroups = currentGroups;
    this.atLeader = atLeader;
  }

  /** Asks all groups, and fails if one fails, so that a list is never incomplete. */
  public static <Q, A> Plan<Q, A> merging(BinaryOperator<A> merge) {
    return (request, query) -> query.askAll(request, merge);
  }

  /** As {@link #merging(BinaryOperator)}, but asks only the owner if the request names a queue. */
  public static <Q, A> Plan<Q, A> merging(Function<Q, String> queue, BinaryOperator<A> merge) {
    return new Plan<>() {
      @Override
      public CompletionStage<Reply<A>> run(Q request, GroupQuery<Q, A> query) {
        return query.askAll(request, merge);
      }

      @Override
      public @Nullable Route route(Q request) {
        return queue.apply(request).isEmpty() ? null : Route.ofQueue(queue.apply(request));
      }
    };
  }

  /** Asks one group at a time, because each response reserves megabytes of the client's quota. */
  private CompletionStage<Reply<A>> askAll(Q request, BinaryOperator<A> merge) {
    return Result.then(
            currentGroups.get(),
            groups -> {
              CompletionStage<Reply<A>> all =
                  atLeader.apply(Route.DEFAULT, request).thenApply(Reply::of);
              for (GroupId group : groups.subList(1, groups.size())) {
                all = Reply.then(all, earlier -> add(earlier, group, request, merge));
              }
              return all.thenApply(Result::accepted);
            })
        .thenApply(Reply::of);
  }

  /**
   * Merges a group's response into earlier ones. A group that was deleted meanwhile adds nothing.
   */
  CompletionStage<Reply<A>> add(A earlier, GroupId group, Q request, BinaryOperator<A> merge) {
    return atLeader
        .apply(new Route.ToGroup(group.name()), request)
        .thenApply(
            result ->
                switch (result) {
                  case Result.Accepted<Reply<A>>(Reply.Response<A>(A part)) ->
                      new Reply.Response<>(merge.apply(earlier, part));
                  case Result.Rejected<Reply<A>>(Rejection.GroupNotFound _) ->
                      new Reply.Response<>(earlier);
                  default -> Reply.of(result);
                });
  }

  /** Returns the groups that this node knows, {@code default} first. */
  List<GroupId> knownGroups() {
    return knownGroups;
  }
}
