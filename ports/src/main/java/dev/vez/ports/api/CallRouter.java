package dev.vez.ports.api;

import dev.vez.domain.id.GroupId;
import dev.vez.ports.result.Result;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Finds the node that executes a client's call: the leader of the call's Raft group. All other
 * nodes relay the call unchanged. Each node uses its own copy of the directory. If two copies
 * disagree, the call is rejected with {@link Rejection.NotLeader}, and waits until they agree.
 * Thread-safe; never blocks.
 */
public interface CallRouter {

  /**
   * Another node, which leads a group.
   *
   * @param address its address for other nodes as {@code host:port}
   */
  record Leader(GroupId group, long nodeId, String address) {}

  /**
   * Where a stream belongs.
   *
   * @param leader empty if it is this node
   */
  record Destination(GroupId group, Optional<Leader> leader) {}

  /** Executes all calls on this node, in {@code default}. */
  CallRouter LOCAL = new LocalRouter();

  /**
   * Whether named groups exist or are enabled on this node. Otherwise, all names belong to {@code
   * default}.
   */
  boolean hasGroups();

  /**
   * Returns the group of a route according to this node; null only for an unknown {@link
   * Route.ToGroup}.
   */
  @Nullable GroupId groupOf(Route route);

  /** Returns the groups that this node knows, {@code default} first. */
  List<GroupId> groups();

  /**
   * Like {@link #groups}, but includes every group that was created before this call. Needs the
   * leader of {@code default}.
   */
  CompletionStage<Result<List<GroupId>>> currentGroups();

  /**
   * Executes a call at the leader, once. If there is no leader, or the leader changes before
   * executing the call, the call waits a limited time for the next leader. Each attempt looks the
   * group up again.
   *
   * @param here executes the call on this node
   * @param there executes the call at another node; rejected with {@link Rejection.NotLeader} or
   *     {@link Rejection.Draining} if that node has certainly not executed it
   */
  <T> CompletionStage<Result<T>> call(
      Route route,
      Function<GroupId, CompletionStage<Result<T>>> here,
      Function<Leader, CompletionStage<Result<T>>> there);

  /** Finds the leader as {@link #call} does, but does not check whether it still leads. */
  CompletionStage<Result<Destination>> find(Route route);

  /** Executes a call that another node has relayed, on this node or not at all. */
  <T> CompletionStage<Result<T>> callHere(
      Route route, Function<GroupId, CompletionStage<Result<T>>> call);

  /**
   * Runs an action when another node has led for a while. The old leader may hang, and its
   * connections would break only much later.
   *
   * @return to be called when the action is no longer needed
   */
  Runnable whenReplaced(Leader leader, Runnable action);
}
