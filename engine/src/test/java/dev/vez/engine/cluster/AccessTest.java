package dev.vez.engine.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import dev.vez.domain.access.Grant;
import dev.vez.domain.id.MessageId;
import dev.vez.engine.RecordingSink;
import dev.vez.engine.TestNode;
import dev.vez.engine.access.AccessOptions;
import dev.vez.engine.access.ClientAccess;
import dev.vez.engine.access.TokenHash;
import dev.vez.ports.api.ApiKeyAdmin;
import dev.vez.ports.api.Authentication;
import dev.vez.ports.api.Caller;
import dev.vez.ports.api.NewApiKey;
import dev.vez.ports.api.NewQueue;
import dev.vez.ports.api.PublishedMessage;
import dev.vez.ports.api.UseCases;
import dev.vez.ports.delivery.SubscribeRequest;
import dev.vez.ports.result.Rejection;
import dev.vez.ports.result.Result;
import dev.vez.ports.runtime.SeededRandomSource;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** API keys in a cluster: who is accepted by which node, and from when on. */
class AccessTest {

  private static final String ROOT = "the bootstrap key of node 1";

  private final TestCluster cluster = TestCluster.of(3);
  private final Map<Long, ClientAccess> access = new TreeMap<>();

  /** Only node 1 has a bootstrap key. */
  AccessTest() {
    for (long node = 1; node <= 3; node++) {
      access.put(
          node,
          cluster
              .node(node)
              .access(
                  new AccessOptions(
                      node == 1 ? TokenHash.of(ROOT) : null, new SeededRandomSource(node), 10)));
    }
  }

  private void startAll() {
    access.values().forEach(ClientAccess::start);
    cluster.scheduler.advanceMillis(2_000);
  }

  @Test
  void shouldRequireAKeyAtEveryNodeIfOneNodeHasABootstrapKey() {
    assertThat(cluster.accepted(callerAt(2, null)).permissions().isSuperadmin()).isTrue();
    Caller anonymous = cluster.accepted(callerAt(2, null));

    startAll();

    assertThat(cluster.rejected(callerAt(2, null))).isInstanceOf(Rejection.Unauthenticated.class);
    assertThat(cluster.rejected(callerAt(3, "wrong")))
        .isInstanceOf(Rejection.Unauthenticated.class);
    assertThat(anonymous.refusal()).isInstanceOf(Rejection.Unauthenticated.class);
    assertThat(cluster.rejected(publish(2, anonymous, "orders")))
        .isInstanceOf(Rejection.Unauthenticated.class);
  }

  @Test
  void shouldAcceptANewKeyAtEveryNodeAtOnce() {
    startAll();
    NewApiKey key = create("billing", false);

    for (long node = 1; node <= 3; node++) {
      assertThat(cluster.accepted(callerAt(node, key.token())).keyId()).isEqualTo(key.id());
    }
  }

  @Test
  void shouldCheckPermissionsForQueues() {
    startAll();
    cluster.createQueue(1, "orders");
    long leader = cluster.leader();
    Caller caller = cluster.accepted(callerAt(leader, create("billing", false, "produce").token()));

    cluster.accepted(publish(leader, caller, "orders"));
    assertThat(cluster.rejected(publish(leader, caller, "other")))
        .isInstanceOf(Rejection.PermissionDenied.class);
    assertThat(
            cluster.rejected(
                at(leader)
                    .useCases()
                    .messaging(caller)
                    .subscribe(
                        new SubscribeRequest("orders", 1, 1, SubscribeRequest.AtEnd.KEEP),
                        new RecordingSink())))
        .isInstanceOf(Rejection.PermissionDenied.class);
  }

  /** Other nodes may learn of it later. They relay calls to the leader, which rejects them. */
  @Test
  void shouldRejectARevokedKeyAtTheLeaderOnceTheCallHasReturned() {
    startAll();
    NewApiKey key = create("billing", false);
    Caller caller = cluster.accepted(callerAt(cluster.leader(), key.token()));

    cluster.accepted(admin().revoke(key.id()));

    assertThat(caller.refusal()).isInstanceOf(Rejection.Unauthenticated.class);
    assertThat(cluster.rejected(callerAt(cluster.leader(), key.token())))
        .isInstanceOf(Rejection.Unauthenticated.class);
  }

  @Test
  void shouldNotAnswerCallsOfARevokedKeyAtANodeThatIsCutOff() {
    startAll();
    long cutOff = cluster.leader() % 3 + 1;
    Caller caller = cluster.accepted(callerAt(cutOff, create("root", true).token()));
    ApiKeyAdmin calls = at(cutOff).useCases().apiKeys(caller);
    cluster.accepted(calls.list());
    cluster.network.cutOff(TestCluster.address(cutOff));
    cluster.logs.holdBack(cutOff);

    cluster.accepted(adminAt(cluster.leader()).revoke(caller.keyId()));

    assertThat(caller.refusal()).as("what the node knows").isNull();
    assertThat(cluster.rejected(calls.list())).isInstanceOf(Rejection.NotLeader.class);
  }

  /** It leads as far as it knows, but its copy of the API keys is outdated. */
  @Test
  void shouldNotAcceptARevokedKeyAtALeaderThatDoesNotKnowThatItIsDeposed() {
    startAll();
    cluster.createQueue(1, "orders");
    long deposed = cluster.logs.leader();
    long next = deposed % 3 + 1;
    Caller caller = cluster.accepted(callerAt(deposed, create("root", true).token()));
    cluster.network.cutOff(TestCluster.address(deposed));
    cluster.logs.usurp(next);

    cluster.accepted(adminAt(next).revoke(caller.keyId()));

    assertThat(caller.refusal()).as("what the node knows").isNull();
    var listed = at(deposed).useCases().apiKeys(caller).list().toCompletableFuture();
    var sent = publish(deposed, caller, "orders").toCompletableFuture();
    cluster.scheduler.advanceMillis(5_000);
    assertThat(cluster.rejected(listed)).isInstanceOf(Rejection.NotLeader.class);
    assertThat(sent).isNotDone();
  }

  @Test
  void shouldWriteLittleForUnknownKeysAndNothingWhileIdle() {
    startAll();
    cluster.scheduler.advanceMillis(5_000);
    long idle = cluster.logs.entries();
    cluster.scheduler.advanceMillis(60_000);
    long ticks = cluster.logs.entries() - idle;

    long before = cluster.logs.entries();
    for (int i = 0; i < 10_000; i++) {
      CompletionStage<Result<Caller>> _ = callerAt(2, "wrong-" + i);
      if (i % 1_000 == 0) {
        cluster.scheduler.advanceMillis(100);
      }
    }

    assertThat(ticks).isLessThan(20);
    assertThat(cluster.logs.entries() - before).as("for 10,000 calls").isLessThan(30);
  }

  @Test
  void shouldLimitWhatAnAdminOfSomeQueuesCanDo() {
    startAll();
    long leader = cluster.leader();
    Caller scoped = cluster.accepted(callerAt(leader, create("scoped", false, "admin").token()));
    UseCases useCases = at(leader).useCases();

    cluster.accepted(useCases.queues(scoped).createQueue(new NewQueue("orders", "", "", 0)));
    assertThat(
            cluster.rejected(useCases.queues(scoped).createQueue(new NewQueue("other", "", "", 0))))
        .isInstanceOf(Rejection.PermissionDenied.class);
    assertThat(cluster.rejected(useCases.config(scoped).getConfig("secret")))
        .isInstanceOf(Rejection.PermissionDenied.class);
    assertThat(cluster.rejected(useCases.apiKeys(scoped).create("root", 0, true, "")))
        .isInstanceOf(Rejection.PermissionDenied.class);
    NewApiKey own = cluster.accepted(useCases.apiKeys(scoped).create("own", 0, false, ""));
    cluster.accepted(
        useCases.apiKeys(scoped).setGrants(own.id(), List.of(grant("produce", "orders"))));
    assertThat(
            cluster.rejected(
                useCases.apiKeys(scoped).setGrants(own.id(), List.of(grant("produce", "b")))))
        .isInstanceOfSatisfying(
            Rejection.PermissionDenied.class,
            denied -> assertThat(denied.problem()).contains("produce:b", "scope"));
  }

  /** An admin of some queues could otherwise use up every limit with many keys. */
  @Test
  void shouldCountTheKeysOfAnAdminOfSomeQueuesAsOneClient() {
    startAll();
    Caller scoped = cluster.accepted(callerAt(1, create("scoped", false, "admin").token()));
    NewApiKey child = cluster.accepted(at(1).useCases().apiKeys(scoped).create("a", 0, false, ""));
    cluster.accepted(
        at(1).useCases().apiKeys(scoped).setGrants(child.id(), List.of(grant("admin", "orders"))));
    Caller second = cluster.accepted(callerAt(2, child.token()));
    NewApiKey grandchild =
        cluster.accepted(at(2).useCases().apiKeys(second).create("b", 0, false, ""));

    assertThat(scoped.clientId()).isEqualTo(scoped.keyId());
    assertThat(second.clientId()).isEqualTo(scoped.keyId());
    assertThat(cluster.accepted(callerAt(3, grandchild.token())).clientId())
        .isEqualTo(scoped.keyId());
  }

  @Test
  void shouldNotRevealThePermissionsOfAnotherKey() {
    startAll();
    Caller scoped = cluster.accepted(callerAt(1, create("scoped", false, "admin").token()));
    NewApiKey other = create("other", false);
    cluster.accepted(admin().setGrants(other.id(), List.of(grant("consume", "mergers.acme"))));

    assertThat(cluster.rejected(at(1).useCases().apiKeys(scoped).setGrants(other.id(), List.of())))
        .isInstanceOfSatisfying(
            Rejection.PermissionDenied.class,
            denied -> assertThat(denied.problem()).contains("scope").doesNotContain("mergers"));
  }

  @Test
  void shouldRejectPatternsThatCanNeverMatch() {
    startAll();
    NewApiKey key = create("billing", false);

    assertThat(cluster.rejected(admin().setGrants(key.id(), List.of(grant("produce", "orders*")))))
        .isInstanceOfSatisfying(
            Rejection.InvalidArgument.class,
            invalid -> assertThat(invalid.problem()).contains("did you mean \"orders.*\"?"));
  }

  @Test
  void shouldRejectAnExpiredKeyAlsoIfTheClockGoesBack() {
    startAll();
    long now = cluster.scheduler.process().wallMillis();
    NewApiKey key = cluster.accepted(admin().create("short", now + 10_000, false, ""));
    Caller caller = cluster.accepted(callerAt(1, key.token()));
    assertThat(caller.refusal()).isNull();

    cluster.scheduler.advanceMillis(10_001);

    assertThat(caller.refusal()).isInstanceOf(Rejection.Unauthenticated.class);
    assertThat(cluster.rejected(callerAt(1, key.token())))
        .isInstanceOf(Rejection.Unauthenticated.class);
  }

  @Test
  void shouldStopRequiringKeysWhenASuperadminDisablesThem() {
    startAll();
    cluster.accepted(admin().disableAuthentication());

    assertThat(cluster.accepted(callerAt(2, null)).permissions().isSuperadmin()).isTrue();
    assertThat(cluster.rejected(callerAt(1, null)))
        .as("node 1 still has a bootstrap key")
        .isInstanceOf(Rejection.Unauthenticated.class);
  }

  private ClientAccess at(long node) {
    return Objects.requireNonNull(access.get(node));
  }

  private static Grant grant(String kind, String pattern) {
    return new Grant(Grant.Kind.valueOf(kind.toUpperCase(Locale.ROOT)), pattern);
  }

  private NewApiKey create(String name, boolean isSuperadmin, String... kinds) {
    NewApiKey key = cluster.accepted(admin().create(name, 0, isSuperadmin, ""));
    if (kinds.length > 0) {
      cluster.accepted(
          admin()
              .setGrants(key.id(), Stream.of(kinds).map(kind -> grant(kind, "orders")).toList()));
    }
    return key;
  }

  private ApiKeyAdmin admin() {
    return adminAt(1);
  }

  /** Node 1 knows the bootstrap key, and the others accept it from node 1. */
  private ApiKeyAdmin adminAt(long node) {
    Authentication authentication = at(node).authentication();
    return at(node)
        .useCases()
        .apiKeys(
            Objects.requireNonNull(authentication.find(at(1).authentication().credential(ROOT))));
  }

  private CompletionStage<Result<Caller>> callerAt(long node, @Nullable String token) {
    Authentication authentication = at(node).authentication();
    String credential = authentication.credential(token);
    Caller known = authentication.find(credential);
    return known == null
        ? authentication.ask(credential)
        : CompletableFuture.completedFuture(Result.accepted(known));
  }

  private CompletionStage<Result<MessageId>> publish(long node, Caller caller, String queue) {
    return at(node)
        .useCases()
        .messaging(caller)
        .publish(TestNode.batch(queue, 1, "m"))
        .thenApply(result -> Result.single(result).map(PublishedMessage::id));
  }
}
