package dev.vez.cli.relay;

import dev.vez.cli.relay.OutboxSql.Head;
import dev.vez.cli.relay.OutboxSql.Share;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;

/**
 * Chooses the rows of each round. Flows take turns and get equal shares, so a tenant's backlog does
 * not delay other tenants. There is no cursor over IDs, which would miss a late commit. Not
 * thread-safe.
 */
final class RoundRobin {

  /** A request holds at most 1,024 messages. */
  private static final int ROWS_MAX = 1_000;

  private Flow next = Flow.FIRST;
  private int rows = ROWS_MAX;

  /** Locks and returns the next rows. They fit into {@code bytesMax}, unless there is only one. */
  List<Row> take(OutboxSql table, int bytesMax, Predicate<String> isQueuePaused)
      throws SQLException {
    List<Head> heads = table.heads(next, ROWS_MAX + 1);
    next = Flow.FIRST;
    List<Head> chosen = new ArrayList<>();
    long spareBytes = bytesMax;
    for (int i = 0; i < heads.size(); i++) {
      Head head = heads.get(i);
      if (i == ROWS_MAX
          || chosen.size() == rows
          || (!chosen.isEmpty() && size(head) > spareBytes)) {
        next = head.flow();
        break;
      }
      if (head.isDue() && !isQueuePaused.test(head.flow().queue())) {
        chosen.add(head);
        spareBytes -= size(head);
      }
    }
    return chosen.isEmpty() ? List.of() : table.read(shares(chosen, spareBytes), bytesMax);
  }

  /** A retry is sent without the later rows of its flow, so that they cannot overtake it. */
  private List<Share> shares(List<Head> heads, long spareBytes) {
    long bytes = Math.max(0, spareBytes) / heads.size();
    return heads.stream()
        .map(
            head ->
                new Share(
                    head.flow(), head.isRetry() ? 1 : rows / heads.size(), size(head) + bytes))
        .toList();
  }

  private static long size(Head head) {
    return head.bytes() + OutboxSql.ROW_OVERHEAD_BYTES;
  }

  /** Whether the last round has reached the last flow. */
  boolean hasWrapped() {
    return next.equals(Flow.FIRST);
  }

  /**
   * Shrinks rounds that fail or take long, as with a slow script, because all flows wait for them.
   */
  void adapt(boolean wasFast) {
    rows = Math.clamp(wasFast ? rows * 2L : rows / 2, 1, ROWS_MAX);
  }
}
