package dev.vez.engine.node;

import dev.vez.domain.id.GroupId;
import dev.vez.domain.record.DirectoryRecord;
import dev.vez.domain.record.MemberRecord;
import dev.vez.domain.record.NamedGroup;
import dev.vez.domain.record.Placement;
import dev.vez.engine.EnginePorts;
import dev.vez.engine.catalogue.PublishedCatalogue;
import dev.vez.engine.cluster.membership.MembershipPlanner;
import dev.vez.engine.group.GroupStatus;
import dev.vez.ports.consensus.Incarnation;
import dev.vez.ports.result.Rejection;
import dev.vez.ports.runtime.SerialExecutor;
import dev.vez.ports.storage.DamagedStoreException;
import dev.vez.ports.storage.ReplicaList;
import dev.vez.ports.storage.ReplicaList.Replica;
import dev.vez.ports.storage.ReplicaList.State;
import dev.vez.ports.telemetry.LogThrottle;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Opens and deletes this node's replicas of named groups, as its copy of the directory says. The
 * durable {@link ReplicaList} keeps a replica from voting after it has lost its data:
 *
 * <ul>
 *   <li>A replica is listed as active after its store is created, and before it starts. So a
 *       missing store is damage.
 *   <li>A replica is marked before it is deleted. So a crash cannot leave half of it running.
 *   <li>A directory that is older than the list is ignored. A node can see one after a crash.
 * </ul>
 */
final class ReplicaHost {

  private static final Logger LOG = LoggerFactory.getLogger(ReplicaHost.class);

  /** Creates a replica, without starting it. */
  interface Factory {
    NamedGroupSupervisor create(GroupId group, long since, Incarnation incarnation);
  }

  private final EnginePorts ports;
  private final int groupsMax;
  private final @Nullable MemberRecord self;
  private final PublishedCatalogue catalogue;
  private final Factory factory;
  private final SerialExecutor executor;
  private final Map<Integer, NamedGroupSupervisor> running = new ConcurrentSkipListMap<>();
  private final CompletableFuture<Void> recovered = new CompletableFuture<>();
  private final AtomicBoolean isScheduled = new AtomicBoolean();

  // Only accessed on the executor.
  private final Map<Integer, CompletableFuture<?>> stopping = new TreeMap<>();
  private final LogThrottle warnings = new LogThrottle();
  private ReplicaList list = ReplicaList.EMPTY;
  private boolean isActive;

  /**
   * @param self this node; null if it is standalone
   * @param catalogue of {@code default}
   */
  ReplicaHost(
      EnginePorts ports,
      int groupsMax,
      @Nullable MemberRecord self,
      PublishedCatalogue catalogue,
      Factory factory) {
    this.ports = ports;
    this.groupsMax = groupsMax;
    this.self = self;
    this.catalogue = catalogue;
    this.factory = factory;
    this.executor = ports.executors().serial("replicas");
  }

  /** Returns the replica of a group, or null. */
  @Nullable NamedGroupSupervisor find(int group) {
    return running.get(group);
  }

  /** Returns the replicas, ordered by group. A live view. */
  Collection<NamedGroupSupervisor> all() {
    return running.values();
  }

  /**
   * Starts to follow the directory. Call this once {@code default} has recovered.
   *
   * @return completes when the replicas on disk are open or have failed; completes exceptionally if
   *     one is damaged, or there are more than {@code groups.max}
   */
  CompletionStage<Void> start() {
    executor.execute(
        () -> {
          try {
            list = ports.files().loadReplicas();
            isActive = true;
            follow();
          } catch (RuntimeException failure) {
            recovered.completeExceptionally(failure);
          }
        });
    return recovered;
  }

  /** Compares the replicas with the directory soon. Never blocks. */
  void wake() {
    if (isScheduled.compareAndSet(false, true)) {
      executor.execute(
          () -> {
            isScheduled.set(false);
            follow();
          });
    }
  }

  private void follow() {
    DirectoryRecord directory = catalogue.directory();
    if (!isActive || isOutdated(directory)) {
      return;
    }
    list.replicas().forEach(replica -> attempt(() -> retireIfObsolete(replica, directory)));
    directory.groups().forEach(group -> attempt(() -> openIfAssigned(group, directory.index())));
    if (!recovered.isDone()) {
      checkRecovered();
    }
  }

  private boolean isOutdated(DirectoryRecord directory) {
    return directory.index() < list.directoryIndex();
  }

  private void attempt(Runnable change) {
    try {
      change.run();
    } catch (RuntimeException failure) {
      warnings.log(
          ports.clock().monotonicNanos(),
          _ ->
              LOG.error(
                  "Could not create or delete the replica of a group; will retry. Check the disk",
                  failure));
    }
  }

  /**
   * Only a failed start makes a node rebuild itself, so damage must be found before the start
   * succeeds.
   */
  private void checkRecovered() {
    boolean isComplete = true;
    for (NamedGroupSupervisor replica : all()) {
      if (replica.services().status() instanceof GroupStatus.Failed(var cause)) {
        if (Stream.iterate(cause, Objects::nonNull, Throwable::getCause)
            .anyMatch(DamagedStoreException.class::isInstance)) {
          recovered.completeExceptionally(cause);
        }
      } else {
        isComplete &= replica.isRunning();
      }
    }
    if (isComplete) {
      recovered.complete(null);
    }
  }

  /** Returns since when this node has been assigned a replica of the group; 0 if it has none. */
  private long assignedSince(NamedGroup group) {
    if (self == null) {
      return group.placement().createdIndex();
    }
    Placement.Replica replica = group.placement().on(self.nodeId());
    return replica != null && replica.folderId().equals(self.folderId()) ? replica.since() : 0;
  }

  private void openIfAssigned(NamedGroup group, long directoryIndex) {
    int number = group.number();
    Replica assigned = new Replica(number, assignedSince(group), State.ACTIVE);
    Replica listed = list.find(number);
    if (assigned.since() == 0
        || running.containsKey(number)
        || (listed != null && !listed.equals(assigned))) {
      return;
    }
    if (running.size() >= groupsMax) {
      refuse(
          new IllegalStateException(
              "groups.max is %d, so this node has no memory for its replica of group \"%s\"; raise groups.max, and restart the node"
                  .formatted(groupsMax, group.name())));
      return;
    }
    if (!ports.stores().exists(number)) {
      if (listed != null) {
        refuse(new DamagedStoreException("the store of group \"" + group.name() + "\" is missing"));
        return;
      }
      // After a crash in between, the empty store is deleted, even if the group has left by then.
      save(list.with(new Replica(number, assigned.since(), State.DELETING), directoryIndex));
      ports.stores().open(number).close();
    }
    // A replica that was listed by a restore or a standalone broker is assigned by a later
    // directory.
    if (listed == null || directoryIndex > list.directoryIndex()) {
      save(list.with(assigned, directoryIndex));
    }
    NamedGroupSupervisor replica =
        factory.create(group.id(), assigned.since(), incarnation(group.placement()));
    running.put(number, replica);
    var _ = replica.services().start(); // The status reports a failure.
  }

  /** Fails the start of the node. Afterwards, the node keeps serving its other groups. */
  private void refuse(RuntimeException reason) {
    if (recovered.completeExceptionally(reason)) {
      isActive = false;
    } else if (isActive) {
      warnings.log(ports.clock().monotonicNanos(), _ -> LOG.error("{}", reason.getMessage()));
    }
  }

  private Incarnation incarnation(Placement placement) {
    Placement.Replica own = self == null ? null : placement.on(self.nodeId());
    if (own == null) {
      return Incarnation.STANDALONE;
    }
    return new Incarnation(
        placement.incarnationOf(own),
        placement.founders().contains(own)
            ? MembershipPlanner.voters(placement, placement.founders())
            : List.of());
  }

  private void retireIfObsolete(Replica replica, DirectoryRecord directory) {
    int number = replica.group();
    State state = replica.state();
    if (state == State.ACTIVE) {
      if (!isObsolete(replica, directory.find(number))) {
        return;
      }
      state = directory.abandoned().contains(number) ? State.SETTING_ASIDE : State.DELETING;
      save(list.with(new Replica(number, replica.since(), state), directory.index()));
    }
    NamedGroupSupervisor hosted = running.remove(number);
    if (hosted != null) {
      LOG.info(
          "{}{}",
          hosted.services().id().logPrefix(),
          state == State.DELETING
              ? "Deleting the replica on this node"
              : "Deleted by force; keeping its store and log for vez store salvage");
      CompletableFuture<Void> stopped =
          hosted.services().stop(new Rejection.LeaderUnknown()).toCompletableFuture();
      stopping.put(number, stopped);
      var _ = stopped.whenComplete((_, _) -> wake());
    }
    stopping.values().removeIf(CompletableFuture::isDone);
    if (!stopping.containsKey(number)) {
      delete(number, state);
    }
  }

  /**
   * A group has no founders while a standalone broker becomes a cluster. A node that was removed
   * from the cluster keeps its data.
   */
  private boolean isObsolete(Replica replica, @Nullable NamedGroup group) {
    return group == null
        || (self != null
            && assignedSince(group) != replica.since()
            && !group.placement().founders().isEmpty()
            && catalogue.members().find(self.nodeId()) != null);
  }

  private void delete(int group, State state) {
    if (state == State.SETTING_ASIDE) {
      // The log stays too: after a crash, it has entries that the store lacks.
      ports.stores().setAside(group);
    } else {
      ports.consensus().delete(group);
      ports.stores().delete(group);
    }
    ports.files().deleteClockOffset(group);
    save(list.without(group));
  }

  private void save(ReplicaList next) {
    if (next.directoryIndex() > list.directoryIndex()) {
      // Otherwise, a crash would leave an older directory, and no replica could open until default
      // has a leader.
      ports.stores().flush(GroupId.DEFAULT.number());
    }
    ports.files().saveReplicas(next);
    list = next;
  }

  /** Stops all replicas. Completes exceptionally if a store could not be closed. */
  CompletionStage<Void> stop() {
    return CompletableFuture.supplyAsync(
            () -> {
              isActive = false;
              executor.close();
              running.forEach(
                  (number, replica) ->
                      stopping.put(
                          number,
                          replica.services().stop(new Rejection.Draining()).toCompletableFuture()));
              return stopping.values().toArray(CompletableFuture<?>[]::new);
            },
            executor)
        .thenCompose(CompletableFuture::allOf);
  }
}
