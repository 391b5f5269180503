package dev.vez.ports.peers;

import dev.vez.domain.message.Bytes;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executor;

/**
 * A network between nodes in the same process. Everything that nodes send is executed in order by
 * one executor. A node can be cut off: requests to it are then not accepted, and the outcome of
 * requests in progress is unknown. It can also be paused: nothing breaks, but everything is
 * delayed. Thread-safe if the executor is.
 */
public final class InMemoryNetwork {

  private final Executor wire;
  private final Map<String, PeerService> services = new ConcurrentHashMap<>();
  private final Set<String> cutOff = ConcurrentHashMap.newKeySet();
  private final Set<String> paused = ConcurrentHashMap.newKeySet();
  private final List<Runnable> heldUp = new CopyOnWriteArrayList<>();
  private final List<Asked> asked = new CopyOnWriteArrayList<>();
  private final List<Watch> watches = new CopyOnWriteArrayList<>();

  private volatile Filter filter = (_, _, _) -> true;

  /** Decides which requests arrive. Called by the executor of the network. */
  public interface Filter {
    /** Whether a request from a node ID to an address arrives. */
    boolean passes(long from, String to, PeerTransport.Lane lane);
  }

  /** A request without a response so far. */
  private record Asked(String from, String to, CompletableFuture<PeerResponse> answer) {}

  /**
   * @param wire executes everything that nodes send
   */
  public InMemoryNetwork(Executor wire) {
    this.wire = wire;
  }

  /**
   * Registers the service of a node under an address, for all lanes. Replacing a service is a
   * restart, which breaks the node's connections. Requests have no timeouts here, so one that the
   * old service never answers would otherwise block its sender forever.
   */
  public void serve(String address, PeerService service) {
    if (services.put(address, service) != null) {
      breakOff(address);
    }
  }

  /** Removes the service of an address, and breaks all connections to it. */
  public void stopServing(String address) {
    boolean wasThere = services.remove(address) != null;
    breakOff(address);
    for (Watch each : List.copyOf(watches)) {
      if (wasThere && each.to.equals(address) && isReachable(each.from, address)) {
        wire.execute(each::gone);
      }
    }
  }

  /** Drops everything from and to a node until {@link #heal}. */
  public void cutOff(String address) {
    cutOff.add(address);
    breakOff(address);
  }

  /** Delays everything from and to a node until {@link #heal}. */
  public void pause(String address) {
    paused.add(address);
  }

  /** Replaces the filter, which {@link #heal} does not affect. */
  public void filter(Filter next) {
    filter = next;
  }

  public synchronized void heal() {
    cutOff.clear();
    paused.clear();
    heldUp.forEach(wire::execute);
    heldUp.clear();
  }

  private void carry(String from, String to, Runnable arrival) {
    synchronized (this) {
      if (paused.contains(from) || paused.contains(to)) {
        heldUp.add(arrival);
        return;
      }
    }
    wire.execute(arrival);
  }

  /** Returns the transport of a node. */
  public PeerTransport peersOf(long nodeId, String address) {
    return new NodePeers(nodeId, address);
  }

  private boolean isReachable(String from, String to) {
    return !cutOff.contains(from) && !cutOff.contains(to);
  }

  private void breakOff(String address) {
    for (Asked each : List.copyOf(asked)) {
      if (each.from().equals(address) || each.to().equals(address)) {
        asked.remove(each);
        each.answer().complete(new PeerResponse.Unknown("the connection is broken"));
      }
    }
  }

  private final class NodePeers implements PeerTransport {

    private final long nodeId;
    private final String from;
    private volatile boolean closed;

    NodePeers(long nodeId, String from) {
      this.nodeId = nodeId;
      this.from = from;
    }

    @Override
    public CompletionStage<PeerResponse> ask(
        String to, Lane lane, Bytes question, long timeoutMillis) {
      CompletableFuture<PeerResponse> answer = new CompletableFuture<>();
      Asked entry = new Asked(from, to, answer);
      asked.add(entry);
      carry(from, to, () -> take(entry, lane, question));
      return answer;
    }

    private void take(Asked entry, Lane lane, Bytes question) {
      PeerService service = services.get(entry.to());
      if (closed
          || service == null
          || !isReachable(from, entry.to())
          || !filter.passes(nodeId, entry.to(), lane)) {
        asked.remove(entry);
        entry.answer().complete(new PeerResponse.NotTaken("nobody answers at " + entry.to()));
        return;
      }
      try {
        service
            .asked(nodeId, question)
            .handle(
                (answer, _) ->
                    answer == null
                        ? new PeerResponse.Unknown("the request failed")
                        : new PeerResponse.Answered(answer))
            .thenAccept(
                response ->
                    carry(
                        entry.to(),
                        from,
                        () -> {
                          if (asked.remove(entry)) {
                            entry.answer().complete(response);
                          }
                        }));
      } catch (IllegalArgumentException notUnderstood) {
        asked.remove(entry);
        entry.answer().complete(new PeerResponse.NotTaken("not understood"));
      }
    }

    @Override
    public boolean isConnected(String to) {
      return !closed && services.containsKey(to) && isReachable(from, to);
    }

    @Override
    public PeerWatch watch(String to, Runnable onGone) {
      Watch watch = new Watch(from, to, onGone);
      watches.add(watch);
      return watch;
    }

    @Override
    public void close() {
      closed = true;
      watches.removeIf(each -> each.from.equals(from));
    }
  }

  /** A node's watch of another node. */
  private final class Watch implements PeerWatch {

    private final String from;
    private final String to;
    private final Runnable onGone;

    Watch(String from, String to, Runnable onGone) {
      this.from = from;
      this.to = to;
      this.onGone = onGone;
    }

    void gone() {
      if (watches.contains(this)) {
        onGone.run();
      }
    }

    @Override
    public void close() {
      watches.remove(this);
    }
  }
}
