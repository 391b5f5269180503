package dev.vez.cli.relay;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import java.io.IOException;
import java.io.InputStream;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Types;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * A connection to the table {@code vez_outbox}, with all of the relay's SQL. No setting or lock may
 * outlive its transaction, because a connection pooler shares sessions. Not thread-safe.
 */
final class OutboxSql implements AutoCloseable {

  /**
   * The first pending row of a flow.
   *
   * @param isDue false while the row waits for its retry
   */
  record Head(Flow flow, long bytes, boolean isRetry, boolean isDue) {}

  /** How much of a flow to read. */
  record Share(Flow flow, int rows, long bytes) {}

  /**
   * Why a row was not published.
   *
   * @param retryMillis the delay before its retry; null if the row is rejected permanently
   */
  record RowError(long id, String text, @Nullable Long retryMillis) {}

  /** The age of the oldest pending row, or 0, and the number of rejected rows. */
  record Backlog(double oldestSeconds, long rejected) {}

  /** What encoding can add to the size of a row: tags, lengths and a generated unique key. */
  static final int ROW_OVERHEAD_BYTES = 192;

  private static final String PENDING = "(error IS NULL OR retry_at IS NOT NULL)";

  private static final String BYTES =
      """
      (octet_length(payload)::bigint + coalesce(octet_length(options), 0) + octet_length(queue)
        + octet_length(tenant) + octet_length(type) + octet_length(idempotency_key))
      """;

  /**
   * The idle timeout releases the lock of a relay that has vanished. Row security becomes an error,
   * because it could silently prevent a delete. The planner must use the indexes, whatever its
   * statistics say: the table can grow from no rows to a million in one commit.
   */
  private static final String BEGIN =
      """
      SET TRANSACTION ISOLATION LEVEL READ COMMITTED;
      SET LOCAL idle_in_transaction_session_timeout = '30s';
      SET LOCAL statement_timeout = '20s';
      SET LOCAL row_security = off;
      SET LOCAL enable_seqscan = off;
      SET LOCAL enable_bitmapscan = off;
      SET LOCAL enable_sort = off;
      SET LOCAL plan_cache_mode = force_generic_plan;
      SET LOCAL jit = off
      """;

  /** The form with two keys cannot collide with the single-key locks of an application. */
  private static final String LOCK =
      "SELECT pg_try_advisory_xact_lock('vez_outbox'::regclass::oid::int, 0)";

  /** A loose index scan: one lookup for each flow, however many rows it has. */
  private static final String HEADS =
      """
      WITH RECURSIVE head AS (
        (SELECT queue, tenant, retry_at, %2$s AS bytes FROM vez_outbox
          WHERE %1$s AND (queue, tenant) >= (?, ?) ORDER BY queue, tenant, id LIMIT 1)
        UNION ALL
        SELECT following.* FROM head, LATERAL (
          SELECT queue, tenant, retry_at, %2$s FROM vez_outbox
          WHERE %1$s AND (queue, tenant) > (head.queue, head.tenant)
          ORDER BY queue, tenant, id LIMIT 1) following)
      SELECT queue, tenant, bytes, retry_at IS NOT NULL AS is_retry,
        coalesce(retry_at <= now(), true) AS is_due
      FROM head LIMIT ?
      """
          .formatted(PENDING, BYTES);

  /**
   * With "=" instead of BETWEEN, the planner could scan the primary key, through the rows of all
   * tenants. If another transaction has locked a row, the columns of "content" are null.
   */
  private static final String ROWS =
      """
      SELECT share.queue, share.tenant, candidate.id, candidate.bytes, content.*
      FROM unnest(?::text[], ?::text[], ?::int[], ?::bigint[]) AS share (queue, tenant, count, bytes)
      JOIN LATERAL (
        SELECT id, %2$s AS bytes,
          sum(%2$s + %3$d) OVER (ORDER BY tenant, id ROWS UNBOUNDED PRECEDING) AS total
        FROM vez_outbox
        WHERE %1$s AND queue = share.queue AND tenant BETWEEN share.tenant AND share.tenant
        ORDER BY tenant, id LIMIT share.count) candidate ON candidate.total <= share.bytes
      LEFT JOIN LATERAL (
        SELECT left(idempotency_key, 1024) AS idempotency_key, left(type, 1024) AS type,
          1000 * (date_part('epoch', now()) - date_part('epoch', created_at)) AS age_ms,
          CASE WHEN candidate.bytes <= ? THEN payload END AS payload,
          CASE WHEN candidate.bytes <= ? THEN options END AS options
        FROM vez_outbox WHERE id = candidate.id FOR UPDATE SKIP LOCKED) content ON true
      """
          .formatted(PENDING, BYTES, ROW_OVERHEAD_BYTES);

  private static final String DELETE = "DELETE FROM vez_outbox WHERE id = ANY (?::bigint[])";

  private static final String MARK =
      """
      UPDATE vez_outbox SET error = ?, retry_at = clock_timestamp() + ?::bigint * interval '1 ms'
      WHERE id = ?
      """;

  private static final String BACKLOG =
      """
      SELECT
        (SELECT date_part('epoch', now()) - date_part('epoch', created_at) FROM vez_outbox
          WHERE %s ORDER BY id LIMIT 1),
        (SELECT count(*) FROM vez_outbox WHERE error IS NOT NULL AND retry_at IS NULL)
      """
          .formatted(PENDING);

  private final Connection connection;

  OutboxSql(DatabaseAddress database) throws SQLException {
    connection = database.connect();
    connection.setAutoCommit(false);
  }

  /** Returns the statements that create the table. */
  static String schema() throws IOException {
    try (InputStream file = OutboxSql.class.getResourceAsStream("outbox.sql")) {
      return new String(Objects.requireNonNull(file).readAllBytes(), UTF_8);
    }
  }

  /** Checks columns and privileges. A relay that cannot delete would publish rows over and over. */
  void verify() throws SQLException {
    execute(BEGIN);
    var _ = read(List.of(), 0);
    execute(DELETE, (Object) new long[0]);
    commit();
  }

  /** Begins a transaction. Returns false if another relay is running a round right now. */
  boolean begin() throws SQLException {
    execute(BEGIN);
    return query(row -> row.getBoolean(1), LOCK).getFirst();
  }

  /** Returns the heads of up to {@code count} flows in index order, starting at {@code from}. */
  List<Head> heads(Flow from, int count) throws SQLException {
    return query(
        row ->
            new Head(
                flow(row),
                row.getLong("bytes"),
                row.getBoolean("is_retry"),
                row.getBoolean("is_due")),
        HEADS,
        from.queue(),
        from.tenant(),
        count);
  }

  /**
   * Locks and returns the first rows of each flow, ordered by ID. A row that another transaction
   * has locked, such as an operator's DELETE, holds back only its own flow.
   *
   * @param bytesMax the content of larger rows is not read
   */
  List<Row> read(List<Share> shares, int bytesMax) throws SQLException {
    List<Row> rows = new ArrayList<>();
    Map<Flow, Long> firstLocked = new HashMap<>();
    try (PreparedStatement statement =
            prepare(
                ROWS,
                shares.stream().map(each -> each.flow().queue()).toArray(String[]::new),
                shares.stream().map(each -> each.flow().tenant()).toArray(String[]::new),
                shares.stream().mapToInt(Share::rows).toArray(),
                shares.stream().mapToLong(Share::bytes).toArray(),
                bytesMax,
                bytesMax);
        ResultSet result = statement.executeQuery()) {
      while (result.next()) {
        if (result.getString("type") == null) {
          firstLocked.merge(flow(result), result.getLong("id"), Math::min);
        } else {
          rows.add(row(result));
        }
      }
    }
    rows.removeIf(row -> row.id() > firstLocked.getOrDefault(row.flow(), Long.MAX_VALUE));
    rows.sort(Comparator.comparingLong(Row::id));
    return rows;
  }

  /** Deletes the published rows, and stores the errors of the others. */
  void settle(List<Long> published, List<RowError> errors) throws SQLException {
    execute(DELETE, (Object) published.stream().mapToLong(Long::longValue).toArray());
    try (PreparedStatement statement = prepare(MARK)) {
      for (RowError error : errors) {
        statement.setString(1, error.text());
        statement.setObject(2, error.retryMillis(), Types.BIGINT);
        statement.setLong(3, error.id());
        statement.addBatch();
      }
      statement.executeBatch();
    }
  }

  /** Ends the transaction, and releases its locks. */
  void commit() throws SQLException {
    connection.commit();
  }

  Backlog backlog() throws SQLException {
    execute(BEGIN);
    Backlog backlog =
        query(row -> new Backlog(Math.max(0, row.getDouble(1)), row.getLong(2)), BACKLOG)
            .getFirst();
    commit();
    return backlog;
  }

  @Override
  public void close() throws SQLException {
    connection.close();
  }

  private static Flow flow(ResultSet row) throws SQLException {
    return new Flow(row.getString("queue"), row.getString("tenant"));
  }

  private static Row row(ResultSet row) throws SQLException {
    return new Row(
        row.getLong("id"),
        flow(row),
        row.getString("idempotency_key"),
        Math.max(0, (long) row.getDouble("age_ms")),
        row.getLong("bytes"),
        row.getString("type"),
        wrap(row.getBytes("payload")),
        wrap(row.getBytes("options")));
  }

  private static ByteString wrap(byte @Nullable [] bytes) {
    return bytes == null ? ByteString.EMPTY : UnsafeByteOperations.unsafeWrap(bytes);
  }

  private interface Mapper<T> {
    T map(ResultSet row) throws SQLException;
  }

  private <T> List<T> query(Mapper<T> mapper, String sql, Object... values) throws SQLException {
    try (PreparedStatement statement = prepare(sql, values);
        ResultSet result = statement.executeQuery()) {
      List<T> rows = new ArrayList<>();
      while (result.next()) {
        rows.add(mapper.map(result));
      }
      return rows;
    }
  }

  private void execute(String sql, Object... values) throws SQLException {
    try (PreparedStatement statement = prepare(sql, values)) {
      statement.execute();
    }
  }

  private PreparedStatement prepare(String sql, Object... values) throws SQLException {
    PreparedStatement statement = connection.prepareStatement(sql);
    for (int i = 0; i < values.length; i++) {
      statement.setObject(i + 1, values[i]);
    }
    return statement;
  }
}
