package dev.vez.ports.api;

import dev.vez.domain.id.GroupId;
import java.util.Optional;

/**
 * Everything that clients can do. Every use case takes a caller and checks the caller's
 * permissions, so no call reaches the broker unchecked. An instance serves the queues of one Raft
 * group; API keys, nodes and groups belong to the cluster.
 */
public interface UseCases {

  /** Producing and consuming. */
  Messaging messaging(Caller caller);

  /** Administration of queues. */
  QueueAdmin queues(Caller caller);

  /** The overview of all queues, and the health of the nodes. */
  Monitoring monitoring(Caller caller);

  /** Repairing live queues. */
  QueueMaintenance maintenance(Caller caller);

  /** Erasure of a tenant. */
  EraseTenantUseCase erasure(Caller caller);

  /** Settings of queues, tenants and shared limits. */
  SettingsAdmin settings(Caller caller);

  /** Runtime configuration. */
  ConfigAdmin config(Caller caller);

  /** Administration of API keys. */
  ApiKeyAdmin apiKeys(Caller caller);

  /** Copies of the state, for backups. */
  Checkpoints checkpoints(Caller caller);

  /** Administration of the cluster; empty on a standalone node. */
  Optional<ClusterAdmin> cluster(Caller caller);

  /** Administration of Raft groups. */
  GroupAdmin groups(Caller caller);

  /** Returns the use cases of a group; empty if this node has no replica of it. */
  Optional<UseCases> of(GroupId group);
}
