package dev.vez.benchmarks.compared;

import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/** A process of another broker. */
public final class OtherBroker implements AutoCloseable {

  private static final long START_SECONDS_MAX = 60;

  private final Process process;

  /** Starts a program that writes its output to a file {@code log} in its folder. */
  OtherBroker(Path folder, Map<String, String> environment, List<String> command)
      throws IOException {
    ProcessBuilder builder =
        new ProcessBuilder(command)
            .directory(folder.toFile())
            .redirectErrorStream(true)
            .redirectOutput(folder.resolve("log").toFile());
    builder.environment().putAll(environment);
    process = builder.start();
    Runtime.getRuntime().addShutdownHook(new Thread(this::close, "end other broker"));
  }

  /** Starts Redis, which syncs every write before it answers. */
  public static OtherBroker redis(Path folder, int port) throws IOException, InterruptedException {
    OtherBroker broker =
        new OtherBroker(
            folder,
            Map.of(),
            List.of(
                "redis-server",
                "--port",
                String.valueOf(port),
                "--bind",
                "127.0.0.1",
                "--appendonly",
                "yes",
                "--appendfsync",
                "always",
                "--save",
                ""));
    broker.awaitPort(port);
    return broker;
  }

  /**
   * Starts PostgreSQL with its default settings, and runs a script. The user is {@code postgres}.
   */
  public static OtherBroker postgres(Path folder, int port, String script)
      throws IOException, InterruptedException {
    List<String> command = new ArrayList<>();
    if ("root".equals(System.getProperty("user.name"))) { // PostgreSQL refuses to run as root.
      Files.setOwner(
          folder,
          folder.getFileSystem().getUserPrincipalLookupService().lookupPrincipalByName("postgres"));
      folder.resolve("..").toFile().setExecutable(true, /* ownerOnly= */ false);
      command.addAll(List.of("setpriv", "--reuid=postgres", "--regid=postgres", "--clear-groups"));
    }
    command.addAll(
        List.of(
            "sh",
            "-ec",
            """
   PATH=$(pg_config --bindir):$PATH
   initdb --auth=trust --username=postgres --no-sync
   echo "$SCRIPT" | postgres --single -j postgres
   exec postgres -h 127.0.0.1 -k ''
   """));
    OtherBroker server =
        new OtherBroker(
            folder,
            Map.of("PGDATA", "data", "PGPORT", String.valueOf(port), "SCRIPT", script),
            command);
    server.awaitPort(port);
    return server;
  }

  /** Waits until a port accepts connections. */
  void awaitPort(int port) throws IOException, InterruptedException {
    long end = System.nanoTime() + TimeUnit.SECONDS.toNanos(START_SECONDS_MAX);
    while (true) {
      try (Socket _ = new Socket(InetAddress.getLoopbackAddress(), port)) {
        return;
      } catch (IOException notYet) {
        if (!process.isAlive() || System.nanoTime() > end) {
          throw notYet;
        }
        TimeUnit.MILLISECONDS.sleep(50);
      }
    }
  }

  @Override
  public void close() {
    process.descendants().forEach(ProcessHandle::destroyForcibly);
    process.destroyForcibly();
  }
}
