package dev.vez.engine.cluster.leadership;

import dev.vez.domain.id.GroupId;
import dev.vez.ports.consensus.ChangeResult;
import dev.vez.ports.runtime.Timers;
import java.util.Comparator;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Before this node stops, transfers leadership to the most up-to-date voter, which can start
 * serving soonest.
 */
public final class LeadershipTransfer {

  private static final Logger LOG = LoggerFactory.getLogger(LeadershipTransfer.class);

  private final long nodeId;
  private final GroupId group;
  private final RaftAdminClient control;
  private final Timers timers;

  public LeadershipTransfer(long nodeId, GroupId group, RaftAdminClient control, Timers timers) {
    this.nodeId = nodeId;
    this.group = group;
    this.control = control;
    this.timers = timers;
  }

  /**
   * Completes when the transfer has ended or the time limit has passed. Never completes
   * exceptionally.
   */
  public CompletionStage<Void> run(long limitMillis) {
    return control.isLeading()
        ? timers
            .within(limitMillis, handOver(), false)
            .thenAccept(
                done -> {
                  if (!done) {
                    LOG.warn(
                        "{}Could not transfer leadership; the other nodes will elect a leader",
                        group.logPrefix());
                  }
                })
        : CompletableFuture.completedFuture(null);
  }

  private CompletionStage<Boolean> handOver() {
    List<Long> voters =
        control.viewHere().voters().stream().filter(node -> node != nodeId).toList();
    return control
        .states(voters)
        .thenCompose(
            states ->
                toFirst(
                    states.entrySet().stream()
                        .sorted(Comparator.comparingLong(each -> -each.getValue().appliedIndex()))
                        .map(Map.Entry::getKey)
                        .iterator()));
  }

  private CompletionStage<Boolean> toFirst(Iterator<Long> voters) {
    if (!voters.hasNext()) {
      return CompletableFuture.completedFuture(false);
    }
    long node = voters.next();
    return control
        .abandon(node)
        .thenCompose(
            result -> {
              if (!(result instanceof ChangeResult.Done)) {
                return toFirst(voters);
              }
              LOG.info("{}Transferred leadership to node {}", group.logPrefix(), node);
              return CompletableFuture.completedFuture(true);
            });
  }
}
