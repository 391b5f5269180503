package dev.vez.client;

import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.util.List;

/** Records the log, which logback-test.xml sends to standard output, until it is closed. */
final class LoggedWarnings implements AutoCloseable {

  private final PrintStream original = System.out;
  private final ByteArrayOutputStream output = new ByteArrayOutputStream();

  LoggedWarnings() {
    System.setOut(new PrintStream(output, true, StandardCharsets.UTF_8));
  }

  List<String> containing(String text) {
    return output
        .toString(StandardCharsets.UTF_8)
        .lines()
        .filter(line -> line.contains(text))
        .toList();
  }

  @Override
  public void close() {
    System.setOut(original);
    original.print(output.toString(StandardCharsets.UTF_8));
  }
}
