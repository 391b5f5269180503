package dev.vez.cli;

import dev.vez.app.config.Config;
import dev.vez.app.config.ConsensusLibrary;
import dev.vez.app.runtime.NettySettings;
import dev.vez.app.server.VezServer;
import dev.vez.app.tls.GeneratedSecret;
import dev.vez.cli.demo.Demo;
import dev.vez.cli.demo.DemoCluster;
import dev.vez.cli.demo.DemoConfig;
import dev.vez.cli.demo.LoopbackPorts;
import dev.vez.client.BrokerAddress;
import dev.vez.client.ClientOptions;
import dev.vez.client.Consumer;
import dev.vez.client.Message;
import dev.vez.client.VezClient;
import dev.vez.protos.fila.v1.AckRequest;
import dev.vez.protos.fila.v1.ConsumeRequest;
import dev.vez.protos.fila.v1.ConsumeResponse;
import dev.vez.protos.fila.v1.EnqueueRequest;
import dev.vez.protos.fila.v1.FilaServiceGrpc;
import dev.vez.protos.vez.v1.ClusterAdminGrpc;
import dev.vez.protos.vez.v1.TransferLeadershipRequest;
import io.grpc.Channel;
import io.grpc.StatusRuntimeException;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;

/**
 * Main class of the training run that produces the server's start-up (AOT) cache. To load the
 * classes that servers use, it runs the following in one process: the demo; a three-node cluster
 * per consensus library, with leadership transfers and leader shutdowns; {@code fila.v1} calls; and
 * a server restart through the command line.
 */
final class StartUpTraining {

  private static final int NOISY_MESSAGES = 500;
  private static final String QUEUE = "training";
  private static final int MESSAGES = 5_000;
  private static final int FILA_ROUNDS = 300;
  private static final int FILA_CALLS = 5;
  private static final Message MESSAGE = Message.of(QUEUE, new byte[1_024]);
  private static final long LEADING_MILLIS = 500;

  private StartUpTraining() {}

  /**
   * Runs the training and ends the process.
   *
   * @param args an empty working folder; the caller deletes it after the process has ended, since a
   *     server uses it until then
   */
  public static void main(String[] args) throws InterruptedException {
    NettySettings.apply();
    PrintWriter out = new PrintWriter(System.out, true, StandardCharsets.UTF_8);
    try {
      train(Path.of(args[0]), out);
      System.exit(0);
    } catch (IOException | RuntimeException | Error failure) {
      failure.printStackTrace(out);
      // Ends threads that are still running, so that the caller does not wait for them.
      System.exit(1);
    }
  }

  private static void train(Path folder, PrintWriter out) throws IOException, InterruptedException {
    Path alone = folder.resolve("alone");
    new Demo(NOISY_MESSAGES, out, false).run(DemoConfig.of(alone), Duration.ZERO);
    for (ConsensusLibrary library : ConsensusLibrary.values()) {
      workInCluster(folder.resolve(library.name()), library);
      out.printf("A cluster with %s accepted all messages.%n", library);
    }
    workThroughFila(alone);
    startByCommand(alone);
    out.println("A restarted server accepted a message.");
  }

  /** Enqueues, consumes and acks with the unary calls of {@code fila.v1}. */
  private static void workThroughFila(Path data) throws InterruptedException {
    try (VezServer server = VezServer.start(DemoConfig.of(data));
        VezClient client = VezClient.of(new BrokerAddress("127.0.0.1", server.port()))) {
      client.declareQueue(QUEUE);
      Channel channel = client.unwrap(Channel.class);
      FilaServiceGrpc.FilaServiceFutureStub fila = FilaServiceGrpc.newFutureStub(channel);
      Iterator<ConsumeResponse> deliveries =
          FilaServiceGrpc.newBlockingStub(channel)
              .consume(ConsumeRequest.newBuilder().setQueue(QUEUE).build());
      for (int round = 0; round < FILA_ROUNDS; round++) {
        List<Future<?>> calls = new ArrayList<>();
        for (int i = 0; i < FILA_CALLS; i++) {
          calls.add(fila.enqueue(EnqueueRequest.newBuilder().setQueue(QUEUE).build()));
        }
        while (calls.size() < 2 * FILA_CALLS) {
          ConsumeResponse next = deliveries.next();
          if (next.hasMessage()) {
            String id = next.getMessage().getId();
            calls.add(fila.ack(AckRequest.newBuilder().setQueue(QUEUE).setMessageId(id).build()));
          }
        }
        for (Future<?> call : calls) {
          call.get();
        }
      }
    } catch (ExecutionException e) {
      throw new IllegalStateException("A call failed during the training run", e);
    }
  }

  /** Starts a server that runs until the process ends. Returns once it has accepted a message. */
  private static void startByCommand(Path data) throws IOException {
    int port = LoopbackPorts.free();
    String[] command = {
      "server",
      "--config=" + Files.createFile(data.resolveSibling("vez.toml")),
      "--data-dir=" + data,
      "--set=server.listen_addr=127.0.0.1:" + port,
      "--set=http.listen_addr=127.0.0.1:0",
      "--set=server.drain_timeout_ms=1000"
    };
    Thread.ofPlatform().daemon().name("server").start(() -> VezCommand.main(command));
    try (VezClient client = VezClient.of(new BrokerAddress("127.0.0.1", port))) {
      // The client retries until the server accepts calls.
      client.publish(MESSAGE);
    }
  }

  /**
   * Sends and consumes messages through one node of a cluster, and transfers its leadership.
   *
   * @throws dev.vez.client.VezException if the cluster does not accept all messages
   */
  static void workInCluster(Path folder, ConsensusLibrary library) throws InterruptedException {
    List<VezServer> servers = start(folder, library);
    BrokerAddress last = new BrokerAddress("127.0.0.1", servers.getLast().port());
    try (VezClient client = VezClient.of(last, ClientOptions.DEFAULT)) {
      client.declareQueue(QUEUE);
      Consumer _ = client.consume(QUEUE, 1, _ -> {});
      client.publishAll(Collections.nCopies(MESSAGES, MESSAGE));
      transferLeadership(client);
    } finally {
      // One by one, so that each node can transfer leadership to a remaining node.
      servers.forEach(VezServer::close);
    }
  }

  private static List<VezServer> start(Path folder, ConsensusLibrary library) {
    String secret = GeneratedSecret.create();
    int first = LoopbackPorts.free();
    List<CompletableFuture<VezServer>> starting = new ArrayList<>();
    for (int node = 1; node <= DemoCluster.NODES; node++) {
      Config config =
          DemoConfig.of(
              folder.resolve("node-" + node),
              Map.of("VEZ_CLUSTER_SECRET", secret),
              "server.listen_addr=127.0.0.1:" + LoopbackPorts.free(),
              "cluster.enabled=true",
              "cluster.node_id=" + node,
              "cluster.bind_addr=127.0.0.1:" + (node == 1 ? first : LoopbackPorts.free()),
              "cluster.peers=" + (node == 1 ? "" : "127.0.0.1:" + first),
              "cluster.consensus=" + library.configName());
      // In parallel: the start of a joining node blocks until the members have added it.
      starting.add(
          CompletableFuture.supplyAsync(
              () -> VezServer.start(config), task -> Thread.ofPlatform().daemon().start(task)));
    }
    return starting.stream().map(CompletableFuture::join).toList();
  }

  /** Transfers the leadership to each node in turn. */
  private static void transferLeadership(VezClient client) throws InterruptedException {
    for (int node = 1; node <= DemoCluster.NODES; node++) {
      try {
        var _ =
            ClusterAdminGrpc.newBlockingStub(client.unwrap(Channel.class))
                .withDeadlineAfter(Duration.ofSeconds(30))
                .transferLeadership(TransferLeadershipRequest.newBuilder().setNodeId(node).build());
      } catch (StatusRuntimeException failed) {
        // A failed transfer only makes the cache less complete.
      }
      TimeUnit.MILLISECONDS.sleep(LEADING_MILLIS);
    }
  }
}
