package dev.vez.domain.codec;

import dev.vez.domain.config.GroupSettings;
import dev.vez.domain.config.RateLimit;
import dev.vez.domain.config.Setting;
import dev.vez.domain.config.TenantSettings;
import dev.vez.domain.hash.Digest;
import dev.vez.domain.hash.XxHash64;
import dev.vez.domain.id.ConsumerId;
import dev.vez.domain.id.LeaseId;
import dev.vez.domain.id.MessageId;
import dev.vez.domain.id.MessagePosition;
import dev.vez.domain.id.QueueId;
import dev.vez.domain.id.RingPosition;
import dev.vez.domain.message.Bytes;
import dev.vez.domain.message.DelayedCounts;
import dev.vez.domain.message.FailedAttempt;
import dev.vez.domain.message.FailureHistory;
import dev.vez.domain.message.RowKind;
import dev.vez.domain.record.ApiKeyRecord;
import dev.vez.domain.record.AuthenticationRecord;
import dev.vez.domain.record.CatalogueRecord;
import dev.vez.domain.record.ConfigRecord;
import dev.vez.domain.record.ConsumerRecord;
import dev.vez.domain.record.DelayedMessageRecord;
import dev.vez.domain.record.DigestRecord;
import dev.vez.domain.record.DirectoryRecord;
import dev.vez.domain.record.ExpiringCount;
import dev.vez.domain.record.FailureHistoryRecord;
import dev.vez.domain.record.FenceRecord;
import dev.vez.domain.record.FlowLimits;
import dev.vez.domain.record.FlowRecord;
import dev.vez.domain.record.GroupRecord;
import dev.vez.domain.record.IdempotencyKeyCheckRecord;
import dev.vez.domain.record.IdempotencyKeyDeadlineRecord;
import dev.vez.domain.record.IdempotencyKeyRecord;
import dev.vez.domain.record.JobRecord;
import dev.vez.domain.record.LaneMessageRecord;
import dev.vez.domain.record.LaneRecord;
import dev.vez.domain.record.LaneTimerRecord;
import dev.vez.domain.record.LeaseRecord;
import dev.vez.domain.record.MemberRecord;
import dev.vez.domain.record.MessageRecord;
import dev.vez.domain.record.PayloadRecord;
import dev.vez.domain.record.QueueRecord;
import dev.vez.domain.record.RecordKey;
import dev.vez.domain.record.SchedulesRecord;
import dev.vez.domain.record.SettingsRecord;
import dev.vez.domain.record.SharedLimitRecord;
import dev.vez.domain.record.StateRecord;
import dev.vez.domain.record.TenantSettingsRecord;
import dev.vez.domain.record.UniqueKeyRecord;
import java.util.List;
import java.util.function.Function;

/**
 * Encodes records for the store, and hashes them for the state digest. A record's body holds
 * whatever its key does not. See docs/internals/store.md for the format and the rules for changing
 * it.
 *
 * <p>Equal records have equal bodies, on every node and in every version that knows their fields.
 * Not thread-safe, except for {@link #decode}.
 */
public final class RecordCodec {

  /** Marks the end of the body in the input of a hash. No field starts with this byte. */
  private static final int END_OF_BODY = 0;

  private static final int KEY_PAGE = 10;
  private static final int FLOW_LANES = 40;

  private final FieldWriter out = new FieldWriter();

  /** Encodes the body of a record. For a payload, this is the payload itself, not a copy. */
  public Bytes encode(StateRecord record) {
    if (record instanceof PayloadRecord payload) {
      return payload.payload();
    }
    write(record, out.clear());
    return out.toBytes();
  }

  /** Encodes the body of a {@link FailureHistoryRecord} with this history. */
  public Bytes encode(FailureHistory history) {
    write(history, out.clear());
    return out.toBytes();
  }

  /**
   * Decodes the record with this key and body.
   *
   * @throws RecordFormatException if the body is damaged, or if a newer version has written
   *     something that this version must not ignore
   */
  public static StateRecord decode(RecordKey key, Bytes body) {
    return key instanceof RecordKey.OfPayload(var queue, var published)
        ? new PayloadRecord(queue, published, body)
        : decode(body, in -> read(key, in));
  }

  static <T> T decode(Bytes bytes, Function<FieldReader, T> content) {
    try {
      FieldReader in = new FieldReader(bytes);
      T value = content.apply(in);
      in.end();
      return value;
    } catch (IllegalArgumentException e) {
      throw new RecordFormatException("a value is out of range", e);
    }
  }

  /**
   * Returns the hash of a record, or {@link Digest#ZERO} for a {@link DigestRecord}, which is not
   * part of any sum.
   */
  public Digest hash(StateRecord record) {
    if (record instanceof DigestRecord) {
      return Digest.ZERO;
    }
    RecordKey key = record.key();
    if (record instanceof PayloadRecord payload) {
      return hash(key, XxHash64.of(payload.payload()));
    }
    if (record instanceof FailureHistoryRecord) {
      return hash(key, hashOf(encode(record)));
    }
    write(record, out.clear());
    return hashWith(key);
  }

  /**
   * Like {@link #hash(StateRecord)}, for an encoded record. Not for payloads and failure histories.
   */
  public Digest hash(RecordKey key, Bytes body) {
    out.clear().raw(body.array(), body.offset(), body.size());
    return hashWith(key);
  }

  /**
   * Returns the hash of a payload or failure history, given the hash of its body. The body itself
   * is not needed.
   */
  public Digest hash(RecordKey key, long bodyHash) {
    out.clear().raw(bodyHash);
    return hashWith(key);
  }

  /** Returns the hash by which a message refers to its encoded {@link FailureHistory}. Never 0. */
  public static long hashOf(Bytes failures) {
    long hash = XxHash64.of(failures);
    return hash == 0 ? 1 : hash;
  }

  private Digest hashWith(RecordKey key) {
    out.raw(END_OF_BODY).raw(key.type().tag());
    write(key, out);
    return out.hash();
  }

  private static void write(RecordKey key, FieldWriter out) {
    switch (key) {
      case RecordKey.OfGroup() -> {}
      case RecordKey.OfQueue(var queue) -> queue(queue, out);
      case RecordKey.OfFlow(var queue, var tenant) -> queue(queue, out).text(3, tenant);
      case RecordKey.OfMessage(var queue, var tenant, var position) ->
          queue(queue, out).text(3, tenant).position(4, position.index(), position.ordinal());
      case RecordKey.OfPayload(var queue, var published) ->
          queue(queue, out).position(4, published.index(), published.ordinal());
      case RecordKey.OfLease(var queue, var lease) ->
          queue(queue, out).position(4, lease.index(), lease.ordinal());
      case RecordKey.OfConsumer(var queue, var consumer) ->
          queue(queue, out).number(4, consumer.term()).number(5, consumer.number());
      case RecordKey.OfDigest(var queue) -> queue(queue, out);
      case RecordKey.OfDelayed(var queue, var tenant, var dueMicros, var position) ->
          queue(queue, out)
              .text(3, tenant)
              .number(4, dueMicros)
              .position(5, position.index(), position.ordinal());
      case RecordKey.OfJob(var queue, var id) ->
          queue(queue, out).fixed(3, id.high()).fixed(4, id.low());
      case RecordKey.OfUniqueKey(var queue, var name) -> queue(queue, out).text(3, name);
      case RecordKey.OfLane(var queue, var tenant, var lane) ->
          queue(queue, out).text(3, tenant).text(4, lane);
      case RecordKey.OfLaneMessage(var queue, var tenant, var lane, var position) ->
          queue(queue, out)
              .text(3, tenant)
              .text(4, lane)
              .position(5, position.index(), position.ordinal());
      case RecordKey.OfLaneTimer(var queue, var tenant, var micros, var lane) ->
          queue(queue, out).text(3, tenant).text(4, lane).number(5, micros);
      case RecordKey.OfFailure(var queue, var published) ->
          queue(queue, out).position(4, published.index(), published.ordinal());
      case RecordKey.OfIdempotencyKey(var queue, var used) -> queue(queue, out).text(3, used);
      case RecordKey.OfKeyCheck(var queue, var checkMicros, var used) ->
          queue(queue, out).text(3, used).number(4, checkMicros);
      case RecordKey.OfKeyDeadline(var queue) -> queue(queue, out);
      case RecordKey.OfSchedules(var queue) -> queue(queue, out);
      case RecordKey.OfTenantSettings(var queue, var tenant) -> queue(queue, out).text(3, tenant);
      case RecordKey.OfCatalogue(var name) -> out.text(1, name);
      case RecordKey.OfSettings(var target) -> out.text(1, target.queue()).text(2, target.key());
      case RecordKey.OfConfig(var name) -> out.text(1, name);
      case RecordKey.OfSharedLimit(var sharedLimit) -> out.text(1, sharedLimit);
      case RecordKey.OfMember(var nodeId) -> out.number(1, nodeId);
      case RecordKey.OfApiKey(var id) -> out.text(1, id);
      case RecordKey.OfAuthentication(), RecordKey.OfDirectory(), RecordKey.OfFence() -> {}
    }
  }

  private static FieldWriter queue(QueueId queue, FieldWriter out) {
    return out.position(1, queue.index(), queue.ordinal());
  }

  private static void write(StateRecord record, FieldWriter out) {
    switch (record) {
      case FlowRecord r -> {
        out.number(1, r.pending()).number(2, r.leased()).number(3, r.delayed());
        out.position(4, r.first().index(), r.first().ordinal());
        out.position(6, r.last().index(), r.last().ordinal());
        out.number(8, r.weight(), 1).number(9, r.deficit());
        out.position(10, r.ringPosition().index(), r.ringPosition().ordinal());
        out.flag(12, r.visiting()).text(13, r.waitsAt()).flag(14, r.isParked());
        out.message(16, r.limits(), RecordCodec::write);
        out.number(18, r.round()).number(20, r.meanMicros());
        out.number(22, r.wakeMicros()).number(24, r.delayedFromMicros());
        int kinds = out.begin(26);
        out.number(1, r.kinds().retrying()).number(2, r.kinds().followUps());
        out.number(3, r.kinds().schedules()).number(4, r.kinds().results()).end(kinds);
        LaneCodec.write(FLOW_LANES, r.lanes(), out);
      }
      case MessageRecord r -> MessageCodec.write(r.message(), r.position(), out);
      case PayloadRecord _ -> throw new IllegalArgumentException("A payload has no fields");
      case LeaseRecord r -> {
        out.text(1, r.tenant()).position(2, r.position().index(), r.position().ordinal());
        int message = out.begin(4);
        MessageCodec.write(r.message(), r.position(), out);
        out.end(message);
        out.number(5, r.consumer().term()).number(6, r.consumer().number());
        out.number(7, r.deadlineMicros()).number(10, numberOf(r.state()));
        out.number(12, r.startMicros()).number(14, r.chargedMicros());
        out.number(16, numberOf(r.fate())).number(18, r.stopMicros(), LeaseRecord.NOT_STOPPED);
        out.flag(20, r.isClaimed());
      }
      case DelayedMessageRecord r -> {
        int message = out.begin(2);
        MessageCodec.write(r.message(), r.position(), out);
        out.end(message);
        out.number(4, numberOf(r.kind()));
      }
      case JobRecord r -> JobCodec.write(r, out);
      case UniqueKeyRecord r -> out.fixed(1, r.newest().high()).fixed(2, r.newest().low());
      case LaneRecord r -> LaneCodec.write(r, out);
      case LaneMessageRecord r -> LaneCodec.write(r, out);
      case LaneTimerRecord _ -> {}
      case FailureHistoryRecord r -> write(r.history(), out);
      case ConsumerRecord r -> {
        out.number(1, r.creditUpTo()).number(2, r.delivered());
        out.position(3, r.sent().index(), r.sent().ordinal());
        out.position(5, r.ringPosition().index(), r.ringPosition().ordinal());
      }
      case DigestRecord r -> out.fixed(1, r.sum().high()).fixed(2, r.sum().low());
      case SharedLimitRecord r -> {
        out.number(1, r.rateMicros()).number(2, r.burstMicros()).number(3, r.tokensMicros());
        out.number(4, r.remainder()).number(5, r.refilledAtMicros());
        out.position(6, r.turn().index(), r.turn().ordinal()).flag(8, r.hasNoRate());
        out.flag(10, r.isRateInherited()).number(12, r.rateSince());
        out.number(14, r.concurrency(), Setting.UNSET).flag(16, r.isConcurrencyInherited());
        out.number(18, r.slotsSince()).number(20, r.pausedUntilMicros());
        out.optional(22, r.adoptedUpTo());
      }
      case IdempotencyKeyRecord r -> {
        out.fixed(1, r.message().high()).fixed(2, r.message().low());
        out.position(3, r.published().index(), r.published().ordinal());
        out.number(5, r.checkMicros()).number(6, r.checks());
        writePage(r.page(), out);
      }
      case IdempotencyKeyCheckRecord(var used, var isSuperseded) -> {
        out.fixed(1, used.message().high()).fixed(2, used.message().low());
        out.position(3, used.published().index(), used.published().ordinal());
        out.number(6, used.checks());
        writePage(used.page(), out);
        out.flag(12, isSuperseded);
      }
      case TenantSettingsRecord r -> {
        out.number(1, r.settings().concurrency(), Setting.UNSET);
        out.number(2, r.settings().backlog(), Setting.UNSET);
        out.number(3, r.settings().weight(), Setting.UNSET).flag(4, r.settings().isPaused());
        out.position(5, r.releaseUpTo().index(), r.releaseUpTo().ordinal());
        RateLimit rate = r.settings().rate();
        if (rate != null) {
          out.number(8, rate.rateMicros(), Setting.UNSET).number(9, rate.burstMicros());
        }
        out.flag(10, r.settings().isFairByTime());
        out.number(12, r.rounds().current()).number(14, r.rounds().sinceIndex());
      }
      case SchedulesRecord r -> ScheduleCodec.write(r, out);
      case IdempotencyKeyDeadlineRecord r ->
          out.number(1, r.nextCheckMicros())
              .position(2, r.validFrom().index(), r.validFrom().ordinal());
      case GroupRecord r -> {
        out.number(1, r.machineVersion()).number(2, r.logTimeMicros());
        out.position(5, r.turn().index(), r.turn().ordinal());
        out.message(7, r.settings(), RecordCodec::write).number(8, r.clockOffsetMillis());
        if (r.erasure() != null) {
          out.message(10, r.erasure(), SweepCodec::write);
        }
        out.number(12, r.erasedIndex()).number(14, r.leaderSinceMicros());
      }
      case QueueRecord r -> CatalogueCodec.write(r, out);
      case CatalogueRecord r -> CatalogueCodec.write(r, out);
      case SettingsRecord r -> CatalogueCodec.write(r, out);
      case ConfigRecord r -> out.text(1, r.value());
      case MemberRecord r -> CatalogueCodec.write(r, out);
      case ApiKeyRecord r -> CatalogueCodec.write(r, out);
      case AuthenticationRecord _ -> {}
      case DirectoryRecord r -> GroupCodec.write(r, out);
      case FenceRecord r -> out.number(1, r.index()).flag(2, r.isClosed());
    }
  }

  private static StateRecord read(RecordKey key, FieldReader in) {
    return switch (key) {
      case RecordKey.OfFlow(var queue, var tenant) ->
          new FlowRecord(
              queue,
              tenant,
              in.number(1),
              in.number(2),
              in.number(3),
              in.position(4, MessagePosition::new),
              in.position(6, MessagePosition::new),
              in.integer(8, 1),
              in.number(9),
              in.position(10, RingPosition::new),
              in.flag(12),
              in.text(13),
              in.flag(14),
              in.message(16, RecordCodec::readFlowLimits),
              in.number(18),
              in.number(20),
              in.number(22),
              in.number(24),
              in.message(26, RecordCodec::readKinds),
              in.message(FLOW_LANES, LaneCodec::readCounts));
      case RecordKey.OfMessage(var queue, var tenant, var position) ->
          new MessageRecord(queue, tenant, position, MessageCodec.read(position, in));
      case RecordKey.OfPayload _ -> throw new IllegalArgumentException("A payload has no fields");
      case RecordKey.OfLease(var queue, var lease) -> {
        String tenant = in.text(1);
        MessagePosition position = in.position(2, MessagePosition::new);
        yield new LeaseRecord(
            queue,
            lease,
            tenant,
            position,
            in.message(4, message -> MessageCodec.read(position, message)),
            new ConsumerId(in.number(5), in.number(6)),
            in.number(7),
            in.constant(10, LeaseRecord.State.values(), RecordCodec::numberOf),
            in.number(12),
            in.number(14),
            in.constant(16, LeaseRecord.Fate.values(), RecordCodec::numberOf),
            in.number(18, LeaseRecord.NOT_STOPPED),
            in.flag(20));
      }
      case RecordKey.OfDelayed(var queue, var tenant, var dueMicros, var position) ->
          new DelayedMessageRecord(
              queue,
              tenant,
              dueMicros,
              position,
              in.message(2, message -> MessageCodec.read(position, message)),
              in.constant(4, RowKind.values(), RecordCodec::numberOf));
      case RecordKey.OfJob job -> JobCodec.read(job, in);
      case RecordKey.OfUniqueKey(var queue, var name) ->
          new UniqueKeyRecord(queue, name, new MessageId(in.fixed(1), in.fixed(2)));
      case RecordKey.OfSchedules(var queue) -> ScheduleCodec.read(queue, in);
      case RecordKey.OfLane lane -> LaneCodec.read(lane, in);
      case RecordKey.OfLaneMessage message -> LaneCodec.read(message, in);
      case RecordKey.OfLaneTimer(var queue, var tenant, var micros, var lane) ->
          new LaneTimerRecord(queue, tenant, micros, lane);
      case RecordKey.OfFailure(var queue, var published) ->
          new FailureHistoryRecord(
              queue,
              published,
              new FailureHistory(in.messages(1, RecordCodec::readAttempt), in.number(2)));
      case RecordKey.OfConsumer(var queue, var consumer) ->
          new ConsumerRecord(
              queue,
              consumer,
              in.number(1),
              in.number(2),
              in.position(3, LeaseId::new),
              in.position(5, RingPosition::new));
      case RecordKey.OfDigest(var queue) ->
          new DigestRecord(queue, new Digest(in.fixed(1), in.fixed(2)));
      case RecordKey.OfSharedLimit(var sharedLimit) ->
          new SharedLimitRecord(
              sharedLimit,
              in.number(1),
              in.number(2),
              in.number(3),
              in.integer(4),
              in.number(5),
              in.position(6, QueueId::new),
              in.flag(8),
              in.flag(10),
              in.number(12),
              in.number(14, Setting.UNSET),
              in.flag(16),
              in.number(18),
              in.number(20),
              in.optional(22));
      case RecordKey.OfIdempotencyKey(var queue, var used) ->
          new IdempotencyKeyRecord(
              queue,
              used,
              new MessageId(in.fixed(1), in.fixed(2)),
              in.position(3, MessagePosition::new),
              in.number(5),
              in.integer(6),
              readPage(in));
      case RecordKey.OfKeyCheck(var queue, var checkMicros, var used) ->
          new IdempotencyKeyCheckRecord(
              new IdempotencyKeyRecord(
                  queue,
                  used,
                  new MessageId(in.fixed(1), in.fixed(2)),
                  in.position(3, MessagePosition::new),
                  checkMicros,
                  in.integer(6),
                  readPage(in)),
              in.flag(12));
      case RecordKey.OfKeyDeadline(var queue) ->
          new IdempotencyKeyDeadlineRecord(
              queue, in.number(1), in.position(2, MessagePosition::new));
      case RecordKey.OfTenantSettings(var queue, var tenant) ->
          readTenantSettings(queue, tenant, in);
      case RecordKey.OfGroup() -> {
        int version = in.integer(1);
        long logTimeMicros = in.number(2);
        QueueId turn = in.position(5, QueueId::new);
        yield new GroupRecord(
            version,
            logTimeMicros,
            in.message(7, RecordCodec::readSettings),
            turn,
            in.number(8),
            in.optionalMessage(10, SweepCodec::readErasure),
            in.number(12),
            in.number(14));
      }
      case RecordKey.OfQueue(var queue) -> CatalogueCodec.readQueue(queue, in);
      case RecordKey.OfCatalogue(var name) -> CatalogueCodec.readEntry(name, in);
      case RecordKey.OfSettings(var target) -> CatalogueCodec.readLayers(target, in);
      case RecordKey.OfConfig(var name) -> new ConfigRecord(name, in.text(1));
      case RecordKey.OfMember(var nodeId) -> CatalogueCodec.readMember(nodeId, in);
      case RecordKey.OfApiKey(var id) -> CatalogueCodec.readApiKey(id, in);
      case RecordKey.OfAuthentication() -> new AuthenticationRecord();
      case RecordKey.OfDirectory() -> GroupCodec.readDirectory(in);
      case RecordKey.OfFence() -> new FenceRecord(in.number(1), in.flag(2));
    };
  }

  private static DelayedCounts readKinds(FieldReader in) {
    return in.isEmpty()
        ? DelayedCounts.NONE
        : new DelayedCounts(in.number(1), in.number(2), in.number(3), in.number(4));
  }

  private static TenantSettingsRecord readTenantSettings(
      QueueId queue, String tenant, FieldReader in) {
    long concurrency = in.number(1, Setting.UNSET);
    long backlog = in.number(2, Setting.UNSET);
    long weight = in.number(3, Setting.UNSET);
    boolean isPaused = in.flag(4);
    RingPosition releaseUpTo = in.position(5, RingPosition::new);
    long rateMicros = in.number(8, Setting.UNSET);
    RateLimit rate = rateMicros == Setting.UNSET ? null : new RateLimit(rateMicros, in.number(9));
    return new TenantSettingsRecord(
        queue,
        tenant,
        new TenantSettings(concurrency, backlog, weight, isPaused, in.flag(10), rate),
        releaseUpTo,
        new TenantSettingsRecord.Rounds(in.number(12), in.number(14)));
  }

  private static void write(FlowLimits limits, FieldWriter out) {
    for (String sharedLimit : limits.needed()) {
      out.element(1, sharedLimit);
    }
    out.number(2, limits.futileMoves()).flag(3, limits.isStarved());
    out.number(4, limits.checkAtMicros()).number(5, limits.pausedUntilMicros());
    out.number(6, limits.tokensMicros()).number(7, limits.remainder());
    out.number(8, limits.refilledAtMicros()).number(9, limits.keptUntilMicros());
    out.number(10, limits.requestedUntilMicros());
    for (ExpiringCount.Bucket bucket : limits.dedupKeys().buckets()) {
      int start = out.begin(12);
      out.number(1, bucket.untilMicros()).number(2, bucket.count()).endElement(start);
    }
    MessageCodec.writeId(16, limits.pausedBy(), out.flag(14, limits.hasBoundSchedules()));
  }

  private static FlowLimits readFlowLimits(FieldReader in) {
    return new FlowLimits(
        in.texts(1),
        in.integer(2),
        in.flag(3),
        in.number(4),
        in.number(5),
        in.number(6),
        in.integer(7),
        in.number(8),
        in.number(9),
        in.number(10),
        new ExpiringCount(
            in.messages(12, each -> new ExpiringCount.Bucket(each.number(1), each.number(2)))),
        in.flag(14),
        MessageCodec.readId(16, in));
  }

  private static void write(FailureHistory history, FieldWriter out) {
    for (FailedAttempt attempt : history.attempts()) {
      int start = out.begin(1);
      out.number(1, attempt.number()).number(2, numberOf(attempt.kind()));
      out.number(3, attempt.failedAtMillis()).text(4, attempt.error());
      out.text(5, attempt.stackTrace()).endElement(start);
    }
    out.number(2, history.firstLeaseMillis());
  }

  private static FailedAttempt readAttempt(FieldReader in) {
    return new FailedAttempt(
        in.integer(1),
        in.constant(2, FailedAttempt.Kind.values(), RecordCodec::numberOf),
        in.number(3),
        in.text(4),
        in.text(5));
  }

  static int numberOf(FailedAttempt.Kind kind) {
    return switch (kind) {
      case NACKED -> 1;
      case EXPIRED -> 2;
      case DISCONNECTED -> 3;
    };
  }

  static int numberOf(RowKind kind) {
    return switch (kind) {
      case MESSAGE -> 0;
      case DEAD_LETTER -> 1;
      case FOLLOW_UP -> 2;
      case SCHEDULE -> 3;
      case RESULT -> 4;
      case BLOCKED -> 5;
    };
  }

  private static int numberOf(LeaseRecord.Fate fate) {
    return switch (fate) {
      case KEPT -> 0;
      case REPLACED -> 1;
      case CANCELLED -> 2;
    };
  }

  private static int numberOf(LeaseRecord.State state) {
    return switch (state) {
      case ACTIVE -> 0;
      case EXPIRED -> 1;
      case FAILED_BY_EXPIRY -> 2;
      case FAILED_BY_DISCONNECT -> 3;
      case DISCONNECTED -> 4;
    };
  }

  private static void writePage(List<MessageId> ids, FieldWriter out) {
    out.messages(KEY_PAGE, ids, (id, to) -> to.fixed(1, id.high()).fixed(2, id.low()));
  }

  private static List<MessageId> readPage(FieldReader in) {
    return in.messages(KEY_PAGE, id -> new MessageId(id.fixed(1), id.fixed(2)));
  }

  static void write(GroupSettings settings, FieldWriter out) {
    out.number(1, settings.quantum()).number(2, settings.leasesPerQueueMax());
    out.number(3, settings.leasesPerGroupMax()).number(4, settings.deliveriesPerEntryMax());
    out.number(5, settings.expiriesPerEntryMax()).number(6, settings.movesPerEntryMax());
    out.number(7, settings.maxAttempts()).number(8, settings.idempotencyWindowMillis());
  }

  static GroupSettings readSettings(FieldReader in) {
    return new GroupSettings(
        in.integer(1),
        in.integer(2),
        in.integer(3),
        in.integer(4),
        in.integer(5),
        in.integer(6),
        in.integer(7),
        in.number(8));
  }
}
