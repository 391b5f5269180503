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

  private static final int API_KEYS_MAX = 100_000;

  /** Approximate heap for an API key. */
  private static final int API_KEY_BYTES = 1_024;

  /** Approximate heap for a leased message, including its share of the limits that it uses. */
  private static final int LEASE_BYTES = 1_024;

  static EngineOptions config(Config config) {
    return config(
        config, Runtime.getRuntime().maxMemory(), Runtime.getRuntime().availableProcessors());
  }

  static EngineOptions config(Config config, long heapBytes, int cores) {
    boolean inCluster = config.isInCluster();
    return new EngineOptions(
        inCluster ? GroupOptions.CLUSTER : GroupOptions.DEFAULT,
        payloadCacheBytes(config),
        limits(config, heapBytes),
        hooks(config, cores),
        inCluster
            ? new AdminOptions(config.get(ClusterKeys.NODE_ID), AdminOptions.DEFAULT.config())
            : AdminOptions.DEFAULT,
        settings(config, heapBytes),
        config.get(ConfigKeys.MESSAGE_CACHE_BYTES),
        config.get(ConfigKeys.DISK_RESERVE_BYTES),
        /* drainMillis= */ Math.max(1, config.get(ConfigKeys.DRAIN_TIMEOUT_MS)),
        MachineVersion.NEWEST,
        config.number(ConfigKeys.GROUPS_MAX));
  }

  /** Returns the limits for a script call. */
  public static LuaLimits scriptLimits(Config config) {
    return new LuaLimits(
        config.number(ConfigKeys.SCRIPT_TIMEOUT_MS),
        config.get(ConfigKeys.SCRIPT_MEMORY_BYTES),
        config.number(ConfigKeys.SCRIPT_BYTES),
        LuaLimits.DEFAULT.nameBytesMax(),
        LuaLimits.DEFAULT.sharedLimitsMax());
  }

  private static HookOptions hooks(Config config, int cores) {
    return new HookOptions(
        // At least two, so that a queue with slow scripts cannot occupy all threads.
        /* threads= */ Math.max(2, cores),
        HookOptions.DEFAULT.backlogRequestsMax(),
        /* nameBytesMax= */ config.get(ConfigKeys.REQUEST_BYTES) / 2,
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

  private static RequestLimits limits(Config config, long heapBytes) {
    return RequestLimits.of(
        CallLimits.maxPublishBytes(config.number(ConfigKeys.MAX_MESSAGE_BYTES)),
        config.number(ConfigKeys.SCRIPT_BYTES),
        /* queueBytesMax= */ heapBytes / 4,
        /* tenantBytesMax= */ shareOfHeap(config, heapBytes));
  }

  /** Heap for tenants, and as much for leases. A cluster needs heap for its log, too. */
  private static long shareOfHeap(Config config, long heapBytes) {
    return heapBytes / (config.isInCluster() ? 8 : 4);
  }

  /** Maximum number of API keys. They can use at most a quarter of the heap. */
  static int keysMax() {
    return (int) Math.min(API_KEYS_MAX, Runtime.getRuntime().maxMemory() / 4 / API_KEY_BYTES);
  }

  /** Settings of a new store. Every replica keeps leased messages on its heap. */
  private static GroupSettings settings(Config config, long heapBytes) {
    int runningMax =
        Math.clamp(
            shareOfHeap(config, heapBytes) / LEASE_BYTES, 1, config.number(ConfigKeys.MAX_RUNNING));
    return EngineOptions.settings(runningMax, config.number(ConfigKeys.MAX_ATTEMPTS));
  }
}
