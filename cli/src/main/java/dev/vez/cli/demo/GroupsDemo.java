package dev.vez.cli.demo;

import dev.vez.cli.cluster.CatchUpTracker;
import dev.vez.cli.support.Columns;
import dev.vez.cli.support.Polling;
import dev.vez.client.Settings;
import dev.vez.client.VezClient;
import dev.vez.client.VezException;
import dev.vez.domain.record.DirectoryRecord;
import dev.vez.protos.vez.v1.ClusterAdminGrpc;
import dev.vez.protos.vez.v1.GetStatusRequest;
import dev.vez.protos.vez.v1.GroupInfo;
import dev.vez.protos.vez.v1.ListGroupsRequest;
import dev.vez.protos.vez.v1.SetConfigRequest;
import dev.vez.protos.vez.v1.VezAdminGrpc;
import io.grpc.Channel;
import io.grpc.StatusRuntimeException;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionException;
import java.util.stream.Collectors;

/**
 * Runs {@code vez demo --groups}: six queues have their own leaders on three nodes, and one node is
 * killed under load.
 */
public final class GroupsDemo {

  private static final List<String> QUEUES =
      List.of("billing", "emails", "exports", "images", "reports", "webhooks");
  private static final int VICTIM = 2;
  private static final Duration PHASE = Duration.ofSeconds(5);
  private static final int TIMEOUT_SECONDS = 60;

  /** Short, so that messages leased before the kill are delivered again during the demo. */
  private static final Settings SETTINGS = Settings.of().visibilityTimeout(Duration.ofSeconds(2));

  private final PrintWriter out;
  private final Map<String, SteadyTraffic> traffic = new LinkedHashMap<>();

  public GroupsDemo(PrintWriter out) {
    this.out = out;
  }

  /**
   * Runs the demo.
   *
   * @param folder empty folder for the data and logs of the nodes
   * @return the number of accepted messages that were lost
   * @throws IllegalStateException if the cluster does not start, or does not recover
   */
  public long run(Path folder) throws InterruptedException, IOException {
    say(
        "Starting three nodes. Each queue gets its own Raft group:\n\n  vez config set groups.per_queue true\n");
    try (DemoCluster cluster = new DemoCluster(folder, QUEUES.size());
        VezClient _ = cluster.start();
        VezClient client = VezClient.of(cluster.address(DemoCluster.NODES))) {
      say("Watch it in a browser: http://localhost:" + cluster.httpPort() + "/#/cluster\n");
      try {
        startTraffic(client);
        failOver(cluster, client);
        cluster.restart(VICTIM);
        awaitSync(client);
        say("\nNode %d has restarted, and caught up in all groups.".formatted(VICTIM));
        var _ = Polling.until(TIMEOUT_SECONDS, () -> missing() == 0);
        long lost = missing();
        say("Accepted messages that were lost: " + lost);
        return lost;
      } finally {
        traffic.values().forEach(SteadyTraffic::close);
      }
    } catch (StatusRuntimeException | VezException failure) {
      throw new CompletionException(failure.getMessage(), failure);
    }
  }

  private void startTraffic(VezClient client) throws InterruptedException {
    awaitSync(client);
    var _ =
        admin(client)
            .setConfig(
                SetConfigRequest.newBuilder()
                    .setKey(DirectoryRecord.PER_QUEUE_KEY)
                    .setValue("true")
                    .build());
    QUEUES.forEach(queue -> client.declareQueue(queue, SETTINGS));
    QUEUES.forEach(queue -> traffic.put(queue, new SteadyTraffic(client, queue)));
    say(
        "Six queues have a producer and a worker each, all connected to node %d."
            .formatted(DemoCluster.NODES));
    Thread.sleep(PHASE);
    awaitSync(client);
  }

  private void failOver(DemoCluster cluster, VezClient client) throws InterruptedException {
    Map<String, Long> before = leaders(client);
    traffic.values().forEach(SteadyTraffic::takeSlowestMillis);
    say("kill -9 of node %d. Only the queues that it leads need an election.\n".formatted(VICTIM));
    cluster.kill(VICTIM);
    Thread.sleep(PHASE);
    traffic.values().forEach(SteadyTraffic::stopPublishing);
    Map<String, Long> after = leaders(client);
    Columns table =
        new Columns(
            "  ", List.of("QUEUE", "LEADER BEFORE", "LEADER NOW", "SLOWEST PUBLISH", "ACCEPTED"));
    traffic.forEach(
        (queue, each) ->
            table.row(
                queue,
                "node " + before.get(queue),
                "node " + after.get(queue),
                each.takeSlowestMillis() + " ms",
                each.accepted()));
    table.print(out);
    out.flush();
  }

  private long missing() {
    return traffic.values().stream().mapToLong(SteadyTraffic::missing).sum();
  }

  private static void awaitSync(VezClient client) {
    CatchUpTracker catchUp = new CatchUpTracker();
    var cluster =
        ClusterAdminGrpc.newBlockingStub(client.unwrap(Channel.class))
            .withWaitForReady()
            .withDeadlineAfter(Duration.ofSeconds(2 * TIMEOUT_SECONDS));
    if (!Polling.until(
        TIMEOUT_SECONDS,
        () ->
            catchUp.isComplete(
                cluster.getStatus(GetStatusRequest.getDefaultInstance()), groups(client)))) {
      throw new IllegalStateException("the cluster is not in sync: " + catchUp.missing());
    }
  }

  private static Map<String, Long> leaders(VezClient client) {
    return groups(client).stream()
        .collect(
            Collectors.toMap(
                group -> group.getQueues(0), group -> group.getRaft().getLeaderNodeId()));
  }

  private static List<GroupInfo> groups(VezClient client) {
    return admin(client).listGroups(ListGroupsRequest.getDefaultInstance()).getGroupsList();
  }

  private static VezAdminGrpc.VezAdminBlockingStub admin(VezClient client) {
    return VezAdminGrpc.newBlockingStub(client.unwrap(Channel.class))
        .withDeadlineAfter(Duration.ofSeconds(TIMEOUT_SECONDS));
  }

  private void say(String text) {
    out.println(text);
    out.flush();
  }
}
