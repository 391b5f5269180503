package dev.vez.engine.delivery;

import dev.vez.domain.id.MessagePosition;
import dev.vez.domain.id.QueueId;
import dev.vez.domain.message.Bytes;
import dev.vez.domain.message.FailureHistory;
import dev.vez.domain.message.MessageMetadata;
import dev.vez.ports.delivery.MessageContent;
import dev.vez.ports.result.Rejection;
import dev.vez.ports.result.Result;
import dev.vez.ports.storage.StateStore;
import dev.vez.ports.storage.StoreException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Supplier;

/**
 * Reads messages from the store while this node leads the group. Afterwards, the store may be
 * closed or replaced at any moment, so reads find nothing. Thread-safe.
 */
final class StoredMessageReader {

  private final StateStore store;
  private final PayloadCache payloadCache;
  private final Executor deliveryThread;
  private volatile boolean isClosed;

  /**
   * @param deliveryThread an exception of a task there stops the group
   */
  StoredMessageReader(StateStore store, PayloadCache payloadCache, Executor deliveryThread) {
    this.store = store;
    this.payloadCache = payloadCache;
    this.deliveryThread = deliveryThread;
  }

  /** Called when this node loses leadership. */
  void close() {
    isClosed = true;
  }

  boolean isClosed() {
    return isClosed;
  }

  /** The payload of a message, empty if the message no longer exists. */
  Optional<Bytes> payload(QueueId queue, MessageMetadata message) {
    Bytes cached = payloadCache.find(message);
    return cached == null
        ? read(() -> store.readPayload(queue, message.published()))
        : Optional.of(cached);
  }

  /** Payloads of several messages, as {@link StateStore#readPayloads} returns them. */
  Map<MessagePosition, Bytes> payloads(
      QueueId queue, SortedSet<MessagePosition> published, long bytesMax) {
    return read(() -> Optional.of(store.readPayloads(queue, published, bytesMax))).orElse(Map.of());
  }

  /** The failed attempts of a message, empty if the message no longer exists. */
  Optional<FailureHistory> failures(QueueId queue, MessageMetadata message) {
    return message.failuresHash() == 0
        ? Optional.of(FailureHistory.NONE)
        : read(() -> store.readFailures(queue, message.published()));
  }

  private <T> Optional<T> read(Supplier<Optional<T>> reading) {
    try {
      return reading.get();
    } catch (StoreException failure) {
      if (isClosed) {
        return Optional.empty();
      }
      throw failure;
    }
  }

  /**
   * Reads messages in order, until all are read or the maximum size is reached. The last message
   * may exceed it. The result is empty for a message that no longer exists. Each message is read by
   * a task of its own on the delivery thread, so that deliveries continue in between.
   */
  CompletableFuture<Result<List<Optional<StoredMessage>>>> read(MessageSelection selection) {
    CompletableFuture<Result<List<Optional<StoredMessage>>>> answer = new CompletableFuture<>();
    readNext(selection, selection.bytesMax(), new ArrayList<>(selection.messages().size()), answer);
    return answer;
  }

  private void readNext(
      MessageSelection selection,
      long bytesLeft,
      List<Optional<StoredMessage>> read,
      CompletableFuture<Result<List<Optional<StoredMessage>>>> answer) {
    if (read.size() == selection.messages().size() || bytesLeft <= 0) {
      answer.complete(Result.accepted(read));
      return;
    }
    deliveryThread.execute(
        () -> {
          MessageMetadata message = selection.messages().get(read.size());
          boolean hasBeenRead = false;
          try {
            Optional<Bytes> payload = payload(selection.queue(), message);
            FailureHistory failures =
                selection.hasFailures()
                    ? failures(selection.queue(), message).orElse(FailureHistory.NONE)
                    : FailureHistory.NONE;
            read.add(
                payload.map(bytes -> message(bytes, message, failures, selection.hasBodies())));
            hasBeenRead = !isClosed;
          } finally {
            if (!hasBeenRead) {
              answer.complete(Result.rejected(new Rejection.LeaderUnknown()));
            }
          }
          if (hasBeenRead) {
            int bytes = read.getLast().map(StoredMessage::payloadBytes).orElse(0);
            readNext(selection, bytesLeft - bytes, read, answer);
          }
        });
  }

  private static StoredMessage message(
      Bytes payload, MessageMetadata message, FailureHistory failures, boolean hasBody) {
    MessageContent content = DeadLetterHeaders.withSource(new MessageContent(payload), message);
    return new StoredMessage(
        DeadLetterHeaders.with(hasBody ? content : content.withoutPayload(), failures),
        content.payload().size(),
        failures.attempts().isEmpty() ? null : failures.attempts().getLast());
  }
}
