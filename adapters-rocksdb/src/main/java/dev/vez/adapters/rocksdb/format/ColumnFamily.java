package dev.vez.adapters.rocksdb.format;

import dev.vez.domain.record.RecordKey;

/** The column families of a store. Rows with similar size and lifetime share one. */
public enum ColumnFamily {
  /**
   * Small amounts of data: the group, its queues, consumers, counts and digests, and the catalogue.
   */
  STATE("default", 32, 4),
  /** Flows, lanes and token buckets. Rewritten with almost every message. */
  FLOWS("flows", 16, 4),
  /** Pending and delayed messages. Read in order, deleted when leased or due. */
  MESSAGES("messages", 8, 8),
  /** Payloads and failed attempts. Read by key. */
  PAYLOADS("payloads", 4, 8),
  /**
   * Idempotency keys, the times of their checks, unique keys and tracked jobs. Looked up by key,
   * mostly without a match, and deleted when they are no longer needed. Separate from payloads,
   * because compactions would otherwise rewrite those as well.
   */
  KEYS("keys", 16, 12),
  /** Leases. Short-lived, read only during recovery. */
  LEASES("leases", 16, 4);

  private final String familyName;
  private final int writeBufferShare;
  private final int filesToMerge;

  ColumnFamily(String familyName, int writeBufferShare, int filesToMerge) {
    this.familyName = familyName;
    this.writeBufferShare = writeBufferShare;
    this.filesToMerge = filesToMerge;
  }

  /** Name of the column family in RocksDB. */
  public String familyName() {
    return familyName;
  }

  /** The memtable may use 1/N of the memory for all memtables. */
  public int writeBufferShare() {
    return writeBufferShare;
  }

  /**
   * Number of new files (level 0) at which RocksDB compacts them with the older ones. A compaction
   * costs about the same for many files as for few, so a higher number saves writes. But every
   * ordered read has to check all these files, so the number is only high for column families that
   * hold a backlog or are read by key.
   */
  public int filesToMerge() {
    return filesToMerge;
  }

  /**
   * Maximum size of the level into which new files are compacted, in memtables. A file of messages
   * has new rows and deletions of the oldest ones, so each compaction rewrites that level
   * completely. Payloads are large, and an additional level would cost them more.
   */
  public int baseLevelBuffers() {
    return this == MESSAGES ? 2 : 8;
  }

  /** Whether most rows of a queue are written and deleted in key order. */
  public boolean isInOrder() {
    return switch (this) {
      case MESSAGES, PAYLOADS, KEYS, LEASES -> true;
      case STATE, FLOWS -> false;
    };
  }

  /** The column family that stores records of this type. */
  public static ColumnFamily of(RecordKey.Type type) {
    return switch (type) {
      case FLOW, SHARED_LIMIT, LANE -> FLOWS;
      case MESSAGE, DELAYED, LANE_MESSAGE, LANE_TIMER -> MESSAGES;
      case PAYLOAD, FAILURE -> PAYLOADS;
      case IDEMPOTENCY_KEY, KEY_CHECK, UNIQUE_KEY, JOB -> KEYS;
      case LEASE -> LEASES;
      case GROUP,
          QUEUE,
          CONSUMER,
          KEY_DEADLINE,
          SCHEDULES,
          TENANT_SETTINGS,
          DIGEST,
          CATALOGUE,
          SETTINGS,
          CONFIG,
          MEMBER,
          API_KEY,
          AUTHENTICATION,
          DIRECTORY,
          FENCE ->
          STATE;
    };
  }
}
