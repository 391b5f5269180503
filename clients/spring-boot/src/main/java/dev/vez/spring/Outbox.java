package dev.vez.spring;

import dev.vez.client.OutboxRow;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.Objects;
import javax.sql.DataSource;
import org.springframework.jdbc.BadSqlGrammarException;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/** Inserts rows into {@code vez_outbox}, in the current transaction if there is one. */
final class Outbox {

  private final JdbcTemplate jdbc;

  Outbox(DataSource dataSource) {
    this.jdbc = new JdbcTemplate(dataSource);
  }

  void insert(List<OutboxRow> rows) {
    try {
      jdbc.execute((Connection connection) -> insert(connection, rows));
    } catch (BadSqlGrammarException e) {
      throw new IllegalStateException(
          "Cannot insert into vez_outbox. Create the table with the output of 'vez relay --print-schema'",
          e);
    }
  }

  /** Whether a transaction manager with {@code SYNCHRONIZATION_NEVER} owns the connection. */
  private boolean isUnsynchronized() {
    return !TransactionSynchronizationManager.isSynchronizationActive()
        && !TransactionSynchronizationManager.isActualTransactionActive()
        && TransactionSynchronizationManager.hasResource(
            Objects.requireNonNull(jdbc.getDataSource()));
  }

  private int[] insert(Connection connection, List<OutboxRow> rows) throws SQLException {
    if (Transactions.isOpen() ? connection.getAutoCommit() : isUnsynchronized()) {
      throw new IllegalStateException(
          "The outbox cannot join the current transaction. Publish in an uncommitted, synchronized transaction of the primary DataSource");
    }
    try (var insert = connection.prepareStatement(OutboxRow.INSERT)) {
      for (OutboxRow row : rows) {
        insert.setString(1, row.queue());
        insert.setString(2, row.tenant());
        insert.setString(3, row.type());
        insert.setBytes(4, row.payload());
        insert.setBytes(5, row.options());
        insert.addBatch();
      }
      int[] counts = insert.executeBatch();
      if (Transactions.isOpen()) {
        TransactionSynchronizationManager.registerSynchronization(new LateCommit());
      } else if (!connection.getAutoCommit()) {
        connection.commit();
      }
      return counts;
    }
  }

  /**
   * Commits rows that an {@code afterCommit} callback has inserted, when Spring still reports an
   * open transaction.
   */
  private final class LateCommit implements TransactionSynchronization {

    private boolean isLate = true;

    @Override
    public void beforeCompletion() {
      isLate = false;
    }

    @Override
    public void afterCompletion(int status) {
      if (isLate && status == STATUS_COMMITTED) {
        jdbc.execute(
            (Connection connection) -> {
              connection.commit();
              return true;
            });
      }
    }
  }
}
