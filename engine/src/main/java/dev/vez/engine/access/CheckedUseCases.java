package dev.vez.engine.access;

import dev.vez.engine.catalogue.ApiKeyView;
import dev.vez.engine.catalogue.CatalogueView;
import dev.vez.ports.api.ApiKeyAdmin;
import dev.vez.ports.api.Caller;
import dev.vez.ports.api.Checkpoints;
import dev.vez.ports.api.ClusterAdmin;
import dev.vez.ports.api.ConfigAdmin;
import dev.vez.ports.api.Messaging;
import dev.vez.ports.api.Monitoring;
import dev.vez.ports.api.QueueAdmin;
import dev.vez.ports.api.QueueMaintenance;
import dev.vez.ports.api.SettingsAdmin;
import dev.vez.ports.api.UseCases;
import dev.vez.ports.runtime.Clock;
import java.util.Optional;

/** All use cases, wrapped in permission checks. */
public final class CheckedUseCases implements UseCases {

  /** The use cases without checks. */
  public record Unchecked(
      Messaging messaging,
      QueueAdmin queues,
      QueueMaintenance maintenance,
      Monitoring monitoring,
      SettingsAdmin settings,
      ConfigAdmin config,
      Checkpoints checkpoints,
      Optional<ClusterAdmin> cluster,
      ApiKeyChanges apiKeys) {}

  private final AdminAccess adminAccess;
  private final CatalogueView queues;
  private final Unchecked unchecked;
  private final ApiKeyFactory newKeys;
  private final ApiKeyView keys;

  public CheckedUseCases(
      AccessControl access,
      Clock clock,
      CatalogueView queues,
      ApiKeyView keys,
      ApiKeyFactory newKeys,
      Unchecked unchecked) {
    this.adminAccess = new AdminAccess(access, clock);
    this.queues = queues;
    this.keys = keys;
    this.newKeys = newKeys;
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
    return new CheckedQueueMaintenance(adminAccess, caller, unchecked.maintenance());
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
    return new CheckedApiKeyAdmin(adminAccess, caller, keys, newKeys, unchecked.apiKeys());
  }

  @Override
  public Checkpoints checkpoints(Caller caller) {
    return new CheckedCheckpoints(adminAccess, caller, unchecked.checkpoints());
  }

  @Override
  public Optional<ClusterAdmin> cluster(Caller caller) {
    return unchecked.cluster().map(admin -> new CheckedClusterAdmin(adminAccess, caller, admin));
  }
}
