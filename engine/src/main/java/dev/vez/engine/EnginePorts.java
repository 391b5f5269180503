package dev.vez.engine;

import dev.vez.domain.id.GroupId;
import dev.vez.engine.group.GroupStatus;
import dev.vez.ports.consensus.ReplicatedLogFactory;
import dev.vez.ports.hooks.HookCompiler;
import dev.vez.ports.hooks.ScriptConfig;
import dev.vez.ports.runtime.Clock;
import dev.vez.ports.runtime.CronParser;
import dev.vez.ports.runtime.RandomSource;
import dev.vez.ports.runtime.SerialExecutorFactory;
import dev.vez.ports.runtime.Timers;
import dev.vez.ports.storage.FreeDiskSpace;
import dev.vez.ports.storage.NodeFiles;
import dev.vez.ports.storage.StateStoreFactory;
import dev.vez.ports.telemetry.Telemetry;
import java.util.function.BiConsumer;
import java.util.function.Function;

/**
 * The ports of a node and its groups. The node closes the stores that it opens and the executors
 * that it creates. Everything else belongs to the caller.
 *
 * @param clock this node's clock
 * @param files keep the clock offsets and the list of replicas across restarts
 * @param timers this node's timers
 * @param executors creates the engine's threads
 * @param random for message ids
 * @param stores opens the stores
 * @param freeSpace measures the free space of the disk that holds the stores
 * @param consensus opens the replicated logs; for a standalone node {@link
 *     dev.vez.engine.standalone.StandaloneLog}
 * @param hooks creates a compiler whose scripts read the given configuration
 * @param cron parses the cron expressions of schedules
 * @param health notified when the status of a replica changes, on its group thread
 * @param telemetry receives metrics of messages
 */
public record EnginePorts(
    Clock clock,
    NodeFiles files,
    Timers timers,
    SerialExecutorFactory executors,
    RandomSource random,
    StateStoreFactory stores,
    FreeDiskSpace freeSpace,
    ReplicatedLogFactory consensus,
    Function<ScriptConfig, HookCompiler> hooks,
    CronParser cron,
    BiConsumer<GroupId, GroupStatus> health,
    Telemetry telemetry) {}
