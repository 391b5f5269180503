package dev.vez.adapters.http;

import static org.assertj.core.api.Assertions.assertThat;

import dev.vez.adapters.http.broker.RequestReader;
import io.prometheus.metrics.model.registry.PrometheusRegistry;
import io.prometheus.metrics.model.snapshots.GaugeSnapshot;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import org.eclipse.jetty.server.Server;
import org.eclipse.jetty.server.ServerConnector;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
final class MetricsHandlerTest {

  private static final int PAGE_BYTES = 1 << 20;
  private static final int SOCKET_BUFFER_BYTES = 4096;

  @Test
  void shouldLimitTheMemoryOfUnreadResponses() throws Exception {
    GaugeSnapshot large =
        GaugeSnapshot.builder()
            .name("large")
            .help("a".repeat(PAGE_BYTES))
            .dataPoint(GaugeSnapshot.GaugeDataPointSnapshot.builder().value(1).build())
            .build();
    PrometheusRegistry metrics = new PrometheusRegistry();
    metrics.register(() -> large);
    Server server = new Server();
    ServerConnector connector = new ServerConnector(server);
    connector.setHost(InetAddress.getLoopbackAddress().getHostAddress());
    connector.setAcceptedSendBufferSize(SOCKET_BUFFER_BYTES);
    server.addConnector(connector);
    server.setHandler(new MetricsHandler(metrics, null, new RequestReader(1, PAGE_BYTES, 1)));
    server.start();
    try {
      int port = connector.getLocalPort();
      try (Socket slow = new Socket()) {
        assertThat(scrape(slow, port)).isEqualTo(200);
        assertThat(scrape(port)).isEqualTo(429);
      }

      int status = scrape(port);
      while (status == 429) { // until the server has noticed the disconnect
        status = scrape(port);
      }
      assertThat(status).isEqualTo(200);
    } finally {
      server.stop();
    }
  }

  private static int scrape(int port) throws IOException {
    try (Socket socket = new Socket()) {
      return scrape(socket, port);
    }
  }

  /** Returns the status, and reads nothing else of the response. */
  private static int scrape(Socket socket, int port) throws IOException {
    socket.setReceiveBufferSize(SOCKET_BUFFER_BYTES);
    socket.connect(new InetSocketAddress(InetAddress.getLoopbackAddress(), port));
    socket
        .getOutputStream()
        .write(
            "GET /metrics HTTP/1.1\r\nHost: localhost\r\n\r\n".getBytes(StandardCharsets.US_ASCII));
    String line = new String(socket.getInputStream().readNBytes(12), StandardCharsets.US_ASCII);
    return Integer.parseInt(line.substring("HTTP/1.1 ".length()));
  }
}
