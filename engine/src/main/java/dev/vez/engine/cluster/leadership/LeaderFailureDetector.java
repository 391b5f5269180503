package dev.vez.engine.cluster.leadership;

import dev.vez.domain.record.MemberRecord;
import dev.vez.engine.catalogue.MemberView;
import dev.vez.engine.cluster.peer.ClusterSetup;
import dev.vez.engine.cluster.peer.PeerClient;
import dev.vez.ports.consensus.GroupView;
import dev.vez.ports.peers.PeerWatch;
import dev.vez.ports.runtime.Timers;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.LongConsumer;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Watches the processes of the other nodes. When the leader's process exits, this node starts an
 * election without waiting for the election timeout. A node that is silent but may still be
 * running, for example behind a network partition, is left to the election timeout.
 */
public final class LeaderFailureDetector {

  private static final Logger LOG = LoggerFactory.getLogger(LeaderFailureDetector.class);

  /**
   * Delay between the candidacies of two voters. Simultaneous candidates would split the votes. The
   * delay is longer than an election on a busy machine, including new connections between the
   * followers. If the election timeout is shorter, the later voters become candidates by
   * themselves.
   */
  static final long TURN_MILLIS = 300;

  private final ClusterSetup setup;
  private final MemberView members;
  private final PeerClient peers;
  private final Supplier<List<RaftAdminClient>> groups;
  private final LongConsumer onDown;
  private final Timers timers;

  // Guarded by this object.
  private final Map<Long, Watched> watched = new HashMap<>();
  private boolean stopped;

  private record Watched(String address, PeerWatch watch) {}

  /**
   * @param groups the groups with a replica on this node
   * @param onDown called with the ID of a node whose process has ended
   */
  public LeaderFailureDetector(
      ClusterSetup setup,
      MemberView members,
      PeerClient peers,
      Supplier<List<RaftAdminClient>> groups,
      LongConsumer onDown,
      Timers timers) {
    this.setup = setup;
    this.members = members;
    this.peers = peers;
    this.groups = groups;
    this.onDown = onDown;
    this.timers = timers;
  }

  /** Starts to watch. To be called once. */
  public void start() {
    members.onChange(this::adjust);
    adjust();
  }

  /** Stops watching. */
  public synchronized void stop() {
    stopped = true;
    watched.values().forEach(each -> each.watch().close());
    watched.clear();
  }

  /** Adjusts the watches to the current members and their addresses. */
  private synchronized void adjust() {
    if (stopped) {
      return;
    }
    watched
        .entrySet()
        .removeIf(
            entry -> {
              MemberRecord member = members.find(entry.getKey());
              Watched each = entry.getValue();
              boolean isOver = member == null || !member.address().equals(each.address());
              if (isOver) {
                each.watch().close();
              }
              return isOver;
            });
    for (MemberRecord member : members.all()) {
      long node = member.nodeId();
      if (node != setup.nodeId() && !watched.containsKey(node)) {
        String address = member.address();
        watched.put(node, new Watched(address, peers.watch(address, () -> onNodeDown(node))));
      }
    }
  }

  private void onNodeDown(long node) {
    LOG.info("Node {} is down", node);
    onDown.accept(node);
    groups.get().forEach(control -> replace(control, node));
  }

  private void replace(RaftAdminClient control, long onNodeDown) {
    GroupView view = control.viewHere();
    if (view.leaderNodeId() != onNodeDown) {
      return;
    }
    List<Long> voters = view.voters().stream().filter(node -> node != onNodeDown).toList();
    if (voters.contains(setup.nodeId())) {
      scheduleCandidacy(control, onNodeDown, view.term(), voters);
    }
  }

  /**
   * Asks the other voters for their last log index. The voter with the longest log within a
   * majority can win, so it becomes a candidate first. A node that gets no answers from a majority
   * has probably lost its own network. It never becomes a candidate, because it could only disturb
   * the others.
   */
  private void scheduleCandidacy(
      RaftAdminClient control, long onNodeDown, long term, List<Long> voters) {
    List<Long> others = voters.stream().filter(node -> node != setup.nodeId()).toList();
    CompletionStage<Void> _ =
        control
            .states(others)
            .thenAccept(
                states -> {
                  // The voters are the others, this node, and the failed leader.
                  if (states.size() + 1 > (others.size() + 2) / 2) {
                    long ahead =
                        states.entrySet().stream()
                            .filter(
                                each ->
                                    isAhead(
                                        control,
                                        each.getKey(),
                                        each.getValue().lastIndex(),
                                        voters))
                            .count();
                    timers.schedule(
                        TimeUnit.MILLISECONDS.toNanos(ahead * TURN_MILLIS),
                        () -> standIfLeaderless(control, onNodeDown, term));
                  }
                });
  }

  /**
   * Whether another voter becomes a candidate before this node. Ties in log length are broken by
   * list order.
   */
  private boolean isAhead(RaftAdminClient control, long node, long lastIndex, List<Long> voters) {
    long here = control.viewHere().lastIndex();
    return lastIndex == here
        ? voters.indexOf(node) < voters.indexOf(setup.nodeId())
        : lastIndex > here;
  }

  /** Becomes a candidate unless there is another leader by now, or the old one is back. */
  private void standIfLeaderless(RaftAdminClient control, long onNodeDown, long term) {
    GroupView view = control.viewHere();
    if (view.leaderNodeId() == 0 || (view.leaderNodeId() == onNodeDown && view.term() == term)) {
      control.reportLeaderDownHere(onNodeDown);
    }
  }
}
