package dev.vez.engine.catalogue;

import dev.vez.domain.catalogue.Catalogue;
import dev.vez.domain.config.Setting;
import dev.vez.domain.config.Settings;
import dev.vez.domain.id.QueueId;
import dev.vez.domain.record.SettingsRecord;
import dev.vez.engine.hooks.QueueScript;
import dev.vez.ports.hooks.EnqueueHook;
import dev.vez.ports.hooks.FailureHook;
import dev.vez.ports.limit.Client;
import org.jspecify.annotations.Nullable;

/**
 * A queue.
 *
 * @param group number of its Raft group
 * @param name its name
 * @param id its id
 * @param clientId ID of the client whose limits it uses; empty for none
 * @param layers its declared and overridden settings
 * @param settings its effective settings
 * @param onEnqueue its {@code on_enqueue} script, null if it has none
 * @param onFailure its {@code on_failure} script, null if it has none
 */
public record QueueDescriptor(
    int group,
    String name,
    QueueId id,
    String clientId,
    SettingsRecord layers,
    Settings settings,
    @Nullable QueueScript<EnqueueHook> onEnqueue,
    @Nullable QueueScript<FailureHook> onFailure) {

  /** Whether an admin of only some queues chose its scripts or shared limits. */
  public boolean isRestricted() {
    return layers.isRestricted(Setting.ON_ENQUEUE)
        || layers.isRestricted(Setting.ON_FAILURE)
        || layers.isRestricted(Setting.SHARED_LIMITS);
  }

  /** Returns the name of its dead-letter queue, which may not exist; empty for none. */
  public String deadLetterQueue() {
    return settings.has(Setting.DEAD_LETTER_QUEUE) || Catalogue.isDeadLetterName(name)
        ? settings.text(Setting.DEAD_LETTER_QUEUE)
        : Catalogue.partnerOf(name);
  }

  /** Identifies the client. A queue without one counts as a client of its own. */
  public Client client() {
    return clientId.isEmpty() ? qualifiedId() : new Client.Named(clientId);
  }

  /** Identifies the queue among those of all Raft groups. */
  public Client.OfQueue qualifiedId() {
    return new Client.OfQueue(group, id);
  }
}
