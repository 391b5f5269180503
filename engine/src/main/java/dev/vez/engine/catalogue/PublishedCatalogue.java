package dev.vez.engine.catalogue;

import dev.vez.domain.catalogue.GroupOwnership;
import dev.vez.domain.config.GroupSettings;
import dev.vez.domain.config.Target;
import dev.vez.domain.config.ThrottleKey;
import dev.vez.domain.id.GroupId;
import dev.vez.domain.queue.QueueStateMachine;
import dev.vez.domain.record.DirectoryRecord;
import dev.vez.domain.record.FenceRecord;
import dev.vez.domain.record.GroupRecord;
import dev.vez.domain.record.Mutation;
import dev.vez.domain.record.NamedGroup;
import dev.vez.ports.hooks.HookCompiler;
import dev.vez.ports.hooks.ScriptConfig;
import dev.vez.ports.result.Rejection;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The catalogue as this node knows it: queues, runtime configuration, API keys and members,
 * readable by any thread. It contains only durable state. On the leader, it contains every
 * acknowledged change. In a named group, the API keys and members are empty, and the directory is
 * that of {@code default}.
 */
public final class PublishedCatalogue {

  private final QueueView queues;
  private final GroupId group;
  private final PublishedCatalogue ofDefault;
  private final HookCompiler compiler;
  private final Runnable onGroupsChanged;
  private final ConfigView config = new ConfigView();
  private final MemberView members = new MemberView();
  private final ApiKeyView apiKeys = new ApiKeyView();
  private final VisibleIndex shown = new VisibleIndex();
  private volatile int defaultMaxAttempts = GroupSettings.DEFAULT.maxAttempts();

  private volatile int machineVersion;
  private volatile DirectoryRecord directory = DirectoryRecord.NONE;
  private volatile FenceRecord fence = FenceRecord.NONE;

  /**
   * @param ofDefault this node's catalogue of {@code default}; null for that group itself
   * @param compilers creates a compiler whose scripts read the given configuration
   * @param onGroupsChanged called after the directory or the fence has changed; must not block
   */
  public PublishedCatalogue(
      GroupId group,
      @Nullable PublishedCatalogue ofDefault,
      Function<ScriptConfig, HookCompiler> compilers,
      Runnable onGroupsChanged) {
    this.group = group;
    this.ofDefault = ofDefault == null ? this : ofDefault;
    this.onGroupsChanged = onGroupsChanged;
    this.compiler =
        compilers.apply(
            key -> (ThrottleKey.limitOf(key) == null ? this.ofDefault.config : config).get(key));
    this.queues = new QueueView(group.number(), compiler, config);
  }

  /** The group whose queues and settings this catalogue has. */
  public GroupId group() {
    return group;
  }

  /**
   * Compiles scripts that see this group's throttle keys, and the cluster's other configuration.
   */
  public HookCompiler compiler() {
    return compiler;
  }

  /**
   * This node's copy of the directory. Its API keys and runtime configuration are at least as new,
   * and open streams have been checked against those keys.
   */
  public DirectoryRecord directory() {
    return ofDefault.directory;
  }

  /** The fence of this group. */
  public FenceRecord fence() {
    return fence;
  }

  /** The owners of names, according to {@link #directory}. */
  public GroupOwnership owners() {
    return new GroupOwnership(directory().groups());
  }

  /**
   * Returns the rejection of a request that also names this queue or limit, if another group owns
   * it; otherwise null.
   */
  public Rejection.@Nullable CrossGroup foreign(Target name) {
    GroupId owner = owners().of(name);
    return owner.equals(group) ? null : new Rejection.CrossGroup(name, owner, group);
  }

  /** The queues. */
  public QueueView queues() {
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

  /**
   * The group's machine version; 0 until its first entry. A leader may propose only what this
   * version allows.
   */
  public int machineVersion() {
    return machineVersion;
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
  public void whenVisible(long index, Runnable then) {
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
    machine.queries().settings().ifPresent(it -> defaultMaxAttempts = it.maxAttempts());
    machineVersion = machine.machineVersion();
    queues.replace(machine.queries().catalogue().queues());
    members.replace(machine.queries().catalogue().members());
    apiKeys.replace(
        machine.queries().catalogue().apiKeys(),
        machine.queries().catalogue().isAuthenticationRequired());
    apiKeys.advance(machine.logTimeMicros());
    show(machine.queries().catalogue().directory(), machine.queries().catalogue().fence());
    shown.reach(appliedIndex);
  }

  /** Applies the changes of a log entry. Must be called in log order, and not concurrently. */
  public void publish(long index, List<Mutation> mutations) {
    DirectoryRecord nextDirectory = directory;
    FenceRecord nextFence = fence;
    for (Mutation mutation : mutations) {
      switch (mutation) {
        case Mutation.Put(GroupRecord it, _) -> {
          defaultMaxAttempts = it.settings().maxAttempts();
          machineVersion = it.machineVersion();
        }
        case Mutation.Put(DirectoryRecord it, _) -> nextDirectory = it;
        case Mutation.Put(FenceRecord it, _) -> nextFence = it;
        default -> {}
      }
    }
    config.publish(mutations);
    queues.publish(mutations);
    members.publish(mutations);
    apiKeys.publish(mutations);
    show(nextDirectory, nextFence);
    shown.reach(index);
  }

  /** Must follow the other views: see {@link #directory()}. */
  private void show(DirectoryRecord nextDirectory, FenceRecord nextFence) {
    if (nextDirectory.index() != directory.index() || !nextFence.equals(fence)) {
      for (NamedGroup named : nextDirectory.groups()) {
        named
            .placement()
            .leaving()
            .forEach(each -> members.remember(each.nodeId(), each.address()));
      }
      directory = nextDirectory;
      fence = nextFence;
      onGroupsChanged.run();
    }
  }
}
