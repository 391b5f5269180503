package dev.vez.spring;

import dev.vez.client.Message;
import dev.vez.client.PreparedMessage;
import dev.vez.client.Published;
import dev.vez.client.Publisher;
import dev.vez.client.VezClient;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/**
 * Publishes messages after the current transaction has committed, and discards them after a
 * rollback. Without a transaction, it publishes at once. Thread-safe.
 *
 * <p>In a transaction, each method validates its messages and immediately returns their {@linkplain
 * Published.Status#PENDING pending} handles. If a message fails after the commit, the others are
 * still published, and the commit throws the {@link dev.vez.client.VezException}, although the data
 * is committed. More than 100,000 waiting messages cause an {@link IllegalStateException}.
 *
 * <p>With {@code vez.outbox=true}, every message is inserted into the table {@code vez_outbox}
 * instead, so that a crash cannot lose it. The client's {@code cancel} and a waiting {@code lookup}
 * then first wait until the relay has published the row.
 *
 * <p>Publishing throws an {@link IllegalStateException} while transactions of several data sources
 * are open, and with the outbox in any transaction of another data source.
 */
public final class VezTemplate implements Publisher {

  private final VezClient client;
  private final @Nullable Outbox outbox;

  VezTemplate(VezClient client, @Nullable Outbox outbox) {
    this.client = client;
    this.outbox = outbox;
    client.setPendingMessages(this::awaitPublish);
  }

  /**
   * Returns the client, for lookups, cancellations and batches. Its calls never wait for a commit.
   */
  public VezClient client() {
    return client;
  }

  /** In a transaction or with the outbox, the stage is already complete, with a pending handle. */
  @Override
  public CompletionStage<Published> send(Message message) {
    Transactions.checkObservable();
    return isImmediate()
        ? client.send(message)
        : CompletableFuture.completedStage(publishAll(List.of(message)).get(0));
  }

  @Override
  public List<Published> publishAll(List<Message> messages) {
    Transactions.checkObservable();
    if (isImmediate()) {
      return client.publishAll(messages);
    }
    List<PreparedMessage> prepared = messages.stream().map(client::prepare).toList();
    List<Published> handles = prepared.stream().map(PreparedMessage::handle).toList();
    if (outbox == null) {
      AfterCommit.of(client).add(prepared);
    } else {
      outbox.insert(
          prepared.stream().map(each -> client.outboxRow(each.message())).toList(), handles);
    }
    return handles;
  }

  private void awaitPublish(
      String queue, String tenant, String uniqueKey, boolean isHandle, Duration timeout) {
    Published handle = new Published("", Published.Status.PENDING, queue, tenant, uniqueKey, true);
    if (outbox != null) {
      outbox.awaitRelay(handle, timeout);
      if (isHandle) {
        outbox.checkNotRejected(handle);
      }
    } else if (Transactions.isOpen() && AfterCommit.holds(handle)) {
      throw Transactions.uncommitted();
    }
  }

  private boolean isImmediate() {
    return outbox == null && !Transactions.isOpen();
  }
}
