package dev.vez.systemtests.harness;

import dev.vez.app.tls.GeneratedSecret;
import dev.vez.cli.demo.LoopbackPorts;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** A node of a test cluster, across all its processes. Not thread-safe. */
public final class ClusterMember {

  private static final int START_TRIES = 3;

  /** Log text of a process whose port is taken. */
  private static final String TAKEN = "the address is in use";

  private static final String SECRET = GeneratedSecret.create();

  private final int node;
  private final FaultyNetwork network;
  private final List<String> peers;
  private BrokerSpec spec;
  private @Nullable LoopDisk disk;
  private @Nullable BrokerProcess process;

  /**
   * @param spec flags and settings shared by all nodes
   * @param peers addresses of nodes through which this one joins, empty for the first node
   */
  ClusterMember(int node, FaultyNetwork network, BrokerSpec spec, List<String> peers) {
    this.node = node;
    this.network = network;
    this.peers = peers;
    Path folder = spec.folder().resolve("node-" + node);
    List<String> flags = new ArrayList<>(spec.jvmFlags());
    flags.add("-Djdk.net.hosts.file=" + network.hostsFor(node, folder));
    this.spec = new BrokerSpec(folder, folder.resolve("data"), flags, spec.settings());
  }

  /** Node ID. */
  public int node() {
    return node;
  }

  /** The data folder. */
  public Path dataFolder() {
    return spec.dataFolder();
  }

  /**
   * Puts the data folder on a disk that can {@linkplain #losePower lose power}. Call this before
   * the first start. Aborts the test if the system cannot mount such a disk.
   */
  public void mountDisk() {
    Path root = spec.folder().resolve("disk");
    disk = new LoopDisk(root);
    spec = new BrokerSpec(spec.folder(), root.resolve("data"), spec.jvmFlags(), spec.settings());
  }

  /** Whether {@link #mountDisk} was called. */
  public boolean canLosePower() {
    return disk != null;
  }

  /** Discards the unsynced writes of the node, which must not be running. */
  public void losePower() {
    Objects.requireNonNull(disk).losePower();
  }

  /** Whether the node is running. */
  public boolean isUp() {
    return process != null;
  }

  /** The current process. */
  public BrokerProcess process() {
    BrokerProcess current = process;
    if (current == null) {
      throw new IllegalStateException("Node " + node + " is down");
    }
    return current;
  }

  /** Chooses the build for later starts. */
  public void install(Release release) {
    spec = spec.with(release);
  }

  /** Starts a process without waiting until it accepts calls. */
  public BrokerProcess start() {
    return start(peers);
  }

  /** Starts a process with an empty or missing data folder, which joins through the other nodes. */
  public BrokerProcess startAnew(List<String> throughPeers) {
    return start(throughPeers);
  }

  private BrokerProcess start(List<String> throughPeers) {
    int consensusPort = LoopbackPorts.free();
    Map<String, String> settings = new HashMap<>(spec.settings());
    settings.put("cluster.enabled", "true");
    settings.put("cluster.node_id", Integer.toString(node));
    settings.put("cluster.secret", quoted(SECRET));
    settings.put("cluster.bind_addr", quoted("127.0.0.1:" + consensusPort));
    settings.put("cluster.advertise_addr", quoted(network.consensusAddress(node)));
    settings.put("cluster.advertise_client_addr", quoted(network.clientAddress(node)));
    settings.put(
        "cluster.peers", throughPeers.stream().map(ClusterMember::quoted).toList().toString());
    BrokerProcess started = BrokerProcess.start(spec.withSettings(settings));
    process = started;
    network.attach(node, started.address().port(), consensusPort);
    return started;
  }

  /**
   * Waits until the node accepts calls. Restarts it if its port was taken.
   *
   * @throws AssertionError if this takes longer than {@code limit}
   */
  public void awaitServing(Duration limit) {
    for (int tries = 1; ; tries++) {
      try {
        process().awaitServing(limit);
        return;
      } catch (AssertionError failure) {
        if (tries == START_TRIES || !process().output().contains(TAKEN)) {
          throw failure;
        }
        process().close();
        start();
      }
    }
  }

  /** Kills the node with SIGKILL. */
  public void kill() {
    process().kill();
    gone();
  }

  /** Stops the node with SIGTERM and waits until it has ended. */
  public void stop(Duration limit) {
    process().terminate();
    process().awaitExit(limit);
    gone();
  }

  /** Deletes all data of the node, which must not be running. */
  public void wipe() {
    if (isUp()) {
      throw new IllegalStateException("Node " + node + " runs");
    }
    try (Stream<Path> all = Files.walk(spec.dataFolder())) {
      for (Path each : all.sorted(Comparator.reverseOrder()).toList()) {
        Files.delete(each);
      }
    } catch (IOException e) {
      throw new UncheckedIOException("Cannot wipe node " + node, e);
    }
  }

  /** Kills the node if it is running, and unmounts its disk. */
  void close() {
    if (process != null) {
      process.close();
    }
    if (disk != null) {
      disk.close();
    }
  }

  private void gone() {
    network.detach(node);
    process = null;
  }

  private static String quoted(String text) {
    return '"' + text + '"';
  }
}
