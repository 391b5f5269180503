package dev.vez.client;

import static dev.vez.client.StreamingBroker.CLOSED_PORT;
import static dev.vez.client.TestCalls.failureOf;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import com.google.protobuf.Any;
import com.google.rpc.ErrorInfo;
import com.google.rpc.RetryInfo;
import dev.vez.protos.vez.v1.CancelAllRequest;
import dev.vez.protos.vez.v1.CancelAllResponse;
import dev.vez.protos.vez.v1.DeclareRequest;
import dev.vez.protos.vez.v1.DeclareSchedulesRequest;
import dev.vez.protos.vez.v1.DeclareSchedulesResponse;
import dev.vez.protos.vez.v1.SettingsView;
import dev.vez.protos.vez.v1.StopJobRequest;
import dev.vez.protos.vez.v1.StopJobResponse;
import dev.vez.protos.vez.v1.VezAdminGrpc;
import dev.vez.protos.vez.v1.VezServiceGrpc;
import io.grpc.Server;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.inprocess.InProcessChannelBuilder;
import io.grpc.inprocess.InProcessServerBuilder;
import io.grpc.protobuf.StatusProto;
import io.grpc.stub.StreamObserver;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.UUID;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.LinkedBlockingQueue;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** The calls of the client, with a broker whose answers the tests control. */
@Timeout(60)
final class VezClientTest {

  private static final ClientOptions IMPATIENT =
      ClientOptions.DEFAULT
          .withConnectTimeout(Duration.ofMillis(300))
          .withTimeout(Duration.ofMillis(200))
          .withMaxMessageBytes(1024);

  /** The answers to the next calls. */
  private final Queue<StatusRuntimeException> failures = new ConcurrentLinkedQueue<>();

  private final List<DeclareRequest> declared = new CopyOnWriteArrayList<>();
  private final BlockingQueue<DeclareSchedulesRequest> schedules = new LinkedBlockingQueue<>();

  /** The answers to the next declarations of schedules. */
  private final Queue<String> renewals = new ConcurrentLinkedQueue<>();

  private final LoggedWarnings warnings = new LoggedWarnings();
  private final String name = UUID.randomUUID().toString();
  private final Server server;
  private final VezClient client = client(ClientOptions.DEFAULT);
  private volatile List<String> hidden = List.of();

  VezClientTest() throws IOException {
    server =
        InProcessServerBuilder.forName(name)
            .addService(new Admin())
            .addService(new Service())
            .build()
            .start();
  }

  @AfterEach
  void stop() {
    client.close();
    server.shutdownNow();
    warnings.close();
  }

  @Test
  void shouldEndAWaitingLookupWhenItIsClosed() throws InterruptedException {
    try (StreamingBroker silent = new StreamingBroker()) {
      VezClient closing = silent.client();
      var waiting =
          CompletableFuture.supplyAsync(
              () -> closing.lookup("q", "", "k", Duration.ofHours(1)), Thread::startVirtualThread);
      assertThat(silent.lookups.take().getWaitMs()).isPositive();

      closing.close();

      assertThat(waiting)
          .failsWithin(Duration.ofSeconds(10))
          .withThrowableThat()
          .withCauseInstanceOf(VezException.class);
    }
  }

  @Test
  void shouldRequireATenantByDefaultIfTenantsHaveLimits() {
    Settings limited = Settings.of().perTenant(Limits.of().concurrency(3));

    client.declareQueue("q", limited);
    client.declareQueue("q", limited.requireTenant(false));
    client.declareQueue("q", Settings.of().perTenant(Limits.of()));

    assertThat(declared)
        .extracting(request -> request.getSettings().getRequireTenant())
        .containsExactly(true, false, false);
  }

  @Test
  void shouldSendNoSettingsIfItOnlyCreatesAQueue() {
    client.declareQueue("q");
    client.declareQueue("q", Settings.of());
    client.declareQueue("q", Settings.of().sharedLimits());

    assertThat(declared)
        .extracting(DeclareRequest::hasSettings)
        .containsExactly(false, false, true);
  }

  @Test
  void shouldRenewItsDeclarationOfSchedulesAndLogEachStreakOnce() throws InterruptedException {
    client.heldSchedules().intervalMillis = 1;
    renewals.addAll(
        List.of("newer", "newer", "down", "down", "newer", "ok", "down", "newer", "ok"));
    Message hourly =
        Message.of("q", "x").uniqueKey("k").catchUp(Duration.ofDays(1)).every(Duration.ofHours(1));

    client.declareSchedules("q", List.of(hourly));

    for (int i = 0; i < 9; i++) {
      assertThat(schedules.take().getSchedules(0).getRepeat().getCatchUpMs()).isEqualTo(86_400_000);
    }
    assertThat(warnings.containing("Queue q:"))
        .map(line -> line.contains("cannot renew"))
        .containsExactly(false, true, true, false);
  }

  @Test
  void shouldHoldNoSchedulesAfterForcingThemOrClosing() throws InterruptedException {
    client.declareSchedules("q", List.of());
    client.forceSchedules("q", List.of());
    for (Thread each : renewers()) {
      each.join();
    }

    client.declareSchedules("q", List.of());
    Thread second = renewers().getFirst();
    client.close();

    second.join();
    assertThat(second.isDaemon()).isTrue();
    assertThat(schedules)
        .map(DeclareSchedulesRequest::getForce)
        .containsExactly(false, true, false);
  }

  private static List<Thread> renewers() {
    return Thread.getAllStackTraces().keySet().stream()
        .filter(each -> each.getName().equals("vez-schedules"))
        .toList();
  }

  /** Fails if the protocol gets a setting that the client lacks. */
  @Test
  void shouldDeclareEverySetting() {
    Duration second = Duration.ofSeconds(1);
    var all =
        Settings.of()
            .perTenant(Limits.of().concurrency(1).rate(1).burst(1).backlog(1))
            .sharedLimits("api")
            .timeout(second)
            .visibilityTimeout(second)
            .maxAttempts(1)
            .retryDelays(second)
            .delay(second)
            .ttl(second)
            .fairBy(Settings.FairBy.TIME)
            .keepOrder(true)
            .idempotencyScope(Settings.IdempotencyScope.QUEUE)
            .maxPerConsumer(1)
            .perLane(LaneLimits.of().concurrency(1).rate(1))
            .deadLetterQueue("dead")
            .idempotencyWindow(Duration.ofSeconds(1))
            .tags(Map.of("a", "b"))
            .attributes(Map.of("a", "b"))
            .onEnqueue("")
            .onFailure("")
            .paused(true)
            .concurrency(1)
            .rate(1)
            .burst(1)
            .backlog(1)
            .weight(1)
            .encode();

    assertThat(all.getAllFields()).containsOnlyKeys(all.getDescriptorForType().getFields());
    assertThat(all.getPerTenant().getAllFields())
        .containsOnlyKeys(all.getPerTenant().getDescriptorForType().getFields());
    assertThat(List.of(all.getFairBy(), all.getIdempotencyScope()))
        .containsExactly("time", "queue");
  }

  @Test
  void shouldWarnOfDeclarationsThatAnOverrideHides() {
    client.declareLimit("api", Settings.of().rate(5));
    hidden = List.of("concurrency");

    client.declareTenant("q", "acme", Settings.of().concurrency(5));

    assertThat(warnings.containing("overridden"))
        .singleElement()
        .asString()
        .contains("tenant acme", "concurrency");
  }

  @Test
  void shouldRepeatADeclarationWhileTheBrokerIsUnavailable() {
    failures.add(StreamingBroker.status(Status.Code.UNAVAILABLE, "NOT_LEADER"));
    failures.add(StreamingBroker.status(Status.Code.UNAVAILABLE, "OUTCOME_UNKNOWN"));
    failures.add(Status.UNAVAILABLE.asRuntimeException());

    client.declareQueue("q");

    assertThat(declared).hasSize(4);
  }

  @Test
  void shouldNotStopAJobTwice() {
    failures.add(StreamingBroker.status(Status.Code.UNAVAILABLE, "NOT_LEADER"));
    failures.add(StreamingBroker.status(Status.Code.UNAVAILABLE, "OUTCOME_UNKNOWN"));

    assertThatThrownBy(() -> client.admin().stopJob(StopJobRequest.getDefaultInstance()))
        .isInstanceOfSatisfying(
            VezException.class, e -> assertThat(e.reason()).isEqualTo("OUTCOME_UNKNOWN"));
  }

  /** The pauses add up to more than the timeout. */
  @Test
  void shouldWaitForAnotherPurgeBeyondItsTimeout() {
    for (int i = 0; i < 5; i++) {
      failures.add(StreamingBroker.status(Status.Code.FAILED_PRECONDITION, "ALREADY_RUNNING"));
    }
    try (VezClient impatient = client(IMPATIENT)) {
      assertThat(impatient.cancelAll("q", "acme")).isEqualTo(7);
    }
  }

  @Test
  void shouldTellCodeTextReasonAndRetryOfAFailure() {
    failures.add(
        StatusProto.toStatusRuntimeException(
            com.google.rpc.Status.newBuilder()
                .setCode(Status.Code.RESOURCE_EXHAUSTED.value())
                .setMessage("too many queues")
                .addDetails(Any.pack(ErrorInfo.newBuilder().setReason("LIMIT_REACHED").build()))
                .addDetails(
                    Any.pack(
                        RetryInfo.newBuilder()
                            .setRetryDelay(
                                com.google.protobuf.Duration.newBuilder().setNanos(250_000_000))
                            .build()))
                .build()));

    VezException failure = catchThrowableOfType(VezException.class, () -> client.declareQueue("q"));

    assertThat(failure).hasMessage("too many queues");
    assertThat(failure.code()).isEqualTo(VezException.Code.RESOURCE_EXHAUSTED);
    assertThat(failure.reason()).isEqualTo("LIMIT_REACHED");
    assertThat(failure.retryAfter()).contains(Duration.ofMillis(250));
    assertThat(failure.isUnreachable()).isFalse();
  }

  @Test
  void shouldTellAFailureWithoutDetails() {
    failures.add(Status.NOT_FOUND.withDescription("no such queue").asRuntimeException());

    VezException failure = catchThrowableOfType(VezException.class, () -> client.declareQueue("q"));

    assertThat(failure).hasMessage("no such queue");
    assertThat(failure.code()).isEqualTo(VezException.Code.NOT_FOUND);
    assertThat(failure.reason()).isEmpty();
    assertThat(failure.retryAfter()).isEmpty();
  }

  @Test
  void shouldGiveUpACallThatTakesTooLong() {
    try (VezClient impatient = client(IMPATIENT)) {
      assertThat(
              catchThrowableOfType(VezException.class, () -> impatient.declareQueue("silent"))
                  .code())
          .isEqualTo(VezException.Code.DEADLINE_EXCEEDED);
    }
  }

  @Test
  void shouldSayThatNoBrokerAnswersWhereNothingListens() {
    try (VezClient lonely = VezClient.of(new BrokerAddress("127.0.0.1", CLOSED_PORT))) {
      VezException failure = failureOf(lonely.connect());

      assertThat(failure.isUnreachable()).isTrue();
      assertThat(failure).hasMessageContaining("127.0.0.1:" + CLOSED_PORT);
    }
  }

  @Test
  void shouldSayThatNoBrokerAnswersWhereAListenerStaysSilent() throws IOException {
    try (ServerSocket silent = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
        VezClient lonely =
            VezClient.of(new BrokerAddress("127.0.0.1", silent.getLocalPort()), IMPATIENT)) {
      assertThat(failureOf(lonely.connect()).isUnreachable()).isTrue();
    }
  }

  private VezClient client(ClientOptions options) {
    return new VezClient(InProcessChannelBuilder.forName(name).build(), options);
  }

  private <T> void answer(StreamObserver<T> observer, T response) {
    StatusRuntimeException failure = failures.poll();
    if (failure == null) {
      observer.onNext(response);
      observer.onCompleted();
    } else {
      observer.onError(failure);
    }
  }

  private final class Admin extends VezAdminGrpc.VezAdminImplBase {
    @Override
    public void stopJob(StopJobRequest request, StreamObserver<StopJobResponse> observer) {
      answer(observer, StopJobResponse.getDefaultInstance());
    }

    @Override
    public void declareSchedules(
        DeclareSchedulesRequest request, StreamObserver<DeclareSchedulesResponse> observer) {
      String next = renewals.poll();
      schedules.add(request);
      if ("down".equals(next)) {
        observer.onError(Status.UNAVAILABLE.asRuntimeException());
      } else {
        boolean isSuperseded = "newer".equals(next);
        answer(observer, DeclareSchedulesResponse.newBuilder().setSuperseded(isSuperseded).build());
      }
    }

    @Override
    public void declare(DeclareRequest request, StreamObserver<SettingsView> observer) {
      declared.add(request);
      if (!request.getTarget().getQueue().equals("silent")) {
        answer(observer, SettingsView.newBuilder().addAllHidden(hidden).build());
      }
    }
  }

  private final class Service extends VezServiceGrpc.VezServiceImplBase {
    @Override
    public void cancelAll(CancelAllRequest request, StreamObserver<CancelAllResponse> observer) {
      answer(observer, CancelAllResponse.newBuilder().setCancelled(7).build());
    }
  }
}
