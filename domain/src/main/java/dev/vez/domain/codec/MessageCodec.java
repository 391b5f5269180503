package dev.vez.domain.codec;

import dev.vez.domain.id.MessageId;
import dev.vez.domain.id.MessagePosition;
import dev.vez.domain.id.QueueId;
import dev.vez.domain.message.BatchCounts;
import dev.vez.domain.message.BatchRef;
import dev.vez.domain.message.MessageMetadata;
import dev.vez.domain.message.MessageTraits;
import dev.vez.domain.message.Setbacks;
import dev.vez.domain.message.Tracking;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Encodes a message's metadata, for both records and commands. */
final class MessageCodec {

  private static final int UNIQUE_KEY = 14;
  private static final int SINCE = 16;
  private static final int EXPIRES = 18;
  private static final int BATCH = 20;
  private static final int COUNTS = 22;
  private static final int KEEP = 30;
  private static final int SOURCE = 50;
  private static final int RELEASED_KEY = 52;
  private static final int RUN = 54;
  private static final int TRACKING = 56;
  private static final int OUTLIVES_BATCH = 58;
  private static final int CANCELLED_WITH = 60;
  private static final int LANE = 70;
  private static final int UNKNOWN_TYPE = 80;
  private static final int UNDECODABLE = 82;
  private static final int LOSSES = 84;
  private static final int SNOOZED = 86;

  private MessageCodec() {}

  /**
   * Writes the metadata of a message.
   *
   * @param position current position of the message. The position of the enqueue is omitted if it
   *     is the same, as it is for most messages
   */
  static void write(MessageMetadata message, MessagePosition position, FieldWriter out) {
    out.fixed(1, message.id().high()).fixed(2, message.id().low());
    out.number(3, message.published().index(), position.index());
    out.number(4, message.published().ordinal(), position.ordinal()).number(5, message.weight(), 1);
    for (String sharedLimit : message.sharedLimits()) {
      out.element(6, sharedLimit);
    }
    out.number(7, message.attempts()).number(8, message.publishedAtMillis());
    out.fixed(9, message.payloadHash()).fixed(10, message.failuresHash());
    writeAmounts(12, message.amounts(), out);
    MessageTraits traits = message.traits();
    out.text(UNIQUE_KEY, traits.uniqueKey()).number(SINCE, traits.sinceMicros());
    out.number(EXPIRES, traits.expiresMicros());
    writeBatch(BATCH, traits.batch(), out);
    writeCounts(COUNTS, traits.counts(), out);
    out.number(KEEP, traits.keepMillis());
    out.text(SOURCE, traits.source());
    if (traits.released() != null) {
      out.message(
          RELEASED_KEY,
          traits.released(),
          (had, fields) ->
              writeTracking(
                  3, had.tracking(), fields.text(1, had.uniqueKey()).number(2, had.keepMillis())));
    }
    if (traits.run() != null) {
      out.message(
          RUN,
          traits.run(),
          (run, fields) -> fields.text(1, run.schedule()).number(2, run.plannedMillis()));
    }
    writeTracking(TRACKING, traits.tracking(), out);
    if (traits.outlivesBatch()) {
      writeBatch(CANCELLED_WITH, traits.cancelledWith(), out.flag(OUTLIVES_BATCH, true));
    }
    LaneCodec.write(LANE, message.lane(), position, out);
    Setbacks setbacks = message.setbacks();
    out.number(UNKNOWN_TYPE, setbacks.unknownType()).number(UNDECODABLE, setbacks.undecodable());
    out.number(LOSSES, setbacks.losses()).flag(SNOOZED, setbacks.isSnoozed());
  }

  static MessageMetadata read(MessagePosition position, FieldReader in) {
    MessageId id = new MessageId(in.fixed(1), in.fixed(2));
    MessagePosition published =
        new MessagePosition(in.number(3, position.index()), in.integer(4, position.ordinal()));
    int weight = in.integer(5, 1);
    List<String> sharedLimits = in.texts(6);
    int attempts = in.integer(7);
    long publishedAtMillis = in.number(8);
    long payloadHash = in.fixed(9);
    long failuresHash = in.fixed(10);
    return new MessageMetadata(
        id,
        published,
        weight,
        sharedLimits,
        readAmounts(12, sharedLimits.size(), in),
        attempts,
        publishedAtMillis,
        payloadHash,
        failuresHash,
        readTraits(in),
        LaneCodec.readRef(LANE, position, in),
        readSetbacks(in));
  }

  private static Setbacks readSetbacks(FieldReader in) {
    Setbacks counts =
        Setbacks.of(in.integer(UNKNOWN_TYPE), in.integer(UNDECODABLE), in.integer(LOSSES));
    return in.flag(SNOOZED)
        ? new Setbacks(counts.unknownType(), counts.undecodable(), counts.losses(), true)
        : counts;
  }

  private static MessageTraits readTraits(FieldReader in) {
    String uniqueKey = in.text(UNIQUE_KEY);
    long sinceMicros = in.number(SINCE);
    long expiresMicros = in.number(EXPIRES);
    BatchRef batch = readBatch(BATCH, in);
    return new MessageTraits(
            uniqueKey,
            sinceMicros,
            expiresMicros,
            batch,
            readCounts(COUNTS, in),
            in.number(KEEP),
            in.text(SOURCE),
            in.optionalMessage(
                RELEASED_KEY,
                it ->
                    new MessageTraits.Released(
                        it.text(1),
                        it.number(2),
                        Objects.requireNonNullElse(
                            it.optionalMessage(3, MessageCodec::readTracking),
                            Tracking.ANONYMOUS))),
            in.optionalMessage(RUN, it -> new MessageTraits.Run(it.text(1), it.number(2))),
            in.optionalMessage(TRACKING, MessageCodec::readTracking),
            in.flag(OUTLIVES_BATCH) ? readBatch(CANCELLED_WITH, in) : batch)
        .canonical();
  }

  private static void writeTracking(int field, @Nullable Tracking tracking, FieldWriter out) {
    if (tracking != null) {
      int start = out.begin(field);
      out.text(1, tracking.owner()).text(2, tracking.type());
      out.flag(3, tracking.isDeclared()).endElement(start);
    }
  }

  private static Tracking readTracking(FieldReader in) {
    return new Tracking(in.text(1), in.text(2), in.flag(3));
  }

  static void writeId(int field, @Nullable MessageId id, FieldWriter out) {
    if (id != null) {
      int start = out.begin(field);
      out.fixed(1, id.high()).fixed(2, id.low()).endElement(start);
    }
  }

  static @Nullable MessageId readId(int field, FieldReader in) {
    return in.optionalMessage(field, id -> new MessageId(id.fixed(1), id.fixed(2)));
  }

  static void writeBatch(int field, @Nullable BatchRef batch, FieldWriter out) {
    if (batch != null) {
      int start = out.begin(field);
      out.position(1, batch.queue().index(), batch.queue().ordinal()).text(3, batch.uniqueKey());
      out.fixed(4, batch.id().high()).fixed(5, batch.id().low()).end(start);
    }
  }

  static @Nullable BatchRef readBatch(int field, FieldReader in) {
    return in.optionalMessage(
        field,
        it ->
            new BatchRef(
                it.position(1, QueueId::new), it.text(3), new MessageId(it.fixed(4), it.fixed(5))));
  }

  static void writeCounts(int field, @Nullable BatchCounts counts, FieldWriter out) {
    if (counts != null) {
      int start = out.begin(field);
      out.number(1, counts.unfinished()).number(2, counts.succeeded());
      out.number(3, counts.failed())
          .number(4, counts.dropped())
          .flag(5, counts.isPartial())
          .endElement(start);
    }
  }

  static @Nullable BatchCounts readCounts(int field, FieldReader in) {
    return in.optionalMessage(
        field,
        it -> new BatchCounts(it.number(1), it.number(2), it.number(3), it.number(4), it.flag(5)));
  }

  /** Writes one number for each shared limit. Most messages have none. */
  static void writeAmounts(int field, List<Integer> amounts, FieldWriter out) {
    if (!amounts.isEmpty()) {
      int start = out.begin(field);
      for (int i = 0; i < amounts.size(); i++) {
        out.number(i + 1, amounts.get(i), 1);
      }
      out.end(start);
    }
  }

  /**
   * Reads the amounts of a message.
   *
   * @param count number of its shared limits
   */
  static List<Integer> readAmounts(int field, int count, FieldReader in) {
    return in.message(
        field,
        numbers -> {
          if (numbers.isEmpty()) {
            return List.of();
          }
          List<Integer> amounts = new ArrayList<>(count);
          for (int i = 1; i <= count; i++) {
            amounts.add(numbers.integer(i, 1));
          }
          return amounts;
        });
  }
}
