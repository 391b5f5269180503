package dev.vez.simulation.cluster;

import dev.vez.domain.message.Bytes;
import dev.vez.ports.peers.PeerResponse;
import dev.vez.ports.peers.PeerService;
import dev.vez.ports.peers.PeerTransport;
import dev.vez.ports.peers.PeerWatch;
import dev.vez.simulation.consensus.RaftNetwork;
import dev.vez.simulation.world.FaultKind;
import dev.vez.simulation.world.SimulatedNode;
import dev.vez.simulation.world.World;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Calls between nodes. Messages in one direction arrive in order. On a cut link, requests and
 * responses are lost. If a process ends, all its calls break.
 */
final class PeerNetwork {

  private static final long BREAK_MICROS_MAX = 5_000_000;
  private static final long STALL_MICROS_MAX = 1_000_000;

  /** Represents a node that has not joined yet. Its links are never cut. */
  private static final int OUTSIDE = 0;

  private record Direction(int from, int to) {}

  /**
   * One incarnation of a node, or a node that has not joined yet, which never ends.
   *
   * @param caller ID of the node, even if it has not joined
   */
  private record End(int id, int caller, @Nullable SimulatedNode node, int incarnation) {

    boolean isAlive() {
      return node == null || node.isAlive(incarnation);
    }
  }

  private record Served(End end, PeerService service) {}

  private record Watch(End from, int to, Runnable onGone) {}

  private final World world;
  private final RaftNetwork links;
  private final ClusterRates rates;
  private final Map<Integer, Served> serving = new HashMap<>();
  private final Map<Direction, Long> lastArrivals = new HashMap<>();
  private final List<Call> calls = new ArrayList<>();
  private final List<Watch> watches = new ArrayList<>();

  /**
   * @param links knows which links are cut
   */
  PeerNetwork(World world, RaftNetwork links, ClusterRates rates) {
    this.world = world;
    this.links = links;
    this.rates = rates;
  }

  /** Returns the outgoing calls of one incarnation of a node. */
  PeerTransport of(SimulatedNode node, int incarnation) {
    return new EndPeers(new End(node.id(), node.id(), node, incarnation));
  }

  /** Returns the outgoing calls of a node that has not joined yet. */
  PeerTransport ofOutside(int node) {
    return new EndPeers(new End(OUTSIDE, node, null, 0));
  }

  /** Makes an incarnation of a node answer calls from now on. */
  void serve(SimulatedNode node, int incarnation, PeerService service) {
    serving.put(node.id(), new Served(new End(node.id(), node.id(), node, incarnation), service));
  }

  /** The process of a node has ended. */
  void ended(int nodeId) {
    boolean wasThere = serving.remove(nodeId) != null;
    for (Call call : List.copyOf(calls)) {
      if (call.from.id() == nodeId) {
        calls.remove(call);
      } else if (call.isTaken && call.to == nodeId) {
        world.afterMicros(
            delayMicros(), () -> call.end(new PeerResponse.Unknown("the process has ended")));
      }
    }
    watches.removeIf(watch -> watch.from().id() == nodeId);
    for (Watch watch : List.copyOf(watches)) {
      if (wasThere && watch.to() == nodeId) {
        carry(nodeId, watch.from().id(), () -> report(watch), () -> {});
      }
    }
  }

  private void report(Watch watch) {
    if (watches.contains(watch) && watch.from().isAlive()) {
      watch.onGone().run();
    }
  }

  /**
   * Sends a message from one node to another.
   *
   * @param loss runs immediately if the link is cut
   */
  private void carry(int from, int to, Runnable arrival, Runnable loss) {
    if (links.isCut(from, to)) {
      loss.run();
      return;
    }
    long now = TimeUnit.NANOSECONDS.toMicros(world.nowNanos());
    long at =
        Math.max(
            now + delayMicros() + stallMicros(),
            lastArrivals.getOrDefault(new Direction(from, to), Long.MIN_VALUE));
    lastArrivals.put(new Direction(from, to), at);
    world.afterMicros(at - now, arrival);
  }

  private long delayMicros() {
    return world.chance().skewed(50, Math.max(50, rates.consensus().delayMicrosMax()));
  }

  /** Later messages in the same direction wait too, because they must arrive in order. */
  private long stallMicros() {
    if (!world.faults().strikesOneIn(rates.stallOneInMessages())) {
      return 0;
    }
    world.faults().count(FaultKind.STALLED_CONNECTION);
    return world.chance().between(1, STALL_MICROS_MAX);
  }

  /** A request without a response so far. */
  private final class Call {

    private final End from;
    private final int to;
    private final CompletableFuture<PeerResponse> answer = new CompletableFuture<>();
    private boolean isTaken;

    Call(End from, int to) {
      this.from = from;
      this.to = to;
    }

    void arrive(Bytes question) {
      Served target = serving.get(to);
      if (target == null || !target.end().isAlive()) {
        answer(new PeerResponse.NotTaken("the node does not answer"));
        return;
      }
      isTaken = true;
      CompletionStage<Bytes> given;
      try {
        given = target.service().asked(from.caller(), question);
      } catch (IllegalArgumentException notUnderstood) {
        answer(new PeerResponse.NotTaken("invalid request"));
        return;
      }
      world.listen(
          given,
          bytes -> {
            if (target.end().isAlive()) {
              answer(new PeerResponse.Answered(bytes));
            }
          });
    }

    private void answer(PeerResponse given) {
      carry(to, from.id(), () -> end(given), this::breakLater);
    }

    /** A cut link is only detected after a while. */
    void breakLater() {
      world.afterMicros(
          world.chance().skewed(0, BREAK_MICROS_MAX),
          () -> end(new PeerResponse.Unknown("the connection is broken")));
    }

    void end(PeerResponse given) {
      if (calls.remove(this) && from.isAlive()) {
        answer.complete(given);
      }
    }
  }

  private final class EndPeers implements PeerTransport {

    private final End from;

    EndPeers(End from) {
      this.from = from;
    }

    @Override
    public CompletionStage<PeerResponse> ask(
        String address, Lane lane, Bytes question, long timeoutMillis) {
      Call call = new Call(from, SimulatedCluster.nodeAt(address));
      calls.add(call);
      carry(from.id(), call.to, () -> call.arrive(question), call::breakLater);
      world.afterMicros(
          TimeUnit.MILLISECONDS.toMicros(timeoutMillis),
          () -> call.end(new PeerResponse.Unknown("no answer in time")));
      return call.answer;
    }

    @Override
    public boolean isConnected(String address) {
      return serving.containsKey(SimulatedCluster.nodeAt(address));
    }

    @Override
    public PeerWatch watch(String address, Runnable onGone) {
      Watch watch = new Watch(from, SimulatedCluster.nodeAt(address), onGone);
      watches.add(watch);
      return () -> watches.remove(watch);
    }

    @Override
    public void close() {
      for (Call call : List.copyOf(calls)) {
        if (call.from.equals(from)) {
          call.end(new PeerResponse.Unknown("closed"));
        }
      }
    }
  }
}
