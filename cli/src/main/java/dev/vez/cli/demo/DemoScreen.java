package dev.vez.cli.demo;

import java.io.PrintWriter;
import java.util.List;

/** Shows the statistics of both queues in a table, which a terminal updates in place. */
final class DemoScreen {

  private static final String BOLD = "\u001b[1m";
  private static final String PLAIN = "\u001b[0m";
  private static final String CLEAR_LINE = "\u001b[K";

  private final PrintWriter out;
  private final boolean terminal;
  private final DemoTable table;
  private int drawn;

  DemoScreen(PrintWriter out, boolean terminal, DemoTable table) {
    this.out = out;
    this.terminal = terminal;
    this.table = table;
  }

  /** Shows the current state, if this is a terminal. */
  void update(long elapsedNanos) {
    if (terminal) {
      draw(elapsedNanos);
    }
  }

  /** Shows a text, if it is not empty. Later states appear below it. */
  void note(String text) {
    if (!text.isEmpty()) {
      out.println(text);
      out.flush();
      drawn = 0;
    }
  }

  /** Shows the final state and a summary. */
  void finish(long elapsedNanos) {
    if (terminal) {
      draw(elapsedNanos);
    } else {
      table.lines(elapsedNanos).forEach(out::println);
    }
    out.println();
    table.summary().forEach(out::println);
    out.flush();
  }

  private void draw(long elapsedNanos) {
    List<String> lines = table.lines(elapsedNanos);
    StringBuilder frame = new StringBuilder();
    if (drawn > 0) {
      frame.append("\u001b[").append(drawn).append('A');
    }
    for (int i = 0; i < lines.size(); i++) {
      boolean head = i < 2;
      frame
          .append(head ? BOLD : "")
          .append(lines.get(i))
          .append(head ? PLAIN : "")
          .append(CLEAR_LINE)
          .append('\n');
    }
    frame.append("after ").append(DemoTable.seconds(elapsedNanos)).append(CLEAR_LINE).append('\n');
    drawn = lines.size() + 1;
    out.print(frame);
    out.flush();
  }
}
