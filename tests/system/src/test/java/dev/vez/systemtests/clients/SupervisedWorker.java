package dev.vez.systemtests.clients;

import com.google.protobuf.Struct;
import dev.vez.systemtests.harness.Release;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/**
 * A driver that is run as docs/guides/production-workers.md advises. Like a container, each of its
 * processes is killed at a memory limit, and the driver is restarted whenever it ends. Python's
 * driver runs under {@code python -m vez.worker}, which should make both unnecessary.
 */
final class SupervisedWorker implements AutoCloseable {

  /** For each process. */
  static final int CONCURRENCY = 4;

  static final int MEMORY_MIB_MAX = 300;

  private final Language language;
  private final String queue;
  private final Map<String, String> environment;
  private final List<ClientDriver> drivers = new ArrayList<>();
  private int memoryKills;

  SupervisedWorker(Language language, String address, String queue) {
    language.assumeAvailable();
    this.language = language;
    this.queue = queue;
    environment =
        Map.of(
            "VEZ_ADDR",
            address,
            "DRIVER_QUEUE",
            queue,
            "DRIVER_CONCURRENCY",
            Integer.toString(CONCURRENCY),
            "PYTHONPATH",
            Language.CLIENTS.resolve("python")
                + File.pathSeparator
                + Language.CLIENTS.resolve("conformance"),
            // The second option keeps the JVM's last words out of the driver's events.
            "JAVA_TOOL_OPTIONS",
            "-XX:+ExitOnOutOfMemoryError -XX:+DisplayVMOutputToStderr");
  }

  /** Starts the driver unless it is running, and enforces the memory limit. Call it regularly. */
  void supervise() throws IOException, InterruptedException {
    if (drivers.isEmpty() || !drivers.getLast().process().isAlive()) {
      drivers.add(start());
    }
    for (ProcessHandle each : processes()) {
      if (residentMib(each) > MEMORY_MIB_MAX && each.destroyForcibly()) {
        memoryKills++;
      }
    }
  }

  private ClientDriver start() throws IOException, InterruptedException {
    if (language == Language.PYTHON) {
      String command = "python3 -m vez.worker driver:supervised --processes 2 --max-memory 150M";
      return new ClientDriver(List.of(command.split(" ", -1)), Release.CURRENT, environment);
    }
    ClientDriver driver = new ClientDriver(language, environment);
    driver.consume(queue, CONCURRENCY);
    return driver;
  }

  private static long residentMib(ProcessHandle process) {
    try {
      return Files.readAllLines(Path.of("/proc/" + process.pid() + "/status")).stream()
          .filter(line -> line.startsWith("VmRSS:"))
          .mapToLong(line -> Long.parseLong(line.replaceAll("\\D", "")) / 1_024)
          .sum();
    } catch (IOException ended) {
      return 0;
    }
  }

  /** The processes that run handlers. */
  List<ProcessHandle> processes() {
    ProcessHandle driver = drivers.getLast().process();
    return language == Language.PYTHON ? driver.children().toList() : List.of(driver);
  }

  int restarts() {
    return drivers.size() - 1;
  }

  int memoryKills() {
    return memoryKills;
  }

  /** The events of these kinds about the jobs whose payloads have a prefix, from all processes. */
  List<Struct> about(String prefix, String... kinds) {
    return drivers.stream()
        .flatMap(driver -> driver.about(text -> text.startsWith(prefix), kinds).stream())
        .toList();
  }

  @Override
  public void close() {
    drivers.forEach(ClientDriver::close);
  }
}
