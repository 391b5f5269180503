package dev.vez.domain.codec;

import dev.vez.domain.message.BatchCounts;
import dev.vez.domain.message.Bytes;
import dev.vez.domain.record.KeyState;
import java.util.Objects;

/** Encodes a {@link KeyState}. Field 1 holds its type. */
final class KeyStateCodec {
  private static final int BATCH = 1;
  private static final int SCHEDULE = 2;
  private static final int PROGRESS = 3;
  private static final int OUTCOME = 4;

  private KeyStateCodec() {}

  static void write(KeyState state, FieldWriter out) {
    switch (state) {
      case KeyState.None _ -> {}
      case KeyState.Schedule schedule -> ScheduleCodec.write(schedule, out.number(1, SCHEDULE));
      case KeyState.Progress(var bytes) -> out.number(1, PROGRESS).bytes(2, bytes);
      case KeyState.Outcome outcome -> out.number(1, OUTCOME).number(2, numberOf(outcome));
      case KeyState.Batch(var counts, var isClosed, var isCancelled, var progressMicros) -> {
        MessageCodec.writeCounts(2, counts, out.number(1, BATCH));
        out.flag(3, isClosed).flag(4, isCancelled).number(5, progressMicros);
      }
    }
  }

  static KeyState read(FieldReader in) {
    return switch (in.integer(1)) {
      case 0 -> KeyState.NONE;
      case BATCH ->
          new KeyState.Batch(
              Objects.requireNonNullElse(MessageCodec.readCounts(2, in), BatchCounts.ZERO),
              in.flag(3),
              in.flag(4),
              in.number(5));
      case SCHEDULE -> ScheduleCodec.read(in);
      case PROGRESS -> new KeyState.Progress(Objects.requireNonNullElse(in.bytes(2), Bytes.EMPTY));
      case OUTCOME -> in.constant(2, KeyState.Outcome.values(), KeyStateCodec::numberOf);
      default ->
          throw new RecordFormatException("unknown name state, probably from a newer version");
    };
  }

  private static int numberOf(KeyState.Outcome outcome) {
    return switch (outcome) {
      case SUCCEEDED -> 0;
      case DEAD -> 1;
      case CANCELLED -> 2;
      case EXPIRED -> 3;
    };
  }
}
