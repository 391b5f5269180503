package dev.vez.ports.storage;

import dev.vez.domain.access.Grant;
import dev.vez.domain.config.GroupSettings;
import dev.vez.domain.config.RateLimit;
import dev.vez.domain.config.Setting;
import dev.vez.domain.config.SettingType;
import dev.vez.domain.config.Settings;
import dev.vez.domain.config.Target;
import dev.vez.domain.config.TenantSettings;
import dev.vez.domain.config.TextMap;
import dev.vez.domain.hash.Digest;
import dev.vez.domain.id.ConsumerId;
import dev.vez.domain.id.LeaseId;
import dev.vez.domain.id.MessageId;
import dev.vez.domain.id.MessagePosition;
import dev.vez.domain.id.QueueId;
import dev.vez.domain.id.RingPosition;
import dev.vez.domain.message.BatchCounts;
import dev.vez.domain.message.BatchRef;
import dev.vez.domain.message.Bytes;
import dev.vez.domain.message.DelayedCounts;
import dev.vez.domain.message.FailedAttempt;
import dev.vez.domain.message.FailureHistory;
import dev.vez.domain.message.LaneRef;
import dev.vez.domain.message.LimitAmount;
import dev.vez.domain.message.MessageMetadata;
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
import dev.vez.domain.record.Mutation;
import dev.vez.domain.record.Mutation.Put;
import dev.vez.domain.record.Mutation.Remove;
import dev.vez.domain.record.Mutation.RemoveQueue;
import dev.vez.domain.record.PayloadRecord;
import dev.vez.domain.record.QueueRecord;
import dev.vez.domain.record.SchedulesRecord;
import dev.vez.domain.record.SettingsRecord;
import dev.vez.domain.record.SharedLimitRecord;
import dev.vez.domain.record.StateRecord;
import dev.vez.domain.record.TenantSettingsRecord;
import dev.vez.domain.record.UniqueKeyRecord;
import java.util.List;
import java.util.Map;
import java.util.Random;
import net.jqwik.api.Arbitraries;
import net.jqwik.api.Arbitrary;
import org.jspecify.annotations.Nullable;

/**
 * Random records with arbitrary values. The key space is small, so that records often replace each
 * other.
 */
public final class RandomRecords {

  public static final List<QueueId> QUEUES =
      List.of(new QueueId(1, 0), new QueueId(1, 1), new QueueId(2, 0));

  public static final List<String> TENANTS =
      List.of("", "a", "a\0", "ab", "\uFFFF", "\uD83D\uDE00");

  public static final List<MessagePosition> PLACES =
      List.of(
          new MessagePosition(1, 0),
          new MessagePosition(1, 1),
          new MessagePosition(2, 0),
          new MessagePosition(300, 7));

  public static final List<String> LANES = List.of("l", "l\0", "lm");

  /** IDs of tracked jobs, in the order of their keys. */
  public static final List<MessageId> JOBS =
      List.of(new MessageId(1, 2), new MessageId(1, -1), new MessageId(-1, 0));

  private final Random random;

  private RandomRecords(Random random) {
    this.random = random;
  }

  /** Eleven writes and four removals for each removal of a queue. */
  public static Arbitrary<Mutation> mutations() {
    return Arbitraries.randomValue(random -> new RandomRecords(random).mutation());
  }

  /** Records of all types. */
  static Arbitrary<StateRecord> records() {
    return Arbitraries.randomValue(random -> new RandomRecords(random).record());
  }

  private Mutation mutation() {
    int choice = random.nextInt(16);
    if (choice == 0) {
      return new RemoveQueue(queue());
    }
    return choice < 5 ? new Remove(record().key()) : new Put(record());
  }

  private StateRecord record() {
    return switch (random.nextInt(26)) {
      case 0 ->
          new GroupRecord(
              positive(),
              number(),
              new GroupSettings(
                  1 + random.nextInt(1_000_000),
                  positive(),
                  positive(),
                  positive(),
                  positive(),
                  positive(),
                  random.nextInt(3),
                  1_000 + random.nextInt(5_000)),
              queue(),
              number(),
              /* erasure= */ null,
              number(),
              natural());
      case 1 -> queueRecord();
      case 2 ->
          new FlowRecord(
              queue(),
              oneOf(TENANTS),
              number(),
              number(),
              number(),
              anyPlace(),
              anyPlace(),
              positive(),
              number(),
              new RingPosition(natural(), random.nextInt(3)),
              random.nextBoolean(),
              oneOf(TENANTS),
              random.nextBoolean(),
              flowLimits(),
              number(),
              number(),
              natural(),
              natural(),
              new DelayedCounts(natural(), natural(), natural(), natural()),
              new LaneCounts(natural(), natural(), natural()));
      case 3 ->
          new MessageRecord(
              queue(),
              oneOf(TENANTS),
              oneOf(PLACES),
              info(oneOf(PLACES)).inLane(oneOf(TENANTS), anyPlace()));
      case 4 -> new PayloadRecord(queue(), oneOf(PLACES), bytes());
      case 5 ->
          new LeaseRecord(
              queue(),
              new LeaseId(1, random.nextInt(3)),
              oneOf(TENANTS),
              anyPlace(),
              info(anyPlace()),
              new ConsumerId(1, 1L + random.nextInt(3)),
              number(),
              oneOf(List.of(LeaseRecord.State.values())),
              number(),
              number(),
              oneOf(List.of(LeaseRecord.Fate.values())),
              number(),
              random.nextBoolean());
      case 6 ->
          new ConsumerRecord(
              queue(),
              new ConsumerId(1, 1L + random.nextInt(3)),
              number(),
              number(),
              new LeaseId(natural(), random.nextInt(3)),
              new RingPosition(natural(), random.nextInt(3)));
      case 7 -> new DigestRecord(queue(), new Digest(number(), number()));
      case 8 ->
          random.nextBoolean()
              ? new CatalogueRecord(oneOf(TENANTS), queue(), oneOf(TENANTS))
              : settingsRecord();
      case 9 -> bucket();
      case 10 -> new ConfigRecord(oneOf(TENANTS), "v" + oneOf(TENANTS));
      case 11 ->
          new DelayedMessageRecord(
              queue(),
              oneOf(TENANTS),
              random.nextInt(4),
              oneOf(PLACES),
              info(anyPlace()),
              oneOf(List.of(RowKind.values())));
      case 14 -> idempotencyKey();
      case 15 -> new IdempotencyKeyCheckRecord(idempotencyKey(), random.nextBoolean());
      case 20 ->
          random.nextBoolean()
              ? new UniqueKeyRecord(queue(), "n" + oneOf(TENANTS), id())
              : new JobRecord(
                  queue(),
                  oneOf(JOBS),
                  oneOf(TENANTS),
                  oneOf(TENANTS),
                  Place.of(natural(), oneOf(List.of(RowKind.values()))),
                  anyPlace(),
                  jobDetails());
      case 22 ->
          new LaneRecord(
              queue(),
              oneOf(TENANTS),
              oneOf(LANES),
              number(),
              number(),
              anyPlace(),
              random.nextBoolean() ? null : new LaneRecord.Front(anyPlace(), anyPlace()),
              natural(),
              random.nextBoolean()
                  ? null
                  : new LaneRecord.Tokens(number(), random.nextInt(9), natural()),
              natural(),
              natural(),
              random.nextBoolean() ? null : id());
      case 23 ->
          new LaneMessageRecord(
              queue(), oneOf(TENANTS), info(anyPlace()).inLane(oneOf(LANES), oneOf(PLACES)));
      case 24 -> new LaneTimerRecord(queue(), oneOf(TENANTS), random.nextInt(4), oneOf(LANES));
      case 16 ->
          random.nextBoolean()
              ? new SchedulesRecord(
                  queue(),
                  List.of("n", "n" + oneOf(TENANTS)),
                  List.of(number(), 0L),
                  number(),
                  natural(),
                  List.of("p"))
              : new IdempotencyKeyDeadlineRecord(queue(), number(), oneOf(PLACES));
      case 12 -> new FailureHistoryRecord(queue(), oneOf(PLACES), history());
      case 13 ->
          new TenantSettingsRecord(
              queue(),
              oneOf(TENANTS),
              new TenantSettings(
                  value(Setting.CONCURRENCY),
                  value(Setting.BACKLOG),
                  value(Setting.WEIGHT),
                  random.nextBoolean(),
                  random.nextBoolean(),
                  random.nextBoolean() ? null : limits()),
              new RingPosition(natural(), random.nextInt(3)),
              new TenantSettingsRecord.Rounds(natural(), natural()));
      case 17 ->
          new ApiKeyRecord(
              oneOf(TENANTS),
              oneOf(TENANTS),
              Bytes.wrap(randomHash()),
              natural(),
              natural(),
              random.nextBoolean(),
              List.of(new Grant(oneOf(List.of(Grant.Kind.values())), "orders.*")),
              oneOf(TENANTS),
              oneOf(TENANTS),
              oneOf(TENANTS),
              natural());
      case 18 -> new AuthenticationRecord();
      case 25 -> SampleRecords.directory(number());
      case 19 -> new FenceRecord(number(), random.nextBoolean());
      default ->
          new MemberRecord(
              1 + random.nextInt(3),
              oneOf(TENANTS),
              "a:" + random.nextInt(3),
              "b:" + random.nextInt(3),
              random.nextBoolean() ? MemberRecord.Role.VOTER : MemberRecord.Role.LEARNER);
    };
  }

  private IdempotencyKeyRecord idempotencyKey() {
    return new IdempotencyKeyRecord(
        queue(),
        "i" + oneOf(TENANTS),
        id(),
        anyPlace(),
        random.nextInt(4),
        random.nextInt(4),
        random.nextBoolean() ? List.of() : List.of(id(), IdempotencyKeyRecord.NO_MESSAGE, id()));
  }

  private MessageId id() {
    return new MessageId(number(), number());
  }

  private long value(Setting setting) {
    return random.nextBoolean()
        ? Setting.UNSET
        : random.nextLong(setting.type().min(), setting.type().max() + 1);
  }

  private RateLimit limits() {
    return new RateLimit(micros(), micros());
  }

  private SharedLimitRecord bucket() {
    long burst = micros();
    return new SharedLimitRecord(
        sharedLimit(),
        micros(),
        burst,
        random.nextLong(-SharedLimitRecord.DEBT_MICROS_MAX, burst + 1),
        random.nextInt(SharedLimitRecord.MICROS),
        natural(),
        queue(),
        random.nextBoolean(),
        random.nextBoolean(),
        natural(),
        value(Setting.CONCURRENCY),
        random.nextBoolean(),
        natural(),
        natural(),
        random.nextBoolean() ? null : oneOf(TENANTS));
  }

  private FlowLimits flowLimits() {
    return random.nextBoolean()
        ? FlowLimits.NONE
        : new FlowLimits(
            TENANTS,
            random.nextInt(9),
            random.nextBoolean(),
            natural(),
            natural(),
            number(),
            random.nextInt(SharedLimitRecord.MICROS),
            natural(),
            natural(),
            natural(),
            new ExpiringCount(List.of(new ExpiringCount.Bucket(natural(), natural()))),
            random.nextBoolean(),
            random.nextBoolean() ? null : id());
  }

  private String sharedLimit() {
    return "k" + oneOf(TENANTS);
  }

  private long micros() {
    return random.nextLong(SharedLimitRecord.BURST_MICROS_MAX + 1);
  }

  private QueueRecord queueRecord() {
    return new QueueRecord(queue(), settings(), queue(), sharedLimit(), List.of());
  }

  private SettingsRecord settingsRecord() {
    return new SettingsRecord(
        new Target(oneOf(TENANTS), oneOf(TENANTS)),
        new SettingsRecord.Layer(settings(), settings().present()),
        new SettingsRecord.Layer(settings(), settings().present()),
        random.nextBoolean() ? "" : oneOf(TENANTS),
        oneOf(TENANTS));
  }

  private Settings settings() {
    Settings settings = Settings.NONE;
    for (Setting setting : Setting.all()) {
      SettingType type = setting.type();
      Object value =
          switch (type.kind()) {
            case DURATION, INTEGER, DECIMAL ->
                Long.valueOf(random.nextLong(type.min(), type.max() + 1));
            case BOOLEAN -> Boolean.valueOf(random.nextBoolean());
            case CHOICE -> oneOf(type.choices());
            case QUEUE, SCRIPT -> sharedLimit();
            case MAP -> new TextMap(Map.of("owner", sharedLimit(), "empty", ""));
            case DURATIONS -> List.of(0L, natural());
            case LIST -> List.of("llm:tokens", sharedLimit());
          };
      settings = random.nextInt(4) == 0 ? settings.with(setting, value) : settings;
    }
    return settings;
  }

  private FailureHistory history() {
    FailureHistory history = FailureHistory.NONE;
    int count = random.nextInt(4);
    for (int i = 0; i < count; i++) {
      history =
          history.with(
              new FailedAttempt(
                  positive(),
                  oneOf(List.of(FailedAttempt.Kind.values())),
                  natural(),
                  oneOf(TENANTS)));
    }
    return history;
  }

  private MessageMetadata info(MessagePosition published) {
    List<String> sharedLimits = random.nextBoolean() ? List.of() : TENANTS;
    return new MessageMetadata(
        id(),
        published,
        positive(),
        sharedLimits,
        random.nextBoolean()
            ? List.of()
            : sharedLimits.stream().map(_ -> 1 + random.nextInt(LimitAmount.MAX)).toList(),
        random.nextInt(5),
        number(),
        number(),
        number(),
        random.nextBoolean()
            ? random.nextBoolean()
                ? MessageTraits.NONE
                : new MessageTraits(oneOf(TENANTS), 0, 0)
                    .withTracking(tracking())
                    .asDeadLetter(oneOf(TENANTS), natural())
            : new MessageTraits(oneOf(TENANTS), natural(), 0)
                .withGuarantees(natural(), natural(), null)
                .withTracking(tracking())
                .withBatch(
                    random.nextBoolean() ? null : new BatchRef(queue(), oneOf(TENANTS), id()))
                .withRun(random.nextBoolean() ? null : new MessageTraits.Run("s", natural()))
                .withCounts(random.nextBoolean() ? null : counts()),
        LaneRef.NONE,
        new Setbacks(
            random.nextInt(2), random.nextInt(2), random.nextInt(2), random.nextBoolean()));
  }

  private @Nullable Tracking tracking() {
    return random.nextBoolean()
        ? null
        : new Tracking(oneOf(TENANTS), oneOf(List.of("", "mail")), random.nextBoolean());
  }

  private BatchCounts counts() {
    return random.nextBoolean()
        ? BatchCounts.ZERO
        : new BatchCounts(natural(), natural(), natural(), natural(), random.nextBoolean());
  }

  private Bytes bytes() {
    var array = new byte[random.nextInt(300)];
    random.nextBytes(array);
    int offset = random.nextInt(array.length + 1);
    return Bytes.wrap(array, offset, random.nextInt(array.length - offset + 1));
  }

  private QueueId queue() {
    return oneOf(QUEUES);
  }

  private MessagePosition anyPlace() {
    return random.nextBoolean() ? oneOf(PLACES) : new MessagePosition(natural(), random.nextInt(3));
  }

  private int positive() {
    return 1 + random.nextInt(Integer.MAX_VALUE);
  }

  private long number() {
    return random.nextBoolean() ? random.nextInt(100) : random.nextLong();
  }

  private byte[] randomHash() {
    byte[] hash = new byte[ApiKeyRecord.HASH_BYTES];
    random.nextBytes(hash);
    return hash;
  }

  private long natural() {
    return number() & Long.MAX_VALUE;
  }

  private <T> T oneOf(List<T> choices) {
    return choices.get(random.nextInt(choices.size()));
  }

  private JobDetails jobDetails() {
    return switch (random.nextInt(5)) {
      case 0 -> JobDetails.NONE;
      case 1 ->
          new JobDetails.Batch(
              counts(),
              random.nextBoolean(),
              natural(),
              random.nextBoolean() ? null : new BatchRef(queue(), oneOf(TENANTS), id()),
              natural(),
              natural());
      case 2 -> new JobDetails.Progress(Bytes.wrap(new byte[random.nextInt(3)]));
      case 3 -> oneOf(List.of(JobDetails.Outcome.values()));
      default ->
          new JobDetails.Schedule(
              new Recurrence(
                  natural(), oneOf(TENANTS), oneOf(TENANTS), natural(), natural(), natural()),
              natural() - 1,
              natural(),
              natural(),
              new JobDetails.Schedule.Runs(natural(), natural(), natural()),
              random.nextBoolean(),
              natural());
    };
  }
}
