package dev.vez.domain.queue;

import dev.vez.domain.catalogue.CatalogueChange;
import dev.vez.domain.command.Command;
import dev.vez.domain.command.CommandOutcome;
import dev.vez.domain.command.Tick;
import dev.vez.domain.queue.state.MessageCache;
import dev.vez.domain.record.StateReader;
import dev.vez.domain.statemachine.MachineVersion;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;

/**
 * Commands with which tests change queues and limits directly, by the IDs that they choose. In the
 * broker, only the catalogue does that. Such a command looks like a {@link Tick}. Only state
 * machines that were created by this class know what it means.
 */
public final class DirectChange {

  private static final Map<Command, List<CatalogueChange>> CHANGES =
      Collections.synchronizedMap(new IdentityHashMap<>());

  private DirectChange() {}

  /** Returns a command that makes these changes. */
  public static Command of(CatalogueChange... changes) {
    Command command = new Tick();
    CHANGES.put(command, List.of(changes));
    return command;
  }

  /** Whether a command deletes a queue. */
  static boolean isDeletion(Command command) {
    return CHANGES.getOrDefault(command, List.of()).stream()
        .anyMatch(CatalogueChange.DeleteQueue.class::isInstance);
  }

  /** Restores a state machine that knows these commands. It caches 128 messages per flow. */
  public static QueueStateMachine recover(StateReader reader, long cacheBytes) {
    return recover(reader, new MessageCache.Limits(cacheBytes, 128, 64, 0));
  }

  /** As above, with limits for the message caches. */
  public static QueueStateMachine recover(StateReader reader, MessageCache.Limits limits) {
    return new Machine(new QueueStateMachineParts(reader, limits, MachineVersion.NEWEST));
  }

  private static final class Machine extends QueueStateMachine {

    Machine(QueueStateMachineParts parts) {
      super(parts, MachineVersion.NEWEST);
    }

    @Override
    CommandOutcome run(Command command) {
      CHANGES.getOrDefault(command, List.of()).forEach(parts::apply);
      return super.run(command);
    }
  }
}
