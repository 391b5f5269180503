package dev.vez.domain.command;

import dev.vez.domain.message.BatchRef;

/**
 * Closes a batch, so that producers can add no more members.
 *
 * @param isCancelled whether the batch is cancelled too, because its producer has failed. That
 *     always succeeds
 */
public record CloseBatch(BatchRef batch, boolean isCancelled) implements MessageCommand {

  /** How long a repeated close succeeds, in milliseconds, even if the follow-up has run. */
  public static final long RETRY_WINDOW_MILLIS = 3_600_000;

  /** The possible outcomes. */
  public sealed interface Outcome extends CommandOutcome {}

  /** This command or an earlier one has closed the batch. */
  public record Closed() implements Outcome {}

  /** The batch has timed out, or was cancelled or purged, before it was closed. */
  public record Aborted() implements Outcome {}
}
