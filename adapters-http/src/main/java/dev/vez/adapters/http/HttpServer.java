package dev.vez.adapters.http;

import dev.vez.adapters.http.api.ApiHandler;
import dev.vez.adapters.http.broker.Broker;
import dev.vez.adapters.http.broker.ConnectionLimiter;
import dev.vez.adapters.http.broker.RequestReader;
import dev.vez.adapters.http.sqs.SqsHandler;
import io.grpc.Attributes;
import io.grpc.Channel;
import io.prometheus.metrics.model.registry.PrometheusRegistry;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import org.eclipse.jetty.http.HttpHeader;
import org.eclipse.jetty.http.HttpVersion;
import org.eclipse.jetty.server.Handler;
import org.eclipse.jetty.server.HttpConfiguration;
import org.eclipse.jetty.server.HttpConnectionFactory;
import org.eclipse.jetty.server.NetworkConnectionLimit;
import org.eclipse.jetty.server.Server;
import org.eclipse.jetty.server.ServerConnector;
import org.eclipse.jetty.server.SslConnectionFactory;
import org.eclipse.jetty.server.handler.GracefulHandler;
import org.eclipse.jetty.util.VirtualThreads;
import org.eclipse.jetty.util.ssl.SslContextFactory;
import org.eclipse.jetty.util.thread.QueuedThreadPool;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Serves the web console, the JSON API, the API of Amazon SQS, metrics and health over HTTP/1.1,
 * with or without TLS.
 *
 * <p>Each request is handled by a virtual thread, which may block. So a client that waits for
 * messages costs little more than its connection.
 */
public final class HttpServer implements AutoCloseable {

  private static final Logger LOG = LoggerFactory.getLogger(HttpServer.class);

  /** For accepting connections and selecting those with input. */
  private static final int THREADS_MAX = 8;

  /** Time without traffic after which an idle connection is closed. */
  private static final long IDLE_MILLIS_MAX = 60_000;

  /** Accepting pauses while connections being set up exceed the limit by this many. */
  private static final int SET_UP_MAX = 32;

  /** Time for the last responses to reach slow clients. */
  private static final long FLUSH_MILLIS = 2_000;

  /** Content security policy: pages load nothing from other sites, and cannot be framed. */
  private static final String PAGE_POLICY =
      "default-src 'self'; base-uri 'none'; form-action 'none'; frame-ancestors 'none'";

  private final Server server;
  private final ServerConnector connector;

  /**
   * @param broker returns a channel to the broker for the client with a connection, which has the
   *     attributes of a gRPC connection: remote and local address, and the TLS session if there is
   *     one
   * @param isKeyRequired whether the broker requires API keys
   * @param hasCaughtUp whether the node has caught up since its start, for {@code /ready}
   * @param metrics what {@code /metrics} shows
   */
  public HttpServer(
      HttpServerSettings settings,
      Function<Attributes, Channel> broker,
      BooleanSupplier isKeyRequired,
      BooleanSupplier hasCaughtUp,
      PrometheusRegistry metrics) {
    QueuedThreadPool threads = new QueuedThreadPool(THREADS_MAX, 1);
    threads.setName("http");
    threads.setDaemon(true);
    threads.setVirtualThreadsExecutor(VirtualThreads.getNamedVirtualThreadsExecutor("http-"));
    threads.setReservedThreads(0); // Otherwise, they would handle requests.
    server = new Server(threads);
    connector = connector(settings);
    server.addConnector(connector);
    ConnectionLimiter connections = new ConnectionLimiter(settings.connectionsMax());
    connector.addEventListener(connections);
    server.addBean(new NetworkConnectionLimit(settings.connectionsMax() + SET_UP_MAX, connector));
    server.setStopTimeout(FLUSH_MILLIS);

    Broker calls = new Broker(broker, connections);
    RequestReader reader =
        new RequestReader(
            settings.requestBytesMax(), settings.memoryBytesMax(), settings.connectionsMax());
    // The first handler that accepts a request answers it.
    server.setHandler(
        new GracefulHandler(
            new Handler.Sequence(
                new CsrfHandler(isKeyRequired),
                new MetricsHandler(metrics, settings.metricsToken(), reader),
                new HealthHandler(calls, hasCaughtUp),
                new ApiHandler(calls, reader),
                new SqsHandler(calls, reader),
                new ConsoleHandler(calls, settings.hasConsoleActions()))));
  }

  private ServerConnector connector(HttpServerSettings settings) {
    HttpConfiguration configuration = new HttpConfiguration();
    configuration.setSendServerVersion(false);
    configuration.addCustomizer(
        (request, response) -> {
          response.put("Content-Security-Policy", PAGE_POLICY);
          response.put("X-Content-Type-Options", "nosniff");
          response.put(HttpHeader.CACHE_CONTROL, "no-store");
          return request;
        });
    HttpConnectionFactory http = new HttpConnectionFactory(configuration);
    ServerConnector created;
    if (settings.tls() == null) {
      created = new ServerConnector(server, 1, 1, http);
    } else {
      SslContextFactory.Server tls = new SslContextFactory.Server();
      tls.setSslContext(settings.tls());
      // Not required here: the broker rejects calls without a certificate, but not health checks.
      tls.setWantClientAuth(settings.hasClientCertificates());
      SslConnectionFactory factory = new SslConnectionFactory(tls, HttpVersion.HTTP_1_1.asString());
      factory.setEnsureSecureRequestCustomizer(false);
      created = new ServerConnector(server, 1, 1, factory, http);
    }
    created.setHost(settings.address().getHostString());
    created.setPort(settings.address().getPort());
    created.setIdleTimeout(IDLE_MILLIS_MAX);
    // With the default of 50, many clients that connect at once wait for seconds.
    created.setAcceptQueueSize(settings.connectionsMax());
    return created;
  }

  /**
   * Opens the port.
   *
   * @throws UncheckedIOException if the server cannot listen on the address
   */
  public void start() {
    try {
      server.start();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    } catch (Exception e) {
      throw new IllegalStateException("Cannot start the HTTP server", e);
    }
  }

  /** Returns the port. {@link #start} must have been called. */
  public int port() {
    return connector.getLocalPort();
  }

  /**
   * Sends the responses of requests that the broker has answered, and closes all connections. Stop
   * the broker's gRPC server first.
   */
  @Override
  public void close() {
    try {
      server.stop();
    } catch (Exception e) {
      LOG.warn("The HTTP server did not stop cleanly", e);
    }
  }
}
