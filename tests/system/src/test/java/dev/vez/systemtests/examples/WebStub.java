package dev.vez.systemtests.examples;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** A web server on a loopback port. Each request stays open until the test answers it. */
final class WebStub implements AutoCloseable {

  record Request(HttpExchange exchange, String body) {

    String path() {
      return exchange.getRequestURI().getPath();
    }

    @Nullable String header(String name) {
      return exchange.getRequestHeaders().getFirst(name);
    }

    void answer(int status, String json) throws IOException {
      try (exchange) {
        exchange.getResponseHeaders().set("Content-Type", "application/json");
        exchange.sendResponseHeaders(status, 0);
        exchange.getResponseBody().write(json.getBytes(UTF_8));
      }
    }
  }

  private final BlockingQueue<Request> requests = new LinkedBlockingQueue<>();
  private final HttpServer server;

  WebStub() throws IOException {
    server = HttpServer.create(new InetSocketAddress(InetAddress.ofLiteral("127.0.0.1"), 0), 0);
    server.createContext(
        "/",
        exchange ->
            requests.add(
                new Request(
                    exchange, new String(exchange.getRequestBody().readAllBytes(), UTF_8))));
    server.start();
  }

  String url() {
    return "http://127.0.0.1:" + server.getAddress().getPort();
  }

  /** Waits up to a minute for the next request. */
  Request next() throws InterruptedException {
    Request request = requests.poll(1, TimeUnit.MINUTES);
    if (request == null) {
      throw new AssertionError("Expected a request within a minute");
    }
    return request;
  }

  @Override
  public void close() {
    server.stop(0);
  }
}
