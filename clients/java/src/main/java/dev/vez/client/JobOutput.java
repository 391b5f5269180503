package dev.vez.client;

import com.google.protobuf.ByteString;
import dev.vez.protos.vez.v1.Done;
import dev.vez.protos.vez.v1.NewMessage;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** What a job's ack carries: its result, and the messages to publish. Thread-safe. */
final class JobOutput {

  /** A message for the ack, as the program has passed it and as it is sent. */
  record Added(Message message, NewMessage encoded) {}

  private static final int MESSAGES_MAX = 1_024;
  private static final int RESULT_BYTES_MAX = 65_536;

  private final boolean keepsResult;
  private final JsonCodec codec;

  // Guarded by this object.
  private final List<Added> messages = new ArrayList<>();
  private @Nullable Object result;
  private boolean hasEnded;

  JobOutput(boolean keepsResult, JsonCodec codec) {
    this.keepsResult = keepsResult;
    this.codec = codec;
  }

  /** Adds all messages or none. */
  synchronized void add(List<Added> added) {
    if (hasEnded) {
      throw new IllegalStateException(
          "The message was not published because the handler has ended");
    }
    if (messages.size() + added.size() > MESSAGES_MAX) {
      throw new Permanent(
          ("A job can publish at most %d messages. Split the work into pages: let each job publish"
                  + " one page, and chain the job for the next page")
              .formatted(MESSAGES_MAX));
    }
    messages.addAll(added);
  }

  synchronized List<Added> messages() {
    return List.copyOf(messages);
  }

  synchronized @Nullable Object result() {
    return result;
  }

  synchronized void result(@Nullable Object value) {
    result = value;
  }

  synchronized void end() {
    hasEnded = true;
  }

  /**
   * Returns the messages and the result for the ack; null if there are none.
   *
   * @throws Permanent if the result cannot be stored, because a retry would only repeat the work
   */
  synchronized @Nullable Done done() {
    end();
    Object kept = keepsResult ? result : null;
    if (kept == null && messages.isEmpty()) {
      return null;
    }
    Done.Builder done = Done.newBuilder();
    try {
      done.setResult(
          kept == null
              ? ByteString.EMPTY
              : Payloads.encode("result", kept, codec, RESULT_BYTES_MAX));
    } catch (IllegalArgumentException e) {
      throw new Permanent("cannot store the handler's result: " + e.getMessage(), e);
    }
    String queue = null;
    for (Added each : messages) {
      if (!each.message().queue().equals(queue)) {
        queue = each.message().queue();
        done.addPublishBuilder().setQueue(queue);
      }
      done.getPublishBuilder(done.getPublishCount() - 1).addMessages(each.encoded());
    }
    return done.build();
  }
}
