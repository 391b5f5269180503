package dev.vez.engine.node;

import dev.vez.domain.command.GroupCommand;
import dev.vez.domain.record.DirectoryRecord;
import dev.vez.engine.GroupServices;
import dev.vez.engine.catalogue.PublishedCatalogue;
import dev.vez.engine.cluster.membership.GroupReconciler;
import dev.vez.engine.cluster.membership.Streak;
import dev.vez.engine.cluster.peer.proto.ReplicaReport;
import dev.vez.engine.group.GroupStatus;
import dev.vez.ports.api.UseCases;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Keeps the replica of a named group in line with the directory. On the leader, it advances the
 * fence, closes an unused group of one queue, and removes a closed group from the directory.
 */
final class NamedGroupSupervisor {

  /** Lets a queue be deleted and declared again without a new election. */
  private static final long UNUSED_NANOS = TimeUnit.SECONDS.toNanos(30);

  private final GroupServices services;
  private final PublishedCatalogue catalogue;
  private final long since;
  private final GroupReconciler.Context context;
  private final @Nullable GroupReconciler reconciler;
  private final Streak unused;
  private final AtomicBoolean isDeleting = new AtomicBoolean();

  /** The fence that is being committed, or 0. */
  private volatile long proposedFence;

  private volatile @Nullable UseCases useCases;

  /**
   * @param since log index in {@code default} at which the replica was assigned to this node
   * @param reconciler null on a standalone node
   */
  NamedGroupSupervisor(
      GroupServices services,
      long since,
      GroupReconciler.Context context,
      @Nullable GroupReconciler reconciler) {
    this.services = services;
    this.catalogue = services.group().catalogue();
    this.since = since;
    this.context = context;
    this.reconciler = reconciler;
    this.unused = new Streak(context.clock());
  }

  GroupServices services() {
    return services;
  }

  /** Returns the use cases of the group, which are created on first use. */
  UseCases useCases(Function<GroupServices, UseCases> factory) {
    UseCases known = useCases;
    return known == null ? createUseCases(factory) : known;
  }

  private synchronized UseCases createUseCases(Function<GroupServices, UseCases> factory) {
    if (useCases == null) {
      useCases = factory.apply(services);
    }
    return useCases;
  }

  boolean hasFoundDivergence() {
    return reconciler != null && reconciler.hasFoundDivergence();
  }

  /**
   * Returns the term in which this node serves calls, or 0. The names of a closed group may already
   * belong to another one.
   */
  long leaderTerm() {
    return services.status() instanceof GroupStatus.Leading(var term)
            && !catalogue.fence().isClosed()
        ? term
        : 0;
  }

  /** Whether the replica is open, and has not failed. */
  boolean isRunning() {
    return services.group().replica().consensus() != null
        && !(services.status() instanceof GroupStatus.Failed);
  }

  ReplicaReport report() {
    return ReplicaReport.newBuilder()
        .setGroup(services.id().number())
        .setSince(since)
        .setLeaderTerm(leaderTerm())
        .setFence(catalogue.fence().index())
        .build();
  }

  /** Starts whatever is due. Called on the executor of the context. */
  void check() {
    if (services.group().replica().isWaitingToLead()
        && catalogue.directory().index() >= catalogue.fence().index()) {
      services.group().replica().resumeLeading();
    }
    if (reconciler != null) {
      reconciler.check();
    }
    if (services.isLeading()) {
      advanceFence();
      deleteIfDue();
    } else {
      unused.reset();
    }
  }

  private void advanceFence() {
    DirectoryRecord directory = catalogue.directory();
    long fence = catalogue.fence().index();
    if (fence < directory.index() && proposedFence <= fence) {
      proposedFence = directory.index();
      var _ =
          services
              .group()
              .submit(
                  new GroupCommand.AdvanceFence(
                      directory.index(), directory.settingsOfNamed(), directory.machineVersion()))
              .thenRun(() -> proposedFence = 0);
    }
  }

  private void deleteIfDue() {
    boolean isClosed = catalogue.fence().isClosed();
    boolean isUnused =
        services.id().isPerQueue()
            && catalogue.queues().all().isEmpty()
            && !catalogue.config().hasSettings();
    if ((isClosed || unused.hasLasted(isUnused, UNUSED_NANOS))
        && isDeleting.compareAndSet(false, true)) {
      CompletionStage<?> step =
          isClosed
              ? context
                  .directory()
                  .apply(
                      new GroupCommand.RemoveGroup(services.id().number(), /* isForced= */ false))
              : services
                  .group()
                  .submit(new GroupCommand.CloseGroup(/* onlyWithoutSettings= */ true));
      var _ = step.whenComplete((_, _) -> isDeleting.set(false));
    }
  }
}
