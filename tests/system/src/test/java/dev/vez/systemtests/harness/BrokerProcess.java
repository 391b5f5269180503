package dev.vez.systemtests.harness;

import dev.vez.client.BrokerAddress;
import dev.vez.ports.runtime.Conditions;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * One run of a {@link Broker} as a process. If the test's JVM ends or is killed, the process
 * notices it and halts (see {@link dev.vez.cli.DemoNode}).
 */
public final class BrokerProcess {

  private static final AtomicInteger NUMBERS = new AtomicInteger();

  private final int number = NUMBERS.incrementAndGet();
  private final BrokerAddress address;
  private final Path log;
  private final Process process;
  private boolean isLogChecked;

  BrokerProcess(
      List<String> command,
      Map<String, String> environment,
      Path workFolder,
      Path dataFolder,
      BrokerAddress address) {
    this.address = address;
    long jvm = ProcessHandle.current().pid();
    log = workFolder.resolve("%s-%d-%d.log".formatted(dataFolder.getFileName(), jvm, number));
    ProcessBuilder builder =
        new ProcessBuilder(command)
            .directory(workFolder.toFile())
            .redirectErrorStream(true)
            .redirectOutput(log.toFile());
    builder.environment().keySet().removeIf(name -> name.matches("(VEZ|FILA)_.*"));
    builder.environment().putAll(environment);
    try {
      Files.createDirectories(workFolder);
      process = builder.start();
    } catch (IOException e) {
      throw new UncheckedIOException("Cannot start a broker in " + workFolder, e);
    }
  }

  /** Number of this process, unique in this JVM and increasing. */
  public int number() {
    return number;
  }

  public long pid() {
    return process.pid();
  }

  /** Identifies this process in a {@link History}. */
  public Endpoint endpoint() {
    return new Endpoint(number, address);
  }

  public boolean isAlive() {
    return process.isAlive();
  }

  void awaitServing() {
    awaitOutput(" listens on ");
  }

  /**
   * Waits until the output contains a text.
   *
   * @throws AssertionError if the process exits without printing it
   */
  public void awaitOutput(String text) {
    Attempts.until(
        "\"" + text + "\" in " + log, Broker.LIMIT, () -> !isAlive() || output().contains(text));
    if (!output().contains(text)) {
      throw new AssertionError("The broker exited without printing \"" + text + "\":\n" + output());
    }
  }

  /** Standard output and standard error so far. */
  public String output() {
    try {
      // The last character may be incomplete, which Files.readString would reject.
      return new String(Files.readAllBytes(log), StandardCharsets.UTF_8);
    } catch (IOException e) {
      throw new UncheckedIOException("Cannot read " + log, e);
    }
  }

  /** The lines of {@link #output}. */
  public List<String> lines() {
    return output().lines().toList();
  }

  /** Sends SIGTERM without waiting. */
  public void terminate() {
    // Process.destroy() would also close the pipe, and DemoNode would halt the process first.
    process.toHandle().destroy();
  }

  void kill() {
    process.destroyForcibly();
    awaitExit();
  }

  /**
   * Pauses the process with SIGSTOP for {@code length}, then resumes it with SIGCONT and returns.
   * The process is also resumed if the test's JVM ends in the meantime.
   */
  public void pause(Duration length) {
    String pid = Long.toString(pid());
    String seconds = Double.toString(length.toMillis() / 1e3);
    Programs.run(List.of("sh", "-c", "kill -STOP $0; sleep $1; kill -CONT $0", pid, seconds));
  }

  /**
   * Waits until the process has exited.
   *
   * @return the exit code, or 128 plus the signal number
   */
  public synchronized int awaitExit() {
    Conditions.await("the exit of the broker that writes " + log, Broker.LIMIT, () -> !isAlive());
    if (!isLogChecked) {
      isLogChecked = true;
      LoggedErrors.scan(log, lines());
    }
    return process.exitValue();
  }

  /** Returns the size of the heap after a full collection, in bytes. */
  public long liveHeapBytes() {
    String jcmd = Path.of(System.getProperty("java.home"), "bin", "jcmd").toString();
    String histogram =
        Programs.run(List.of(jcmd, Long.toString(pid()), "GC.class_histogram")).strip();
    return Long.parseLong(histogram.substring(histogram.lastIndexOf(' ') + 1)); // The total.
  }
}
