package dev.vez.app.runtime;

import com.cronutils.model.Cron;
import com.cronutils.model.CronType;
import com.cronutils.model.definition.CronDefinitionBuilder;
import com.cronutils.model.field.CronFieldName;
import com.cronutils.model.field.expression.Always;
import com.cronutils.model.time.ExecutionTime;
import com.cronutils.model.time.generator.FieldValueGeneratorFactory;
import dev.vez.ports.runtime.CronParser;
import java.time.Month;
import java.time.ZoneOffset;
import java.time.ZonedDateTime;
import java.util.List;
import java.util.Optional;

/**
 * Parses cron expressions with cron-utils. The library only ever sees UTC, as a plain calendar,
 * because it has had bugs around daylight saving time.
 */
public final class UnixCronParser implements CronParser {

  @Override
  public Times parse(String expression) {
    if (expression.contains("|")) { // The library's own extension.
      throw new IllegalArgumentException("it contains \"|\"");
    }
    // The library reads SUN as 7, which cannot begin a range.
    String standard = expression.replace("SUN-", "0-");
    Cron cron =
        new com.cronutils.parser.CronParser(
                CronDefinitionBuilder.instanceDefinitionFor(CronType.UNIX))
            .parse(standard);
    if (!hasDate(cron)) {
      return _ -> Optional.empty();
    }
    ExecutionTime times = ExecutionTime.forCron(cron);
    return time ->
        times.nextExecution(time.atZone(ZoneOffset.UTC)).map(ZonedDateTime::toLocalDateTime);
  }

  /**
   * Whether any date matches. For February 30, the library would search a hundred years, on the
   * thread of the producer's connection.
   */
  private static boolean hasDate(Cron cron) {
    if (!(cron.retrieve(CronFieldName.DAY_OF_WEEK).getExpression() instanceof Always)) {
      return true;
    }
    List<Integer> days = values(cron, CronFieldName.DAY_OF_MONTH, 31);
    return values(cron, CronFieldName.MONTH, 12).stream()
        .anyMatch(month -> days.stream().anyMatch(day -> day <= Month.of(month).maxLength()));
  }

  private static List<Integer> values(Cron cron, CronFieldName field, int max) {
    return FieldValueGeneratorFactory.forCronField(cron.retrieve(field)).generateCandidates(1, max);
  }
}
