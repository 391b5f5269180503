package dev.vez.ports.api;

import dev.vez.domain.id.GroupId;
import dev.vez.ports.result.Rejection;
import dev.vez.ports.result.Result;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** See {@link CallRouter#LOCAL}. */
final class LocalRouter implements CallRouter {

  @Override
  public boolean hasGroups() {
    return false;
  }

  @Override
  public @Nullable GroupId groupOf(Route route) {
    return route instanceof Route.ToGroup && !route.equals(Route.DEFAULT) ? null : GroupId.DEFAULT;
  }

  @Override
  public List<GroupId> groups() {
    return List.of(GroupId.DEFAULT);
  }

  @Override
  public CompletionStage<Result<List<GroupId>>> currentGroups() {
    return CompletableFuture.completedFuture(Result.accepted(groups()));
  }

  @Override
  public <T> CompletionStage<Result<T>> call(
      Route route,
      Function<GroupId, CompletionStage<Result<T>>> here,
      Function<Leader, CompletionStage<Result<T>>> there) {
    return callHere(route, here);
  }

  @Override
  public CompletionStage<Result<Destination>> find(Route route) {
    return CompletableFuture.completedFuture(
        Result.accepted(new Destination(GroupId.DEFAULT, Optional.empty())));
  }

  @Override
  public <T> CompletionStage<Result<T>> callHere(
      Route route, Function<GroupId, CompletionStage<Result<T>>> call) {
    return route instanceof Route.ToGroup(var name) && groupOf(route) == null
        ? Result.completed(new Rejection.GroupNotFound(name))
        : call.apply(GroupId.DEFAULT);
  }

  @Override
  public Runnable whenReplaced(Leader leader, Runnable action) {
    return () -> {};
  }
}
