package dev.vez.client;

import dev.vez.protos.vez.v1.NewMessageOrBuilder;
import dev.vez.protos.vez.v1.PublishResult;
import java.util.List;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;

/**
 * The result of publishing a message, and its handle for {@link VezClient#lookup(Published)} and
 * {@link VezClient#cancel(Published)}. It means one job, and never a newer job with the same key.
 * For another process, store its queue, tenant and ID, and see {@link VezClient#lookupById}.
 *
 * @param id the ID of the message, a UUID
 * @param status what the publish did
 * @param queue the queue of the message
 * @param tenant the tenant with which the message was published; empty for none
 * @param uniqueKey empty if the message has none
 * @param hasHandle whether the job can be looked up and cancelled; see {@link Message#handle}
 */
public record Published(
    String id, Status status, String queue, String tenant, String uniqueKey, boolean hasHandle) {

  /** What a publish did. */
  public enum Status {
    /** The message was stored. */
    CREATED,
    /** Nothing was stored. The ID identifies the original message with this idempotency key. */
    DUPLICATE,
    /** Nothing was stored. The ID identifies the existing message with this unique key. */
    SKIPPED,
    /** The message has replaced the one that held the unique key. */
    REPLACED,
    /** The message waits for a commit or in an outbox, so the ID is empty. */
    PENDING
  }

  static Published of(PublishResult result, String queue, String tenant) {
    Status status =
        switch (result.getStatus()) {
          case PUBLISH_STATUS_CREATED -> Status.CREATED;
          case PUBLISH_STATUS_DUPLICATE -> Status.DUPLICATE;
          case PUBLISH_STATUS_SKIPPED -> Status.SKIPPED;
          case PUBLISH_STATUS_REPLACED -> Status.REPLACED;
          case PUBLISH_STATUS_UNSPECIFIED, UNRECOGNIZED ->
              throw VezException.invalidResponse("unknown result");
        };
    return new Published(
        result.getMessageId(), status, queue, tenant, result.getUniqueKey(), result.getHasHandle());
  }

  boolean isPending() {
    return status == Status.PENDING;
  }

  /** Whether the broker can find a message with these fields by its ID. */
  static boolean getsHandle(NewMessageOrBuilder message) {
    return message.getHandle() || message.getKeepMs() > 0 || !message.getUniqueKey().isEmpty();
  }

  /** Returns false if only its key can find the job, and throws if nothing can. */
  boolean isFoundById() {
    if (!hasHandle) {
      throw new IllegalArgumentException(
          "Cannot look up or cancel a message without a handle. Publish it with handle(true)");
    }
    return !id.isEmpty();
  }

  /** Waits for the answers in order, and throws the first failure. */
  static List<Published> awaitAll(List<CompletionStage<Published>> answers) {
    try {
      return answers.stream().map(each -> each.toCompletableFuture().join()).toList();
    } catch (CompletionException e) {
      throw e.getCause() instanceof RuntimeException cause ? cause : e;
    }
  }
}
