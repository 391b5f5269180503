package dev.vez.spring;

import dev.vez.client.Message;
import dev.vez.client.PreparedMessage;
import dev.vez.client.Published;
import dev.vez.client.VezClient;
import java.util.ArrayList;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.stream.Stream;
import org.slf4j.LoggerFactory;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/**
 * The messages that wait for one transaction. Spring suspends this callback together with its
 * transaction.
 */
final class AfterCommit implements TransactionSynchronization {

  private static final int MESSAGES_MAX = 100_000;

  private final VezClient client;
  private final List<PreparedMessage> messages = new ArrayList<>();

  /**
   * The number of messages at each savepoint. Savepoints that are older than this object had none.
   */
  private final IdentityHashMap<Object, Integer> savepoints = new IdentityHashMap<>();

  private boolean isCommitted;

  private AfterCommit(VezClient client) {
    this.client = client;
  }

  /** Returns the callback of the open transaction, and registers it if necessary. */
  static AfterCommit of(VezClient client) {
    AfterCommit callback =
        registered()
            .filter(each -> each.client.equals(client))
            .findAny()
            .orElseGet(() -> new AfterCommit(client));
    TransactionSynchronizationManager.registerSynchronization(callback); // Idempotent.
    return callback;
  }

  static boolean hasCommitted() {
    return registered().anyMatch(each -> each.isCommitted);
  }

  /** Whether the message with this handle waits for the open transaction. */
  static boolean holds(Published handle) {
    return registered()
        .flatMap(each -> each.messages.stream())
        .anyMatch(each -> each.handle().equals(handle));
  }

  private static Stream<AfterCommit> registered() {
    return TransactionSynchronizationManager.getSynchronizations().stream()
        .filter(AfterCommit.class::isInstance)
        .map(AfterCommit.class::cast);
  }

  void add(List<PreparedMessage> more) {
    if (messages.size() + more.size() > MESSAGES_MAX) {
      throw new IllegalStateException(
          "A transaction can publish at most %d messages. Split it, or set vez.outbox=true"
              .formatted(MESSAGES_MAX));
    }
    messages.addAll(more);
  }

  @Override
  public void savepoint(Object savepoint) {
    savepoints.put(savepoint, messages.size());
  }

  @Override
  public void savepointRollback(Object savepoint) {
    messages.subList(savepoints.getOrDefault(savepoint, 0), messages.size()).clear();
  }

  @Override
  public void afterCommit() {
    isCommitted = true;
    List<Message> all = messages.stream().map(PreparedMessage::message).toList();
    messages.clear();
    client.publishAll(all);
  }

  /**
   * Messages remain after a commit if another callback has added them, or has thrown before this
   * one ran.
   */
  @Override
  public void afterCompletion(int status) {
    if (messages.isEmpty()) {
      return;
    }
    if (status == STATUS_COMMITTED) {
      afterCommit();
    } else if (status == STATUS_UNKNOWN) {
      LoggerFactory.getLogger(VezTemplate.class)
          .error(
              "Discarded {} messages because their transaction's outcome is unknown. To prevent this, set vez.outbox=true",
              messages.size());
    }
  }
}
