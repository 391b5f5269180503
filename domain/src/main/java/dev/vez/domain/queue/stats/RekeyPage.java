package dev.vez.domain.queue.stats;

import dev.vez.domain.id.SweepId;
import dev.vez.domain.message.MessageCursor;
import java.util.List;

/**
 * The next messages on which a rekey must run the script.
 *
 * @param catalogueIndex log index of the last entry that changed the catalogue; a node must know
 *     this change before it runs the script, which may be new
 * @param sweep the rekey
 * @param messages first the unkeyed messages, then the pending ones
 * @param from where the pending messages begin
 * @param next where the rekey continues afterwards
 * @param isLast whether there are no more pending messages to examine
 */
public record RekeyPage(
    long catalogueIndex,
    SweepId sweep,
    List<MessageView> messages,
    MessageCursor from,
    MessageCursor next,
    boolean isLast) {

  public RekeyPage {
    messages = List.copyOf(messages);
  }
}
