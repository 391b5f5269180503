package dev.vez.simulation.audit;

import dev.vez.ports.result.Rejection;
import dev.vez.ports.result.Result;

/** Result of a call, as far as the auditor distinguishes results. */
public enum AuditedAnswer {
  /** Executed and durable. */
  ACCEPTED,

  /**
   * Certainly not executed, for example because the node is not the leader, drains or is full, or
   * because the call is invalid.
   */
  REFUSED,

  /** Certainly not executed: the queue does not exist. */
  QUEUE_NOT_FOUND,

  /** Certainly not executed: the queue exists already. */
  QUEUE_EXISTS,

  /** Certainly not executed: the lease is not live. */
  LEASE_NOT_FOUND,

  /** May or may not have been executed. */
  UNKNOWN;

  /** Converts a result. */
  public static AuditedAnswer of(Result<?> result) {
    return switch (result) {
      case Result.Accepted<?> _ -> ACCEPTED;
      case Result.Rejected<?>(var reason) -> of(reason);
    };
  }

  /** Converts a rejection. */
  public static AuditedAnswer of(Rejection reason) {
    return switch (reason) {
      case Rejection.QueueNotFound _ -> QUEUE_NOT_FOUND;
      case Rejection.QueueAlreadyExists _ -> QUEUE_EXISTS;
      case Rejection.LeaseNotFound _, Rejection.LeaseLost _ -> LEASE_NOT_FOUND;
      case Rejection.OutcomeUnknown _ -> UNKNOWN;
      case Rejection.InvalidArgument _,
          Rejection.ParentQueueNotFound _,
          Rejection.AlreadyRunning _,
          Rejection.MessageNotFound _,
          Rejection.UniqueKeyNotFound _,
          Rejection.ResourceExhausted _,
          Rejection.TenantBacklogFull _,
          Rejection.BatchClosed _,
          Rejection.UniqueKeyConflict _,
          Rejection.NodeBehind _,
          Rejection.CrossGroup _,
          Rejection.WrongGroup _,
          Rejection.GroupNotFound _,
          Rejection.NodeFailed _,
          Rejection.NotLeader _,
          Rejection.ScriptFailed _,
          Rejection.Unauthenticated _,
          Rejection.PermissionDenied _,
          Rejection.ApiKeyNotFound _,
          Rejection.Draining _ ->
          REFUSED;
    };
  }

  /** Whether the call was certainly not executed. */
  public boolean isFailure() {
    return this != ACCEPTED && this != UNKNOWN;
  }
}
