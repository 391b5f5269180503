package dev.vez.app.examples;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.google.protobuf.ByteString;
import dev.vez.app.demo.LoopbackPorts;
import dev.vez.app.harness.LinkProxy;
import dev.vez.app.harness.NewQueue;
import dev.vez.app.harness.Programs;
import dev.vez.app.harness.TestClient;
import dev.vez.app.server.TestConfig;
import dev.vez.app.server.VezServer;
import dev.vez.app.tls.CertificateAuthority;
import dev.vez.app.tls.Identity;
import dev.vez.app.tls.PemFile;
import dev.vez.client.BrokerAddress;
import dev.vez.client.ClientOptions;
import dev.vez.client.TlsOptions;
import dev.vez.ports.runtime.Conditions;
import dev.vez.protos.fila.v1.AckRequest;
import dev.vez.protos.fila.v1.FilaServiceGrpc;
import dev.vez.protos.fila.v1.GetStatsResponse;
import io.grpc.Grpc;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.TlsChannelCredentials;
import io.grpc.stub.MetadataUtils;
import java.io.BufferedReader;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Runs the producer and the worker of each language with an API key, the worker with TLS and the
 * producer without. A worker must accept large messages, and continue if its message is already
 * settled. If it is stopped, it must finish its job and leave all other messages to the next one at
 * once.
 *
 * <p>All languages but Java need programs that a machine may lack, see CONTRIBUTING.md.
 */
@Timeout(300)
final class ExamplesIT {

  private static final Path EXAMPLES = Path.of("..", "examples").toAbsolutePath().normalize();
  private static final String PROTOS =
      Path.of("..", "protos", "src", "main", "protobuf").toAbsolutePath().normalize().toString();
  private static final String API_KEY = "a-bootstrap-key-of-more-than-32-characters";

  /** More than the 4 MiB that gRPC accepts in other languages by default. */
  private static final String LARGE = "large" + " ".repeat(5_000_000);

  /** Exit code of a Java process that was ended by SIGTERM. */
  private static final int TERMINATED = 128 + 15;

  @TempDir private Path folder;

  @SuppressWarnings("NullAway.Init") // before each test
  private VezServer server;

  @SuppressWarnings("NullAway.Init")
  private TestClient client;

  @BeforeEach
  void start() throws IOException {
    CertificateAuthority authority = CertificateAuthority.create("Example CA", Duration.ofDays(1));
    Identity broker = authority.issueServer(List.of("localhost"), Duration.ofDays(1));
    Path authorities = write("ca.pem", PemFile.of(authority.identity().certificate()));
    server =
        VezServer.start(
            TestConfig.with(
                folder.resolve("data"),
                "tls.cert_file=" + write("broker.pem", PemFile.of(broker.certificate())),
                "tls.key_file=" + write("broker.key", PemFile.of(broker.key())),
                "server.max_message_bytes=" + 8 * 1024 * 1024,
                "auth.bootstrap_apikey_file=" + write("api.key", API_KEY)));
    client =
        TestClient.of(
            new BrokerAddress("localhost", server.port()).secured(),
            ClientOptions.DEFAULT
                .withTls(new TlsOptions(authorities, null, null))
                .withApiKey(API_KEY));
  }

  @AfterEach
  void stop() {
    client.close();
    server.close();
  }

  @Test
  void shouldRunJava() throws IOException, InterruptedException {
    List<String> java =
        List.of(
            Path.of(System.getProperty("java.home"), "bin", "java").toString(),
            "--enable-native-access=ALL-UNNAMED",
            "--sun-misc-unsafe-memory-access=allow",
            "-XX:TieredStopAtLevel=1",
            "-XX:+UseSerialGC",
            "-cp",
            System.getProperty("java.class.path"));
    check(
        with(java, EXAMPLES.resolve("java/SendMessages.java").toString()),
        with(java, EXAMPLES.resolve("java/Worker.java").toString()));
  }

  @Test
  @Tag("long")
  void shouldRunPython() throws IOException, InterruptedException {
    String python = "/usr/bin/python3";
    assumeTrue(
        Files.exists(Path.of("/usr/lib/python3/dist-packages/grpc_tools")),
        "requires python3-grpc-tools");
    run(
        python,
        "-m",
        "grpc_tools.protoc",
        "-I" + PROTOS,
        "--python_out=" + folder,
        "--grpc_python_out=" + folder,
        "fila/v1/messages.proto",
        "fila/v1/service.proto");
    check(
        List.of(python, EXAMPLES.resolve("python/producer.py").toString()),
        List.of(python, EXAMPLES.resolve("python/worker.py").toString()));
    checkPings(List.of(python, EXAMPLES.resolve("python/worker.py").toString()));
  }

  @Test
  @Tag("long")
  void shouldRunNode() throws IOException, InterruptedException {
    Programs.assumeInstalled("npm");
    copy("node", folder);
    run("npm", "install", "--ignore-scripts", "--no-audit", "--no-fund");
    check(List.of("node", "producer.mjs"), List.of("node", "worker.mjs"));
    checkPings(List.of("node", "worker.mjs"));
    checkForwarding(List.of("node", "forward.mjs"));
  }

  @Test
  @Tag("long")
  void shouldRunGo() throws IOException, InterruptedException {
    assumeTrue(
        Files.exists(Path.of("/usr/share/gocode/src/google.golang.org/grpc")),
        "requires golang-google-grpc-dev");
    copy("go", Files.createDirectories(folder.resolve("src/example")));
    String names = "Mfila/v1/messages.proto=example/fila,Mfila/v1/service.proto=example/fila";
    run(
        "protoc",
        "-I" + PROTOS,
        "--go_out=src",
        "--go_opt=" + names,
        "--go-grpc_out=src",
        "--go-grpc_opt=" + names,
        "fila/v1/messages.proto",
        "fila/v1/service.proto");
    // Debian's libraries instead of modules.
    run("go", "build", "-o", folder + "/", "example/producer", "example/worker");
    check(List.of(folder + "/producer"), List.of(folder + "/worker"));
    checkPings(List.of(folder + "/worker"));
  }

  private void check(List<String> producer, List<String> worker)
      throws IOException, InterruptedException {
    client.createQueue(NewQueue.named("orders")).toCompletableFuture().join();
    client.setConfig("queue.orders.max_per_consumer", "1").toCompletableFuture().join();

    client
        .enqueue("orders", Map.of("tenant", "acme"), ByteString.copyFromUtf8(LARGE))
        .toCompletableFuture()
        .join();
    String sent =
        run(with(producer, "orders", "acme", "one", "two", "three").toArray(String[]::new));
    assertThat(sent).containsSubsequence("sent one ", "sent two ", "sent three ");

    Process working = start(with(worker, "orders"), "https://localhost:" + server.port());
    try (BufferedReader output = working.inputReader()) {
      List<String> lines = new ArrayList<>();
      for (String line = output.readLine(); line != null; line = output.readLine()) {
        lines.add(line.strip());
        if (line.equals("started one")) {
          ack(sent.replaceFirst("(?s).*sent one (\\S+).*", "$1"));
        } else if (line.equals("started two")) {
          working.toHandle().destroy();
        }
      }
      assertThat(working.waitFor(1, TimeUnit.MINUTES)).isTrue();
      assertThat(working.exitValue()).as("%s", lines).isIn(0, TERMINATED);
      assertThat(lines)
          .containsExactly(
              "started large",
              "finished large",
              "started one",
              "finished one",
              "started two",
              "finished two");
    } finally {
      working.destroyForcibly();
    }
    GetStatsResponse stats = client.queueStats("orders").toCompletableFuture().join();
    assertThat(stats.getDepth()).isEqualTo(1);
    assertThat(stats.getInFlight()).isZero();
  }

  /** A worker that waits for messages must notice that its connection is dead, and open another. */
  private void checkPings(List<String> worker) throws IOException {
    client.createQueue(NewQueue.named("idle")).toCompletableFuture().join();
    int port = LoopbackPorts.free();
    try (LinkProxy firewall = LinkProxy.open(port, server.port())) {
      Process waiting = start(with(worker, "idle"), "https://localhost:" + port);
      try {
        Conditions.await(
            () -> client.queueStats("idle").toCompletableFuture().join().getActiveConsumers() == 1);
        firewall.forgetConnections();
        Conditions.await(
            "the worker to connect again", Duration.ofSeconds(90), firewall::isConnected);
      } finally {
        waiting.destroyForcibly();
      }
    }
  }

  /** Moves the message that the worker has left to another broker. */
  private void checkForwarding(List<String> program) throws IOException {
    try (VezServer other = VezServer.start(TestConfig.with(folder.resolve("other")));
        TestClient target = TestClient.of(new BrokerAddress("localhost", other.port()))) {
      target.createQueue(NewQueue.named("orders")).toCompletableFuture().join();
      Process forwarding =
          start(
              with(program, "https://localhost:" + server.port(), "orders"),
              "http://localhost:" + other.port());
      try {
        Conditions.await(() -> depth(client) == 0);
      } finally {
        forwarding.destroyForcibly();
      }
      assertThat(depth(target)).isEqualTo(1);
    }
  }

  private static long depth(TestClient broker) {
    return broker.queueStats("orders").toCompletableFuture().join().getDepth();
  }

  /** Acks a message before its worker does. */
  private void ack(String messageId) throws IOException {
    Metadata headers = new Metadata();
    headers.put(
        Metadata.Key.of("authorization", Metadata.ASCII_STRING_MARSHALLER), "Bearer " + API_KEY);
    ManagedChannel channel =
        Grpc.newChannelBuilderForAddress(
                "localhost",
                server.port(),
                TlsChannelCredentials.newBuilder()
                    .trustManager(folder.resolve("ca.pem").toFile())
                    .build())
            .intercept(MetadataUtils.newAttachHeadersInterceptor(headers))
            .build();
    try {
      FilaServiceGrpc.newBlockingStub(channel)
          .ack(AckRequest.newBuilder().setQueue("orders").setMessageId(messageId).build());
    } catch (StatusRuntimeException e) {
      // On a slow machine, the worker may be first.
      assertThat(e.getStatus().getCode()).isEqualTo(Status.Code.NOT_FOUND);
    } finally {
      channel.shutdownNow();
    }
  }

  private String run(String... command) throws IOException, InterruptedException {
    Process process = start(List.of(command), "https://localhost:" + server.port());
    String output = String.join("\n", process.inputReader().lines().toList());
    assertThat(process.waitFor()).as(output).isZero();
    return output;
  }

  private Process start(List<String> command, String broker) throws IOException {
    ProcessBuilder builder =
        new ProcessBuilder(command).directory(folder.toFile()).redirectErrorStream(true);
    builder
        .environment()
        .putAll(
            Map.of(
                "VEZ_ADDR",
                broker,
                "VEZ_TLS_CA_CERT",
                folder.resolve("ca.pem").toString(),
                "VEZ_API_KEY",
                API_KEY,
                "VEZ_PROTOS",
                PROTOS,
                "PYTHONPATH",
                folder.toString(),
                "PYTHONDONTWRITEBYTECODE",
                "1",
                "GO111MODULE",
                "off",
                "GOPATH",
                folder + ":/usr/share/gocode",
                "GOCACHE",
                folder.resolve("cache").toString()));
    return builder.start();
  }

  private Path write(String name, String content) throws IOException {
    return Files.writeString(folder.resolve(name), content);
  }

  private static void copy(String example, Path target) throws IOException {
    Path source = EXAMPLES.resolve(example);
    try (Stream<Path> files = Files.walk(source)) {
      for (Path file : files.filter(Files::isRegularFile).toList()) {
        Path copy = target.resolve(source.relativize(file));
        Files.createDirectories(copy.getParent());
        Files.copy(file, copy);
      }
    }
  }

  private static List<String> with(List<String> command, String... arguments) {
    return Stream.concat(command.stream(), Stream.of(arguments)).toList();
  }
}
