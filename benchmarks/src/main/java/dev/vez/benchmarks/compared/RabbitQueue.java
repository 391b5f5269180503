package dev.vez.benchmarks.compared;

import com.google.protobuf.ByteString;
import com.rabbitmq.client.Channel;
import com.rabbitmq.client.Connection;
import com.rabbitmq.client.ConnectionFactory;
import com.rabbitmq.client.MessageProperties;
import dev.vez.cli.demo.LoopbackPorts;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentNavigableMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** A quorum queue in RabbitMQ. */
public final class RabbitQueue implements ComparedQueue {

  /** Erlang's port mapper, and the nodes. */
  private final List<OtherBroker> nodes = new ArrayList<>();

  private final ConnectionFactory connections = new ConnectionFactory();
  private final List<Connection> consumers = new ArrayList<>();
  private final ConcurrentNavigableMap<Long, CompletableFuture<Void>> unconfirmed =
      new ConcurrentSkipListMap<>();
  private final Channel channel;

  /**
   * Starts the broker.
   *
   * @param size number of nodes
   */
  public RabbitQueue(Path folder, int size) throws Exception {
    int epmd = LoopbackPorts.free();
    // The nodes must have the same secret. If it is missing, each creates one.
    Path cookie = Files.writeString(folder.resolve(".erlang.cookie"), "comparison");
    Files.setPosixFilePermissions(cookie, PosixFilePermissions.fromString("r--------"));
    // Otherwise the first node would start one that stays when all nodes have ended.
    nodes.add(new OtherBroker(folder, Map.of(), List.of("epmd", "-port", String.valueOf(epmd))));
    List<Integer> ports = new ArrayList<>();
    for (int node = 1; node <= size; node++) {
      ports.add(LoopbackPorts.free());
    }
    for (int node = 1; node <= size; node++) {
      start(folder, node, size, ports, epmd);
    }
    // A node only accepts connections when it knows the others.
    for (int node = 1; node <= size; node++) {
      nodes.get(node).awaitPort(ports.get(node - 1));
    }
    connections.setHost("127.0.0.1");
    connections.setPort(ports.getFirst());
    channel = connections.newConnection().createChannel();
    channel.queueDeclare(NAME, true, false, false, Map.of("x-queue-type", "quorum"));
    channel.confirmSelect();
    channel.addConfirmListener(
        (tag, multiple) -> confirm(tag, multiple, Optional.empty()),
        (tag, multiple) ->
            confirm(tag, multiple, Optional.of(new IOException("RabbitMQ rejected a message"))));
  }

  private void start(Path home, int node, int size, List<Integer> ports, int epmd)
      throws IOException {
    Path folder = Files.createDirectory(home.resolve("rabbit-" + node));
    String members =
        IntStream.rangeClosed(1, size)
            .mapToObj(
                each ->
                    "cluster_formation.classic_config.nodes.%d = rabbit-%d-%d@localhost\n"
                        .formatted(each, each, epmd))
            .collect(Collectors.joining());
    Path config =
        Files.writeString(
            folder.resolve("rabbitmq.conf"),
            """
            listeners.tcp.default = 127.0.0.1:%d
            cluster_formation.peer_discovery_backend = classic_config
            %s"""
                .formatted(ports.get(node - 1), members));
    Map<String, String> environment =
        Map.of(
            "HOME", home.toString(),
            "ERL_EPMD_PORT", String.valueOf(epmd),
            "RABBITMQ_NODENAME", "rabbit-%d-%d@localhost".formatted(node, epmd),
            "RABBITMQ_DIST_PORT", String.valueOf(LoopbackPorts.free()),
            "RABBITMQ_CONFIG_FILE", config.toString(),
            "RABBITMQ_MNESIA_BASE", folder.resolve("data").toString(),
            "RABBITMQ_LOG_BASE", folder.resolve("logs").toString(),
            "RABBITMQ_ENABLED_PLUGINS_FILE", folder.resolve("plugins").toString());
    nodes.add(new OtherBroker(folder, environment, List.of("rabbitmq-server")));
  }

  private void confirm(long tag, boolean multiple, Optional<IOException> failure) {
    var confirmed = multiple ? unconfirmed.headMap(tag, true) : unconfirmed.subMap(tag, tag + 1);
    for (CompletableFuture<Void> each : confirmed.values()) {
      failure.ifPresentOrElse(each::completeExceptionally, () -> each.complete(null));
    }
    confirmed.clear();
  }

  @Override
  public CompletionStage<?> send(ByteString payload) {
    CompletableFuture<Void> sent = new CompletableFuture<>();
    unconfirmed.put(channel.getNextPublishSeqNo(), sent);
    try {
      channel.basicPublish(
          "", NAME, MessageProperties.MINIMAL_PERSISTENT_BASIC, payload.toByteArray());
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return sent;
  }

  @Override
  public void consume(int prefetch, Consumer<ByteString> onMessage)
      throws IOException, TimeoutException {
    Connection connection = connections.newConnection();
    consumers.add(connection);
    Channel own = connection.createChannel();
    own.basicQos(prefetch);
    own.basicConsume(
        NAME,
        false,
        (_, delivery) -> {
          onMessage.accept(ByteString.copyFrom(delivery.getBody()));
          own.basicAck(delivery.getEnvelope().getDeliveryTag(), false);
        },
        _ -> {});
  }

  @Override
  public void endConsumers() throws IOException {
    for (Connection connection : consumers) {
      connection.close();
    }
    consumers.clear();
  }

  @Override
  public void close() throws IOException {
    endConsumers();
    channel.getConnection().close();
    for (OtherBroker node : nodes.reversed()) {
      node.close();
    }
  }
}
