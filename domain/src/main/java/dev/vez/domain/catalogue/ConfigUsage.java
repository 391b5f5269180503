package dev.vez.domain.catalogue;

import dev.vez.domain.command.SetConfig;
import dev.vez.domain.config.ConfigLimits;
import dev.vez.domain.config.Setting;
import dev.vez.domain.config.Settings;
import dev.vez.domain.config.Target;
import dev.vez.domain.record.ConfigRecord;
import dev.vez.domain.record.SettingsRecord;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Tracks the size of the runtime configuration, including settings. A client that administers only
 * some queues may use no more space than remains free.
 */
final class ConfigUsage {

  /** A number of entries, and the size of their keys and values in bytes of UTF-8. */
  record Size(long entries, long bytes) {

    static final Size ZERO = new Size(0, 0);

    static Size of(@Nullable ConfigRecord entry) {
      return entry == null ? ZERO : new Size(1, bytesOf(entry.name()) + bytesOf(entry.value()));
    }

    /**
     * Counts an entry for each setting, or for a rate with its burst. Settings that are deleted
     * with their queue count as queue memory instead, so a full configuration never blocks a new
     * queue.
     */
    static Size of(SettingsRecord record) {
      Settings counted =
          (record.target().kind() == Target.Kind.QUEUE ? record.afterDeletion() : record).own();
      List<Setting> present = counted.present();
      long bursts =
          present.stream()
              .map(Setting::burst)
              .filter(burst -> burst != null && counted.has(burst))
              .count();
      long entries = present.size() - bursts;
      return new Size(
          entries, entries * bytesOf(record.target().name()) + bytesOf(record.rateText()));
    }

    Size plus(Size other) {
      return new Size(entries + other.entries, bytes + other.bytes);
    }

    Size minus(Size other) {
      return new Size(entries - other.entries, bytes - other.bytes);
    }

    private static long bytesOf(String text) {
      return text.getBytes(StandardCharsets.UTF_8).length;
    }
  }

  private final TreeMap<String, Size> byClient = new TreeMap<>();
  private Size total = Size.ZERO;

  /** Records a change in size. The client is empty for admins of all queues. */
  void add(String clientId, Size growth) {
    total = total.plus(growth);
    byClient.merge(clientId, growth, Size::plus);
    byClient.remove(clientId, Size.ZERO);
  }

  /**
   * Returns the rejection of a change, or null. A change that does not enlarge the configuration is
   * always allowed.
   *
   * @param clientId the client that must leave room for others; empty for admins of all queues
   */
  SetConfig.@Nullable LimitReached check(String clientId, Size growth, ConfigLimits limits) {
    Size reserved =
        clientId.isEmpty() ? Size.ZERO : byClient.getOrDefault(clientId, Size.ZERO).plus(growth);
    Size needed = total.plus(growth).plus(reserved);
    if (growth.entries > 0 && needed.entries > limits.entriesMax()) {
      return new SetConfig.LimitReached(SetConfig.LimitReached.Limit.ENTRIES);
    }
    return growth.bytes > 0 && needed.bytes > limits.bytesMax()
        ? new SetConfig.LimitReached(SetConfig.LimitReached.Limit.BYTES)
        : null;
  }
}
