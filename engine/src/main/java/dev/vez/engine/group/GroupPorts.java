package dev.vez.engine.group;

import dev.vez.ports.consensus.ReplicatedLogFactory;
import dev.vez.ports.runtime.Clock;
import dev.vez.ports.runtime.ClockOffsetStore;
import dev.vez.ports.runtime.SerialExecutorFactory;
import dev.vez.ports.runtime.Timers;
import dev.vez.ports.storage.StateStoreFactory;
import dev.vez.ports.telemetry.Telemetry;
import java.util.function.IntConsumer;

/**
 * The ports that the replica needs.
 *
 * @param clock this node's clock
 * @param clockOffset keeps the offset between that clock and log time across restarts
 * @param onMachineVersion called before an entry raises the version of the store, and after a
 *     snapshot has raised it; may block
 * @param timers this node's timers
 * @param executors creates the group's threads
 * @param stores opens its store
 * @param consensus opens its replicated log
 * @param telemetry receives the duration of commits
 */
public record GroupPorts(
    Clock clock,
    ClockOffsetStore clockOffset,
    IntConsumer onMachineVersion,
    Timers timers,
    SerialExecutorFactory executors,
    StateStoreFactory stores,
    ReplicatedLogFactory consensus,
    Telemetry telemetry) {}
