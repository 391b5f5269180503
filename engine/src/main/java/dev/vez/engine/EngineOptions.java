package dev.vez.engine;

import static dev.vez.domain.config.OptionChecks.requireNotNegative;
import static dev.vez.domain.config.OptionChecks.requirePositive;

import dev.vez.domain.config.ConfigLimits;
import dev.vez.domain.config.GroupSettings;
import dev.vez.domain.id.GroupId;
import dev.vez.domain.statemachine.MachineVersion;
import dev.vez.engine.admin.AdminOptions;
import dev.vez.engine.admission.RequestLimits;
import dev.vez.engine.group.GroupOptions;
import dev.vez.engine.hooks.HookOptions;
import dev.vez.ports.limit.GroupShares;
import java.util.function.LongUnaryOperator;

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
 * @param groupsMax maximum number of named groups, 0 to 32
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
    int newestMachineVersion,
    int groupsMax) {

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

  /** Creates options that allow no named groups. */
  public EngineOptions(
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
    this(
        group,
        payloadCacheBytesMax,
        limits,
        hooks,
        admin,
        initialSettings,
        messageCacheBytesMax,
        diskReserveBytes,
        drainMillis,
        newestMachineVersion,
        0);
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
        version,
        groupsMax);
  }

  /** Returns a copy that allows a different number of named groups. */
  public EngineOptions withGroupsMax(int max) {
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
        newestMachineVersion,
        max);
  }

  /** Returns a copy with one group's {@linkplain GroupShares share} of each memory budget. */
  EngineOptions shareOf(GroupId id) {
    GroupShares shares = new GroupShares(groupsMax);
    LongUnaryOperator share = budget -> Math.max(1, shares.of(id.number(), budget));
    ConfigLimits config =
        new ConfigLimits(
            (int) share.applyAsLong(admin.config().entriesMax()),
            share.applyAsLong(admin.config().bytesMax()));
    return new EngineOptions(
        group.divided(share),
        shares.of(id.number(), payloadCacheBytesMax),
        limits.divided(share),
        hooks.divided(share),
        new AdminOptions(admin.nodeId(), config),
        initialSettings,
        share.applyAsLong(messageCacheBytesMax),
        diskReserveBytes,
        drainMillis,
        newestMachineVersion,
        groupsMax);
  }
}
