package dev.vez.domain.command;

import dev.vez.domain.id.QueueId;
import dev.vez.domain.message.NewMessage;
import dev.vez.domain.message.UniqueKeyClaim;
import java.util.List;

/**
 * Replaces the declared schedules of a queue, completely or not at all. Idempotent.
 *
 * @param schedules at most {@link #SCHEDULES_MAX} schedules, with distinct unique keys
 * @param tenantBytesMax as in {@link PublishMessages}
 */
public record DeclareSchedules(QueueId queue, List<NewMessage> schedules, long tenantBytesMax)
    implements MessageCommand {

  /** Maximum number of declared schedules in a queue. */
  public static final int SCHEDULES_MAX = 1_000;

  public DeclareSchedules {
    schedules = List.copyOf(schedules);
  }

  /** The possible outcomes. */
  public sealed interface Outcome extends CommandOutcome
      permits Declared, Conflict, TooManyTenants, CommandOutcome.QueueNotFound {}

  /**
   * The queue has the declared schedules.
   *
   * @param changed number of schedules that were created or changed
   * @param removed number of schedules that have ended
   */
  public record Declared(int changed, int removed) implements Outcome {}

  /** Rejected: a job or a batch holds one of the keys. */
  public record Conflict(UniqueKeyClaim claim) implements Outcome {}

  /** Rejected: there is no memory for the new tenants. */
  public record TooManyTenants() implements Outcome {}
}
