package dev.vez.benchmarks;

import dev.vez.cli.demo.LoopbackPorts;
import dev.vez.client.BrokerAddress;
import dev.vez.client.ClientOptions;
import dev.vez.client.VezClient;
import dev.vez.protos.fila.v1.FilaAdminGrpc;
import dev.vez.protos.fila.v1.ListQueuesRequest;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.management.ManagementFactory;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** A broker that runs in its own process, as in production. */
public final class BrokerUnderTest implements AutoCloseable {

  private static final long START_MILLIS_MAX = 60_000;

  private static final Set<Process> RUNNING = ConcurrentHashMap.newKeySet();
  private static volatile boolean ending;

  private final Path folder;
  private final List<String> jvmOptions;
  private final int port;
  private final int httpPort = LoopbackPorts.free();
  private ClientOptions clientOptions = ClientOptions.DEFAULT;
  private @Nullable Process process;

  /** Prepares a broker without a cluster, but does not start it. */
  public BrokerUnderTest(Path folder, List<String> jvmOptions) throws IOException {
    this(folder, jvmOptions, LoopbackPorts.free(), "");
  }

  /** Likewise, for a configuration that requires TLS or an API key of its clients. */
  public BrokerUnderTest(Path folder, String sections, ClientOptions clientOptions)
      throws IOException {
    this(folder, List.of(), LoopbackPorts.free(), sections);
    this.clientOptions = clientOptions;
  }

  /**
   * Prepares a broker, but does not start it.
   *
   * @param folder data folder of this broker; must exist
   * @param port port for clients
   * @param sections the configuration except {@code [server]} and {@code [http]}
   */
  public BrokerUnderTest(Path folder, List<String> jvmOptions, int port, String sections)
      throws IOException {
    this.folder = folder;
    this.jvmOptions = jvmOptions;
    this.port = port;
    Files.writeString(
        folder.resolve("vez.toml"),
        "[server]\nlisten_addr = \"127.0.0.1:"
            + port
            + "\"\n[http]\nlisten_addr = \"127.0.0.1:"
            + httpPort
            + "\"\n"
            + sections);
  }

  /** Starts the broker. Returns the milliseconds until it answered a call. */
  public long start() throws IOException, InterruptedException {
    long startNanos = System.nanoTime();
    launch();
    while (!answers()) {
      long waited = TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - startNanos);
      if (!running().isAlive() || waited > START_MILLIS_MAX) {
        abandon();
        throw new IllegalStateException(
            "The broker did not start:\n" + Files.readString(folder.resolve("log")));
      }
      TimeUnit.MILLISECONDS.sleep(10);
    }
    return TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - startNanos);
  }

  /** Returns the start of a command that runs {@code vez} with the JVM options of this broker. */
  public List<String> vezCommand() {
    List<String> command = new ArrayList<>();
    command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
    command.add("--enable-native-access=ALL-UNNAMED");
    command.add("--sun-misc-unsafe-memory-access=allow");
    command.addAll(ownJvmOptions());
    command.addAll(jvmOptions);
    command.add("-cp");
    command.add(System.getProperty("java.class.path"));
    command.add("dev.vez.cli.Vez");
    return command;
  }

  /** Starts the broker without waiting for it. */
  void launch() throws IOException {
    List<String> command = vezCommand();
    command.add("server");
    command.add("--config");
    command.add(folder.resolve("vez.toml").toString());
    command.add("--data-dir");
    command.add(folder.resolve("data").toString());
    Process started =
        new ProcessBuilder(command)
            .redirectErrorStream(true)
            .redirectOutput(ProcessBuilder.Redirect.appendTo(folder.resolve("log").toFile()))
            .start();
    process = started;
    RUNNING.add(started);
    CompletableFuture<Void> _ = started.onExit().thenAccept(RUNNING::remove);
    if (ending) {
      started.destroyForcibly();
    }
  }

  /**
   * Kills all brokers when this process exits. Brokers that are started later are killed as well.
   */
  public static void endAll() {
    ending = true;
    List<Process> left = List.copyOf(RUNNING);
    left.forEach(Process::destroyForcibly);
    left.forEach(each -> each.onExit().join());
  }

  /** Port of the HTTP server. */
  public int httpPort() {
    return httpPort;
  }

  /** Port for clients. */
  public int port() {
    return port;
  }

  public VezClient connect() {
    return VezClient.of(new BrokerAddress("127.0.0.1", port), clientOptions);
  }

  /** Resident memory of the process in MiB. */
  public long residentMib() {
    try (var lines = Files.lines(Path.of("/proc/" + running().pid() + "/status"))) {
      String line = lines.filter(each -> each.startsWith("VmRSS:")).findFirst().orElseThrow();
      return Long.parseLong(line.replaceAll("\\D", "")) / 1_024;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** CPU time of the process in nanoseconds, with a resolution of 10 ms. */
  public long processorNanos() {
    return running()
        .toHandle()
        .info()
        .totalCpuDuration()
        .orElseThrow(
            () -> new IllegalStateException("The operating system does not report CPU time"))
        .toNanos();
  }

  /** Size of the reachable objects in bytes. */
  public long heapBytes() throws IOException, InterruptedException {
    // Not GC.run, which only starts a concurrent cycle in a server, and leaves garbage behind.
    String histogram = jcmd("GC.class_histogram").strip(); // Ends with the total size.
    return Long.parseLong(histogram.substring(histogram.lastIndexOf(' ') + 1));
  }

  /** Number of threads of the process. */
  public long threads() {
    try (var tasks = Files.list(Path.of("/proc/" + running().pid() + "/task"))) {
      return tasks.count();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Size of the data folder in bytes. Hard links count once. */
  public long diskBytes() throws IOException, InterruptedException {
    Process du = new ProcessBuilder("du", "-sk", folder.resolve("data").toString()).start();
    String output = new String(du.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    du.waitFor();
    return Long.parseLong(output.substring(0, output.indexOf('\t'))) * 1_024;
  }

  /** Deletes the data folder of a broker that is not running. */
  void deleteData() throws IOException {
    delete(folder.resolve("data"));
  }

  /** Deletes a folder with all its contents. */
  public static void delete(Path folder) throws IOException {
    try (var files = Files.walk(folder)) {
      files.sorted(Comparator.reverseOrder()).forEach(file -> file.toFile().delete());
    }
  }

  /** Kills the process, like a crash. */
  public void kill() throws InterruptedException {
    running().destroyForcibly().waitFor();
  }

  @Override
  public void close() {
    Process current = process;
    if (current == null) {
      return;
    }
    current.destroy();
    try {
      if (current.waitFor(20, TimeUnit.SECONDS)) {
        return;
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
    current.destroyForcibly();
  }

  /** Kills the process if it has been started. */
  void abandon() {
    Process current = process;
    if (current != null) {
      current.destroyForcibly();
    }
  }

  /** The tuning options of this process: {@code ./vez} starts benchmarks as it starts a server. */
  private static List<String> ownJvmOptions() {
    return ManagementFactory.getRuntimeMXBean().getInputArguments().stream()
        .filter(option -> option.startsWith("-XX:"))
        .toList();
  }

  private boolean answers() {
    // Checks the port first. Creating a client for each attempt would use much of the CPU that the
    // starting broker needs.
    try (Socket _ = new Socket(InetAddress.getLoopbackAddress(), port);
        VezClient client = connect()) {
      RawCalls.call(
              client, FilaAdminGrpc.getListQueuesMethod(), ListQueuesRequest.getDefaultInstance())
          .join();
      return true;
    } catch (IOException | CompletionException notYet) {
      return false;
    }
  }

  private String jcmd(String command) throws IOException, InterruptedException {
    Process tool =
        new ProcessBuilder(
                Path.of(System.getProperty("java.home"), "bin", "jcmd").toString(),
                Long.toString(running().pid()),
                command)
            .redirectErrorStream(true)
            .start();
    String output = new String(tool.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    tool.waitFor();
    return output;
  }

  private Process running() {
    Process current = process;
    if (current == null) {
      throw new IllegalStateException("The broker has not been started");
    }
    return current;
  }
}
