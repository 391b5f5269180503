package dev.vez.cli.demo;

import dev.vez.app.tls.GeneratedSecret;
import dev.vez.client.BrokerAddress;
import dev.vez.client.ClientOptions;
import dev.vez.client.VezClient;
import dev.vez.protos.vez.v1.ClusterAdminGrpc;
import dev.vez.protos.vez.v1.ClusterGroup;
import dev.vez.protos.vez.v1.GetStatusRequest;
import io.grpc.Channel;
import io.grpc.StatusRuntimeException;
import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Three nodes on free loopback ports, each in its own process. They end with this process. */
public final class DemoCluster implements AutoCloseable {

  public static final int NODES = 3;

  private static final int LOG_CHARS_MAX = 2_000;
  private static final Duration LEADER_LIMIT = Duration.ofSeconds(60);
  private static final long POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(20);

  private final Path folder;
  private final int groupsMax;
  private final String secret = GeneratedSecret.create();
  private final int[] ports = freePorts();
  private final List<Process> processes = new ArrayList<>();
  private final Thread reaper = new Thread(this::killAll, "end demo nodes");

  DemoCluster(Path folder, int groupsMax) {
    this.groupsMax = groupsMax;
    this.folder = folder;
  }

  /**
   * Starts the nodes, and returns a client of all of them once they have formed a cluster.
   *
   * @throws IllegalStateException if that takes longer than a minute
   */
  VezClient start() {
    Runtime.getRuntime().addShutdownHook(reaper);
    List<BrokerAddress> addresses = new ArrayList<>();
    for (int node = 1; node <= NODES; node++) {
      try {
        processes.add(start(node));
      } catch (IOException e) {
        throw new UncheckedIOException("cannot start node " + node, e);
      }
      addresses.add(address(node));
    }
    VezClient client = VezClient.of(addresses, ClientOptions.DEFAULT);
    try {
      awaitLeader(client, /* besides= */ 0);
      return client;
    } catch (IllegalStateException e) {
      client.close();
      throw e;
    }
  }

  /**
   * Sends SIGKILL to the leader, and waits for the next one.
   *
   * @return a description of the failover
   * @throws IllegalStateException if there is no other leader within a minute
   */
  String killLeader(VezClient client) {
    long leader = awaitLeader(client, /* besides= */ 0);
    long start = System.nanoTime();
    kill(Math.toIntExact(leader));
    long next = awaitLeader(client, leader);
    return "kill -9 of node %d, the leader; node %d took over after %s"
        .formatted(leader, next, DemoTable.seconds(System.nanoTime() - start));
  }

  /** Sends SIGKILL to a node. */
  void kill(int node) {
    processes.get(node - 1).toHandle().destroyForcibly();
  }

  /** Starts a killed node with its data. */
  void restart(int node) throws IOException {
    processes.get(node - 1).onExit().join();
    processes.set(node - 1, start(node));
  }

  /** Returns the client address of a node. */
  BrokerAddress address(int node) {
    return new BrokerAddress("127.0.0.1", ports[node - 1]);
  }

  /** Waits until all nodes are voters, and a node other than the given one is the leader. */
  private long awaitLeader(VezClient client, long besides) {
    long end = System.nanoTime() + LEADER_LIMIT.toNanos();
    while (System.nanoTime() - end < 0) {
      try {
        ClusterGroup group =
            ClusterAdminGrpc.newBlockingStub(client.unwrap(Channel.class))
                .withDeadlineAfter(Duration.ofSeconds(30))
                .getStatus(GetStatusRequest.getDefaultInstance())
                .getGroup();
        long leader = group.getLeaderNodeId();
        if (group.getVotersCount() == NODES && leader != 0 && leader != besides) {
          return leader;
        }
      } catch (StatusRuntimeException notYet) {
        // No node answers.
      }
      LockSupport.parkNanos(POLL_NANOS);
    }
    throw new IllegalStateException(
        "the cluster has no leader after %d s%n%s".formatted(LEADER_LIMIT.toSeconds(), logs()));
  }

  /** Returns the end of each node's log, for error messages. */
  private String logs() {
    return IntStream.rangeClosed(1, NODES)
        .mapToObj(node -> "node %d: %s".formatted(node, log(node)))
        .collect(Collectors.joining("\n"));
  }

  @Override
  public void close() {
    killAll();
    try {
      Runtime.getRuntime().removeShutdownHook(reaper);
    } catch (IllegalStateException alreadyEnding) {
      // The shutdown hook is already running.
    }
  }

  private void killAll() {
    processes.forEach(process -> process.toHandle().destroyForcibly());
    for (Process process : processes) {
      try {
        process.waitFor(10, TimeUnit.SECONDS);
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
        return;
      }
    }
  }

  private Process start(int node) throws IOException {
    Path home = Files.createDirectories(folder.resolve("node-" + node));
    Path config = Files.writeString(home.resolve("vez.toml"), config(node));
    ProcessBuilder builder =
        new ProcessBuilder(command(config, home.resolve("data")))
            .directory(home.toFile())
            .redirectErrorStream(true)
            .redirectOutput(home.resolve("log").toFile());
    builder.environment().keySet().removeIf(name -> name.startsWith("VEZ_"));
    return builder.start();
  }

  private String config(int node) {
    String peers = node == 1 ? "" : "peers = [\"127.0.0.1:" + ports[NODES] + "\"]\n";
    return """
    [server]
    listen_addr = "127.0.0.1:%d"

    [http]
    listen_addr = "%s"

    [cluster]
    enabled = true
    node_id = %d
    bind_addr = "127.0.0.1:%d"
    secret = "%s"
    %s
    [memory]
    store_bytes = %d
    [groups]
    max = %d
    """
        .formatted(
            ports[node - 1],
            node == NODES ? "127.0.0.1:" + httpPort() : "",
            node,
            ports[NODES + node - 1],
            secret,
            peers,
            (groupsMax == 0 ? 32 : 160) << 20,
            groupsMax);
  }

  /**
   * Runs the same JVM and classes as this process, with options for a fast start and a small heap.
   */
  private static List<String> command(Path config, Path data) {
    return Stream.of(
            Path.of(System.getProperty("java.home"), "bin", "java").toString(),
            "--enable-native-access=ALL-UNNAMED",
            "--sun-misc-unsafe-memory-access=allow",
            "-XX:-UsePerfData",
            "-XX:+UseSerialGC",
            "-XX:TieredStopAtLevel=1",
            "-Xmx384m",
            "-cp",
            classPath(),
            "dev.vez.cli.DemoNode",
            "server",
            "--config",
            config.toString(),
            "--data-dir",
            data.toString())
        .toList();
  }

  /** Class path of this process with absolute paths, since the nodes run in other folders. */
  private static String classPath() {
    return Pattern.compile(File.pathSeparator, Pattern.LITERAL)
        .splitAsStream(System.getProperty("java.class.path"))
        .map(each -> Path.of(each).toAbsolutePath().toString())
        .collect(Collectors.joining(File.pathSeparator));
  }

  private String log(int node) {
    try {
      String log =
          Files.readString(folder.resolve("node-" + node).resolve("log"), StandardCharsets.UTF_8);
      return log.substring(Math.max(0, log.length() - LOG_CHARS_MAX)).strip();
    } catch (IOException e) {
      return "(no log)";
    }
  }

  /**
   * Port of the only HTTP server. It runs on the last node, because the first node is the leader.
   */
  int httpPort() {
    return ports[2 * NODES];
  }

  /** Distinct free ports: the client ports of all nodes, their peer ports, and one for HTTP. */
  private static int[] freePorts() {
    return IntStream.generate(LoopbackPorts::free).limit(2 * NODES + 1).toArray();
  }
}
