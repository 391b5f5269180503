package dev.vez.ports.runtime;

import java.time.LocalDateTime;
import java.time.temporal.ChronoUnit;
import java.util.stream.Stream;

/** Supports only expressions whose minute and hour are a number or {@code *}, for every day. */
public final class FakeCronParser implements CronParser {

  @Override
  public Times parse(String expression) {
    if (!expression.matches("(\\*|[1-5]?\\d) (\\*|1?\\d|2[0-3]) \\* \\* \\*")) {
      throw new IllegalArgumentException("not supported");
    }
    String[] fields = expression.split(" ", -1);
    return time ->
        Stream.iterate(time.truncatedTo(ChronoUnit.MINUTES), each -> each.plusMinutes(1))
            .skip(1)
            .filter(each -> matches(fields, each))
            .findFirst();
  }

  private static boolean matches(String[] fields, LocalDateTime time) {
    return (fields[0].equals("*") || Integer.parseInt(fields[0]) == time.getMinute())
        && (fields[1].equals("*") || Integer.parseInt(fields[1]) == time.getHour());
  }
}
