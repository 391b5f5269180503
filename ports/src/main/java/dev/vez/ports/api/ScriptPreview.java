package dev.vez.ports.api;

import dev.vez.domain.id.MessageId;
import dev.vez.ports.hooks.EnqueueHookOutput;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * What a script would decide about a message that is in the queue.
 *
 * @param present the message's current tenant, weight and limits
 * @param next the values that it would get, null if the script fails
 * @param error why the script fails, without any content of the message; empty if it does not
 */
public record ScriptPreview(
    MessageId message, EnqueueHookOutput present, @Nullable EnqueueHookOutput next, String error) {

  /** Maximum number of messages in a preview. */
  public static final int MESSAGES_MAX = 100;

  /**
   * Previews of some messages of a queue.
   *
   * @param previews of the first pending messages of each tenant
   * @param depth number of all messages in the queue, in any state
   */
  public record Sample(List<ScriptPreview> previews, long depth) {

    public Sample {
      previews = List.copyOf(previews);
    }
  }
}
