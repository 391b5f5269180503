package dev.vez.systemtests.server;

import static dev.vez.systemtests.server.Answers.join;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import dev.vez.app.server.StartFailure;
import dev.vez.app.tls.CertificateAuthority;
import dev.vez.app.tls.Identity;
import dev.vez.app.tls.PemFile;
import dev.vez.cli.Invocation;
import dev.vez.client.BrokerAddress;
import dev.vez.client.ClientOptions;
import dev.vez.client.Consumer;
import dev.vez.client.TlsOptions;
import dev.vez.client.VezException;
import dev.vez.ports.runtime.Conditions;
import dev.vez.protos.fila.v1.FilaAdminGrpc;
import dev.vez.protos.fila.v1.ListQueuesRequest;
import dev.vez.systemtests.harness.Broker;
import dev.vez.systemtests.harness.Brokers;
import dev.vez.systemtests.harness.NewQueue;
import dev.vez.systemtests.harness.TestClient;
import io.grpc.ChannelCredentials;
import io.grpc.Grpc;
import io.grpc.InsecureChannelCredentials;
import io.grpc.ManagedChannel;
import io.grpc.netty.shaded.io.grpc.netty.GrpcSslContexts;
import io.grpc.netty.shaded.io.grpc.netty.NettyChannelBuilder;
import io.grpc.netty.shaded.io.netty.handler.ssl.SslContextBuilder;
import io.grpc.netty.shaded.io.netty.handler.ssl.SslProvider;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/** TLS on the client port, with real connections. */
@Timeout(180)
@Execution(ExecutionMode.CONCURRENT)
final class TlsIT {

  private static final Duration DAY = Duration.ofDays(1);

  private final CertificateAuthority authority = CertificateAuthority.create("Vez CA", DAY);
  private final CertificateAuthority other = CertificateAuthority.create("Other CA", DAY);

  @RegisterExtension final Brokers brokers = new Brokers();

  @BeforeEach
  void createFiles() throws IOException {
    write("broker", authority.issueServer(List.of("localhost"), DAY));
    write("ca", authority.identity());
    write("other-ca", other.identity());
    write("app", authority.issueClient("app", DAY));
    write("stranger", other.issueClient("app", DAY));
  }

  @Test
  void shouldServeOnlyClientsWithTls() {
    Broker broker = start();
    try (TestClient client = client(broker, new TlsOptions(file("ca.pem"), null, null))) {
      assertThat(join(client.listQueues()).getQueuesList()).isEmpty();
    }

    ManagedChannel plaintext = channel(broker, InsecureChannelCredentials.create());
    try {
      assertThatThrownBy(() -> listQueues(plaintext)).hasMessageStartingWith("UNAVAILABLE");
    } finally {
      plaintext.shutdownNow();
    }
  }

  @Test
  void shouldServeOnlyClientsWithACertificateOfItsCa() {
    Broker broker = start("tls.ca_file=" + file("ca.pem"));
    try (TestClient client = client(broker, tls("app"))) {
      assertThat(join(client.listQueues()).getQueuesList()).isEmpty();
    }
    for (TlsOptions rejected :
        List.of(tls("stranger"), new TlsOptions(file("ca.pem"), null, null))) {
      try (TestClient client = client(broker, rejected)) {
        assertThatThrownBy(() -> join(client.listQueues()))
            .isInstanceOf(CompletionException.class)
            .hasCauseInstanceOf(VezException.class);
      }
    }
  }

  /** TLS resumes the session of a client that reconnects, without checking its certificate. */
  @Test
  @Tag("extended")
  void shouldRejectAnExpiredCertificateOfAClientThatReconnects() throws IOException {
    Broker broker = start("tls.ca_file=" + file("ca.pem"));
    Identity brief = authority.issueClient("brief", Duration.ofSeconds(15));
    ManagedChannel channel = resumingChannel(broker, brief);
    try {
      listQueues(channel);
      channel.enterIdle();
      listQueues(channel);
      channel.enterIdle();
      Instant expiry = brief.certificate().getNotAfter().toInstant();
      Conditions.await(() -> Instant.now().isAfter(expiry));

      assertThatThrownBy(() -> listQueues(channel))
          .hasMessageStartingWith("UNAUTHENTICATED: the client certificate is no longer valid");
    } finally {
      channel.shutdownNow();
    }
  }

  @Test
  void shouldTellUsersOfTheCommandLineWhatToChange() throws IOException {
    write("namesake", CertificateAuthority.create("Vez CA", DAY).identity());
    Broker broker = start("tls.ca_file=" + file("ca.pem"));
    String port = ":" + broker.port();
    String address = "https://localhost" + port;
    String authorities = file("ca.pem").toString();

    assertThat(vez("http://localhost" + port)).contains("if the broker uses TLS, use https://");
    assertThat(vez(address)).contains("unknown CA; specify the CA with --tls-ca-cert");
    assertThat(vez(address, "--tls-ca-cert", file("namesake.pem").toString()))
        .as("another CA with the same name")
        .contains("unknown CA; specify the CA with --tls-ca-cert")
        .doesNotContain("http://");
    assertThat(vez("https://127.0.0.1" + port, "--tls-ca-cert", authorities))
        .contains("does not match the host name; use one of these names in --addr: ", "localhost")
        .doesNotContain("SNIHostName");
    assertThat(vez(address, "--tls-ca-cert", authorities))
        .contains("requires a client certificate", "check --tls-cert and --tls-key");
    assertThat(
            vez(
                address,
                "--tls-ca-cert",
                authorities,
                "--tls-cert",
                file("stranger.pem").toString(),
                "--tls-key",
                file("stranger.key").toString()))
        .contains("requires a client certificate signed by its CA");
  }

  @Test
  void shouldTellUsersWhichSideHasTheProblem() throws IOException {
    write("broker", authority.issueServer(List.of("localhost"), Duration.ofMinutes(-1)));
    Broker broker = start();
    assertThat(
            vez("https://localhost:" + broker.port(), "--tls-ca-cert", file("ca.pem").toString()))
        .contains("its certificate has expired")
        .doesNotContain("http://");
    assertThat(vez("https://localhost:" + brokers.shared().port()))
        .contains("the broker does not use TLS");
  }

  /** Whoever followed the advice to use http:// would send an API key in clear text. */
  @Test
  void shouldNotAdviseAgainstTlsIfACertificateIsRejectedForARareReason() throws IOException {
    CertificateAuthority client = CertificateAuthority.read(file("app.pem"), file("app.key"));
    write("broker", client.issueServer(List.of("localhost"), DAY));
    Files.writeString(
        file("broker.pem"), Files.readString(file("app.pem")), StandardOpenOption.APPEND);
    Broker broker = start();
    String address = "https://localhost:" + broker.port();

    assertThat(vez(address, "--tls-ca-cert", file("ca.pem").toString()))
        .startsWith("Error: cannot connect to the broker at " + address + ": ")
        .contains("keyCertSign")
        .doesNotContain("http://");
  }

  /** The server checks its files every ten seconds. */
  @Test
  @Tag("extended")
  void shouldUseARenewedCertificateWithoutInterruptingAConsumer() throws Exception {
    BlockingQueue<String> delivered = new LinkedBlockingQueue<>();
    Broker broker = start();
    try (TestClient client = client(broker, new TlsOptions(file("ca.pem"), null, null))) {
      join(client.createQueue(NewQueue.named("orders")));
      try (Consumer _ =
          client.consume(
              "orders",
              8,
              message -> CompletableFuture.completedFuture(delivered.add(message.id())))) {
        Identity renewed = other.issueServer(List.of("localhost"), DAY);
        write("broker", renewed);
        Conditions.await("the renewed certificate", () -> isAccepted(broker, "other-ca"));

        assertThat(isAccepted(broker, "ca")).isFalse();
        String id = join(client.enqueue("orders", Map.of(), ByteString.EMPTY));
        assertThat(delivered.poll(60, TimeUnit.SECONDS)).isEqualTo(id);
      }
    }
  }

  /** Whether a new client that trusts this CA can connect. */
  private boolean isAccepted(Broker broker, String authorityFile) {
    try (TestClient client =
        client(broker, new TlsOptions(file(authorityFile + ".pem"), null, null))) {
      return join(client.listQueues()).getQueuesList().size() == 2;
    } catch (CompletionException rejected) {
      return false;
    }
  }

  @Test
  void shouldNotStartWithAKeyThatDoesNotMatch() {
    assertThatThrownBy(() -> start("tls.key_file=" + file("app.key")))
        .isInstanceOf(StartFailure.class)
        .hasMessage(
            "cannot enable TLS: the private key in %s does not match the certificate in %s",
            file("app.key"), file("broker.pem"));
  }

  private Broker start(String... settings) {
    return brokers
        .create()
        .with("tls.cert_file=" + file("broker.pem"), "tls.key_file=" + file("broker.key"))
        .start(settings);
  }

  private static String vez(String address, String... options) {
    String[] all = new String[options.length + 4];
    all[0] = "queue";
    all[1] = "list";
    all[2] = "--addr";
    all[3] = address;
    System.arraycopy(options, 0, all, 4, options.length);
    return Invocation.of(all).err();
  }

  private static TestClient client(Broker broker, TlsOptions tls) {
    return TestClient.of(
        new BrokerAddress("localhost", broker.port()), ClientOptions.DEFAULT.withTls(tls));
  }

  private static ManagedChannel channel(Broker broker, ChannelCredentials credentials) {
    return Grpc.newChannelBuilderForAddress("localhost", broker.port(), credentials).build();
  }

  /** Java's own TLS resumes sessions; the default of gRPC does not. */
  private ManagedChannel resumingChannel(Broker broker, Identity identity) throws IOException {
    return NettyChannelBuilder.forAddress("localhost", broker.port())
        .sslContext(
            GrpcSslContexts.configure(SslContextBuilder.forClient(), SslProvider.JDK)
                .trustManager(authority.identity().certificate())
                .keyManager(identity.key(), identity.certificate())
                .build())
        .build();
  }

  private static void listQueues(ManagedChannel channel) {
    var _ =
        FilaAdminGrpc.newBlockingStub(channel)
            .withDeadlineAfter(60, TimeUnit.SECONDS)
            .listQueues(ListQueuesRequest.getDefaultInstance());
  }

  private TlsOptions tls(String client) {
    return new TlsOptions(file("ca.pem"), file(client + ".pem"), file(client + ".key"));
  }

  private Path file(String name) {
    return brokers.folder().resolve(name);
  }

  private void write(String name, Identity identity) throws IOException {
    Files.writeString(file(name + ".pem"), PemFile.of(identity.certificate()));
    Files.writeString(file(name + ".key"), PemFile.of(identity.key()));
  }
}
