package dev.vez.spring;

import java.util.List;
import javax.sql.DataSource;
import org.springframework.jdbc.datasource.ConnectionHolder;
import org.springframework.jdbc.datasource.DataSourceTransactionManager;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/**
 * Finds this thread's JDBC and JPA transactions. Spring offers callbacks only for the innermost
 * transaction, but other transaction managers may still have outer transactions open.
 */
final class JdbcTransactions {

  private JdbcTransactions() {}

  /** Returns the data sources on which a transaction manager has begun a transaction. */
  static List<DataSource> open() {
    return TransactionSynchronizationManager.getResourceMap().keySet().stream()
        .filter(DataSource.class::isInstance)
        .map(DataSource.class::cast)
        .filter(JdbcTransactions::isOpen)
        .toList();
  }

  /**
   * A query also binds its connection to another data source's transaction, which never commits it.
   * JPA's manager binds a connection without marking it as synchronized or active.
   */
  static boolean isOpen(DataSource source) {
    return TransactionSynchronizationManager.getResource(source) instanceof ConnectionHolder holder
        && (!holder.isSynchronizedWithTransaction() || new Probe(source).isActive());
  }

  /** Only a transaction manager may ask whether a connection's transaction is active. */
  private static final class Probe extends DataSourceTransactionManager {

    private static final long serialVersionUID = 1L;

    Probe(DataSource source) {
      super(source);
    }

    boolean isActive() {
      return isExistingTransaction(doGetTransaction());
    }
  }
}
