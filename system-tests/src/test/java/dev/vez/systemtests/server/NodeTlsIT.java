package dev.vez.systemtests.server;

import static dev.vez.systemtests.server.Answers.join;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.vez.adapters.grpc.codec.RelayedCaller;
import dev.vez.adapters.grpc.peers.GrpcPeerTransport;
import dev.vez.adapters.grpc.peers.VersionHandshake;
import dev.vez.adapters.grpc.server.CallLimits;
import dev.vez.app.runtime.ThisProgram;
import dev.vez.app.server.StartFailure;
import dev.vez.app.server.TestConfig;
import dev.vez.app.server.VezServer;
import dev.vez.app.tls.CertificateAuthority;
import dev.vez.app.tls.GeneratedSecret;
import dev.vez.app.tls.Identity;
import dev.vez.app.tls.NodeCertificate;
import dev.vez.app.tls.PemFile;
import dev.vez.cli.demo.LoopbackPorts;
import dev.vez.domain.record.MemberRecord;
import dev.vez.domain.statemachine.MachineVersion;
import dev.vez.engine.cluster.membership.JoinClient;
import dev.vez.ports.peers.NodeTls;
import dev.vez.ports.runtime.Conditions;
import dev.vez.protos.fila.v1.FilaAdminGrpc;
import dev.vez.protos.fila.v1.ListQueuesRequest;
import dev.vez.protos.vez.v1.PublishResponse;
import dev.vez.protos.vez.v1.VezServiceGrpc;
import io.grpc.ManagedChannel;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.netty.shaded.io.grpc.netty.GrpcSslContexts;
import io.grpc.netty.shaded.io.grpc.netty.NettyChannelBuilder;
import io.grpc.netty.shaded.io.netty.handler.ssl.SslContextBuilder;
import io.grpc.netty.shaded.io.netty.handler.ssl.SslProvider;
import io.grpc.stub.MetadataUtils;
import io.grpc.stub.StreamObserver;
import io.grpc.util.AdvancedTlsX509KeyManager;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.TrustManager;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/** Connections between the nodes of a cluster are encrypted, and only nodes can connect. */
@Timeout(300)
@Execution(ExecutionMode.CONCURRENT)
@Tag("long")
final class NodeTlsIT {

  private static final Duration DAY = Duration.ofDays(1);
  private static final String PAYLOAD = "the-payload-of-a-customer";
  private static final int SILENCE_MILLIS_MAX = 30_000;

  private final CertificateAuthority authority = CertificateAuthority.create("Vez CA", DAY);
  private final String secret = GeneratedSecret.create();

  @TempDir private Path folder;

  @Test
  void shouldShowNeitherPayloadNorSecretToAnEavesdropper() {
    shouldShowNeitherPayloadNorSecretToAnEavesdropper("jraft");
  }

  @Test
  void shouldShowNeitherPayloadNorSecretToAnEavesdropperWithRatis() {
    shouldShowNeitherPayloadNorSecretToAnEavesdropper("ratis");
  }

  private void shouldShowNeitherPayloadNorSecretToAnEavesdropper(String library) {
    try (TappedCluster cluster =
        new TappedCluster(folder, "cluster.consensus=" + library, "cluster.secret=" + secret)) {
      for (int node = 1; node <= TappedCluster.NODES; node++) {
        cluster.start(node);
      }
      cluster.awaitWhole();
      cluster.enqueueAtEachNode(PAYLOAD);

      assertThat(cluster.takeTraffic()).isNotEmpty().doesNotContain(PAYLOAD, secret);
    }
  }

  @Test
  void shouldShowNoPayloadWithCertificateFilesEither() throws IOException {
    shouldShowNoPayloadWithCertificateFilesEither("jraft");
  }

  @Test
  void shouldShowNoPayloadWithCertificateFilesEitherWithRatis() throws IOException {
    shouldShowNoPayloadWithCertificateFilesEither("ratis");
  }

  private void shouldShowNoPayloadWithCertificateFilesEither(String library) throws IOException {
    write("ca", authority.identity());
    try (TappedCluster cluster = new TappedCluster(folder, "cluster.consensus=" + library)) {
      for (int node = 1; node <= TappedCluster.NODES; node++) {
        write("node-" + node, authority.issueNode(node, DAY));
        cluster.start(
            node,
            "cluster.node_cert_file=" + file("node-" + node + ".pem"),
            "cluster.node_key_file=" + file("node-" + node + ".key"),
            "cluster.node_ca_file=" + file("ca.pem"));
      }
      cluster.awaitWhole();
      cluster.enqueueAtEachNode(PAYLOAD);

      assertThat(cluster.takeTraffic()).isNotEmpty().doesNotContain(PAYLOAD);
    }
  }

  @Test
  void shouldRejectConnectionsWithoutTheCertificateOfANode()
      throws IOException, GeneralSecurityException {
    shouldRejectConnectionsWithoutTheCertificateOfANode("jraft");
  }

  @Test
  void shouldRejectConnectionsWithoutTheCertificateOfANodeWithRatis()
      throws IOException, GeneralSecurityException {
    shouldRejectConnectionsWithoutTheCertificateOfANode("ratis");
  }

  private void shouldRejectConnectionsWithoutTheCertificateOfANode(String library)
      throws IOException, GeneralSecurityException {
    write("node-1", authority.issueNode(1, DAY));
    write("ca", authority.identity());
    int consensusPort = LoopbackPorts.free();
    try (VezServer _ =
        start(
            consensusPort,
            "cluster.consensus=" + library,
            "cluster.node_cert_file=" + file("node-1.pem"),
            "cluster.node_key_file=" + file("node-1.key"),
            "cluster.node_ca_file=" + file("ca.pem"))) {
      assertRejected(consensusPort);
      assertRejected(consensusPort, authority.issueClient("billing", DAY));
      assertRejected(consensusPort, authority.issueServer(List.of("localhost"), DAY));
      assertRejected(consensusPort, CertificateAuthority.create("Vez CA", DAY).issueNode(2, DAY));
      assertThat(answerToPlaintext(consensusPort)).doesNotContain("vez");
    }
  }

  @Test
  void shouldRejectARequestInTheNameOfAnotherNode() throws IOException {
    int consensusPort = LoopbackPorts.free();
    try (VezServer _ = start(consensusPort, "cluster.secret=" + secret)) {
      assertThat(joinAs(2, 2, consensusPort)).isInstanceOf(JoinClient.Outcome.Refused.class);
      assertThat(joinAs(3, 2, consensusPort))
          .isInstanceOfSatisfying(
              JoinClient.Outcome.NotNow.class,
              it -> assertThat(it.why()).isEqualTo("invalid request"));
    }
  }

  /** TLS resumes the session of a node that reconnects, without checking its certificate. */
  @Test
  void shouldRejectAnExpiredCertificateOfANodeThatReconnects() throws IOException {
    int port = LoopbackPorts.free();
    try (VezServer _ = startWithCertificate(port)) {
      Identity brief = authority.issueNode(2, Duration.ofSeconds(15));
      ManagedChannel channel = connect(port, brief);
      try {
        assertThat(codeOfCall(channel)).isEqualTo(Status.Code.OK);
        channel.enterIdle();
        assertThat(codeOfCall(channel)).isEqualTo(Status.Code.OK);
        channel.enterIdle();
        Instant expiry = brief.certificate().getNotAfter().toInstant();
        Conditions.await(() -> Instant.now().isAfter(expiry));

        assertThat(codeOfCall(channel)).isEqualTo(Status.Code.UNAUTHENTICATED);
      } finally {
        channel.shutdownNow();
      }
    }
  }

  /** A node relays the calls of all its clients over one connection. */
  @Test
  void shouldAcceptMoreCallsOfANodeThanOfAClient() throws IOException {
    int port = LoopbackPorts.free();
    try (VezServer _ = startWithCertificate(port)) {
      ManagedChannel channel = connect(port, authority.issueNode(2, DAY));
      try {
        for (int i = 0; i <= CallLimits.DEFAULT.maxCallsPerConnection(); i++) {
          // Stays open, because the server waits for the first batch.
          var _ =
              VezServiceGrpc.newStub(channel)
                  .withInterceptors(
                      MetadataUtils.newAttachHeadersInterceptor(
                          new RelayedCaller(i, "", "", "").headers()))
                  .publish(new Ignoring());
        }

        assertThat(codeOfCall(channel)).isEqualTo(Status.Code.OK);
      } finally {
        channel.shutdownNow();
      }
    }
  }

  @Test
  void shouldNotStartWithTheCertificateOfAnotherNode() throws IOException {
    write("node-2", authority.issueNode(2, DAY));
    write("ca", authority.identity());

    assertThatThrownBy(
            () ->
                start(
                    LoopbackPorts.free(),
                    "cluster.node_cert_file=" + file("node-2.pem"),
                    "cluster.node_key_file=" + file("node-2.key"),
                    "cluster.node_ca_file=" + file("ca.pem")))
        .isInstanceOf(StartFailure.class)
        .hasMessageContaining("is for node 2, but cluster.node_id is 1");
  }

  @Test
  void shouldNotStartWithACertificateThatTheOtherNodesWouldReject() throws IOException {
    write("node-1", authority.issueNode(1, DAY));
    write("ca", CertificateAuthority.create("Vez CA", DAY).identity());

    assertThatThrownBy(
            () ->
                start(
                    LoopbackPorts.free(),
                    "cluster.node_cert_file=" + file("node-1.pem"),
                    "cluster.node_key_file=" + file("node-1.key"),
                    "cluster.node_ca_file=" + file("ca.pem")))
        .isInstanceOf(StartFailure.class)
        .hasMessageContaining("the other nodes would reject the certificate")
        .hasMessageContaining("signed by an untrusted CA");
  }

  private VezServer startWithCertificate(int port) throws IOException {
    write("node-1", authority.issueNode(1, DAY));
    write("ca", authority.identity());
    return start(
        port,
        "cluster.node_cert_file=" + file("node-1.pem"),
        "cluster.node_key_file=" + file("node-1.key"),
        "cluster.node_ca_file=" + file("ca.pem"));
  }

  private static ManagedChannel connect(int port, Identity node) throws IOException {
    AdvancedTlsX509KeyManager keys = new AdvancedTlsX509KeyManager();
    keys.updateIdentityCredentials(new X509Certificate[] {node.certificate()}, node.key());
    return NettyChannelBuilder.forAddress("localhost", port)
        .intercept(
            MetadataUtils.newAttachHeadersInterceptor(
                new VersionHandshake(ThisProgram.VERSION).headers()))
        // Java only resumes sessions with a known port.
        .overrideAuthority("node.vez:" + port)
        .sslContext(
            GrpcSslContexts.configure(SslContextBuilder.forClient(), SslProvider.JDK)
                .trustManager(new TrustingAll())
                .keyManager(keys)
                .build())
        .build();
  }

  private VezServer start(int consensusPort, String... settings) {
    String[] all = new String[settings.length + 4];
    all[0] = "cluster.enabled=true";
    all[1] = "cluster.bind_addr=127.0.0.1:" + consensusPort;
    all[2] = "cluster.advertise_client_addr=127.0.0.1:5555";
    all[3] = "cluster.advertise_addr=127.0.0.1:" + consensusPort;
    System.arraycopy(settings, 0, all, 4, settings.length);
    return VezServer.start(TestConfig.with(folder.resolve("data"), all));
  }

  /** Expects that the server closes a TLS connection with this certificate, or with none. */
  private static void assertRejected(int port, Identity... identity)
      throws IOException, GeneralSecurityException {
    AdvancedTlsX509KeyManager keys = new AdvancedTlsX509KeyManager();
    for (Identity each : identity) {
      keys.updateIdentityCredentials(new X509Certificate[] {each.certificate()}, each.key());
    }
    SSLContext context = SSLContext.getInstance("TLSv1.3");
    context.init(
        identity.length == 0 ? null : new KeyManager[] {keys},
        new TrustManager[] {new TrustingAll()},
        null);
    try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), port);
        SSLSocket tls =
            (SSLSocket) context.getSocketFactory().createSocket(socket, "node.vez", port, true)) {
      tls.setSoTimeout(SILENCE_MILLIS_MAX);
      // In TLS 1.3, a client learns that its certificate was rejected when it reads.
      assertThatThrownBy(
              () -> {
                if (tls.getInputStream().readAllBytes().length == 0) {
                  throw new IOException("closed");
                }
              })
          .isInstanceOf(IOException.class)
          .isNotInstanceOf(java.net.SocketTimeoutException.class);
    }
  }

  private static String answerToPlaintext(int port) throws IOException {
    try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), port)) {
      socket.setSoTimeout(SILENCE_MILLIS_MAX);
      socket
          .getOutputStream()
          .write("PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n".getBytes(StandardCharsets.US_ASCII));
      return new String(socket.getInputStream().readAllBytes(), StandardCharsets.ISO_8859_1);
    }
  }

  private NodeTls certificate(long node) {
    return NodeCertificate.derive(node, GeneratedSecret.parse(secret), Optional.empty());
  }

  private JoinClient.Outcome joinAs(long node, long certified, int port) {
    MemberRecord member =
        new MemberRecord(node, "folder", "n:5556", "n:5555", MemberRecord.Role.VOTER);
    try (GrpcPeerTransport peers =
        new GrpcPeerTransport(certificate(certified), ThisProgram.VERSION)) {
      // The other library, so that the node never becomes a member.
      return join(
          JoinClient.ask(peers, "127.0.0.1:" + port, member, "ratis", MachineVersion.NEWEST));
    }
  }

  private static Status.Code codeOfCall(ManagedChannel channel) {
    try {
      var _ =
          FilaAdminGrpc.newBlockingStub(channel)
              .withDeadlineAfter(10, TimeUnit.SECONDS)
              .withInterceptors(
                  MetadataUtils.newAttachHeadersInterceptor(
                      new RelayedCaller(1, "", "", "").headers()))
              .listQueues(ListQueuesRequest.getDefaultInstance());
      return Status.Code.OK;
    } catch (StatusRuntimeException failure) {
      return failure.getStatus().getCode();
    }
  }

  private Path file(String name) {
    return folder.resolve(name);
  }

  private void write(String name, Identity identity) throws IOException {
    Files.writeString(file(name + ".pem"), PemFile.of(identity.certificate()));
    Files.writeString(file(name + ".key"), PemFile.of(identity.key()));
  }

  private static final class Ignoring implements StreamObserver<PublishResponse> {

    @Override
    public void onNext(PublishResponse frame) {}

    @Override
    public void onError(Throwable failure) {}

    @Override
    public void onCompleted() {}
  }
}
