package dev.vez.cli.support;

import java.io.PrintWriter;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;

/**
 * Prints a table with two spaces between columns. The first column and texts are aligned to the
 * left, numbers to the right.
 */
public final class Columns {

  private final String indent;
  private final List<String> titles;
  private final int[] widths;
  private final boolean areTexts;
  private final List<List<String>> rows = new ArrayList<>();

  /**
   * Creates a table with numbers in all columns but the first.
   *
   * @param indent printed before each row
   * @param titles column titles
   * @param widthsMin minimum widths of the columns after the first; wider content makes them wider
   */
  public Columns(String indent, List<String> titles, int... widthsMin) {
    this(indent, titles, false, widthsMin);
  }

  private Columns(String indent, List<String> titles, boolean areTexts, int... widthsMin) {
    this.indent = indent;
    this.areTexts = areTexts;
    this.titles = List.copyOf(titles);
    this.widths = new int[titles.size()];
    System.arraycopy(widthsMin, 0, widths, 1, widthsMin.length);
    widen(titles);
  }

  /** Creates a table with texts in all columns, without an indent. */
  public static Columns ofTexts(String... titles) {
    return new Columns("", List.of(titles), true);
  }

  /** Formats a cell with several values, such as {@code 1,2,3}; a hyphen if there are none. */
  public static String list(List<?> values) {
    return values.isEmpty()
        ? "-"
        : TerminalText.of(values.stream().map(String::valueOf).collect(Collectors.joining(",")));
  }

  /** Adds a row. Cells in columns without a title are not printed. */
  public Columns row(Object... cells) {
    List<String> row = new ArrayList<>();
    for (Object cell : cells) {
      row.add(String.valueOf(cell));
    }
    widen(row);
    rows.add(row);
    return this;
  }

  public boolean isEmpty() {
    return rows.isEmpty();
  }

  /** Prints the table, or nothing if it has no rows. */
  public void print(PrintWriter out) {
    if (!rows.isEmpty()) {
      out.println(line(titles));
      rows.forEach(row -> out.println(line(row)));
    }
  }

  /** Prints the table, or another text if it has no rows. */
  public void print(PrintWriter out, String ifEmpty) {
    print(out);
    if (rows.isEmpty()) {
      out.println(ifEmpty);
    }
  }

  private void widen(List<String> row) {
    for (int column = 0; column < widths.length; column++) {
      widths[column] = Math.max(widths[column], row.get(column).length());
    }
  }

  private String line(List<String> row) {
    StringBuilder line = new StringBuilder(indent);
    for (int column = 0; column < widths.length; column++) {
      String cell = row.get(column);
      String padding = " ".repeat(widths[column] - cell.length());
      line.append(column == 0 ? "" : "  ");
      line.append(column == 0 || areTexts ? cell + padding : padding + cell);
    }
    return line.toString().stripTrailing();
  }
}
