package dev.vez.cli;

import dev.vez.app.config.Config;
import dev.vez.app.config.HostAndPort;
import dev.vez.app.server.VezServer;
import java.io.PrintWriter;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/**
 * The life cycle of {@code vez server --temporary}, which stops on a signal or when its parent
 * process exits. Process exit is blocked until {@link #close}, so that the data can be deleted
 * after the server has stopped, even if the signal arrives during startup.
 */
final class TemporaryServer implements AutoCloseable {

  /** Configuration keys that differ from the defaults. {@code --set} overrides them. */
  static final List<String> SETTINGS =
      List.of(
          "server.listen_addr=127.0.0.1:0",
          "http.listen_addr=127.0.0.1:0",
          "server.drain_timeout_ms=1000",
          // The temporary folder of a build machine may be smaller than the default reserve.
          "storage.disk_reserve_bytes=0",
          "log.level=warn");

  private static final long CHECK_MILLIS = 200;

  private final Optional<Long> parent = parentId();
  private final CountDownLatch signal = new CountDownLatch(1);
  private final CompletableFuture<Void> closed = new CompletableFuture<>();

  TemporaryServer() {
    Runnable stop =
        () -> {
          signal.countDown();
          closed.join();
        };
    Runtime.getRuntime().addShutdownHook(new Thread(stop, "stop"));
  }

  /** Starts the server, prints its addresses, and returns when it has stopped. */
  void serve(Config config, PrintWriter out) throws InterruptedException {
    try (VezServer server = VezServer.start(config)) {
      HostAndPort address = new HostAndPort(config.listenAddress().host(), server.port());
      out.println("address: " + config.urlOf(address));
      server.consoleUrl().ifPresent(url -> out.println("console: " + url));
      // Nobody reads the output if the parent ended before this process could learn its ID.
      boolean isWanted = !out.checkError();
      while (isWanted) {
        isWanted = !signal.await(CHECK_MILLIS, TimeUnit.MILLISECONDS) && parentId().equals(parent);
      }
    }
  }

  /** An orphan gets a new parent at once, whereas a killed parent can linger as a zombie. */
  private static Optional<Long> parentId() {
    return ProcessHandle.current().parent().map(ProcessHandle::pid);
  }

  /** Lets the process exit. */
  @Override
  public void close() {
    closed.complete(null);
  }
}
