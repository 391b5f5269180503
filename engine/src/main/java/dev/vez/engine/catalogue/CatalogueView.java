package dev.vez.engine.catalogue;

import dev.vez.domain.id.QueueId;
import dev.vez.domain.record.CatalogueRecord;
import dev.vez.domain.record.Mutation;
import dev.vez.domain.record.RecordKey;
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
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** The queues, readable by any thread. It contains only durable state. */
public final class CatalogueView {

  /** Approximate heap for a queue without scripts. */
  private static final int QUEUE_BYTES = 1_024;

  /** Greatest heap for an empty script once it runs, with a compiler for restricted scripts. */
  private static final int SCRIPT_BYTES = 2_048;

  /**
   * Greatest heap for a character of a script and for the code compiled from it. Many empty
   * functions need most.
   */
  private static final int CHARACTER_BYTES = 16;

  private final Map<String, QueueDescriptor> byName = new ConcurrentHashMap<>();
  private final Map<QueueId, String> names = new ConcurrentHashMap<>();

  /** Queues whose scripts are restricted. */
  private final Set<QueueId> restricted = ConcurrentHashMap.newKeySet();

  private final AtomicLong bytes = new AtomicLong();
  private final Map<Client, Long> bytesByClient = new ConcurrentHashMap<>();
  private final HookCompiler compiler;

  CatalogueView(HookCompiler compiler) {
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

  /** All queues, in no particular order. A live view that may change while it is read. */
  public Collection<QueueDescriptor> all() {
    return Collections.unmodifiableCollection(byName.values());
  }

  /** Greatest heap for all queues once their scripts run. */
  public long bytes() {
    return bytes.get();
  }

  /** The part of {@link #bytes} for the queues of a client. */
  public long bytesOfClient(Client client) {
    return bytesByClient.getOrDefault(client, 0L);
  }

  /** Greatest heap for a new queue and its dead-letter queue. */
  public static long bytesOf(String onEnqueueScript, String onFailureScript) {
    return 2L * QUEUE_BYTES + bytesOf(onEnqueueScript) + bytesOf(onFailureScript);
  }

  /** Greatest heap for a script, 0 if it is empty. */
  public static long bytesOf(String script) {
    return script.isEmpty() ? 0 : SCRIPT_BYTES + (long) CHARACTER_BYTES * script.length();
  }

  private static long bytesOf(QueueDescriptor queue) {
    return QUEUE_BYTES + bytesOf(queue.onEnqueue()) + bytesOf(queue.onFailure());
  }

  private static long bytesOf(@Nullable QueueScript<?> script) {
    return script == null ? 0 : bytesOf(script.source());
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
        case Mutation.Put _, Mutation.Remove _, Mutation.RemoveQueue _ -> {}
      }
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
    boolean isRestricted = record.config().isRestricted();
    boolean hasSameRights =
        isRestricted ? !restricted.add(record.id()) : !restricted.remove(record.id());
    QueueDescriptor added = entry(record, isKnown && hasSameRights ? before : null);
    byName.put(record.name(), added);
    count(added, 1);
    count(before, -1);
  }

  private void remove(String name) {
    QueueDescriptor removed = byName.remove(name);
    if (removed != null) {
      names.remove(removed.id());
      restricted.remove(removed.id());
      count(removed, -1);
    }
  }

  private void count(@Nullable QueueDescriptor queue, int sign) {
    if (queue != null) {
      long change = sign * bytesOf(queue);
      bytes.addAndGet(change);
      bytesByClient.merge(
          queue.client(), change, (used, more) -> used + more == 0 ? null : used + more);
    }
  }

  private QueueDescriptor entry(CatalogueRecord record, @Nullable QueueDescriptor before) {
    HookCompiler permitted =
        record.config().isRestricted() ? compiler.restrictedTo(record.name()) : compiler;
    return new QueueDescriptor(
        record.name(),
        record.id(),
        record.config(),
        script(
            record.name(),
            record.config().onEnqueueScript(),
            before == null ? null : before.onEnqueue(),
            QueueScript::onEnqueue,
            permitted),
        script(
            record.name(),
            record.config().onFailureScript(),
            before == null ? null : before.onFailure(),
            QueueScript::onFailure,
            permitted));
  }

  /**
   * Keeps the existing script if the source is the same, else creates a new one. Does not compile
   * it.
   */
  private <H> @Nullable QueueScript<H> script(
      String queue,
      String source,
      @Nullable QueueScript<H> before,
      NewScript<H> newScript,
      HookCompiler permitted) {
    if (source.isEmpty()) {
      return null;
    }
    return before != null && before.source().equals(source)
        ? before
        : newScript.of(queue, source, permitted);
  }

  private interface NewScript<H> {

    QueueScript<H> of(String queue, String source, HookCompiler compiler);
  }
}
