package dev.vez.spring;

import dev.vez.client.OutboxRow;
import dev.vez.client.Published;
import dev.vez.client.VezException;
import dev.vez.protos.vez.v1.NewMessage;
import io.grpc.Status;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;
import org.springframework.jdbc.BadSqlGrammarException;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.TransactionAwareDataSourceProxy;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/**
 * Inserts rows into {@code vez_outbox}, in the current transaction if there is one, and waits until
 * the relay has published them.
 */
final class Outbox {

  // Each condition matches a partial index.
  private static final String WAITING = "error IS NULL OR retry_at IS NOT NULL";
  private static final String REJECTED = "error IS NOT NULL AND retry_at IS NULL";

  private static final long POLL_NANOS_MIN = TimeUnit.MILLISECONDS.toNanos(10);
  private static final long POLL_NANOS_MAX = TimeUnit.MILLISECONDS.toNanos(200);

  private record Row(long id, @Nullable String error) {}

  private final DataSource dataSource;
  private final JdbcTemplate jdbc;

  Outbox(DataSource source) {
    // Transaction managers also bind their connections to the target.
    this.dataSource =
        source instanceof TransactionAwareDataSourceProxy proxy
            ? Objects.requireNonNull(proxy.getTargetDataSource())
            : source;
    this.jdbc = new JdbcTemplate(dataSource);
  }

  /** Waits for the rows that have the handle's key now. The relay publishes them in order. */
  void awaitRelay(Published handle, Duration timeout) {
    long deadline = System.nanoTime() + timeout.toNanos();
    Row row = find(handle, WAITING, Long.MAX_VALUE);
    if (row != null && isUncommitted(handle)) {
      throw Transactions.uncommitted();
    }
    for (long pause = POLL_NANOS_MIN; row != null; pause = Math.min(2 * pause, POLL_NANOS_MAX)) {
      long left = deadline - System.nanoTime();
      if (left <= 0) {
        throw failure(
            Status.DEADLINE_EXCEEDED,
            "Row %d of vez_outbox was not published within %d ms. %s"
                .formatted(
                    row.id(),
                    timeout.toMillis(),
                    row.error() == null
                        ? "Check that vez relay is running"
                        : "Its last attempt failed: " + row.error()));
      }
      try {
        TimeUnit.NANOSECONDS.sleep(Math.min(pause, left));
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
        throw failure(Status.CANCELLED, "Interrupted while waiting for vez relay");
      }
      row = find(handle, WAITING, row.id());
    }
  }

  void checkNotRejected(Published handle) {
    Row row = find(handle, REJECTED, Long.MAX_VALUE);
    if (row != null) {
      throw failure(
          Status.FAILED_PRECONDITION,
          "The broker rejected row %d of vez_outbox. Repair or delete it: %s"
              .formatted(row.id(), row.error()));
    }
  }

  /** Returns the newest row with the key, which is only stored in the encoded options. */
  private @Nullable Row find(Published handle, String condition, long idMax) {
    List<Row> rows =
        jdbc.query(
            """
            SELECT id, error FROM vez_outbox
            WHERE queue = ? AND tenant = ? AND position(? IN options) > 0 AND id <= ? AND (%s)
            ORDER BY id DESC LIMIT 1
            """
                .formatted(condition),
            (result, index) -> new Row(result.getLong("id"), result.getString("error")),
            handle.queue(),
            handle.tenant(),
            NewMessage.newBuilder().setUniqueKey(handle.uniqueKey()).build().toByteArray(),
            idMax);
    return rows.isEmpty() ? null : rows.get(0);
  }

  private static boolean isUncommitted(Published handle) {
    return Transactions.isOpen()
        && TransactionSynchronizationManager.getSynchronizations().stream()
            .anyMatch(each -> each instanceof LateCommit insert && insert.handles.contains(handle));
  }

  private static VezException failure(Status status, String text) {
    return VezException.of(status.withDescription(text).asRuntimeException());
  }

  void insert(List<OutboxRow> rows, List<Published> handles) {
    if (Transactions.isOpen() && !JdbcTransactions.isOpen(dataSource)) {
      throw new IllegalStateException(
          "The outbox cannot join the current transaction. Publish in a JDBC or JPA transaction of"
              + " the primary DataSource, or outside of any transaction");
    }
    try {
      jdbc.execute((Connection connection) -> insert(connection, rows, handles));
    } catch (BadSqlGrammarException e) {
      throw new IllegalStateException(
          "Cannot insert into vez_outbox. Create the table with the output of 'vez relay --print-schema'",
          e);
    }
  }

  private int[] insert(Connection connection, List<OutboxRow> rows, List<Published> handles)
      throws SQLException {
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
        TransactionSynchronizationManager.registerSynchronization(new LateCommit(handles));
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

    private final List<Published> handles;
    private boolean isLate = true;

    LateCommit(List<Published> handles) {
      this.handles = handles;
    }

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
