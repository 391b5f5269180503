package dev.vez.systemtests.harness;

import dev.vez.cli.demo.LoopbackPorts;
import dev.vez.client.BrokerAddress;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;

/**
 * The network between the nodes of a cluster on this machine. Each direction between two nodes can
 * be blocked or slowed down.
 *
 * <p>Each node has a host name, {@code node-N}. Every other node resolves it to a different
 * loopback address (see {@link #hostsFor}), on which a proxy for this pair of nodes listens. So the
 * proxies know the sender, and processes need no privileges or namespaces. All of {@code
 * 127.0.0.0/8} must be loopback addresses, as on Linux.
 *
 * <p>The clients of the test connect to the nodes directly, or through {@link #stableAddresses}.
 */
public final class FaultyNetwork implements AutoCloseable {

  /** What happens to bytes on a blocked link. */
  public enum Cut {
    /** Bytes are held back, as if TCP retransmitted them; connections stay open. */
    SILENT,

    /** Connections are closed, and new ones are closed immediately. */
    BROKEN
  }

  private record Pair(int from, int to) {}

  private final int nodes;
  private final Map<Pair, Flow> flows = new HashMap<>();
  private final Map<Integer, Integer> clientPorts = new HashMap<>();
  private final Map<Integer, Integer> consensusPorts = new HashMap<>();
  private final Map<Integer, List<LinkProxy>> proxiesTo = new HashMap<>();

  /** Creates a network for nodes 1 to {@code nodes}, without any connected node. */
  public FaultyNetwork(int nodes) {
    this.nodes = nodes;
    for (int from = 1; from <= nodes; from++) {
      for (int to = 1; to <= nodes; to++) {
        flows.put(new Pair(from, to), new Flow());
      }
      clientPorts.put(from, LoopbackPorts.free());
      consensusPorts.put(from, LoopbackPorts.free());
    }
  }

  /** Address of a node's client port, as seen by the other nodes. */
  public String clientAddress(int node) {
    return name(node) + ":" + clientPorts.get(node);
  }

  /** Addresses of all nodes for clients. They stay the same after restarts, and are never cut. */
  public List<BrokerAddress> stableAddresses() {
    return IntStream.rangeClosed(1, nodes)
        .mapToObj(node -> new BrokerAddress(address(node, node), clientPorts.getOrDefault(node, 0)))
        .toList();
  }

  /** Address of a node's consensus port, as seen by the other nodes. */
  public String consensusAddress(int node) {
    return name(node) + ":" + consensusPorts.get(node);
  }

  /**
   * Writes the hosts file with which a node resolves the names of the others, for {@code
   * -Djdk.net.hosts.file}.
   */
  public Path hostsFor(int node, Path folder) {
    StringBuilder hosts = new StringBuilder("127.0.0.1 localhost\n");
    for (int to = 1; to <= nodes; to++) {
      hosts.append(address(node, to)).append(' ').append(name(to)).append('\n');
    }
    try {
      hosts.append("127.0.0.1 ").append(InetAddress.getLocalHost().getHostName()).append('\n');
    } catch (UnknownHostException nameless) {
      // Without the address, no node can resolve the name either.
    }
    Path file = folder.resolve("hosts-" + node);
    try {
      Files.createDirectories(folder);
      Files.writeString(file, hosts);
    } catch (IOException e) {
      throw new UncheckedIOException("Cannot write " + file, e);
    }
    return file;
  }

  /** Connects a node, which listens on these ports of {@code 127.0.0.1}. */
  public synchronized void attach(int node, int clientPort, int consensusPort) {
    detach(node);
    List<LinkProxy> proxies = new ArrayList<>();
    proxiesTo.put(node, proxies);
    for (int from = 1; from <= nodes; from++) {
      Flow there = flow(from, node);
      Flow back = flow(node, from);
      String host = address(from, node);
      proxies.add(
          LinkProxy.open(
              new InetSocketAddress(host, clientPorts.getOrDefault(node, 0)),
              clientPort,
              there,
              back));
      proxies.add(
          LinkProxy.open(
              new InetSocketAddress(host, consensusPorts.getOrDefault(node, 0)),
              consensusPort,
              there,
              back));
    }
  }

  /** Disconnects a node: connections to it are refused. */
  public synchronized void detach(int node) {
    List<LinkProxy> proxies = proxiesTo.remove(node);
    if (proxies != null) {
      proxies.forEach(LinkProxy::close);
    }
  }

  /** Blocks the traffic from one node to another, but not in the other direction. */
  public synchronized void cut(int from, int to, Cut how) {
    if (from == to) {
      return;
    }
    flow(from, to).cut(how);
    if (how == Cut.BROKEN) {
      breakBetween(from, to);
    }
  }

  /** Blocks the traffic between two nodes in both directions. */
  public void cutBothWays(int one, int other, Cut how) {
    cut(one, other, how);
    cut(other, one, how);
  }

  /** Delays the traffic from one node to another. */
  public synchronized void delay(int from, int to, Duration delay) {
    if (from != to) {
      flow(from, to).delay(delay);
    }
  }

  /** Repairs all links. */
  public synchronized void heal() {
    flows.values().forEach(Flow::heal);
  }

  @Override
  public synchronized void close() {
    heal();
    List.copyOf(proxiesTo.keySet()).forEach(this::detach);
  }

  private void breakBetween(int one, int other) {
    Flow there = flow(one, other);
    proxiesTo
        .values()
        .forEach(proxies -> proxies.forEach(proxy -> proxy.breakConnectionsOf(there)));
  }

  private Flow flow(int from, int to) {
    Flow flow = flows.get(new Pair(from, to));
    if (flow == null) {
      throw new IllegalArgumentException("There is no way from " + from + " to " + to);
    }
    return flow;
  }

  private static String name(int node) {
    return "node-" + node;
  }

  private static String address(int from, int to) {
    return "127.0." + (100 + from) + "." + to;
  }
}
