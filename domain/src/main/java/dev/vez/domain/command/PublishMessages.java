package dev.vez.domain.command;

import dev.vez.domain.id.MessageId;
import dev.vez.domain.id.QueueId;
import dev.vez.domain.message.BacklogPart;
import dev.vez.domain.message.NewMessage;
import dev.vez.domain.message.RetryKey;
import dev.vez.domain.message.UniqueKeyClaim;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Appends messages to the tails of their flows. A message is not stored if an earlier attempt was
 * accepted, if its idempotency key is a duplicate, if its batch is not open, if its unique key is
 * held and it does not replace the holder, if the backlog of its tenant is full, or if there is no
 * memory for another tenant.
 *
 * @param queue the queue
 * @param messages one or more, in order
 * @param tenantBytesMax memory for the tenants of the group, in bytes. Part of the command, because
 *     a state machine cannot read a node's configuration file.
 * @param retry identifies the messages if they are sent again; null for none
 * @param isBound whether the producer's API key is bound to a tenant, so that further limits apply
 */
public record PublishMessages(
    QueueId queue,
    List<NewMessage> messages,
    long tenantBytesMax,
    @Nullable RetryKey retry,
    boolean isBound)
    implements MessageCommand {

  /** No limit on the memory for tenants. */
  public static final long UNLIMITED = Long.MAX_VALUE;

  public PublishMessages {
    messages = List.copyOf(messages);
  }

  /** Creates the command of a producer that may name any tenant. */
  public PublishMessages(
      QueueId queue, List<NewMessage> messages, long tenantBytesMax, @Nullable RetryKey retry) {
    this(queue, messages, tenantBytesMax, retry, /* isBound= */ false);
  }

  /** Creates a command without a retry key. */
  public PublishMessages(QueueId queue, List<NewMessage> messages, long tenantBytesMax) {
    this(queue, messages, tenantBytesMax, null);
  }

  /** Creates a command without a limit on the memory for tenants. */
  public PublishMessages(QueueId queue, List<NewMessage> messages) {
    this(queue, messages, UNLIMITED);
  }

  /** Returns the same command with other messages. */
  public PublishMessages with(List<NewMessage> others) {
    return new PublishMessages(queue, others, tenantBytesMax, retry, isBound);
  }

  /** The outcome for one message. */
  public sealed interface MessageOutcome {

    /** The message is in the queue under its own ID. */
    record Accepted() implements MessageOutcome {
      public static final Accepted INSTANCE = new Accepted();
    }

    /**
     * The message is in the queue under its own ID, and has replaced the holder of its unique key.
     */
    record Replaced() implements MessageOutcome {}

    /** The message has changed the schedule that holds its unique key, which keeps its ID. */
    record Updated(MessageId schedule) implements MessageOutcome {}

    /** Another message holds the unique key, and stays. */
    record Skipped(MessageId holder) implements MessageOutcome {}

    /** Rejected: another message holds the unique key. */
    record Conflict(UniqueKeyClaim claim, UniqueKeyClaim rejected) implements MessageOutcome {}

    /** Whether the message was added to the queue. */
    static boolean isStored(MessageOutcome outcome) {
      return outcome instanceof Accepted
          || outcome instanceof Replaced
          || outcome instanceof Updated;
    }

    /**
     * Duplicate: the idempotency key was used before. Nothing was done.
     *
     * @param first the message that was accepted with this key
     * @param isUntracked whether the duplicate is tracked, but that message is not
     */
    record DuplicateKey(MessageId first, boolean isUntracked) implements MessageOutcome {}

    /**
     * An earlier attempt with the same retry key and position was accepted. Nothing was done.
     *
     * @param first the ID assigned by that attempt
     */
    record RetriedRequest(MessageId first) implements MessageOutcome {}

    /**
     * Rejected: the tenant has reached its backlog limit.
     *
     * @param max the limit of this part
     */
    record BacklogFull(long max, BacklogPart part) implements MessageOutcome {}

    /** Rejected: the tenant is new, and there is no memory for another tenant. */
    record TooManyTenants() implements MessageOutcome {}

    /** Rejected: its batch is closed, or the follow-up no longer waits. */
    record BatchClosed() implements MessageOutcome {}

    /** Rejected: it is a follow-up whose batch would be nested too deeply. */
    record TooDeep() implements MessageOutcome {}
  }

  /** The possible outcomes. */
  public sealed interface Outcome extends CommandOutcome
      permits Published, PerMessage, CommandOutcome.QueueNotFound {}

  /** All messages are in the queue under their own IDs. */
  public record Published() implements Outcome {}

  /**
   * At least one outcome is not {@link MessageOutcome.Accepted}.
   *
   * @param judgements one for each message, in order
   */
  public record PerMessage(List<MessageOutcome> judgements) implements Outcome {
    public PerMessage {
      judgements = List.copyOf(judgements);
    }

    /** Number of messages that were added to the queue. */
    public int accepted() {
      return (int) judgements.stream().filter(MessageOutcome::isStored).count();
    }
  }
}
