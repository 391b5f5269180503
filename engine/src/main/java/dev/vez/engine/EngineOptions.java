package dev.vez.engine;

import static dev.vez.domain.config.OptionChecks.requireNotNegative;
import static dev.vez.domain.config.OptionChecks.requirePositive;

import dev.vez.domain.config.GroupSettings;
import dev.vez.domain.statemachine.MachineVersion;
import dev.vez.engine.admin.AdminOptions;
import dev.vez.engine.admission.RequestLimits;
import dev.vez.engine.group.GroupOptions;
import dev.vez.engine.hooks.HookOptions;

/**
 * Configuration of the engine on this node.
 *
 * @param group limits of the replica
 * @param payloadCacheBytesMax heap for cached payloads of new messages, 0 or greater
 * @param limits per-request limits
 * @param hooks limits of running scripts
 * @param admin options of administration
 * @param initialSettings settings of a new store; ignored if the store already exists
 * @param messageCacheBytesMax heap for the cached messages of all flows, 1 or greater
 * @param diskReserveBytes free disk space below which new messages are rejected; 0 for no limit
 * @param drainMillis time for pending requests to complete when the node stops, 1 or greater
 * @param newestMachineVersion the newest machine version that this node supports; other than {@link
 *     MachineVersion#NEWEST} only in tests, to imitate another release
 */
public record EngineOptions(
    GroupOptions group,
    long payloadCacheBytesMax,
    RequestLimits limits,
    HookOptions hooks,
    AdminOptions admin,
    GroupSettings initialSettings,
    long messageCacheBytesMax,
    long diskReserveBytes,
    long drainMillis,
    int newestMachineVersion) {

  /**
   * The options of a standalone broker without a configuration, on two cores with 2 GiB of heap.
   * The configuration takes its defaults from here.
   */
  public static final EngineOptions DEFAULT =
      new EngineOptions(
          GroupOptions.DEFAULT,
          /* payloadCacheBytesMax= */ 16 << 20,
          RequestLimits.DEFAULT,
          HookOptions.DEFAULT,
          AdminOptions.DEFAULT,
          settings(GroupSettings.DEFAULT.leasesPerGroupMax(), GroupSettings.DEFAULT.maxAttempts()),
          /* messageCacheBytesMax= */ 64 << 20,
          /* diskReserveBytes= */ 512 << 20,
          /* drainMillis= */ 10_000,
          MachineVersion.NEWEST);

  public EngineOptions {
    requireNotNegative("payloadCacheBytesMax", payloadCacheBytesMax);
    requirePositive("messageCacheBytesMax", messageCacheBytesMax);
    requireNotNegative("diskReserveBytes", diskReserveBytes);
    requirePositive("drainMillis", drainMillis);
  }

  /**
   * Returns the settings of a new store.
   *
   * @param inFlightMax maximum number of leased messages, per queue and in total
   */
  public static GroupSettings settings(int inFlightMax, int maxAttempts) {
    return new GroupSettings(
        GroupSettings.DEFAULT.quantum(),
        /* inFlightPerQueueMax= */ inFlightMax,
        /* inFlightPerGroupMax= */ inFlightMax,
        GroupSettings.DEFAULT.deliveriesPerEntryMax(),
        GroupSettings.DEFAULT.expiriesPerEntryMax(),
        GroupSettings.DEFAULT.movesPerEntryMax(),
        maxAttempts);
  }

  /** Returns a copy with a different newest machine version. */
  public EngineOptions withNewestMachineVersion(int version) {
    return new EngineOptions(
        group,
        payloadCacheBytesMax,
        limits,
        hooks,
        admin,
        initialSettings,
        messageCacheBytesMax,
        diskReserveBytes,
        drainMillis,
        version);
  }
}
