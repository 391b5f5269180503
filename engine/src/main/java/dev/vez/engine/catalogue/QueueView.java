package dev.vez.engine.catalogue;

import dev.vez.domain.catalogue.Catalogue;
import dev.vez.domain.config.Setting;
import dev.vez.domain.config.Settings;
import dev.vez.domain.config.Target;
import dev.vez.domain.id.QueueId;
import dev.vez.domain.record.CatalogueRecord;
import dev.vez.domain.record.Mutation;
import dev.vez.domain.record.RecordKey;
import dev.vez.domain.record.SettingsRecord;
import dev.vez.engine.hooks.QueueScript;
import dev.vez.ports.hooks.HookCompiler;
import dev.vez.ports.limit.Client;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** The queues, readable by any thread. It contains only durable state. */
public final class QueueView {

  /** Approximate heap for a queue without scripts. */
  public static final int QUEUE_BYTES = 1_024;

  /** Maximum heap for an empty script once it runs, including a compiler for restricted scripts. */
  private static final int SCRIPT_BYTES = 2_048;

  /** Approximate heap for an entry of {@link Setting#SHARED_LIMITS}, with its copies. */
  private static final int LIMIT_BYTES = 512;

  /** Approximate heap for a tag or an attribute, without its characters. */
  private static final int ENTRY_BYTES = 128;

  /**
   * Maximum heap per character of a script, including the compiled code. The worst case is many
   * empty functions.
   */
  private static final int CHARACTER_BYTES = 16;

  private final Map<String, QueueDescriptor> byName = new ConcurrentHashMap<>();
  private final Map<QueueId, String> names = new ConcurrentHashMap<>();
  private final AtomicLong bytes = new AtomicLong();
  private final Map<Client, Long> bytesByClient = new ConcurrentHashMap<>();
  private final int group;
  private final HookCompiler compiler;
  private final ConfigView config;

  /**
   * @param config has the settings of queues, and must be updated before this view
   */
  QueueView(int group, HookCompiler compiler, ConfigView config) {
    this.group = group;
    this.config = config;
    this.compiler = compiler;
  }

  /** The queue with a name, null if there is none. */
  public @Nullable QueueDescriptor find(String name) {
    return byName.get(name);
  }

  /** The queue with an ID, null if it does not exist. */
  public @Nullable QueueDescriptor find(QueueId id) {
    String name = names.get(id);
    return name == null ? null : byName.get(name);
  }

  /** The name of a queue, null if it does not exist. */
  public @Nullable String nameOf(QueueId id) {
    return names.get(id);
  }

  /**
   * Whether a queue is a {@code NAME.dlq} or another queue's dead-letter queue. Scans all queues.
   */
  public boolean isDeadLetterQueue(String name) {
    return Catalogue.isDeadLetterName(name)
        || all().stream().anyMatch(each -> each.deadLetterQueue().equals(name));
  }

  /** All queues, in no particular order. A live view that may change while it is read. */
  public Collection<QueueDescriptor> all() {
    return Collections.unmodifiableCollection(byName.values());
  }

  /** Maximum heap for all queues once their scripts run. */
  public long bytes() {
    return bytes.get();
  }

  /** The part of {@link #bytes} for the queues of a client. */
  public long bytesOfClient(Client client) {
    return bytesByClient.getOrDefault(client, 0L);
  }

  /** Maximum heap for a queue with these settings, without its dead-letter queue. */
  public static long bytesOf(SettingsRecord queue) {
    return QUEUE_BYTES + bytesOf(queue.declared().values()) + bytesOf(queue.overridden().values());
  }

  private static long bytesOf(Settings layer) {
    return bytesOf(layer.text(Setting.ON_ENQUEUE))
        + bytesOf(layer.text(Setting.ON_FAILURE))
        + (long) LIMIT_BYTES * layer.list(Setting.SHARED_LIMITS).size()
        + bytesOf(layer.map(Setting.TAGS))
        + bytesOf(layer.map(Setting.ATTRIBUTES));
  }

  private static long bytesOf(Map<String, String> texts) {
    return texts.entrySet().stream()
        .mapToLong(each -> ENTRY_BYTES + 2L * (each.getKey().length() + each.getValue().length()))
        .sum();
  }

  private static long bytesOf(String script) {
    return script.isEmpty() ? 0 : SCRIPT_BYTES + (long) CHARACTER_BYTES * script.length();
  }

  /** Replaces the whole content. Like {@link #publish}, must not be called concurrently. */
  void replace(Collection<CatalogueRecord> records) {
    Set<String> names = records.stream().map(CatalogueRecord::name).collect(Collectors.toSet());
    List.copyOf(byName.keySet()).stream()
        .filter(name -> !names.contains(name))
        .forEach(this::remove);
    records.forEach(this::publish);
  }

  /** Applies the changes of a log entry. Must be called in log order, and not concurrently. */
  void publish(List<Mutation> mutations) {
    for (Mutation mutation : mutations) {
      switch (mutation) {
        case Mutation.Put(CatalogueRecord record, _) -> publish(record);
        case Mutation.Remove(RecordKey.OfCatalogue(var name)) -> remove(name);
        case Mutation.Put(SettingsRecord record, _) -> refresh(record.target());
        case Mutation.Remove(RecordKey.OfSettings(var target)) -> refresh(target);
        case Mutation.Put _, Mutation.Remove _, Mutation.RemoveQueue _ -> {}
      }
    }
  }

  private void refresh(Target target) {
    QueueDescriptor queue = target.kind() == Target.Kind.QUEUE ? byName.get(target.queue()) : null;
    if (queue != null) {
      publish(new CatalogueRecord(queue.name(), queue.id(), queue.clientId()));
    }
  }

  /** Adds or updates a queue. */
  void publish(CatalogueRecord record) {
    QueueDescriptor before = byName.get(record.name());
    boolean isKnown = before != null && before.id().equals(record.id());
    if (before != null && !isKnown) {
      names.remove(before.id());
    }
    names.put(record.id(), record.name());
    QueueDescriptor added = entry(record, isKnown ? before : null);
    byName.put(record.name(), added);
    count(added, 1);
    count(before, -1);
  }

  private void remove(String name) {
    QueueDescriptor removed = byName.remove(name);
    if (removed != null) {
      names.remove(removed.id());
      count(removed, -1);
    }
  }

  private void count(@Nullable QueueDescriptor queue, int sign) {
    if (queue != null) {
      long change = sign * bytesOf(queue.layers());
      bytes.addAndGet(change);
      bytesByClient.merge(
          queue.client(), change, (used, more) -> used + more == 0 ? null : used + more);
    }
  }

  private QueueDescriptor entry(CatalogueRecord record, @Nullable QueueDescriptor before) {
    SettingsRecord layers = config.settings(Target.ofQueue(record.name()));
    return new QueueDescriptor(
        group,
        record.name(),
        record.id(),
        record.clientId(),
        layers,
        layers.own(),
        script(
            layers, Setting.ON_ENQUEUE, before, QueueDescriptor::onEnqueue, QueueScript::onEnqueue),
        script(
            layers,
            Setting.ON_FAILURE,
            before,
            QueueDescriptor::onFailure,
            QueueScript::onFailure));
  }

  /**
   * Keeps the existing script if its source and restriction are the same, else creates a new one.
   * Does not compile it.
   */
  private <H> @Nullable QueueScript<H> script(
      SettingsRecord layers,
      Setting setting,
      @Nullable QueueDescriptor before,
      Function<QueueDescriptor, @Nullable QueueScript<H>> existing,
      NewScript<H> newScript) {
    String queue = layers.target().queue();
    String source = layers.own().text(setting);
    boolean isRestricted = layers.isRestricted(setting);
    if (source.isEmpty()) {
      return null;
    }
    return before != null
            && before.settings().text(setting).equals(source)
            && before.layers().isRestricted(setting) == isRestricted
        ? existing.apply(before)
        : newScript.of(queue, source, isRestricted ? compiler.restrictedTo(queue) : compiler);
  }

  private interface NewScript<H> {

    QueueScript<H> of(String queue, String source, HookCompiler compiler);
  }
}
