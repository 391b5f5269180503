package dev.vez.domain.catalogue;

import dev.vez.domain.access.Grant;
import dev.vez.domain.record.ApiKeyRecord;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Tracks usage of the API key quota, in total and per client. A key with many or long permissions
 * counts as several keys, because every node keeps all permissions on the heap.
 */
final class ApiKeyUsage {

  /** Approximate heap for a key without permissions, and for the permissions that are included. */
  private static final int KEY_BYTES = 1_024;

  /** Approximate heap for a permission with an empty pattern, which is indexed too. */
  private static final int GRANT_BYTES = 160;

  private final TreeMap<String, Long> byClient = new TreeMap<>();
  private long total;

  /** Returns the quota units charged for a key. */
  static long sizeOf(ApiKeyRecord key) {
    long bytes = 0;
    for (Grant grant : key.grants()) {
      bytes += GRANT_BYTES + 2L * grant.pattern().length();
    }
    return 1 + bytes / KEY_BYTES;
  }

  void add(ApiKeyRecord key) {
    count(key, sizeOf(key));
  }

  void remove(ApiKeyRecord key) {
    count(key, -sizeOf(key));
  }

  private void count(ApiKeyRecord key, long size) {
    total += size;
    byClient.merge(
        key.clientId(), size, (before, more) -> before + more == 0 ? null : before + more);
  }

  /**
   * Whether a new or larger key would exceed the limit. A client may use no more of the quota than
   * remains free, unless a global admin makes the change. So a queue admin cannot exhaust the
   * quota.
   *
   * @param before the earlier version of the key, null if it is new
   */
  boolean isExceededBy(
      ApiKeyRecord key, @Nullable ApiKeyRecord before, int keysMax, boolean isGlobalAdmin) {
    long more = sizeOf(key) - (before == null ? 0 : sizeOf(before));
    long left = keysMax - total - more;
    long needed = isGlobalAdmin ? 0 : byClient.getOrDefault(key.clientId(), 0L) + more;
    return more > 0 && left < needed;
  }
}
