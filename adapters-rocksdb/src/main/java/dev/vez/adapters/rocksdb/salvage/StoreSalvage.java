package dev.vez.adapters.rocksdb.salvage;

import dev.vez.adapters.rocksdb.database.Database;
import dev.vez.adapters.rocksdb.database.FailureClassifier;
import dev.vez.adapters.rocksdb.database.MutationWriter;
import dev.vez.adapters.rocksdb.database.RowReader;
import dev.vez.adapters.rocksdb.format.ColumnFamily;
import dev.vez.adapters.rocksdb.format.DamagedRowException;
import dev.vez.adapters.rocksdb.format.KeyCodec;
import dev.vez.adapters.rocksdb.format.StoreHeader;
import dev.vez.domain.codec.RecordCodec;
import dev.vez.domain.hash.Digest;
import dev.vez.domain.id.MessageId;
import dev.vez.domain.id.MessagePosition;
import dev.vez.domain.id.QueueId;
import dev.vez.domain.id.RingPosition;
import dev.vez.domain.message.BatchCounts;
import dev.vez.domain.message.DelayedCounts;
import dev.vez.domain.message.MessageMetadata;
import dev.vez.domain.message.Place;
import dev.vez.domain.message.RowKind;
import dev.vez.domain.message.Tracking;
import dev.vez.domain.record.CatalogueRecord;
import dev.vez.domain.record.DelayedMessageRecord;
import dev.vez.domain.record.DigestRecord;
import dev.vez.domain.record.FlowLimits;
import dev.vez.domain.record.FlowRecord;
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
import dev.vez.domain.record.MessageRecord;
import dev.vez.domain.record.Mutation;
import dev.vez.domain.record.PayloadRecord;
import dev.vez.domain.record.RecordKey;
import dev.vez.domain.record.SchedulesRecord;
import dev.vez.domain.record.StateRecord;
import dev.vez.domain.record.UniqueKeyRecord;
import dev.vez.ports.storage.AppliedPosition;
import dev.vez.ports.storage.DamagedStoreException;
import dev.vez.ports.storage.StoreException;
import java.time.Instant;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.rocksdb.RocksDBException;
import org.rocksdb.WriteBatch;
import org.rocksdb.WriteOptions;

/**
 * Copies a damaged store of a standalone node into a new one. A message is copied only if all of it
 * is intact. Everything that depends on the number of messages is recalculated.
 *
 * <p>If a deletion was in a damaged block, the deleted row is visible again. Such a row is not
 * copied: a message has rows in two tables, and only one of them comes back.
 */
public final class StoreSalvage {

  /** Small records that all other records depend on. */
  private static final List<RecordKey.Type> ESSENTIAL =
      List.of(
          RecordKey.Type.GROUP,
          RecordKey.Type.QUEUE,
          RecordKey.Type.TENANT_SETTINGS,
          RecordKey.Type.SHARED_LIMIT,
          RecordKey.Type.CATALOGUE,
          RecordKey.Type.SETTINGS,
          RecordKey.Type.CONFIG,
          RecordKey.Type.MEMBER,
          RecordKey.Type.API_KEY,
          RecordKey.Type.AUTHENTICATION,
          RecordKey.Type.DIRECTORY);

  /** Leases first: if the deletion of a pending message is damaged, the lease is the newer row. */
  private static final List<RecordKey.Type> MESSAGES =
      List.of(
          RecordKey.Type.LEASE,
          RecordKey.Type.DELAYED,
          RecordKey.Type.MESSAGE,
          RecordKey.Type.LANE_MESSAGE);

  /** Counts the copied messages of one tenant. */
  private static final class Flow {
    private long pending;
    private long leased;
    private long delayed;
    private DelayedCounts kinds = DelayedCounts.NONE;
    private MessagePosition first = MessagePosition.NONE;
    private MessagePosition last = MessagePosition.NONE;
    private int weight = 1;
    private FlowLimits limits = FlowLimits.NONE;
    private final Map<String, Lane> lanes = new TreeMap<>();

    Lane lane(MessageMetadata message) {
      return lane(message.lane().name());
    }

    Lane lane(String name) {
      return lanes.computeIfAbsent(name, _ -> new Lane());
    }

    void addDelayed(Place place, MessageMetadata message) {
      delayed++;
      kinds = kinds.plus(place, message, 1);
    }

    /** Must be called in the order of the messages. */
    void addPending(MessageRecord message) {
      first = pending == 0 ? message.position() : first;
      last = message.position();
      pending++;
    }
  }

  /** Counts the copied messages of one lane. */
  private static final class Lane {
    private long waiting;
    private long leased;
    private long pausedUntilMicros;
    private long requestedUntilMicros;
    private @Nullable MessageId pausedBy;
    private LaneRecord.@Nullable Tokens tokens;
  }

  private final Database source;
  private final Database target;
  private final boolean hasMissingFiles;
  private final Consumer<String> losses;
  private final MutationWriter mutationWriter;
  private final RecordCodec codec = new RecordCodec();
  private final WriteOptions unlogged = new WriteOptions().setDisableWAL(true);
  private final Map<QueueId, String> queues = new HashMap<>();
  private final Set<RecordKey> reported = new HashSet<>();
  private final Map<QueueId, Map<String, Flow>> flows = new TreeMap<>();
  private final Map<QueueId, Digest> sums = new TreeMap<>();

  /**
   * @param source the damaged database
   * @param target an empty database
   * @param hasMissingFiles whether whole files of the source are missing, so that a row without its
   *     counterpart may be a loss
   * @param losses receives a line for each message that is lost
   */
  public StoreSalvage(
      Database source, Database target, boolean hasMissingFiles, Consumer<String> losses) {
    this.source = source;
    this.target = target;
    this.hasMissingFiles = hasMissingFiles;
    this.losses = losses;
    this.mutationWriter = new MutationWriter(target);
  }

  /**
   * Copies the store.
   *
   * @param group number of the group that the new store belongs to
   * @return position of the new store, one after that of the damaged one
   * @throws DamagedStoreException if a record that the messages depend on is damaged
   */
  public AppliedPosition run(int group) {
    try (var reader = new DamagedReader(source)) {
      StoreHeader old = source.header();
      var position = new AppliedPosition(old.position().index() + 1, old.position().term());
      for (RecordKey.Type type : ESSENTIAL) {
        if (!reader.scan(type, this::copyRecord)) {
          throw new DamagedStoreException(
              "A record of type " + type + " is damaged; no queue can be restored without it");
        }
      }
      reader.scan(RecordKey.Type.CONSUMER, this::copyRecord);
      if (!reader.scan(RecordKey.Type.SCHEDULES, this::copyDeclarations)) {
        losses.accept("Lost the record of which schedules are declared: declare them again");
      }
      boolean isComplete = !hasMissingFiles;
      for (RecordKey.Type type : MESSAGES) {
        isComplete &= reader.scan(type, record -> copyMessage(reader, record));
      }
      if (!isComplete) {
        reader.scan(RecordKey.Type.PAYLOAD, this::reportIfLost);
      }
      boolean hasAllFlows = reader.scan(RecordKey.Type.FLOW, this::keepLimitsOfFlow);
      if (!reader.scan(RecordKey.Type.LANE, this::keepLimitsOfLane) || !hasAllFlows) {
        losses.accept("Lost the temporary pauses and rate limit state of some tenants or lanes");
      }
      copyIdempotencyKeys(reader);
      writeFlows(position);
      sums.forEach((queue, sum) -> put(new DigestRecord(queue, sum)));
      target.complete(new StoreHeader(group, position));
      return position;
    } catch (RocksDBException | DamagedRowException e) {
      throw FailureClassifier.of("The store could not be copied", e);
    } finally {
      unlogged.close();
    }
  }

  /** Copies a record, unless it belongs to a queue that no longer exists. */
  private void copyRecord(StateRecord record) {
    if (record.key() instanceof RecordKey.OfQueue(var queue)) {
      queues.put(queue, queue.toString());
    }
    if (record instanceof CatalogueRecord entry) {
      if (queues.replace(entry.id(), entry.name()) != null) {
        write(record);
      }
    } else if (record.key().queue().equals(QueueId.NONE)
        || queues.containsKey(record.key().queue())) {
      write(record);
    }
  }

  /**
   * No declaration stays current, so that the next renewal restores the schedules that are lost.
   */
  private void copyDeclarations(StateRecord record) {
    var old = (SchedulesRecord) record;
    copyRecord(
        new SchedulesRecord(
            old.queue(),
            old.uniqueKeys(),
            old.declarations(),
            /* current= */ 0,
            old.renewedMicros(),
            old.pausedKeys()));
  }

  private void copyMessage(DamagedReader reader, StateRecord record) {
    switch (record) {
      case LeaseRecord lease -> {
        if (copyContent(reader, lease.queue(), lease.tenant(), lease.message())) {
          write(lease);
          flow(lease.queue(), lease.tenant()).leased++;
          if (lease.message().lane().isActive()) {
            flow(lease.queue(), lease.tenant()).lane(lease.message()).leased++;
          }
          writeJob(
              reader,
              lease.queue(),
              lease.tenant(),
              Place.pendingOf(lease.message()),
              lease.position(),
              lease.message());
        }
      }
      case DelayedMessageRecord delayed -> {
        if (copyContent(reader, delayed.queue(), delayed.tenant(), delayed.message())) {
          write(delayed);
          flow(delayed.queue(), delayed.tenant()).addDelayed(delayed.place(), delayed.message());
          writeJob(
              reader,
              delayed.queue(),
              delayed.tenant(),
              delayed.place(),
              delayed.position(),
              delayed.message());
        } else if (delayed.kind() == RowKind.FOLLOW_UP
            && reported.contains(
                new RecordKey.OfPayload(delayed.queue(), delayed.message().published()))) {
          losses.accept("That was the follow-up of a batch, so the batch's members are cancelled");
        }
      }
      case LaneMessageRecord(var queue, var tenant, var message) -> {
        if (copyContent(reader, queue, tenant, message)) {
          write(record);
          flow(queue, tenant).lane(message).waiting++;
          writeJob(
              reader, queue, tenant, Place.pendingOf(message), message.lane().position(), message);
        }
      }
      case MessageRecord front when front.message().lane().isActive() ->
          copyMessage(
              reader, new LaneMessageRecord(front.queue(), front.tenant(), front.message()));
      case MessageRecord pending -> {
        if (copyContent(reader, pending.queue(), pending.tenant(), pending.message())) {
          write(pending);
          flow(pending.queue(), pending.tenant()).addPending(pending);
          writeJob(
              reader,
              pending.queue(),
              pending.tenant(),
              Place.PENDING,
              pending.position(),
              pending.message());
        }
      }
      default -> throw new IllegalArgumentException("Expected a message, but got " + record.key());
    }
  }

  private void writeJob(
      DamagedReader reader,
      QueueId queue,
      String tenant,
      Place place,
      MessagePosition position,
      MessageMetadata message) {
    Tracking tracking = message.traits().tracking();
    if (tracking != null) {
      JobDetails details = detailsOf(reader, queue, place, message);
      write(new JobRecord(queue, message.id(), tracking.owner(), tenant, place, position, details));
      writeKey(reader, queue, place, message);
    }
  }

  /**
   * Several jobs can have a key. Its record says which is the newest. If that record is damaged, or
   * that job is lost, the key leads to the unfinished job that was copied last. Leases come first.
   */
  private void writeKey(DamagedReader reader, QueueId queue, Place place, MessageMetadata message) {
    String uniqueKey = message.traits().uniqueKey();
    if (uniqueKey.isEmpty()) {
      return;
    }
    var record = new UniqueKeyRecord(queue, uniqueKey, message.id());
    StateRecord original = readIfIntact(reader, record.key());
    if (place.kind().hasEnded() && !record.equals(original)) {
      return;
    }
    UniqueKeyRecord copied;
    try {
      copied = new RowReader(target).uniqueKey(queue, uniqueKey).orElse(null);
    } catch (RocksDBException | DamagedRowException e) {
      throw FailureClassifier.of("A unique key could not be read", e);
    }
    if (copied != null && copied.equals(original)) {
      return;
    } else if (copied != null) {
      sums.merge(queue, codec.hash(copied), Digest::minus);
    }
    write(record);
  }

  private static @Nullable StateRecord readIfIntact(DamagedReader reader, RecordKey key) {
    try {
      return reader.read(key.type(), KeyCodec.of(key)).orElse(null);
    } catch (DamagedRowException e) {
      return null;
    } catch (RocksDBException e) {
      throw FailureClassifier.of("A record could not be read", e);
    }
  }

  private JobDetails detailsOf(
      DamagedReader reader, QueueId queue, Place place, MessageMetadata message) {
    if (readIfIntact(reader, new RecordKey.OfJob(queue, message.id())) instanceof JobRecord job
        && job.place().kind() == place.kind()) {
      return job.details();
    }
    if (place.kind() == RowKind.SCHEDULE) {
      losses.accept(
          "Lost the rule of schedule %s of queue %s: publish or declare the schedule again"
              .formatted(message.id(), queues.get(queue)));
    }
    // If the counts of a batch are lost, its follow-up must not start early. An operator releases
    // it.
    return place.kind() == RowKind.FOLLOW_UP
        ? JobDetails.Batch.opened(
                message.traits().cancelledWith(), /* timeoutMillis= */ 0, /* nowMicros= */ 0)
            .plus(new BatchCounts(Integer.MAX_VALUE, 0, 0, 0), /* nowMicros= */ 0)
            .closedAt(0)
        : JobDetails.NONE;
  }

  /**
   * Copies the payload and the failed attempts of a message.
   *
   * @return false if the message is lost, deleted or already copied
   */
  private boolean copyContent(
      DamagedReader reader, QueueId queue, String tenant, MessageMetadata message) {
    var key = new RecordKey.OfPayload(queue, message.published());
    if (!queues.containsKey(queue) || isCopied(queue, message.published())) {
      return false;
    }
    try {
      var payload =
          reader.read(RecordKey.Type.PAYLOAD, KeyCodec.ofPayload(queue, message.published()));
      if (payload.isEmpty() && !hasMissingFiles) {
        return false; // The message was acked.
      }
      var failures =
          message.failuresHash() == 0
              ? Optional.<StateRecord>empty()
              : reader.read(RecordKey.Type.FAILURE, KeyCodec.ofFailure(queue, message.published()));
      long failuresHash =
          failures.map(record -> RecordCodec.hashOf(codec.encode(record))).orElse(0L);
      if (payload.isPresent() && failuresHash == message.failuresHash()) {
        write(payload.get());
        failures.ifPresent(this::write);
        flow(queue, tenant).weight = message.weight(); // In case the flow's record is lost.
        return true;
      }
    } catch (DamagedRowException e) {
      // The message is lost.
    } catch (RocksDBException e) {
      throw FailureClassifier.of("A message could not be read", e);
    }
    if (reported.add(key)) {
      losses.accept(
          "Lost message %s of queue %s, tenant \"%s\", published at %s"
              .formatted(
                  message.id(),
                  queues.get(queue),
                  tenant,
                  Instant.ofEpochMilli(message.publishedAtMillis())));
    }
    return false;
  }

  /** Keeps the weight, the pause and the token bucket of a tenant, even if it has no messages. */
  private void keepLimitsOfFlow(StateRecord record) {
    var old = (FlowRecord) record;
    if (queues.containsKey(old.queue())) {
      Flow flow = flow(old.queue(), old.tenant());
      FlowLimits limits = old.limits();
      flow.weight = old.weight();
      flow.limits =
          new FlowLimits(
              /* needed= */ List.of(),
              /* futileMoves= */ 0,
              /* isStarved= */ false,
              /* checkAtMicros= */ 0,
              limits.pausedUntilMicros(),
              limits.tokensMicros(),
              limits.remainder(),
              limits.refilledAtMicros(),
              /* keptUntilMicros= */ 0,
              limits.requestedUntilMicros(),
              limits.dedupKeys(),
              limits.hasBoundSchedules(),
              limits.pausedBy());
    }
  }

  /** Keeps the pause and the token bucket of a lane, even if it has no messages. */
  private void keepLimitsOfLane(StateRecord record) {
    var old = (LaneRecord) record;
    if (queues.containsKey(old.queue())) {
      Lane lane = flow(old.queue(), old.tenant()).lane(old.lane());
      lane.pausedUntilMicros = old.pausedUntilMicros();
      lane.requestedUntilMicros = old.requestedUntilMicros();
      lane.pausedBy = old.pausedBy();
      lane.tokens = old.tokens();
    }
  }

  /** Reports a payload whose message was neither copied nor reported. */
  private void reportIfLost(StateRecord record) {
    var payload = (PayloadRecord) record;
    if (queues.containsKey(payload.queue())
        && !isCopied(payload.queue(), payload.published())
        && !reported.contains(payload.key())) {
      losses.accept(
          "Lost a message of queue " + queues.get(payload.queue()) + ", whose ID is unreadable");
    }
  }

  private void copyIdempotencyKeys(DamagedReader reader) throws RocksDBException {
    var firstChecks = new TreeMap<QueueId, Long>();
    reader.scan(
        RecordKey.Type.IDEMPOTENCY_KEY,
        record -> {
          var key = (IdempotencyKeyRecord) record;
          if (queues.containsKey(key.queue())) {
            write(key);
            write(new IdempotencyKeyCheckRecord(key, false));
            firstChecks.merge(key.queue(), key.checkMicros(), Math::min);
          }
        });
    // Keys from before a reset of their queue must stay invalid.
    var resets = new TreeMap<QueueId, MessagePosition>();
    reader.scan(
        RecordKey.Type.KEY_DEADLINE,
        record -> {
          var deadline = (IdempotencyKeyDeadlineRecord) record;
          resets.put(deadline.queue(), deadline.validFrom());
        });
    firstChecks.forEach(
        (queue, micros) ->
            write(
                new IdempotencyKeyDeadlineRecord(
                    queue, micros, resets.getOrDefault(queue, MessagePosition.NONE))));
  }

  /**
   * Writes the flows in key order. No flow waits for a limit: the scheduler blocks a flow again if
   * it is still at its limit. All timers are due at once, so that they are set again.
   */
  private void writeFlows(AppliedPosition position) {
    int ordinal = 0;
    for (var ofQueue : flows.entrySet()) {
      for (var each : ofQueue.getValue().entrySet()) {
        Flow flow = each.getValue();
        write(
            new FlowRecord(
                ofQueue.getKey(),
                each.getKey(),
                flow.pending,
                flow.leased,
                flow.delayed,
                flow.first,
                flow.last,
                flow.weight,
                0,
                flow.pending == 0
                    ? RingPosition.NONE
                    : new RingPosition(position.index(), ordinal++),
                false,
                "",
                false,
                flow.limits,
                0,
                0,
                /* wakeMicros= */ 1,
                /* delayedFromMicros= */ flow.delayed == 0 ? 0 : 1,
                flow.kinds,
                writeLanes(ofQueue.getKey(), each.getKey(), flow)));
      }
    }
  }

  /**
   * Writes the lanes of a flow. Each gets a timer that is due at once, which moves the first
   * message of the lane into the flow.
   */
  private LaneCounts writeLanes(QueueId queue, String tenant, Flow flow) {
    LaneCounts counts = LaneCounts.NONE;
    for (var each : flow.lanes.entrySet()) {
      Lane lane = each.getValue();
      write(
          new LaneRecord(
              queue,
              tenant,
              each.getKey(),
              lane.waiting,
              lane.leased,
              MessagePosition.NONE,
              null,
              lane.pausedUntilMicros,
              lane.tokens,
              /* timerMicros= */ 1,
              lane.requestedUntilMicros,
              lane.pausedBy));
      write(new LaneTimerRecord(queue, tenant, 1, each.getKey()));
      counts = counts.plus(1, lane.waiting).withTimersFrom(1);
    }
    return counts;
  }

  private Flow flow(QueueId queue, String tenant) {
    return flows
        .computeIfAbsent(queue, _ -> new TreeMap<>())
        .computeIfAbsent(tenant, _ -> new Flow());
  }

  private boolean isCopied(QueueId queue, MessagePosition published) {
    return target
        .db()
        .keyExists(target.family(ColumnFamily.PAYLOADS), KeyCodec.ofPayload(queue, published));
  }

  private void write(StateRecord record) {
    put(record);
    sums.merge(record.key().queue(), codec.hash(record), Digest::plus);
  }

  private void put(StateRecord record) {
    try (var batch = new WriteBatch()) {
      mutationWriter.add(new Mutation.Put(record), batch);
      target.db().write(unlogged, batch);
    } catch (RocksDBException e) {
      throw new StoreException("The new store could not be written", e);
    }
  }
}
