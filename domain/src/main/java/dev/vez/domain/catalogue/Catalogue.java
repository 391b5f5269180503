package dev.vez.domain.catalogue;

import dev.vez.domain.command.AddMember;
import dev.vez.domain.command.CatalogueCommand;
import dev.vez.domain.command.CommandOutcome;
import dev.vez.domain.command.CreateApiKey;
import dev.vez.domain.command.CreateQueue;
import dev.vez.domain.command.DeleteQueue;
import dev.vez.domain.command.RemoveMember;
import dev.vez.domain.command.RequireAuthentication;
import dev.vez.domain.command.RevokeApiKey;
import dev.vez.domain.command.SetApiKeyGrants;
import dev.vez.domain.command.SetConfig;
import dev.vez.domain.command.UpdateQueue;
import dev.vez.domain.config.ParsedConfigEntry;
import dev.vez.domain.config.QueueConfig;
import dev.vez.domain.config.Setting;
import dev.vez.domain.config.Settings;
import dev.vez.domain.hash.Digest;
import dev.vez.domain.id.QueueId;
import dev.vez.domain.record.ApiKeyRecord;
import dev.vez.domain.record.CatalogueRecord;
import dev.vez.domain.record.ConfigRecord;
import dev.vez.domain.record.MemberRecord;
import dev.vez.domain.record.QueueRecord;
import dev.vez.domain.record.RecordKey;
import dev.vez.domain.record.StateReader;
import dev.vez.domain.statemachine.DigestSum;
import dev.vez.domain.statemachine.EntryContext;
import dev.vez.domain.statemachine.MutationBatch;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The queues by name, the runtime configuration, the API keys, and the cluster members. A part of
 * the group's state machine: what a command changes in the queues and limits of the group has
 * changed when the next command is applied.
 */
public final class Catalogue {

  /** Suffix of the names of dead-letter queues. */
  public static final String DEAD_LETTER_SUFFIX = ".dlq";

  private final EntryContext entry;
  private final MutationBatch changes;
  private final Supplier<DigestSum> sum;
  private final Consumer<CatalogueChange> group;
  private final TreeMap<String, CatalogueRecord> byName = new TreeMap<>();
  private final RuntimeConfig config = new RuntimeConfig();
  private final ClusterMembers members;
  private final ApiKeys apiKeys;

  /**
   * Creates an empty catalogue.
   *
   * @param sum the digest sum of all records that belong to no queue
   * @param group applies changes to the queues and limits of the group
   */
  public Catalogue(
      EntryContext entry,
      MutationBatch changes,
      Supplier<DigestSum> sum,
      Consumer<CatalogueChange> group) {
    this.entry = entry;
    this.changes = changes;
    this.sum = sum;
    this.group = group;
    this.members = new ClusterMembers(changes);
    this.apiKeys = new ApiKeys(changes);
  }

  /** Restores the catalogue from the store. */
  public void restore(StateReader reader) {
    reader.scan(RecordKey.Type.CATALOGUE, record -> put((CatalogueRecord) record));
    reader.scan(RecordKey.Type.CONFIG, record -> config.put((ConfigRecord) record));
    reader.scan(RecordKey.Type.MEMBER, record -> members.restore((MemberRecord) record));
    reader.scan(RecordKey.Type.API_KEY, record -> apiKeys.restore((ApiKeyRecord) record));
    reader.scan(RecordKey.Type.AUTHENTICATION, _ -> apiKeys.restoreRequired());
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
    return config.all();
  }

  /**
   * Returns the cluster members, also those that are away, ordered by node ID. This is a view: read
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

  /** Executes a command. */
  public CommandOutcome run(CatalogueCommand command) {
    return switch (command) {
      case CreateQueue c -> create(c);
      case DeleteQueue c -> delete(c);
      case UpdateQueue c -> update(c);
      case SetConfig c -> set(c);
      case AddMember c -> members.add(c, sum.get());
      case RemoveMember c -> members.remove(c, sum.get());
      case CreateApiKey c -> apiKeys.create(c, sum.get());
      case RevokeApiKey c -> apiKeys.revoke(c, sum.get());
      case SetApiKeyGrants c -> apiKeys.set(c, sum.get());
      case RequireAuthentication c -> apiKeys.require(c, sum.get());
    };
  }

  // Queues

  private CreateQueue.Outcome create(CreateQueue command) {
    String name = command.name();
    if (byName.containsKey(name)) {
      return new CreateQueue.NameTaken(name);
    }
    CatalogueRecord partner = byName.get(partnerOf(name));
    CatalogueRecord queue = add(name, command.config());
    if (isDeadLetterName(name)) {
      host(queue, QueueId.NONE);
      if (partner != null) {
        group.accept(new CatalogueChange.LinkDeadLetters(partner.id(), queue.id()));
      }
      return new CreateQueue.Created(queue.id());
    }
    if (partner == null) {
      partner = add(partnerOf(name), QueueConfig.DEFAULT.ofClient(command.config().clientId()));
      host(partner, QueueId.NONE);
    }
    host(queue, partner.id());
    return new CreateQueue.Created(queue.id());
  }

  private CatalogueRecord add(String name, QueueConfig config) {
    CatalogueRecord record = new CatalogueRecord(name, entry.nextQueueId(), config);
    changes.put(sum.get(), record);
    put(record);
    return record;
  }

  /** Creates a queue in the group, with the settings that the configuration already has for it. */
  private void host(CatalogueRecord queue, QueueId deadLetters) {
    group.accept(
        new CatalogueChange.CreateQueue(
            new QueueRecord(
                queue.id(), settingsOf(queue), deadLetters, queue.config().clientId(), List.of())));
    List<CatalogueChange.KeyValue> settings = config.keySettings(queue.name());
    if (!settings.isEmpty()) {
      group.accept(new CatalogueChange.SetKeySettings(queue.id(), settings));
    }
  }

  private Settings settingsOf(CatalogueRecord queue) {
    Settings settings =
        queue
            .config()
            .settings()
            .with(Setting.VISIBILITY_TIMEOUT, queue.config().visibilityTimeoutMillis());
    int maxAttempts = config.maxAttempts(queue.name());
    return maxAttempts < 0 ? settings : settings.with(Setting.MAX_ATTEMPTS, maxAttempts);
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
    byName.remove(record.name());
    if (!record.config().clientId().isEmpty()) {
      // The client could otherwise fill the configuration, which others need, too.
      config.setByAdminsOf(record.name()).forEach(this::remove);
    }
    group.accept(new CatalogueChange.DeleteQueue(record.id()));
  }

  private UpdateQueue.Outcome update(UpdateQueue command) {
    CatalogueRecord record = byName.get(command.name());
    if (record == null) {
      return new CommandOutcome.QueueNotFound();
    }
    Optional<SetConfig.LimitReached.Limit> exceeded = exceededBy(command);
    if (exceeded.isPresent()) {
      return new SetConfig.LimitReached(exceeded.get());
    }
    command.entries().forEach(this::apply);
    QueueConfig earlier = record.config();
    String onEnqueue =
        Objects.requireNonNullElse(command.onEnqueueScript(), earlier.onEnqueueScript());
    String onFailure =
        Objects.requireNonNullElse(command.onFailureScript(), earlier.onFailureScript());
    boolean isAnyNew = command.onEnqueueScript() != null || command.onFailureScript() != null;
    boolean isAnyKept =
        (command.onEnqueueScript() == null && !onEnqueue.isEmpty())
            || (command.onFailureScript() == null && !onFailure.isEmpty());
    long visibilityTimeoutMillis =
        command.visibilityTimeoutMillis() == 0
            ? earlier.visibilityTimeoutMillis()
            : command.visibilityTimeoutMillis();
    CatalogueRecord changed =
        new CatalogueRecord(
            record.name(),
            record.id(),
            new QueueConfig(
                onEnqueue,
                onFailure,
                visibilityTimeoutMillis,
                (isAnyNew && command.isRestricted()) || (isAnyKept && earlier.isRestricted()),
                earlier.clientId(),
                earlier.settings()));
    changes.replace(sum.get(), changes.hashOf(record), changed);
    put(changed);
    group.accept(new CatalogueChange.SetQueueSettings(record.id(), settingsOf(changed)));
    return new UpdateQueue.Updated();
  }

  /** Returns the limit that the entries of an update would exceed, if any. */
  private Optional<SetConfig.LimitReached.Limit> exceededBy(UpdateQueue command) {
    return command.entries().isEmpty()
        ? Optional.empty()
        : config.exceededBy(
            command.entries().stream()
                .map(entry -> new ConfigRecord(entry.key(), entry.value()))
                .toList(),
            command.entries().getFirst().limits());
  }

  private void put(CatalogueRecord record) {
    byName.put(record.name(), record);
  }

  private static boolean isDeadLetterName(String name) {
    return name.endsWith(DEAD_LETTER_SUFFIX);
  }

  /** Returns {@code orders.dlq} for {@code orders}, and vice versa. */
  private static String partnerOf(String name) {
    return isDeadLetterName(name)
        ? name.substring(0, name.length() - DEAD_LETTER_SUFFIX.length())
        : name + DEAD_LETTER_SUFFIX;
  }

  // Configuration

  private SetConfig.Outcome set(SetConfig command) {
    Optional<SetConfig.LimitReached.Limit> exceeded =
        command.value().isEmpty()
            ? Optional.empty()
            : config.exceededBy(
                List.of(new ConfigRecord(command.key(), command.value())), command.limits());
    if (exceeded.isPresent()) {
      return new SetConfig.LimitReached(exceeded.get());
    }
    apply(command);
    return new SetConfig.Changed();
  }

  /** Sets or removes an entry. The caller has checked the limits. */
  private void apply(SetConfig command) {
    @Nullable ConfigRecord earlier = config.find(command.key()).orElse(null);
    if (!command.value().isEmpty()) {
      ConfigRecord record = new ConfigRecord(command.key(), command.value());
      changes.replace(sum.get(), earlier == null ? Digest.ZERO : changes.hashOf(earlier), record);
      config.put(record);
    } else if (earlier != null) {
      remove(earlier);
    }
    ConfigChanges.of(command, name -> queue(name).map(CatalogueRecord::id)).forEach(group);
    if (command.meaning() instanceof ParsedConfigEntry.MaxAttempts(var name, _)) {
      queue(name)
          .ifPresent(
              queue ->
                  group.accept(
                      new CatalogueChange.SetQueueSettings(queue.id(), settingsOf(queue))));
    }
  }

  private void remove(ConfigRecord record) {
    changes.remove(sum.get(), record);
    config.remove(record.name());
  }
}
