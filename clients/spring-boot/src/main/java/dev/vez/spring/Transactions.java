package dev.vez.spring;

import java.util.concurrent.atomic.AtomicBoolean;
import org.slf4j.LoggerFactory;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.util.ClassUtils;

/** Detects the current thread's transaction. Works without spring-tx, which is optional. */
final class Transactions {

  private static final boolean IS_PRESENT =
      ClassUtils.isPresent(
          "org.springframework.transaction.TransactionManager",
          Transactions.class.getClassLoader());

  private Transactions() {}

  /**
   * Returns whether a transaction can still take callbacks. False in an after-commit event
   * listener.
   */
  static boolean isOpen() {
    return IS_PRESENT
        && TransactionSynchronizationManager.isActualTransactionActive()
        && TransactionSynchronizationManager.isSynchronizationActive();
  }

  /** Returns a check that warns the first time that the client publishes within a transaction. */
  static Runnable warningOnce() {
    AtomicBoolean hasWarned = new AtomicBoolean();
    return () -> {
      if (!hasWarned.get()
          && isOpen()
          && !AfterCommit.hasCommitted()
          && !hasWarned.getAndSet(true)) {
        LoggerFactory.getLogger(VezTemplate.class)
            .warn(
                "VezClient published within a transaction, so the job may run before the commit or after a rollback."
                    + " Publish with VezTemplate, and start batches from a job");
      }
    };
  }
}
