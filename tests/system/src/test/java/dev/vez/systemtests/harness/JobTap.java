package dev.vez.systemtests.harness;

import com.google.protobuf.ByteString;
import dev.vez.adapters.grpc.codec.LeaseToken;
import dev.vez.client.Counts;
import dev.vez.domain.id.LeaseId;
import dev.vez.protos.vez.v1.BatchCounts;
import dev.vez.protos.vez.v1.Delivery;
import dev.vez.protos.vez.v1.SettleRequest;
import dev.vez.protos.vez.v1.SettleResponse;
import dev.vez.protos.vez.v1.SettleStatus;
import dev.vez.protos.vez.v1.SubscribeRequest;
import dev.vez.protos.vez.v1.SubscribeResponse;
import dev.vez.systemtests.harness.JobEvent.Action;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptor;
import io.grpc.ForwardingClientCall.SimpleForwardingClientCall;
import io.grpc.ForwardingClientCallListener.SimpleForwardingClientCallListener;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Records the deliveries and settlements of Java clients, which their API does not expose.
 *
 * <p>It also discards some responses to producers and breaks their calls. The client must then
 * repeat a request that the broker has applied, which crashes alone rarely cause.
 */
final class JobTap implements ClientInterceptor {

  /** The header with {@link JobEvent.Delivered#parentRun}. */
  static final String PARENT_HEADER = "parent-run";

  private static final int DISCARD_EVERY = 47;

  private static final long INDEXES_PER_QUEUE = 1_000_000_000;

  private final History history;
  private final CopyOnWriteArrayList<String> queues = new CopyOnWriteArrayList<>();
  private final AtomicLong requests = new AtomicLong();
  private final AtomicLong responses = new AtomicLong();

  JobTap(History history) {
    this.history = history;
  }

  @Override
  public <Q, R> ClientCall<Q, R> interceptCall(
      MethodDescriptor<Q, R> method, CallOptions options, Channel next) {
    return new TappedCall<>(next.newCall(method, options));
  }

  private final class TappedCall<Q, R> extends SimpleForwardingClientCall<Q, R> {

    /** For each unused credit, when it was granted. */
    private final Queue<Long> credits = new ArrayDeque<>();

    /** The numbers of unanswered settlements, in the order of their results. */
    private final Queue<List<Long>> unanswered = new ArrayDeque<>();

    /** The number of the queue that the call subscribes to. */
    private int queue;

    TappedCall(ClientCall<Q, R> call) {
      super(call);
    }

    @Override
    public void sendMessage(Q message) {
      if (message instanceof SubscribeRequest request) {
        record(request);
      }
      super.sendMessage(message);
    }

    @Override
    public void start(Listener<R> listener, Metadata headers) {
      super.start(
          new SimpleForwardingClientCallListener<>(listener) {
            private boolean isBroken;

            @Override
            public void onMessage(R message) {
              if (message instanceof SubscribeResponse response) {
                record(response);
              } else if (responses.incrementAndGet() % DISCARD_EVERY == 0) {
                isBroken = true;
                cancel("response discarded", null);
              }
              if (!isBroken) {
                super.onMessage(message);
              }
            }

            @Override
            public void onClose(Status status, Metadata trailers) {
              super.onClose(
                  isBroken ? Status.UNAVAILABLE.withDescription("response discarded") : status,
                  isBroken ? new Metadata() : trailers);
            }
          },
          headers);
    }

    private synchronized void record(SubscribeRequest request) {
      String name = request.getOpen().getQueue();
      if (!name.isEmpty()) {
        queues.addIfAbsent(name);
        queue = queues.indexOf(name);
      }
      long now = System.nanoTime();
      for (long i = 0; i < request.getCredit(); i++) {
        credits.add(now);
      }
      if (!request.hasSettle()) {
        return;
      }
      SettleRequest settle = request.getSettle();
      List<Long> sent = new ArrayList<>();
      settle.getAcksList().forEach(each -> sent.add(requested(queue, Action.ACK, each, 0)));
      settle
          .getNacksList()
          .forEach(each -> sent.add(requested(queue, Action.RETURN, each.getLeaseId(), 0)));
      settle
          .getExtendsList()
          .forEach(
              each ->
                  sent.add(
                      requested(queue, Action.EXTEND, each.getLeaseId(), each.getDurationMs())));
      settle
          .getDoneList()
          .forEach(each -> sent.add(requested(queue, Action.ACK, each.getLeaseId(), 0)));
      settle.getReleasesList().forEach(each -> sent.add(requested(queue, Action.RETURN, each, 0)));
      unanswered.add(sent);
    }

    private synchronized void record(SubscribeResponse response) {
      for (Delivery delivery : response.getDeliveriesList()) {
        Long creditAt = credits.poll();
        history.add(
            creditAt == null
                ? new JobEvent.Failed("delivery without credit: " + delivery.getMessage().getId())
                : delivered(queue, delivery, creditAt));
      }
      for (SettleResponse settled : response.getSettledList()) {
        List<Long> sent = unanswered.remove();
        for (int i = 0; i < settled.getResultsCount(); i++) {
          if (settled.getResults(i) == SettleStatus.SETTLE_STATUS_SETTLED) {
            history.add(new JobEvent.Confirmed(sent.get(i)));
          }
        }
      }
    }
  }

  private long requested(int queue, Action action, ByteString lease, long millis) {
    long request = requests.incrementAndGet();
    history.add(new JobEvent.Requested(request, action, leaseOf(queue, lease), millis));
    return request;
  }

  private static JobEvent delivered(int queue, Delivery delivery, long creditAt) {
    BatchCounts counts = delivery.getCounts();
    return new JobEvent.Delivered(
        Task.parse(delivery.getMessage().getPayload().toStringUtf8()),
        delivery.getMessage().getId(),
        leaseOf(queue, delivery.getLeaseId()),
        creditAt,
        Long.parseLong(delivery.getMessage().getHeadersOrDefault(PARENT_HEADER, "0")),
        delivery.hasCounts()
            ? new Counts(
                counts.getUnfinished(),
                counts.getSucceeded(),
                counts.getFailed(),
                counts.getDropped(),
                counts.getAllSucceeded())
            : null);
  }

  /**
   * Lease IDs are log positions, so they tell which of two leases began first. Queues in different
   * Raft groups have different logs, so each queue gets its own range.
   */
  private static LeaseId leaseOf(int queue, ByteString token) {
    LeaseId lease = Objects.requireNonNull(LeaseToken.parse(token)).lease();
    return new LeaseId(queue * INDEXES_PER_QUEUE + lease.index(), lease.ordinal());
  }
}
