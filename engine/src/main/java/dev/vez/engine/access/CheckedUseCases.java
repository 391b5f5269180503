package dev.vez.engine.access;

import dev.vez.domain.id.GroupId;
import dev.vez.engine.catalogue.ApiKeyView;
import dev.vez.engine.catalogue.QueueView;
import dev.vez.ports.api.ApiKeyAdmin;
import dev.vez.ports.api.Caller;
import dev.vez.ports.api.Checkpoints;
import dev.vez.ports.api.ClusterAdmin;
import dev.vez.ports.api.ConfigAdmin;
import dev.vez.ports.api.EraseTenantUseCase;
import dev.vez.ports.api.GroupAdmin;
import dev.vez.ports.api.Messaging;
import dev.vez.ports.api.Monitoring;
import dev.vez.ports.api.QueueAdmin;
import dev.vez.ports.api.QueueMaintenance;
import dev.vez.ports.api.SettingsAdmin;
import dev.vez.ports.api.UseCases;
import dev.vez.ports.result.Done;
import dev.vez.ports.result.Result;
import dev.vez.ports.runtime.Clock;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.Supplier;

/** The use cases of one Raft group, wrapped in permission checks. */
public final class CheckedUseCases implements UseCases {

  /**
   * The use cases of a group, without checks.
   *
   * @param barrier see {@link AccessControl#confirmed}
   * @param revocations completes when the group rejects all API keys that were revoked earlier
   */
  public record Unchecked(
      GroupId group,
      QueueView catalogue,
      Supplier<CompletionStage<Result<Done>>> barrier,
      Supplier<CompletionStage<Result<Done>>> revocations,
      Messaging messaging,
      QueueAdmin queues,
      QueueMaintenance maintenance,
      Monitoring monitoring,
      SettingsAdmin settings,
      ConfigAdmin config,
      Checkpoints checkpoints) {}

  /**
   * What all groups of a node share.
   *
   * @param replicas see {@link UseCases#of}
   */
  public record Shared(
      AccessControl access,
      Clock clock,
      ApiKeyView keys,
      ApiKeyFactory newKeys,
      ApiKeyChanges apiKeys,
      Optional<ClusterAdmin> cluster,
      GroupAdmin groups,
      Function<GroupId, Optional<UseCases>> replicas) {}

  private final AdminAccess adminAccess;
  private final QueueView queues;
  private final Shared shared;
  private final Unchecked unchecked;

  public CheckedUseCases(Shared shared, Unchecked unchecked) {
    this.adminAccess = new AdminAccess(shared.access(), unchecked.barrier(), shared.clock());
    this.queues = unchecked.catalogue();
    this.shared = shared;
    this.unchecked = unchecked;
  }

  @Override
  public Messaging messaging(Caller caller) {
    return new CheckedMessaging(caller, unchecked.messaging());
  }

  @Override
  public QueueAdmin queues(Caller caller) {
    return new CheckedQueueAdmin(adminAccess, caller, queues, unchecked.queues());
  }

  @Override
  public Monitoring monitoring(Caller caller) {
    return new CheckedMonitoring(adminAccess, caller, unchecked.monitoring());
  }

  @Override
  public QueueMaintenance maintenance(Caller caller) {
    return new CheckedQueueMaintenance(
        adminAccess, caller, queues, unchecked.revocations(), unchecked.maintenance());
  }

  @Override
  public EraseTenantUseCase erasure(Caller caller) {
    return new EraseTenantService(unchecked.group(), apiKeys(caller), maintenance(caller));
  }

  @Override
  public SettingsAdmin settings(Caller caller) {
    return new CheckedSettingsAdmin(adminAccess, caller, queues, unchecked.settings());
  }

  @Override
  public ConfigAdmin config(Caller caller) {
    return new CheckedConfigAdmin(adminAccess, caller, unchecked.config());
  }

  @Override
  public ApiKeyAdmin apiKeys(Caller caller) {
    return new CheckedApiKeyAdmin(
        adminAccess, caller, shared.keys(), shared.newKeys(), shared.apiKeys());
  }

  @Override
  public Checkpoints checkpoints(Caller caller) {
    return new CheckedCheckpoints(adminAccess, caller, unchecked.checkpoints());
  }

  @Override
  public Optional<ClusterAdmin> cluster(Caller caller) {
    return shared.cluster().map(admin -> new CheckedClusterAdmin(adminAccess, caller, admin));
  }

  @Override
  public GroupAdmin groups(Caller caller) {
    return new CheckedGroupAdmin(adminAccess, caller, shared.groups());
  }

  @Override
  public Optional<UseCases> of(GroupId group) {
    return shared.replicas().apply(group);
  }
}
