package dev.vez.spring;

import java.util.concurrent.atomic.AtomicBoolean;
import org.slf4j.LoggerFactory;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.util.ClassUtils;

/** Detects the current thread's transaction. Works without spring-tx, which is optional. */
final class Transactions {

  private static final boolean IS_PRESENT =
      isPresent("org.springframework.transaction.TransactionManager");
  private static final boolean HAS_JDBC = isPresent("org.springframework.jdbc.core.JdbcTemplate");

  private Transactions() {}

  private static boolean isPresent(String className) {
    return ClassUtils.isPresent(className, Transactions.class.getClassLoader());
  }

  /** Throws an exception if a transaction could roll back without the template learning of it. */
  static void checkObservable() {
    if (HAS_JDBC
        && JdbcTransactions.open().size()
            > (TransactionSynchronizationManager.isActualTransactionActive() ? 1 : 0)) {
      throw new IllegalStateException(
          "Cannot wait for the commit, because transactions of several transaction managers are open,"
              + " or one without synchronization. Publish where only one synchronized transaction is"
              + " open, or use VezClient to publish at once");
    }
  }

  /** Returns the error for a call that needs a message which waits for the caller's own commit. */
  static IllegalStateException uncommitted() {
    return new IllegalStateException(
        "Cannot cancel or wait for a job in the transaction that has published it, because the broker"
            + " only gets it after the commit");
  }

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
