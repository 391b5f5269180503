package dev.vez.engine.admin;

import dev.vez.engine.admission.AdminCalls;
import dev.vez.engine.admission.GroupDisk;
import dev.vez.engine.admission.RequestLimits;
import dev.vez.engine.delivery.QueueRuntime;
import dev.vez.engine.messaging.MessagingService;
import dev.vez.ports.hooks.HookCompiler;
import dev.vez.ports.runtime.Clock;
import dev.vez.ports.runtime.SerialExecutor;
import dev.vez.ports.runtime.Timers;
import dev.vez.ports.storage.StateStoreFactory;
import java.util.function.IntSupplier;
import java.util.function.Supplier;

/**
 * The services that execute admin calls on this node. They never forward a call.
 *
 * @param queues manages queues
 * @param maintenance repairs queues
 * @param settings declares and overrides settings
 * @param config changes the runtime configuration
 * @param checkpoints copies the state, for backups
 */
public record AdminServices(
    QueueAdminService queues,
    QueueMaintenanceService maintenance,
    SettingsService settings,
    ConfigService config,
    CheckpointService checkpoints) {

  /**
   * Creates the services of one replica.
   *
   * @param calls admits the calls
   * @param stores keep the checkpoint of a backup
   * @param replicas number of nodes that vote
   * @param executor the thread of the services
   */
  public static AdminServices create(
      AdminCalls calls,
      QueueRuntime group,
      GroupDisk disk,
      MessagingService messaging,
      Supplier<GroupCoordinator> coordinator,
      StateStoreFactory stores,
      Clock clock,
      Timers timers,
      RequestLimits limits,
      AdminOptions options,
      IntSupplier replicas,
      SerialExecutor executor) {
    HookCompiler compiler = group.catalogue().compiler();
    SettingsService settings =
        new SettingsService(
            calls,
            group,
            coordinator,
            limits,
            options.config(),
            compiler,
            messaging.scripts(),
            executor);
    return new AdminServices(
        new QueueAdminService(
            calls, group, limits, options, replicas, settings, disk, clock, executor),
        new QueueMaintenanceService(calls, group, limits, compiler, clock, executor),
        settings,
        new ConfigService(calls, group, coordinator, settings, options.config()),
        new CheckpointService(calls, group, stores, clock, timers, executor));
  }
}
