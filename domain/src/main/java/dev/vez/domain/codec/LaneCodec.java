package dev.vez.domain.codec;

import dev.vez.domain.id.MessagePosition;
import dev.vez.domain.message.LaneRef;
import dev.vez.domain.record.LaneCounts;
import dev.vez.domain.record.LaneMessageRecord;
import dev.vez.domain.record.LaneRecord;
import dev.vez.domain.record.RecordKey;

/** Encodes lanes and their messages. */
final class LaneCodec {
  private LaneCodec() {}

  static void write(LaneRecord lane, FieldWriter out) {
    out.number(1, lane.waiting()).number(2, lane.leased());
    out.position(3, lane.first().index(), lane.first().ordinal());
    if (lane.front() instanceof LaneRecord.Front(var inLane, var inFlow)) {
      int start = out.begin(6);
      out.position(1, inLane.index(), inLane.ordinal());
      out.position(3, inFlow.index(), inFlow.ordinal()).endElement(start);
    }
    out.number(8, lane.pausedUntilMicros());
    if (lane.tokens() instanceof LaneRecord.Tokens(long micros, int remainder, long refilledAt)) {
      int start = out.begin(10);
      out.number(1, micros).number(2, remainder).number(3, refilledAt).endElement(start);
    }
    out.number(12, lane.timerMicros()).number(14, lane.requestedUntilMicros());
    MessageCodec.writeId(16, lane.pausedBy(), out);
  }

  static LaneRecord read(RecordKey.OfLane key, FieldReader in) {
    return new LaneRecord(
        key.queue(),
        key.tenant(),
        key.lane(),
        in.number(1),
        in.number(2),
        in.position(3, MessagePosition::new),
        in.optionalMessage(
            6,
            it ->
                new LaneRecord.Front(
                    it.position(1, MessagePosition::new), it.position(3, MessagePosition::new))),
        in.number(8),
        in.optionalMessage(
            10, it -> new LaneRecord.Tokens(it.number(1), it.integer(2), it.number(3))),
        in.number(12),
        in.number(14),
        MessageCodec.readId(16, in));
  }

  /** The lane of the message is in the key, so the body omits it. */
  static void write(LaneMessageRecord record, FieldWriter out) {
    MessageCodec.write(record.message().inLane("", MessagePosition.NONE), record.position(), out);
  }

  static LaneMessageRecord read(RecordKey.OfLaneMessage key, FieldReader in) {
    return new LaneMessageRecord(
        key.queue(),
        key.tenant(),
        MessageCodec.read(key.position(), in).inLane(key.lane(), key.position()));
  }

  static void write(int field, LaneCounts counts, FieldWriter out) {
    int start = out.begin(field);
    out.number(1, counts.lanes()).number(2, counts.waiting());
    out.number(3, counts.timersFromMicros()).end(start);
  }

  static LaneCounts readCounts(FieldReader in) {
    return in.isEmpty()
        ? LaneCounts.NONE
        : new LaneCounts(in.number(1), in.number(2), in.number(3));
  }

  /**
   * Writes the lane of a message into three fields, beginning with this one.
   *
   * @param position current position of the message. Its position in the lane is omitted if equal
   */
  static void write(int field, LaneRef lane, MessagePosition position, FieldWriter out) {
    if (!lane.name().isEmpty()) {
      out.text(field, lane.name()).number(field + 2, lane.position().index(), position.index());
      out.number(field + 4, lane.position().ordinal(), position.ordinal());
    }
  }

  static LaneRef readRef(int field, MessagePosition position, FieldReader in) {
    String name = in.text(field);
    return name.isEmpty()
        ? LaneRef.NONE
        : new LaneRef(
            name,
            new MessagePosition(
                in.number(field + 2, position.index()), in.integer(field + 4, position.ordinal())));
  }
}
