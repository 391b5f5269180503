package dev.vez.app.server;

import java.io.IOException;
import java.util.concurrent.atomic.AtomicBoolean;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Notifies systemd when this broker is ready, if it runs as a service of {@code Type=notify}. Uses
 * the program {@code systemd-notify}, because Java cannot send datagrams to a Unix domain socket.
 */
final class SystemdService {

  private static final Logger LOG = LoggerFactory.getLogger(SystemdService.class);

  private final AtomicBoolean isReady = new AtomicBoolean();

  /** Only the first call has an effect. Does not wait for the program. */
  void ready() {
    if (System.getenv("NOTIFY_SOCKET") == null || isReady.getAndSet(true)) {
      return;
    }
    try {
      var _ = new ProcessBuilder("systemd-notify", "--ready").inheritIO().start();
    } catch (IOException e) {
      LOG.warn("Cannot notify systemd that this broker is ready: {}", e.getMessage());
    }
  }
}
