package dev.vez.engine.catalogue;

import dev.vez.domain.config.GroupSettings;
import dev.vez.domain.queue.QueueStateMachine;
import dev.vez.domain.record.GroupRecord;
import dev.vez.domain.record.Mutation;
import dev.vez.ports.hooks.HookCompiler;
import java.util.List;

/**
 * The catalogue as this node knows it: queues, runtime configuration, API keys and members,
 * readable by any thread. It contains only durable state. On the leader, it contains every
 * acknowledged change.
 */
public final class PublishedCatalogue {

  private final CatalogueView queues;
  private final ConfigView config;
  private final MemberView members = new MemberView();
  private final ApiKeyView apiKeys = new ApiKeyView();
  private final VisibleIndex shown = new VisibleIndex();
  private volatile int defaultMaxAttempts = GroupSettings.DEFAULT.maxAttempts();

  /**
   * @param config view to update with the runtime configuration
   */
  public PublishedCatalogue(HookCompiler compiler, ConfigView config) {
    this.queues = new CatalogueView(compiler, config);
    this.config = config;
  }

  /** The queues. */
  public CatalogueView queues() {
    return queues;
  }

  /** The runtime configuration. */
  public ConfigView config() {
    return config;
  }

  /** The attempt limit for queues that set none. Fixed when the group was created. */
  public int defaultMaxAttempts() {
    return defaultMaxAttempts;
  }

  /** The nodes of the cluster. */
  public MemberView members() {
    return members;
  }

  /** The API keys. */
  public ApiKeyView apiKeys() {
    return apiKeys;
  }

  /** Log index of the last change that this catalogue contains. */
  public long index() {
    return shown.index();
  }

  /** Runs {@code then} when this catalogue contains the changes up to a log index. */
  public void whenShown(long index, Runnable then) {
    shown.when(index, then);
  }

  /**
   * Reloads the whole content from a recovered state machine. Like {@link #publish}, must not be
   * called concurrently.
   *
   * @param appliedIndex the last entry that the state machine has applied
   */
  public void replace(QueueStateMachine machine, long appliedIndex) {
    config.replace(
        machine.queries().catalogue().config(), machine.queries().catalogue().settings());
    machine.queries().settings().ifPresent(group -> defaultMaxAttempts = group.maxAttempts());
    queues.replace(machine.queries().catalogue().queues());
    members.replace(machine.queries().catalogue().members());
    apiKeys.replace(
        machine.queries().catalogue().apiKeys(),
        machine.queries().catalogue().isAuthenticationRequired());
    apiKeys.advance(machine.logTimeMicros());
    shown.reach(appliedIndex);
  }

  /** Applies the changes of a log entry. Must be called in log order, and not concurrently. */
  public void publish(long index, List<Mutation> mutations) {
    for (Mutation mutation : mutations) {
      if (mutation instanceof Mutation.Put(GroupRecord group, _)) {
        defaultMaxAttempts = group.settings().maxAttempts();
      }
    }
    config.publish(mutations);
    queues.publish(mutations);
    members.publish(mutations);
    apiKeys.publish(mutations);
    shown.reach(index);
  }
}
