package dev.vez.cli.cluster;

import dev.vez.cli.support.BrokerSession;
import dev.vez.cli.support.Columns;
import dev.vez.cli.support.CommandFailure;
import dev.vez.cli.support.Polling;
import dev.vez.domain.id.GroupId;
import dev.vez.protos.vez.v1.ClusterGroup;
import dev.vez.protos.vez.v1.ClusterNode;
import dev.vez.protos.vez.v1.GetStatusResponse;
import dev.vez.protos.vez.v1.GroupInfo;
import dev.vez.protos.vez.v1.GroupReplica;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code vez cluster status}. */
@Command(
    name = "status",
    description = {
      "Shows the nodes of a cluster, and how far each has replicated the log.",
      "Fails if replicas have diverged."
    },
    footer = {
      "",
      "Examples:",
      "  vez cluster status",
      "  vez cluster status --wait-in-sync 60 && ssh n2 systemctl restart vez"
    })
final class ClusterStatusCommand extends ClusterSubcommand {

  @Option(
      names = "--wait-in-sync",
      paramLabel = "SECONDS",
      description = {
        "Wait until all nodes are up, and all replicas exist and have caught up.",
        "Fail after SECONDS (default: 0, do not wait)."
      })
  private int waitSeconds;

  private long startNanos;

  @Override
  protected void check() {
    if (waitSeconds < 0) {
      throw usageError("--wait-in-sync must not be negative");
    }
    startNanos = System.nanoTime();
  }

  @Override
  protected int connectSeconds() {
    return waitSeconds;
  }

  @Override
  protected void run(BrokerSession session) {
    State state = waitSeconds > 0 ? awaitSync(session) : State.read(session);
    print(state.status(), _ -> printForPeople(state));
    if (!state.diverged().isEmpty()) {
      throw new CommandFailure(
          "the replicas have diverged: %s differ from the others at the same log index; see docs/operations/alerts.md#vezreplicasdiverged"
              .formatted(state.diverged()));
    }
  }

  private record State(GetStatusResponse status, List<GroupInfo> groups) {

    static State read(BrokerSession session) {
      return new State(ClusterSubcommand.status(session), session.groups().getGroupsList());
    }

    /** Returns the Raft state of each group by name, {@code default} first. */
    Map<String, ClusterGroup> logs() {
      Map<String, ClusterGroup> logs = new LinkedHashMap<>();
      logs.put(GroupId.DEFAULT.name(), status.getGroup());
      groups.forEach(group -> logs.put(group.getName(), group.getRaft()));
      return logs;
    }

    /** Names the nodes that have diverged; empty if there are none. */
    String diverged() {
      return logs().entrySet().stream()
          .filter(log -> log.getValue().getDivergedNodesCount() > 0)
          .map(
              log ->
                  "nodes "
                      + log.getValue().getDivergedNodesList()
                      + (groups.isEmpty() ? "" : " of group " + log.getKey()))
          .collect(Collectors.joining(" and "));
    }
  }

  /** Waits until all replicas have caught up or some have diverged, and returns the last status. */
  private State awaitSync(BrokerSession session) {
    CatchUpTracker catchUp = new CatchUpTracker();
    List<State> synced = new ArrayList<>();
    long passed = TimeUnit.NANOSECONDS.toSeconds(System.nanoTime() - startNanos);
    boolean isInSync =
        Polling.until(
            (int) Math.max(0, waitSeconds - passed),
            () -> {
              try {
                State state = State.read(session);
                return (!state.diverged().isEmpty()
                        || catchUp.isComplete(state.status(), state.groups()))
                    && synced.add(state);
              } catch (CommandFailure failure) {
                if (!BrokerSession.isTemporary(failure)) {
                  throw failure;
                }
                catchUp.failed(String.valueOf(failure.getMessage())); // Nodes may be restarting.
                return false;
              }
            });
    if (!isInSync) {
      throw new CommandFailure(
          "the cluster is not in sync after " + waitSeconds + " s: " + catchUp.missing());
    }
    return synced.getFirst();
  }

  private void printForPeople(State state) {
    GetStatusResponse status = state.status();
    out().println("Cluster: " + status.getClusterId());
    out().println();
    Columns nodes =
        new Columns("  ", List.of("NODE", "STATE", "ROLE", "CLIENT", "NODES", "MACHINE"));
    for (ClusterNode node : status.getNodesList()) {
      nodes.row(
          node.getNodeId(),
          state(node),
          node.getVoter() ? "voter" : "learner",
          node.getClientAddress(),
          node.getAddress(),
          version(node.getNewestMachineVersion()));
    }
    nodes.print(out());
    out().println();
    printLogs(state);
    for (ClusterNode node : status.getNodesList()) {
      if (node.hasSnapshotCopy()) {
        out().println();
        out()
            .println(
                "Node "
                    + node.getNodeId()
                    + " is "
                    + CatchUpTracker.describe(node.getSnapshotCopy()));
      }
    }
  }

  private void printLogs(State state) {
    List<String> titles =
        new ArrayList<>(
            List.of("LEADER", "TERM", "VOTERS", "LEARNERS", "COMMITTED", "APPLIED", "MACHINE"));
    if (!state.groups().isEmpty()) {
      titles.add("GROUP");
    }
    Columns logs = new Columns("  ", titles);
    state
        .logs()
        .forEach(
            (name, group) ->
                logs.row(
                    group.getLeaderNodeId() == 0 ? "none" : group.getLeaderNodeId(),
                    group.getTerm(),
                    Columns.list(group.getVotersList()),
                    Columns.list(group.getLearnersList()),
                    group.getCommittedIndex(),
                    applied(group.getReplicasList()),
                    version(group.getReplicasList()),
                    name));
    logs.print(out());
    for (GroupInfo group : state.groups()) {
      if (group.getLeavingNodesCount() > 0) {
        out()
            .printf(
                "%nGroup %s is moving to nodes %s%n",
                group.getName(), Columns.list(group.getNodesList()));
      }
    }
  }

  private static String state(ClusterNode node) {
    if (!node.getReachable()) {
      return "down";
    }
    if (node.hasSnapshotCopy()) {
      return "copying";
    }
    return node.getJoining() ? "joining" : "up";
  }

  /** Replicas that lag behind may still use an older version. */
  private static String version(List<GroupReplica> replicas) {
    return version(replicas.stream().mapToInt(GroupReplica::getMachineVersion).max().orElse(0));
  }

  private static String version(int machineVersion) {
    return machineVersion == 0 ? "-" : String.valueOf(machineVersion);
  }

  /** Applied index per node, for example {@code 1:90,2:90,3:87}. */
  private static String applied(List<GroupReplica> replicas) {
    return replicas.isEmpty()
        ? "-"
        : replicas.stream()
            .map(each -> each.getNodeId() + ":" + each.getAppliedIndex())
            .collect(Collectors.joining(","));
  }
}
