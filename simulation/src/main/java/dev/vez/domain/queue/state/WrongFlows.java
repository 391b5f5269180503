package dev.vez.domain.queue.state;

import dev.vez.domain.id.MessagePosition;
import java.lang.reflect.Field;
import java.util.List;
import java.util.TreeMap;

/**
 * Changes that a flow does not allow, for mutants. This class is in the package of flows to access
 * its package-private members.
 */
public final class WrongFlows {

  private WrongFlows() {}

  /** Returns all flows of a queue, ordered by key. */
  public static List<Flow> byTenant(MessageQueue queue) {
    return List.copyOf(new TreeMap<>(queue.flows).values());
  }

  public static MessagePosition nextPosition(Flow flow) {
    return flow.queue.group.entry.nextPosition();
  }

  public static void moveToEnd(Flow flow) {
    flow.activate();
  }

  public static void endPause(Flow flow) {
    overwrite(flow, flow.limits, "pausedUntilMicros", 0L);
    flow.unpark();
  }

  /** Assigns a private field of a part of a flow. */
  public static void overwrite(Flow flow, Object part, String name, Object value) {
    try {
      Field field = part.getClass().getDeclaredField(name);
      field.setAccessible(true);
      field.set(part, value);
    } catch (ReflectiveOperationException renamed) {
      throw new LinkageError("Expected a field " + name + " in " + part.getClass(), renamed);
    }
    flow.markDirty();
  }
}
