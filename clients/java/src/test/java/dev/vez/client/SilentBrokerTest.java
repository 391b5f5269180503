package dev.vez.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.time.Duration;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A broker that has lost its power or its network: its connections stay open, but are silent. */
class SilentBrokerTest {

  private static final byte[] SETTINGS_FRAME = {0, 0, 0, 4, 0, 0, 0, 0, 0};
  private static final int RECONNECT_MILLIS_MAX = (int) TimeUnit.SECONDS.toMillis(30);

  @Test
  @Tag("extended")
  void shouldLeaveABrokerThatIsSilent() throws IOException {
    try (ServerSocket listener = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
        VezClient client =
            VezClient.of(BrokerAddress.parse("127.0.0.1:" + listener.getLocalPort()));
        Consumer _ = client.consume("orders", ConsumeOptions.DEFAULT, _ -> {})) {
      listener.setSoTimeout(RECONNECT_MILLIS_MAX);
      try (Socket first = listener.accept()) {
        first.getOutputStream().write(SETTINGS_FRAME);

        assertThatCode(() -> listener.accept().close()).doesNotThrowAnyException();
      }
    }
  }

  @Test
  @Tag("ci")
  void shouldSayWhyCallsWait() {
    String address = "127.0.0.1:" + StreamingBroker.CLOSED_PORT;
    ClientOptions options = ClientOptions.DEFAULT.withTimeout(Duration.ofSeconds(5));
    try (LoggedWarnings warnings = new LoggedWarnings();
        VezClient client = VezClient.of(BrokerAddress.parse(address), options)) {
      assertThatCode(() -> client.declareQueue("orders")).hasMessageContaining(address);
      assertThatCode(() -> client.publish(Message.of("orders", ""))).hasMessageContaining(address);

      assertThat(warnings.containing("No broker is available"))
          .hasSize(2)
          .allMatch(line -> line.contains(address));
    }
  }

  @Test
  @Tag("timing")
  void shouldNotWaitForItWhenClosed() throws IOException {
    try (ServerSocket listener = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      VezClient client = VezClient.of(BrokerAddress.parse("127.0.0.1:" + listener.getLocalPort()));
      CompletionStage<Void> connected = client.connect();
      try (Socket first = listener.accept()) {
        first.getOutputStream().write(SETTINGS_FRAME);
        connected.toCompletableFuture().join();
        Consumer consumer = client.consume("orders", ConsumeOptions.DEFAULT, _ -> {});
        long start = System.nanoTime();

        consumer.close();
        client.close();

        assertThat(Duration.ofNanos(System.nanoTime() - start)).isLessThan(Duration.ofSeconds(4));
      }
    }
  }
}
