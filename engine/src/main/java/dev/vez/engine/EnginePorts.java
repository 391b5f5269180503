package dev.vez.engine;

import dev.vez.engine.catalogue.ConfigView;
import dev.vez.engine.group.GroupStatusListener;
import dev.vez.ports.consensus.ConsensusGroupFactory;
import dev.vez.ports.hooks.HookCompiler;
import dev.vez.ports.runtime.Clock;
import dev.vez.ports.runtime.ClockOffsetStore;
import dev.vez.ports.runtime.CronParser;
import dev.vez.ports.runtime.RandomSource;
import dev.vez.ports.runtime.SerialExecutorFactory;
import dev.vez.ports.runtime.Timers;
import dev.vez.ports.storage.FreeDiskSpace;
import dev.vez.ports.storage.StateStoreFactory;
import dev.vez.ports.telemetry.Telemetry;

/**
 * The ports of the engine. The engine closes the stores that it opens and the executors that it
 * creates. Everything else belongs to the caller.
 *
 * @param clock this node's clock
 * @param clockOffset keeps the offset between that clock and log time across restarts
 * @param timers this node's timers
 * @param executors creates the engine's threads
 * @param random for message ids
 * @param stores opens the store
 * @param freeSpace measures the free space of the disk that holds the stores
 * @param consensus opens the consensus group; for a standalone node {@link
 *     dev.vez.engine.standalone.StandaloneConsensusGroup}
 * @param hooks compiles scripts
 * @param cron parses the cron expressions of schedules
 * @param config the runtime configuration, written by the engine and read by scripts
 * @param health notified when the status of the replica changes
 * @param telemetry receives metrics of messages
 */
public record EnginePorts(
    Clock clock,
    ClockOffsetStore clockOffset,
    Timers timers,
    SerialExecutorFactory executors,
    RandomSource random,
    StateStoreFactory stores,
    FreeDiskSpace freeSpace,
    ConsensusGroupFactory consensus,
    HookCompiler hooks,
    CronParser cron,
    ConfigView config,
    GroupStatusListener health,
    Telemetry telemetry) {}
