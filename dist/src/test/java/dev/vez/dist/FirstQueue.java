package dev.vez.dist;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * The first queue of the documentation: a broker, three messages, and their fair delivery. A script
 * chooses the tenant of one message, to show that the package can run scripts.
 */
final class FirstQueue {

  private static final String SCRIPT =
      "function on_enqueue(msg) return { fairness_key = msg.headers[\"tenant\"] } end";
  private static final long START_SECONDS = 120;
  private static final int SIGTERM_STATUS = 143;

  private final Host host;
  private final List<String> vez;
  private final int port;

  private FirstQueue(Host host, List<String> vez, int port) {
    this.host = host;
    this.vez = vez;
    this.port = port;
  }

  /**
   * Starts a broker, uses it and stops it.
   *
   * @param vez the command that starts Vez, without arguments
   * @param data a folder in which the unprivileged user may create the data folder
   * @param log receives the output of the broker
   * @param options further options of the server
   */
  static void complete(Host host, List<String> vez, String data, Path log, String... options)
      throws IOException, InterruptedException {
    complete(host, vez, data, log, () -> {}, options);
  }

  /**
   * Starts a broker, uses it and stops it.
   *
   * @param afterUse called before the broker stops
   */
  static void complete(
      Host host, List<String> vez, String data, Path log, Runnable afterUse, String... options)
      throws IOException, InterruptedException {
    int port;
    try (ServerSocket socket = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      port = socket.getLocalPort();
    }
    FirstQueue queue = new FirstQueue(host, vez, port);
    List<String> server =
        new ArrayList<>(
            List.of(
                "server",
                "--data-dir=" + data + "/data",
                "--set=server.listen_addr=127.0.0.1:" + port,
                "--set=http.listen_addr="));
    server.addAll(List.of(options));
    Process broker =
        queue
            .vez(server.toArray(String[]::new))
            .redirectErrorStream(true)
            .redirectOutput(log.toFile())
            .start();
    try {
      queue.awaitStart(broker, log);
      queue.use();
      afterUse.run();
      broker.destroy();
      assertThat(broker.waitFor(START_SECONDS, TimeUnit.SECONDS)).isTrue();
      assertThat(broker.exitValue()).as(Files.readString(log)).isIn(0, SIGTERM_STATUS);
      // Native libraries must be complete, although there are substitutes for some of them.
      assertThat(log).content().doesNotContain("could not be loaded");
    } finally {
      broker.destroyForcibly();
    }
  }

  private void use() {
    run("queue", "create", "orders", "--on-enqueue", SCRIPT);
    run("publish", "orders", "first", "--tenant", "acme");
    run("publish", "orders", "second", "--tenant", "acme");
    run("publish", "orders", "third", "--tenant", "acme", "--header", "tenant=zenith");
    assertThat(run("consume", "orders", "--count", "3"))
        .containsSubsequence("first", "third", "second");
  }

  private void awaitStart(Process broker, Path log) throws IOException, InterruptedException {
    long end = System.nanoTime() + TimeUnit.SECONDS.toNanos(START_SECONDS);
    while (!Files.readString(log).contains("listens on")) {
      assertThat(broker.isAlive()).as(Files.readString(log)).isTrue();
      assertThat(System.nanoTime()).as(Files.readString(log)).isLessThan(end);
      TimeUnit.MILLISECONDS.sleep(50);
    }
  }

  private String run(String... arguments) {
    return Host.run(vez(arguments));
  }

  private ProcessBuilder vez(String... arguments) {
    List<String> command = new ArrayList<>(vez);
    command.addAll(List.of(arguments));
    ProcessBuilder builder = host.unprivileged(command);
    builder.environment().put("VEZ_ADDR", "http://127.0.0.1:" + port);
    return builder;
  }
}
