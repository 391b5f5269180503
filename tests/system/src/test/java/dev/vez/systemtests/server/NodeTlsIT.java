package dev.vez.systemtests.server;

import static dev.vez.systemtests.server.Answers.join;
import static dev.vez.systemtests.server.Answers.repeated;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import dev.vez.adapters.grpc.codec.RelayedCaller;
import dev.vez.adapters.grpc.peers.GrpcPeerTransport;
import dev.vez.adapters.grpc.peers.VersionHandshake;
import dev.vez.adapters.grpc.server.CallLimits;
import dev.vez.app.runtime.CurrentVersion;
import dev.vez.app.server.StartFailure;
import dev.vez.app.tls.CertificateAuthority;
import dev.vez.app.tls.GeneratedSecret;
import dev.vez.app.tls.Identity;
import dev.vez.app.tls.NodeCertificate;
import dev.vez.app.tls.PemFile;
import dev.vez.domain.record.MemberRecord;
import dev.vez.domain.statemachine.MachineVersion;
import dev.vez.engine.cluster.membership.JoinClient;
import dev.vez.ports.peers.NodeTls;
import dev.vez.ports.runtime.Conditions;
import dev.vez.protos.fila.v1.FilaAdminGrpc;
import dev.vez.protos.fila.v1.ListQueuesRequest;
import dev.vez.protos.vez.v1.PublishResponse;
import dev.vez.protos.vez.v1.VezServiceGrpc;
import dev.vez.systemtests.harness.Broker;
import dev.vez.systemtests.harness.Brokers;
import dev.vez.systemtests.harness.Cluster;
import dev.vez.systemtests.harness.ExpectErrors;
import dev.vez.systemtests.harness.WireTap;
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
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.TrustManager;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Connections between the nodes of a cluster are encrypted, and only nodes can connect. */
@Timeout(300)
@Execution(ExecutionMode.CONCURRENT)
final class NodeTlsIT {

  private static final Duration DAY = Duration.ofDays(1);
  private static final String PAYLOAD = "the-payload-of-a-customer";
  private static final int SILENCE_MILLIS_MAX = 30_000;

  private final CertificateAuthority authority = CertificateAuthority.create("Vez CA", DAY);
  private final String secret = GeneratedSecret.create();

  @RegisterExtension final Brokers brokers = new Brokers();

  private final List<WireTap> taps = new ArrayList<>();

  @ParameterizedTest
  @ValueSource(strings = {"jraft", "ratis"})
  @Tag("extended")
  void shouldShowNeitherPayloadNorSecretToAnEavesdropper(String library) {
    Cluster cluster = tappedCluster(library).with("cluster.secret=" + secret);

    assertThat(trafficOf(cluster)).isNotEmpty().doesNotContain(PAYLOAD, secret);
  }

  @ParameterizedTest
  @ValueSource(strings = {"jraft", "ratis"})
  @Tag("extended")
  void shouldShowNoPayloadWithCertificateFilesEither(String library) throws IOException {
    Cluster cluster = tappedCluster(library);
    for (Broker node : cluster.nodes()) {
      certify(node, node.node(), authority);
    }

    assertThat(trafficOf(cluster)).isNotEmpty().doesNotContain(PAYLOAD);
  }

  /** Prepares three nodes whose connections to each other are recorded. */
  private Cluster tappedCluster(String library) {
    brokers.closeLater(() -> taps.forEach(WireTap::close));
    Cluster cluster = brokers.cluster(3).with("cluster.consensus=" + library);
    for (Broker node : cluster.nodes()) {
      taps.add(WireTap.before(node.consensusPort()));
      node.with("cluster.advertise_addr=" + taps.getLast().address());
    }
    cluster.others(1).forEach(node -> node.with("cluster.peers=" + taps.getFirst().address()));
    return cluster;
  }

  /** Starts the cluster, and returns what the nodes exchange while each accepts a message. */
  private String trafficOf(Cluster cluster) {
    cluster.start().node(1).client().vez().declareQueue("orders");
    for (Broker node : cluster.nodes()) {
      repeated(() -> node.client().enqueue("orders", Map.of(), ByteString.copyFromUtf8(PAYLOAD)));
    }
    return taps.stream().map(WireTap::take).collect(Collectors.joining());
  }

  @ParameterizedTest
  @ValueSource(strings = {"jraft", "ratis"})
  @Tag("ci")
  void shouldRejectConnectionsWithoutTheCertificateOfANode(String library)
      throws IOException, GeneralSecurityException {
    int port = onlyNode(1, authority).start("cluster.consensus=" + library).consensusPort();

    assertRejected(port);
    assertRejected(port, authority.issueClient("billing", DAY));
    assertRejected(port, authority.issueServer(List.of("localhost"), DAY));
    assertRejected(port, CertificateAuthority.create("Vez CA", DAY).issueNode(2, DAY));
    assertThat(answerToPlaintext(port)).doesNotContain("vez");
  }

  @Test
  @Tag("ci")
  @ExpectErrors("Rejected a request from node 3, which presented the certificate of node 2")
  void shouldRejectARequestInTheNameOfAnotherNode() {
    int port = brokers.cluster(1).node(1).start("cluster.secret=" + secret).consensusPort();

    assertThat(joinAs(2, 2, port)).isInstanceOf(JoinClient.Outcome.Refused.class);
    assertThat(joinAs(3, 2, port))
        .isInstanceOfSatisfying(
            JoinClient.Outcome.NotNow.class,
            it -> assertThat(it.why()).isEqualTo("invalid request"));
  }

  /** TLS resumes the session of a node that reconnects, without checking its certificate. */
  @Test
  @Tag("extended")
  void shouldRejectAnExpiredCertificateOfANodeThatReconnects() throws IOException {
    int port = onlyNode(1, authority).start().consensusPort();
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

  /** A node relays the calls of all its clients over one connection. */
  @Test
  @Tag("ci")
  void shouldAcceptMoreCallsOfANodeThanOfAClient() throws IOException {
    int port = onlyNode(1, authority).start().consensusPort();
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

  @Test
  void shouldNotStartWithTheCertificateOfAnotherNode() throws IOException {
    assertThatThrownBy(onlyNode(2, authority)::start)
        .isInstanceOf(StartFailure.class)
        .hasMessageContaining("is for node 2, but cluster.node_id is 1");
  }

  @Test
  void shouldNotStartWithACertificateThatTheOtherNodesWouldReject() throws IOException {
    assertThatThrownBy(onlyNode(1, CertificateAuthority.create("Vez CA", DAY))::start)
        .isInstanceOf(StartFailure.class)
        .hasMessageContaining("the other nodes would reject the certificate")
        .hasMessageContaining("signed by an untrusted CA");
  }

  /** Prepares node 1 as the only node of a cluster; see {@link #certify}. */
  private Broker onlyNode(int certified, CertificateAuthority trusted) throws IOException {
    return certify(brokers.cluster(1).node(1), certified, trusted);
  }

  /** Gives a node the certificate for a node ID, instead of the cluster secret. */
  private Broker certify(Broker node, int certified, CertificateAuthority trusted)
      throws IOException {
    Identity identity = authority.issueNode(certified, DAY);
    return node.without("cluster.secret")
        .with(
            "cluster.node_cert_file=" + write(PemFile.of(identity.certificate())),
            "cluster.node_key_file=" + write(PemFile.of(identity.key())),
            "cluster.node_ca_file=" + write(PemFile.of(trusted.identity().certificate())));
  }

  private static ManagedChannel connect(int port, Identity node) throws IOException {
    AdvancedTlsX509KeyManager keys = new AdvancedTlsX509KeyManager();
    keys.updateIdentityCredentials(new X509Certificate[] {node.certificate()}, node.key());
    return NettyChannelBuilder.forAddress("localhost", port)
        .intercept(
            MetadataUtils.newAttachHeadersInterceptor(
                new VersionHandshake(CurrentVersion.VERSION).headers()))
        // Java only resumes sessions with a known port.
        .overrideAuthority("node.vez:" + port)
        .sslContext(
            GrpcSslContexts.configure(SslContextBuilder.forClient(), SslProvider.JDK)
                .trustManager(new TrustingAll())
                .keyManager(keys)
                .build())
        .build();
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
        new GrpcPeerTransport(certificate(certified), CurrentVersion.VERSION)) {
      // The other library, so that the node never becomes a member.
      return join(
          JoinClient.ask(peers, "127.0.0.1:" + port, member, "ratis", MachineVersion.NEWEST));
    }
  }

  private static Status.Code codeOfCall(ManagedChannel channel) {
    try {
      var _ =
          FilaAdminGrpc.newBlockingStub(channel)
              .withDeadlineAfter(60, TimeUnit.SECONDS)
              .withInterceptors(
                  MetadataUtils.newAttachHeadersInterceptor(
                      new RelayedCaller(1, "", "", "").headers()))
              .listQueues(ListQueuesRequest.getDefaultInstance());
      return Status.Code.OK;
    } catch (StatusRuntimeException failure) {
      return failure.getStatus().getCode();
    }
  }

  private Path write(String pem) throws IOException {
    return Files.writeString(Files.createTempFile(brokers.folder(), "tls", ".pem"), pem);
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
