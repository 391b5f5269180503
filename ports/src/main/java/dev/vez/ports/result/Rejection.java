package dev.vez.ports.result;

import dev.vez.domain.config.Target;
import dev.vez.domain.id.GroupId;
import dev.vez.domain.message.BacklogPart;
import dev.vez.domain.message.UniqueKeyClaim;
import org.jspecify.annotations.Nullable;

/** Why a request was rejected. Texts are for users and never contain payloads or keys. */
public sealed interface Rejection {

  /**
   * The request is invalid.
   *
   * @param field name of the field in the wire protocol
   * @param problem the expected and the actual value
   */
  record InvalidArgument(String field, String problem) implements Rejection {}

  /** The queue does not exist. */
  record QueueNotFound(String queue) implements Rejection {}

  /** A queue with this name already exists. */
  record QueueAlreadyExists(String queue) implements Rejection {}

  /**
   * The queue's {@code on_enqueue} script returned no valid output for the message. Accepting the
   * message would ignore its tenant and limits.
   *
   * @param queue name of the queue
   * @param reason one line for the script's author, without any content of the message
   */
  record ScriptFailed(String queue, String reason) implements Rejection {}

  /**
   * The call has no valid API key.
   *
   * @param problem what is wrong with the key, and what the user can do
   */
  record Unauthenticated(String problem) implements Rejection {}

  /**
   * The caller may not do this.
   *
   * @param problem the missing permission
   */
  record PermissionDenied(String problem) implements Rejection {

    /** The requested tenant differs from the tenant that the API key is bound to. */
    public static PermissionDenied boundTo(String tenant) {
      return new PermissionDenied(
          "this API key is bound to the tenant \"%s\": use this tenant, or omit the tenant"
              .formatted(tenant));
    }
  }

  /** There is no API key with this ID. */
  record ApiKeyNotFound(String keyId) implements Rejection {}

  /** The queue to which a redrive would move the dead letters back does not exist. */
  record ParentQueueNotFound(String queue) implements Rejection {}

  /**
   * Another operation on all messages of the queue is in progress.
   *
   * @param operation "purge", "retry" or "redrive"
   */
  record AlreadyRunning(String operation, String queue) implements Rejection {}

  /** The message has moved or was removed since it was listed. */
  record MessageNotFound(String queue, String messageId) implements Rejection {}

  /**
   * No batch or schedule has the unique key.
   *
   * @param kind "batch" or "schedule"
   */
  record UniqueKeyNotFound(String queue, String kind) implements Rejection {}

  /** The message has no current lease. */
  record LeaseNotFound(String queue, String messageId) implements Rejection {}

  /** The caller's lease has ended, and the message now has another one. */
  record LeaseLost(String queue, String messageId) implements Rejection {}

  /**
   * A limit was reached. Nothing was done.
   *
   * @param limit name of the limit in the configuration
   * @param problem what is full
   * @param retryAfterMillis earliest time for a retry, 1 or greater
   */
  record ResourceExhausted(String limit, String problem, long retryAfterMillis)
      implements Rejection {}

  /**
   * The tenant of the message has reached its backlog limit. Nothing was done.
   *
   * @param max the limit of this part
   * @param retryAfterMillis earliest time for a retry, 1 or greater
   */
  record TenantBacklogFull(long max, BacklogPart part, long retryAfterMillis)
      implements Rejection {}

  /**
   * A batch is no longer open: it was closed, cancelled or purged, or has timed out. Nothing was
   * done.
   */
  record BatchClosed() implements Rejection {}

  /**
   * An unfinished message holds the unique key. Nothing was done.
   *
   * @param rejected what the publish would have created
   */
  record UniqueKeyConflict(UniqueKeyClaim claim, @Nullable UniqueKeyClaim rejected)
      implements Rejection {}

  /**
   * A node cannot become the leader yet. Nothing was changed.
   *
   * @param entries number of entries that it must apply first
   */
  record NodeBehind(long nodeId, long entries) implements Rejection {}

  /** The Raft group does not exist. */
  record GroupNotFound(String group) implements Rejection {}

  /**
   * The request joins names of different Raft groups. Nothing was done.
   *
   * @param name the queue or shared limit that belongs elsewhere
   * @param owner the group that owns it, or a part of its prefix
   * @param own the group of the request
   */
  record CrossGroup(Target name, GroupId owner, GroupId own) implements Rejection {}

  /**
   * A publish stream of one Raft group has received a request for a queue of another. Nothing was
   * done.
   */
  record WrongGroup(String queue, GroupId owner) implements Rejection {}

  /** This node is not the leader. Nothing was done. */
  sealed interface NotLeader extends Rejection {

    /** Returns the rejection for the address of the leader, which is empty if it is unknown. */
    static NotLeader of(String address) {
      return address.isEmpty() ? new LeaderUnknown() : new LeaderAt(address);
    }
  }

  /** This node is not the leader, and does not know which node is. */
  record LeaderUnknown() implements NotLeader {}

  /** A named Raft group has no leader that this node can reach. */
  record GroupUnavailable(String group) implements NotLeader {}

  /**
   * Another node is the leader.
   *
   * @param address where the caller reaches the leader, as {@code host:port}
   */
  record LeaderAt(String address) implements NotLeader {}

  /**
   * This node has failed, and there is no other one that could serve the call. Nothing was done.
   *
   * @param problem what has failed, and what the operator must do
   */
  record NodeFailed(String problem) implements Rejection {}

  /** This node is shutting down. Nothing was done. */
  record Draining() implements Rejection {}

  /**
   * The outcome is unknown: the request may have been executed. A retry may create duplicates.
   *
   * @param why for the user
   */
  record OutcomeUnknown(String why) implements Rejection {}
}
