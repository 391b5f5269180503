package dev.vez.ports.storage;

import dev.vez.domain.access.Grant;
import dev.vez.domain.config.GroupSettings;
import dev.vez.domain.config.NamePatterns;
import dev.vez.domain.config.RateLimit;
import dev.vez.domain.config.Setting;
import dev.vez.domain.config.Settings;
import dev.vez.domain.config.Target;
import dev.vez.domain.config.TenantSettings;
import dev.vez.domain.hash.Digest;
import dev.vez.domain.id.ConsumerId;
import dev.vez.domain.id.GroupId;
import dev.vez.domain.id.LeaseId;
import dev.vez.domain.id.MessageId;
import dev.vez.domain.id.MessagePosition;
import dev.vez.domain.id.QueueId;
import dev.vez.domain.id.RingPosition;
import dev.vez.domain.id.SweepId;
import dev.vez.domain.message.BatchCounts;
import dev.vez.domain.message.BatchRef;
import dev.vez.domain.message.Bytes;
import dev.vez.domain.message.DelayedCounts;
import dev.vez.domain.message.FailedAttempt;
import dev.vez.domain.message.FailureHistory;
import dev.vez.domain.message.MessageCursor;
import dev.vez.domain.message.MessageMetadata;
import dev.vez.domain.message.MessageState;
import dev.vez.domain.message.MessageTraits;
import dev.vez.domain.message.Place;
import dev.vez.domain.message.Recurrence;
import dev.vez.domain.message.RowKind;
import dev.vez.domain.message.Setbacks;
import dev.vez.domain.message.Tracking;
import dev.vez.domain.record.ApiKeyRecord;
import dev.vez.domain.record.AuthenticationRecord;
import dev.vez.domain.record.CatalogueRecord;
import dev.vez.domain.record.ConfigRecord;
import dev.vez.domain.record.ConsumerRecord;
import dev.vez.domain.record.DelayedMessageRecord;
import dev.vez.domain.record.DigestRecord;
import dev.vez.domain.record.DirectoryRecord;
import dev.vez.domain.record.ErasureProgress;
import dev.vez.domain.record.ExpiringCount;
import dev.vez.domain.record.FailureHistoryRecord;
import dev.vez.domain.record.FenceRecord;
import dev.vez.domain.record.FlowLimits;
import dev.vez.domain.record.FlowRecord;
import dev.vez.domain.record.GroupRecord;
import dev.vez.domain.record.IdempotencyKeyCheckRecord;
import dev.vez.domain.record.IdempotencyKeyDeadlineRecord;
import dev.vez.domain.record.IdempotencyKeyRecord;
import dev.vez.domain.record.JobDetails;
import dev.vez.domain.record.JobRecord;
import dev.vez.domain.record.LaneCounts;
import dev.vez.domain.record.LaneMessageRecord;
import dev.vez.domain.record.LaneRecord;
import dev.vez.domain.record.LaneTimerRecord;
import dev.vez.domain.record.LeaseRecord;
import dev.vez.domain.record.MemberRecord;
import dev.vez.domain.record.MessageRecord;
import dev.vez.domain.record.NamedGroup;
import dev.vez.domain.record.PayloadRecord;
import dev.vez.domain.record.Placement;
import dev.vez.domain.record.QueueRecord;
import dev.vez.domain.record.SchedulesRecord;
import dev.vez.domain.record.SettingsRecord;
import dev.vez.domain.record.SharedLimitRecord;
import dev.vez.domain.record.StateRecord;
import dev.vez.domain.record.Sweep;
import dev.vez.domain.record.SweepTask;
import dev.vez.domain.record.TenantSettingsRecord;
import dev.vez.domain.record.UniqueKeyRecord;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.stream.Stream;

/** Records for tests. All fields have different values, so that tests notice if two are swapped. */
public final class SampleRecords {

  private static final RateLimit GREATEST =
      new RateLimit(SharedLimitRecord.RATE_MICROS_MAX, SharedLimitRecord.BURST_MICROS_MAX);

  /** A value of each class. */
  private static final Settings SETTINGS =
      Settings.of(Setting.VISIBILITY_TIMEOUT, 45_000)
          .with(Setting.MAX_ATTEMPTS, 0)
          .with(Setting.FAIR_BY, "time")
          .with(Setting.KEEP_ORDER, true)
          .with(Setting.SHARED_LIMITS, List.of("llm", "customer:{tenant}"));

  private SampleRecords() {}

  /** Returns one record of each type. Those that belong to a queue belong to this one. */
  public static List<StateRecord> ofEveryType(QueueId queue) {
    return List.of(
        group(),
        new QueueRecord(queue, SETTINGS, new QueueId(46, 49)),
        flow(queue, "tenant-1"),
        message(queue, "tenant-1", new MessagePosition(21, 2)),
        payload(queue, new MessagePosition(20, 1), "payload"),
        lease(queue, new LeaseId(22, 3)),
        consumer(queue, new ConsumerId(4, 5)),
        digest(queue),
        catalogue("orders"),
        settings("orders"),
        config("throttle.acme"),
        bucket("provider:slow"),
        new MemberRecord(3, "f-1", "n3:5556", "n3:5555", MemberRecord.Role.LEARNER),
        new ApiKeyRecord(
            "key-1",
            "billing",
            Bytes.wrap("0123456789abcdef0123456789ABCDEF".getBytes(StandardCharsets.UTF_8)),
            1_700_000_104_000L,
            1_700_000_105_000L,
            true,
            List.of(new Grant(Grant.Kind.PRODUCE, "*"), new Grant(Grant.Kind.ADMIN, "orders.*")),
            "key-2"),
        new AuthenticationRecord(),
        delayed(queue, 1_700_000_060_123_456L, new MessagePosition(61, 62)),
        failure(queue, new MessagePosition(20, 1)),
        idempotencyKey(queue),
        new IdempotencyKeyCheckRecord(idempotencyKey(queue), true),
        new IdempotencyKeyDeadlineRecord(queue, 98, MessagePosition.NONE),
        new TenantSettingsRecord(
            queue, "tenant-5", new TenantSettings(99, 100, 101, true), new RingPosition(102, 103)),
        new UniqueKeyRecord(queue, "invoice-1", new MessageId(135, 136)),
        new SchedulesRecord(
            queue, List.of("nightly", "hourly"), List.of(210L, -211L), 210, 212, List.of("weekly")),
        new JobRecord(
            queue,
            new MessageId(135, 136),
            "owner-1",
            "tenant-9",
            Place.of(137, RowKind.FOLLOW_UP),
            new MessagePosition(138, 139),
            new JobDetails.Batch(
                new BatchCounts(201, 202, 203, 204, true),
                true,
                205,
                new BatchRef(queue, "outer", new MessageId(206, 207)),
                208,
                209)),
        new LaneRecord(
            queue,
            "tenant-10",
            "lane-1",
            401,
            402,
            new MessagePosition(403, 404),
            new LaneRecord.Front(new MessagePosition(405, 406), new MessagePosition(407, 408)),
            409,
            new LaneRecord.Tokens(410, 411, 412),
            413,
            400,
            new MessageId(414, 415)),
        new LaneMessageRecord(
            queue,
            "tenant-10",
            info(new MessagePosition(414, 415)).inLane("lane-1", new MessagePosition(416, 417))),
        new LaneTimerRecord(queue, "tenant-10", 418, "lane-1"),
        directory(90),
        new FenceRecord(90, true));
  }

  private static JobRecord job(QueueId queue, long id, JobDetails details) {
    return new JobRecord(
        queue,
        new MessageId(135, id),
        "tenant-9",
        "tenant-9",
        Place.PENDING,
        new MessagePosition(138, 139),
        details);
  }

  private static IdempotencyKeyRecord idempotencyKey(QueueId queue) {
    return new IdempotencyKeyRecord(
        queue,
        "order-1",
        new MessageId(91, 92),
        new MessagePosition(93, 94),
        95,
        96,
        List.of(IdempotencyKeyRecord.NO_MESSAGE, new MessageId(97, 99)));
  }

  /** Returns a key that shares the limits of another one. */
  private static ApiKeyRecord apiKeySharingLimits() {
    return new ApiKeyRecord(
            "key-3",
            "",
            Bytes.wrap(new byte[ApiKeyRecord.HASH_BYTES]),
            0,
            0,
            false,
            List.of(),
            "key-2")
        .sharingLimitsOf("key-1");
  }

  /**
   * Returns one record of each type, followed by records with all enum constants, and by those of a
   * queue that is fair by time.
   */
  public static List<StateRecord> ofEveryForm(QueueId queue) {
    var records = new ArrayList<StateRecord>(ofEveryType(queue));
    for (MemberRecord.Role role : MemberRecord.Role.values()) {
      records.add(new MemberRecord(1, "", "", "", role));
    }
    records.addAll(ofWorkerTime(queue));
    records.add(new QueueRecord(queue, Settings.NONE, QueueId.NONE, "", sweeps()));
    records.addAll(ofSharedLimits(queue));
    records.add(apiKeySharingLimits());
    records.add(new MemberRecord(1, "", "", "", MemberRecord.Role.VOTER, /* isAway= */ true));
    records.add(new CatalogueRecord("a", queue, "key-1"));
    records.add(new QueueRecord(queue, Settings.NONE, QueueId.NONE, "key-1", List.of()));
    records.add(new IdempotencyKeyDeadlineRecord(queue, 98, new MessagePosition(99, 100)));
    records.addAll(ofCancellation(queue));
    var run = MessageTraits.NONE.withRun(new MessageTraits.Run("nightly", 311));
    var position = new MessagePosition(312, 313);
    records.add(new MessageRecord(queue, "tenant-11", position, info(position).with(run, 314)));
    records.addAll(
        List.of(
            job(queue, 2, new JobDetails.Progress(Bytes.wrap(new byte[] {0, -1}))),
            job(queue, 3, JobDetails.Outcome.EXPIRED),
            job(
                queue,
                4,
                new JobDetails.Schedule(
                    new Recurrence(301, "0 2 * * *", "Asia/Tokyo"),
                    302,
                    303,
                    304,
                    new JobDetails.Schedule.Runs(307, 308, 309),
                    true,
                    310))));
    records.add(
        job(
            queue,
            5,
            new JobDetails.Schedule(
                new Recurrence(0, "0 2 L * *", "", 312, 311, 322),
                302,
                303,
                304,
                JobDetails.Schedule.Runs.NONE,
                false,
                0)));
    records.add(
        new MessageRecord(
            queue, "tenant-12", position, info(position).with(new Setbacks(315, 316, 317, true))));
    return records;
  }

  private static List<StateRecord> ofCancellation(QueueId queue) {
    MessagePosition position = new MessagePosition(11, 12);
    Sweep cancellation =
        new Sweep(
            SweepTask.Purge.cancelling("tenant-6"),
            new SweepId(105, 106),
            MessageState.LEASED,
            142);
    return List.of(
        new QueueRecord(queue, Settings.NONE, QueueId.NONE, "", List.of(cancellation)),
        new LeaseRecord(
            queue,
            new LeaseId(9, 10),
            "tenant-6",
            position,
            info(position),
            new ConsumerId(13, 14),
            15,
            LeaseRecord.State.ACTIVE,
            110,
            0,
            LeaseRecord.Fate.CANCELLED,
            143,
            /* isClaimed= */ true));
  }

  /** Returns records with the smallest and greatest allowed values. */
  public static List<StateRecord> atTheLimits() {
    var last = new QueueId(Long.MAX_VALUE, Integer.MAX_VALUE);
    return List.of(
        new GroupRecord(
            Integer.MAX_VALUE,
            Long.MAX_VALUE,
            new GroupSettings(
                1_000_000,
                Integer.MAX_VALUE,
                Integer.MAX_VALUE,
                Integer.MAX_VALUE,
                Integer.MAX_VALUE,
                Integer.MAX_VALUE,
                Integer.MAX_VALUE,
                86_400_000),
            QueueId.NONE,
            -36_000_000,
            new ErasureProgress(
                "tenant",
                new SweepId(Long.MAX_VALUE, Integer.MAX_VALUE),
                Integer.MAX_VALUE,
                true,
                Long.MAX_VALUE,
                new ErasureProgress.At(
                    last,
                    ErasureProgress.Part.KEYS,
                    Long.MAX_VALUE,
                    new MessageCursor("other", Long.MAX_VALUE, MessagePosition.NONE, "lane"))),
            Long.MAX_VALUE,
            /* leaderSinceMicros= */ 318),
        new QueueRecord(QueueId.NONE, 1_000),
        new QueueRecord(last, Settings.of(Setting.TTL, Long.MAX_VALUE), last),
        new FlowRecord(
            last,
            "",
            0,
            0,
            0,
            MessagePosition.NONE,
            MessagePosition.NONE,
            1,
            0,
            RingPosition.NONE,
            false,
            "",
            false),
        new FlowRecord(
            last,
            "z",
            Long.MAX_VALUE,
            Long.MAX_VALUE,
            Long.MAX_VALUE,
            new MessagePosition(Long.MAX_VALUE, Integer.MAX_VALUE),
            new MessagePosition(Long.MAX_VALUE, Integer.MAX_VALUE),
            Integer.MAX_VALUE,
            Long.MAX_VALUE,
            new RingPosition(Long.MAX_VALUE, Integer.MAX_VALUE),
            true,
            "k".repeat(1_024),
            true),
        new MessageRecord(
            last,
            "",
            MessagePosition.NONE,
            new MessageMetadata(
                new MessageId(Long.MIN_VALUE, -1), MessagePosition.NONE, 1, List.of(), 0, 0, 0, 0)),
        new MessageRecord(
            last,
            "",
            new MessagePosition(Long.MAX_VALUE, Integer.MAX_VALUE),
            new MessageMetadata(
                new MessageId(0, 0),
                MessagePosition.NONE,
                Integer.MAX_VALUE,
                List.of("", "\0", "k".repeat(1_024)),
                Integer.MAX_VALUE,
                Long.MAX_VALUE,
                Long.MIN_VALUE,
                Long.MIN_VALUE)),
        new PayloadRecord(last, MessagePosition.NONE, Bytes.EMPTY),
        new LeaseRecord(
            last,
            new LeaseId(Long.MAX_VALUE, Integer.MAX_VALUE),
            "",
            MessagePosition.NONE,
            new MessageMetadata(
                new MessageId(-1, -1), MessagePosition.NONE, 1, List.of(), 0, -1, -1, -1),
            new ConsumerId(Long.MAX_VALUE, Long.MAX_VALUE),
            Long.MAX_VALUE,
            LeaseRecord.State.ACTIVE,
            0,
            0,
            LeaseRecord.Fate.KEPT,
            LeaseRecord.NOT_STOPPED,
            /* isClaimed= */ false),
        new ConsumerRecord(
            last, new ConsumerId(1, Long.MAX_VALUE), 0, 0, LeaseId.NONE, RingPosition.NONE),
        new DigestRecord(QueueId.NONE, Digest.ZERO),
        new DigestRecord(last, new Digest(-1, Long.MIN_VALUE)),
        new CatalogueRecord("", last, ""),
        new ConfigRecord("", "\0"),
        new ConfigRecord("k".repeat(256), "\u20ac".repeat(341)),
        new SharedLimitRecord("\0", 0, 0, 0, 0, 0, QueueId.NONE, false),
        new SharedLimitRecord(
            "k".repeat(1_024),
            SharedLimitRecord.RATE_MICROS_MAX,
            SharedLimitRecord.BURST_MICROS_MAX,
            SharedLimitRecord.BURST_MICROS_MAX,
            SharedLimitRecord.MICROS - 1,
            Long.MAX_VALUE,
            last,
            true),
        new MemberRecord(1, "", "a:1", "b:2", MemberRecord.Role.VOTER),
        new MemberRecord(Long.MAX_VALUE, "f", "a:3", "b:4", MemberRecord.Role.LEARNER),
        new ApiKeyRecord(
            "",
            "",
            Bytes.wrap(new byte[ApiKeyRecord.HASH_BYTES]),
            Long.MIN_VALUE,
            Long.MAX_VALUE,
            false,
            List.of(),
            ""),
        new DelayedMessageRecord(
            last, "", 0, MessagePosition.NONE, info(MessagePosition.NONE), RowKind.MESSAGE),
        new DelayedMessageRecord(
            last,
            "z",
            Long.MAX_VALUE,
            new MessagePosition(Long.MAX_VALUE, Integer.MAX_VALUE),
            info(MessagePosition.NONE),
            RowKind.RESULT),
        new FailureHistoryRecord(last, MessagePosition.NONE, FailureHistory.NONE),
        new FailureHistoryRecord(
            last,
            new MessagePosition(Long.MAX_VALUE, Integer.MAX_VALUE),
            new FailureHistory(
                Collections.nCopies(
                    FailureHistory.ATTEMPTS_MAX,
                    new FailedAttempt(
                        Integer.MAX_VALUE,
                        FailedAttempt.Kind.EXPIRED,
                        Long.MAX_VALUE,
                        "\0\u20ac\"")))),
        new IdempotencyKeyRecord(
            last,
            "\u0000",
            new MessageId(-1, -1),
            new MessagePosition(Long.MAX_VALUE, Integer.MAX_VALUE),
            Long.MAX_VALUE,
            Integer.MAX_VALUE,
            List.of(new MessageId(-1, -1))),
        new IdempotencyKeyCheckRecord(
            new IdempotencyKeyRecord(
                last, "k".repeat(128), new MessageId(0, 0), MessagePosition.NONE, 0, 0, List.of()),
            false),
        new IdempotencyKeyDeadlineRecord(last, Long.MAX_VALUE, MessagePosition.NONE),
        new TenantSettingsRecord(last, "", TenantSettings.NONE, RingPosition.NONE),
        new TenantSettingsRecord(
            last,
            "k".repeat(256),
            new TenantSettings(
                Setting.CONCURRENCY.type().max(),
                Setting.BACKLOG.type().max(),
                Setting.WEIGHT.type().max(),
                true,
                true,
                GREATEST),
            new RingPosition(Long.MAX_VALUE, Integer.MAX_VALUE)));
  }

  public static GroupRecord group() {
    return new GroupRecord(
        1,
        1_700_000_000_123_456L,
        new GroupSettings(2, 3, 4, 5, 6, 7, 12, 1_013),
        new QueueId(10, 11),
        /* clockOffsetMillis= */ 0,
        /* erasure= */ null,
        /* erasedIndex= */ 0,
        /* leaderSinceMicros= */ 318);
  }

  public static FlowRecord flow(QueueId queue, String tenant) {
    return new FlowRecord(
        queue,
        tenant,
        12,
        13,
        54,
        new MessagePosition(14, 15),
        new MessagePosition(16, 17),
        18,
        19,
        new RingPosition(20, 21),
        true,
        "provider:fast",
        false);
  }

  /** Returns records that only a queue has that is fair by time. */
  private static List<StateRecord> ofWorkerTime(QueueId queue) {
    return List.of(
        new TenantSettingsRecord(
            queue,
            TenantSettings.EACH_TENANT,
            TenantSettings.NONE.with(Setting.FAIR_BY, TenantSettings.BY_TIME),
            RingPosition.NONE,
            new TenantSettingsRecord.Rounds(104, 105)),
        new FlowRecord(
            queue,
            "tenant-6",
            1,
            2,
            0,
            new MessagePosition(3, 4),
            new MessagePosition(5, 6),
            1,
            -107,
            new RingPosition(7, 8),
            false,
            "",
            false,
            FlowLimits.NONE,
            108,
            109,
            140,
            141,
            DelayedCounts.NONE,
            LaneCounts.NONE),
        new LeaseRecord(
            queue,
            new LeaseId(9, 10),
            "tenant-6",
            new MessagePosition(11, 12),
            info(new MessagePosition(11, 12)),
            new ConsumerId(13, 14),
            15,
            LeaseRecord.State.ACTIVE,
            110,
            111,
            LeaseRecord.Fate.REPLACED,
            LeaseRecord.NOT_STOPPED,
            /* isClaimed= */ false));
  }

  /** Returns records with everything that shared limits and rates of tenants add. */
  private static List<StateRecord> ofSharedLimits(QueueId queue) {
    return List.of(
        new SharedLimitRecord(
            "tenant:*",
            112,
            115,
            -113,
            114,
            116,
            new QueueId(117, 118),
            false,
            true,
            119,
            120,
            true,
            121,
            122,
            "tenant:acme"),
        new TenantSettingsRecord(
            queue,
            "tenant-7",
            TenantSettings.NONE.with(Setting.RATE, 123).with(Setting.BURST, 124),
            RingPosition.NONE),
        new FlowRecord(
            queue,
            "tenant-7",
            1,
            0,
            0,
            new MessagePosition(3, 4),
            new MessagePosition(5, 6),
            1,
            1,
            new RingPosition(7, 8),
            true,
            "llm",
            false,
            new FlowLimits(
                List.of("llm", "llm:tokens"),
                9,
                true,
                125,
                126,
                -127,
                128,
                129,
                0,
                124,
                new ExpiringCount(List.of(new ExpiringCount.Bucket(130, 131))),
                true,
                new MessageId(319, 320)),
            0,
            0,
            0,
            0,
            new DelayedCounts(205, 206, 207, 208),
            new LaneCounts(419, 420, 421)),
        new MessageRecord(
            queue,
            "tenant-7",
            new MessagePosition(3, 4),
            new MessageMetadata(
                new MessageId(1, 2),
                new MessagePosition(3, 4),
                1,
                List.of("llm", "llm:tokens"),
                List.of(1, 130),
                0,
                0,
                5,
                0,
                new MessageTraits("invoice-2", 142, 143)
                    .withBatch(new BatchRef(queue, "import", new MessageId(209, 210)))
                    .withCounts(new BatchCounts(211, 212, 213, 214))
                    .withGuarantees(143, 215, new BatchRef(queue, "outer", new MessageId(206, 207)))
                    .withTracking(new Tracking("owner-2", "mail", true)))));
  }

  public static MessageRecord message(QueueId queue, String tenant, MessagePosition position) {
    return new MessageRecord(queue, tenant, position, info(position));
  }

  public static PayloadRecord payload(QueueId queue, MessagePosition published, String text) {
    return new PayloadRecord(queue, published, Bytes.wrap(text.getBytes(StandardCharsets.UTF_8)));
  }

  public static LeaseRecord lease(QueueId queue, LeaseId id) {
    return new LeaseRecord(
        queue,
        id,
        "tenant-2",
        new MessagePosition(23, 24),
        info(new MessagePosition(25, 26)),
        new ConsumerId(27, 28),
        1_700_000_030_123_456L,
        LeaseRecord.State.ACTIVE,
        0,
        0,
        LeaseRecord.Fate.KEPT,
        LeaseRecord.NOT_STOPPED,
        /* isClaimed= */ false);
  }

  public static ConsumerRecord consumer(QueueId queue, ConsumerId id) {
    return new ConsumerRecord(queue, id, 29, 30, new LeaseId(31, 32), new RingPosition(33, 34));
  }

  public static DigestRecord digest(QueueId queue) {
    return new DigestRecord(queue, new Digest(35, 36));
  }

  public static CatalogueRecord catalogue(String name) {
    return new CatalogueRecord(name, new QueueId(37, 38), "");
  }

  public static SettingsRecord settings(String queue) {
    return new SettingsRecord(
        Target.ofTenant(queue, "tenant-1"),
        new SettingsRecord.Layer(SETTINGS, List.of(Setting.SHARED_LIMITS)),
        new SettingsRecord.Layer(
            Settings.of(Setting.ON_ENQUEUE, "return 40"), List.of(Setting.ON_ENQUEUE)),
        "41",
        "key-1");
  }

  public static ConfigRecord config(String key) {
    return new ConfigRecord(key, "51, 52");
  }

  public static SharedLimitRecord bucket(String sharedLimit) {
    return new SharedLimitRecord(
        sharedLimit, 51, 54, 53, 52, 1_700_000_000_055_055L, new QueueId(56, 57), true);
  }

  public static DelayedMessageRecord delayed(
      QueueId queue, long dueMicros, MessagePosition position) {
    return new DelayedMessageRecord(
        queue,
        "tenant-3",
        dueMicros,
        position,
        info(new MessagePosition(63, 64)),
        RowKind.DEAD_LETTER);
  }

  public static FailureHistoryRecord failure(QueueId queue, MessagePosition published) {
    return new FailureHistoryRecord(
        queue,
        published,
        new FailureHistory(
            List.of(
                new FailedAttempt(65, FailedAttempt.Kind.NACKED, 66, "it broke"),
                new FailedAttempt(67, FailedAttempt.Kind.EXPIRED, 68, ""))));
  }

  private static List<Sweep> sweeps() {
    return Stream.of(
            new SweepTask.Purge("tenant-4", 69),
            new SweepTask.Redrive(new QueueId(71, 72), 73, "tenant-5", "error", 74),
            new SweepTask.Redrive(QueueId.NONE, 0, null, null, 0),
            new SweepTask.Retry("tenant-6", "lane-2", "timeout"),
            new SweepTask.Purge("tenant-7", 75, false, "lane-3", "refused"),
            new SweepTask.Redrive(QueueId.NONE, 0, "tenant-8", null, 0, false, "lane-4"))
        .map(SampleRecords::sweep)
        .toList();
  }

  private static Sweep sweep(SweepTask task) {
    return new Sweep(
        task,
        new SweepId(105, 106),
        MessageState.DELAYED,
        new MessageCursor("tenant-7", 108, new MessagePosition(109, 110)),
        111,
        112,
        true,
        0,
        321);
  }

  private static MessageMetadata info(MessagePosition published) {
    return new MessageMetadata(
        new MessageId(0x0190_0000_0000_7000L, 0x8000_0000_0000_0001L),
        published,
        43,
        List.of("api", "tenant-1", "api"),
        44,
        1_700_000_000_045L,
        0x4647_4849_5051_5253L,
        0x5455_5657_5859_6061L);
  }

  /** Returns a directory with a group that is moving from node 1 to node 4. */
  static DirectoryRecord directory(long index) {
    List<Placement.Replica> founders = List.of(new Placement.Replica(1, "folder-1", "n1:5556", 40));
    List<Placement.Replica> wanted = List.of(new Placement.Replica(4, "folder-4", "n4:5556", 80));
    NamedGroup group =
        new NamedGroup(
            new GroupId(3, "billing"),
            new NamePatterns(List.of("billing-*", "invoices"), List.of("stripe:*")),
            new Placement(40, 80, 3, founders, wanted, founders));
    return new DirectoryRecord(index, 8, 5, List.of(group), List.of(2), GroupSettings.DEFAULT, 1);
  }
}
