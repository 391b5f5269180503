package dev.vez.domain.queue.flow;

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
    overwrite(flow, "pausedUntilMicros", 0L);
    flow.release();
  }

  /** Assigns a private field. */
  public static void overwrite(Flow flow, String name, Object value) {
    try {
      Field field = Flow.class.getDeclaredField(name);
      field.setAccessible(true);
      field.set(flow, value);
    } catch (ReflectiveOperationException renamed) {
      throw new LinkageError("Expected a field " + name + " in Flow", renamed);
    }
    flow.markDirty();
  }
}
