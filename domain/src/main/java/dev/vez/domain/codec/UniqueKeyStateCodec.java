package dev.vez.domain.codec;

import dev.vez.domain.message.BatchCounts;
import dev.vez.domain.message.Bytes;
import dev.vez.domain.record.UniqueKeyState;
import java.util.Objects;

/** Encodes a {@link UniqueKeyState}. Field 1 holds its type. */
final class UniqueKeyStateCodec {
  private static final int BATCH = 1;
  private static final int SCHEDULE = 2;
  private static final int PROGRESS = 3;
  private static final int OUTCOME = 4;

  private UniqueKeyStateCodec() {}

  static void write(UniqueKeyState state, FieldWriter out) {
    switch (state) {
      case UniqueKeyState.None _ -> {}
      case UniqueKeyState.Schedule schedule ->
          ScheduleCodec.write(schedule, out.number(1, SCHEDULE));
      case UniqueKeyState.Progress(var bytes) -> out.number(1, PROGRESS).bytes(2, bytes);
      case UniqueKeyState.Outcome outcome -> out.number(1, OUTCOME).number(2, numberOf(outcome));
      case UniqueKeyState.Batch(var counts, var isClosed, var isCancelled, var progressMicros) -> {
        MessageCodec.writeCounts(2, counts, out.number(1, BATCH));
        out.flag(3, isClosed).flag(4, isCancelled).number(5, progressMicros);
      }
    }
  }

  static UniqueKeyState read(FieldReader in) {
    return switch (in.integer(1)) {
      case 0 -> UniqueKeyState.NONE;
      case BATCH ->
          new UniqueKeyState.Batch(
              Objects.requireNonNullElse(MessageCodec.readCounts(2, in), BatchCounts.ZERO),
              in.flag(3),
              in.flag(4),
              in.number(5));
      case SCHEDULE -> ScheduleCodec.read(in);
      case PROGRESS ->
          new UniqueKeyState.Progress(Objects.requireNonNullElse(in.bytes(2), Bytes.EMPTY));
      case OUTCOME ->
          in.constant(2, UniqueKeyState.Outcome.values(), UniqueKeyStateCodec::numberOf);
      default ->
          throw new RecordFormatException("unknown name state, probably from a newer version");
    };
  }

  private static int numberOf(UniqueKeyState.Outcome outcome) {
    return switch (outcome) {
      case SUCCEEDED -> 0;
      case DEAD -> 1;
      case CANCELLED -> 2;
      case EXPIRED -> 3;
    };
  }
}
