package dev.vez.domain.command;

import dev.vez.domain.id.QueueId;
import dev.vez.domain.message.NewMessage;
import dev.vez.domain.message.UniqueKeyClaim;
import java.util.List;

/**
 * Replaces the declared schedules of a queue, completely or not at all, unless a newer declaration
 * is held. Idempotent.
 *
 * @param schedules at most {@link #SCHEDULES_MAX} schedules, with distinct unique keys; empty for
 *     {@link Mode#RENEW}
 * @param tenantBytesMax as in {@link PublishMessages}
 * @param hash identifies the declaration by its content; not 0
 */
public record DeclareSchedules(
    QueueId queue, List<NewMessage> schedules, long tenantBytesMax, long hash, Mode mode)
    implements MessageCommand {

  /** Maximum number of declared schedules in a queue. */
  public static final int SCHEDULES_MAX = 1_000;

  /** For how long a declaration is held after its last renewal, or after a leader change. */
  public static final long HOLD_MICROS = 120_000_000;

  public DeclareSchedules {
    schedules = List.copyOf(schedules);
  }

  /** What the command does if its declaration is not the current one. */
  public enum Mode {
    /** Only says whether it would apply. So most commands need not contain the schedules. */
    RENEW,
    /** Applies it, unless it is superseded. */
    DECLARE,
    /** Applies it, and makes it the newest. */
    FORCE
  }

  /** The possible outcomes. */
  public sealed interface Outcome extends CommandOutcome
      permits Declared, NotCurrent, Conflict, TooManyTenants, CommandOutcome.QueueNotFound {}

  /**
   * The declaration was applied, or was ignored because a newer one supersedes it.
   *
   * @param changed number of schedules that were created or changed
   * @param removed number of schedules that have ended
   * @param isSuperseded whether nothing has changed, because a newer declaration is held
   */
  public record Declared(int changed, int removed, boolean isSuperseded) implements Outcome {}

  /** Nothing was done: the declaration to renew would apply, but its schedules are needed. */
  public record NotCurrent() implements Outcome {}

  /** Rejected: a job or a batch holds one of the keys. */
  public record Conflict(UniqueKeyClaim claim, UniqueKeyClaim rejected) implements Outcome {}

  /** Rejected: there is no memory for the new tenants. */
  public record TooManyTenants() implements Outcome {}
}
