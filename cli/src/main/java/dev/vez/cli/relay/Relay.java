package dev.vez.cli.relay;

import dev.vez.cli.relay.OutboxSql.RowError;
import dev.vez.client.VezException;
import dev.vez.ports.telemetry.LogThrottle;
import io.grpc.Channel;
import io.grpc.Deadline;
import io.grpc.StatusRuntimeException;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Moves the rows of the outbox to the broker.
 *
 * <p>Each round is a transaction: take the table's advisory lock, read rows, publish them, and
 * delete them. After a crash, the next round publishes them again with the same idempotency keys.
 * Relays keep nothing that another relay needs, so any of them can run the next round.
 */
final class Relay {

  private static final Logger LOG = LoggerFactory.getLogger(Relay.class);

  /** Shorter than the time after which PostgreSQL ends an idle transaction of the relay. */
  private static final long TIMEOUT_SECONDS = 20;

  private static final long RECONNECT_MILLIS = 500;

  private final DatabaseAddress database;
  private final Channel channel;
  private final RoundRobin turns = new RoundRobin();
  private final Duration pollInterval;
  private final CountDownLatch stop = new CountDownLatch(1);
  private final AtomicLong published = new AtomicLong();
  private LogThrottle outageLog = new LogThrottle();
  private final LogThrottle rowLog = new LogThrottle();
  private volatile boolean isHealthy;

  Relay(DatabaseAddress database, Channel channel, Duration pollInterval) {
    this.database = database;
    this.channel = channel;
    this.pollInterval = pollInterval;
  }

  /** Whether the database and the broker were available in the last round. */
  boolean isHealthy() {
    return isHealthy;
  }

  /** The number of rows that were published and deleted. */
  long published() {
    return published.get();
  }

  /** Relays rows until it is stopped, and reconnects after each failure. */
  void run() throws InterruptedException {
    do {
      try (BrokerStream stream = new BrokerStream(channel)) {
        // A relay that cannot reach the broker must leave the lock to the others.
        stream.awaitOpen(deadline());
        try (OutboxSql table = new OutboxSql(database);
            GroupStreams streams = new GroupStreams(channel, stream)) {
          table.verify();
          poll(table, streams);
        }
      } catch (SQLException failure) {
        reportOutage(DatabaseAddress.describe(failure));
      } catch (StatusRuntimeException failure) {
        reportBrokerOutage(failure);
      }
    } while (!stop.await(RECONNECT_MILLIS, TimeUnit.MILLISECONDS));
  }

  /** Ends {@link #run} after the current round. */
  void stop() {
    stop.countDown();
  }

  private void poll(OutboxSql table, GroupStreams streams)
      throws SQLException, InterruptedException {
    long pauseNanos = 0;
    while (!stop.await(pauseNanos, TimeUnit.NANOSECONDS)) {
      long start = System.nanoTime();
      boolean wasBusy = visitAllFlows(table, streams);
      // Finding nothing is expensive if many flows are held back, or vacuum is behind.
      pauseNanos = wasBusy ? 0 : Math.max(pollInterval.toNanos(), System.nanoTime() - start);
    }
  }

  /** Gives each flow a turn, unless another relay takes over. Returns whether any row was due. */
  private boolean visitAllFlows(OutboxSql table, GroupStreams streams)
      throws SQLException, InterruptedException {
    boolean wasBusy = false;
    boolean hasLock;
    do {
      streams.beginRound();
      Deadline deadline = deadline();
      hasLock = table.begin();
      List<Row> rows =
          hasLock ? turns.take(table, streams.bytesMax(), streams::isPaused) : List.of();
      if (rows.isEmpty()) {
        table.commit();
      } else {
        wasBusy = true;
        relay(rows, table, streams, deadline);
      }
      streams.failure().ifPresentOrElse(this::reportBrokerOutage, this::reportHealthy);
    } while (hasLock && !turns.hasWrapped() && stop.getCount() > 0);
    return wasBusy;
  }

  private void relay(List<Row> rows, OutboxSql table, GroupStreams streams, Deadline deadline)
      throws SQLException, InterruptedException {
    RowPublisher publisher = new RowPublisher();
    Deadline slow = Deadline.after(1, TimeUnit.SECONDS);
    boolean wasFast = false;
    try {
      publisher.publish(rows, streams, deadline);
      wasFast = !slow.isExpired();
    } finally {
      turns.adapt(wasFast);
      commit(table, publisher);
    }
  }

  private void commit(OutboxSql table, RowPublisher publisher) throws SQLException {
    table.settle(publisher.published(), publisher.errors());
    table.commit();
    published.addAndGet(publisher.published().size());
    if (!publisher.errors().isEmpty()) {
      RowError error = publisher.errors().getFirst();
      rowLog.log(
          System.nanoTime(),
          _ ->
              LOG.warn(
                  "Row {} {}: {}. See the column vez_outbox.error for others (logged at most once per minute)",
                  error.id(),
                  error.retryMillis() == null ? "was rejected" : "will be retried",
                  error.text()));
    }
  }

  private void reportHealthy() {
    if (!isHealthy) {
      isHealthy = true;
      outageLog = new LogThrottle();
      LOG.info("Relaying vez_outbox to {}", channel.authority());
    }
  }

  private void reportBrokerOutage(StatusRuntimeException failure) {
    VezException cause = VezException.of(failure);
    reportOutage(
        "Broker %s: %s: %s".formatted(channel.authority(), cause.code(), cause.getMessage()));
  }

  private void reportOutage(String cause) {
    outageLog.log(
        System.nanoTime(),
        _ -> LOG.warn("Rows stay in the outbox while the relay reconnects. {}", cause));
    isHealthy = false;
  }

  private static Deadline deadline() {
    return Deadline.after(TIMEOUT_SECONDS, TimeUnit.SECONDS);
  }
}
