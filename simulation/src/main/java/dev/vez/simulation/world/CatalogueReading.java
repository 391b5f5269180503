package dev.vez.simulation.world;

import dev.vez.domain.catalogue.Catalogue;
import dev.vez.domain.catalogue.CatalogueChange;
import dev.vez.domain.catalogue.SettingsTable;
import dev.vez.domain.command.ChangeSettings;
import dev.vez.domain.command.Command;
import dev.vez.domain.command.DeleteQueue;
import dev.vez.domain.command.SetConfig;
import dev.vez.domain.config.SettingsChange;
import dev.vez.domain.config.Target;
import dev.vez.domain.id.QueueId;
import dev.vez.domain.record.CatalogueRecord;
import dev.vez.domain.record.Mutation;
import dev.vez.domain.record.RecordKey;
import dev.vez.domain.record.SettingsRecord;
import dev.vez.ports.storage.RecordImage;
import dev.vez.simulation.audit.Event.Misstep;
import dev.vez.simulation.audit.RunFacts;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Derives from the log which changes of queues and limits must follow from its commands. Runs never
 * reach the limits of the configuration, so no command is rejected for that reason.
 */
final class CatalogueReading {

  /** A command, and the changes that must follow from it. */
  record Executed(Command command, List<CatalogueChange> changes) {}

  private final Map<String, QueueId> queues = new HashMap<>();
  private final SettingsTable settings = new SettingsTable();
  private final LayerRules layers;

  /** Starts from the contents of a store. */
  CatalogueReading(RecordImage image) {
    layers = new LayerRules(image);
    image.all(RecordKey.Type.CATALOGUE).forEach(each -> put(queues, (CatalogueRecord) each));
    image.all(RecordKey.Type.SETTINGS).forEach(each -> settings.put((SettingsRecord) each));
  }

  /**
   * Evaluates the commands of the next entry. Only the IDs of new queues come from its mutations.
   */
  List<Executed> read(List<Command> commands, List<Mutation> mutations) {
    Map<String, QueueId> created = new HashMap<>();
    for (Mutation mutation : mutations) {
      if (mutation instanceof Mutation.Put(CatalogueRecord queue, _)) {
        put(created, queue);
      }
    }
    return commands.stream()
        .map(
            command ->
                new Executed(
                    command,
                    isForOtherGroup(command, mutations) ? List.of() : changes(command, created)))
        .toList();
  }

  /**
   * A few names change their Raft group during a run. The mutations show whether this group has
   * accepted their settings, and {@link GroupLedger} checks that it was right to.
   */
  private static boolean isForOtherGroup(Command command, List<Mutation> mutations) {
    return command instanceof ChangeSettings(var change, _)
        && RunFacts.isTemporary(change.target().queue())
        && !leavesSettings(change.target(), mutations);
  }

  private static boolean leavesSettings(Target target, List<Mutation> mutations) {
    RecordKey key = new RecordKey.OfSettings(target);
    boolean isStored = false;
    for (Mutation each : mutations) {
      if (each instanceof Mutation.Put(var record, _) && record.key().equals(key)) {
        isStored = true;
      } else if (each instanceof Mutation.Remove(var removed) && removed.equals(key)) {
        isStored = false;
      }
    }
    return isStored;
  }

  /** Returns the settings that are wrong after the entry that was read last. */
  List<Misstep> check(long index, List<Mutation> mutations) {
    return layers.check(index, mutations, queues);
  }

  private List<CatalogueChange> changes(Command command, Map<String, QueueId> created) {
    List<CatalogueChange> changes = new ArrayList<>();
    switch (command) {
      case SetConfig set -> CatalogueChange.SetGroupSetting.of(set).ifPresent(changes::add);
      case ChangeSettings(var change, _) -> changes.addAll(change(change, created));
      case DeleteQueue delete -> {
        for (String name : withDeadLetters(delete.name())) {
          QueueId id = queues.remove(name);
          if (id != null) {
            layers.deleted(name);
            settings.withTenants(name).forEach(each -> settings.put(each.afterDeletion()));
            changes.add(new CatalogueChange.DeleteQueue(id));
          }
        }
      }
      default -> {}
    }
    return changes;
  }

  private List<CatalogueChange> change(SettingsChange change, Map<String, QueueId> created) {
    String queue = change.target().queue();
    boolean exists = queues.containsKey(queue);
    if (exists ? change.mode() == SettingsChange.Mode.CREATE : change.requiresQueue()) {
      return List.of();
    }
    layers.changed(change);
    List<CatalogueChange> changes =
        new ArrayList<>(settings.apply(change, queues.getOrDefault(queue, QueueId.NONE)));
    for (String name :
        change.createsQueue() && !exists ? withDeadLetters(queue) : List.<String>of()) {
      QueueId id = created.get(name);
      if (id != null && queues.putIfAbsent(name, id) == null) {
        changes.addAll(settings.ofNewQueue(name, id));
      }
    }
    return changes;
  }

  private static List<String> withDeadLetters(String queue) {
    return List.of(queue, queue + Catalogue.DEAD_LETTER_SUFFIX);
  }

  private static void put(Map<String, QueueId> ids, CatalogueRecord queue) {
    ids.put(queue.name(), queue.id());
  }
}
