package dev.vez.app.server;

import dev.vez.adapters.grpc.peers.GrpcPeerTransport;
import dev.vez.adapters.grpc.server.GrpcServer;
import dev.vez.adapters.grpc.server.NodeServer;
import dev.vez.adapters.http.HttpServer;
import dev.vez.app.config.AuthKeys;
import dev.vez.app.config.ClusterKeys;
import dev.vez.app.config.Config;
import dev.vez.app.config.ConfigKeys;
import dev.vez.app.config.HostAndPort;
import dev.vez.app.config.HttpKeys;
import dev.vez.app.config.NodeTlsKeys;
import dev.vez.app.config.TlsKeys;
import dev.vez.app.runtime.CurrentVersion;
import dev.vez.app.runtime.DiskSpace;
import dev.vez.app.telemetry.AuditFile;
import dev.vez.app.telemetry.BrokerTelemetry;
import dev.vez.app.telemetry.DiskReadings;
import dev.vez.app.tls.CertificateProblem;
import dev.vez.app.tls.GeneratedSecret;
import dev.vez.app.tls.NodeCertificate;
import dev.vez.app.tls.ServerCertificate;
import dev.vez.domain.statemachine.UnsupportedMachineVersionException;
import dev.vez.engine.GroupServices;
import dev.vez.engine.access.ClientAccess;
import dev.vez.engine.group.GroupStatus;
import dev.vez.ports.peers.NodeTls;
import io.opentelemetry.api.common.AttributeKey;
import io.opentelemetry.api.common.Attributes;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.ServerSocket;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A running broker: starts its parts in order, and stops them in the reverse order.
 *
 * <p>The port opens when calls can be served. On shutdown, the server transfers leadership to other
 * nodes, rejects new calls and completes those in progress, closes the port, and stops the engine.
 * Then it closes the consensus library, the stores, the timers, telemetry, and the lock of the data
 * folder.
 */
public final class VezServer implements AutoCloseable {

  private static final Logger log = LoggerFactory.getLogger(VezServer.class);

  /** A random bootstrap key of this length cannot be guessed. */
  private static final int STRONG_KEY_LENGTH = 32;

  private static final String NO_PORT = "cannot listen on ";
  private static final String NO_NODES_PORT = "cannot listen for other nodes on ";

  private final Config config;

  /** Actions that undo the start, last step first. */
  private final Deque<Runnable> undo = new ArrayDeque<>();

  private final SystemdService systemd = new SystemdService();
  private final CountDownLatch closed = new CountDownLatch(1);

  /** Why this server has closed itself; null if it has not. */
  private volatile @Nullable StartFailure stopReason;

  private int port;
  private int httpPort;

  private VezServer(Config config) {
    this.config = config;
  }

  /**
   * Starts a broker: locks the data folder, recovers the state, opens the port.
   *
   * @throws StartFailure if the broker cannot start; everything is closed in this case
   */
  public static VezServer start(Config config) {
    GroupBudgets.check(config, Runtime.getRuntime().maxMemory());
    try {
      return start(config, null);
    } catch (StartFailure failure) {
      if (!config.isInCluster() || !failure.isDamage()) {
        throw failure;
      }
      return start(config, failure);
    }
  }

  /**
   * @param damage damaged data of a node in a cluster, which is first rebuilt from its peers; null
   *     if none is known
   */
  private static VezServer start(Config config, @Nullable StartFailure damage) {
    VezServer server = new VezServer(config);
    try {
      server.open(damage);
      return server;
    } catch (RuntimeException | Error failure) {
      server.close();
      throw failure;
    }
  }

  private void open(@Nullable StartFailure damage) {
    tryToListen(NO_PORT, config.listenAddress());
    config.get(HttpKeys.LISTEN_ADDR).ifPresent(address -> tryToListen(NO_PORT, address));
    if (config.isInCluster()) {
      tryToListen(NO_NODES_PORT, config.get(ClusterKeys.BIND_ADDR));
    }
    AuditFile audit = openAudit();
    undo.push(audit::close);
    Optional<ServerCertificate> certificate =
        config.get(TlsKeys.CERTIFICATE).map(this::openCertificate);
    certificate.ifPresent(opened -> undo.push(opened::close));
    DataFolder folder = DataFolder.open(config.dataFolder());
    undo.push(folder::close);
    BrokerTelemetry telemetry = BrokerTelemetry.open(config, nodeId());
    undo.push(telemetry::close);
    certificate.ifPresent(each -> telemetry.certificateExpiry("clients", each::expiry));
    Optional<ClusterMember> member = Optional.empty();
    if (config.isInCluster()) {
      member = Optional.of(join(folder, damage, telemetry));
    } else {
      ClusterBootstrap.checkStandalone(folder);
    }
    ServerComponent parts = recover(folder, member, certificate, telemetry, audit);
    parts.access().start();
    undo.push(parts.access()::stop);
    checkAccess(parts.access());
    checkBootstrapKey();
    telemetry.watch(
        parts.node().monitor(),
        new DiskReadings(
            new DiskSpace(folder.path(), config.get(ConfigKeys.STORAGE_BYTES)),
            config.get(ConfigKeys.DISK_RESERVE_BYTES)),
        GrpcServer::directBytes,
        GrpcServer.directBytesMax());
    parts.node().watchReadiness();
    listen(parts);
    parts
        .health()
        .listen(
            () -> {
              boolean isServing = parts.node().isServing();
              parts.transport().servingStatus().report(isServing && !parts.node().isJoining());
              if (isServing) {
                systemd.ready();
              }
              for (GroupServices services : parts.node().groupServices()) {
                if (services.status() instanceof GroupStatus.Failed(var cause)) {
                  fatal(cause).ifPresent(this::stopBecauseOf);
                }
              }
            });
  }

  /** After damage, the next start rebuilds a node of a cluster from its peers. */
  private void stopBecauseOf(StartFailure found) {
    if (stopReason == null) {
      stopReason = found;
      Thread.ofPlatform().name("stop").start(this::close);
    }
  }

  /** Determines the cluster membership of this node. Blocks until the node has joined. */
  private ClusterMember join(
      DataFolder folder, @Nullable StartFailure damage, BrokerTelemetry telemetry) {
    NodeTls tls = nodeTls(telemetry);
    GrpcPeerTransport peers = new GrpcPeerTransport(tls, CurrentVersion.VERSION);
    undo.push(peers::close);
    ClusterBootstrap bootstrap = new ClusterBootstrap(folder, config, peers);
    if (damage != null) {
      bootstrap.leaveWithDamage(damage);
    }
    return new ClusterMember(bootstrap.establish(), peers, tls);
  }

  /** Reads the certificate of this node, or derives it from the cluster secret. */
  private NodeTls nodeTls(BrokerTelemetry telemetry) {
    long nodeId = config.get(ClusterKeys.NODE_ID);
    try {
      if (config.get(NodeTlsKeys.CERTIFICATE).isPresent()) {
        ServerCertificate files =
            new ServerCertificate(
                config.get(NodeTlsKeys.CERTIFICATE).orElseThrow(),
                config.get(NodeTlsKeys.KEY).orElseThrow(),
                config.get(NodeTlsKeys.AUTHORITIES),
                OptionalLong.of(nodeId));
        undo.push(files::close);
        telemetry.certificateExpiry("nodes", files::expiry);
        return new NodeTls(files.keys(), files.peers().orElseThrow());
      }
      return NodeCertificate.derive(
          nodeId,
          GeneratedSecret.parse(config.get(NodeTlsKeys.SECRET)),
          Optional.of(config.get(NodeTlsKeys.PREVIOUS_SECRET))
              .filter(secret -> !secret.isEmpty())
              .map(GeneratedSecret::parse));
    } catch (CertificateProblem problem) {
      throw new StartFailure("cannot enable TLS between nodes: " + problem.getMessage(), problem);
    }
  }

  /**
   * Detects an unusable address before the stores are opened, or a cluster adds this node as a
   * member.
   */
  private static void tryToListen(String complaint, HostAndPort address) {
    try (ServerSocket socket = new ServerSocket()) {
      socket.bind(address.toSocketAddress());
    } catch (IOException failure) {
      throw new StartFailure(complaint + address + ": " + textOfBind(failure), failure);
    }
  }

  /**
   * Prevents exposing a broker to the network by accident. In a cluster, a new node does not know
   * yet whether it needs API keys, so the server rejects the calls instead.
   */
  private void checkAccess(ClientAccess access) {
    HostAndPort address = config.listenAddress();
    if (address.isLoopback()) {
      return;
    }
    if (!config.isInCluster()) {
      checkAccess(address, access.isKeyRequired());
    } else {
      // A new node does not know yet whether the cluster requires keys.
      access.whenKeyPolicyKnown(() -> checkAccess(address, access.isKeyRequired()));
    }
  }

  private void checkBootstrapKey() {
    String key = config.get(AuthKeys.BOOTSTRAP_KEY);
    if (!key.isEmpty() && key.length() < STRONG_KEY_LENGTH) {
      log.warn(
          "auth.bootstrap_apikey has fewer than {} characters, and could be guessed. Create a longer"
              + " one with: vez auth token",
          STRONG_KEY_LENGTH);
    }
  }

  private void checkAccess(HostAndPort address, boolean isKeyRequired) {
    if (config.get(AuthKeys.INSECURE) && !isKeyRequired) {
      log.warn(
          "{} is reachable from other machines, and anyone can use this broker without an API key"
              + " (--insecure)",
          address);
    } else if (!isKeyRequired && !config.isInCluster()) {
      throw new StartFailure(
          """
          %s is reachable from other machines, and anyone could use this broker
            Require an API key:   VEZ_BOOTSTRAP_APIKEY=$(vez auth token) vez server
            Allow anyone:         vez server --insecure
            Listen locally only:  leave server.listen_addr unset"""
              .formatted(address));
    } else if (!isKeyRequired) {
      log.warn(
          "Clients on other machines are rejected: set auth.bootstrap_apikey to require an API key,"
              + " or start with --insecure to allow anyone");
    } else if (!config.usesTls()) {
      log.warn(
          "API keys are sent in clear text: configure [tls] unless the network is encrypted (see"
              + " docs/operations/security.md)");
    }
  }

  private ServerCertificate openCertificate(Path file) {
    try {
      return new ServerCertificate(
          file,
          config.get(TlsKeys.KEY).orElseThrow(),
          config.get(TlsKeys.AUTHORITIES),
          OptionalLong.empty());
    } catch (CertificateProblem problem) {
      throw new StartFailure("cannot enable TLS: " + problem.getMessage(), problem);
    }
  }

  private AuditFile openAudit() {
    try {
      return new AuditFile(
          config.isInCluster() ? config.get(ClusterKeys.NODE_ID) : 0,
          config.get(AuthKeys.AUDIT_FILE));
    } catch (IOException e) {
      throw new StartFailure("cannot write the audit log (audit.file): " + e, e);
    }
  }

  /** In a cluster, every metric names its node. */
  private Attributes nodeId() {
    return config.isInCluster()
        ? Attributes.of(AttributeKey.longKey("node_id"), config.get(ClusterKeys.NODE_ID))
        : Attributes.empty();
  }

  /** Opens the stores and starts the engine. */
  private ServerComponent recover(
      DataFolder folder,
      Optional<ClusterMember> member,
      Optional<ServerCertificate> certificate,
      BrokerTelemetry telemetry,
      AuditFile audit) {
    try {
      ServerComponent parts =
          DaggerServerComponent.factory()
              .create(config, folder, member, certificate, telemetry, audit);
      undo.push(parts.timers()::close);
      undo.push(parts.stores()::close);
      undo.push(parts.consensus()::close);
      parts.nodes().ifPresent(this::listenToNodes);
      // Connects to itself: the first TLS handshake loads many classes, and could otherwise take
      // longer than an election timeout.
      member.ifPresent(it -> it.peers().isConnected(config.get(ClusterKeys.BIND_ADDR).toString()));
      undo.push(() -> parts.node().stop().toCompletableFuture().join());
      // After a crash, the store may list too few members. A start that finds damage must not
      // overwrite the saved ones, which the rebuild needs.
      var started = new CompletableFuture<Void>();
      var saved = new AtomicReference<>(started);
      parts
          .node()
          .whenMembersChange(
              members -> saved.set(saved.get().thenRun(() -> folder.saveMembers(members))));
      parts.node().whenMembersChange(_ -> parts.health().refresh());
      parts.node().whenLeadersChange(parts.health()::refresh);
      parts.node().start().toCompletableFuture().join();
      started.complete(null);
      return parts;
    } catch (CompletionException failure) {
      Throwable cause = failure.getCause() == null ? failure : failure.getCause();
      throw fatal(cause)
          .orElseGet(
              () -> new StartFailure("cannot recover the stored state: " + textOf(cause), cause));
    } catch (StartFailure told) {
      throw told;
    } catch (RuntimeException failure) {
      throw fatal(failure)
          .orElseGet(() -> new StartFailure("cannot open the store: " + textOf(failure), failure));
    }
  }

  /** Explains a failure with which the node cannot run; empty for any other. */
  private Optional<StartFailure> fatal(Throwable failure) {
    if (failure instanceof UnsupportedMachineVersionException) {
      return Optional.of(
          new StartFailure(
              "cannot continue with "
                  + CurrentVersion.VERSION.release()
                  + ": "
                  + failure.getMessage(),
              failure));
    }
    return RecoveryAdvice.forDamage(
        failure,
        config.dataFolder().toAbsolutePath().normalize(),
        config.isInCluster() ? config.get(ClusterKeys.NODE_ID) : null);
  }

  private void listenToNodes(NodeServer nodes) {
    undo.push(nodes::close);
    try {
      nodes.start();
    } catch (UncheckedIOException failure) {
      throw new StartFailure(
          NO_NODES_PORT + config.get(ClusterKeys.BIND_ADDR) + ": " + textOfBind(failure), failure);
    }
  }

  private void listen(ServerComponent parts) {
    // Stops after the gRPC server, which answers the calls of its clients.
    parts.http().ifPresent(http -> undo.push(http::close));
    try {
      parts.transport().start();
    } catch (UncheckedIOException failure) {
      throw new StartFailure(
          NO_PORT + config.listenAddress() + ": " + textOfBind(failure), failure);
    }
    port = parts.transport().port();
    undo.push(
        () -> {
          if (!parts
              .transport()
              .drain(config.get(ConfigKeys.DRAIN_TIMEOUT_MS), parts.node()::rejectWaiting)) {
            log.warn(
                "Aborted calls that were still open after {} ms; their outcome is unknown to clients",
                config.get(ConfigKeys.DRAIN_TIMEOUT_MS));
          }
        });
    undo.push(() -> parts.node().transferLeadership().toCompletableFuture().join());
    parts.http().ifPresent(this::listen);
  }

  private void listen(HttpServer http) {
    try {
      http.start();
    } catch (UncheckedIOException failure) {
      throw new StartFailure(
          NO_PORT
              + config.get(HttpKeys.LISTEN_ADDR).map(HostAndPort::toString).orElse("")
              + ": "
              + textOfBind(failure),
          failure);
    }
    httpPort = http.port();
  }

  /** The port of the HTTP server, 0 if there is none. */
  public int httpPort() {
    return httpPort;
  }

  /** The URL of the web console; empty if there is no HTTP server. */
  public Optional<String> consoleUrl() {
    return config
        .get(HttpKeys.LISTEN_ADDR)
        .map(address -> config.urlOf(new HostAndPort(address.host(), httpPort)));
  }

  /** The port on which the server listens. */
  public int port() {
    return port;
  }

  /**
   * Waits until the server has been closed.
   *
   * @throws StartFailure if it has closed itself because stored data is damaged, or needs a newer
   *     release
   */
  public void awaitClosed() throws InterruptedException {
    closed.await();
    if (stopReason != null) {
      throw stopReason;
    }
  }

  /**
   * Stops the server: rejects new calls, completes open ones, syncs and closes the stores, and
   * unlocks the data folder. Blocks until done. Idempotent.
   */
  @Override
  public synchronized void close() {
    while (!undo.isEmpty()) {
      try {
        undo.pop().run();
      } catch (RuntimeException failure) {
        log.error("A component failed to stop cleanly; continuing with the shutdown", failure);
      }
    }
    closed.countDown();
  }

  private static String textOfBind(Throwable failure) {
    String text = textOf(failure);
    if (text.contains("Unresolved address")) {
      return "unknown host";
    }
    return text.contains("Address already in use") ? "the address is in use" : text;
  }

  /** Returns the message of the failure, followed by the root cause's message. */
  static String textOf(Throwable failure) {
    Throwable cause = failure.getCause();
    if (cause == null) {
      return String.valueOf(failure.getMessage());
    }
    while (cause.getCause() != null) {
      cause = cause.getCause();
    }
    return failure.getMessage() + " (" + cause.getMessage() + ")";
  }
}
