package dev.vez.systemtests.groups;

import static org.assertj.core.api.Assertions.assertThat;

import dev.vez.cli.Invocation;
import dev.vez.client.Message;
import dev.vez.ports.runtime.Conditions;
import dev.vez.protos.vez.v1.ClusterAdminGrpc;
import dev.vez.protos.vez.v1.GetStatusRequest;
import dev.vez.systemtests.harness.Broker;
import dev.vez.systemtests.harness.Brokers;
import dev.vez.systemtests.harness.NewQueue;
import dev.vez.systemtests.harness.TestClient;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/**
 * A crash discards what a store has not flushed. A crashed node still votes in its group while
 * {@code default} has no leader, and its messages can be salvaged after the group is deleted by
 * force.
 */
final class CrashedSurvivor extends GroupScenario {

  private static final String QUEUE = "invoices";

  CrashedSurvivor(Brokers brokers, String consensus) {
    super(brokers, consensus, 4);
  }

  @Override
  void play() {
    var ofDefault =
        groups
            .call(ClusterAdminGrpc.getGetStatusMethod(), GetStatusRequest.getDefaultInstance())
            .getGroup();
    List<Long> voters = ofDefault.getVotersList().stream().filter(node -> node != 1).toList();
    groups.create("billing", QUEUE, voters.get(0), voters.get(1), ofDefault.getLearners(0));
    groups.awaitWhole();
    Broker first = cluster.node(1);
    Broker survivor = cluster.node(Math.toIntExact(voters.get(0)));
    Broker voter = cluster.node(Math.toIntExact(voters.get(1)));
    Broker learner = cluster.node(Math.toIntExact(ofDefault.getLearners(0)));
    TestClient client = root(survivor.node());
    join(client.createQueue(NewQueue.named(QUEUE)));
    client.vez().publish(Message.of(QUEUE, "before"));

    List.of(first, voter, learner).forEach(Broker::kill);
    learner.launch();
    client.vez().publish(Message.of(QUEUE, "while default has no leader"));

    List.of(survivor, learner).forEach(Broker::kill);
    List.of(first, survivor).forEach(Broker::launch);
    List.of(first, survivor).forEach(Broker::awaitServing);
    remove(learner.node());
    remove(voter.node());
    cluster.node(1).vez("group delete billing --force --yes");
    Conditions.await("node 1 to apply the deletion", () -> groups.list().isEmpty());
    salvage(survivor);
  }

  private static void salvage(Broker survivor) {
    Path data = survivor.dataFolder();
    Conditions.await(
        "the store to be set aside", () -> Files.exists(data.resolve("groups/set-aside/group-1")));
    survivor.kill();

    assertThat(Invocation.of("store", "check", "--data-dir", data.toString()).out())
        .contains("/set-aside/group-1", "/consensus/");
    Invocation salvage =
        Invocation.of(
            "store", "salvage", "--data-dir=" + data, "--to=" + data + ".new", "--group=1");
    assertThat(salvage.out())
        .as("%s", salvage)
        .contains("(queues: 2, messages: 2)")
        .doesNotContain("Lost");
  }
}
