package dev.vez.benchmarks.suite;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/** A process that a benchmark runs in the folder {@code benchmarks/programs} of the source tree. */
final class Program implements AutoCloseable {

  /** A program is killed after this time, so that one that hangs does not block the suite. */
  private static final long MINUTES_MAX = 5;

  private static final String FOLDER = "benchmarks/programs";

  private final List<String> command;
  private final Path log;
  private final Process process;

  /**
   * Starts a command.
   *
   * @param log file for its standard error
   */
  Program(List<String> command, Path log) throws IOException {
    this.command = command;
    this.log = log;
    Path folder = folder();
    ProcessBuilder builder =
        new ProcessBuilder(command).directory(folder.toFile()).redirectError(log.toFile());
    builder
        .environment()
        .merge("PYTHONPATH", "../../clients/python", (own, vez) -> vez + ":" + own);
    // The broker of a benchmark has neither TLS nor API keys.
    builder.environment().keySet().removeIf(name -> name.startsWith("VEZ_"));
    process = builder.start();
    CompletableFuture.delayedExecutor(MINUTES_MAX, TimeUnit.MINUTES).execute(this::close);
  }

  /** Looks above the class path, where {@code ./vez} keeps its jars, and the working directory. */
  private static Path folder() {
    return Stream.of(System.getProperty("java.class.path").split(":", 2)[0], "")
        .map(start -> Path.of(start).toAbsolutePath())
        .flatMap(start -> Stream.iterate(start, Objects::nonNull, Path::getParent))
        .map(each -> each.resolve(FOLDER))
        .filter(Files::isDirectory)
        .findFirst()
        .orElseThrow(
            () ->
                new IllegalArgumentException("This benchmark needs a source tree with " + FOLDER));
  }

  /** Waits for the next line of output. Throws an exception if the program ends without one. */
  String readLine() throws IOException {
    String line = process.inputReader(StandardCharsets.UTF_8).readLine();
    if (line == null) {
      throw new IllegalStateException(command + " exited early:\n" + Files.readString(log));
    }
    return line;
  }

  /** Returns the remaining output, once the program has ended. */
  String readAll() throws IOException {
    return process.inputReader(StandardCharsets.UTF_8).readAllAsString();
  }

  /** Waits until the program ends. Returns whether it has succeeded. */
  boolean succeeds() throws InterruptedException {
    return process.waitFor() == 0;
  }

  @Override
  public void close() {
    if (process.isAlive()) {
      process.descendants().forEach(ProcessHandle::destroyForcibly);
      process.destroyForcibly();
    }
  }
}
