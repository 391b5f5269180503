package dev.vez.domain.codec;

import dev.vez.domain.id.MessagePosition;
import dev.vez.domain.message.BatchCounts;
import dev.vez.domain.message.Bytes;
import dev.vez.domain.message.Place;
import dev.vez.domain.message.RowKind;
import dev.vez.domain.record.JobDetails;
import dev.vez.domain.record.JobRecord;
import dev.vez.domain.record.RecordKey;
import java.util.Objects;

/** Encodes a {@link JobRecord}. Field 1 of its details holds their type. */
final class JobCodec {
  private static final int BATCH = 1;
  private static final int SCHEDULE = 2;
  private static final int PROGRESS = 3;
  private static final int OUTCOME = 4;

  private JobCodec() {}

  /** The owner is omitted if it is the tenant, as it is for most jobs. */
  static void write(JobRecord job, FieldWriter out) {
    out.text(1, job.tenant()).optional(2, job.owner().equals(job.tenant()) ? null : job.owner());
    out.number(3, job.place().micros()).number(4, RecordCodec.numberOf(job.place().kind()));
    out.text(5, Place.laneOf(job.place()));
    out.position(6, job.position().index(), job.position().ordinal());
    out.message(8, job.details(), JobCodec::write);
  }

  static JobRecord read(RecordKey.OfJob key, FieldReader in) {
    String tenant = in.text(1);
    return new JobRecord(
        key.queue(),
        key.id(),
        Objects.requireNonNullElse(in.optional(2), tenant),
        tenant,
        Place.of(in.number(3), in.constant(4, RowKind.values(), RecordCodec::numberOf), in.text(5)),
        in.position(6, MessagePosition::new),
        in.message(8, JobCodec::readDetails));
  }

  private static void write(JobDetails details, FieldWriter out) {
    switch (details) {
      case JobDetails.None _ -> {}
      case JobDetails.Schedule schedule -> ScheduleCodec.write(schedule, out.number(1, SCHEDULE));
      case JobDetails.Progress(var bytes) -> out.number(1, PROGRESS).bytes(2, bytes);
      case JobDetails.Outcome outcome -> out.number(1, OUTCOME).number(2, numberOf(outcome));
      case JobDetails.Batch batch -> {
        MessageCodec.writeCounts(2, batch.counts(), out.number(1, BATCH));
        out.flag(3, batch.isClosed()).number(4, batch.progressMicros());
        MessageCodec.writeBatch(5, batch.parent(), out);
        out.number(6, batch.timeoutMillis()).number(7, batch.deadlineMicros());
      }
    }
  }

  private static JobDetails readDetails(FieldReader in) {
    return switch (in.integer(1)) {
      case 0 -> JobDetails.NONE;
      case BATCH ->
          new JobDetails.Batch(
              Objects.requireNonNullElse(MessageCodec.readCounts(2, in), BatchCounts.ZERO),
              in.flag(3),
              in.number(4),
              MessageCodec.readBatch(5, in),
              in.number(6),
              in.number(7));
      case SCHEDULE -> ScheduleCodec.read(in);
      case PROGRESS ->
          new JobDetails.Progress(Objects.requireNonNullElse(in.bytes(2), Bytes.EMPTY));
      case OUTCOME -> in.constant(2, JobDetails.Outcome.values(), JobCodec::numberOf);
      default ->
          throw new RecordFormatException("unknown job details, probably from a newer version");
    };
  }

  private static int numberOf(JobDetails.Outcome outcome) {
    return switch (outcome) {
      case SUCCEEDED -> 0;
      case DEAD -> 1;
      case CANCELLED -> 2;
      case EXPIRED -> 3;
      case REPLACED -> 4;
    };
  }
}
