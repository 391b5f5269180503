package dev.vez.client.internal.worker;

import com.google.protobuf.ByteString;
import dev.vez.client.internal.connection.CallException;
import dev.vez.client.internal.connection.Failures;
import dev.vez.client.internal.connection.ResponseHeaders;
import dev.vez.client.internal.worker.Delivery.Settling;
import dev.vez.protos.vez.v1.Failure;
import dev.vez.protos.vez.v1.SettleFailure;
import dev.vez.protos.vez.v1.SettleRequest;
import dev.vez.protos.vez.v1.SettleResponse;
import dev.vez.protos.vez.v1.SettleStatus;
import dev.vez.protos.vez.v1.SubscribeOpen;
import dev.vez.protos.vez.v1.SubscribeRequest;
import dev.vez.protos.vez.v1.SubscribeResponse;
import dev.vez.protos.vez.v1.VezServiceGrpc;
import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.Status;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Iterator;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** One gRPC call of a subscriber. Guarded by its lock. */
final class SubscribeStream extends ClientCall.Listener<SubscribeResponse> {

  /** The subscriber of a stream. Except for {@link #locked}, its methods require its lock. */
  interface Listener {

    /** Runs a task with the lock. */
    void locked(Runnable task);

    /** Notes that the broker has accepted the subscription, and its limit for a request. */
    void opened(int bytesMax);

    /** Notes that everything that was sent has been written to the connection. */
    void written();

    void receive(dev.vez.protos.vez.v1.Delivery delivery, long now);

    /** Notes how long the broker took to answer settlements. */
    void answered(long nanos);

    /**
     * Notes that the broker has applied a settlement.
     *
     * @param sentMillis when it was sent, by the wall clock
     */
    void settled(Settling settling, long sentMillis);

    /** Stops the jobs with these leases, and releases those that have not started. */
    void stopped(Set<ByteString> leases);

    /** Notes that an extension or an ack was applied, but the job was cancelled. */
    void cancelled(Settling settling, long sentMillis);

    /**
     * Notes that a settlement has named a lease that has ended.
     *
     * @param isRedelivered whether the message has another lease
     */
    void refused(Settling settling, boolean isRedelivered, long sentNanos);

    /**
     * Retries a failed settlement if that can help. A retry is harmless even if the first attempt
     * succeeded, because it names the lease.
     */
    void failed(Settling settling, CallException failure);

    void ended(SubscribeStream over, Status status, Metadata trailers);
  }

  /** Settlements sent in one request. */
  private record Sent(List<Settling> settlings, long atNanos, long atMillis) {}

  private final Listener subscriber;
  private final ClientCall<SubscribeRequest, SubscribeResponse> call;

  /** Settlements in the order in which the broker answers them. */
  private final ArrayDeque<Sent> unanswered = new ArrayDeque<>();

  private long credit;
  private boolean isOpen;
  private boolean isHalfClosed;

  SubscribeStream(Listener subscriber, ManagedChannel channel) {
    this.subscriber = subscriber;
    this.call =
        channel.newCall(
            VezServiceGrpc.getSubscribeMethod(),
            // Ready means that everything has been written to the connection.
            CallOptions.DEFAULT.withOnReadyThreshold(1));
  }

  /**
   * Opens the stream. If this fails at once, the subscriber is notified before the method returns.
   */
  void open(SubscribeOpen.Builder open) {
    call.start(this, new Metadata());
    call.request(2);
    send(SubscribeRequest.newBuilder().setOpen(open));
  }

  /** Number of messages that the broker may still send. */
  long credit() {
    return credit;
  }

  /** Whether everything that was sent has been written to the connection. */
  boolean isWritten() {
    return call.isReady();
  }

  /**
   * Sends a request.
   *
   * @param settlings settlements. If the stream is half-closed, they only become {@link
   *     #unanswered}.
   * @param moreCredit number of messages that the broker may send in addition
   * @param started message that a handler has started; null to report none
   */
  void send(List<Settling> settlings, long moreCredit, @Nullable Delivery started) {
    long nowMillis = System.currentTimeMillis();
    SubscribeRequest.Builder request =
        SubscribeRequest.newBuilder().setCredit(moreCredit).setClientTimeMs(nowMillis);
    if (!settlings.isEmpty()) {
      List<Settling> ordered = new ArrayList<>(settlings);
      ordered.sort(Comparator.comparing(Settling::kind));
      unanswered.add(new Sent(ordered, System.nanoTime(), nowMillis));
      SettleRequest.Builder settle = SettleRequest.newBuilder();
      ordered.forEach(each -> each.addTo(settle));
      request.setSettle(settle);
    }
    if (started != null) {
      request.setStarted(started.lease());
    }
    if (!isHalfClosed) {
      credit += moreCredit;
      send(request);
    }
  }

  private void send(SubscribeRequest.Builder request) {
    try {
      call.sendMessage(request.build());
    } catch (IllegalStateException cancelled) {
      // The call is cancelled. onClose handles the rest.
    }
  }

  void halfClose() {
    if (!isHalfClosed) {
      isHalfClosed = true;
      try {
        call.halfClose();
      } catch (IllegalStateException cancelled) {
        // The call has already ended.
      }
    }
  }

  void cancel() {
    call.cancel("closed by the consumer", null);
  }

  boolean isHalfClosed() {
    return isHalfClosed;
  }

  /** Whether the broker has yet to open the subscription, or to answer a settlement. */
  boolean awaitsAnswer() {
    return !isOpen || !unanswered.isEmpty();
  }

  /** Returns the settlements that the broker has not answered. */
  List<Settling> unanswered() {
    return unanswered.stream().flatMap(sent -> sent.settlings().stream()).toList();
  }

  /** The broker sends its headers once the subscription is open. */
  @Override
  public void onHeaders(Metadata headers) {
    subscriber.locked(
        () -> {
          isOpen = true;
          subscriber.opened(ResponseHeaders.messageBytesMax(headers));
        });
  }

  @Override
  public void onReady() {
    subscriber.locked(subscriber::written);
  }

  @Override
  public void onMessage(SubscribeResponse response) {
    subscriber.locked(() -> read(response));
    call.request(1);
  }

  /** Returns how a response breaks the protocol, or null. */
  private @Nullable String violation(SubscribeResponse response) {
    Iterator<Sent> sent = unanswered.iterator();
    for (SettleResponse settled : response.getSettledList()) {
      if (!sent.hasNext() || !fits(settled, sent.next())) {
        return "results that do not match the settlements";
      }
    }
    if (response.getDeliveriesCount() > credit) {
      return "more deliveries than requested";
    }
    for (var delivery : response.getDeliveriesList()) {
      if (delivery.getLeaseId().isEmpty() || delivery.getMessage().getId().isEmpty()) {
        return "an incomplete delivery";
      }
    }
    return null;
  }

  private static boolean fits(SettleResponse settled, Sent sent) {
    List<SettleStatus> results = settled.getResultsList();
    return settled.hasFailure()
        || (results.size() >= sent.settlings().size()
            && !results.contains(SettleStatus.SETTLE_STATUS_UNSPECIFIED)
            && !results.contains(SettleStatus.UNRECOGNIZED));
  }

  private void read(SubscribeResponse response) {
    String violation = violation(response);
    if (violation != null) {
      throw Failures.invalidResponse(violation);
    }
    long now = System.nanoTime();
    credit -= response.getDeliveriesCount();
    response.getDeliveriesList().forEach(delivery -> subscriber.receive(delivery, now));
    if (response.getStoppedCount() > 0) {
      subscriber.stopped(Set.copyOf(response.getStoppedList()));
    }
    for (SettleResponse settled : response.getSettledList()) {
      Sent sent = unanswered.remove();
      subscriber.answered(now - sent.atNanos());
      for (int i = 0; i < sent.settlings().size(); i++) {
        Settling settling = sent.settlings().get(i);
        switch (settled.hasFailure() ? SettleStatus.SETTLE_STATUS_FAILED : settled.getResults(i)) {
          case SETTLE_STATUS_SETTLED -> subscriber.settled(settling, sent.atMillis());
          case SETTLE_STATUS_CANCELLED -> subscriber.cancelled(settling, sent.atMillis());
          case SETTLE_STATUS_LEASE_LOST -> subscriber.refused(settling, true, sent.atNanos());
          case SETTLE_STATUS_NOT_FOUND -> subscriber.refused(settling, false, sent.atNanos());
          case SETTLE_STATUS_UNSPECIFIED, SETTLE_STATUS_FAILED, UNRECOGNIZED ->
              subscriber.failed(settling, Failures.of(failure(settled, i)));
        }
      }
    }
  }

  private static Failure failure(SettleResponse response, int at) {
    for (SettleFailure failure : response.getFailuresList()) {
      if (failure.getIndex() == at) {
        return failure.getFailure();
      }
    }
    return response.getFailure();
  }

  @Override
  public void onClose(Status status, Metadata trailers) {
    subscriber.locked(() -> subscriber.ended(this, status, trailers));
  }
}
