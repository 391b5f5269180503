package dev.vez.adapters.grpc.call;

import dev.vez.adapters.grpc.connection.CallOrigin;
import dev.vez.domain.id.GroupId;
import dev.vez.ports.api.ApiKeyAdmin;
import dev.vez.ports.api.Caller;
import dev.vez.ports.api.ConfigAdmin;
import dev.vez.ports.api.EraseTenantUseCase;
import dev.vez.ports.api.GroupAdmin;
import dev.vez.ports.api.Messaging;
import dev.vez.ports.api.QueueAdmin;
import dev.vez.ports.api.QueueMaintenance;
import dev.vez.ports.api.SettingsAdmin;
import dev.vez.ports.api.UseCases;

/**
 * The use cases for one call, bound to the call's Raft group and caller.
 *
 * @param origin who makes the call, and over which connection
 */
public record CallScope(CallOrigin origin, GroupId group, UseCases useCases) {

  public Caller caller() {
    return origin.caller();
  }

  public Messaging messaging() {
    return useCases.messaging(caller());
  }

  public QueueAdmin queues() {
    return useCases.queues(caller());
  }

  public QueueMaintenance maintenance() {
    return useCases.maintenance(caller());
  }

  public EraseTenantUseCase erasure() {
    return useCases.erasure(caller());
  }

  public SettingsAdmin settings() {
    return useCases.settings(caller());
  }

  public ConfigAdmin config() {
    return useCases.config(caller());
  }

  public ApiKeyAdmin apiKeys() {
    return useCases.apiKeys(caller());
  }

  public GroupAdmin groups() {
    return useCases.groups(caller());
  }
}
