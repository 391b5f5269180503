package dev.vez.systemtests.outbox;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.vez.cli.demo.LoopbackPorts;
import dev.vez.ports.runtime.Conditions;
import dev.vez.systemtests.harness.Programs;
import java.io.IOException;
import java.io.InputStream;
import java.net.HttpURLConnection;
import java.net.URI;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;

/** {@code vez relay} in a process that ends with this one. Its log goes to standard error. */
public final class RelayProcess implements AutoCloseable {

  private final int port = LoopbackPorts.free();
  private final Process process;

  public RelayProcess(Postgres postgres, String broker) throws IOException {
    // Only brokers may create the class archive.
    List<String> command =
        Programs.vez(List.of("-XX:-AutoCreateSharedArchive", "-Xmx128m", "-XX:+UseSerialGC"));
    command.addAll(
        List.of(
            "relay",
            "--postgres",
            postgres.url(),
            "--addr",
            broker,
            "--http",
            "127.0.0.1:" + port));
    process = new ProcessBuilder(command).redirectErrorStream(true).start();
    Thread.ofPlatform()
        .daemon()
        .start(
            () -> {
              try {
                process.getInputStream().transferTo(System.err);
              } catch (IOException _) {
                // The process was killed.
              }
            });
  }

  /** Waits until {@code /health} responds with a status. */
  void awaitHealth(int status) {
    Conditions.await(
        "the health status " + status,
        () -> {
          assertThat(process.isAlive()).as("the relay is running").isTrue();
          try {
            return get("/health").getResponseCode() == status;
          } catch (IOException starting) {
            return false;
          }
        });
  }

  /** Returns the metrics by name. */
  Map<String, Double> metrics() throws IOException {
    try (InputStream page = get("/metrics").getInputStream()) {
      return new String(page.readAllBytes(), UTF_8)
          .lines()
          .filter(line -> !line.startsWith("#"))
          .map(line -> line.split(" ", 2))
          .collect(Collectors.toMap(words -> words[0], words -> Double.valueOf(words[1])));
    }
  }

  private HttpURLConnection get(String path) throws IOException {
    var request =
        (HttpURLConnection) URI.create("http://127.0.0.1:" + port + path).toURL().openConnection();
    request.setRequestProperty("Connection", "close");
    return request;
  }

  /** Sends SIGTERM. The result completes when the process has ended. */
  CompletableFuture<Process> terminate() {
    process.toHandle().destroy();
    return process.onExit();
  }

  /** Sends SIGKILL, and waits. */
  @Override
  public void close() {
    process.destroyForcibly().onExit().join();
  }
}
