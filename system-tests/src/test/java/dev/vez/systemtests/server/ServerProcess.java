package dev.vez.systemtests.server;

import dev.vez.systemtests.harness.Programs;
import java.io.BufferedReader;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Runs {@code vez server} in its own process. */
final class ServerProcess implements AutoCloseable {

  private static final Pattern STARTED = Pattern.compile("listens on 127\\.0\\.0\\.1:(\\d+),");

  private final Process process;
  private final List<String> lines = Collections.synchronizedList(new ArrayList<>());

  /** Interval between checks whether the server has ended. */
  private static final long LOOK_MILLIS = 1_000;

  /** Number of lines that {@link #awaitLine} has searched. Guarded by the lines. */
  private int searched;

  private final CompletableFuture<Integer> port = new CompletableFuture<>();

  /** Reads the log continuously: a process blocks if its output pipe is full. */
  private final Thread reader;

  private ServerProcess(Process process) {
    this.process = process;
    // A virtual thread that reads a pipe keeps its carrier, and could starve the jobs of a test.
    reader = Thread.ofPlatform().daemon().start(this::readLog);
  }

  /** Starts a server on a free loopback port, with further arguments. */
  static ServerProcess start(Path dataFolder, String... args) throws IOException {
    return startOn(dataFolder, 0, args);
  }

  /** Starts a server on this loopback port, with further arguments. */
  static ServerProcess startOn(Path dataFolder, int port, String... args) throws IOException {
    return start(dataFolder, port, Map.of(), args);
  }

  /** Starts a server with further environment variables. */
  static ServerProcess start(
      Path dataFolder, int port, Map<String, String> environment, String... args)
      throws IOException {
    List<String> command = Programs.vez(List.of("-Xmx512m", "-XX:+UseSerialGC"));

    command.addAll(
        List.of(
            "server",
            "--data-dir",
            dataFolder.toString(),
            "--set",
            "server.listen_addr=127.0.0.1:" + port,
            "--set",
            "http.listen_addr="));
    command.addAll(List.of(args));
    ProcessBuilder builder =
        new ProcessBuilder(command)
            .directory(dataFolder.toFile())
            .redirectOutput(ProcessBuilder.Redirect.DISCARD);
    builder.environment().keySet().removeIf(name -> name.matches("(VEZ|FILA)_.*"));
    builder.environment().putAll(environment);
    return new ServerProcess(builder.start());
  }

  private void readLog() {
    try (BufferedReader log = process.errorReader(StandardCharsets.UTF_8)) {
      for (String line = log.readLine(); line != null; line = log.readLine()) {
        synchronized (lines) {
          lines.add(line);
          lines.notifyAll();
        }
        Matcher started = STARTED.matcher(line);
        if (started.find()) {
          port.complete(Integer.parseInt(started.group(1)));
        }
      }
    } catch (IOException e) {
      lines.add("The log cannot be read: " + e);
    }
    port.completeExceptionally(new AssertionError("The server ended before it served: " + lines()));
  }

  /** Waits for the log line which says that the server accepts calls. Returns the port. */
  int awaitPort() throws InterruptedException {
    try {
      return port.get();
    } catch (ExecutionException e) {
      throw new AssertionError(e.getCause());
    }
  }

  /**
   * Waits for the next log line that contains a text, after the one found by the previous call. The
   * line must come while the server runs.
   */
  void awaitLine(String text) throws InterruptedException {
    synchronized (lines) {
      while (true) {
        while (searched < lines.size()) {
          if (lines.get(searched++).contains(text)) {
            return;
          }
        }
        if (!reader.isAlive()) {
          throw new AssertionError("The server ended without the line '" + text + "': " + lines);
        }
        lines.wait(LOOK_MILLIS);
      }
    }
  }

  /** Stops the server with SIGTERM. */
  void terminate() {
    // Uses the handle, because Process.destroy() would close the log while it is read.
    process.toHandle().destroy();
  }

  /** Kills the server with SIGKILL. */
  void kill() {
    process.toHandle().destroyForcibly();
  }

  /** Waits until the server has ended and its log was read. Returns the exit code. */
  int awaitExit() throws InterruptedException {
    if (!process.waitFor(60, TimeUnit.SECONDS)) {
      throw new AssertionError("The server does not end");
    }
    reader.join();
    return process.exitValue();
  }

  boolean isAlive() {
    return process.isAlive();
  }

  /** Log output so far. */
  List<String> lines() {
    synchronized (lines) {
      return List.copyOf(lines);
    }
  }

  /** Stops the server, if necessary with SIGKILL. */
  @Override
  public void close() {
    process.toHandle().destroyForcibly();
  }
}
