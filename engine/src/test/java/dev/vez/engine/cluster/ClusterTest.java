package dev.vez.engine.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.groups.Tuple.tuple;

import dev.vez.domain.config.Setting;
import dev.vez.domain.config.Settings;
import dev.vez.domain.config.SettingsChange;
import dev.vez.domain.config.Target;
import dev.vez.domain.id.GroupId;
import dev.vez.domain.id.LeaseId;
import dev.vez.domain.id.MessageId;
import dev.vez.domain.message.Bytes;
import dev.vez.domain.message.LeasedMessage;
import dev.vez.engine.RecordingSink;
import dev.vez.engine.TestNode;
import dev.vez.engine.cluster.membership.JoinClient;
import dev.vez.engine.group.GroupStatus;
import dev.vez.ports.api.CallRouter;
import dev.vez.ports.api.ClusterAdmin;
import dev.vez.ports.api.ClusterStatus;
import dev.vez.ports.api.Messaging;
import dev.vez.ports.api.NewQueue;
import dev.vez.ports.api.PublishInput;
import dev.vez.ports.api.PublishSequence;
import dev.vez.ports.api.QueueStats;
import dev.vez.ports.api.QueueSummary;
import dev.vez.ports.api.SettingsAdmin;
import dev.vez.ports.consensus.SnapshotCopy;
import dev.vez.ports.delivery.Delivery;
import dev.vez.ports.delivery.SettleInput;
import dev.vez.ports.delivery.Settled;
import dev.vez.ports.delivery.Settlement;
import dev.vez.ports.result.Done;
import dev.vez.ports.result.Rejection;
import dev.vez.ports.result.Result;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ClusterTest {

  private final TestCluster cluster = TestCluster.of(3);

  /** Snapshots free log entries, and files of the store that only the previous snapshot needs. */
  @Test
  void shouldTakeASnapshotEveryTenSecondsAtMostWhileTheDiskIsFull() {
    TestCluster cluster = TestCluster.of(1);
    cluster.scheduler.advanceMillis(10_000);
    assertThat(cluster.logs.snapshotsAsked()).isZero();

    cluster.freeSpace.leave(0);
    cluster.scheduler.advanceMillis(600_000);

    assertThat(cluster.logs.snapshotsAsked()).isBetween(1, 60);
  }

  @Test
  void shouldGrowTheGroupToEveryNode() {
    ClusterStatus status = cluster.status(2);
    assertThat(status.clusterId()).isEqualTo(TestCluster.CLUSTER_ID);
    assertThat(status.nodes())
        .extracting(ClusterStatus.Node::nodeId, ClusterStatus.Node::isReachable)
        .containsExactly(tuple(1L, true), tuple(2L, true), tuple(3L, true));
    assertThat(status.group().voters()).containsExactly(1L, 2L, 3L);
    assertThat(status.group().leaderNodeId()).isEqualTo(cluster.leader());
  }

  @Test
  void shouldShowHowFarANodeHasCopiedASnapshot() {
    SnapshotCopy copy = new SnapshotCopy(100, 900, 50);
    cluster.logs.copying(3, copy);

    assertThat(cluster.status(1).nodes())
        .extracting(ClusterStatus.Node::snapshotCopy)
        .containsExactly(Optional.empty(), Optional.empty(), Optional.of(copy));
    assertThat(cluster.node(3).monitor().snapshotCopy(GroupId.DEFAULT)).contains(copy);
  }

  /** logback-test.xml sends the log to standard output. */
  @Test
  void shouldWarnIfAMemberHasNoLeaderUnlessItCopiesASnapshot() {
    PrintStream out = System.out;
    ByteArrayOutputStream log = new ByteArrayOutputStream();
    System.setOut(new PrintStream(log, true, StandardCharsets.UTF_8));
    try {
      cluster.logs.copying(3, new SnapshotCopy(100, 900, 50));
      cluster.logs.lead(0);
      cluster.scheduler.advanceMillis(35_000);
    } finally {
      System.setOut(out);
    }

    assertThat(log.toString(StandardCharsets.UTF_8))
        .contains("WARN MembershipReconciler: Node 2 has no contact with a leader")
        .doesNotContain("Node 3");
  }

  @Test
  void shouldLetThreeOfFourNodesVoteAndReplaceARemovedVoter() {
    TestCluster cluster = TestCluster.of(4);
    ClusterStatus.Group group = cluster.status(1).group();
    assertThat(group.voters()).containsExactly(1L, 2L, 3L);
    assertThat(group.learners()).containsExactly(4L);
    assertThat(group.wantedVoters()).isEqualTo(3);

    cluster.accepted(cluster.clusterAdmin(4).removeNode(2));
    cluster.scheduler.advanceMillis(10_000);

    assertThat(cluster.status(1).group().voters()).containsExactly(1L, 3L, 4L);
  }

  @Test
  void shouldTakeCallsAtEveryNode() {
    for (long node = 1; node <= 3; node++) {
      cluster.createQueue(node, "orders" + node);
      for (long other = 1; other <= 3; other++) {
        cluster.accepted(cluster.publish(other, "orders" + node, "from " + other));
        assertThat(stats(other, "orders" + node).depth()).isEqualTo(other);
      }
      assertThat(cluster.accepted(cluster.admin(node).queueStats("orders" + node)).replicas())
          .isEqualTo(3);
    }
    List<QueueSummary> queues = cluster.accepted(cluster.admin(3).listQueues());
    assertThat(queues)
        .extracting(QueueSummary::name)
        .containsExactly(
            "orders1", "orders1.dlq", "orders2", "orders2.dlq", "orders3", "orders3.dlq");
    assertThat(queues).filteredOn(each -> each.depth() == 3).hasSize(3);
    assertThat(cluster.accepted(cluster.admin(2).deleteQueue("orders1"))).isEqualTo(Done.INSTANCE);
    assertThat(cluster.rejected(cluster.publish(3, "orders1", "late")))
        .isEqualTo(new Rejection.QueueNotFound("orders1"));
  }

  @Test
  void shouldNotDenyAQueueThatANewLeaderHasCreated() {
    long deposed = cluster.leader();
    long next = deposed % 3 + 1;
    cluster.logs.usurp(next);
    cluster.scheduler.runUntil(
        () -> cluster.services(next).status() instanceof GroupStatus.Leading);
    cluster.createQueue(next, "orders");

    CompletableFuture<Result<MessageId>> sent = cluster.publish(deposed, "orders", "a");
    cluster.scheduler.advanceMillis(1_000);

    assertThat(sent).isNotDone();
  }

  @Test
  void shouldListAllQueuesAtEveryNode() {
    int queues = 100;
    for (int i = 0; i < queues; i += 10) {
      IntStream.range(i, i + 10)
          .mapToObj(each -> new NewQueue("q" + each, "", "", 0))
          .map(queue -> cluster.admin(1).createQueue(queue).toCompletableFuture())
          .toList()
          .forEach(cluster::accepted);
    }

    for (long node = 1; node <= 3; node++) {
      assertThat(cluster.accepted(cluster.admin(node).listQueues()))
          .hasSize(2 * queues)
          .extracting(QueueSummary::name)
          .doesNotHaveDuplicates()
          .isSorted();
    }
  }

  @Test
  void shouldForwardRequestsInOrderWhateverTheNodeKnows() {
    cluster.createQueue(1, "orders");
    long leader = stats(1, "orders").leaderNodeId();
    long other = leader % 3 + 1;
    List<CompletableFuture<Result<List<Result<MessageId>>>>> answers =
        IntStream.range(0, 50)
            .mapToObj(i -> cluster.publishAll(other, "orders", "a" + i, "b" + i))
            .toList();

    answers.forEach(answer -> assertThat(cluster.accepted(answer)).hasSize(2));
    RecordingSink sink = cluster.consume(leader, "orders", 1_000);
    cluster.scheduler.runUntil(() -> sink.deliveries().size() == 100);
    assertThat(sink.bodies())
        .containsExactlyElementsOf(
            IntStream.range(0, 50).boxed().flatMap(i -> Stream.of("a" + i, "b" + i)).toList());
    assertThat(sink.deliveries())
        .extracting(delivery -> delivery.message().id())
        .containsExactlyElementsOf(
            answers.stream()
                .flatMap(answer -> cluster.accepted(answer).stream())
                .map(
                    result ->
                        switch (result) {
                          case Result.Accepted<MessageId>(var id) -> id;
                          case Result.Rejected<MessageId>(var reason) ->
                              throw new AssertionError(reason);
                        })
                .toList());
  }

  @Test
  void shouldKnowARepeatAtEveryNode() {
    cluster.createQueue(1, "orders");
    long leader = stats(1, "orders").leaderNodeId();
    List<Result<MessageId>> first =
        cluster.accepted(
            TestNode.ids(
                cluster.messaging(leader).publish(TestNode.keyed("orders", "a", "b", "a", ""))));

    for (long node = 1; node <= 3; node++) {
      List<Result<MessageId>> repeat =
          cluster.accepted(
              TestNode.ids(cluster.messaging(node).publish(TestNode.keyed("orders", "b", "a"))));
      assertThat(repeat).containsExactly(first.get(1), first.get(0));
    }
    assertThat(first.get(2)).isEqualTo(first.get(0));
    assertThat(stats(1, "orders").depth()).isEqualTo(3);
  }

  @Test
  void shouldReportWhetherAForwardedRequestWasExecuted() {
    cluster.createQueue(1, "orders");
    long leader = stats(1, "orders").leaderNodeId();
    long other = leader % 3 + 1;
    assertThat(
            cluster.rejected(cluster.messaging(other).publish(TestNode.batch("missing", 5, "a"))))
        .isEqualTo(new Rejection.QueueNotFound("missing"));

    cluster.network.cutOff(TestCluster.address(leader));
    List<CompletableFuture<Result<List<Result<MessageId>>>>> answers =
        IntStream.range(0, 3).mapToObj(i -> cluster.publishAll(other, "orders", "a" + i)).toList();
    assertThat(answers)
        .allSatisfy(
            answer -> assertThat(cluster.rejected(answer)).isInstanceOf(Rejection.NotLeader.class));
  }

  @Test
  void shouldShowAtEveryNodeWhatWasConfiguredAtAnother() {
    for (long node = 1; node <= 3; node++) {
      cluster.accepted(cluster.config(node).setConfig("key" + node, "value" + node));
      for (long other = 1; other <= 3; other++) {
        assertThat(cluster.accepted(cluster.config(other).getConfig("key" + node)))
            .isEqualTo("value" + node);
      }
    }
    assertThat(cluster.accepted(cluster.config(2).listConfig("key"))).hasSize(3);
    cluster.accepted(cluster.config(3).setConfig("throttle.slow", "1,3"));
    assertThat(cluster.rejected(cluster.config(2).setConfig("throttle.slow", "nonsense")))
        .isInstanceOf(Rejection.InvalidArgument.class);
  }

  @Test
  void shouldRejectAMissingQueueOnlyAfterAskingTheLeader() {
    long leader = cluster.leader();
    long other = leader % 3 + 1;
    assertThat(cluster.rejected(cluster.publish(other, "missing", "a")))
        .isEqualTo(new Rejection.QueueNotFound("missing"));

    cluster.network.cutOff(TestCluster.address(leader));
    assertThat(cluster.rejected(cluster.publish(other, "missing", "a")))
        .isInstanceOf(Rejection.NotLeader.class);
  }

  @Test
  void shouldKeepAnOperatorsLowerLimitThroughALeaderChangeAndFiftyDeclarations() {
    Target orders = Target.ofQueue("orders");
    Settings lower = Settings.of(Setting.PER_TENANT_CONCURRENCY, 1);
    SettingsChange deployment =
        SettingsChange.declare(orders, Settings.of(Setting.PER_TENANT_CONCURRENCY, 5));
    cluster.createQueue(1, "orders");
    var _ =
        cluster.accepted(cluster.settings(2).change(SettingsChange.override(orders, lower), false));

    long next = cluster.leader() % 3 + 1;
    cluster.lead(next);
    cluster.scheduler.runReady();
    List<CompletionStage<Result<SettingsAdmin.View>>> declarations =
        IntStream.range(0, 50)
            .mapToObj(i -> cluster.settings(i % 3 + 1).change(deployment, false))
            .toList();

    assertThat(declarations)
        .allSatisfy(call -> assertThat(cluster.accepted(call).overridden()).isEqualTo(lower));
    RecordingSink sink = new RecordingSink().handingOver();
    cluster.accepted(sink.consume(cluster.services(next).messaging(), "orders", 64));
    for (int i = 0; i < 3; i++) {
      MessageId _ = cluster.accepted(cluster.publish(1, "orders", "m" + i));
    }
    cluster.scheduler.runReady();
    assertThat(sink.bodies()).containsExactly("m0");
  }

  @Test
  void shouldRefuseAQueueThatExistsAtWhicheverNode() {
    cluster.createQueue(1, "orders");
    assertThat(cluster.rejected(cluster.admin(3).createQueue(new NewQueue("orders", "", "", 0))))
        .isEqualTo(new Rejection.QueueAlreadyExists("orders"));
  }

  @Test
  void shouldLimitWhatIsLeasedToAConsumerUnderEveryLeader() {
    cluster.createQueue(1, "orders");
    long leader = stats(1, "orders").leaderNodeId();
    long other = leader % 3 + 1;
    RecordingSink sink = new RecordingSink().handingOver();
    SettingsChange limit =
        SettingsChange.override(Target.ofQueue("orders"), Settings.of(Setting.MAX_PER_CONSUMER, 2));
    cluster.accepted(cluster.settings(other).change(limit, false));
    cluster.scheduler.runReady();
    cluster.accepted(sink.consume(cluster.services(leader).messaging(), "orders", 64));
    for (int i = 0; i < 10; i++) {
      MessageId _ = cluster.accepted(cluster.publish(1, "orders", "m" + i));
    }
    cluster.scheduler.runReady();
    assertThat(sink.bodies()).containsExactly("m0", "m1");

    Settled _ =
        cluster.accepted(cluster.ack(other % 3 + 1, sink.deliveries().getLast(), LeaseId.NONE));
    cluster.scheduler.runReady();
    assertThat(sink.bodies()).containsExactly("m0", "m1", "m2");

    cluster.lead(other);
    cluster.scheduler.runReady();
    RecordingSink next = new RecordingSink().handingOver();
    cluster.accepted(next.consume(cluster.services(other).messaging(), "orders", 64));
    cluster.scheduler.runReady();
    assertThat(next.bodies()).containsExactly("m3", "m4");
  }

  /** The connection to the old leader would fail only after half a minute. */
  @Test
  void shouldGiveALeaderUpThatStandsStillOnceAnotherLeads() {
    cluster.createQueue(1, "orders");
    long leader = cluster.leader();
    long other = leader % 3 + 1;
    AtomicBoolean isReplaced = new AtomicBoolean();
    Runnable _ =
        cluster
            .node(other)
            .router()
            .whenReplaced(
                new CallRouter.Leader(GroupId.DEFAULT, leader, TestCluster.address(leader)),
                () -> isReplaced.set(true));
    cluster.network.pause(TestCluster.address(leader));
    CompletableFuture<Result<MessageId>> lost = cluster.publish(other, "orders", "lost");
    cluster.scheduler.advanceMillis(2_000);
    assertThat(lost).isNotDone();

    cluster.lead(other % 3 + 1);
    cluster.scheduler.advanceMillis(100); // Nodes learn of the leader.
    CompletableFuture<Result<MessageId>> next = cluster.publish(other, "orders", "next");
    assertThat(isReplaced).isFalse();
    cluster.scheduler.advanceMillis(1_500);

    assertThat(lost)
        .isCompletedWithValueMatching(
            it -> it instanceof Result.Rejected<?>(Rejection.OutcomeUnknown _));
    assertThat(next).isCompletedWithValueMatching(it -> it instanceof Result.Accepted<?>);
    assertThat(isReplaced).isTrue();
  }

  @Test
  void shouldSayThatItCannotServeWhileAGroupHasNoLeader() {
    assertThat(cluster.services(2).isServing()).isTrue();

    cluster.lead(0);
    cluster.scheduler.advanceMillis(10);
    assertThat(cluster.services(2).isServing()).isFalse();

    cluster.lead(1);
    cluster.scheduler.advanceMillis(10);
    assertThat(cluster.services(2).isServing()).isTrue();
  }

  @Test
  void shouldEndAConsumerWhenTheLeaderChanges() {
    cluster.createQueue(1, "orders");
    long leader = cluster.leader();
    long other = leader % 3 + 1;
    RecordingSink sink = cluster.consume(leader, "orders", 2);

    cluster.lead(other);
    cluster.scheduler.runUntil(() -> sink.end() != null);
    assertThat(sink.end()).isEqualTo(new Rejection.LeaderUnknown());
  }

  /** The producer sends them again, and later requests must not overtake them. */
  @Test
  void shouldAcceptNoFurtherRequestOfAStreamAfterALeaderChange() {
    cluster.createQueue(1, "orders");
    long leader = cluster.leader();
    Messaging messaging = cluster.services(leader).messaging();
    PublishSequence stream = new PublishSequence();
    cluster.accepted(messaging.publish(batch(stream)));

    cluster.lead(leader % 3 + 1);
    cluster.scheduler.advanceMillis(100);
    assertThat(cluster.rejected(messaging.publish(batch(stream))))
        .isInstanceOf(Rejection.NotLeader.class);
    cluster.lead(leader);
    cluster.scheduler.runUntil(
        () -> cluster.services(leader).status() instanceof GroupStatus.Leading);

    assertThat(cluster.rejected(messaging.publish(batch(stream))))
        .isInstanceOf(Rejection.NotLeader.class);
    cluster.accepted(messaging.publish(batch(new PublishSequence())));
  }

  private static PublishInput batch(PublishSequence stream) {
    return new PublishInput("orders", List.of(TestNode.message(Map.of(), Bytes.EMPTY)), 1, stream);
  }

  @Test
  void shouldGoOnAtTheNewLeaderAndKeepLeases() {
    cluster.createQueue(1, "orders");
    long leader = cluster.leader();
    long next = leader % 3 + 1;
    RecordingSink sink = cluster.consume(leader, "orders", 1);
    cluster.accepted(cluster.publish(leader, "orders", "held"));
    cluster.scheduler.runUntil(() -> sink.deliveries().size() == 1);
    sink.handOver(1);
    cluster.scheduler.runReady();

    cluster.lead(next);
    cluster.scheduler.runUntil(
        () -> cluster.services(next).status() instanceof GroupStatus.Leading);
    Delivery held = sink.deliveries().getFirst();
    assertThat(stats(leader, "orders").leased()).isEqualTo(1);
    assertThat(cluster.accepted(cluster.ack(leader, held, held.lease())))
        .isEqualTo(Settled.APPLIED);
    MessageId id = cluster.accepted(cluster.publish(leader, "orders", "after"));
    assertThat(id).isNotEqualTo(held.message().id());
    assertThat(stats(next, "orders").depth()).isEqualTo(1);
  }

  @Test
  void shouldHoldCallsUntilAGroupHasALeaderAgain() {
    cluster.createQueue(1, "orders");
    long next = cluster.leader() % 3 + 1;
    cluster.lead(0);
    cluster.scheduler.advanceMillis(10);
    List<CompletableFuture<Result<MessageId>>> single =
        LongStream.rangeClosed(1, 3)
            .mapToObj(node -> cluster.publish(node, "orders", "from " + node))
            .toList();
    CompletableFuture<Result<QueueStats>> asked =
        cluster.admin(next).queueStats("orders").toCompletableFuture();
    cluster.scheduler.advanceMillis(1_000);
    assertThat(single).noneMatch(CompletableFuture::isDone);
    assertThat(asked).isNotDone();

    long before = cluster.scheduler.process().monotonicNanos();
    cluster.lead(next);
    single.forEach(cluster::accepted);
    cluster.accepted(asked);
    assertThat(cluster.scheduler.process().monotonicNanos() - before)
        .as("waited for the leader, and not for the next trial")
        .isLessThan(TimeUnit.MILLISECONDS.toNanos(10));
    assertThat(stats(1, "orders").depth()).isEqualTo(3);
  }

  @Test
  void shouldHoldASettlementUntilAGroupHasALeaderAgain() {
    cluster.createQueue(1, "orders");
    long leader = cluster.leader();
    for (String body : List.of("acked", "nacked", "extended")) {
      cluster.accepted(cluster.publish(leader, "orders", body));
    }
    RecordingSink sink = cluster.consume(leader, "orders", 3);
    cluster.scheduler.runUntil(() -> sink.deliveries().size() == 3);
    sink.handOver(3);
    cluster.scheduler.runReady();
    List<LeasedMessage> leased =
        sink.deliveries().stream()
            .map(each -> new LeasedMessage(each.message().id(), each.lease()))
            .toList();

    cluster.lead(0);
    List<CompletableFuture<Result<List<Result<Settled>>>>> answers =
        Stream.of(
                new Settlement.Ack(leased.get(0)),
                new Settlement.Nack(leased.get(1), "failed"),
                new Settlement.Extend(leased.get(2), 60_000))
            .map(
                each ->
                    cluster
                        .messaging(leader)
                        .settle(SettleInput.of("orders", each))
                        .toCompletableFuture())
            .toList();
    cluster.scheduler.advanceMillis(500);
    assertThat(answers).noneMatch(CompletableFuture::isDone);

    cluster.lead(leader % 3 + 1);
    assertThat(answers)
        .flatMap(cluster::accepted)
        .containsExactly(
            Result.accepted(Settled.APPLIED),
            Result.accepted(Settled.RETRYING),
            Result.accepted(Settled.APPLIED));
  }

  @Test
  void shouldRefuseWhatWasHeldForLongerThanAnElectionLasts() {
    cluster.createQueue(1, "orders");
    cluster.lead(0);
    CompletableFuture<Result<MessageId>> call = cluster.publish(2, "orders", "a");
    cluster.scheduler.advanceMillis(2_900);
    assertThat(call).isNotDone();
    cluster.scheduler.advanceMillis(200);
    assertThat(call).isCompletedWithValue(Result.rejected(new Rejection.LeaderUnknown()));
  }

  @Test
  void shouldRefuseWhatItHoldsWhenItStops() {
    cluster.createQueue(1, "orders");
    cluster.lead(0);
    cluster.scheduler.advanceMillis(10);
    CompletableFuture<Result<MessageId>> call = cluster.publish(2, "orders", "a");
    cluster.scheduler.advanceMillis(100);
    CompletionStage<Void> _ = cluster.node(2).stop();
    cluster.scheduler.runReady();
    assertThat(call).isCompletedWithValue(Result.rejected(new Rejection.LeaderUnknown()));
  }

  @Test
  void shouldNotKnowTheOutcomeOfACallWhoseConnectionBroke() {
    cluster.createQueue(1, "orders");
    long leader = cluster.leader();
    long other = leader % 3 + 1;
    long before = cluster.logs.entries();

    CompletableFuture<Result<MessageId>> call = cluster.publish(other, "orders", "perhaps");
    cluster.scheduler.runUntil(() -> cluster.logs.entries() > before);
    assertThat(call).isNotDone();
    cluster.network.cutOff(TestCluster.address(leader));
    assertThat(cluster.rejected(call)).isInstanceOf(Rejection.OutcomeUnknown.class);
    cluster.network.heal();
    assertThat(stats(other, "orders").depth()).isEqualTo(1);
  }

  @Test
  void shouldNotMistakeANodeForOneThatHasLostItsDisk() {
    assertThat(cluster.join(2, "another folder"))
        .isInstanceOfSatisfying(
            JoinClient.Outcome.Refused.class,
            it -> assertThat(it.why()).contains("node 2", "a different data folder", "remove 2"));
    assertThat(cluster.join(2, "folder-2"))
        .isEqualTo(new JoinClient.Outcome.Joined(TestCluster.CLUSTER_ID));
  }

  /** Its replicas could not communicate with those of the other nodes. */
  @Test
  void shouldNotLetANodeJoinThatReplicatesByAnotherLibrary() {
    assertThat(cluster.joinOnce(TestCluster.member(4, "folder-4"), "another library"))
        .isEqualTo(
            new JoinClient.Outcome.Refused(
                "this node uses another library, but the cluster uses a library"
                    + " (cluster.consensus)"));
  }

  @Test
  void shouldRemoveANodeThatIsTheLeader() {
    long removed = cluster.leader();
    long other = removed % 3 + 1;
    cluster.createQueue(other, "orders");
    cluster.accepted(cluster.clusterAdmin(other).removeNode(removed));
    cluster.scheduler.runUntil(() -> !cluster.logs.members().contains(removed));
    assertThat(cluster.leader()).isNotEqualTo(removed);
    cluster.accepted(cluster.publish(other, "orders", "a"));
    assertThat(cluster.rejected(cluster.clusterAdmin(other).removeNode(removed)))
        .isInstanceOf(Rejection.InvalidArgument.class);
    assertThat(cluster.services(removed).isServing()).isFalse();
  }

  /** Otherwise no node could join or leave any more. */
  @Test
  void shouldKeepReconcilingMembersAfterAFailure() {
    long keeper = cluster.leader();
    cluster.logs.failView(keeper);
    cluster.scheduler.runUntil(() -> cluster.logs.hasFailedView());

    long removed = keeper % 3 + 1;
    cluster.accepted(cluster.clusterAdmin(removed % 3 + 1).removeNode(removed));
    cluster.scheduler.runUntil(() -> !cluster.logs.members().contains(removed));
  }

  @ParameterizedTest
  @ValueSource(ints = {2, 3})
  void shouldLetADamagedNodeLeaveOnlyIfEveryGroupKeepsAMajority(int nodes) {
    TestCluster cluster = TestCluster.of(nodes);
    long damaged = 2;
    cluster.lead(1);
    cluster.scheduler.advanceMillis(100);

    Result<Done> left = leaveWithDamage(cluster, damaged);

    if (nodes == 3) {
      assertThat(left).isEqualTo(Result.accepted(Done.INSTANCE));
      assertThat(cluster.status(1).nodes())
          .as("down until it has joined again")
          .extracting(ClusterStatus.Node::isReachable)
          .containsExactly(true, false, true);
      cluster.join(damaged, "new folder");
      cluster.scheduler.runUntil(
          () -> cluster.status(1).nodes().stream().allMatch(ClusterStatus.Node::isReachable));
    } else {
      assertThat(left)
          .isInstanceOfSatisfying(
              Result.Rejected.class,
              rejected -> assertThat(rejected.reason().toString()).contains("no majority"));
      assertThat(cluster.status(1).nodes()).hasSize(2);
    }
  }

  /** Its data may be the only other copy of an accepted message. */
  @Test
  void shouldNotLetADamagedNodeLeaveWhileAnotherLacksEntries() {
    cluster.lead(1);
    cluster.createQueue(1, "orders");
    cluster.logs.holdBack(3);
    cluster.accepted(cluster.publish(1, "orders", "a"));

    assertThat(leaveWithDamage(cluster, 2))
        .isInstanceOfSatisfying(
            Result.Rejected.class,
            rejected -> assertThat(rejected.reason().toString()).contains("no majority"));

    cluster.logs.holdBack(0);
    assertThat(leaveWithDamage(cluster, 2)).isEqualTo(Result.accepted(Done.INSTANCE));
  }

  /** Sends the request of a damaged node to node 1. */
  private static Result<Done> leaveWithDamage(TestCluster cluster, long damaged) {
    return cluster.await(
        JoinClient.leave(
            cluster.network.peersOf(damaged, TestCluster.address(damaged)),
            TestCluster.address(1),
            TestCluster.CLUSTER_ID,
            damaged));
  }

  /** It would become a member after the removal, and no group would have removed the old node. */
  @Test
  void shouldNotLetANewNodeInWhileTheRemovalOfAnEarlierOneIsBeingCommitted() {
    long leader = cluster.leader();
    long removed = leader % 3 + 1;
    cluster.logs.holdBack(leader);
    CompletionStage<Result<Done>> removal = cluster.clusterAdmin(leader).removeNode(removed);
    cluster.scheduler.advanceMillis(100);

    assertThat(cluster.joinOnce(removed, "new folder"))
        .isInstanceOf(JoinClient.Outcome.Refused.class);

    cluster.logs.holdBack(0);
    cluster.accepted(removal);
  }

  /** The new node would vote as if it had the entries that the earlier one acknowledged. */
  @Test
  void shouldLetANewNodeInUnderTheNumberOfAnEarlierOneOnlyOnceItsReplicaIsGone() {
    long removed = cluster.leader() % 3 + 1;
    cluster.accepted(cluster.clusterAdmin(1).removeNode(removed));

    assertThat(cluster.logs.members()).contains(removed);
    assertThat(cluster.joinOnce(removed, "new folder"))
        .isInstanceOf(JoinClient.Outcome.NotNow.class);

    assertThat(cluster.join(removed, "new folder")).isInstanceOf(JoinClient.Outcome.Joined.class);
    assertThat(cluster.logs.members()).doesNotContain(removed);
  }

  @Test
  void shouldTakeCallsAtALearner() {
    cluster.addLearner(4);
    cluster.scheduler.runUntil(() -> cluster.services(4).isServing());

    cluster.createQueue(4, "orders");
    cluster.accepted(cluster.publish(4, "orders", "a"));
    cluster.scheduler.advanceMillis(5_000);

    ClusterStatus.Group group = cluster.status(4).group();
    assertThat(group.voters()).containsExactly(1L, 2L, 3L);
    assertThat(group.learners()).containsExactly(4L);
  }

  @Test
  void shouldTransferTheLeadershipBeforeItStops() {
    CompletableFuture<Void> done = cluster.node(1).transferLeadership().toCompletableFuture();
    cluster.scheduler.runUntil(done::isDone);
    assertThat(cluster.leader()).isNotEqualTo(1L);
  }

  @Test
  void shouldReplaceALeaderAsSoonAsItsProcessHasEnded() {
    cluster.lead(2);
    cluster.network.cutOff(TestCluster.address(2));
    cluster.scheduler.advanceMillis(200);
    assertThat(cluster.leader()).as("of a node that may be there").isEqualTo(2);
    cluster.network.heal();

    cluster.network.stopServing(TestCluster.address(2));
    cluster.scheduler.advanceMillis(20);

    assertThat(cluster.leader()).isIn(1L, 3L);
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 2})
  void shouldReplaceALeaderByTheVoterWhoseLogIsLongest(int nodesFurther) {
    Lagging lagging = leaveBehind(nodesFurther, 1);

    cluster.network.stopServing(TestCluster.address(lagging.leader()));
    cluster.scheduler.advanceMillis(20);

    assertThat(cluster.leader()).isNotIn(lagging.leader(), lagging.behind());
  }

  @Test
  void shouldLeaveLeadersAloneWhenTheOthersAreGoneAsWell() {
    cluster.lead(2);

    cluster.network.stopServing(TestCluster.address(1));
    cluster.network.stopServing(TestCluster.address(2));
    cluster.network.stopServing(TestCluster.address(3));
    cluster.scheduler.advanceMillis(500);

    assertThat(cluster.leader()).isEqualTo(2);
  }

  @Test
  void shouldTransferTheLeadershipAtWhicheverNode() {
    long next = cluster.leader() % 3 + 1;
    cluster.accepted(cluster.clusterAdmin(next).transferLeadership(next));
    assertThat(cluster.leader()).isEqualTo(next);
    assertThat(cluster.rejected(cluster.clusterAdmin(1).transferLeadership(9)))
        .isInstanceOf(Rejection.InvalidArgument.class);
  }

  @Test
  void shouldNotLetANodeLeadThatHasMuchToApplyFirst() {
    Lagging lagging = leaveBehind(1, 100);
    long leader = lagging.leader();
    long back = lagging.behind();

    ClusterAdmin admin = cluster.clusterAdmin(back);
    assertThat(cluster.rejected(admin.transferLeadership(back)))
        .isInstanceOfSatisfying(
            Rejection.NodeBehind.class,
            behind -> {
              assertThat(behind.nodeId()).isEqualTo(back);
              assertThat(behind.entries()).isGreaterThanOrEqualTo(100);
            });
    assertThat(cluster.leader()).isEqualTo(leader);

    cluster.logs.holdBack(0);
    cluster.accepted(admin.transferLeadership(back));
    assertThat(cluster.leader()).isEqualTo(back);
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 2})
  void shouldHandItsLeadershipsToNodesThatCanServeAtOnce(int nodesFurther) {
    Lagging lagging = leaveBehind(nodesFurther, 100);
    long leader = lagging.leader();
    long back = lagging.behind();

    CompletableFuture<Void> done = cluster.node(leader).transferLeadership().toCompletableFuture();
    cluster.scheduler.runUntil(done::isDone);

    assertThat(cluster.leader()).isNotIn(leader, back);
  }

  private record Lagging(long leader, long behind) {}

  /**
   * Creates the queue "orders" and sends messages to it, while one replica gets no entries.
   *
   * @param nodesFurther how many nodes after the leader the lagging replica is
   */
  private Lagging leaveBehind(int nodesFurther, int messages) {
    cluster.createQueue(1, "orders");
    long leader = cluster.leader();
    long behind = (leader - 1 + nodesFurther) % 3 + 1;
    cluster.logs.holdBack(behind);
    for (int i = 0; i < messages; i++) {
      cluster.accepted(cluster.publish(leader, "orders", "a"));
    }
    return new Lagging(leader, behind);
  }

  private QueueSummary stats(long node, String queue) {
    return cluster.accepted(cluster.admin(node).queueStats(queue)).summary();
  }
}
