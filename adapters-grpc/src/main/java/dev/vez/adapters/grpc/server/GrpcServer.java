package dev.vez.adapters.grpc.server;

import dev.vez.adapters.grpc.call.OpenCallRegistry;
import dev.vez.adapters.grpc.call.SmallRequestGuard;
import dev.vez.adapters.grpc.connection.ClientCertificates;
import dev.vez.adapters.grpc.connection.Connections;
import dev.vez.adapters.grpc.connection.NettyTransport;
import dev.vez.adapters.grpc.connection.TlsSettings;
import dev.vez.adapters.grpc.connection.WireBudgets;
import dev.vez.adapters.grpc.peers.VersionHandshake;
import dev.vez.ports.peers.NodeTls;
import dev.vez.ports.peers.PeerService;
import dev.vez.ports.peers.PeerTransport.Lane;
import dev.vez.ports.peers.ProgramVersion;
import dev.vez.ports.runtime.Clock;
import dev.vez.ports.runtime.Timers;
import io.grpc.Attributes;
import io.grpc.Channel;
import io.grpc.Grpc;
import io.grpc.InsecureServerCredentials;
import io.grpc.Server;
import io.grpc.ServerCredentials;
import io.grpc.ServerInterceptor;
import io.grpc.ServerServiceDefinition;
import io.grpc.ServerTransportFilter;
import io.grpc.TlsServerCredentials;
import io.grpc.netty.shaded.io.grpc.netty.NettyServerBuilder;
import io.grpc.netty.shaded.io.netty.util.internal.PlatformDependent;
import io.grpc.protobuf.services.ProtoReflectionServiceV1;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.management.BufferPoolMXBean;
import java.lang.management.ManagementFactory;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Serves {@code fila.v1}, {@code vez.v1}, health and reflection on one port.
 *
 * <p>Calls are handled on the transport's threads, without an additional thread pool. These threads
 * only validate a request and pass it to the engine, which never blocks. The engine's threads send
 * answers and deliveries. Interceptors must not block either.
 *
 * <p>To stop the server, call {@link #drain} while the engine still runs, so that calls in progress
 * are answered. Then stop the engine. {@link #close} alone aborts all calls.
 */
public final class GrpcServer implements AutoCloseable {

  private static final Logger LOG = LoggerFactory.getLogger(GrpcServer.class);

  /** Time without traffic after which the server pings the client. */
  private static final int PING_SECONDS = 60;

  /** How long the server waits for the answer, before it closes the connection. */
  private static final int PING_TIMEOUT_SECONDS = 20;

  /** Minimum time between pings of a client. */
  private static final int PERMITTED_PING_SECONDS = 5;

  /** Time after which a connection without calls is closed. */
  private static final int IDLE_MINUTES_MAX = 30;

  private static final int HANDSHAKE_SECONDS_MAX = 10;

  /**
   * Maximum number of calls that a client may cancel, or make the server cancel, within {@link
   * #RESETS_SECONDS}. Resets are free for the client but expensive for the server (CVE-2023-44487,
   * "Rapid Reset"; CVE-2025-8671, "MadeYouReset").
   */
  private static final int RESETS_MAX = 10_000;

  private static final int RESETS_SECONDS = 30;

  /** Time to answer the calls that are rejected at the end of a drain. */
  private static final long REJECTION_MILLIS = 500;

  /** Time for the last answers to reach slow clients. */
  private static final long FLUSH_MILLIS = 2_000;

  /**
   * Time to write the status of aborted calls. Without it, the reset of a stream can overtake its
   * status, and the client sees CANCELLED.
   */
  private static final long STATUS_MILLIS = 100;

  private final GrpcServerSettings settings;
  private final ProgramVersion version;
  private final ServingStatus servingStatus = new ServingStatus();
  private final OpenCallRegistry calls;
  private final NettyTransport transport = new NettyTransport();
  private final WireBudgets budgets;

  /** The services whose calls nodes relay to each other. */
  private final List<ServerServiceDefinition> relayed = new ArrayList<>();

  /**
   * Interceptors for relayed calls, outermost first. The relaying node has already audited them.
   */
  private final List<ServerInterceptor> ofNodes;

  private final Server server;

  /** For the clients of other servers in this process. */
  private final InProcessServer inProcess;

  /**
   * @param interceptors interceptors for every call of every service, outermost first
   */
  public GrpcServer(
      GrpcServerSettings settings,
      BrokerApi api,
      Clock clock,
      Timers timers,
      List<ServerInterceptor> interceptors) {
    this.settings = settings;
    this.version = api.version();
    this.calls = new OpenCallRegistry(settings.requests().timeoutMillis(), clock, timers);
    this.budgets = new WireBudgets(settings.wire(), clock);
    Connections connections = new Connections(settings.wire().connectionsMax(), budgets, clock);
    NettyServerBuilder builder = builder(settings);
    transport.applyTo(builder, connections.gate());
    ServerTransportFilter certificates =
        settings.tls() == null || settings.tls().clients() == null
            ? null
            : new ClientCertificates(settings.tls().clients()).filter();
    if (certificates != null) {
      builder.addTransportFilter(certificates);
    }
    builder.addTransportFilter(connections);
    relayed.add(new FilaServiceMethods(api.useCases()).bind(api.relay(), calls, clock));
    relayed.add(
        new VezServiceMethods(
                api.useCases(), CallLimits.maxPublishBytes(settings.requests().maxMessageBytes()))
            .bind(api.relay(), calls, clock));
    relayed.add(new VezAdminMethods(api.useCases(), version).bind(api.relay(), calls));
    relayed.add(
        new FilaAdminMethods(
                api.useCases(), api.clusterNodes() == null ? () -> 0 : api.clusterNodes())
            .bind(api.relay(), calls));
    if (api.clusterNodes() != null) {
      relayed.add(new ClusterAdminMethods(api.useCases()).bind(api.relay(), calls));
    }
    List<ServerServiceDefinition> services = new ArrayList<>(relayed);
    services.add(SmallRequestGuard.of(servingStatus.service().bindService()));
    services.forEach(builder::addService);
    builder.addService(SmallRequestGuard.of(ProtoReflectionServiceV1.newInstance().bindService()));
    Auditor auditor = new Auditor(api.audit(), api::localConfig, clock);
    List<ServerInterceptor> ofClients = new ArrayList<>(interceptors);
    Authenticator authenticator =
        new Authenticator(
            api.authentication(), api.isOpen(), /* isForNodes= */ false, auditor, clock);
    ofClients.add(authenticator);
    ofClients.add(budgets);
    ofClients.add(auditor);
    api.authentication().onChange(calls::callersChanged);
    // gRPC runs the interceptor that was added last first.
    ofClients.reversed().forEach(builder::intercept);
    this.server = builder.build();
    this.inProcess =
        new InProcessServer(services, ofClients, authenticator, connections, certificates);
    this.ofNodes = new ArrayList<>(interceptors);
    ofNodes.add(
        new Authenticator(
            api.authentication(), api.isOpen(), /* isForNodes= */ true, auditor, clock));
    ofNodes.add(budgets);
    calls.start();
  }

  /**
   * Creates the cluster port's server, which also serves relayed calls.
   *
   * @param services returns the handler for a lane's requests
   */
  public NodeServer forNodes(
      InetSocketAddress address, NodeTls tls, Function<Lane, PeerService> services) {
    return new NodeServer(
        address, tls, new VersionHandshake(version), budgets, relayed, ofNodes, services);
  }

  /**
   * Returns an in-process channel on which another server, such as the HTTP server, makes calls on
   * behalf of its client. These calls are handled like calls that arrive over the network.
   *
   * <p>The channel also serves the unary method {@code vez.Authenticate/EVENT}, which has an empty
   * request and response and only validates the API key. If the key is invalid, the audit log
   * records the failure under the name {@code EVENT}.
   *
   * @param connection the client's connection: {@link Grpc#TRANSPORT_ATTR_REMOTE_ADDR}, {@link
   *     Grpc#TRANSPORT_ATTR_LOCAL_ADDR}, and {@link Grpc#TRANSPORT_ATTR_SSL_SESSION} if it uses TLS
   */
  public Channel channelFor(Attributes connection) {
    return inProcess.channelFor(connection);
  }

  /**
   * Direct memory that Java and the gRPC transport use, in bytes. The transport allocates its
   * buffers itself, so Java's own figures do not contain them.
   */
  public static long directBytes() {
    long ofJava =
        ManagementFactory.getPlatformMXBeans(BufferPoolMXBean.class).stream()
            .filter(pool -> pool.getName().equals("direct"))
            .mapToLong(BufferPoolMXBean::getMemoryUsed)
            .sum();
    // -1 if the transport uses Java's buffers.
    return ofJava + Math.max(0, PlatformDependent.usedDirectMemory());
  }

  /** Limit of the direct memory, in bytes. */
  public static long directBytesMax() {
    return PlatformDependent.maxDirectMemory();
  }

  private static NettyServerBuilder builder(GrpcServerSettings settings) {
    CallLimits requests = settings.requests();
    return NettyServerBuilder.forAddress(
            settings.listenAddress(),
            settings.tls() == null
                ? InsecureServerCredentials.create()
                : credentials(settings.tls()))
        .directExecutor()
        .maxInboundMessageSize(requests.maxMessageBytes())
        .flowControlWindow(settings.wire().streamWindowBytes())
        .maxConcurrentCallsPerConnection(requests.maxCallsPerConnection())
        .keepAliveTime(PING_SECONDS, TimeUnit.SECONDS)
        .keepAliveTimeout(PING_TIMEOUT_SECONDS, TimeUnit.SECONDS)
        .permitKeepAliveTime(PERMITTED_PING_SECONDS, TimeUnit.SECONDS)
        .permitKeepAliveWithoutCalls(true)
        .maxConnectionIdle(IDLE_MINUTES_MAX, TimeUnit.MINUTES)
        .handshakeTimeout(HANDSHAKE_SECONDS_MAX, TimeUnit.SECONDS)
        .maxRstFramesPerWindow(RESETS_MAX, RESETS_SECONDS);
  }

  private static ServerCredentials credentials(TlsSettings tls) {
    TlsServerCredentials.Builder builder = TlsServerCredentials.newBuilder().keyManager(tls.keys());
    return tls.clients() == null
        ? builder.build()
        : builder
            .trustManager(tls.clients())
            .clientAuth(TlsServerCredentials.ClientAuth.REQUIRE)
            .build();
  }

  /**
   * Opens the port. Call this once, when the broker can serve calls.
   *
   * @throws UncheckedIOException if the server cannot listen on the address
   */
  public void start() {
    try {
      server.start();
    } catch (IOException e) {
      throw new UncheckedIOException("cannot listen on " + settings.listenAddress(), e);
    }
    inProcess.start();
    LOG.debug("Serving gRPC on {}", server.getListenSockets());
  }

  /** Returns the services, for tests. */
  List<ServerServiceDefinition> services() {
    return server.getServices();
  }

  /** Returns the port. {@link #start} must have been called. */
  public int port() {
    return server.getPort();
  }

  /** Returns the status that the health service reports. */
  public ServingStatus servingStatus() {
    return servingStatus;
  }

  /**
   * Stops the server gracefully. Health reports NOT_SERVING, new calls are rejected with DRAINING,
   * consume streams end with DRAINING, and unary calls in progress are answered. Then the port
   * closes. Calls that are not answered in time end with OUTCOME_UNKNOWN. Blocks until everything
   * is closed.
   *
   * @param timeoutMillis how long to wait for answers, 0 or more milliseconds
   * @param rejectWaiting called at the end of this time if calls are still in progress. Rejects
   *     those that were not executed.
   * @return whether every call was answered
   */
  public boolean drain(long timeoutMillis, Runnable rejectWaiting) {
    servingStatus.drain();
    calls.drain();
    boolean answered = false;
    try {
      answered = calls.awaitIdle(timeoutMillis);
      if (!answered) {
        rejectWaiting.run();
        answered = calls.awaitIdle(REJECTION_MILLIS);
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
    stop(FLUSH_MILLIS);
    return answered;
  }

  /** Aborts all remaining calls and closes the port. Idempotent. */
  @Override
  public void close() {
    servingStatus.drain();
    stop(STATUS_MILLIS);
  }

  private void stop(long flushMillis) {
    calls.stop();
    server.shutdown();
    awaitTermination(flushMillis);
    inProcess.close();
    server.shutdownNow();
    awaitTermination(FLUSH_MILLIS);
    transport.close();
  }

  private void awaitTermination(long timeoutMillis) {
    try {
      server.awaitTermination(timeoutMillis, TimeUnit.MILLISECONDS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }
}
