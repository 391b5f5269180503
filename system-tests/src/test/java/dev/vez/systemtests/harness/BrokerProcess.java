package dev.vez.systemtests.harness;

import dev.vez.cli.DemoNode;
import dev.vez.cli.demo.LoopbackPorts;
import dev.vez.client.BrokerAddress;
import dev.vez.client.ClientOptions;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;

/**
 * A broker in its own Java process, on a free loopback port. To restart a broker, start a new
 * process with the same {@link BrokerSpec}. It gets another port, so the address of a connection
 * identifies the process.
 *
 * <p>No process is left behind: {@link #close} kills it, and so does the end of the test process.
 * If the test process itself is killed, the broker notices and halts (see {@link DemoNode}).
 */
public final class BrokerProcess implements AutoCloseable {

  private static final AtomicInteger NUMBERS = new AtomicInteger();
  private static final Set<Process> ALIVE = ConcurrentHashMap.newKeySet();
  private static final int PORT_TRIES = 3;
  private static final long POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(2);
  private static final ClientOptions PROBE =
      ClientOptions.DEFAULT
          .withConnectTimeout(Duration.ofSeconds(2))
          .withTimeout(Duration.ofSeconds(5))
          .withMaxMessageBytes(4 * 1024 * 1024);

  static {
    Runtime.getRuntime()
        .addShutdownHook(new Thread(() -> ALIVE.forEach(Process::destroyForcibly), "reaper"));
  }

  private final int number;
  private final Process process;
  private final BrokerAddress address;
  private final Path output;
  private final ClientOptions probe;
  private final long startedAt;
  private volatile Duration servingAfter = Duration.ZERO;

  private BrokerProcess(
      int number, Process process, BrokerAddress address, Path output, ClientOptions probe) {
    this.number = number;
    this.process = process;
    this.address = address;
    this.output = output;
    this.probe = probe;
    this.startedAt = System.nanoTime();
  }

  /** Starts a process without waiting until it accepts calls. */
  public static BrokerProcess start(BrokerSpec spec) {
    return start(spec, LoopbackPorts.free());
  }

  /** Like {@link #start(BrokerSpec)}, on a given port. */
  public static BrokerProcess start(BrokerSpec spec, int port) {
    int number = NUMBERS.incrementAndGet();
    Path config = spec.folder().resolve("vez-" + number + ".toml");
    Path output = spec.folder().resolve("server-" + number + ".log");
    Map<String, String> settings = new TreeMap<>(spec.settings());
    settings.put("server.listen_addr", "\"127.0.0.1:" + port + "\"");
    settings.putIfAbsent("http.listen_addr", "\"\"");
    try {
      Files.createDirectories(spec.folder());
      Files.writeString(config, Programs.toml(settings));
      Process process =
          new ProcessBuilder(Programs.server(spec, config))
              .directory(spec.folder().toFile())
              .redirectErrorStream(true)
              .redirectOutput(output.toFile())
              .start();
      ALIVE.add(process);
      String apiKey = settings.getOrDefault("auth.bootstrap_apikey", "").replace("\"", "");
      return new BrokerProcess(
          number,
          process,
          new BrokerAddress("127.0.0.1", port),
          output,
          apiKey.isEmpty() ? PROBE : PROBE.withApiKey(apiKey));
    } catch (IOException e) {
      throw new UncheckedIOException("Cannot start a broker in " + spec.folder(), e);
    }
  }

  /** Starts a process with 256 MiB of heap, and waits until it accepts calls. */
  public static BrokerProcess startServing(Path folder) {
    return startServing(BrokerSpec.in(folder).withJvmFlags("-Xmx256m"), Duration.ofSeconds(60));
  }

  /**
   * Starts a process and waits until it accepts calls. Retries with another port if the first was
   * taken.
   */
  public static BrokerProcess startServing(BrokerSpec spec, Duration limit) {
    for (int tries = 1; ; tries++) {
      BrokerProcess broker = start(spec);
      try {
        broker.awaitServing(limit);
        return broker;
      } catch (AssertionError failure) {
        broker.close();
        if (tries == PORT_TRIES || !broker.output().contains("the address is in use")) {
          throw failure;
        }
      }
    }
  }

  /** Number of this process, unique in the test run and increasing. */
  public int number() {
    return number;
  }

  /** Process ID. */
  public long pid() {
    return process.pid();
  }

  /** {@link #number} and {@link #address}. */
  public Endpoint endpoint() {
    return new Endpoint(number, address);
  }

  /** Client address. */
  public BrokerAddress address() {
    return address;
  }

  /** Options for short calls, with the bootstrap key if the broker has one. */
  ClientOptions probe() {
    return probe;
  }

  /** Start time on the clock of {@link System#nanoTime}. */
  public long startedAt() {
    return startedAt;
  }

  /** Time from the start until the process was first known to accept calls; zero before. */
  public Duration servingAfter() {
    return servingAfter;
  }

  /** Whether the process is running. */
  public boolean isAlive() {
    return process.isAlive();
  }

  /**
   * Waits until the port is open.
   *
   * @return the time since the start
   * @throws AssertionError if this takes longer than {@code limit}, or the process ends
   */
  public Duration awaitPort(Duration limit) {
    while (true) {
      if (!process.isAlive()) {
        throw new AssertionError(describe("ended with exit code " + process.exitValue()));
      }
      try (Socket socket = new Socket()) {
        socket.connect(new InetSocketAddress(address.host(), address.port()), 1_000);
        return sinceStart();
      } catch (IOException notYet) {
        if (sinceStart().compareTo(limit) > 0) {
          throw new AssertionError(describe("did not open its port within " + limit), notYet);
        }
      }
      LockSupport.parkNanos(POLL_NANOS);
    }
  }

  /**
   * Waits until the process responds to calls.
   *
   * @return the time since the start
   * @throws AssertionError if this takes longer than {@code limit}, or the process ends
   */
  public Duration awaitServing(Duration limit) {
    awaitPort(limit);
    while (true) {
      try (TestClient client = TestClient.of(address, probe)) {
        var _ = client.listQueues().toCompletableFuture().join();
        servingAfter = sinceStart();
        return servingAfter;
      } catch (CompletionException notYet) {
        if (!process.isAlive() || sinceStart().compareTo(limit) > 0) {
          throw new AssertionError(describe("does not serve"), notYet);
        }
      }
      LockSupport.parkNanos(POLL_NANOS);
    }
  }

  /** Sends SIGKILL and waits until the process has ended. */
  public void kill() {
    process.destroyForcibly();
    awaitExit(Duration.ofSeconds(30));
  }

  /** Sends SIGTERM without waiting. */
  public void terminate() {
    // Uses the handle, because Process.destroy() also closes the pipe, and DemoNode would halt the
    // process first.
    process.toHandle().destroy();
  }

  /**
   * Pauses the process with SIGSTOP for {@code length}, then resumes it with SIGCONT and returns.
   * The process is also resumed if the test process ends in the meantime.
   */
  public void pause(Duration length) {
    String pid = Long.toString(pid());
    String seconds = Double.toString(length.toMillis() / 1e3);
    Programs.run(List.of("sh", "-c", "kill -STOP $0; sleep $1; kill -CONT $0", pid, seconds));
  }

  /**
   * Waits until the process has ended.
   *
   * @return the exit code, or 128 plus the signal number
   * @throws AssertionError if this takes longer than {@code limit}
   */
  public int awaitExit(Duration limit) {
    try {
      if (!process.waitFor(limit.toNanos(), TimeUnit.NANOSECONDS)) {
        throw new AssertionError(describe("did not end within " + limit));
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new AssertionError(describe("was still running when the test was interrupted"), e);
    }
    ALIVE.remove(process);
    return process.exitValue();
  }

  /** Output of the process so far. */
  public String output() {
    try {
      return Files.readString(output);
    } catch (IOException e) {
      throw new UncheckedIOException("Cannot read " + output, e);
    }
  }

  /** Returns the size of the heap after a full collection, in bytes. */
  public long liveHeapBytes() throws IOException {
    String jcmd = Path.of(System.getProperty("java.home"), "bin", "jcmd").toString();
    Process tool = new ProcessBuilder(jcmd, Long.toString(pid()), "GC.class_histogram").start();
    String histogram =
        new String(tool.getInputStream().readAllBytes(), StandardCharsets.UTF_8).strip();
    return Long.parseLong(histogram.substring(histogram.lastIndexOf(' ') + 1)); // The total.
  }

  /** Kills the process if it is still running. */
  @Override
  public void close() {
    kill();
  }

  private Duration sinceStart() {
    return Duration.ofNanos(System.nanoTime() - startedAt);
  }

  private String describe(String problem) {
    return "Broker process %d %s. It printed to %s:%n%s"
        .formatted(number, problem, output, output());
  }
}
