package dev.vez.systemtests.harness;

import static org.assertj.core.api.Assertions.assertThat;

import dev.vez.app.config.Config;
import dev.vez.app.server.TestConfig;
import dev.vez.app.server.VezServer;
import dev.vez.cli.Invocation;
import dev.vez.cli.demo.LoopbackPorts;
import dev.vez.client.BrokerAddress;
import dev.vez.client.ClientOptions;
import dev.vez.client.TlsOptions;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A standalone broker or a node of a {@link Cluster}, in this JVM or as a process. It keeps its
 * data folder, ports and settings across restarts. Get one from {@link Brokers}.
 *
 * <p>The methods that configure it take effect at the next start. Only {@link #client} and the
 * accessors are thread-safe.
 */
public final class Broker implements AutoCloseable {

  /** The bootstrap key of {@link #withApiKey}. */
  public static final String ROOT_KEY = "a-bootstrap-key-of-more-than-32-characters";

  /** How long a start or a stop may take on a busy machine. */
  static final Duration LIMIT = Duration.ofMinutes(3);

  private static final String BOOTSTRAP_KEY = "auth.bootstrap_apikey";

  private final Path workFolder;
  private final Map<String, String> settings = new LinkedHashMap<>();
  private final Map<String, String> environment = new HashMap<>();
  private Path dataFolder;
  private volatile int port = LoopbackPorts.free();
  private volatile int httpPort;
  private boolean hasTls;

  /** Null for a broker in this JVM. */
  private @Nullable List<String> jvmFlags;

  private List<String> options = List.of();
  private Release release = Release.CURRENT;
  private @Nullable LoopDisk disk;

  private int node;
  private int consensusPort;
  private @Nullable FaultyNetwork network;

  private volatile @Nullable CompletableFuture<VezServer> server;
  private volatile @Nullable BrokerProcess process;
  private @Nullable TestClient client;

  /**
   * @param workFolder working directory of the processes, which also receives their logs
   */
  Broker(Path dataFolder, Path workFolder) {
    this.dataFolder = dataFolder.toAbsolutePath();
    this.workFolder = workFolder;
    with("http.listen_addr=");
    listenOn(port);
  }

  /** Prepares a broker that the caller must close: for helpers that have no {@link Brokers}. */
  public static Broker at(Path dataFolder) {
    return new Broker(dataFolder, Brokers.ROOT);
  }

  // Configuration

  /** Adds or replaces settings, each as {@code key=value}, as for {@code vez server --set}. */
  public Broker with(String... more) {
    for (String setting : more) {
      String[] parts = setting.split("=", 2);
      if (parts.length < 2) {
        throw new IllegalArgumentException("Expected key=value, but got: " + setting);
      }
      settings.put(parts[0], parts[1]);
    }
    return this;
  }

  /** Removes a setting. */
  public Broker without(String key) {
    settings.remove(key);
    return this;
  }

  /** Enables the HTTP server. */
  public Broker withHttp() {
    httpPort = LoopbackPorts.free();
    return with("http.listen_addr=127.0.0.1:" + httpPort);
  }

  /** Requires API keys. {@link #ROOT_KEY} may do everything. */
  public Broker withApiKey() {
    return with(BOOTSTRAP_KEY + "=" + ROOT_KEY);
  }

  /** Requires TLS, with the {@link TestCertificates}. */
  public Broker withTls() {
    hasTls = true;
    return with(
        "tls.cert_file=" + TestCertificates.CERTIFICATE, "tls.key_file=" + TestCertificates.KEY);
  }

  /** Runs the broker as a process. Its heap is 256 MiB, unless the flags say otherwise. */
  public Broker asProcess(String... flags) {
    jvmFlags = new ArrayList<>(List.of("-Xmx256m"));
    jvmFlags.addAll(List.of(flags));
    return this;
  }

  /** Sets additional arguments of {@code vez server}. Only for a process. */
  public Broker withOptions(String... arguments) {
    options = List.of(arguments);
    return this;
  }

  /** Sets an environment variable. Only for a process. */
  public Broker withVariable(String name, String value) {
    environment.put(name, value);
    return this;
  }

  /** Chooses the build. Only for a process. */
  public Broker withRelease(Release build) {
    release = build;
    return this;
  }

  /**
   * Puts the data folder on a disk that can {@linkplain #losePower lose power}. Call this before
   * the first start. Aborts the test if the system cannot mount such a disk.
   */
  public void mountDisk() {
    Path root = dataFolder.resolveSibling(dataFolder.getFileName() + "-disk");
    disk = new LoopDisk(root);
    dataFolder = root.resolve("data");
  }

  /** Makes this broker a node of a cluster. */
  void configureAsNode(int id) {
    node = id;
    consensusPort = LoopbackPorts.free();
    with(
        "cluster.enabled=true", "cluster.node_id=" + id, "cluster.bind_addr=" + consensusAddress());
  }

  /** Lets the other nodes reach this one only through a network's proxies. */
  void connectTo(FaultyNetwork proxies) {
    network = proxies;
    with(
        "cluster.advertise_addr=" + proxies.consensusAddress(node),
        "cluster.advertise_client_addr=" + proxies.clientAddress(node));
    Objects.requireNonNull(jvmFlags, "only processes can use a faulty network")
        .add("-Djdk.net.hosts.file=" + proxies.hostsFor(node, workFolder));
  }

  private void listenOn(int newPort) {
    port = newPort;
    with("server.listen_addr=127.0.0.1:" + newPort);
  }

  // Starting and stopping

  /**
   * Starts or restarts the broker with {@linkplain #with more settings}, and waits until it accepts
   * calls.
   *
   * @throws dev.vez.app.server.StartFailure if a broker in this JVM cannot start
   * @throws AssertionError if a process exits
   */
  public Broker start(String... more) {
    return with(more).launch().awaitServing();
  }

  /** Starts or restarts the broker without waiting until it accepts calls. */
  public Broker launch() {
    stop();
    if (network != null) {
      // A new port, so that the address of a connection identifies the process in a history.
      listenOn(LoopbackPorts.free());
      network.attach(node, port, consensusPort);
    }
    if (jvmFlags == null) {
      if (!options.isEmpty() || !environment.isEmpty() || release != Release.CURRENT) {
        throw new IllegalStateException("Options, variables and releases need asProcess()");
      }
      Config config = TestConfig.with(dataFolder, settingsArray());
      server =
          CompletableFuture.supplyAsync(
              () -> VezServer.start(config), Thread.ofPlatform().daemon().name("start")::start);
    } else {
      process =
          new BrokerProcess(command(jvmFlags), variables(), workFolder, dataFolder, address());
    }
    return this;
  }

  private List<String> command(List<String> flags) {
    List<String> command = Programs.server(release, flags, dataFolder);
    TestConfig.flags(settingsArray()).forEach(each -> command.addAll(List.of("--set", each)));
    command.addAll(options);
    return command;
  }

  private Map<String, String> variables() {
    Map<String, String> all = new HashMap<>(TestConfig.secrets(settingsArray()));
    all.putAll(environment);
    return all;
  }

  private String[] settingsArray() {
    return settings.entrySet().stream().map(Object::toString).toArray(String[]::new);
  }

  /** Waits until a launched broker accepts calls. Fails like {@link #start}. */
  public Broker awaitServing() {
    if (server == null) {
      process().awaitServing();
    } else {
      port = server().port();
      httpPort = server().httpPort();
    }
    return this;
  }

  /** Stops the broker gracefully, if it is running, and waits until it has stopped. */
  public void stop() {
    BrokerProcess running = process;
    if (running != null) {
      running.terminate();
      running.awaitExit();
    }
    cleanUp();
  }

  /** Kills the process with SIGKILL, and waits until it has exited. */
  public void kill() {
    process().kill();
    cleanUp();
  }

  private void cleanUp() {
    CompletableFuture<VezServer> running = server;
    server = null;
    try {
      if (running != null && !running.isCompletedExceptionally()) {
        running
            .thenAcceptAsync(VezServer::close, Thread.ofPlatform().daemon().name("stop")::start)
            .orTimeout(LIMIT.toSeconds(), TimeUnit.SECONDS)
            .join();
      }
    } finally {
      if (network != null) {
        network.detach(node);
      }
      closeClient();
    }
  }

  /** Deletes all data of the broker, which must not be running. */
  public void wipe() {
    assertThat(isUp()).as("whether the broker is running").isFalse();
    Folders.delete(dataFolder);
  }

  /** Whether {@link #mountDisk} was called. */
  public boolean canLosePower() {
    return disk != null;
  }

  /** Discards the unsynced writes of the broker, which must not be running. */
  public void losePower() {
    Objects.requireNonNull(disk).losePower();
  }

  /** Stops a broker in this JVM, or kills a process. The broker can be started again. */
  @Override
  public void close() {
    closeClient();
    if (process != null) {
      process.kill();
    }
    cleanUp();
    if (disk != null) {
      disk.close();
    }
  }

  // Access

  /** Whether the broker has been launched, and has not been stopped or exited since. */
  public boolean isUp() {
    BrokerProcess latest = process;
    CompletableFuture<VezServer> running = server;
    return (running != null && !running.isCompletedExceptionally())
        || (latest != null && latest.isAlive());
  }

  /** The latest process, even if it has exited. */
  public BrokerProcess process() {
    return Objects.requireNonNull(process, "the broker has not been started as a process");
  }

  /** The server of a broker that runs in this JVM. Waits until it has started. */
  public VezServer server() {
    try {
      return Objects.requireNonNull(server, "the broker is not running in this JVM")
          .copy()
          .orTimeout(LIMIT.toSeconds(), TimeUnit.SECONDS)
          .join();
    } catch (CompletionException failure) {
      throw failure.getCause() instanceof RuntimeException cause ? cause : failure;
    }
  }

  /** Node ID; 0 for a standalone broker. */
  public int node() {
    return node;
  }

  public Path dataFolder() {
    return dataFolder;
  }

  /** The gRPC port, which is known before the start. */
  public int port() {
    return port;
  }

  /** The HTTP port; 0 if there is none. */
  public int httpPort() {
    return httpPort;
  }

  /** The port on which a node listens for other nodes. */
  public int consensusPort() {
    return consensusPort;
  }

  /** {@link #consensusPort} as {@code host:port}. */
  public String consensusAddress() {
    return "127.0.0.1:" + consensusPort;
  }

  public BrokerAddress address() {
    return BrokerAddress.parse(url());
  }

  /** The address for the command line and for clients. */
  public String url() {
    return (hasTls ? "https://localhost:" : "http://127.0.0.1:") + port;
  }

  /** The URL of the HTTP server, without a trailing slash. */
  public String httpUrl() {
    return (hasTls ? "https://localhost:" : "http://127.0.0.1:") + httpPort;
  }

  /** Client options that trust this broker, with its bootstrap key if it has one. */
  public ClientOptions options() {
    ClientOptions result = ClientOptions.DEFAULT;
    if (hasTls) {
      result = result.withTls(new TlsOptions(TestCertificates.AUTHORITY, null, null));
    }
    String key = settings.getOrDefault(BOOTSTRAP_KEY, "");
    return key.isEmpty() ? result : result.withApiKey(key);
  }

  /** A client with {@link #options}. It is closed when the broker stops. */
  public synchronized TestClient client() {
    if (client == null) {
      client = TestClient.of(address(), options());
    }
    return client;
  }

  private synchronized void closeClient() {
    if (client != null) {
      client.close();
      client = null;
    }
  }

  /** The environment with which a client finds this broker and uses its bootstrap key; mutable. */
  public Map<String, String> clientVariables() {
    Map<String, String> variables = new HashMap<>(Map.of("VEZ_ADDR", url()));
    if (hasTls) {
      variables.put("VEZ_TLS_CA_CERT", TestCertificates.AUTHORITY.toString());
    }
    if (settings.containsKey(BOOTSTRAP_KEY)) {
      variables.put("VEZ_API_KEY", settings.get(BOOTSTRAP_KEY));
    }
    return variables;
  }

  /** Runs the command line in this JVM against this broker, with its bootstrap key. */
  public Invocation invoke(Object... arguments) {
    return Invocation.in(
        clientVariables(), Stream.of(arguments).map(String::valueOf).toArray(String[]::new));
  }

  /**
   * Runs a command like {@link #invoke}, and fails the test unless it succeeds.
   *
   * @param command arguments, separated by spaces
   * @return the standard output
   */
  public String vez(String command) {
    Invocation run = invoke((Object[]) command.split(" ", -1));
    assertThat(run.code()).as("the exit code of vez %s: %s", command, run).isZero();
    return run.out();
  }
}
