package dev.vez.ports.api;

import dev.vez.domain.config.NamePatterns;
import dev.vez.domain.record.NamedGroup;
import dev.vez.ports.result.Done;
import dev.vez.ports.result.Result;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;

/**
 * Administration of named Raft groups. The leader of {@code default} must execute changes, all of
 * which can be repeated safely. The threading rules of {@link Messaging} apply.
 */
public interface GroupAdmin {

  /** The limit that a rejection names if no further group can be created. */
  String LIMIT = "groups.max";

  /**
   * A named group and its state.
   *
   * @param hasLeader whether a node serves its calls
   * @param raft the Raft members and their progress; empty on a standalone node
   * @param progress the next step of a move, or why there is none; empty if the group has its nodes
   */
  record Status(
      NamedGroup group, boolean hasLeader, Optional<ClusterStatus.Group> raft, String progress) {}

  /**
   * The named groups.
   *
   * @param groupsMax the smallest {@code groups.max} of all nodes
   * @param groups in the order of their creation
   */
  record Listing(int groupsMax, List<Status> groups) {}

  /**
   * Creates a group, and waits briefly for its first leader.
   *
   * @param name 1 to 64 letters, digits, dots, hyphens and underscores
   * @param nodes three or five node IDs, the preferred leader first; empty to let the broker choose
   */
  CompletionStage<Result<Done>> create(String name, NamePatterns patterns, List<Long> nodes);

  /** Gives a group more names. Completes when its leader knows them. */
  CompletionStage<Result<Done>> addPatterns(String name, NamePatterns patterns);

  /**
   * Starts to move a group, instead of an unfinished move. {@link #list} shows the progress.
   *
   * @param nodes three or five node IDs, the preferred leader first
   */
  CompletionStage<Result<Done>> move(String name, List<Long> nodes);

  /**
   * Deletes a group without queues.
   *
   * @param isForced instead, deletes a group whose majority was stopped and removed from the
   *     cluster, with its queues
   */
  CompletionStage<Result<Done>> delete(String name, boolean isForced);

  /** Returns the groups. Any node answers, even without a leader. */
  CompletionStage<Result<Listing>> list();
}
