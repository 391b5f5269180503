package dev.vez.domain.codec;

import dev.vez.domain.id.MessagePosition;
import dev.vez.domain.id.QueueId;
import dev.vez.domain.id.SweepId;
import dev.vez.domain.message.MessageCursor;
import dev.vez.domain.message.MessageState;
import dev.vez.domain.record.ErasureProgress;
import dev.vez.domain.record.Sweep;
import dev.vez.domain.record.SweepTask;

/** Encodes sweeps, their tasks and their cursors. */
final class SweepCodec {

  private static final int PURGE = 1;
  private static final int REDRIVE = 2;
  private static final int RETRY = 4;
  private static final int LANE_FIELD = 40;

  private SweepCodec() {}

  static void write(Sweep sweep, FieldWriter out) {
    out.message(1, sweep.task(), SweepCodec::write);
    out.position(2, sweep.id().index(), sweep.id().ordinal());
    out.number(4, numberOf(sweep.state()));
    write(5, sweep.next(), out);
    out.number(9, sweep.nextMicros()).number(10, sweep.changed());
    out.flag(12, sweep.isFinished()).number(14, sweep.startMicros()).number(16, sweep.left());
  }

  static Sweep read(FieldReader in) {
    return new Sweep(
        in.message(1, SweepCodec::readTask),
        in.position(2, SweepId::new),
        in.constant(4, MessageState.values(), SweepCodec::numberOf),
        readCursor(5, in),
        in.number(9),
        in.number(10),
        in.flag(12),
        in.number(14),
        in.number(16));
  }

  static void write(SweepTask task, FieldWriter out) {
    switch (task) {
      case SweepTask.Purge(
              var tenant,
              var publishedBeforeMillis,
              var isCancellation,
              var lane,
              var error) ->
          out.number(1, PURGE)
              .optional(2, tenant)
              .number(3, publishedBeforeMillis, Long.MAX_VALUE)
              .flag(4, isCancellation)
              .optional(7, error)
              .text(LANE_FIELD, lane);
      case SweepTask.Redrive(
              var parent,
              var count,
              var tenant,
              var error,
              var ratePerSecond,
              var isForAll,
              var lane) ->
          out.number(1, REDRIVE)
              .optional(2, tenant)
              .position(3, parent.index(), parent.ordinal())
              .number(5, count)
              .number(6, ratePerSecond)
              .optional(7, error)
              .flag(20, isForAll)
              .text(LANE_FIELD, lane);
      case SweepTask.Retry(var tenant, var lane, var error) ->
          out.number(1, RETRY).optional(2, tenant).text(3, lane).optional(7, error);
    }
  }

  static SweepTask readTask(FieldReader in) {
    return switch (in.integer(1)) {
      case PURGE -> {
        String tenant = in.optional(2);
        long beforeMillis = in.number(3, Long.MAX_VALUE);
        boolean isCancellation = in.flag(4);
        String error = in.optional(7);
        yield new SweepTask.Purge(tenant, beforeMillis, isCancellation, in.text(LANE_FIELD), error);
      }
      case REDRIVE -> {
        String tenant = in.optional(2);
        QueueId parent = in.position(3, QueueId::new);
        long count = in.number(5);
        int ratePerSecond = in.integer(6);
        yield new SweepTask.Redrive(
            parent, count, tenant, in.optional(7), ratePerSecond, in.flag(20), in.text(LANE_FIELD));
      }
      case RETRY -> new SweepTask.Retry(in.optional(2), in.text(3), in.optional(7));
      default -> throw new RecordFormatException("unknown sweep type");
    };
  }

  static void write(ErasureProgress erasure, FieldWriter out) {
    ErasureProgress.At at = erasure.at();
    out.text(1, erasure.tenant()).position(2, erasure.id().index(), erasure.id().ordinal());
    out.number(4, erasure.pass()).flag(5, erasure.hasFound()).number(6, erasure.messages());
    out.position(7, at.queue().index(), at.queue().ordinal());
    out.number(9, numberOf(at.part())).number(10, at.sinceIndex());
    write(11, at.next(), out);
  }

  static ErasureProgress readErasure(FieldReader in) {
    return new ErasureProgress(
        in.text(1),
        in.position(2, SweepId::new),
        in.integer(4),
        in.flag(5),
        in.number(6),
        new ErasureProgress.At(
            in.position(7, QueueId::new),
            in.constant(9, ErasureProgress.Part.values(), SweepCodec::numberOf),
            in.number(10),
            readCursor(11, in)));
  }

  private static int numberOf(ErasureProgress.Part part) {
    return switch (part) {
      case LEASED -> 0;
      case DELAYED -> 1;
      case PENDING -> 2;
      case LANES -> 3;
      case KEYS -> 4;
    };
  }

  /** Writes a cursor into one field. */
  private static void write(int field, MessageCursor cursor, FieldWriter out) {
    int start = out.begin(field);
    out.optional(1, cursor.tenant()).number(2, cursor.micros());
    out.position(3, cursor.position().index(), cursor.position().ordinal());
    out.text(6, cursor.lane()).end(start);
  }

  private static MessageCursor readCursor(int field, FieldReader in) {
    return in.message(
        field,
        it ->
            new MessageCursor(
                it.optional(1), it.number(2), it.position(3, MessagePosition::new), it.text(6)));
  }

  private static int numberOf(MessageState state) {
    return switch (state) {
      case PENDING -> 0;
      case LEASED -> 1;
      case DELAYED -> 2;
    };
  }
}
