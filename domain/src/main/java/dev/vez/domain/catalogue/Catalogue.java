package dev.vez.domain.catalogue;

import dev.vez.domain.catalogue.ConfigUsage.Size;
import dev.vez.domain.command.AddMember;
import dev.vez.domain.command.CatalogueCommand;
import dev.vez.domain.command.ChangeSettings;
import dev.vez.domain.command.CommandOutcome;
import dev.vez.domain.command.CreateApiKey;
import dev.vez.domain.command.DeleteQueue;
import dev.vez.domain.command.EraseTenant;
import dev.vez.domain.command.GroupCommand;
import dev.vez.domain.command.RemoveMember;
import dev.vez.domain.command.RequireAuthentication;
import dev.vez.domain.command.RevokeApiKey;
import dev.vez.domain.command.SetApiKeyGrants;
import dev.vez.domain.command.SetConfig;
import dev.vez.domain.config.ConfigLimits;
import dev.vez.domain.config.NamePatterns;
import dev.vez.domain.config.Setting;
import dev.vez.domain.config.Settings;
import dev.vez.domain.config.SettingsChange;
import dev.vez.domain.config.SharedLimitsSetting;
import dev.vez.domain.config.Target;
import dev.vez.domain.hash.Digest;
import dev.vez.domain.id.QueueId;
import dev.vez.domain.record.ApiKeyRecord;
import dev.vez.domain.record.CatalogueRecord;
import dev.vez.domain.record.ConfigRecord;
import dev.vez.domain.record.DirectoryRecord;
import dev.vez.domain.record.FenceRecord;
import dev.vez.domain.record.MemberRecord;
import dev.vez.domain.record.QueueRecord;
import dev.vez.domain.record.RecordKey;
import dev.vez.domain.record.SettingsRecord;
import dev.vez.domain.record.StateReader;
import dev.vez.domain.statemachine.ChangeSet;
import dev.vez.domain.statemachine.DigestSum;
import dev.vez.domain.statemachine.EntryContext;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The queues by name, the settings, the runtime configuration, the API keys, the cluster members,
 * and the directory of Raft groups. Part of the state machine: a command's changes to queues and
 * limits take effect before the next command is applied.
 */
public final class Catalogue {

  /** Suffix of the names of dead-letter queues. */
  public static final String DEAD_LETTER_SUFFIX = ".dlq";

  private final EntryContext entry;
  private final ChangeSet changes;
  private final Supplier<DigestSum> sum;
  private final Consumer<CatalogueChange> group;
  private final QueueNames names;
  private final TreeMap<String, CatalogueRecord> byName;
  private final TreeMap<String, ConfigRecord> config = new TreeMap<>();
  private final SettingsTable settings = new SettingsTable();
  private final ConfigUsage usage = new ConfigUsage();
  private final ClusterMembers members;
  private final ApiKeys apiKeys;
  private final GroupRules rules;
  private final UsedNames usedNames;
  private final DirectoryChanges directory;
  private final SingleRecord<FenceRecord> fence;

  /**
   * Creates an empty catalogue.
   *
   * @param sum the digest sum of all records that belong to no queue
   * @param names receives the names of the queues
   * @param group applies changes to the queues and limits of the group
   */
  public Catalogue(
      EntryContext entry,
      ChangeSet changes,
      Supplier<DigestSum> sum,
      QueueNames names,
      GroupRules rules,
      Consumer<CatalogueChange> group) {
    this.entry = entry;
    this.changes = changes;
    this.sum = sum;
    this.names = names;
    this.byName = names.byName;
    this.group = group;
    this.members = new ClusterMembers(changes);
    this.apiKeys = new ApiKeys(changes);
    this.rules = rules;
    this.usedNames = new UsedNames(byName.values(), settings.all());
    this.directory =
        new DirectoryChanges(
            entry,
            new SingleRecord<>(DirectoryRecord.NONE, changes, sum),
            rules,
            members.all(),
            usedNames);
    this.fence = new SingleRecord<>(FenceRecord.NONE, changes, sum);
  }

  /** Restores the catalogue from the store. */
  public void restore(StateReader reader) {
    reader.scan(RecordKey.Type.CATALOGUE, record -> names.put((CatalogueRecord) record));
    reader.scan(
        RecordKey.Type.CONFIG,
        record -> config.put(((ConfigRecord) record).name(), (ConfigRecord) record));
    reader.scan(RecordKey.Type.SETTINGS, record -> settings.put((SettingsRecord) record));
    config.values().forEach(record -> usage.add("", Size.of(record)));
    settings.all().forEach(record -> usage.add(record.clientId(), Size.of(record)));
    reader.scan(RecordKey.Type.MEMBER, record -> members.restore((MemberRecord) record));
    reader.scan(RecordKey.Type.API_KEY, record -> apiKeys.restore((ApiKeyRecord) record));
    reader.scan(RecordKey.Type.AUTHENTICATION, _ -> apiKeys.restoreRequired());
    reader.scan(RecordKey.Type.DIRECTORY, record -> directory.restore((DirectoryRecord) record));
    reader.scan(RecordKey.Type.FENCE, record -> fence.restore((FenceRecord) record));
  }

  /** Returns all queues, ordered by name. This is a view: read it only between entries. */
  public Collection<CatalogueRecord> queues() {
    return Collections.unmodifiableCollection(byName.values());
  }

  /** Returns the queue with this name. */
  public Optional<CatalogueRecord> queue(String name) {
    return Optional.ofNullable(byName.get(name));
  }

  /**
   * Returns the runtime configuration, ordered by key. This is a view: read it only between
   * entries.
   */
  public Collection<ConfigRecord> config() {
    return Collections.unmodifiableCollection(config.values());
  }

  /** Returns the settings, ordered by target. This is a view: read it only between entries. */
  public Collection<SettingsRecord> settings() {
    return settings.all();
  }

  /**
   * Returns the cluster members, including absent members, ordered by node ID. This is a view: read
   * it only between entries.
   */
  public Collection<MemberRecord> members() {
    return members.all();
  }

  /** Returns the API keys, ordered by ID. This is a view: read it only between entries. */
  public Collection<ApiKeyRecord> apiKeys() {
    return apiKeys.all();
  }

  /** Whether every node requires an API key. */
  public boolean isAuthenticationRequired() {
    return apiKeys.isRequired();
  }

  /**
   * Returns the directory of named groups; {@link DirectoryRecord#NONE} in those groups themselves.
   */
  public DirectoryRecord directory() {
    return directory.record();
  }

  /** Returns the fence of a named group; {@link FenceRecord#NONE} in {@code default}. */
  public FenceRecord fence() {
    return fence.get();
  }

  /** Passes a new machine version of {@code default} on to the named groups. */
  public void announceMachineVersion() {
    directory.touch();
  }

  /** Executes a command. */
  public CommandOutcome run(CatalogueCommand command, long logTimeMicros) {
    return switch (command) {
      case ChangeSettings c -> change(c.change(), c.limits());
      case DeleteQueue c -> delete(c);
      case EraseTenant c -> removeSettingsOf(c.tenant());
      case SetConfig c -> fenced(set(c));
      case AddMember c -> membersChanged(members.add(c, sum.get()));
      case RemoveMember c when c.isOutdated(members.all(), directory.record()) ->
          new RemoveMember.Outdated();
      case RemoveMember c -> membersChanged(members.remove(c, sum.get()));
      case CreateApiKey c -> apiKeys.create(c, logTimeMicros, sum.get());
      case RevokeApiKey c -> fenced(apiKeys.revoke(c, sum.get()));
      case SetApiKeyGrants c -> fenced(apiKeys.set(c, sum.get()));
      case RequireAuthentication c -> fenced(apiKeys.require(c, sum.get()));
      case GroupCommand.UpdateCapacity c -> directory.update(c);
      case GroupCommand.CreateGroup c -> directory.create(c);
      case GroupCommand.AddPatterns c -> directory.add(c);
      case GroupCommand.MoveGroup c -> directory.move(c);
      case GroupCommand.ReleaseReplica c -> directory.release(c);
      case GroupCommand.RemoveGroup c -> directory.remove(c);
      case GroupCommand.AdvanceFence c -> advance(c);
      case GroupCommand.CloseGroup c -> close(c);
    };
  }

  // Raft groups

  /** Completes a change that the leaders of all groups must obey. */
  private CommandOutcome fenced(CommandOutcome outcome) {
    directory.touch();
    return outcome;
  }

  private CommandOutcome membersChanged(CommandOutcome outcome) {
    directory.followMembers();
    return fenced(outcome);
  }

  private GroupCommand.Outcome advance(GroupCommand.AdvanceFence command) {
    if (command.index() > fence().index()) {
      fence.set(new FenceRecord(command.index(), fence().isClosed()));
      rules.setSettings(command.settings());
    }
    return new GroupCommand.Changed();
  }

  private GroupCommand.Outcome close(GroupCommand.CloseGroup command) {
    String used =
        (command.onlyWithoutSettings() ? usedNames : new UsedNames(byName.values(), List.of()))
            .describe(new NamePatterns(List.of("*"), List.of("*")));
    if (!used.isEmpty()) {
      return new GroupCommand.Invalid("name", "the group is not empty; first delete " + used);
    }
    fence.set(new FenceRecord(fence().index(), /* isClosed= */ true));
    return new GroupCommand.Changed();
  }

  /**
   * Returns why this group cannot store settings, or null if it can. A named group never loses a
   * name, so its leader has checked the names.
   */
  private ChangeSettings.@Nullable Outcome checkGroup(SettingsRecord after, boolean isNewQueue) {
    ConfigRecord perQueue = config.get(DirectoryRecord.PER_QUEUE_KEY);
    return fence().isClosed()
        ? new ChangeSettings.WrongGroup()
        : directory.check(after, isNewQueue && perQueue != null && perQueue.value().equals("true"));
  }

  // Queues and settings

  private ChangeSettings.Outcome change(SettingsChange requested, ConfigLimits limits) {
    Target target = requested.target();
    CatalogueRecord queue = byName.get(target.queue());
    SettingsChange change = queue == null ? requested : requested.ifQueueExists();
    if (queue == null && change.requiresQueue()) {
      return new CommandOutcome.QueueNotFound();
    }
    if (queue != null && change.mode() == SettingsChange.Mode.CREATE) {
      return new ChangeSettings.NameTaken();
    }
    boolean isNewQueue = queue == null && change.createsQueue();
    SettingsRecord before = settings.of(target);
    SettingsRecord after = before.with(change);
    ChangeSettings.Outcome invalid = SettingsRules.check(after, settings::of);
    if (invalid == null) {
      invalid = checkGroup(after, isNewQueue);
    }
    if (invalid != null) {
      return invalid;
    }
    SetConfig.LimitReached full =
        usage.check(
            change.isRestricted() ? after.clientId() : "",
            Size.of(after).minus(Size.of(before)),
            limits);
    if (full != null) {
      return full;
    }
    write(before, after);
    settings.apply(change, queue == null ? QueueId.NONE : queue.id()).forEach(group);
    if (isNewQueue) {
      create(target.queue(), change.clientId());
    }
    return new ChangeSettings.Changed(after, settings.of(target.parent()));
  }

  /** Removes the settings of a tenant and of its per-tenant shared limits. */
  private CommandOutcome removeSettingsOf(String tenant) {
    TreeSet<Target> targets = new TreeSet<>();
    for (SettingsRecord each : settings.all()) {
      if (each.target().kind() == Target.Kind.TENANT && each.target().key().equals(tenant)) {
        targets.add(each.target());
      }
      SharedLimitsSetting.of(each.own())
          .namedAfter(tenant)
          .forEach(name -> targets.add(Target.ofLimit(name)));
    }
    // A tenant "tokens" must not take the limit "llm:tokens" of all tenants with "llm:{tenant}".
    for (SettingsRecord each : settings.all()) {
      SharedLimitsSetting.of(each.own())
          .entries()
          .forEach(entry -> targets.remove(Target.ofLimit(entry)));
    }
    for (Target target : targets) {
      SettingsRecord before = settings.of(target);
      if (!before.isEmpty()) {
        Setting[] overrides = before.overridden().values().present().toArray(Setting[]::new);
        QueueId queue = names.idOf(target.queue());
        write(before, SettingsRecord.empty(target));
        settings.apply(SettingsChange.declare(target, Settings.NONE), queue).forEach(group);
        settings
            .apply(SettingsChange.override(target, Settings.NONE, overrides), queue)
            .forEach(group);
      }
    }
    return new CommandOutcome.Applied();
  }

  /** Writes settings if they have changed. */
  private void write(SettingsRecord before, SettingsRecord after) {
    if (after.equals(before)) {
      return;
    }
    Digest earlier = before.isEmpty() ? Digest.ZERO : changes.hashOf(before);
    if (after.isEmpty()) {
      changes.removeReplaced(sum.get(), earlier, after.key());
    } else {
      changes.replace(sum.get(), earlier, after);
    }
    usage.add(before.clientId(), Size.ZERO.minus(Size.of(before)));
    usage.add(after.clientId(), Size.of(after));
  }

  private void create(String name, String clientId) {
    CatalogueRecord partner = byName.get(partnerOf(name));
    CatalogueRecord queue = add(name, clientId);
    if (isDeadLetterName(name)) {
      host(queue, QueueId.NONE);
      if (partner != null) {
        group.accept(new CatalogueChange.LinkDeadLetters(partner.id(), queue.id()));
      }
      return;
    }
    if (partner == null) {
      partner = add(partnerOf(name), clientId);
      host(partner, QueueId.NONE);
    }
    host(queue, partner.id());
  }

  private CatalogueRecord add(String name, String clientId) {
    CatalogueRecord record = new CatalogueRecord(name, entry.nextQueueId(), clientId);
    changes.put(sum.get(), record);
    names.put(record);
    return record;
  }

  /** Creates a queue in the group, with the settings that exist for its name. */
  private void host(CatalogueRecord queue, QueueId deadLetters) {
    group.accept(
        new CatalogueChange.CreateQueue(
            new QueueRecord(
                queue.id(),
                settings.ofQueue(queue.name()),
                deadLetters,
                queue.clientId(),
                List.of())));
    settings.ofNewQueue(queue.name(), queue.id()).forEach(group);
  }

  private DeleteQueue.Outcome delete(DeleteQueue command) {
    CatalogueRecord record = byName.get(command.name());
    if (record == null) {
      return new CommandOutcome.QueueNotFound();
    }
    remove(record);
    CatalogueRecord deadLetters =
        isDeadLetterName(record.name()) ? null : byName.get(partnerOf(record.name()));
    if (deadLetters != null) {
      remove(deadLetters);
    }
    return new DeleteQueue.Deleted();
  }

  private void remove(CatalogueRecord record) {
    changes.remove(sum.get(), record);
    names.remove(record);
    for (SettingsRecord before : settings.withTenants(record.name())) {
      SettingsRecord after = before.afterDeletion();
      write(before, after);
      settings.put(after);
    }
    group.accept(new CatalogueChange.DeleteQueue(record.id()));
  }

  /** Whether this is the name of a queue's own dead-letter queue, {@code NAME.dlq}. */
  public static boolean isDeadLetterName(String name) {
    return name.endsWith(DEAD_LETTER_SUFFIX);
  }

  /** Returns {@code orders.dlq} for {@code orders}, and vice versa. */
  public static String partnerOf(String name) {
    return isDeadLetterName(name)
        ? name.substring(0, name.length() - DEAD_LETTER_SUFFIX.length())
        : name + DEAD_LETTER_SUFFIX;
  }

  // Configuration

  private SetConfig.Outcome set(SetConfig command) {
    ConfigRecord before = config.get(command.key());
    ConfigRecord after =
        command.value().isEmpty() ? null : new ConfigRecord(command.key(), command.value());
    Size growth = Size.of(after).minus(Size.of(before));
    SetConfig.LimitReached full = usage.check("", growth, command.limits());
    if (full != null) {
      return full;
    }
    usage.add("", growth);
    if (after != null) {
      changes.replace(sum.get(), before == null ? Digest.ZERO : changes.hashOf(before), after);
      config.put(after.name(), after);
    } else if (before != null) {
      changes.remove(sum.get(), before);
      config.remove(before.name());
    }
    CatalogueChange.SetGroupSetting.of(command).ifPresent(group);
    return new SetConfig.Changed();
  }
}
