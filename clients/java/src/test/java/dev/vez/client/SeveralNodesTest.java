package dev.vez.client;

import static dev.vez.client.StreamingBroker.CLOSED_PORT;
import static dev.vez.client.StreamingBroker.failed;
import static dev.vez.client.StreamingBroker.failure;
import static dev.vez.client.TestCalls.enqueue;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.vez.protos.fila.v1.EnqueueRequest;
import dev.vez.protos.fila.v1.EnqueueResponse;
import dev.vez.protos.fila.v1.FilaServiceGrpc;
import io.grpc.Grpc;
import io.grpc.InsecureServerCredentials;
import io.grpc.Server;
import io.grpc.ServerServiceDefinition;
import io.grpc.Status;
import io.grpc.stub.StreamObserver;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** A client with the addresses of several nodes, of which some are down or hang. */
@Timeout(60)
final class SeveralNodesTest {

  private final List<Server> nodes = new ArrayList<>();

  @AfterEach
  void stop() {
    nodes.forEach(Server::shutdownNow);
  }

  /** The nodes are tried in random order, so one client alone could be lucky. */
  @Test
  void shouldUseTheNodeThatAnswers() throws IOException {
    try (ServerSocket hanging = new ServerSocket(0, 50, InetAddress.getLoopbackAddress())) {
      String addresses =
          "127.0.0.1:%d,127.0.0.1:%d,no-such-host.invalid,127.0.0.1:%d"
              .formatted(hanging.getLocalPort(), CLOSED_PORT, start("one").getPort());
      for (int i = 0; i < 5; i++) {
        try (VezClient client = client(addresses)) {
          assertThat(enqueue(client)).isEqualTo("one");
        }
      }
    }
  }

  @Test
  void shouldContinueAtAnotherNode() throws IOException, InterruptedException {
    String addresses =
        "127.0.0.1:%d,127.0.0.1:%d".formatted(start("0").getPort(), start("1").getPort());
    try (VezClient client = client(addresses)) {
      String first = enqueue(client);
      assertThat(enqueue(client)).as("calls stay at one node").isEqualTo(first);

      nodes.get(Integer.parseInt(first)).shutdownNow().awaitTermination(10, TimeUnit.SECONDS);

      assertThat(enqueueUntilAccepted(client)).isNotEqualTo(first);
    }
  }

  /** Such a node is cut off from the others, or shuts down. */
  @Test
  void shouldLeaveANodeThatFindsNoLeader() throws IOException {
    String addresses =
        "127.0.0.1:%d,127.0.0.1:%d".formatted(start("").getPort(), start("1").getPort());
    for (int i = 0; i < 5; i++) {
      try (VezClient client = client(addresses)) {
        try {
          enqueue(client);
        } catch (VezException failure) {
          assertThat(failure.reason()).isEqualTo("NOT_LEADER");
        }
        assertThat(enqueue(client)).isEqualTo("1");
      }
    }
  }

  @Test
  @Tag("timing")
  void shouldProduceAndConsumeAtAnotherNode() throws IOException {
    try (StreamingBroker cutOff = new StreamingBroker();
        StreamingBroker healthy = new StreamingBroker()) {
      cutOff.refusal = StreamingBroker.status(Status.Code.UNAVAILABLE, "NOT_LEADER");
      cutOff.onBatch =
          request -> {
            LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(1_100)); // Looks for a leader.
            return failed(request, failure(Status.Code.UNAVAILABLE, "NOT_LEADER"));
          };
      String addresses =
          "127.0.0.1:%d,127.0.0.1:%d"
              .formatted(serve(cutOff.service()).getPort(), serve(healthy.service()).getPort());
      for (int i = 0; i < 3; i++) {
        try (VezClient client = client(addresses);
            Producer producer = client.producer(ProducerOptions.DEFAULT)) {
          producer.publish(Message.of("q", ""));
        }
        int opened = healthy.opened.size();
        try (VezClient client = client(addresses);
            Consumer _ = client.consume("q", ConsumeOptions.DEFAULT, _ -> {})) {
          while (healthy.opened.size() == opened) {
            Thread.onSpinWait();
          }
        }
      }
    }
  }

  @Test
  void shouldFailAtOnceIfNoNodeCanBeReached() {
    try (VezClient client = client("127.0.0.1:" + CLOSED_PORT + ",localhost:" + CLOSED_PORT)) {
      assertThatThrownBy(() -> enqueue(client))
          .isInstanceOfSatisfying(
              VezException.class, failure -> assertThat(failure.isUnreachable()).isTrue());
    }
  }

  @Test
  void shouldRefuseAddressesOfWhichOnlySomeUseTls() {
    assertThatThrownBy(() -> client("https://node1,http://node2"))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageContaining("http://node2:5555");
  }

  private static VezClient client(String addresses) {
    return VezClient.of(BrokerAddress.parseAll(addresses), ClientOptions.DEFAULT);
  }

  /** A call that is sent while the connection ends fails, because it may have been executed. */
  private static String enqueueUntilAccepted(VezClient client) {
    while (true) {
      try {
        return enqueue(client);
      } catch (VezException failure) {
        assertThat(failure.isUnreachable()).isTrue();
      }
    }
  }

  /** A node with Raft groups sends its headers before it looks for a leader. */
  @Test
  void shouldLeaveANodeThatFindsNoLeaderOfAGroup() throws IOException {
    try (StreamingBroker cutOff = new StreamingBroker();
        StreamingBroker healthy = new StreamingBroker()) {
      cutOff.groups.put("q", "");
      healthy.groups.put("q", "");
      cutOff.onBatch =
          _ -> {
            cutOff.endPublishing(StreamingBroker.status(Status.Code.UNAVAILABLE, "NOT_LEADER"));
            return null;
          };
      String addresses =
          "127.0.0.1:%d,127.0.0.1:%d"
              .formatted(serve(cutOff.service()).getPort(), serve(healthy.service()).getPort());
      while (cutOff.batches.isEmpty()) {
        try (VezClient client = client(addresses)) {
          client.publish(Message.of("q", ""));
        }
      }
      assertThat(healthy.batches).isNotEmpty();
    }
  }

  /**
   * Starts a node that answers each message with its own name, or with NOT_LEADER if it has none.
   */
  private Server start(String name) throws IOException {
    return serve(
        new FilaServiceGrpc.FilaServiceImplBase() {
          @Override
          public void enqueue(EnqueueRequest request, StreamObserver<EnqueueResponse> answer) {
            if (name.isEmpty()) {
              answer.onError(StreamingBroker.status(Status.Code.UNAVAILABLE, "NOT_LEADER"));
              return;
            }
            answer.onNext(EnqueueResponse.newBuilder().setMessageId(name).build());
            answer.onCompleted();
          }
        }.bindService());
  }

  private Server serve(ServerServiceDefinition service) throws IOException {
    Server node =
        Grpc.newServerBuilderForPort(0, InsecureServerCredentials.create())
            .addService(service)
            .build()
            .start();
    nodes.add(node);
    return node;
  }
}
