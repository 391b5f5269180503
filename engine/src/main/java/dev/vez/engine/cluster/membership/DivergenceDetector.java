package dev.vez.engine.cluster.membership;

import dev.vez.domain.hash.Digest;
import dev.vez.domain.id.GroupId;
import dev.vez.engine.cluster.peer.NodeState;
import dev.vez.engine.group.ReplicaState;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Detects replicas that have diverged: their digests differ at the same log index. The cause is a
 * bug or faulty hardware. The leader compares all replicas with each membership check.
 */
public final class DivergenceDetector {

  private static final Logger LOG = LoggerFactory.getLogger(DivergenceDetector.class);

  /** The error is repeated after this many checks, which is about once a minute. */
  private static final int CHECKS_PER_ERROR = 60;

  /** Consecutive checks that have found a divergence. Checks never overlap. */
  private volatile long failedChecks;

  /**
   * Returns the nodes whose replicas disagree with the most others, in order. That is the minority
   * if there is one, and otherwise all that differ. Empty if no digests differ.
   */
  public static List<Long> divergedNodes(Map<Long, NodeState> states) {
    Map<Long, Map<Long, Digest>> digests = new TreeMap<>();
    states.forEach(
        (node, state) ->
            state.replica().ifPresent(replica -> digests.put(node, digestsOf(replica))));
    Map<Long, Long> disagreements = new TreeMap<>();
    digests.forEach(
        (node, own) ->
            disagreements.put(
                node, digests.values().stream().filter(other -> differ(own, other)).count()));
    long most = disagreements.values().stream().mapToLong(Long::longValue).max().orElse(0);
    return disagreements.entrySet().stream()
        .filter(each -> most > 0 && each.getValue() == most)
        .map(Map.Entry::getKey)
        .toList();
  }

  private static Map<Long, Digest> digestsOf(ReplicaState replica) {
    Map<Long, Digest> digests = new TreeMap<>(replica.earlierDigests());
    digests.put(replica.appliedIndex(), replica.digest());
    return digests;
  }

  /** Compares two replicas at the latest index for which both have a digest. */
  private static boolean differ(Map<Long, Digest> one, Map<Long, Digest> other) {
    return one.entrySet().stream()
        .filter(each -> other.containsKey(each.getKey()))
        .max(Comparator.comparing(Map.Entry::getKey))
        .filter(latest -> !latest.getValue().equals(other.get(latest.getKey())))
        .isPresent();
  }

  /** Describes a divergence for operators. */
  public static String summary(List<Long> diverged) {
    return "The replicas have diverged: nodes " + diverged + " differ from the others";
  }

  /** Compares the replicas, and logs an error if they have diverged. */
  void check(GroupId group, Map<Long, NodeState> states) {
    List<Long> diverged = divergedNodes(states);
    long before = failedChecks;
    if (!diverged.isEmpty() && before % CHECKS_PER_ERROR == 0) {
      LOG.error(
          "{}{} at the same log index. A leader change can lose or duplicate messages. See"
              + " docs/operations/alerts.md#vezreplicasdiverged",
          group.logPrefix(),
          summary(diverged));
    }
    failedChecks = diverged.isEmpty() ? 0 : before + 1;
  }

  /** Clears the last result. Only the leader reports a divergence. */
  void reset() {
    failedChecks = 0;
  }

  /** Whether the last check found a divergence. */
  boolean hasDiverged() {
    return failedChecks > 0;
  }
}
