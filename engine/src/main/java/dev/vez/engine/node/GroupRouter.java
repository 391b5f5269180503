package dev.vez.engine.node;

import dev.vez.domain.id.GroupId;
import dev.vez.domain.record.NamedGroup;
import dev.vez.engine.GroupServices;
import dev.vez.engine.NodeResources;
import dev.vez.engine.admission.Admission;
import dev.vez.engine.catalogue.PublishedCatalogue;
import dev.vez.engine.cluster.leadership.LeaderDirectory;
import dev.vez.engine.cluster.routing.LeaderRouter;
import dev.vez.engine.group.GroupStatus;
import dev.vez.ports.api.CallRouter;
import dev.vez.ports.api.CallRouter.Leader;
import dev.vez.ports.api.Route;
import dev.vez.ports.result.Done;
import dev.vez.ports.result.Rejection;
import dev.vez.ports.result.Result;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.Executor;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Routes each call to the leader of its Raft group. Calls wait for each group separately, so a
 * group without a leader delays no others.
 */
final class GroupRouter implements CallRouter {

  private final NodeResources node;
  private final PublishedCatalogue catalogue;
  private final LeaderRouter ofDefault;
  private final Function<GroupId, GroupStatus> statuses;
  private final Supplier<CompletionStage<Result<Done>>> refresh;
  private final Executor executor;
  private final Admission admission = new Admission();
  private final Map<Integer, LeaderRouter> named = new ConcurrentSkipListMap<>();

  /**
   * @param services of {@code default}
   * @param statuses returns who leads a named group
   * @param refresh completes when this node's directory is up to date
   * @param executor runs calls that have waited for a leader
   */
  GroupRouter(
      NodeResources node,
      GroupServices services,
      Function<GroupId, GroupStatus> statuses,
      Supplier<CompletionStage<Result<Done>>> refresh,
      Executor executor) {
    this.node = node;
    this.catalogue = services.group().catalogue();
    this.statuses = statuses;
    this.refresh = refresh;
    this.executor = executor;
    ofDefault = newRouter(GroupId.DEFAULT, services.admission(), services::status);
    admission.open();
  }

  private LeaderRouter newRouter(GroupId group, Admission gate, Supplier<GroupStatus> status) {
    return new LeaderRouter(
        group,
        gate,
        new LeaderDirectory(node.nodeId(), status, catalogue.members()),
        node.ports().clock(),
        node.ports().timers(),
        executor);
  }

  LeaderRouter routerOf(GroupId group) {
    return group.isDefault()
        ? ofDefault
        : named.computeIfAbsent(
            group.number(), _ -> newRouter(group, admission, () -> statuses.apply(group)));
  }

  /** Forgets deleted groups. Their held calls are routed again. */
  void forgetDeleted() {
    named.forEach(
        (number, router) -> {
          if (catalogue.directory().find(number) == null) {
            named.remove(number);
            router.close();
          }
        });
  }

  /** Rejects new calls and held ones. */
  void close() {
    admission.close(new Rejection.Draining());
    ofDefault.close();
    named.values().forEach(LeaderRouter::close);
  }

  @Override
  public boolean hasGroups() {
    return node.options().groupsMax() > 0 || !catalogue.directory().groups().isEmpty();
  }

  @Override
  public @Nullable GroupId groupOf(Route route) {
    return switch (route) {
      case Route.ToOwner(var target) -> catalogue.owners().of(target);
      case Route.ToGroup(var name) ->
          groups().stream().filter(each -> each.name().equals(name)).findAny().orElse(null);
    };
  }

  @Override
  public List<GroupId> groups() {
    return Stream.concat(
            Stream.of(GroupId.DEFAULT), catalogue.directory().groups().stream().map(NamedGroup::id))
        .toList();
  }

  @Override
  public CompletionStage<Result<List<GroupId>>> currentGroups() {
    return refresh.get().thenApply(result -> result.map(_ -> groups()));
  }

  @Override
  public <T> CompletionStage<Result<T>> call(
      Route route,
      Function<GroupId, CompletionStage<Result<T>>> here,
      Function<Leader, CompletionStage<Result<T>>> there) {
    GroupId group = groupOf(route);
    if (group == null) {
      return Result.completed(new Rejection.GroupNotFound(((Route.ToGroup) route).name()));
    }
    if (!hasGroups()) {
      return ofDefault.call(() -> here.apply(group), there);
    }
    LeaderRouter router = routerOf(group);
    if (router.isLost() && !catalogue.directory().groups().isEmpty()) {
      // Held calls use their client's memory quota, which its calls for other groups need.
      return Result.completed(unavailable(group, route));
    }
    BooleanSupplier belongsHere = () -> group.equals(groupOf(route));
    return router
        .callWhile(belongsHere, () -> here.apply(group), there)
        .thenCompose(
            result -> {
              if (!router.isTooEarly(result)) {
                return CompletableFuture.completedFuture(result);
              }
              if (!belongsHere.getAsBoolean()) {
                return call(route, here, there);
              }
              router.recordWaitTimeout();
              return group.isDefault()
                  ? CompletableFuture.completedFuture(result)
                  : Result.<T>completed(unavailable(group, route));
            });
  }

  /** Lists ask every group, and their callers may not be allowed to see the name of its queue. */
  private static Rejection unavailable(GroupId group, Route route) {
    return new Rejection.GroupUnavailable(
        group.isPerQueue() && route instanceof Route.ToGroup
            ? GroupId.PER_QUEUE_PREFIX + "*"
            : group.name());
  }

  @Override
  public CompletionStage<Result<Destination>> find(Route route) {
    // Streams are not routed again, and an unknown queue may be in a group that has just been
    // created.
    boolean mayBeNew =
        hasGroups()
            && route instanceof Route.ToOwner(var target)
            && catalogue.owners().of(target).isDefault()
            && catalogue.queues().find(target.queue()) == null;
    return mayBeNew ? Result.then(refresh.get(), _ -> findNow(route)) : findNow(route);
  }

  private CompletionStage<Result<Destination>> findNow(Route route) {
    Function<GroupId, CompletionStage<Result<Destination>>> here =
        group ->
            CompletableFuture.completedFuture(
                Result.accepted(new Destination(group, Optional.empty())));
    Function<Leader, CompletionStage<Result<Destination>>> there =
        leader ->
            CompletableFuture.completedFuture(
                Result.accepted(new Destination(leader.group(), Optional.of(leader))));
    GroupId group = groupOf(route);
    // The known leader may be stale, so finding it must not release the held calls.
    return group == null || routerOf(group).leaders().known() == LeaderDirectory.NOBODY
        ? call(route, here, there)
        : routerOf(group).callAtOnce(() -> here.apply(group), there);
  }

  @Override
  public <T> CompletionStage<Result<T>> callHere(
      Route route, Function<GroupId, CompletionStage<Result<T>>> call) {
    GroupId group = groupOf(route);
    return group == null
        ? Result.completed(new Rejection.LeaderUnknown())
        : routerOf(group).leaders().ifHere(() -> call.apply(group));
  }

  @Override
  public Runnable whenReplaced(Leader leader, Runnable action) {
    return routerOf(leader.group()).whenReplaced(leader, action);
  }
}
