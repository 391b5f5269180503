package dev.vez.domain.command;

import dev.vez.domain.id.QueueId;

/**
 * Replaces the pause of a tenant or lane, which need not exist yet.
 *
 * @param lane empty for the tenant as a whole
 * @param millis duration in log time, up to {@link NackVerdict.Retry#DELAY_MILLIS_MAX}; 0 to resume
 * @param tenantBytesMax as in {@link PublishMessages}, because a pause keeps its flow in memory
 */
public record PauseDeliveries(
    QueueId queue, String tenant, String lane, long millis, long tenantBytesMax)
    implements MessageCommand {

  /** The possible outcomes. */
  public sealed interface Outcome extends CommandOutcome
      permits Changed, TooManyTenants, CommandOutcome.QueueNotFound {}

  /** The pause has begun or ended. */
  public record Changed() implements Outcome {}

  /** The tenant has no flow, and the queue has no room for a new flow. */
  public record TooManyTenants() implements Outcome {}
}
