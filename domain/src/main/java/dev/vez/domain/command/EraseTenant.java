package dev.vez.domain.command;

import dev.vez.domain.id.SweepId;

/**
 * Removes a tenant's settings, and starts to remove its other records from all queues of the group.
 * Later entries continue in bounded steps. Joins an erasure of the same tenant that is in progress.
 */
public record EraseTenant(String tenant) implements CatalogueCommand {

  /** The possible outcomes. */
  public sealed interface Outcome extends CommandOutcome {}

  /** The erasure is in progress. */
  public record Started(SweepId id) implements Outcome {}

  /** Rejected: another tenant is being erased. */
  public record AlreadyRunning() implements Outcome {}
}
