package dev.vez.cli.demo;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/** Formats the statistics of both queues side by side. */
final class DemoTable {

  private static final double NANOS_PER_SECOND = 1e9;

  private final QueueStatistics turns;
  private final QueueStatistics arrival;

  DemoTable(QueueStatistics turns, QueueStatistics arrival) {
    this.turns = turns;
    this.arrival = arrival;
  }

  /** Returns the lines of the table. The first two are the header. */
  List<String> lines(long elapsedNanos) {
    List<String> lines = new ArrayList<>();
    lines.add("%-16s   %-31s   %s".formatted("", "FAIR SCHEDULING (VEZ)", "IN ORDER OF ARRIVAL"));
    lines.add("%-8s%8s   %s   %s".formatted("TENANT", "SENT", laneHead(), laneHead()));
    List<QueueStatistics.Figures> left = turns.figures();
    List<QueueStatistics.Figures> right = arrival.figures();
    for (int i = 0; i < left.size(); i++) {
      lines.add(
          "%-8s%8s   %s   %s"
              .formatted(
                  left.get(i).tenant(),
                  number(left.get(i).sent()),
                  cells(left.get(i), elapsedNanos),
                  cells(right.get(i), elapsedNanos)));
    }
    return lines;
  }

  private static String laneHead() {
    return "%9s%10s%12s"
        .formatted("FIRST " + QueueStatistics.FIRST_DELIVERIES, "DELIVERED", "MEAN WAIT");
  }

  private static String cells(QueueStatistics.Figures figures, long elapsedNanos) {
    String wait =
        figures.taken() == 0
            ? "> " + seconds(elapsedNanos)
            : seconds(figures.waitNanos() / figures.taken());
    return "%9s%10s%12s".formatted(number(figures.early()), number(figures.taken()), wait);
  }

  /** Returns when each queue had delivered the last messages. */
  List<String> summary() {
    return List.of(
        "%-24s  %-20s  %s".formatted("", "fair scheduling", "in order of arrival"),
        "%-24s  %-20s  %s"
            .formatted("last quiet message", when(quiet(turns)), when(quiet(arrival))),
        "%-24s  %-20s  %s"
            .formatted(
                "last noisy message",
                when(turns.figures().subList(0, 1)),
                when(arrival.figures().subList(0, 1))));
  }

  private static List<QueueStatistics.Figures> quiet(QueueStatistics lane) {
    return lane.figures().subList(1, lane.figures().size());
  }

  private static String when(List<QueueStatistics.Figures> figures) {
    int left = figures.stream().mapToInt(each -> each.sent() - each.done()).sum();
    long last = figures.stream().mapToLong(QueueStatistics.Figures::lastNanos).max().orElse(0);
    return left == 0 ? "done after " + seconds(last) : number(left) + " still pending";
  }

  static String number(int number) {
    return String.format(Locale.ROOT, "%,d", number);
  }

  static String seconds(long nanos) {
    return String.format(Locale.ROOT, "%.1f s", nanos / NANOS_PER_SECOND);
  }
}
