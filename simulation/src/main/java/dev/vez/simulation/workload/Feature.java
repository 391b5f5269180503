package dev.vez.simulation.workload;

import dev.vez.simulation.world.SeededRandom;
import java.util.EnumSet;
import java.util.Set;

/** A part of the workload that a run may use or leave out. Every seed can draw every feature. */
public enum Feature {

  /** Queues name a dead-letter queue, which several of them may share. */
  SHARED_DEAD_LETTERS,

  /** Acks publish messages, and messages belong to batches. */
  BATCHES,

  /** Producers publish recurring schedules. */
  SCHEDULES,

  /** Messages keep their outcome, which clients look up. */
  RESULTS,

  /** Messages name a lane, and lanes have limits. */
  LANES,

  /**
   * Shared limits are paused for too long, scripts choose no delay, and a bound API key names other
   * tenants and limits. One queue may belong to an admin of only some queues.
   */
  UNUSUAL_REQUESTS,

  /** Producers send messages again with the retry key of their request. */
  RETRY_KEYS,

  /** The queues are divided among several Raft groups, which are created, moved and deleted. */
  GROUPS,

  /**
   * Administrators retry jobs, pause tenants, repair batches and schedules, and declare schedules.
   */
  REPAIRS,

  /** Tenants that use all kinds of records are erased, next to a tenant that stays. */
  ERASURES,

  /** Schedules have jitter, which nodes must reject until all of them are upgraded. */
  JITTER,

  /** Workers decline jobs of a newer release, abandon jobs that hang, and are killed by jobs. */
  BAD_JOBS;

  private static final int PERCENT = 35;
  private static final int GROUPS_PERCENT = 55;

  /** Returns the features of a seed. Each is drawn independently of the others and of the run. */
  public static Set<Feature> of(long seed) {
    SeededRandom chance = new SeededRandom(~seed);
    Set<Feature> drawn = EnumSet.noneOf(Feature.class);
    for (Feature feature : values()) {
      if (chance.percent(feature == GROUPS ? GROUPS_PERCENT : PERCENT)) {
        drawn.add(feature);
      }
    }
    return drawn;
  }
}
