package dev.vez.engine.catalogue;

import dev.vez.domain.config.QueueConfig;
import dev.vez.domain.config.Settings;
import dev.vez.domain.id.QueueId;
import dev.vez.engine.hooks.QueueScript;
import dev.vez.ports.hooks.EnqueueHook;
import dev.vez.ports.hooks.FailureHook;
import dev.vez.ports.limit.Client;
import org.jspecify.annotations.Nullable;

/**
 * A queue.
 *
 * @param name its name
 * @param id its id
 * @param config its configuration
 * @param onEnqueue its {@code on_enqueue} script, null if it has none
 * @param onFailure its {@code on_failure} script, null if it has none
 */
public record QueueDescriptor(
    String name,
    QueueId id,
    QueueConfig config,
    @Nullable QueueScript<EnqueueHook> onEnqueue,
    @Nullable QueueScript<FailureHook> onFailure) {

  /** Returns its effective settings. */
  public Settings settings() {
    return config.settings();
  }

  /** Whether an admin of only some queues chose its scripts or shared limits. */
  public boolean isRestricted() {
    return config.isRestricted();
  }

  /** Identifies the client. A queue without one counts as a client of its own. */
  public Client client() {
    return config.clientId().isEmpty()
        ? new Client.OfQueue(id)
        : new Client.Named(config.clientId());
  }
}
