package dev.vez.app.server;

import dev.vez.adapters.grpc.server.CallLimits;
import dev.vez.adapters.luaj.LuaLimits;
import dev.vez.app.config.ClusterKeys;
import dev.vez.app.config.Config;
import dev.vez.app.config.ConfigKeys;
import dev.vez.domain.config.GroupSettings;
import dev.vez.domain.statemachine.MachineVersion;
import dev.vez.engine.EngineOptions;
import dev.vez.engine.admin.AdminOptions;
import dev.vez.engine.admission.RequestLimits;
import dev.vez.engine.group.GroupOptions;
import dev.vez.engine.hooks.HookOptions;

/** Converts the configuration to the options of the engine. */
public final class EngineOptionsMapper {

  private EngineOptionsMapper() {}

  /**
   * Maximum size of a log entry in a cluster, where entries stay in memory for a while. Less than
   * half a region of the G1 garbage collector, which wastes up to a region for each larger object.
   */
  static final int ENTRY_BYTES = 384 << 10;

  /** Concurrent log entries per group in a cluster, where each takes a round trip. */
  private static final int ENTRIES_IN_FLIGHT = 4;

  private static final int API_KEYS_MAX = 100_000;

  /** Approximate heap for an API key. */
  private static final int API_KEY_BYTES = 1_024;

  /** Approximate heap for a message in flight, and for its part of the limits that it uses. */
  private static final int LEASE_BYTES = 1_024;

  static EngineOptions config(Config config) {
    return new EngineOptions(
        group(config.isInCluster()),
        payloadCacheBytes(config),
        limits(config, config.isInCluster()),
        hooks(config),
        new AdminOptions(
            config.isInCluster() ? config.get(ClusterKeys.NODE_ID) : AdminOptions.DEFAULT.nodeId(),
            AdminOptions.DEFAULT.config()),
        settings(config),
        config.get(ConfigKeys.MESSAGE_CACHE_BYTES),
        config.get(ConfigKeys.DISK_RESERVE_BYTES),
        Math.max(1, config.get(ConfigKeys.DRAIN_TIMEOUT_MS)),
        MachineVersion.NEWEST);
  }

  /** Returns the limits of a call of a script. */
  public static LuaLimits scriptLimits(Config config) {
    return new LuaLimits(
        config.number(ConfigKeys.SCRIPT_TIMEOUT_MS),
        config.get(ConfigKeys.SCRIPT_MEMORY_BYTES),
        config.number(ConfigKeys.SCRIPT_BYTES),
        LuaLimits.DEFAULT.keyBytesMax(),
        LuaLimits.DEFAULT.throttleKeysMax());
  }

  private static HookOptions hooks(Config config) {
    return new HookOptions(
        // At least two, so that a queue with slow scripts cannot occupy all threads.
        Math.max(2, Runtime.getRuntime().availableProcessors()),
        HookOptions.DEFAULT.backlogRequestsMax(),
        config.get(ConfigKeys.REQUEST_BYTES) / 2,
        config.get(ConfigKeys.SCRIPT_ON_ERROR),
        config.get(ConfigKeys.SCRIPTS_ENABLED));
  }

  /** Heap that the configuration allows for messages, in bytes. */
  public static long heapBytes(Config config) {
    // Settlements may use half as much as messages, and so may the keys that scripts choose.
    return config.get(ConfigKeys.MESSAGE_CACHE_BYTES)
        + payloadCacheBytes(config)
        + 2 * config.get(ConfigKeys.REQUEST_BYTES);
  }

  private static long payloadCacheBytes(Config config) {
    return config.get(ConfigKeys.MESSAGE_CACHE_BYTES) / 4;
  }

  private static GroupOptions group(boolean inCluster) {
    GroupOptions defaults = GroupOptions.DEFAULT;
    return new GroupOptions(
        defaults.entryMessagesMax(),
        inCluster ? ENTRY_BYTES : defaults.entryBytesMax(),
        inCluster ? ENTRIES_IN_FLIGHT : defaults.entriesInFlightMax(),
        defaults.unappliedEntriesMax(),
        defaults.unappliedBytesMax(),
        defaults.repeatDelayMillis(),
        defaults.lingerMillis(),
        defaults.syncsOnGroupThread());
  }

  private static RequestLimits limits(Config config, boolean inCluster) {
    RequestLimits defaults = RequestLimits.DEFAULT;
    long quarterOfHeap = Runtime.getRuntime().maxMemory() / 4;
    return new RequestLimits(
        CallLimits.maxEnqueueBytes(config.number(ConfigKeys.MAX_MESSAGE_BYTES)),
        defaults.headersMax(),
        defaults.headerNameBytesMax(),
        defaults.headerValueBytesMax(),
        defaults.keyBytesMax(),
        defaults.throttleKeysMax(),
        config.number(ConfigKeys.SCRIPT_BYTES),
        quarterOfHeap,
        // In a cluster, the consensus library needs heap, too.
        inCluster ? quarterOfHeap / 2 : quarterOfHeap);
  }

  /** Maximum number of API keys. They can use at most a quarter of the heap. */
  static int keysMax() {
    return (int) Math.min(API_KEYS_MAX, Runtime.getRuntime().maxMemory() / 4 / API_KEY_BYTES);
  }

  /** Initial settings of a new group. Messages in flight are in the heap of each replica. */
  static GroupSettings settings(Config config) {
    long heap = Runtime.getRuntime().maxMemory();
    long ofHeap = heap / (config.isInCluster() ? 8 : 4) / LEASE_BYTES;
    int inFlightMax = (int) Math.min(config.get(ConfigKeys.MAX_IN_FLIGHT), Math.max(1, ofHeap));
    return new GroupSettings(
        GroupSettings.DEFAULT.quantum(),
        inFlightMax,
        inFlightMax,
        GroupSettings.DEFAULT.deliveriesPerEntryMax(),
        GroupSettings.DEFAULT.expiriesPerEntryMax(),
        GroupSettings.DEFAULT.movesPerEntryMax(),
        config.number(ConfigKeys.MAX_ATTEMPTS));
  }
}
