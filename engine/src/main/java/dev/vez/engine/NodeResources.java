package dev.vez.engine;

import dev.vez.domain.id.GroupId;
import dev.vez.engine.admin.GroupCoordinator;
import dev.vez.engine.admission.DiskReserve;
import dev.vez.engine.group.GroupStatus;
import dev.vez.engine.hooks.HookThreadPool;
import dev.vez.ports.api.Problem;
import dev.vez.ports.runtime.SerialExecutor;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.function.BiConsumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * What the {@link GroupServices} of a node share. The node closes these resources after it has
 * stopped them.
 *
 * @param nodeId this node, 1 or greater
 * @param options with the memory budgets of the whole node
 * @param adminThread runs slow parts of admin calls
 * @param coordinator is created after the services of the first group
 * @param problems returns the problems of all nodes; null if this node calls no others
 * @param onStatus called on a group thread when the status of its replica changes
 * @param onGroupsChanged called when the directory or a fence has changed
 */
public record NodeResources(
    long nodeId,
    boolean isStandalone,
    EnginePorts ports,
    EngineOptions options,
    DiskReserve disk,
    HookThreadPool hookThreads,
    SerialExecutor adminThread,
    Supplier<GroupCoordinator> coordinator,
    @Nullable Supplier<CompletionStage<List<Problem>>> problems,
    BiConsumer<GroupId, GroupStatus> onStatus,
    Runnable onGroupsChanged) {}
