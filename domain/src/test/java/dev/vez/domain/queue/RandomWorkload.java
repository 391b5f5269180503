package dev.vez.domain.queue;

import dev.vez.domain.catalogue.CatalogueChange;
import dev.vez.domain.command.AckMessages;
import dev.vez.domain.command.AckReturnedMessage;
import dev.vez.domain.command.AttachConsumer;
import dev.vez.domain.command.BecomeLeader;
import dev.vez.domain.command.CancelMessages;
import dev.vez.domain.command.ChangeMessage;
import dev.vez.domain.command.Command;
import dev.vez.domain.command.DetachConsumer;
import dev.vez.domain.command.ExtendLease;
import dev.vez.domain.command.GrantCredit;
import dev.vez.domain.command.KeepLeases;
import dev.vez.domain.command.NackMessage;
import dev.vez.domain.command.NackVerdict;
import dev.vez.domain.command.PauseDeliveries;
import dev.vez.domain.command.PauseRedrive;
import dev.vez.domain.command.PublishMessages;
import dev.vez.domain.command.ReleaseLeases;
import dev.vez.domain.command.StartSweep;
import dev.vez.domain.command.Tick;
import dev.vez.domain.config.DynamicGroupSetting;
import dev.vez.domain.config.GroupSettings;
import dev.vez.domain.config.RateLimit;
import dev.vez.domain.config.Setting;
import dev.vez.domain.config.Settings;
import dev.vez.domain.config.TenantSettings;
import dev.vez.domain.effect.Deliver;
import dev.vez.domain.effect.Effect;
import dev.vez.domain.id.ConsumerId;
import dev.vez.domain.id.LeaseId;
import dev.vez.domain.id.MessageId;
import dev.vez.domain.id.QueueId;
import dev.vez.domain.message.Bytes;
import dev.vez.domain.message.LeasedMessage;
import dev.vez.domain.message.LimitAmount;
import dev.vez.domain.message.NewMessage;
import dev.vez.domain.message.Place;
import dev.vez.domain.message.Publication;
import dev.vez.domain.message.RetryKey;
import dev.vez.domain.message.WorkReport;
import dev.vez.domain.record.DelayedMessageRecord;
import dev.vez.domain.record.LaneMessageRecord;
import dev.vez.domain.record.MessageRecord;
import dev.vez.domain.record.Mutation;
import dev.vez.domain.record.QueueRecord;
import dev.vez.domain.record.SweepTask;
import dev.vez.domain.statemachine.ApplyResult;
import dev.vez.domain.statemachine.MachineVersion;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.stream.IntStream;

/**
 * Generates entries from a seed, and reacts to deliveries. Consumers ack, nack, extend, stop
 * responding, use outdated leases, and disconnect. Leaders change. Queues are created and deleted,
 * with and without dead-letter queues. Dead letters are redriven.
 */
final class RandomWorkload {

  private static final int BUCKETS = 3;

  private final Random random;
  private final List<QueueId> queues = new ArrayList<>();
  private final List<Deliver> received = new ArrayList<>();
  private final List<ConsumerId> consumers = new ArrayList<>();

  /** Acks for messages that nobody has, or had at some time. */
  private final List<AckReturnedMessage> stored = new ArrayList<>();

  private final List<QueueId> consumersOf = new ArrayList<>();
  private final int keys;
  private final int lanes;
  final Map<String, CatalogueChange.SetRate> limits = new TreeMap<>();
  private final boolean changesBuckets;

  /** The dead-letter queue of the last redrive. */
  private QueueId redriven = QueueId.NONE;

  private long numbers;
  long nowMicros = 1_000_000_000;
  long term = 1;

  RandomWorkload(long seed) {
    this(seed, true);
  }

  /**
   * @param changesBuckets whether token buckets are created, removed and changed
   */
  RandomWorkload(long seed, boolean changesBuckets) {
    this.changesBuckets = changesBuckets;
    random = new Random(seed);
    keys = 1 + random.nextInt(12);
    lanes = changesBuckets && random.nextBoolean() ? 1 + random.nextInt(12) : 0;
  }

  GroupSettings settings() {
    return new GroupSettings(
        1 + random.nextInt(3),
        1 + random.nextInt(60),
        1 + random.nextInt(80),
        1 + random.nextInt(20),
        1 + random.nextInt(6),
        1 + random.nextInt(8),
        random.nextInt(4),
        1_000 + random.nextInt(4_000));
  }

  List<Command> first(GroupSettings settings) {
    return List.of(new BecomeLeader(settings, MachineVersion.NEWEST));
  }

  List<Command> next() {
    nowMicros += random.nextInt(5) == 0 ? random.nextInt(4_000_000) : random.nextInt(20_000);
    if (random.nextInt(60) == 0) {
      term++;
      consumers.clear();
      consumersOf.clear();
      return List.of(new BecomeLeader(GroupSettings.DEFAULT, 1));
    }
    List<Command> commands = new ArrayList<>();
    int count = random.nextInt(5);
    for (int i = 0; i <= count; i++) {
      commands.add(queues.isEmpty() ? createQueue() : draw());
    }
    return commands;
  }

  void feed(ApplyResult applied) {
    for (Effect effect : applied.effects()) {
      if (effect instanceof Deliver deliver) {
        received.add(deliver);
      }
    }
    for (Mutation mutation : applied.mutations()) {
      switch (mutation) {
        case Mutation.Put(MessageRecord it, _) ->
            stored.add(
                new AckReturnedMessage(
                    it.queue(), it.message().id(), it.tenant(), it.position(), Place.PENDING));
        case Mutation.Put(LaneMessageRecord it, _) ->
            stored.add(
                new AckReturnedMessage(
                    it.queue(),
                    it.message().id(),
                    it.tenant(),
                    it.position(),
                    Place.pendingOf(it.message())));
        case Mutation.Put(DelayedMessageRecord it, _) ->
            stored.add(
                new AckReturnedMessage(
                    it.queue(),
                    it.message().id(),
                    it.tenant(),
                    it.position(),
                    Place.of(it.dueMicros())));
        default -> {}
      }
    }
  }

  /** Returns any action on a message, which may have left its place. */
  private Command change(AckReturnedMessage at) {
    ChangeMessage.Action[] actions = ChangeMessage.Action.values();
    return new ChangeMessage(
        at.queue(),
        at.message(),
        at.tenant(),
        at.position(),
        at.place(),
        actions[random.nextInt(actions.length)]);
  }

  private Command draw() {
    int die = random.nextInt(changesBuckets ? 104 : 100);
    if (die < 38) {
      return publish();
    } else if (die < 55 && !received.isEmpty()) {
      Deliver deliver = take();
      switch (random.nextInt(4)) {
        case 0 -> {
          List<LeasedMessage> messages = andMore(deliver);
          return changesBuckets
              ? new AckMessages(
                  deliver.queue(), messages, messages.stream().map(_ -> report()).toList())
              : new AckMessages(deliver.queue(), messages);
        }
        case 1 -> {
          return random.nextBoolean()
              ? new ReleaseLeases(
                  deliver.queue(),
                  andMore(deliver),
                  List.of(ReleaseLeases.Cause.values()).get(random.nextInt(3)))
              : new KeepLeases(
                  deliver.queue(),
                  andMore(deliver),
                  1 + random.nextInt(5_000),
                  random.nextBoolean());
        }
        default -> {}
      }
      LeaseId lease = random.nextBoolean() ? deliver.lease() : LeaseId.NONE;
      return GroupFixture.ack(deliver.queue(), deliver.message().id(), lease);
    } else if (die < 63 && !received.isEmpty()) {
      Deliver deliver = take();
      return new NackMessage(
          deliver.queue(),
          deliver.message().id(),
          deliver.lease(),
          verdict(),
          "error " + random.nextInt(5),
          nowMicros / 1_000);
    } else if (die == 63 && random.nextBoolean()) {
      return CancelMessages.ofKeys(anyQueue(), List.of(anyName(), anyName()));
    } else if (die < 64 && !stored.isEmpty()) {
      AckReturnedMessage ack = stored.remove(random.nextInt(stored.size()));
      return random.nextBoolean() ? ack : change(stored.isEmpty() ? ack : stored.getLast());
    } else if (die < 66 && !received.isEmpty()) {
      Deliver deliver = received.get(random.nextInt(received.size()));
      return new ExtendLease(
          deliver.queue(), deliver.message().id(), deliver.lease(), 1 + random.nextInt(5_000));
    } else if (die < 74) {
      return attach();
    } else if (die < 88 && !consumers.isEmpty()) {
      int at = random.nextInt(consumers.size());
      return new GrantCredit(
          consumersOf.get(at), consumers.get(at), random.nextInt(200), someMark());
    } else if (die < 92 && !consumers.isEmpty()) {
      int at = random.nextInt(consumers.size());
      return new DetachConsumer(consumersOf.get(at), consumers.remove(at), markOf(at));
    } else if (die < 94) {
      return createQueue();
    } else if (die < 95) {
      return deleteQueue();
    } else if (die < 96) {
      return DirectChange.of(new CatalogueChange.LinkDeadLetters(anyQueue(), anyQueue()));
    } else if (die < 97) {
      return DirectChange.of(new CatalogueChange.SetQueueSettings(anyQueue(), queueSettings()));
    } else if (die < 98) {
      return DirectChange.of(setting());
    } else if (die < 99) {
      return random.nextInt(4) == 0 ? purge() : redrive();
    } else if (die == 100) {
      return DirectChange.of(new CatalogueChange.RemoveRate(anyBucket()));
    } else if (die > 100) {
      return DirectChange.of(setBucket(anyBucket()));
    } else if (random.nextInt(4) == 0) {
      return DirectChange.of(
          new CatalogueChange.SetRate(
              "bucket:*",
              new RateLimit(random.nextInt(9) * 500_000L, random.nextInt(9) * 500_000L)));
    } else if (random.nextBoolean()) {
      return DirectChange.of(
          new CatalogueChange.SetConcurrency(
              random.nextInt(3) == 0 ? "bucket:*" : anyBucket(), random.nextInt(9) - 1));
    } else if (random.nextBoolean()) {
      return DirectChange.of(tenantSettings());
    }
    return new Tick();
  }

  /** Returns the message, and some messages of its queue that were delivered before or after it. */
  private List<LeasedMessage> andMore(Deliver deliver) {
    List<LeasedMessage> messages = new ArrayList<>();
    messages.add(new LeasedMessage(deliver.message().id(), deliver.lease()));
    for (int i = random.nextInt(6); i > 0 && !received.isEmpty(); i--) {
      Deliver other = received.get(random.nextInt(received.size()));
      if (other.queue().equals(deliver.queue())) {
        messages.add(new LeasedMessage(other.message().id(), other.lease()));
      }
    }
    return messages;
  }

  private WorkReport report() {
    return random.nextBoolean()
        ? WorkReport.NONE
        : new WorkReport(
            random.nextInt(500), List.of(new LimitAmount(anyBucket(), random.nextInt(9))));
  }

  private NackVerdict verdict() {
    if (random.nextInt(4) == 0) {
      return new NackVerdict.Pause(
          random.nextInt(3_000), random.nextBoolean() ? null : anyBucket());
    }
    return switch (random.nextInt(5)) {
      case 4 -> new NackVerdict.Decline(random.nextBoolean());
      case 0 -> new NackVerdict.Retry(random.nextInt(3_000));
      case 1, 2 -> new NackVerdict.DeadLetter();
      default -> random.nextBoolean() ? NackVerdict.Retry.AT_ONCE : new NackVerdict.Backoff();
    };
  }

  private Command purge() {
    if (lanes > 0 && random.nextBoolean()) {
      String key = "key" + random.nextInt(keys);
      return random.nextBoolean()
          ? new PauseDeliveries(anyQueue(), key, "lane0", random.nextInt(3) * 1_000L, keyBytesMax())
          : new StartSweep(anyQueue(), new SweepTask.Purge(key, Long.MAX_VALUE, false, "lane0"));
    }
    return new StartSweep(
        anyQueue(),
        new SweepTask.Purge(
            random.nextBoolean() ? "key" + random.nextInt(keys) : null,
            random.nextBoolean() ? Long.MAX_VALUE : nowMicros / 1_000 - random.nextInt(500)));
  }

  private Command redrive() {
    if (random.nextInt(3) == 0) {
      return new PauseRedrive(redriven, 1 + random.nextInt(2_000));
    }
    QueueId queue = anyQueue();
    redriven = queue;
    List<QueueId> others = queues.stream().filter(each -> !each.equals(queue)).toList();
    return others.isEmpty()
        ? new Tick()
        : new StartSweep(
            queue,
            new SweepTask.Redrive(
                others.get(random.nextInt(others.size())),
                random.nextInt(3) == 0 ? 1 + random.nextInt(5) : 0,
                random.nextInt(3) == 0 ? "key" + random.nextInt(keys) : null,
                null,
                random.nextInt(3) == 0 ? 1 + random.nextInt(20) : 0));
  }

  /** Creates all token buckets with limits from {@link #limits}. */
  List<Command> setBuckets() {
    List<Command> commands = new ArrayList<>();
    for (int i = 0; i < BUCKETS; i++) {
      CatalogueChange.SetRate set = setBucket("bucket:" + i);
      limits.put(set.sharedLimit(), set);
      commands.add(DirectChange.of(set));
    }
    return commands;
  }

  private CatalogueChange setting() {
    return new CatalogueChange.SetGroupSetting(
        DynamicGroupSetting.IDEMPOTENCY_WINDOW_MILLIS, 1_000 + random.nextInt(4_000));
  }

  private CatalogueChange tenantSettings() {
    List<CatalogueChange.TenantValue> values = new ArrayList<>();
    for (int i = random.nextInt(3); i >= 0; i--) {
      Setting setting = TenantSettings.SETTINGS.get(random.nextInt(TenantSettings.SETTINGS.size()));
      String key =
          setting == Setting.FAIR_BY || (setting != Setting.WEIGHT && random.nextBoolean())
              ? TenantSettings.EACH_TENANT
              : "key" + random.nextInt(keys);
      long value =
          switch (setting) {
            case PAUSED -> 1;
            case FAIR_BY -> random.nextInt(2);
            default -> setting.type().min() + random.nextInt(6);
          };
      values.add(
          new CatalogueChange.TenantValue(
              key, setting, random.nextInt(3) == 0 ? Setting.UNSET : value));
    }
    return new CatalogueChange.SetTenantSettings(anyQueue(), values);
  }

  private CatalogueChange.SetRate setBucket(String key) {
    long burst = random.nextInt(8) == 0 ? random.nextInt(1_000_000) : random.nextInt(6_000_000);
    return new CatalogueChange.SetRate(key, new RateLimit(random.nextInt(30_000_000), burst));
  }

  private String anyBucket() {
    return "bucket:" + random.nextInt(BUCKETS);
  }

  private QueueId anyQueue() {
    return queues.get(random.nextInt(queues.size()));
  }

  private LeaseId markOf(int at) {
    consumersOf.remove(at);
    return someMark();
  }

  private LeaseId someMark() {
    return received.isEmpty() || random.nextInt(3) == 0
        ? LeaseId.NONE
        : received.get(random.nextInt(received.size())).lease();
  }

  private Deliver take() {
    return received.remove(random.nextInt(received.size()));
  }

  private Command publish() {
    QueueId queue = queues.get(random.nextInt(queues.size()));
    List<NewMessage> batch = new ArrayList<>();
    int count = 1 + random.nextInt(random.nextInt(10) == 0 ? 150 : 4);
    for (int i = 0; i < count; i++) {
      byte[] payload = new byte[random.nextInt(40)];
      random.nextBytes(payload);
      List<String> sharedLimits =
          random.nextInt(3) == 0
              ? List.of(anyBucket(), anyBucket(), "unlimited")
              : random.nextBoolean() ? List.of(anyBucket()) : List.of();
      batch.add(
          new NewMessage(
                  new MessageId(1, ++numbers),
                  "key" + random.nextInt(keys),
                  1 + random.nextInt(4),
                  sharedLimits,
                  random.nextInt(3) == 0
                      ? sharedLimits.stream().map(_ -> 1 + random.nextInt(9)).toList()
                      : List.of(),
                  nowMicros / 1_000,
                  Bytes.wrap(payload),
                  random.nextInt(3) == 0 ? "key" + random.nextInt(60) : "")
              .with(publication())
              .inLane(anyLane()));
    }
    return new PublishMessages(
        queue,
        batch,
        keyBytesMax(),
        random.nextInt(4) == 0 ? retryKey(batch.size()) : null,
        /* isBound= */ numbers % 2 == 0);
  }

  private RetryKey retryKey(int messages) {
    int first = random.nextInt(100);
    return new RetryKey(
        "retry" + random.nextInt(20),
        1 + random.nextInt(3_000),
        IntStream.range(first, first + messages).boxed().toList());
  }

  private Publication publication() {
    if (random.nextInt(3) > 0) {
      return Publication.Message.PLAIN;
    }
    long delayMillis = (long) random.nextInt(2) * random.nextInt(3_000);
    String name = random.nextBoolean() ? anyName() : "";
    return new Publication.Message(
        delayMillis,
        random.nextInt(3) == 0 ? 1 + random.nextInt(3_000) : 0,
        name,
        name.isEmpty() || random.nextBoolean() ? 0 : delayMillis + 1 + random.nextInt(2_000));
  }

  /** Returns the name of a lane, or an empty text for none. */
  private String anyLane() {
    return lanes == 0 || random.nextInt(4) == 0 ? "" : "lane" + random.nextInt(lanes);
  }

  private String anyName() {
    return "name" + random.nextInt(6);
  }

  private long keyBytesMax() {
    return random.nextBoolean() ? PublishMessages.UNLIMITED : 1 + random.nextInt(20_000);
  }

  private Command attach() {
    QueueId queue = queues.get(random.nextInt(queues.size()));
    ConsumerId consumer = new ConsumerId(term, ++numbers);
    consumers.add(consumer);
    consumersOf.add(queue);
    return new AttachConsumer(queue, consumer, random.nextInt(40));
  }

  private Command createQueue() {
    QueueId queue = new QueueId(++numbers, 0);
    QueueId deadLetters = new QueueId(numbers, 1);
    queues.add(queue);
    queues.add(deadLetters);
    return DirectChange.of(
        new CatalogueChange.CreateQueue(new QueueRecord(queue, queueSettings(), deadLetters)),
        new CatalogueChange.CreateQueue(
            new QueueRecord(deadLetters, 1_000 + random.nextInt(5_000))));
  }

  private Settings queueSettings() {
    Settings settings = Settings.of(Setting.VISIBILITY_TIMEOUT, 1_000 + random.nextInt(5_000));
    if (lanes > 0) {
      settings = settings.with(Setting.KEEP_ORDER, random.nextBoolean());
      settings =
          random.nextBoolean()
              ? settings
              : settings.with(Setting.PER_LANE_CONCURRENCY, 1 + random.nextInt(3));
      settings =
          random.nextBoolean()
              ? settings
              : settings.with(Setting.PER_LANE_RATE, 100_000 + random.nextInt(9_000_000));
    }
    int maxAttempts = random.nextInt(4) - 1;
    return maxAttempts < 0 ? settings : settings.with(Setting.MAX_ATTEMPTS, maxAttempts);
  }

  private Command deleteQueue() {
    QueueId queue = queues.remove(random.nextInt(queues.size()));
    return DirectChange.of(new CatalogueChange.DeleteQueue(queue));
  }
}
