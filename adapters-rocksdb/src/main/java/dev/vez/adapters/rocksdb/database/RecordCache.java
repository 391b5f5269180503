package dev.vez.adapters.rocksdb.database;

import dev.vez.adapters.rocksdb.format.DamagedRowException;
import dev.vez.domain.id.MessagePosition;
import dev.vez.domain.record.JobDetails;
import dev.vez.domain.record.JobRecord;
import dev.vez.domain.record.LaneMessageRecord;
import dev.vez.domain.record.LaneRecord;
import dev.vez.domain.record.Mutation;
import dev.vez.domain.record.RecordKey;
import dev.vez.domain.record.RecordKey.OfJob;
import dev.vez.domain.record.RecordKey.OfLane;
import dev.vez.domain.record.RecordKey.OfLaneMessage;
import dev.vez.domain.record.RecordKey.OfLanes;
import dev.vez.domain.record.StateRecord;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import org.rocksdb.RocksDBException;

/**
 * A write-through cache of the records that a job needs both at its delivery and at its ack: its
 * lane and its own record. It also reads the messages of a lane ahead, because lanes take turns, so
 * each job would open an iterator for a single row. Evicts in FIFO order, and holds a few MiB at
 * most. Used only by the thread that applies the group's entries.
 */
public final class RecordCache {

  private static final int LANES_MAX = 256;
  private static final int JOBS_MAX = 2_048;
  private static final int READ_AHEAD_MAX = 16;

  /** Messages with more shared limits are too large to be cached. */
  private static final int SHARED_LIMITS_MAX = 4;

  private static final class CachedLane {
    LaneRecord record;

    /** All stored messages of the lane from {@link #from} to before {@link #until}. */
    final TreeMap<MessagePosition, LaneMessageRecord> messages = new TreeMap<>();

    MessagePosition from = MessagePosition.NONE;
    MessagePosition until = MessagePosition.NONE;

    /** Doubles with each read, so that little is wasted on a lane that is evicted soon. */
    int pageSize = 1;

    CachedLane(LaneRecord record) {
      this.record = record;
    }

    boolean covers(MessagePosition position) {
      return from.compareTo(position) <= 0 && position.compareTo(until) <= 0;
    }

    void restartAt(MessagePosition position) {
      messages.clear();
      from = position;
      until = position;
    }
  }

  private final RowReader rows;
  private final SequencedMap<OfLane, CachedLane> lanes = new LinkedHashMap<>();

  /** Only records without details, because progress can be large. */
  private final SequencedMap<OfJob, JobRecord> jobs = new LinkedHashMap<>();

  public RecordCache(RowReader rows) {
    this.rows = rows;
  }

  /** Like {@link RowReader#job}. */
  public Optional<JobRecord> job(OfJob key) throws RocksDBException, DamagedRowException {
    JobRecord cached = jobs.get(key);
    if (cached != null) {
      return Optional.of(cached);
    }
    Optional<JobRecord> stored = rows.job(key);
    stored
        .filter(record -> record.details().equals(JobDetails.NONE))
        .ifPresent(record -> put(jobs, key, record, JOBS_MAX));
    return stored;
  }

  /** Like {@link RowReader#lane}. */
  public Optional<LaneRecord> lane(OfLane key) throws RocksDBException, DamagedRowException {
    CachedLane cached = lanes.get(key);
    if (cached != null) {
      return Optional.of(cached.record);
    }
    Optional<LaneRecord> stored = rows.lane(key);
    stored.ifPresent(record -> put(lanes, key, new CachedLane(record), LANES_MAX));
    return stored;
  }

  /** Like {@link RowReader#laneRecords}. */
  public List<StateRecord> laneRecords(OfLanes from, int limit)
      throws RocksDBException, DamagedRowException {
    if (!(from instanceof OfLaneMessage start)) {
      return rows.laneRecords(from, limit);
    }
    CachedLane lane = laneOf(start);
    if (lane == null || limit > READ_AHEAD_MAX) {
      return rows.laneRecords(from, limit);
    }
    if (!lane.covers(start.position()) || lane.messages.size() > 2 * READ_AHEAD_MAX) {
      lane.restartAt(start.position());
    }
    List<StateRecord> found = new ArrayList<>(lane.messages.tailMap(start.position()).values());
    if (found.size() < limit) {
      var rest = new OfLaneMessage(start.queue(), start.tenant(), start.lane(), lane.until);
      found.addAll(readAhead(lane, rest, Math.max(limit - found.size(), lane.pageSize)));
    }
    return found.subList(0, Math.min(limit, found.size()));
  }

  private List<StateRecord> readAhead(CachedLane lane, OfLaneMessage from, int limit)
      throws RocksDBException, DamagedRowException {
    List<StateRecord> page = rows.laneRecords(from, limit);
    lane.pageSize = Math.min(2 * lane.pageSize, READ_AHEAD_MAX);
    for (StateRecord record : page) {
      var waiting = (LaneMessageRecord) record;
      if (waiting.message().sharedLimits().size() > SHARED_LIMITS_MAX) {
        break;
      }
      lane.messages.put(waiting.position(), waiting);
      lane.until = waiting.position().next();
    }
    return page;
  }

  /** Must be called for every mutation, after it has been written. */
  public void apply(Mutation mutation) {
    switch (mutation) {
      case Mutation.Put(var record, var _) -> onPut(record);
      case Mutation.Remove(var key) -> onRemove(key);
      case Mutation.RemoveQueue _ -> {
        jobs.clear();
        lanes.clear();
      }
    }
  }

  private void onPut(StateRecord record) {
    if (record instanceof JobRecord) {
      jobs.remove(record.key());
    } else if (record instanceof LaneRecord changed) {
      CachedLane lane = lanes.get(changed.key());
      if (lane != null) {
        lane.record = changed;
      }
    } else if (record instanceof LaneMessageRecord added) {
      CachedLane lane = laneOf((OfLaneMessage) added.key());
      if (lane != null && lane.covers(added.position())) {
        lane.restartAt(added.position());
      }
    }
  }

  private void onRemove(RecordKey key) {
    if (key instanceof OfJob) {
      jobs.remove(key);
    } else if (key instanceof OfLane) {
      lanes.remove(key);
    } else if (key instanceof OfLaneMessage removed) {
      CachedLane lane = laneOf(removed);
      if (lane != null) {
        lane.messages.remove(removed.position());
      }
    }
  }

  private @Nullable CachedLane laneOf(OfLaneMessage key) {
    return lanes.get(new OfLane(key.queue(), key.tenant(), key.lane()));
  }

  private static <K, V> void put(SequencedMap<K, V> cache, K key, V value, int sizeMax) {
    cache.put(key, value);
    if (cache.size() > sizeMax) {
      cache.pollFirstEntry();
    }
  }
}
