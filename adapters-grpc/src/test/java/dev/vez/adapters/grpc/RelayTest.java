package dev.vez.adapters.grpc;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import dev.vez.adapters.grpc.call.CallRelay;
import dev.vez.adapters.grpc.codec.Failure;
import dev.vez.adapters.grpc.codec.Publisher;
import dev.vez.adapters.grpc.codec.Subscriber;
import dev.vez.adapters.grpc.peers.GrpcPeerTransport;
import dev.vez.domain.access.Grant;
import dev.vez.domain.access.Permissions;
import dev.vez.domain.id.GroupId;
import dev.vez.domain.id.MessageId;
import dev.vez.domain.message.Bytes;
import dev.vez.ports.api.CallRouter;
import dev.vez.ports.api.CallRouter.Destination;
import dev.vez.ports.api.Route;
import dev.vez.ports.peers.ProgramVersion;
import dev.vez.ports.peers.TestNodeTls;
import dev.vez.ports.result.Rejection;
import dev.vez.ports.result.Result;
import dev.vez.protos.fila.v1.AckRequest;
import dev.vez.protos.fila.v1.ConsumeRequest;
import dev.vez.protos.fila.v1.ConsumeResponse;
import dev.vez.protos.fila.v1.CreateApiKeyRequest;
import dev.vez.protos.fila.v1.EnqueueRequest;
import dev.vez.protos.fila.v1.FilaAdminGrpc;
import dev.vez.protos.fila.v1.FilaServiceGrpc;
import dev.vez.protos.fila.v1.FilaServiceGrpc.FilaServiceBlockingStub;
import dev.vez.protos.fila.v1.NackRequest;
import dev.vez.protos.vez.v1.FindGroupsRequest;
import dev.vez.protos.vez.v1.LookupRequest;
import dev.vez.protos.vez.v1.LookupResponse;
import dev.vez.protos.vez.v1.SettleRequest;
import dev.vez.protos.vez.v1.SubscribeOpen;
import dev.vez.protos.vez.v1.SubscribeRequest;
import dev.vez.protos.vez.v1.VezServiceGrpc;
import io.grpc.ClientInterceptor;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.Status;
import io.grpc.stub.MetadataUtils;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import java.util.function.Supplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests what a client sees if the node that it calls is not the leader. */
class RelayTest {

  private static final GroupId BILLING = new GroupId(1, "billing");

  private volatile boolean hasGroups;

  private final GrpcPeerTransport peers =
      new GrpcPeerTransport(TestNodeTls.of(2), TestServer.VERSION);
  private final TestServer leader = new TestServer(new CallRelay(new Leaders(), peers::forClients));
  private final Leaders leaders = new Leaders();
  private final TestServer follower = new TestServer(new CallRelay(leaders, peers::forClients));
  private final ManagedChannel channel = follower.connect();
  private final FilaServiceBlockingStub client = FilaServiceGrpc.newBlockingStub(channel);

  RelayTest() {
    leaders.add(leader);
  }

  @AfterEach
  void close() {
    follower.close();
    leader.close();
    peers.close();
  }

  @Test
  void shouldLetTheLeaderExecuteACall() {
    assertThat(client.enqueue(enqueue("a")).getMessageId())
        .isEqualTo(FakeMessaging.FIRST_ID.toString());

    assertThat(follower.messaging.enqueued).isEmpty();
    assertThat(leader.messaging.enqueued)
        .singleElement()
        .satisfies(
            input -> {
              assertThat(input.queue()).isEqualTo("orders");
              assertThat(input.messages().getFirst().content().headers())
                  .isEqualTo(Map.of("tenant", "acme"));
              assertThat(input.messages().getFirst().content().payload().toByteArray())
                  .containsExactly('a');
            });
  }

  @Test
  void shouldNotExecuteACallThatANodeOfAnotherVersionRelays() {
    ProgramVersion newer = new ProgramVersion("vez 2.0.0", 3, 4);
    Leaders known = new Leaders();
    known.add(leader);
    try (GrpcPeerTransport newerPeers = new GrpcPeerTransport(TestNodeTls.of(3), newer);
        TestServer other = new TestServer(new CallRelay(known, newerPeers::forClients))) {
      Failure failure =
          Failure.of(() -> FilaServiceGrpc.newBlockingStub(other.connect()).enqueue(enqueue("a")));

      assertThat(failure.reason()).isEqualTo("NOT_LEADER");
      assertThat(leader.messaging.enqueued).isEmpty();
    }
  }

  @Test
  void shouldTellTheClientWhyTheLeaderHasRejectedACall() {
    leader.messaging.rejectEverything(new Rejection.QueueNotFound("orders"));

    Failure failure = Failure.of(() -> client.enqueue(enqueue("a")));

    assertThat(failure.code()).isEqualTo(Status.Code.NOT_FOUND);
    assertThat(failure.reason()).isEqualTo("QUEUE_NOT_FOUND");
    assertThat(failure.text()).contains("orders");
  }

  @Test
  void shouldEndALookupThatAClientOfTheLeaderCancels() throws Exception {
    Future<LookupResponse> response =
        VezServiceGrpc.newFutureStub(leader.connect())
            .lookup(
                LookupRequest.newBuilder()
                    .setQueue("orders")
                    .setUniqueKey("a")
                    .setWaitMs(20_000)
                    .build());
    CompletableFuture<Void> cancelled =
        Eventually.next(leader.messaging.lookups).cancelled().toCompletableFuture();
    assertThat(cancelled).isNotDone();

    response.cancel(true);

    Eventually.until("the lookup is cancelled", cancelled::isDone);
  }

  @Test
  void shouldTellClientsOfAnotherNodeApart() {
    client.enqueue(enqueue("a"));
    FilaServiceGrpc.newBlockingStub(follower.connect()).enqueue(enqueue("b"));
    FilaServiceGrpc.newBlockingStub(leader.connect()).enqueue(enqueue("c"));

    assertThat(leader.messaging.enqueued).extracting(each -> each.origin()).doesNotHaveDuplicates();
  }

  @Test
  void shouldSendACallToTheNextLeaderIfNothingWasExecuted() {
    try (TestServer next = new TestServer(new CallRelay(new Leaders(), peers::forClients))) {
      leader.messaging.rejectEverything(new Rejection.LeaderUnknown());
      leaders.add(next);

      client.enqueue(enqueue("a"));

      assertThat(next.messaging.enqueued).hasSize(1);
    }
  }

  /** Nobody listens at the address, so the call certainly never arrived. */
  @Test
  void shouldSendACallToTheNextLeaderIfTheFirstIsGone() {
    try (TestServer next = new TestServer(new CallRelay(new Leaders(), peers::forClients))) {
      leader.close();
      leaders.add(next);

      client.enqueue(enqueue("a"));

      assertThat(next.messaging.enqueued).hasSize(1);
    }
  }

  @Test
  void shouldNotKnowTheOutcomeOfACallWhoseLeaderIsLost() throws Exception {
    leader.messaging.onEnqueue = CompletableFuture::new;
    var answer = FilaServiceGrpc.newFutureStub(channel).enqueue(enqueue("a"));
    Eventually.until("the leader has the call", () -> leader.messaging.enqueued.size() == 1);

    leader.server.close();

    assertThat(Failure.of(answer).reason()).isEqualTo("OUTCOME_UNKNOWN");
  }

  @Test
  void shouldRelayAConsumer() throws Exception {
    Iterator<ConsumeResponse> stream =
        client.consume(ConsumeRequest.newBuilder().setQueue("orders").build());
    FakeSubscription subscription = Eventually.next(leader.messaging.subscriptions);
    subscription.deliver(Deliveries.delivery(1));

    String id = stream.next().getMessage().getId();

    assertThat(id).isEqualTo(Deliveries.id(1).toString());
    client.nack(NackRequest.newBuilder().setQueue("orders").setMessageId(id).build());
    assertThat(leader.messaging.settled.getLast().settlements().getFirst().message().lease())
        .as("the lease of this connection")
        .isEqualTo(Deliveries.lease(1));
    client.ack(AckRequest.newBuilder().setQueue("orders").setMessageId(id).build());

    channel.shutdownNow();
    Eventually.until("the leader notices", () -> subscription.timesDisconnected() == 1);
  }

  @Test
  void shouldRelayASubscription() throws Exception {
    Subscriber subscriber = new Subscriber(channel).read(10);
    subscriber.send(
        SubscribeRequest.newBuilder()
            .setOpen(SubscribeOpen.newBuilder().setQueue("orders"))
            .setCredit(5));
    FakeSubscription subscription = Eventually.next(leader.messaging.subscriptions);
    subscription.deliver(Deliveries.delivery(1));
    ByteString lease = Eventually.next(subscriber.responses).getDeliveries(0).getLeaseId();
    subscriber.send(
        SubscribeRequest.newBuilder()
            .setSettle(SettleRequest.newBuilder().setSequence(7).addAcks(lease)));
    assertThat(Eventually.next(subscription.settled).input().queue()).isEqualTo("orders");

    subscription.sink.end(new Rejection.LeaderAt("next:5555"));

    Eventually.until("the stream has ended", subscriber.failure::isDone);
    assertThat(subscriber.failure.join().reason()).isEqualTo("NOT_LEADER");
    assertThat(subscriber.failure.join().leader()).contains("next:5555");
  }

  @Test
  void shouldAnswerAProducerBeforeANodeShutsDown() throws Exception {
    CompletableFuture<Result<MessageId>> answer = new CompletableFuture<>();
    leader.messaging.onEnqueue = () -> answer;
    Publisher publisher = new Publisher(channel).read(10).send(1, "orders", "a");
    Eventually.next(leader.messaging.inputs);

    Thread drain = Thread.ofPlatform().start(() -> follower.server.drain(30_000, () -> {}));
    answer.complete(Result.accepted(FakeMessaging.FIRST_ID));

    assertThat(Eventually.next(publisher.responses).getResultsCount()).isEqualTo(1);
    Eventually.until("the stream has ended", publisher.failure::isDone);
    assertThat(publisher.failure.join().reason()).isEqualTo("DRAINING");
    drain.join();
  }

  /** The client has sent everything, and still waits for the answer. */
  @Test
  void shouldAnswerAProducerThatHasFinishedBeforeANodeShutsDown() throws Exception {
    CompletableFuture<Result<MessageId>> answer = new CompletableFuture<>();
    leader.messaging.onEnqueue = () -> answer;
    Publisher publisher = new Publisher(channel).read(10).send(1, "orders", "a");
    publisher.finish();
    Eventually.next(leader.messaging.inputs);

    Thread drain = Thread.ofPlatform().start(() -> follower.server.drain(30_000, () -> {}));
    answer.complete(Result.accepted(FakeMessaging.FIRST_ID));

    assertThat(Eventually.next(publisher.responses).getResultsCount()).isEqualTo(1);
    Eventually.until("the stream has ended", publisher.end::isDone);
    assertThat(publisher.end.join().isOk()).isTrue();
    drain.join();
  }

  @Test
  void shouldEndAnIdleProducerWithACertainOutcomeIfTheLeaderIsLost() throws Exception {
    Publisher publisher = new Publisher(channel).read(10).send(1, "orders", "a");
    Eventually.next(publisher.responses);

    peers.close(); // breaks the connection to the leader

    Eventually.until("the stream has ended", publisher.failure::isDone);
    assertThat(publisher.failure.join().reason()).isEqualTo("NOT_LEADER");
  }

  /** Otherwise, slow workers would use up the memory of both nodes. */
  @Test
  void shouldReadFromTheLeaderOnlyWhatTheClientReads() throws Exception {
    int messages = 100;
    try (PlayedEngine services = new PlayedEngine()) {
      Subscriber slow = subscribe();
      FakeSubscription slowSide = Eventually.next(leader.messaging.subscriptions);
      Subscriber fast = subscribe().read(messages);
      FakeSubscription fastSide = Eventually.next(leader.messaging.subscriptions);

      services.deliver(slowSide, messages, Bytes.wrap(new byte[64 << 10]));
      services.deliver(fastSide, messages, Bytes.wrap(new byte[64 << 10]));

      for (int i = 0; i < messages; i++) {
        Eventually.next(fast.responses);
      }
      // The connection of the client itself buffers 1 MiB, which is 16 messages.
      assertThat(slowSide.handedOverCount()).isLessThan(24);
      assertThat(slow.responses).isEmpty();
      slow.read(messages);
      for (int i = 0; i < messages; i++) {
        Eventually.next(slow.responses);
      }
    }
  }

  private Subscriber subscribe() {
    return new Subscriber(channel)
        .send(
            SubscribeRequest.newBuilder()
                .setOpen(SubscribeOpen.newBuilder().setQueue("orders"))
                .setCredit(1));
  }

  @Test
  void shouldLetTheLeaderCheckTheApiKey() {
    follower.access.callers.put("key", new FakeCaller("key"));
    leader.access.callers.put("another key", new FakeCaller("another key"));

    FilaServiceBlockingStub stub = client.withInterceptors(header("authorization", "Bearer key"));

    assertThat(Failure.of(() -> stub.enqueue(enqueue("a"))).code())
        .isEqualTo(Status.Code.UNAUTHENTICATED);
    assertThat(leader.messaging.enqueued).isEmpty();
  }

  /** The client sends all of them again on the next stream, in order. */
  @Test
  void shouldEndAPublishStreamWhenTheLeaderChanges() throws Exception {
    leader.messaging.onBatch =
        input -> {
          Objects.requireNonNull(input.stream()).breakOff();
          return CompletableFuture.completedFuture(
              Result.rejected(new Rejection.LeaderAt("next:5555")));
        };

    Publisher publisher = new Publisher(channel).read(10).send(1, "orders", "a");

    assertThat(Eventually.next(publisher.responses).getFailure().getReason())
        .isEqualTo("NOT_LEADER");
    Eventually.until("the stream has ended", publisher.failure::isDone);
    assertThat(publisher.failure.join().reason()).isEqualTo("NOT_LEADER");
  }

  @Test
  void shouldGiveUpAStreamIfAnotherNodeLeads() throws Exception {
    Subscriber subscriber = new Subscriber(channel).read(10);
    subscriber.send(
        SubscribeRequest.newBuilder().setOpen(SubscribeOpen.newBuilder().setQueue("orders")));
    FakeSubscription subscription = Eventually.next(leader.messaging.subscriptions);

    leaders.whenReplaced.forEach(Runnable::run);

    Eventually.until("the stream has ended", subscriber.failure::isDone);
    assertThat(subscriber.failure.join().reason()).isEqualTo("NOT_LEADER");
    Eventually.until("the leader notices", () -> subscription.timesClosed() == 1);
  }

  /** What has arrived meanwhile may be about leases that are over. */
  @Test
  void shouldEndDeliveriesAfterItsProcessWasSuspended() throws Exception {
    Subscriber subscriber = subscribe().read(10);
    FakeSubscription subscription = Eventually.next(leader.messaging.subscriptions);
    subscription.deliver(Deliveries.delivery(1));
    Eventually.next(subscriber.responses);

    follower.time.suspendMillis(2_000);
    subscription.deliver(Deliveries.delivery(2));

    Eventually.until("the stream has ended", subscriber.failure::isDone);
    assertThat(subscriber.failure.join().reason()).isEqualTo("NOT_LEADER");
    assertThat(subscriber.responses).isEmpty();
  }

  @Test
  void shouldNotShowANewApiKeyToAnotherNode() {
    FilaAdminGrpc.newBlockingStub(channel)
        .createApiKey(CreateApiKeyRequest.newBuilder().setName("billing").build());

    assertThat(follower.access.apiKeys.calls).hasSize(1);
    assertThat(leader.access.apiKeys.calls).isEmpty();
  }

  @Test
  void shouldOpenAStreamAsSoonAsThereIsALeader() throws Exception {
    leaders.elected = new CompletableFuture<>();
    Subscriber subscriber = new Subscriber(channel).read(10);
    subscriber.send(
        SubscribeRequest.newBuilder()
            .setOpen(SubscribeOpen.newBuilder().setQueue("orders"))
            .setCredit(5));
    Eventually.until("the stream waits", () -> leaders.waiting.get() == 1);

    leaders.nodes.clear(); // The called node leads.
    leaders.elected.complete(null);

    Eventually.next(follower.messaging.subscriptions).deliver(Deliveries.delivery(1));
    assertThat(Eventually.next(subscriber.responses).getDeliveriesCount()).isEqualTo(1);
  }

  /** Otherwise, anybody could pretend to be any caller. */
  @Test
  void shouldIgnoreTheNamesOfOtherCallersOnThePortForClients() {
    follower.access.callers.put("key", new FakeCaller("key"));
    leader.access.callers.put("key", new FakeCaller("key"));
    FilaServiceBlockingStub stranger =
        FilaServiceGrpc.newBlockingStub(leader.connect())
            .withInterceptors(header("vez-caller", "1/key"));

    assertThat(Failure.of(() -> stranger.enqueue(enqueue("a"))).code())
        .isEqualTo(Status.Code.UNAUTHENTICATED);
    assertThat(leader.messaging.enqueued).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "/", "99999999999999999999/key", "-1/x"})
  void shouldRejectCallsOfNodesThatNameNoCaller(String caller) {
    FilaServiceBlockingStub node =
        FilaServiceGrpc.newBlockingStub(peers.forClients(leader.nodeAddress()))
            .withInterceptors(header("vez-caller", caller));

    assertThat(Failure.of(() -> node.enqueue(enqueue("a"))).code())
        .isEqualTo(Status.Code.UNAUTHENTICATED);
    assertThat(leader.messaging.enqueued).isEmpty();
  }

  private static ClientInterceptor header(String name, String value) {
    Metadata headers = new Metadata();
    headers.put(Metadata.Key.of(name, Metadata.ASCII_STRING_MARSHALLER), value);
    return MetadataUtils.newAttachHeadersInterceptor(headers);
  }

  private static EnqueueRequest enqueue(String payload) {
    return EnqueueRequest.newBuilder()
        .setQueue("orders")
        .putHeaders("tenant", "acme")
        .setPayload(ByteString.copyFromUtf8(payload))
        .build();
  }

  @Test
  void shouldBindAPublishStreamToTheGroupOfItsFirstRequest() throws Exception {
    hasGroups = true;
    Publisher publisher =
        new Publisher(channel)
            .read(10)
            .send(1, "billing", "a")
            .send(2, "orders", "b")
            .send(3, "billing", "c");

    assertThat(Eventually.next(publisher.responses).hasFailure()).isFalse();
    assertThat(Eventually.next(publisher.responses).getFailure().getReason())
        .isEqualTo("WRONG_GROUP");
    assertThat(Eventually.next(publisher.responses).hasFailure()).isFalse();
    assertThat(leader.messaging.enqueued)
        .extracting(each -> each.queue())
        .containsExactly("billing", "billing");
  }

  @Test
  void shouldNotBindAPublishStreamToTheGroupOfAForbiddenQueue() throws Exception {
    hasGroups = true;
    Permissions onlyOrders =
        Permissions.of(false, List.of(new Grant(Grant.Kind.PRODUCE, "orders")));
    follower.access.anyone.permissions = onlyOrders;
    leader.access.anyone.permissions = onlyOrders;

    Publisher publisher =
        new Publisher(channel).read(10).send(1, "billing", "a").send(2, "orders", "b");

    assertThat(Eventually.next(publisher.responses).getSequence()).isEqualTo(1);
    assertThat(Eventually.next(publisher.responses).getFailure().getReason()).isEmpty();
  }

  @Test
  void shouldEndAPublishStreamWhoseReplicaHasStopped() {
    hasGroups = true;
    leader.messaging.rejectEverything(new Rejection.Draining());

    Publisher publisher = new Publisher(channel).read(10).send(1, "billing", "a");

    Eventually.until("the stream has ended", publisher.failure::isDone);
    assertThat(publisher.failure.join().reason()).isEqualTo("NOT_LEADER");
  }

  @Test
  void shouldRejectARelayedStreamUnlessThisNodeLeadsItsGroup() {
    hasGroups = true;
    Leaders stale = new Leaders();
    stale.add(follower);
    try (TestServer other = new TestServer(new CallRelay(stale, peers::forClients))) {
      Publisher publisher = new Publisher(other.connect()).read(10).send(1, "billing", "a");

      Eventually.until("the stream has ended", publisher.failure::isDone);
      assertThat(publisher.failure.join().reason()).isEqualTo("NOT_LEADER");
      assertThat(follower.messaging.enqueued).isEmpty();
    }
  }

  @Test
  void shouldEndStreamsThatHaveNoGroupYet() {
    hasGroups = true;
    Publisher idle = new Publisher(channel).read(10);
    Publisher finished = new Publisher(channel).read(10);

    finished.finish();
    Eventually.until("the stream has ended", finished.end::isDone);
    follower.server.drain(30_000, () -> {});

    assertThat(finished.end.join().isOk()).isTrue();
    Eventually.until("the stream has ended", idle.failure::isDone);
    assertThat(idle.failure.join().reason()).isEqualTo("DRAINING");
  }

  @Test
  void shouldRevealTheGroupOfAQueueOnlyToItsProducers() {
    hasGroups = true;
    var stub = VezServiceGrpc.newBlockingStub(channel);
    var request = FindGroupsRequest.newBuilder().addQueues("orders").addQueues("billing").build();
    assertThat(stub.findGroups(request).getGroupsList()).containsExactly("", "billing");

    follower.access.anyone.permissions = Permissions.NONE;

    assertThat(stub.findGroups(request).getGroupsList()).containsExactly("", "");
  }

  /** Tries one node after the other. Without any, this node is the leader. */
  private final class Leaders implements CallRouter {

    final Queue<Leader> nodes = new ConcurrentLinkedQueue<>();
    final Queue<Runnable> whenReplaced = new ConcurrentLinkedQueue<>();
    final AtomicInteger waiting = new AtomicInteger();
    volatile CompletableFuture<Void> elected = CompletableFuture.completedFuture(null);

    void add(TestServer node) {
      nodes.add(new Leader(GroupId.DEFAULT, nodes.size() + 1, node.nodeAddress()));
    }

    @Override
    public <T> CompletionStage<Result<T>> call(
        Route route,
        Function<GroupId, CompletionStage<Result<T>>> here,
        Function<Leader, CompletionStage<Result<T>>> there) {
      waiting.incrementAndGet();
      return elected.thenCompose(_ -> callNow(() -> here.apply(groupOf(route)), there));
    }

    private <T> CompletionStage<Result<T>> callNow(
        Supplier<CompletionStage<Result<T>>> here,
        Function<Leader, CompletionStage<Result<T>>> there) {
      Leader first = nodes.peek();
      return first == null
          ? here.get()
          : there
              .apply(first)
              .thenCompose(
                  result -> {
                    if (result instanceof Result.Rejected<T>(Rejection.NotLeader _)
                        && nodes.size() > 1) {
                      nodes.remove();
                      return callNow(here, there);
                    }
                    return CompletableFuture.completedFuture(result);
                  });
    }

    @Override
    public CompletionStage<Result<Destination>> find(Route route) {
      return call(
          route,
          group ->
              CompletableFuture.completedFuture(
                  Result.accepted(new Destination(group, Optional.empty()))),
          leader ->
              CompletableFuture.completedFuture(
                  Result.accepted(new Destination(leader.group(), Optional.of(leader)))));
    }

    @Override
    public boolean hasGroups() {
      return hasGroups;
    }

    @Override
    public GroupId groupOf(Route route) {
      return route.equals(Route.ofQueue(BILLING.name())) ? BILLING : GroupId.DEFAULT;
    }

    @Override
    public List<GroupId> groups() {
      return LOCAL.groups();
    }

    @Override
    public CompletionStage<Result<List<GroupId>>> currentGroups() {
      return LOCAL.currentGroups();
    }

    @Override
    public <T> CompletionStage<Result<T>> callHere(
        Route route, Function<GroupId, CompletionStage<Result<T>>> call) {
      return nodes.isEmpty()
          ? call.apply(groupOf(route))
          : Result.completed(new Rejection.LeaderUnknown());
    }

    @Override
    public Runnable whenReplaced(Leader leader, Runnable action) {
      whenReplaced.add(action);
      return () -> {};
    }
  }
}
