package dev.vez.adapters.grpc.call;

import dev.vez.ports.api.Route;
import dev.vez.protos.vez.v1.Target;
import java.util.function.Function;

/** Ways to find the Raft group of a request, for {@link MethodBindings}. */
public final class Routes {

  private Routes() {}

  /** For API keys, nodes and groups, which {@code default} stores. */
  public static <Q> Function<Q, Route> toDefault() {
    return _ -> Route.DEFAULT;
  }

  /** To the owner of the queue in a field. */
  public static <Q> Function<Q, Route> byQueue(Function<Q, String> field) {
    return field.andThen(Route::ofQueue);
  }

  /** To the owner of the configuration key in a field. */
  public static <Q> Function<Q, Route> byKey(Function<Q, String> field) {
    return field.andThen(Route::ofConfigKey);
  }

  /** To the group that a field names; to {@code default} if the field is empty. */
  public static <Q> Function<Q, Route> byGroup(Function<Q, String> field) {
    return field.andThen(name -> name.isEmpty() ? Route.DEFAULT : new Route.ToGroup(name));
  }

  /**
   * To the owner of the queue or shared limit in a field. Every group rejects an invalid target.
   */
  public static <Q> Function<Q, Route> byTarget(Function<Q, Target> field) {
    return field.andThen(
        target ->
            new Route.ToOwner(
                new dev.vez.domain.config.Target(target.getQueue(), target.getLimit())));
  }
}
