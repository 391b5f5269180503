package dev.vez.simulation.world;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import dev.vez.domain.codec.RecordCodec;
import dev.vez.domain.command.ChangeSettings;
import dev.vez.domain.command.Command;
import dev.vez.domain.command.PauseDeliveries;
import dev.vez.domain.command.PublishMessages;
import dev.vez.domain.message.NewMessage;
import dev.vez.domain.record.ErasureProgress;
import dev.vez.domain.record.GroupRecord;
import dev.vez.domain.record.Mutation;
import dev.vez.domain.record.StateRecord;
import dev.vez.ports.delivery.MessageContent;
import dev.vez.ports.storage.RecordImage;
import dev.vez.ports.storage.StoreWrite;
import dev.vez.simulation.audit.Event.Misstep;
import dev.vez.simulation.audit.Invariant;
import dev.vez.simulation.audit.RunFacts;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Checks that no record names a tenant when its erasure ends. Hides these tenants from the other
 * rules, which therefore make no exception for erasures: they report any harm to another tenant.
 */
final class ErasureRules {

  private final RecordCodec codec = new RecordCodec();

  /** Log index of the last command that may have created records of each leaving tenant. */
  private final Map<String, Long> lastUses = new HashMap<>();

  /** Saves the work of searching records in runs without erasures. */
  private boolean hasLeaving;

  private @Nullable ErasureProgress running;

  /** Starts from the contents of a store, and returns what the other rules may see of them. */
  RecordImage reopened(RecordImage image) {
    running = null;
    List<Mutation> visible = new ArrayList<>();
    for (StateRecord record : image.all()) {
      if (record instanceof GroupRecord group) {
        running = group.erasure();
      }
      if (isLeaving(record)) {
        hasLeaving = true;
      } else {
        visible.add(new Mutation.Put(record));
      }
    }
    if (!hasLeaving || visible.isEmpty()) {
      return image;
    }
    RecordImage rest = new RecordImage();
    rest.apply(new StoreWrite(image.position(), visible));
    return rest;
  }

  /** Notes which leaving tenants the commands of an entry use, and returns the other commands. */
  List<Command> withoutLeaving(long index, List<Command> commands) {
    List<Command> visible = new ArrayList<>();
    for (Command command : commands) {
      switch (command) {
        case PublishMessages publish -> {
          List<NewMessage> others = new ArrayList<>(publish.messages());
          boolean isChanged =
              others.removeIf(
                  it -> noteUse(new MessageContent(it.payload()).requestedTenant(), index));
          visible.add(isChanged ? publish.with(others) : publish);
        }
        case PauseDeliveries pause when noteUse(pause.tenant(), index) -> {}
        case ChangeSettings(var change, _) when noteUse(change.target().key(), index) -> {}
        default -> visible.add(command);
      }
    }
    return visible;
  }

  /** Returns the write without the records of leaving tenants. */
  StoreWrite withoutLeaving(StoreWrite write) {
    return hasLeaving
        ? new StoreWrite(
            write.position(), write.mutations().stream().filter(it -> !isLeaving(it)).toList())
        : write;
  }

  /** Scans the whole store if the entry has ended an erasure. */
  List<Misstep> check(StoreWrite write, Supplier<RecordImage> store) {
    ErasureProgress earlier = running;
    for (Mutation mutation : write.mutations()) {
      if (mutation instanceof Mutation.Put(GroupRecord group, _)) {
        running = group.erasure();
      }
    }
    if (earlier == null
        || running != null
        || lastUses.getOrDefault(earlier.tenant(), Long.MAX_VALUE) >= earlier.id().index()) {
      return List.of();
    }
    return store.get().all().stream()
        .filter(record -> textOf(record).contains(earlier.tenant()))
        .map(
            record ->
                new Misstep(
                    write.position().index(),
                    Invariant.ERASURE_COMPLETE,
                    "the erasure of " + earlier.tenant() + " has left " + record))
        .toList();
  }

  private boolean noteUse(String tenant, long index) {
    boolean isLeaving = tenant.startsWith(RunFacts.LEAVING);
    if (isLeaving) {
      hasLeaving = true;
      lastUses.put(tenant, index);
    }
    return isLeaving;
  }

  private boolean isLeaving(Mutation mutation) {
    return switch (mutation) {
      case Mutation.Put(var record, _) -> isLeaving(record);
      case Mutation.Remove(var key) -> key.toString().contains(RunFacts.LEAVING);
      case Mutation.RemoveQueue _ -> false;
    };
  }

  private boolean isLeaving(StateRecord record) {
    return !(record instanceof GroupRecord) && textOf(record).contains(RunFacts.LEAVING);
  }

  private String textOf(StateRecord record) {
    return record.key() + new String(codec.encode(record).toByteArray(), ISO_8859_1);
  }
}
