package dev.vez.domain.codec;

import dev.vez.domain.id.QueueId;
import dev.vez.domain.message.Recurrence;
import dev.vez.domain.record.JobDetails.Schedule;
import dev.vez.domain.record.SchedulesRecord;
import org.jspecify.annotations.Nullable;

/** Encodes the rule and the state of a recurring schedule. */
final class ScheduleCodec {

  private ScheduleCodec() {}

  static void writeRule(int field, Recurrence rule, FieldWriter out) {
    int start = out.begin(field);
    out.number(1, rule.everyMillis()).text(2, rule.cron()).text(3, rule.zone());
    out.number(4, rule.jitterMillis()).number(6, rule.offsetMillis());
    out.number(8, rule.catchUpMillis()).endElement(start);
  }

  static @Nullable Recurrence readRule(int field, FieldReader in) {
    return in.optionalMessage(field, ScheduleCodec::readRule);
  }

  private static Recurrence readRule(FieldReader in) {
    return new Recurrence(
        in.number(1), in.text(2), in.text(3), in.number(4), in.number(6), in.number(8));
  }

  /** Uses the fields from 2 on. */
  static void write(Schedule schedule, FieldWriter out) {
    writeRule(2, schedule.rule(), out);
    out.number(3, schedule.ttlMillis(), -1).number(4, schedule.dueMicros());
    Schedule.Runs runs = schedule.runs();
    out.number(5, schedule.plannedMillis());
    out.number(8, runs.lastMillis()).number(9, runs.skipped()).number(10, runs.skippedInRow());
    out.flag(11, schedule.isPaused()).number(12, schedule.requestedMicros());
  }

  static Schedule read(FieldReader in) {
    return new Schedule(
        in.message(2, ScheduleCodec::readRule),
        in.number(3, -1),
        in.number(4),
        in.number(5),
        new Schedule.Runs(in.number(8), in.number(9), in.number(10)),
        in.flag(11),
        in.number(12));
  }

  static void write(SchedulesRecord record, FieldWriter out) {
    record.uniqueKeys().forEach(key -> out.element(1, key));
    out.messages(2, record.declarations(), (hash, to) -> to.fixed(1, hash));
    out.fixed(3, record.current()).number(4, record.renewedMicros());
    record.pausedKeys().forEach(key -> out.element(5, key));
  }

  static SchedulesRecord read(QueueId queue, FieldReader in) {
    return new SchedulesRecord(
        queue,
        in.texts(1),
        in.messages(2, it -> it.fixed(1)),
        in.fixed(3),
        in.number(4),
        in.texts(5));
  }
}
