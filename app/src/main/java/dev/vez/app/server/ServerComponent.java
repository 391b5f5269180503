package dev.vez.app.server;

import dagger.BindsInstance;
import dagger.Component;
import dev.vez.adapters.grpc.server.GrpcServer;
import dev.vez.adapters.grpc.server.NodeServer;
import dev.vez.adapters.http.HttpServer;
import dev.vez.app.config.Config;
import dev.vez.app.runtime.ThreadTimers;
import dev.vez.app.telemetry.AuditFile;
import dev.vez.app.telemetry.BrokerTelemetry;
import dev.vez.app.tls.ServerCertificate;
import dev.vez.engine.access.ClientAccess;
import dev.vez.engine.node.Node;
import dev.vez.ports.consensus.ReplicatedLogFactory;
import dev.vez.ports.storage.StateStoreFactory;
import jakarta.inject.Singleton;
import java.util.Optional;

/**
 * The node with its adapters, and the client and peer ports. Nothing is started yet. Dagger creates
 * it from the two modules.
 */
@Singleton
@Component(modules = {EngineModule.class, TransportModule.class})
interface ServerComponent {

  ThreadTimers timers();

  StateStoreFactory stores();

  ReplicatedLogFactory consensus();

  Node node();

  ClientAccess access();

  GrpcServer transport();

  Optional<NodeServer> nodes();

  Optional<HttpServer> http();

  ReplicaStatusLog health();

  /** Creates the component. */
  @Component.Factory
  interface Factory {

    /**
     * Creates the component.
     *
     * @param member empty for a standalone node
     * @param certificate empty if the client port does not use TLS
     */
    ServerComponent create(
        @BindsInstance Config config,
        @BindsInstance DataFolder folder,
        @BindsInstance Optional<ClusterMember> member,
        @BindsInstance Optional<ServerCertificate> certificate,
        @BindsInstance BrokerTelemetry telemetry,
        @BindsInstance AuditFile audit);
  }
}
