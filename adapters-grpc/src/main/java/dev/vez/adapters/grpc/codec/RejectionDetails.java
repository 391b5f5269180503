package dev.vez.adapters.grpc.codec;

import dev.vez.domain.config.Target;
import dev.vez.domain.message.BacklogPart;
import dev.vez.domain.message.UniqueKeyClaim;
import dev.vez.ports.api.GroupAdmin;
import dev.vez.ports.result.Rejection;
import dev.vez.protos.vez.v1.ErrorReason;
import io.grpc.Status.Code;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * A rejection as the client sees it: code, text and reason. Used both for a failed call and for one
 * failed item of a request.
 *
 * <p>Only requests that definitely did not execute have a retry time or a leader address, because
 * some clients retry if they find either. OUTCOME_UNKNOWN has neither.
 *
 * @param code gRPC status code
 * @param reason machine-readable reason
 * @param text human-readable message
 * @param retryAfterMillis after how many milliseconds to retry; 0 if unspecified
 * @param leaderAddress address for the retry as {@code host:port}; empty if not known
 */
record RejectionDetails(
    Code code, ErrorReason reason, String text, long retryAfterMillis, String leaderAddress) {

  /**
   * Long enough not to disturb a node during an election, and short enough to retry soon after it.
   */
  private static final long NOT_LEADER_RETRY_MILLIS = 20;

  /** About the time needed to reach another node, or this one after a restart. */
  private static final long DRAINING_RETRY_MILLIS = 1_000;

  /** The group has had no leader for longer than an election takes. */
  private static final long GROUP_RETRY_MILLIS = 250;

  static RejectionDetails of(Rejection rejection) {
    return switch (rejection) {
      case Rejection.InvalidArgument(var field, var problem) ->
          of(Code.INVALID_ARGUMENT, ErrorReason.INVALID_ARGUMENT, "%s: %s", field, problem);
      case Rejection.QueueNotFound(var queue) ->
          of(Code.NOT_FOUND, ErrorReason.QUEUE_NOT_FOUND, "queue \"%s\" does not exist", queue);
      case Rejection.QueueAlreadyExists(var queue) ->
          of(
              Code.ALREADY_EXISTS,
              ErrorReason.QUEUE_ALREADY_EXISTS,
              "queue \"%s\" already exists",
              queue);
      case Rejection.ScriptFailed(var queue, var why) ->
          of(
              Code.FAILED_PRECONDITION,
              ErrorReason.SCRIPT_FAILED,
              "the on_enqueue script of queue \"%s\" returned no result: %s",
              queue,
              why);
      case Rejection.Unauthenticated(var problem) ->
          of(Code.UNAUTHENTICATED, ErrorReason.UNAUTHENTICATED, "%s", problem);
      case Rejection.PermissionDenied(var problem) ->
          of(Code.PERMISSION_DENIED, ErrorReason.PERMISSION_DENIED, "%s", problem);
      case Rejection.ApiKeyNotFound(var keyId) ->
          of(Code.NOT_FOUND, ErrorReason.API_KEY_NOT_FOUND, "API key \"%s\" does not exist", keyId);
      case Rejection.ParentQueueNotFound(var queue) ->
          of(
              Code.FAILED_PRECONDITION,
              ErrorReason.PARENT_QUEUE_NOT_FOUND,
              "queue \"%s\" does not exist, so messages cannot be moved back to it",
              queue);
      case Rejection.AlreadyRunning(var operation, var queue) ->
          of(
              Code.FAILED_PRECONDITION,
              ErrorReason.ALREADY_RUNNING,
              "another %s of \"%s\" is still running",
              operation,
              queue);
      case Rejection.UniqueKeyNotFound(var queue, var kind) ->
          of(
              Code.NOT_FOUND,
              ErrorReason.MESSAGE_NOT_FOUND,
              "queue \"%s\" has no %s with this key; it may have ended, or belong to another tenant",
              queue,
              kind);
      case Rejection.MessageNotFound(var queue, var messageId) ->
          of(
              Code.NOT_FOUND,
              ErrorReason.MESSAGE_NOT_FOUND,
              "message %s in queue \"%s\" has changed state or no longer exists",
              messageId,
              queue);
      case Rejection.LeaseNotFound(var queue, var messageId) ->
          of(
              Code.NOT_FOUND,
              ErrorReason.LEASE_NOT_FOUND,
              "message %s in queue \"%s\" has no active lease",
              messageId,
              queue);
      case Rejection.LeaseLost(var queue, var messageId) ->
          of(
              Code.NOT_FOUND,
              ErrorReason.LEASE_LOST,
              "message %s in queue \"%s\" was redelivered under a new lease",
              messageId,
              queue);
      case Rejection.ResourceExhausted(var limit, var problem, _)
          when limit.equals(GroupAdmin.LIMIT) ->
          of(Code.RESOURCE_EXHAUSTED, ErrorReason.TOO_MANY_GROUPS, "%s", problem);
      case Rejection.ResourceExhausted(var limit, var problem, var retryAfterMillis) ->
          of(Code.RESOURCE_EXHAUSTED, ErrorReason.LIMIT_REACHED, "%s (limit: %s)", problem, limit)
              .retried(retryAfterMillis, "");
      case Rejection.TenantBacklogFull(var max, var part, var retryAfterMillis) ->
          of(
                  Code.RESOURCE_EXHAUSTED,
                  ErrorReason.TENANT_BACKLOG_FULL,
                  "this message's tenant has reached its %s (limit: the backlog or per_tenant.backlog setting)",
                  describe(part, max))
              .retried(retryAfterMillis, "");
      case Rejection.BatchClosed() ->
          of(
              Code.FAILED_PRECONDITION,
              ErrorReason.BATCH_CLOSED,
              "the batch is no longer open: it was closed, cancelled or purged, or has timed out");
      case Rejection.UniqueKeyConflict(var claim, var rejected) ->
          of(
              Code.ALREADY_EXISTS,
              ErrorReason.UNIQUE_KEY_CONFLICT,
              "the unique key is held by message %s, %s",
              claim.message(),
              alternatives(claim, rejected));
      case Rejection.NodeBehind(var nodeId, var entries) ->
          of(
              Code.FAILED_PRECONDITION,
              ErrorReason.NODE_BEHIND,
              "node %d must apply %d more log entries before it can become the leader",
              nodeId,
              entries);
      case Rejection.GroupNotFound(var group) ->
          of(
              Code.NOT_FOUND,
              ErrorReason.GROUP_NOT_FOUND,
              "group \"%s\" does not exist; see vez group list",
              group);
      case Rejection.CrossGroup(var name, var owner, var own) ->
          of(
              Code.FAILED_PRECONDITION,
              ErrorReason.CROSS_GROUP,
              "%s \"%s\" belongs to group \"%s\", so it cannot be used from group \"%s\". %sNames that are in use cannot change their group: put related queues and limits into one group before you declare them (vez group create, vez group add), or publish with a separate call. See docs/operations/groups.md#keep-related-queues-together",
              name.kind() == Target.Kind.LIMIT ? "shared limit" : "queue",
              name.name(),
              owner.name(),
              own.name(),
              owner.isPerQueue() || own.isPerQueue()
                  ? "With groups.per_queue, each new queue gets its own group. "
                  : "");
      case Rejection.WrongGroup(var queue, var owner) ->
          of(
                  Code.UNAVAILABLE,
                  ErrorReason.WRONG_GROUP,
                  "queue \"%s\" belongs to group \"%s\", but this stream belongs to the group of its first request; use another stream",
                  queue,
                  owner.name())
              .retried(NOT_LEADER_RETRY_MILLIS, "");
      case Rejection.GroupUnavailable(var group) ->
          of(
                  Code.UNAVAILABLE,
                  ErrorReason.NOT_LEADER,
                  "group \"%s\" has no reachable leader; try again, and see vez group list if this persists",
                  group)
              .retried(GROUP_RETRY_MILLIS, "");
      case Rejection.NotLeader notLeader ->
          of(
                  Code.UNAVAILABLE,
                  ErrorReason.NOT_LEADER,
                  "this node is not the leader, or the cluster has no leader; try again")
              .retried(
                  NOT_LEADER_RETRY_MILLIS,
                  notLeader instanceof Rejection.LeaderAt(var address) ? address : "");
      case Rejection.NodeFailed(var problem) ->
          of(Code.UNAVAILABLE, ErrorReason.NODE_FAILED, "%s", problem);
      case Rejection.Draining() ->
          of(Code.UNAVAILABLE, ErrorReason.DRAINING, "this node is shutting down")
              .retried(DRAINING_RETRY_MILLIS, "");
      case Rejection.OutcomeUnknown(var why) ->
          of(
              Code.UNAVAILABLE,
              ErrorReason.OUTCOME_UNKNOWN,
              "outcome unknown, the request may have been executed: %s",
              why);
    };
  }

  /** Whether the request was not executed, and a client should repeat it by itself. */
  boolean isRetryable() {
    return switch (reason) {
      case NOT_LEADER, DRAINING, WRONG_GROUP, LIMIT_REACHED -> true;
      default -> false;
    };
  }

  /** Creates details with a formatted text, whose values may come from clients. */
  private static RejectionDetails of(
      Code code, ErrorReason reason, String format, Object... values) {
    Object[] printable =
        Arrays.stream(values)
            .map(value -> value instanceof String text ? StatusText.of(text) : value)
            .toArray();
    return new RejectionDetails(code, reason, format.formatted(printable), 0, "");
  }

  private RejectionDetails retried(long afterMillis, String leader) {
    return new RejectionDetails(code, reason, text, afterMillis, leader);
  }

  /** Describes the holder of a unique key, and what the producer can do. */
  private static String alternatives(UniqueKeyClaim holder, @Nullable UniqueKeyClaim rejected) {
    String what =
        switch (holder.kind()) {
          case MESSAGE -> "an unfinished job";
          case BATCH -> "the follow-up of an unfinished batch";
          case SCHEDULE -> "a schedule";
          case DECLARED_SCHEDULE -> "a declared schedule";
        };
    if (rejected == null) {
      return what
          + ". Redrive the dead letter after that has ended, or delete it if it is outdated";
    } else if (holder.kind() == UniqueKeyClaim.Kind.DECLARED_SCHEDULE) {
      return what + ". Only a declaration can change it: use another key";
    } else if (holder.kind() != rejected.kind()) {
      return what
          + ". Jobs, schedules and batches never replace or skip each other: use another key, or cancel the holder";
    } else if (!holder.type().equals(rejected.type())) {
      return what
          + (holder.type().isEmpty() ? " without a type" : " of type \"" + holder.type() + "\"")
          + ". A job only skips or replaces a job of its own type: use another key, for example with the type as a prefix";
    }
    return what
        + (holder.kind() == UniqueKeyClaim.Kind.BATCH
            ? ". Set on_conflict to skip, use another key, or cancel that batch first"
            : ". Set on_conflict to skip or replace, or use another key. To name a kind of job, set its type instead");
  }

  private static String describe(BacklogPart part, long max) {
    return switch (part) {
      case MESSAGES ->
          "backlog limit of "
              + max
              + ", which counts pending, scheduled and retrying messages, schedules, and follow-ups of batches";
      case DEAD_LETTERS ->
          "limit of "
              + max
              + " dead letters; redrive or purge them, or set a higher backlog limit on the dead-letter queue";
      case OUTCOMES ->
          "limit of " + max + " kept outcomes; omit keep_ms, or wait until outcomes expire";
      case KEYS ->
          "limit of "
              + max
              + " recent idempotency keys, retry keys, batches and lanes; wait until some expire, and send more messages per request";
    };
  }
}
