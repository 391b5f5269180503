package dev.vez.simulation.world;

import dev.vez.simulation.audit.Event;

/** Records events at the virtual time at which they happen. */
@FunctionalInterface
public interface History {

  /** Adds an event of the Raft group with this number. Events of whole nodes have the number 0. */
  void add(int group, Event event);
}
