package dev.vez.systemtests.clients;

import com.google.protobuf.ByteString;
import com.google.protobuf.Timestamp;
import dev.vez.ports.runtime.Conditions;
import dev.vez.protos.vez.v1.Delivery;
import dev.vez.protos.vez.v1.Done;
import dev.vez.protos.vez.v1.Extend;
import dev.vez.protos.vez.v1.Message;
import dev.vez.protos.vez.v1.SettleRequest;
import dev.vez.protos.vez.v1.SettleResponse;
import dev.vez.protos.vez.v1.SettleStatus;
import dev.vez.protos.vez.v1.SubscribeRequest;
import dev.vez.protos.vez.v1.SubscribeResponse;
import dev.vez.protos.vez.v1.VezServiceGrpc;
import io.grpc.Server;
import io.grpc.netty.shaded.io.grpc.netty.NettyServerBuilder;
import io.grpc.stub.StreamObserver;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Serves one subscription with leases that the test chooses. The ID of a message, its payload and
 * its lease ID are the same text.
 */
final class ScriptedBroker extends VezServiceGrpc.VezServiceImplBase implements AutoCloseable {

  private final Server server;
  private final List<SettleRequest> settlements = new CopyOnWriteArrayList<>();

  // Guarded by this object.
  private final List<SettleRequest> unanswered = new ArrayList<>();
  private @Nullable SettleStatus extensionStatus = SettleStatus.SETTLE_STATUS_SETTLED;
  private @Nullable StreamObserver<SubscribeResponse> subscriber;
  private long credit;
  private long clientTimeMillis;

  ScriptedBroker() throws IOException {
    server =
        NettyServerBuilder.forAddress(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0))
            .addService(this)
            .build()
            .start();
  }

  int port() {
    return server.getPort();
  }

  /** Waits for credit, and returns the {@code client_time_ms} of the latest request. */
  long awaitCredit() {
    Conditions.await("credit", this::hasCredit);
    synchronized (this) {
      return clientTimeMillis;
    }
  }

  private synchronized boolean hasCredit() {
    return credit > 0;
  }

  /** Delivers a message as soon as there is credit. */
  void deliver(String id, long leaseMillis, long visibilityMillis, long clientDeadlineMillis) {
    var _ = awaitCredit();
    ByteString bytes = ByteString.copyFromUtf8(id);
    Delivery.Builder delivery =
        Delivery.newBuilder()
            .setLeaseId(bytes)
            .setLeaseMs(leaseMillis)
            .setVisibilityTimeoutMs(visibilityMillis)
            .setClientDeadlineMs(clientDeadlineMillis)
            .setMessage(
                Message.newBuilder()
                    .setId(id)
                    .setPayload(bytes)
                    .setMetadata(Message.getDefaultInstance().getMetadata())
                    .setTimestamps(
                        Message.getDefaultInstance().getTimestamps().toBuilder()
                            .setPublishedAt(Timestamp.getDefaultInstance())));
    synchronized (this) {
      credit--;
      send(SubscribeResponse.newBuilder().addDeliveries(delivery));
    }
  }

  /** Answers extensions with this status from now on. With null, all answers are held back. */
  synchronized void answerExtensions(@Nullable SettleStatus status) {
    extensionStatus = status;
    answer();
  }

  /** Returns the durations of a lease's extensions so far, in milliseconds. */
  List<Long> extensions(String id) {
    return settlements.stream()
        .flatMap(each -> each.getExtendsList().stream())
        .filter(each -> each.getLeaseId().toStringUtf8().equals(id))
        .map(Extend::getDurationMs)
        .toList();
  }

  boolean isAcked(String id) {
    return settlements.stream()
        .flatMap(
            each ->
                Stream.concat(
                    each.getAcksList().stream(), each.getDoneList().stream().map(Done::getLeaseId)))
        .anyMatch(ByteString.copyFromUtf8(id)::equals);
  }

  boolean isReleased(String id) {
    return settlements.stream()
        .anyMatch(each -> each.getReleasesList().contains(ByteString.copyFromUtf8(id)));
  }

  @Override
  public synchronized StreamObserver<SubscribeRequest> subscribe(
      StreamObserver<SubscribeResponse> responses) {
    subscriber = responses;
    return new StreamObserver<>() {
      @Override
      public void onNext(SubscribeRequest request) {
        receive(request);
      }

      @Override
      public void onError(Throwable failure) {}

      @Override
      public void onCompleted() {}
    };
  }

  private synchronized void receive(SubscribeRequest request) {
    credit += request.getCredit();
    clientTimeMillis = request.getClientTimeMs();
    if (request.hasSettle()) {
      settlements.add(request.getSettle());
      unanswered.add(request.getSettle());
      answer();
    }
  }

  private synchronized void answer() {
    while (extensionStatus != null && !unanswered.isEmpty()) {
      SettleRequest request = unanswered.removeFirst();
      SettleStatus settled = SettleStatus.SETTLE_STATUS_SETTLED;
      SettleResponse.Builder response =
          SettleResponse.newBuilder()
              .addAllResults(
                  Collections.nCopies(request.getAcksCount() + request.getNacksCount(), settled))
              .addAllResults(Collections.nCopies(request.getExtendsCount(), extensionStatus))
              .addAllResults(
                  Collections.nCopies(
                      request.getDoneCount() + request.getReleasesCount(), settled));
      send(SubscribeResponse.newBuilder().addSettled(response));
    }
  }

  private synchronized void send(SubscribeResponse.Builder response) {
    Objects.requireNonNull(subscriber).onNext(response.build());
  }

  @Override
  public void close() {
    server.shutdownNow();
  }
}
