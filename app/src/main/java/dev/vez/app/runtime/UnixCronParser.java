package dev.vez.app.runtime;

import dev.vez.ports.runtime.CronParser;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.util.List;
import java.util.Optional;

/**
 * Parses Unix cron expressions into bit sets. Producers choose the expressions, and a network
 * thread parses up to 1,024 of them per request, so no expression may take more than microseconds.
 */
public final class UnixCronParser implements CronParser {

  /** The longest gap between two matches: there is no February 29 between 2096 and 2104. */
  private static final int MONTHS_MAX = 8 * 12;

  private static final int SUNDAY = 7;

  /** The bit for {@code L}, the last day of the month. There is no day 0. */
  private static final long LAST_DAY = 1;

  private static final Field MINUTE = new Field("minute", 0, 59, List.of());
  private static final Field HOUR = new Field("hour", 0, 23, List.of());
  private static final Field DAY = new Field("day of month", 1, 31, List.of());
  private static final Field MONTH =
      new Field(
          "month", 1, 12, List.of("JAN FEB MAR APR MAY JUN JUL AUG SEP OCT NOV DEC".split(" ")));
  private static final Field WEEKDAY =
      new Field("day of week", 0, SUNDAY, List.of("SUN MON TUE WED THU FRI SAT".split(" ")));

  @Override
  public Times parse(String expression) {
    String[] fields = expression.split(" ", -1);
    if (fields.length != 5) {
      throw new IllegalArgumentException("found " + fields.length + " fields");
    }
    // Sunday is 0 at the start of a range, and 7 at its end, unless the range has no other day.
    long weekdays = WEEKDAY.parse(fields[4].replace("SUN-SUN", "0-0").replace("-SUN", "-7"));
    return new Matches(
        MINUTE.parse(fields[0]),
        HOUR.parse(fields[1]),
        days(fields[2]),
        MONTH.parse(fields[3]),
        (weekdays | weekdays << SUNDAY) & 0xFE,
        isRestricted(fields[2]) && isRestricted(fields[4]));
  }

  private static long days(String field) {
    long bits = 0;
    for (String part : field.split(",", -1)) {
      if (part.length() > 1 && part.contains("L")) {
        throw new IllegalArgumentException(
            "\"" + part + "\" is not supported; L must stand alone, or in a list such as 15,L");
      }
      bits |= part.equals("L") ? LAST_DAY : DAY.parse(part);
    }
    return bits;
  }

  private static boolean isRestricted(String field) {
    return !field.equals("*") && !field.equals("*/1");
  }

  /** The values of a field. The first of the names, if there are any, stands for {@code min}. */
  private record Field(String label, int min, int max, List<String> names) {

    /** Returns a bit for each value of a list such as {@code 1,10-20/2}. */
    long parse(String text) {
      long bits = 0;
      for (String part : text.split(",", -1)) {
        int slash = part.indexOf('/');
        String range = slash < 0 ? part : part.substring(0, slash);
        int step = slash < 0 ? 1 : number(part.substring(slash + 1), 1);
        int dash = range.indexOf('-');
        int from = range.equals("*") ? min : value(dash < 0 ? range : range.substring(0, dash));
        int openEnd = slash >= 0 || range.equals("*") ? max : from;
        int to = dash < 0 ? openEnd : value(range.substring(dash + 1));
        if (to < from) {
          throw new IllegalArgumentException("the " + label + " range " + range + " is backwards");
        }
        for (int value = from; value <= to; value += step) {
          bits |= 1L << value;
        }
      }
      return bits;
    }

    private int value(String text) {
      int index = names.indexOf(text);
      return index < 0 ? number(text, min) : min + index;
    }

    private int number(String text, int lowest) {
      int number = text.isEmpty() ? -1 : 0;
      for (int i = 0; i < text.length() && number <= max; i++) {
        char c = text.charAt(i);
        number = c >= '0' && c <= '9' ? 10 * number + (c - '0') : max + 1;
      }
      if (number < lowest || number > max) {
        throw new IllegalArgumentException(
            "\"" + text + "\" in the " + label + " is not a number from " + lowest + " to " + max);
      }
      return number;
    }
  }

  /**
   * @param weekdays bits 1 (Monday) to 7
   * @param isEitherDay whether a date needs to match only one of the two day fields
   */
  private record Matches(
      long minutes, long hours, long days, long months, long weekdays, boolean isEitherDay)
      implements Times {

    @Override
    public Optional<LocalDateTime> after(LocalDateTime time) {
      LocalDateTime from = time.plusMinutes(1);
      LocalDate date = from.toLocalDate();
      if (first(daysOf(date), date.getDayOfMonth()) == date.getDayOfMonth()) {
        boolean isThisHour = first(minutes, from.getMinute()) < Long.SIZE;
        int hour = first(hours, from.getHour() + (isThisHour ? 0 : 1));
        if (hour < Long.SIZE) {
          int minute = first(minutes, hour == from.getHour() ? from.getMinute() : 0);
          return Optional.of(date.atTime(hour, minute));
        }
      }
      date = date.plusDays(1);
      for (int i = 0; i <= MONTHS_MAX; i++, date = date.withDayOfMonth(1).plusMonths(1)) {
        int day = first(daysOf(date), date.getDayOfMonth());
        if (day < Long.SIZE) {
          return Optional.of(
              date.withDayOfMonth(day).atTime(LocalTime.of(first(hours, 0), first(minutes, 0))));
        }
      }
      return Optional.empty();
    }

    /** Returns the matching days in the month of a date. */
    private long daysOf(LocalDate date) {
      if ((months & 1L << date.getMonthValue()) == 0) {
        return 0;
      }
      long weeks = weekdays * 0x8_1020_4081L; // Six copies, seven bits apart.
      long byWeekday = weeks >>> (date.withDayOfMonth(1).getDayOfWeek().getValue() - 1);
      long byDay = days | (days & LAST_DAY) << date.lengthOfMonth();
      return (isEitherDay ? byDay | byWeekday : byDay & byWeekday)
          & ((2L << date.lengthOfMonth()) - 2);
    }

    /** Returns the first set bit from an index on, or 64. */
    private static int first(long bits, int from) {
      return Long.numberOfTrailingZeros(bits & (-1L << from));
    }
  }
}
