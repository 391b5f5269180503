package dev.vez.client.internal.connection;

import io.grpc.ClientStreamTracer;
import io.grpc.ConnectivityState;
import io.grpc.ConnectivityStateInfo;
import io.grpc.EquivalentAddressGroup;
import io.grpc.LoadBalancer;
import io.grpc.LoadBalancerProvider;
import io.grpc.Metadata;
import io.grpc.Status;
import io.grpc.SynchronizationContext.ScheduledHandle;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * The load-balancing policy of the client: all calls go to one node, the first that answers. When
 * that connection ends, or the node rejects a call because it shuts down or finds no leader, the
 * next call chooses a node again.
 *
 * <p>The nodes are tried in random order, each a moment after the one before (RFC 8305, "Happy
 * Eyeballs"). gRPC's {@code pick_first} would wait for a node that hangs. With {@code round_robin},
 * every client would need a connection to every node, and its calls could overtake each other.
 *
 * <p>gRPC runs everything here in the synchronization context of the channel.
 */
final class HappyEyeballsLoadBalancer extends LoadBalancer {

  /** After this time without an answer, the next node is tried as well. */
  private static final long ATTEMPT_DELAY_MILLIS = 250;

  /** How long the last node may take to answer. */
  private static final long CONNECT_TIMEOUT_MILLIS = 10_000;

  /**
   * How long calls fail at once after no node could be reached, so that a loop of calls does not
   * cause a loop of connection attempts.
   */
  private static final long FAIL_FAST_MILLIS = 200;

  private final Helper helper;
  private List<EquivalentAddressGroup> nodes = List.of();
  private final Queue<EquivalentAddressGroup> untried = new ArrayDeque<>();

  /** The attempts that are running, or the connection in use. */
  private final List<Subchannel> connections = new ArrayList<>();

  /** The node that was used last. It is tried after the others. */
  private @Nullable EquivalentAddressGroup last;

  private ConnectivityState state = ConnectivityState.CONNECTING;
  private @Nullable ScheduledHandle timer;

  private HappyEyeballsLoadBalancer(Helper helper) {
    this.helper = helper;
  }

  @Override
  public Status acceptResolvedAddresses(ResolvedAddresses resolved) {
    nodes = resolved.getAddresses();
    if (isWaitingForAddresses()) {
      connect();
    }
    return Status.OK;
  }

  @Override
  public void handleNameResolutionError(Status failure) {
    if (isWaitingForAddresses()) {
      fail(failure);
    }
  }

  private boolean isWaitingForAddresses() {
    return state == ConnectivityState.CONNECTING && connections.isEmpty();
  }

  @Override
  public void requestConnection() {
    if (state == ConnectivityState.IDLE) {
      connect();
    }
  }

  @Override
  public void shutdown() {
    disconnect();
  }

  private void connect() {
    update(ConnectivityState.CONNECTING, PickResult.withNoResult());
    if (nodes.isEmpty()) {
      helper.refreshNameResolution();
      return;
    }
    List<EquivalentAddressGroup> order = new ArrayList<>(nodes);
    Collections.shuffle(order); // So that clients with the same addresses use all nodes.
    if (last != null && order.remove(last)) {
      order.add(last);
    }
    untried.addAll(order);
    tryNext();
  }

  private void tryNext() {
    if (untried.isEmpty()) {
      fail(Status.UNAVAILABLE.withDescription("no node is responding"));
      return;
    }
    Subchannel connection =
        helper.createSubchannel(
            CreateSubchannelArgs.newBuilder().setAddresses(untried.remove()).build());
    connections.add(connection);
    connection.start(change -> onStateChange(connection, change));
    connection.requestConnection();
    schedule(this::tryNext, untried.isEmpty() ? CONNECT_TIMEOUT_MILLIS : ATTEMPT_DELAY_MILLIS);
  }

  private void onStateChange(Subchannel connection, ConnectivityStateInfo change) {
    if (!connections.contains(connection)) {
      return;
    }
    switch (change.getState()) {
      case READY -> {
        connections.remove(connection);
        disconnect();
        connections.add(connection);
        last = connection.getAddresses();
        update(
            ConnectivityState.READY,
            PickResult.withSubchannel(connection, new FailoverTracer(connection)));
      }
      case IDLE -> leave(connection); // The connection has ended.
      case TRANSIENT_FAILURE -> {
        connections.remove(connection);
        connection.shutdown();
        if (!untried.isEmpty()) {
          tryNext();
        } else if (connections.isEmpty()) {
          fail(change.getStatus());
        }
      }
      case CONNECTING, SHUTDOWN -> {}
    }
  }

  private void leave(Subchannel connection) {
    if (connections.contains(connection)) {
      disconnect();
      helper.refreshNameResolution();
      enterIdle();
    }
  }

  private void fail(Status failure) {
    disconnect();
    update(ConnectivityState.TRANSIENT_FAILURE, PickResult.withError(failure));
    helper.refreshNameResolution();
    schedule(this::enterIdle, FAIL_FAST_MILLIS);
  }

  /** Connects again with the next call. */
  private void enterIdle() {
    state = ConnectivityState.IDLE;
    helper.updateBalancingState(
        state,
        new SubchannelPicker() {
          @Override
          public PickResult pickSubchannel(PickSubchannelArgs call) {
            helper
                .getSynchronizationContext()
                .execute(HappyEyeballsLoadBalancer.this::requestConnection);
            return PickResult.withNoResult();
          }
        });
  }

  private void update(ConnectivityState next, PickResult calls) {
    state = next;
    helper.updateBalancingState(next, new FixedResultPicker(calls));
  }

  /** Ends the connection and all attempts. Calls on the connection may continue. */
  private void disconnect() {
    if (timer != null) {
      timer.cancel();
    }
    untried.clear();
    connections.forEach(Subchannel::shutdown);
    connections.clear();
  }

  private void schedule(Runnable task, long millis) {
    if (timer != null) {
      timer.cancel();
    }
    timer =
        helper
            .getSynchronizationContext()
            .schedule(task, millis, TimeUnit.MILLISECONDS, helper.getScheduledExecutorService());
  }

  /** Watches the calls for rejections that another node might not repeat. */
  private final class FailoverTracer extends ClientStreamTracer.Factory {

    private final Subchannel connection;

    FailoverTracer(Subchannel connection) {
      this.connection = connection;
    }

    @Override
    public ClientStreamTracer newClientStreamTracer(
        ClientStreamTracer.StreamInfo call, Metadata request) {
      return new ClientStreamTracer() {

        // Whether the call was accepted. A stream also ends if the leader changes later.
        private boolean isOpen;

        @Override
        public void inboundHeaders(Metadata response) {
          isOpen = !response.containsKey(ResponseHeaders.GROUPS);
        }

        @Override
        public void inboundMessage(int number) {
          isOpen = true;
        }

        @Override
        public void inboundTrailers(Metadata trailers) {
          if (!isOpen && Failures.requiresFailover(trailers)) {
            helper.getSynchronizationContext().execute(() -> leave(connection));
          }
        }
      };
    }
  }

  /** Registers the policy with gRPC. */
  static final class Provider extends LoadBalancerProvider {

    static final String POLICY = "vez_happy_eyeballs";

    @Override
    public boolean isAvailable() {
      return true;
    }

    @Override
    public int getPriority() {
      return 5; // The default. There is no other policy with this name.
    }

    @Override
    public String getPolicyName() {
      return POLICY;
    }

    @Override
    public LoadBalancer newLoadBalancer(Helper helper) {
      return new HappyEyeballsLoadBalancer(helper);
    }
  }
}
