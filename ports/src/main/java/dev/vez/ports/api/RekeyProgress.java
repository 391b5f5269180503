package dev.vez.ports.api;

import dev.vez.domain.id.MessageId;
import java.util.List;

/**
 * Progress or result of a rekey.
 *
 * @param id identifies the rekey, empty if the queue never had one
 * @param changed number of messages that have new tenants, weights or shared limits so far
 * @param failed number of messages so far for which the script has failed, and which stay unchanged
 * @param isDone whether all pending messages have been examined
 * @param failures the first failures, as far as the current leader has seen them
 */
public record RekeyProgress(
    String id, long changed, long failed, boolean isDone, List<Failure> failures) {

  public RekeyProgress {
    failures = List.copyOf(failures);
  }

  /**
   * A message for which the script has failed.
   *
   * @param reason one line for the script's author, without any content of the message
   */
  public record Failure(MessageId message, String reason) {}
}
