package dev.vez.engine.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import dev.vez.domain.access.Grant;
import dev.vez.domain.config.DynamicGroupSetting;
import dev.vez.domain.config.GroupSettings;
import dev.vez.domain.config.NamePatterns;
import dev.vez.domain.config.Setting;
import dev.vez.domain.config.Settings;
import dev.vez.domain.config.SettingsChange;
import dev.vez.domain.config.Target;
import dev.vez.domain.id.GroupId;
import dev.vez.domain.record.NamedGroup;
import dev.vez.domain.record.Placement;
import dev.vez.engine.GroupServices;
import dev.vez.engine.access.AccessOptions;
import dev.vez.engine.access.ClientAccess;
import dev.vez.engine.access.TokenHash;
import dev.vez.engine.cluster.membership.JoinClient;
import dev.vez.ports.api.ApiKeyAdmin;
import dev.vez.ports.api.Caller;
import dev.vez.ports.api.GroupAdmin;
import dev.vez.ports.api.Problem;
import dev.vez.ports.api.Route;
import dev.vez.ports.api.SettingsAdmin;
import dev.vez.ports.api.UseCases;
import dev.vez.ports.result.Rejection;
import dev.vez.ports.result.Result;
import dev.vez.ports.runtime.SeededRandomSource;
import dev.vez.ports.storage.StoreException;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletionStage;
import java.util.function.BiFunction;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Named Raft groups on five nodes. The group "billing" starts on nodes 2, 3 and 4. */
class GroupsTest {

  private static final GroupId BILLING = new GroupId(1, "billing");
  private static final String QUEUE = "billing-eu";

  private final TestCluster cluster = TestCluster.withGroups(5, 6);
  private final SharedLogs log = cluster.logs.group(BILLING.number());

  @BeforeEach
  void createGroup() {
    cluster.accepted(
        cluster
            .groups()
            .create(
                "billing",
                new NamePatterns(List.of("billing-*"), List.of("stripe:*", "customer:a")),
                List.of(2L, 3L, 4L)));
    cluster.createQueue(5, QUEUE);
  }

  @Test
  void shouldServeAQueueThroughEveryNodeWhileDefaultHasNoLeader() {
    cluster.lead(0);
    log.lead(3);
    cluster.scheduler.advanceMillis(10_000);
    for (long node = 1; node <= 5; node++) {
      cluster.accepted(cluster.publish(node, QUEUE, "m"));
      assertThat(cluster.node(node).isServing()).isTrue();
    }
    assertThat(nodesWithStore()).containsExactly(2L, 3L, 4L);
  }

  @Test
  void shouldNameAGroupWithoutALeader() {
    cluster.createQueue(1, "orders");
    log.lead(0);
    cluster.scheduler.advanceMillis(100);

    assertThat(cluster.rejected(cluster.publish(5, QUEUE, "m")))
        .isEqualTo(new Rejection.GroupUnavailable("billing"));
    cluster.accepted(cluster.publish(5, "orders", "m"));
    assertThat(cluster.accepted(cluster.services(5).monitoring().health()).problems())
        .extracting(Problem::summary)
        .containsExactly("Group billing has no leader");
  }

  @Test
  void shouldReportAFailedReplicaWhileItsNodeKeepsServing() {
    failReplica(3, BILLING, new StoreException("write error"));

    cluster.accepted(cluster.publish(3, QUEUE, "m"));
    assertThat(cluster.node(3).isServing()).isTrue();
    assertThat(cluster.node(3).monitor().hasFailed(BILLING)).isTrue();
    assertThat(cluster.accepted(cluster.services(5).monitoring().health()).problems())
        .extracting(Problem::summary)
        .containsExactly("Group billing: The replica on node 3 has failed; see the node's log");
  }

  @Test
  void shouldStopServingIfTheStoreOfDefaultFailsButNotForALogEntry() {
    failReplica(3, GroupId.DEFAULT, new StoreException("write error"));
    failReplica(4, GroupId.DEFAULT, new IllegalStateException("an entry that stops all nodes"));

    assertThat(cluster.node(3).isServing()).isFalse();
    assertThat(cluster.node(4).isServing()).isTrue();
    cluster.accepted(cluster.publish(4, QUEUE, "m"));
    assertThat(cluster.accepted(cluster.services(5).monitoring().health()).problems())
        .extracting(Problem::summary)
        .contains("The replica on node 4 has failed; see the node's log");
  }

  @Test
  void shouldNotRevealAQueuesNameInTheHealthOfTheClusterOrInLists() {
    cluster.accepted(cluster.config(1).setConfig("groups.per_queue", "true"));
    cluster.createQueue(5, "secret");
    cluster.logs.group(2).lead(0);
    cluster.scheduler.advanceMillis(100);

    assertThat(cluster.accepted(cluster.services(5).monitoring().health()).problems())
        .singleElement()
        .asString()
        .doesNotContain("secret");
    assertThat(cluster.rejected(cluster.node(5).router().find(new Route.ToGroup("queue:secret"))))
        .isEqualTo(new Rejection.GroupUnavailable("queue:*"));
  }

  @Test
  void shouldHoldACallUntilAStaleNodeKnowsTheGroup() {
    cluster.logs.holdBack(5);
    cluster.accepted(cluster.groups().addPatterns("billing", NamePatterns.ofQueues("invoices")));
    cluster.createQueue(1, "invoices");

    var published = cluster.publish(5, "invoices", "m");
    cluster.scheduler.advanceMillis(500);
    assertThat(published).isNotDone();
    cluster.logs.holdBack(0);
    cluster.accepted(published);
  }

  @Test
  void shouldRejectPatternsThatOverlapOrAreInUse() {
    cluster.accepted(
        declare(
            "orders",
            Settings.of(Setting.DEAD_LETTER_QUEUE, "failed")
                .with(Setting.SHARED_LIMITS, List.of("user:{tenant}"))));

    assertThat(problemOf(NamePatterns.ofQueues("bill*"))).contains("overlap", "billing");
    assertThat(problemOf(NamePatterns.ofQueues("billing-us"))).contains("overlap");
    assertThat(problemOf(NamePatterns.ofQueues("ord*"))).contains("queue orders");
    assertThat(problemOf(NamePatterns.ofQueues("failed"))).contains("settings of orders");
    assertThat(problemOf(new NamePatterns(List.of(), List.of("user:ann"))))
        .contains("settings of orders");
    assertThat(problemOf(NamePatterns.ofQueues("a*b"))).contains("at the end");
    assertThat(problemOf(NamePatterns.ofQueues("a.dlq"))).contains("omit .dlq");
  }

  @Test
  void shouldRejectSettingsThatJoinTwoGroups() {
    assertThat(cluster.rejected(declare("orders", limits("stripe:eu"))))
        .isEqualTo(new Rejection.CrossGroup(Target.ofLimit("stripe:eu"), BILLING, GroupId.DEFAULT));
    assertThat(cluster.rejected(declare(QUEUE, Settings.of(Setting.DEAD_LETTER_QUEUE, "failed"))))
        .isEqualTo(new Rejection.CrossGroup(Target.ofQueue("failed"), GroupId.DEFAULT, BILLING));
    for (String queue : List.of("orders", QUEUE)) {
      assertThat(cluster.rejected(declare(queue, limits("customer:{tenant}"))))
          .isInstanceOf(Rejection.CrossGroup.class);
    }
    assertThat(cluster.rejected(cluster.config(5).setConfig("throttle.customer:*", "1,1")))
        .isInstanceOf(Rejection.CrossGroup.class);
    cluster.accepted(declare(QUEUE, limits("stripe:{tenant}")));
  }

  @Test
  void shouldRejectAScriptsLimitUntilTheGroupOwnsIt() {
    cluster.accepted(declare(QUEUE, Settings.of(Setting.ON_ENQUEUE, TestCluster.THROTTLED)));
    assertThat(cluster.rejected(cluster.publish(1, QUEUE, "m")))
        .isInstanceOf(Rejection.CrossGroup.class);

    cluster.accepted(
        cluster.groups().addPatterns("billing", new NamePatterns(List.of(), List.of("k"))));
    cluster.accepted(cluster.publish(1, QUEUE, "m"));
  }

  @Test
  void shouldShowScriptsTheClustersConfigurationButOnlyTheirOwnSettings() {
    cluster.accepted(declare(QUEUE, Settings.of(Setting.ON_ENQUEUE, TestCluster.CONFIGURED)));
    cluster.accepted(cluster.config(5).setConfig("throttle.k", "1,1"));
    cluster.accepted(cluster.config(5).setConfig("tenant", "acme"));
    cluster.accepted(cluster.publish(1, QUEUE, "m"));

    assertThat(cluster.accepted(cluster.admin(1).queueStats(QUEUE)).toString())
        .contains("acme/none");
  }

  @Test
  void shouldPassTheRulesOfDefaultOnWithTheFence() {
    cluster.accepted(cluster.config(5).setConfig("idempotency.window_ms", "5000"));

    int all = GroupSettings.DEFAULT.leasesPerGroupMax();
    assertThat(settingsOf(cluster.services(1)).leasesPerGroupMax()).isEqualTo(all / 2);
    assertThat(settingsOf(cluster.node(2).services(BILLING).orElseThrow()))
        .isEqualTo(
            GroupSettings.DEFAULT
                .withLeasesPerGroupMax(all / 12)
                .with(DynamicGroupSetting.IDEMPOTENCY_WINDOW_MILLIS, 5_000));
  }

  @Test
  void shouldNotServeBehindTheFence() {
    cluster.logs.holdBack(3);
    cluster.accepted(cluster.config(1).setConfig("tenant", "acme"));

    log.lead(3);
    cluster.scheduler.advanceMillis(500);
    assertThat(cluster.node(3).services(BILLING).orElseThrow().isLeading()).isFalse();
    cluster.accepted(cluster.publish(5, QUEUE, "m"));
    assertThat(log.leader()).isNotEqualTo(3);
  }

  @Test
  void shouldReplaceALeaderThatHoldsUpTheFence() {
    cluster.logs.holdBack(2);
    cluster.accepted(cluster.config(1).setConfig("tenant", "acme"));
    assertThat(log.leader()).isNotEqualTo(2);
  }

  @Test
  void shouldGrantAccessButNotConfirmARevocationWhileAGroupIsLost() {
    ApiKeyAdmin keys = asRoot(1, GroupId.DEFAULT, UseCases::apiKeys);
    log.lead(0);
    String key = cluster.accepted(keys.create("app", 0, false, "")).id();
    cluster.accepted(keys.setGrants(key, List.of(new Grant(Grant.Kind.PRODUCE, "*"))));

    for (int attempt = 0; attempt < 2; attempt++) {
      assertThat(cluster.rejected(keys.revoke(key)))
          .isInstanceOf(Rejection.OutcomeUnknown.class)
          .asString()
          .contains("billing");
    }
    log.lead(3);
    assertThat(cluster.rejected(keys.revoke(key))).isInstanceOf(Rejection.ApiKeyNotFound.class);
  }

  @Test
  void shouldNotEraseATenantInAGroupThatStillAcceptsItsRevokedKey() {
    ApiKeyAdmin keys = asRoot(1, GroupId.DEFAULT, UseCases::apiKeys);
    String key = cluster.accepted(keys.create("app", 0, false, "")).id();
    cluster.logs.holdBack(2);
    var _ = keys.revoke(key);
    cluster.scheduler.advanceMillis(10);

    var erased = asRoot(2, BILLING, UseCases::maintenance).eraseTenant("acme");

    cluster.scheduler.advanceMillis(300);
    assertThat(erased).isNotDone();
    cluster.logs.holdBack(0);
    cluster.accepted(erased);
  }

  @Test
  void shouldMoveAGroupAndBackWithoutEverHavingFewerVoters() {
    cluster.accepted(cluster.publish(1, QUEUE, "m"));
    for (List<Long> nodes : List.of(List.of(5L, 1L, 4L), List.of(2L, 3L, 4L))) {
      cluster.accepted(cluster.groups().move("billing", nodes));
      for (int i = 0; i < 200; i++) {
        cluster.scheduler.advanceMillis(50);
        assertThat(log.members()).hasSizeBetween(3, 4);
      }
      assertThat(nodesWithStore())
          .isEqualTo(log.members())
          .containsExactlyInAnyOrderElementsOf(nodes);
      assertThat(log.leader()).isEqualTo(nodes.getFirst());
      assertThat(cluster.accepted(cluster.admin(1).queueStats(QUEUE)).activeTenants()).isEqualTo(1);
    }
  }

  @Test
  void shouldTakeBackAMoveToNodesThatHaveFailed() {
    moveToNodesThatFail();
    assertThat(progress()).isEqualTo("waiting for node 5, whose replica is not running");

    cluster.accepted(cluster.groups().move("billing", List.of(2L, 3L, 4L)));

    assertKeepsItsReplicas();
  }

  @Test
  void shouldKeepItsReplicasIfTheTargetsOfAMoveAreRemoved() {
    moveToNodesThatFail();

    cluster.accepted(cluster.clusterAdmin(2).removeNode(5));
    cluster.accepted(cluster.clusterAdmin(2).removeNode(1));

    assertKeepsItsReplicas();
  }

  private void moveToNodesThatFail() {
    cluster.lead(2);
    cluster.scheduler.advanceMillis(100);
    cluster.accepted(cluster.groups().move("billing", List.of(2L, 5L, 1L)));
    cluster.network.cutOff(TestCluster.address(5));
    cluster.network.cutOff(TestCluster.address(1));
    cluster.scheduler.advanceMillis(10_000);
  }

  private void assertKeepsItsReplicas() {
    for (int i = 0; i < 200; i++) {
      cluster.scheduler.advanceMillis(100);
      assertThat(log.members()).containsExactly(2L, 3L, 4L);
      assertThat(nodesWithStore()).contains(2L, 3L, 4L);
    }
    assertThat(progress()).isEmpty();
  }

  private String progress() {
    return cluster.accepted(cluster.groups().list()).groups().getFirst().progress();
  }

  @Test
  void shouldReplaceLeadersWhoseDisksHaveStalled() {
    cluster.logs.stall(1);
    log.stall(2);

    cluster.scheduler.advanceMillis(6_000);

    assertThat(cluster.leader()).isNotEqualTo(1);
    assertThat(log.leader()).isNotEqualTo(2);
    cluster.accepted(cluster.publish(5, QUEUE, "m"));
  }

  @Test
  void shouldNotGiveAVoteToAReplicaThatItsNodeWillDelete() {
    cluster.logs.holdBack(4);
    for (long third : List.of(5L, 4L)) {
      cluster.accepted(cluster.groups().move("billing", List.of(2L, 3L, third)));
      cluster.scheduler.advanceMillis(10_000);
    }
    assertThat(log.members()).containsExactly(2L, 3L, 5L);

    cluster.logs.holdBack(0);
    cluster.scheduler.advanceMillis(10_000);
    assertThat(log.members()).containsExactly(2L, 3L, 4L);
  }

  @Test
  void shouldNotRemoveASecondNodeOfAGroupBeforeTheFirstIsReplaced() {
    cluster.logs.holdBack(5);
    cluster.accepted(cluster.groups().move("billing", List.of(2L, 3L, 5L)));
    cluster.accepted(cluster.clusterAdmin(1).removeNode(4));
    assertThat(cluster.rejected(cluster.clusterAdmin(1).removeNode(3)))
        .asString()
        .contains("would lose its majority");

    cluster.logs.holdBack(0);
    cluster.scheduler.advanceMillis(10_000);
    cluster.accepted(cluster.clusterAdmin(1).removeNode(3));
  }

  @Test
  void shouldNotCountAFailedReplicaWhenAnotherNodeIsRemoved() {
    failReplica(3, BILLING, new StoreException("write error"));

    assertThat(cluster.rejected(cluster.clusterAdmin(1).removeNode(4)))
        .asString()
        .contains("would lose its majority");
    cluster.accepted(cluster.clusterAdmin(1).removeNode(3));
  }

  @Test
  void shouldNotRemoveTwoNodesOfAGroupConcurrently() {
    cluster.logs.holdBack(1);
    var first = cluster.clusterAdmin(1).removeNode(4);
    var second = cluster.clusterAdmin(1).removeNode(3);
    cluster.scheduler.advanceMillis(100);
    cluster.logs.holdBack(0);

    cluster.accepted(first);
    assertThat(cluster.rejected(second)).asString().contains("would lose its majority");
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void shouldNotLetADamagedNodeLeaveIfAGroupThatIsBeingCreatedNeedsIt(boolean creationTimesOut) {
    cluster.logs.holdBack(1);
    if (creationTimesOut) {
      cluster.logs.timeOutNextProposal();
    }
    var _ = cluster.groups().create("mail", NamePatterns.ofQueues("mail"), List.of(1L, 4L, 5L));
    cluster.scheduler.advanceMillis(100);
    cluster.network.cutOff(TestCluster.address(4));
    var left =
        JoinClient.leave(
            cluster.network.peersOf(5, TestCluster.address(5)),
            TestCluster.address(1),
            TestCluster.CLUSTER_ID,
            5);
    cluster.scheduler.advanceMillis(2_500);
    cluster.logs.holdBack(0);

    assertThat(cluster.rejected(left)).asString().contains("no majority");
    assertThat(cluster.services(1).group().catalogue().members().find(5)).isNotNull();
  }

  @Test
  void shouldReplaceARemovedLeader() {
    cluster.accepted(cluster.clusterAdmin(1).removeNode(2));
    cluster.scheduler.advanceMillis(10_000);

    assertThat(log.members()).containsExactly(1L, 3L, 4L);
    assertThat(cluster.logs.members()).doesNotContain(2L);
    cluster.accepted(cluster.publish(5, QUEUE, "m"));
  }

  @Test
  void shouldReturnLeadershipToThePreferredLeaderAfter30Seconds() {
    log.lead(4);
    cluster.scheduler.advanceMillis(29_000);
    assertThat(log.leader()).isEqualTo(4);
    cluster.scheduler.advanceMillis(5_000);
    assertThat(log.leader()).isEqualTo(2);
  }

  @Test
  void shouldRejectMessagesOnlyIfANodeOfTheGroupIsFull() {
    cluster.freeBytes.put(5L, 0L);
    cluster.scheduler.advanceMillis(3_000);
    cluster.accepted(cluster.publish(1, QUEUE, "m"));

    cluster.freeBytes.put(4L, 0L);
    cluster.scheduler.advanceMillis(3_000);
    assertThat(cluster.rejected(cluster.publish(1, QUEUE, "m"))).asString().contains("node 4");
  }

  @Test
  void shouldRejectOnlyTheClientThatFillsTheDiskOfAFollower() {
    cluster.createQueue(1, "billing-us");
    cluster.accepted(cluster.publish(1, QUEUE, "m".repeat(300)));

    cluster.freeBytes.put(4L, 1_200L); // 200 above the reserve
    cluster.scheduler.advanceMillis(3_000);

    assertThat(cluster.rejected(cluster.publish(1, QUEUE, "m")))
        .asString()
        .contains("node 4", "your messages");
    cluster.accepted(cluster.publish(1, "billing-us", "m"));
    cluster.freeBytes.clear();
    cluster.scheduler.advanceMillis(3_000);
    cluster.accepted(cluster.publish(1, QUEUE, "m"));
  }

  @Test
  void shouldDeleteOnlyAGroupWithoutQueues() {
    assertThat(cluster.rejected(cluster.groups().delete("billing", false)))
        .asString()
        .contains("queue " + QUEUE);
    assertThat(cluster.rejected(cluster.groups().delete("billing", true)))
        .asString()
        .contains("lost its majority");

    cluster.accepted(cluster.admin(5).deleteQueue(QUEUE));
    cluster.accepted(cluster.groups().delete("billing", false));
    cluster.createQueue(2, QUEUE);
    cluster.scheduler.advanceMillis(2_000);

    assertThat(nodesWithStore()).isEmpty();
    assertThat(cluster.services(1).group().catalogue().queues().find(QUEUE)).isNotNull();
  }

  @Test
  void shouldDeleteALostGroupByForceOnceItsNodesAreRemoved() {
    log.lead(0);
    for (long node : List.of(3L, 4L)) {
      cluster.network.cutOff(TestCluster.address(node));
    }
    cluster.scheduler.advanceMillis(5_000);
    cluster.rejected(cluster.groups().delete("billing", true));

    for (long node : List.of(3L, 4L)) {
      cluster.accepted(cluster.clusterAdmin(1).removeNode(node));
    }
    cluster.scheduler.advanceMillis(20_000);
    cluster.accepted(cluster.groups().delete("billing", true));
    cluster.scheduler.advanceMillis(2_000);

    assertThat(cluster.disk(2).exists(BILLING.number())).isFalse();
    assertThat(cluster.disk(2).salvageable(BILLING.number())).isPresent();
  }

  @Test
  void shouldSpreadTheGroupsOfConcurrentlyCreatedQueuesUpToTheLimit() {
    cluster.accepted(cluster.config(1).setConfig("groups.per_queue", "true"));
    Stream.of("a", "b", "c", "d")
        .map(queue -> declare(queue, Settings.NONE))
        .toList()
        .forEach(cluster::accepted);
    List<Placement> placements = listed().stream().map(NamedGroup::placement).toList();
    assertThat(List.of(1L, 2L, 3L, 4L, 5L))
        .allSatisfy(
            node -> assertThat(placements).filteredOn(each -> each.on(node) != null).hasSize(3));
    assertThat(placements.stream().map(Placement::preferredLeader).distinct())
        .hasSizeGreaterThanOrEqualTo(4);

    cluster.createQueue(5, "e");
    assertThat(cluster.rejected(declare("f", Settings.NONE)))
        .isInstanceOf(Rejection.ResourceExhausted.class);
  }

  @Test
  void shouldCreateNoGroupForAMentionedQueueOrARejectedDeclaration() {
    cluster.accepted(declare("orders", Settings.of(Setting.DEAD_LETTER_QUEUE, "failed")));
    cluster.accepted(cluster.config(1).setConfig("groups.per_queue", "true"));

    cluster.createQueue(5, "failed");
    assertThat(cluster.rejected(declare("mail", limits("smtp"))))
        .isInstanceOf(Rejection.CrossGroup.class);
    assertThat(listed()).extracting(NamedGroup::name).containsExactly("billing");
  }

  @Test
  void shouldDeleteTheGroupOfAQueueOnlyWhenNoOverrideRemains() {
    cluster.accepted(cluster.config(1).setConfig("groups.per_queue", "true"));
    Target mail = Target.ofQueue("mail");
    cluster.createQueue(5, "mail");
    SettingsChange pause = SettingsChange.override(mail, Settings.of(Setting.PAUSED, true));
    cluster.accepted(cluster.settings(5).change(pause, false));
    cluster.accepted(cluster.admin(5).deleteQueue("mail"));
    cluster.scheduler.advanceMillis(60_000);
    assertThat(listed()).extracting(NamedGroup::name).contains("queue:mail");

    cluster.createQueue(5, "mail");
    SettingsChange reset = SettingsChange.override(mail, Settings.NONE, Setting.PAUSED);
    cluster.accepted(cluster.settings(5).change(reset, false));
    cluster.accepted(cluster.admin(5).deleteQueue("mail"));
    cluster.scheduler.advanceMillis(32_000);
    assertThat(listed()).extracting(NamedGroup::name).containsExactly("billing");
  }

  private <T> T asRoot(long node, GroupId group, BiFunction<UseCases, Caller, T> service) {
    ClientAccess access =
        cluster
            .node(node)
            .access(new AccessOptions(TokenHash.of("root"), new SeededRandomSource(1), 10));
    Caller root = access.authentication().find(access.authentication().credential("root"));
    return service.apply(access.useCases().of(group).orElseThrow(), Objects.requireNonNull(root));
  }

  private void failReplica(long node, GroupId group, RuntimeException cause) {
    cluster.node(node).services(group).orElseThrow().group().replica().fail(cause);
    cluster.scheduler.advanceMillis(2_000);
  }

  private List<NamedGroup> listed() {
    return cluster.accepted(cluster.node(5).groupAdmin().list()).groups().stream()
        .map(GroupAdmin.Status::group)
        .toList();
  }

  private List<Long> nodesWithStore() {
    return LongStream.rangeClosed(1, 5)
        .filter(node -> cluster.disk(node).exists(BILLING.number()))
        .boxed()
        .toList();
  }

  private GroupSettings settingsOf(GroupServices leader) {
    return cluster.accepted(
        leader.group().<GroupSettings>ask(queries -> queries.settings().orElseThrow()));
  }

  private String problemOf(NamePatterns patterns) {
    return ((Rejection.InvalidArgument)
            cluster.rejected(cluster.groups().create("other", patterns, List.of())))
        .problem();
  }

  private CompletionStage<Result<SettingsAdmin.View>> declare(String queue, Settings settings) {
    return cluster
        .settings(5)
        .change(SettingsChange.declare(Target.ofQueue(queue), settings), false);
  }

  private static Settings limits(String limit) {
    return Settings.of(Setting.SHARED_LIMITS, List.of(limit));
  }
}
