package dev.vez.app.server;

import dagger.Module;
import dagger.Provides;
import dev.vez.adapters.grpc.call.CallRelay;
import dev.vez.adapters.grpc.connection.TlsSettings;
import dev.vez.adapters.grpc.connection.WireLimits;
import dev.vez.adapters.grpc.server.BrokerApi;
import dev.vez.adapters.grpc.server.CallLimits;
import dev.vez.adapters.grpc.server.GrpcServer;
import dev.vez.adapters.grpc.server.GrpcServerSettings;
import dev.vez.adapters.grpc.server.NodeServer;
import dev.vez.adapters.http.HttpServer;
import dev.vez.adapters.http.HttpServerSettings;
import dev.vez.app.config.AuthKeys;
import dev.vez.app.config.ClusterKeys;
import dev.vez.app.config.Config;
import dev.vez.app.config.ConfigKeys;
import dev.vez.app.config.HostAndPort;
import dev.vez.app.config.HttpKeys;
import dev.vez.app.runtime.CurrentVersion;
import dev.vez.app.runtime.ThreadTimers;
import dev.vez.app.telemetry.AuditFile;
import dev.vez.app.telemetry.BrokerTelemetry;
import dev.vez.app.tls.ServerCertificate;
import dev.vez.engine.access.ClientAccess;
import dev.vez.engine.node.Node;
import dev.vez.ports.consensus.ReplicatedLogFactory;
import dev.vez.ports.peers.PeerTransport.Lane;
import dev.vez.ports.runtime.Clock;
import dev.vez.ports.telemetry.AuditLog;
import jakarta.inject.Singleton;
import java.util.Optional;
import java.util.function.IntSupplier;
import org.jspecify.annotations.Nullable;

/** Creates the gRPC servers for clients and for other nodes, and the HTTP server. */
@Module
final class TransportModule {

  /**
   * HTTP/2 flow control window of a stream. Limits what a client may send before the server reads,
   * and so its throughput per round trip.
   */
  private static final int STREAM_WINDOW_BYTES = 512 << 10;

  /**
   * The transport may use this fraction of Java's direct memory. Netty's pools need more than what
   * is in use, and the consensus library allocates its buffers from the same memory. If it runs
   * out, Java blocks the transport's threads to collect garbage.
   */
  private static final int TRANSPORT_PARTS = 4;

  /** Allowance for field names in a JSON request. */
  private static final int JSON_ROOM_BYTES = 256 << 10;

  private TransportModule() {}

  @Provides
  @Singleton
  static GrpcServer server(
      Config config,
      Node node,
      ClientAccess access,
      Optional<ClusterMember> member,
      Optional<ServerCertificate> certificate,
      BrokerTelemetry telemetry,
      AuditFile audit,
      Clock clock,
      ThreadTimers timers) {
    HostAndPort address = config.listenAddress();
    CallLimits defaults = CallLimits.DEFAULT;
    GrpcServerSettings settings =
        GrpcServerSettings.listeningOn(address.toSocketAddress())
            .withRequests(
                new CallLimits(
                    config.number(ConfigKeys.MAX_MESSAGE_BYTES),
                    defaults.maxCallsPerConnection(),
                    defaults.timeoutMillis()))
            .withWire(
                new WireLimits(
                    config.number(ConfigKeys.CONNECTIONS),
                    GrpcServer.directBytesMax() / TRANSPORT_PARTS,
                    config.get(ConfigKeys.REQUEST_BYTES),
                    STREAM_WINDOW_BYTES));
    AuditLog log =
        config.get(AuthKeys.AUDIT_FILE).isPresent() ? audit : ifKeysAreRequired(audit, access);
    return new GrpcServer(
        certificate
            .map(tls -> settings.withTls(new TlsSettings(tls.keys(), tls.peers().orElse(null))))
            .orElse(settings),
        new BrokerApi(
            access.authentication(),
            access.useCases(),
            new CallRelay(node.router(), peer -> member.orElseThrow().peers().forClients(peer)),
            config.get(AuthKeys.INSECURE),
            node.clusterAdmin().<IntSupplier>map(admin -> admin::nodeCount).orElse(null),
            log,
            CurrentVersion.VERSION),
        clock,
        timers,
        telemetry.interceptors());
  }

  /**
   * Without API keys, anyone may do everything, and a local user needs no record of it. But the
   * call that ends authentication must be recorded.
   */
  private static AuditLog ifKeysAreRequired(AuditLog audit, ClientAccess access) {
    return entry -> {
      if (access.isKeyRequired() || !entry.keyId().isEmpty()) {
        audit.record(entry);
      }
    };
  }

  /** The port for other nodes; empty on a standalone node. */
  @Provides
  @Singleton
  static Optional<NodeServer> nodes(
      Config config,
      GrpcServer server,
      Node node,
      ReplicatedLogFactory consensus,
      Optional<ClusterMember> member) {
    HostAndPort address = config.get(ClusterKeys.BIND_ADDR);
    return member.map(
        it ->
            server.forNodes(
                address.toSocketAddress(),
                it.tls(),
                lane ->
                    (lane == Lane.ENGINE ? node.peerService() : consensus.peerService())
                        .orElseThrow()));
  }

  /** The HTTP server; empty if it has no address. */
  @Provides
  @Singleton
  static Optional<HttpServer> http(
      Config config,
      Node node,
      GrpcServer server,
      ClientAccess access,
      Optional<ServerCertificate> certificate,
      BrokerTelemetry telemetry) {
    // Base64 makes binary data a third larger in JSON.
    int requestBytesMax = config.number(ConfigKeys.MAX_MESSAGE_BYTES) / 3 * 4 + JSON_ROOM_BYTES;
    return config
        .get(HttpKeys.LISTEN_ADDR)
        .map(
            address ->
                new HttpServer(
                    new HttpServerSettings(
                        address.toSocketAddress(),
                        certificate.map(ServerCertificate::context).orElse(null),
                        certificate.flatMap(ServerCertificate::peers).isPresent(),
                        metricsToken(config, address),
                        config.get(HttpKeys.CONSOLE_ACTIONS),
                        config.number(ConfigKeys.CONNECTIONS),
                        requestBytesMax,
                        config.get(ConfigKeys.REQUEST_BYTES)),
                    server::channelFor,
                    access::isKeyRequired,
                    node::hasCaughtUp,
                    telemetry.prometheus()));
  }

  private static @Nullable String metricsToken(Config config, HostAndPort address) {
    String token = config.get(HttpKeys.METRICS_TOKEN);
    boolean isOpen = address.isLoopback() || config.get(AuthKeys.INSECURE);
    return token.isEmpty() && isOpen ? null : token;
  }
}
