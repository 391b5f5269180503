package dev.vez.app.runtime;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import dev.vez.ports.runtime.CronParser;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.YearMonth;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.SortedSet;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class UnixCronParserTest {

  /** A Friday. */
  private static final LocalDateTime NOW = LocalDateTime.parse("2027-01-01T12:00");

  private final CronParser parser = new UnixCronParser();

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          0 12 * * *        | 2027-01-02T12:00
          */15 * * * *      | 2027-01-01T12:15
          0 9 * * MON-FRI   | 2027-01-04T09:00
          0 9 * * SAT,SUN   | 2027-01-02T09:00
          0 13 * * FRI-SUN  | 2027-01-01T13:00
          0 9 * * SUN-TUE   | 2027-01-03T09:00
          0 9 * * SUN-SUN   | 2027-01-03T09:00
          0 9 * * 0         | 2027-01-03T09:00
          0 9 * * 7         | 2027-01-03T09:00
          0 0 1 JUL *       | 2027-07-01T00:00
          0 0 31 2-4 *      | 2027-03-31T00:00
          0 0 30 2 MON      | 2027-02-01T00:00
          0 0 30-31 2-3 *   | 2027-03-30T00:00
          0 0 29 2 *        | 2028-02-29T00:00
          0 0 L * *         | 2027-01-31T00:00
          0 0 L FEB *       | 2027-02-28T00:00
          0 0 30,L 2 *      | 2027-02-28T00:00
          0 0 L,15 * *      | 2027-01-15T00:00
          0 0 L 4 *         | 2027-04-30T00:00
          0 0 L * TUE       | 2027-01-05T00:00
          0 0 13 * TUE      | 2027-01-05T00:00
          0 0 3 * TUE       | 2027-01-03T00:00
          """)
  void shouldFindNextTime(String expression, LocalDateTime next) {
    assertThat(parser.parse(expression).after(NOW)).contains(next);
  }

  @ParameterizedTest
  @ValueSource(strings = {"0 0 30 2 *", "* * 31 2,4,6,9,11 *", "0 0 30-31 FEB */1"})
  void shouldFindNoTimeForImpossibleDate(String expression) {
    assertThat(parser.parse(expression).after(NOW)).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "60 * * * *",
        "* 24 * * *",
        "* * 0 * *",
        "* * * 13 *",
        "* * * * 8",
        "*/0 * * * *",
        "5-1 * * * *",
        "* 22-2 * * *",
        "* * * * 5-1",
        "1- * * * *",
        "- * * * *",
        "/ * * * *",
        ", * * * *",
        "1,,2 * * * *",
        "* * L-1 * *",
        "* * 1-L * *",
        "* * L/2 * *",
        "* * LW * *",
        "* * * * 5L",
        "L * * * *",
        "* * ? * *",
        "* * * * 1#2",
        "* * * * MONDAY",
        "* * * * *|1",
        "99999999999 * * * *",
        "a b c d e"
      })
  void shouldRejectInvalidExpression(String expression) {
    assertThatIllegalArgumentException().isThrownBy(() -> parser.parse(expression).after(NOW));
  }

  @Test
  void shouldFindTheLastDayOfEveryMonth() {
    CronParser.Times times = parser.parse("0 0 L * *");
    LocalDateTime time = NOW;
    for (int month = 0; month < 48; month++) {
      time = times.after(time).orElseThrow();
      assertThat(time.toLocalDate())
          .isEqualTo(YearMonth.from(NOW).plusMonths(month).atEndOfMonth());
    }
  }

  /** Compares the bit sets with a plain search. */
  @Test
  void shouldAgreeWithSearchOfTheCalendar() {
    Random random = new Random(1);
    for (int i = 0; i < 2_000; i++) {
      List<Field> fields =
          List.of(
              Field.draw(random, 0, 59),
              Field.draw(random, 0, 23),
              Field.draw(random, 1, 31),
              Field.draw(random, 1, 12),
              Field.draw(random, 0, 7));
      String expression = String.join(" ", fields.stream().map(Field::text).toList());
      LocalDateTime after = NOW.plusSeconds(random.nextInt(2 * 365 * 86_400));

      assertThat(parser.parse(expression).after(after))
          .as("%s after %s", expression, after)
          .isEqualTo(search(fields, after));
    }
  }

  private static Optional<LocalDateTime> search(List<Field> fields, LocalDateTime after) {
    return after
        .toLocalDate()
        .datesUntil(after.toLocalDate().plusYears(9))
        .filter(date -> matches(fields, date))
        .flatMap(
            date ->
                fields.get(1).values.stream()
                    .flatMap(hour -> fields.get(0).values.stream().map(m -> date.atTime(hour, m))))
        .filter(after::isBefore)
        .findFirst();
  }

  /** If both day fields are restricted, one of them must match. Sunday is 0 or 7. */
  private static boolean matches(List<Field> fields, LocalDate date) {
    int weekday = date.getDayOfWeek().getValue();
    boolean isDay = fields.get(2).values.contains(date.getDayOfMonth());
    boolean isWeekday =
        fields.get(4).values.contains(weekday) || fields.get(4).values.contains(weekday % 7);
    boolean isAnyOpen = fields.get(2).isOpen() || fields.get(4).isOpen();
    return fields.get(3).values.contains(date.getMonthValue())
        && (isAnyOpen ? isDay && isWeekday : isDay || isWeekday);
  }

  private record Field(String text, SortedSet<Integer> values) {

    boolean isOpen() {
      return text.equals("*") || text.equals("*/1");
    }

    static Field draw(Random random, int min, int max) {
      List<String> parts = new ArrayList<>();
      SortedSet<Integer> values = new TreeSet<>();
      int count = random.nextInt(4) == 0 ? 2 : 1;
      for (int i = 0; i < count; i++) {
        int kind = random.nextInt(count == 1 ? 0 : 2, 6);
        int from = kind < 3 ? min : random.nextInt(min, max + 1);
        int to = kind < 3 ? max : kind == 3 ? from : random.nextInt(from, max + 1);
        int step = kind == 2 || kind == 5 ? random.nextInt(1, max / 2 + 1) : 1;
        String range = kind < 3 ? "*" : kind == 3 ? Integer.toString(from) : from + "-" + to;
        parts.add(kind == 2 || kind == 5 ? range + "/" + step : range);
        for (int value = from; value <= to; value += step) {
          values.add(value);
        }
      }
      return new Field(String.join(",", parts), values);
    }
  }
}
